// SPDX-License-Identifier: Apache-2.0
//
// From a figure's data to a Vega-Lite specification: pure functions, the same for the page
// and for the files that `--charts` writes. Rates are per second, latencies us. Colours are
// custom properties of page.css, so that light, dark and paper need no second drawing.
const parts = (() => {
  "use strict";

  const kLeft = 52; // width of the y labels: what makes charts line up under each other
  const kLabelGap = 15; // lowest distance of two labels above each other, px

  const colour = (name) => `var(--${name})`;
  // --- numbers as text, by the rules of numbers.cc ---

  const grouped = (value, digits) =>
    value.toLocaleString("en-US", { minimumFractionDigits: digits, maximumFractionDigits: digits });
  const digitsOf = (value) => (value >= 99.95 ? 0 : value >= 9.995 ? 1 : 2);
  const text = {
    micros: (us) => (us === null ? "–" : `${grouped(us, digitsOf(us))} µs`),
    rate: (rate) => `${grouped(rate, rate >= 999.95 ? 0 : 1)}/s`,
    percent: (share) => `${grouped(100 * share, 100 * share < 9.995 ? 2 : 1)} %`,
    count: (count) => grouped(count, 0),
  };

  // --- scales ---

  const kSteps = [[1], [1, 2, 5], [1, 2, 3, 5, 7], [1, 1.2, 1.5, 2, 2.5, 3, 4, 5, 6, 7, 8]];

  // Round numbers inside [low, high]: as few kinds of them as give four ticks, or fewer where
  // more would be crowded.
  function logTicks(low, high, most = 8) {
    let ticks = [];
    for (const steps of kSteps) {
      const coarser = ticks;
      ticks = [];
      for (let power = Math.floor(Math.log10(low)); power <= Math.log10(high); ++power) {
        for (const step of steps) {
          const tick = Number(`${step}e${power}`);
          if (tick >= low * 0.999 && tick <= high * 1.001) ticks.push(tick);
        }
      }
      if (ticks.length > most && coarser.length >= 2) return coarser;
      if (ticks.length >= 4) break;
    }
    const skip = Math.ceil(ticks.length / most);
    return ticks.filter((_, i) => i % skip === 0);
  }

  // The extent of the positive values with some air; a lone value stands in the middle.
  function logDomain(values, air = 1.12) {
    const positive = values.filter((value) => value > 0);
    if (positive.length === 0) return [1, 10];
    const low = positive.reduce((a, b) => Math.min(a, b));
    const high = positive.reduce((a, b) => Math.max(a, b));
    const wide = high / low < 2 ? Math.SQRT2 : 1;
    return [low / air / wide, high * air * wide];
  }

  const rateLabel =
    "datum.value >= 1e6 ? format(datum.value / 1e6, '~r') + 'M' : " +
    "datum.value >= 1e3 ? format(datum.value / 1e3, '~r') + 'k' : format(datum.value, '~r')";
  const microsLabel =
    "datum.value >= 1e6 ? format(datum.value / 1e6, '~r') + ' s' : " +
    "datum.value >= 1e3 ? format(datum.value / 1e3, '~r') + ' ms' : format(datum.value, '~r') + ' µs'";

  function logAxis(field, domain, title, labelExpr, most) {
    return {
      field,
      type: "quantitative",
      scale: { type: "log", domain, nice: false, clamp: true },
      axis: { title, labelExpr, values: logTicks(domain[0], domain[1], most) },
    };
  }

  function linearAxis(field, domain, title, labelExpr, most) {
    return {
      field,
      type: "quantitative",
      scale: { type: "linear", domain, nice: false, zero: false },
      axis: { title, labelExpr, tickCount: Math.max(2, Math.floor(most)) },
    };
  }

  // --- parts of specifications ---

  const config = {
    font: "'Source Sans 3', 'Helvetica Neue', Arial, sans-serif",
    background: "transparent",
    view: { stroke: null },
    axis: {
      labelColor: colour("quiet"),
      titleColor: colour("quiet"),
      labelFontSize: 12,
      titleFontSize: 12,
      titleFontWeight: "normal",
      gridColor: colour("grid"),
      domain: false,
      ticks: false,
      labelPadding: 6,
      titlePadding: 8,
      labelOverlap: true,
    },
    axisY: { minExtent: kLeft - 6, maxExtent: kLeft - 6 },
    axisX: { domain: true, domainColor: colour("rule"), grid: false, ticks: true, tickSize: 4,
             tickColor: colour("rule"), labelPadding: 4 },
    text: { fontSize: 12, color: colour("ink") },
    legend: { disable: true },
  };

  const shown = { filter: "indexof(hidden, datum.series) < 0" };

  // `series`: {label, colour}.
  function coloured(series) {
    return {
      field: "series",
      type: "nominal",
      scale: { domain: series.map(({ label }) => label),
               range: series.map((each) => each.colour) },
      legend: null,
    };
  }

  // Where a value stands on an axis, from 0 to 1, and back: what Vega's scales do.
  const places = {
    linear: ([low, high]) => ({ at: (value) => (value - low) / (high - low),
                                value: (at) => low + at * (high - low) }),
    log: ([low, high]) => ({ at: (value) => Math.log(value / low) / Math.log(high / low),
                             value: (at) => low * (high / low) ** at }),
    symlog: ([, high], c) => ({ at: (value) => Math.log1p(value / c) / Math.log1p(high / c),
                                value: (at) => c * Math.expm1(at * Math.log1p(high / c)) }),
  };

  // Moves labels apart that would stand on each other: down, then up where the plot ends.
  // `ends`: {x, y, ...} by the data. All of them stand in one column.
  function spread(ends, place, height) {
    const sorted = ends.map((end) => ({ ...end, pixel: height * (1 - place.at(end.y)) }));
    sorted.sort((a, b) => a.pixel - b.pixel);
    for (let i = 1; i < sorted.length; ++i) {
      sorted[i].pixel = Math.max(sorted[i].pixel, sorted[i - 1].pixel + kLabelGap);
    }
    for (let i = sorted.length - 1, lowest = height; i >= 0; --i) {
      sorted[i].pixel = Math.min(sorted[i].pixel, lowest);
      lowest = sorted[i].pixel - kLabelGap;
    }
    return sorted.map((end) => ({ ...end, y: place.value(1 - end.pixel / height) }));
  }

  // Texts at points of the data, each on a halo, so that a line behind it does not cross it.
  function labels(values, base, color, mark) {
    const layer = (paint, encoding) => ({
      data: { values }, transform: [shown],
      mark: { type: "text", baseline: "middle", ...mark, ...paint },
      encoding: { ...base, text: { field: "text" }, ...encoding },
    });
    return [
      layer({ color: colour("paper"), stroke: colour("paper"), strokeWidth: 4,
              strokeJoin: "round" }, {}),
      layer({}, { color }),
    ];
  }

  const invisible = { type: "point", filled: true, size: 420, opacity: 0 };
  const tooltip = { tooltip: { field: "tip" } };

  // A strip for each tip, over the whole height: wherever the pointer is, it shows what was measured
  // there. `values`: {from, to, tip}.
  function strips(values, x) {
    return {
      data: { values },
      params: [{ name: "at", select: { type: "point", on: "pointerover", clear: "pointerout" } }],
      mark: { type: "rect", color: colour("ink") },
      encoding: { x: { ...x, field: "from" }, x2: { field: "to" }, ...tooltip,
                  opacity: { condition: { param: "at", empty: false, value: 0.07 }, value: 0 } },
    };
  }

  // Strips around values of x, each up to the middle of the way to its neighbours.
  function stripsAround(xs, place, tipAt, x) {
    const sorted = [...new Set(xs)].sort((a, b) => a - b);
    const middle = (i) => place.value((place.at(sorted[i]) + place.at(sorted[i + 1])) / 2);
    return strips(sorted.map((each, i) => ({
      from: i === 0 ? place.value(0) : middle(i - 1),
      to: i + 1 === sorted.length ? place.value(1) : middle(i),
      tip: tipAt(each) })), x);
  }

  // The latency target, [{name, us}, ...], as lines across the axis that is given.
  function target(limits, channel, axis) {
    const values = limits.map(({ name, us }) => ({ at: us, text: `target: ${name} ${short(us)}` }));
    const place = channel === "y" ? { align: "left", x: 4, dy: -8 }
                                  : { align: "center", y: -10 };
    return [
      { data: { values }, mark: { type: "rule", color: colour("limit"), strokeWidth: 1.3 },
        encoding: { [channel]: { ...axis, field: "at" } } },
      ...labels(values, { [channel]: { ...axis, field: "at" } }, { value: colour("limit") },
                { ...place, fontSize: 12 }),
    ];
  }

  // The same, named above the plot: the curves of a search cross the target wherever a label could be.
  function targetAbove(limits, axis) {
    const [lines] = target(limits, "y", axis);
    const named = limits.map(({ name, us }) => `${name} ${short(us)}`).join(", ");
    return [lines, { data: { values: named ? [{}] : [] },
                     mark: { type: "text", text: `— target: ${named}`, color: colour("limit"),
                             align: "left", x: 0, y: -7 } }];
  }
  const short = (us) =>
    us >= 1e6 ? `${us / 1e6} s` : us >= 1e3 ? `${us / 1e3} ms` : `${us} µs`;
  // The `limit` of a name that has `width` px. Outside a browser, Vega overestimates its width.
  const nameLimit = (width) => (globalThis.document ? 1 : 1.5) * width;

  return { text, colour, logDomain, logAxis, linearAxis, rateLabel, microsLabel,
           config, shown, coloured, places, spread, labels, invisible, tooltip, strips, stripsAround,
           target, targetAbove, nameLimit, left: kLeft };
})();
