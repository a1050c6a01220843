// SPDX-License-Identifier: Apache-2.0
//
// Charts of single runs: percentile curves, second by second, and runs side by side.
const runCharts = (() => {
  "use strict";
  const { text, colour } = parts;

  const kPercentiles = [
    [2, "50 %"], [10, "90 %"], [100, "99 %"], [1e3, "99.9 %"], [1e4, "99.99 %"],
    [1e5, "99.999 %"], [1e6, "99.9999 %"], [1e7, "99.99999 %"],
  ];

  // How strong the colour of the i-th line of so many is.
  const rank = (i, count) => 0.35 + (0.65 * (i + 1)) / count;

  // Response time against percentile, the far tail as wide as the middle: x is 1 / (1 - p).
  // `series`: {label, suspect, points: [[x, us], ...]}, by rising load, which strengthens the colour.
  function percentiles(data, size) {
    const { series } = data;
    const rows = series.flatMap((each, i) => each.points.map(([x, y]) => ({
      series: each.label, x, y, rank: rank(i, series.length), suspect: each.suspect,
      tip: [[each.label, `${grade(x)} within`], ["", text.micros(y)]],
    })));
    const far = Math.max(100, ...rows.map((row) => row.x));
    // A curve keeps the target if it is below the line where that ends.
    const ceilings = data.target.map(({ name, us }) => ({
      from: 1, to: 100 / (100 - Number(name.slice(1))), us, text: `target: ${name}` }));
    const domain = parts.logDomain([...rows.map((row) => row.y), ...ceilings.map(({ us }) => us)]);
    const ticks = kPercentiles.filter(([x]) => x <= far * 1.01 && (size.width > 300 || x < 1e4));
    const base = {
      x: { ...parts.logAxis("x", [1, far * 1.1]),
           axis: { title: "percentile",
                   values: ticks.map(([x]) => x),
                   labelExpr: `{${ticks.map(([x, label]) => `'${x}': '${label}'`)}}[datum.value]` } },
      y: parts.logAxis("y", domain, null, parts.microsLabel),
    };
    const color = { value: data.colour };
    const ceiling = { x: { ...base.x, field: "to" }, y: { ...base.y, field: "us" } };
    const ends = series.map((each) => {
      const [x, y] = each.points.at(-1);
      // The margin holds about 16 characters; the key has the whole label.
      const name = each.label.length > 16 ? each.label.split(", ")[0] : each.label;
      return { series: each.label, text: name, x, y };
    });
    const every = Math.ceil(ends.length / (size.height / 16));
    return {
      data: { values: rows },
      layer: [
        { data: { values: ceilings }, mark: { type: "rule", color: colour("limit"), strokeWidth: 1.3 },
          encoding: { ...ceiling, x: { ...base.x, field: "from" }, x2: { field: "to" } } },
        ...parts.labels(ceilings, ceiling, { value: colour("limit") },
                        { align: "right", dy: -8, fontSize: 12 }),
        ...[false, true].map((suspect) => ({
          transform: [parts.shown, { filter: `datum.suspect === ${suspect}` }],
          mark: { type: "line", strokeWidth: 1.8, strokeJoin: "round",
                  ...(suspect ? { strokeDash: [2, 3] } : {}) },
          encoding: { ...base, color, detail: { field: "series" },
                      opacity: { field: "rank", type: "quantitative", scale: null } } })),
        ...parts.labels(parts.spread(ends.filter((_, i) => i % every === 0),
                                     parts.places.log(domain), size.height),
                        base, color, { align: "left", dx: 7, fontSize: 12, limit: size.right - 8 }),
        { transform: [parts.shown], mark: parts.invisible,
          encoding: { ...base, ...parts.tooltip } },
      ],
    };
  }

  function grade(x) {
    const share = 100 * (1 - 1 / x);
    return `${Number(share.toFixed(Math.max(0, Math.ceil(Math.log10(x)) - 1)))} %`;
  }

  // --- second by second ---

  const kLatencies = [
    { field: "max", mark: { strokeWidth: 1, opacity: 0.55 } },
    { field: "p99", mark: { strokeWidth: 1.2, strokeDash: [4, 3] } },
    { field: "p50", mark: { strokeWidth: 2.2 } },
    { field: "lag", mark: { strokeWidth: 1.4, color: colour("quiet") } },
  ];

  const kOverHeat = [
    { field: "p99", mark: { strokeWidth: 1, strokeDash: [4, 3], color: colour("ink") } },
    { field: "p50", mark: { strokeWidth: 1.2, color: colour("ink") } },
  ];

  function secondTip(row, step) {
    const when = row.end - row.t === 1 ? `second ${row.t}` : `${row.t} to ${row.end} s`;
    return [
      [when, step > 1 ? "worst second of each" : ""],
      ["p50", text.micros(row.p50)], ["p99", text.micros(row.p99)], ["max", text.micros(row.max)],
      ["schedule lag p99", text.micros(row.lag)],
      ["offered", text.rate(row.due)], ["succeeded", text.rate(row.ok)],
      ...(row.failed > 0 ? [["failed", text.rate(row.failed)]] : []),
    ];
  }

  // Rules where something happened to the cluster. Labels stand above the plot in up to five
  // rows; one that finds no room is left to the pointer.
  function eventLayers(events, x, from, to, width) {
    const free = Array(5).fill(-Infinity); // px up to which each row is taken
    const rows = events.map((event) => {
      const pixel = ((event.t - from) / (to - from)) * width;
      const length = 6.2 * event.text.length + 12;
      const left = pixel + length > width;
      const begin = left ? pixel - length : pixel;
      const row = free.findIndex((taken) => taken <= begin);
      if (row >= 0) free[row] = begin + length;
      return { ...event, row, left, tip: [[event.text, `${event.t.toFixed(1)} s`]] };
    });
    const top = (row) => -16 * (row + 1);
    const at = (row) => rows.filter((each) => each.row === row);
    const rules = [-1, ...free.keys()].map((row) => ({
      data: { values: at(row) }, encoding: { x, ...parts.tooltip },
      mark: { type: "rule", color: colour("event"), y: top(row), y2: "height" },
    }));
    const labels = [...free.keys()].flatMap((row) => [true, false].flatMap((left) => parts.labels(
      at(row).filter((each) => each.left === left), { x }, { value: colour("event") },
      { align: left ? "right" : "left", dx: left ? -5 : 5, baseline: "top", y: top(row),
        fontSize: 12 })));
    const faults = {
      data: { values: events.filter((event) => "until" in event)
        .map(({ t, until }) => ({ t, until: Math.min(until, to) })) },
      mark: { type: "rect", color: colour("event"), opacity: 0.1 },
      encoding: { x, x2: { field: "until" } },
    };
    return [faults, ...rules, ...labels].filter((layer) => layer.data.values.length > 0);
  }

  // The nodes that have a line in a timeline: {node, label, colour}. The first colour is the system's.
  function nodesOf({ resources = [], leader }) {
    const nodes = new Set(resources.flatMap(({ lines }) => lines.map(({ node }) => node)));
    return [...nodes].map((node) => ({ node, label: `node${node}${node === leader ? " (leader)" : ""}`,
                                       colour: colour(`series-${2 + (node % 7)}`) }));
  }

  // Latencies above, below them stalls and events, then what was due (line), answered (grey) and what
  // failed (red), and last the nodes' resources.
  // `rows`: {t, end, due, ok, failed, p50, p99, max, lag}, each for `step` seconds or, first and
  // last, for less.
  function timeline(data, size) {
    const { rows, events, step, lanes = [], resources = [] } = data;
    const from = rows[0].t;
    const to = rows.at(-1).end;
    const seconds = rows.map((row) => ({ ...row, tip: secondTip(row, step) }));
    const time = (field, title = null) =>
      parts.linearAxis(field, [from, to], title, "datum.value + ' s'", size.width / 70);
    const bare = (field) => ({ ...time(field), axis: null });
    const last = (field) => time(field, "time since the end of the warm-up");
    const warmup = (x) => ({
      data: { values: from < 0 ? [{ from, to: Math.min(0, to) }] : [] },
      mark: { type: "rect", color: colour("shade") },
      encoding: { x, x2: { field: "to" } },
    });
    const ofRates = resources.length > 0 ? bare : last;
    const ofLatency = resources.length > 0 ? time : bare;
    return {
      spacing: 12,
      vconcat: [
        { width: size.width, height: size.height,
          layer: [warmup(ofLatency("from")), ...latencyLayers(data, seconds, ofLatency, size),
                  ...eventLayers(events, ofLatency("t"), from, to, size.width)] },
        ...timelinePanels.lanePanels(lanes, bare, size.width),
        { width: size.width, height: 58,
          layer: [warmup(ofRates("from")), ...rateLayers(seconds, ofRates("t"))] },
        ...resources.map((resource, i) => timelinePanels.resourcePanel(
          resource, nodesOf(data), i + 1 === resources.length ? last : bare, size.width)),
      ],
    };
  }

  // A heat map shows the maximum itself, and has the percentiles as thin lines on it. The schedule lag
  // would take up half of its height, so it is left to the tip.
  function latencyLayers(data, seconds, time, size) {
    const { heat = [], lanes = [], target } = data;
    const own = data.invalid ? colour("quiet") : data.colour;
    const latencies = heat.length === 0 ? kLatencies : kOverHeat;
    const long = latencies.flatMap(({ field }) => seconds.map((row) => ({
      series: field, x: (row.t + row.end) / 2, y: row[field] > 0 ? row[field] : null,
      tip: row.tip })));
    const stalls = lanes.filter(({ stall }) => stall).flatMap(({ marks }) => marks);
    const domain = parts.logDomain([...long.map((row) => row.y), ...target.map(({ us }) => us),
                                    ...heat.flatMap((cell) => cell.slice(2, 4)),
                                    ...stalls.map(({ longest }) => longest)], 1.3);
    const x = time("x");
    const y = parts.logAxis("y", domain, null, parts.microsLabel, size.height > 200 ? 9 : 6);
    const ends = latencies.flatMap(({ field }) =>
      long.filter((row) => row.series === field && row.y !== null).slice(-1)
        .map((last) => ({ series: field, text: field, x: seconds.at(-1).end, y: last.y })));
    const line = ({ field, mark }) => ({
      data: { values: long.filter((row) => row.series === field) },
      transform: [parts.shown],
      mark: { type: "line", strokeJoin: "round", color: own, ...mark,
              point: seconds.length === 1 },
      encoding: { x, y },
    });
    const tipAt = (t) => seconds.findLast((row) => row.t <= t)?.tip ?? [];
    return [
      parts.strips(seconds.map(({ t, end, tip }) => ({ from: t, to: end, tip })), x),
      timelinePanels.heatMap(heat, time, y, own, tipAt),
      ...latencies.map(line),
      timelinePanels.stallMarkers(lanes, time, y),
      ...parts.target(target, "y", y),
      ...parts.labels(parts.spread(ends, parts.places.log(domain), size.height), { x, y },
                      { value: colour("ink") }, { align: "left", dx: 6, fontSize: 12 }),
    ];
  }

  function rateLayers(seconds, x) {
    const top = 1.1 * Math.max(1, ...seconds.map((row) => Math.max(row.due, row.ok)));
    const rate = (field) => parts.linearAxis(field, [0, top], null, parts.rateLabel, 2);
    const bars = (field, fill) => ({
      data: { values: seconds.filter((row) => row[field] > 0) },
      mark: { type: "rect", color: fill, stroke: fill, strokeWidth: 0.7 },
      encoding: { x, x2: { field: "end" }, y: rate(field), y2: { datum: 0 }, ...parts.tooltip },
    });
    const last = { ...seconds.at(-1), t: seconds.at(-1).end };
    return [
      timelinePanels.heading("ops/s: offered (line), succeeded (grey), failed (red)"),
      bars("ok", colour("bar")),
      { data: { values: [...seconds, last] },
        mark: { type: "line", interpolate: "step-after", color: colour("ink"), strokeWidth: 1.2 },
        encoding: { x, y: rate("due") } },
      bars("failed", colour("limit")),
    ];
  }

  // --- side by side ---

  const kMarks = { p50: 90, p99: 50, "p99.99": 34, max: 20 };

  // One row a run, from its p50 to the farthest percentile known: {series, label, note, values}.
  function ranges(data, size) {
    const rows = data.rows.map((row, id) => ({ ...row, id }));
    const dots = rows.flatMap((row) => Object.keys(kMarks).flatMap((name) =>
      row.values[name] > 0
        ? [{ series: row.series, id: row.id, name, x: row.values[name], doubt: Boolean(row.doubt),
             tip: [[row.label, row.note], ...Object.entries(row.values).map(([key, value]) =>
               [key, text.micros(value)]), ...(row.doubt ? [["suspect", row.doubt]] : [])] }]
        : []));
    const x = parts.logAxis("x", parts.logDomain([...dots.map((dot) => dot.x),
                                                  ...data.target.map(({ us }) => us)], 1.3), null,
                            parts.microsLabel, size.width / 60);
    const place = parts.places.log(x.scale.domain);
    const crowded = (dot, before) => before?.id === dot.id &&
      size.width * Math.abs(place.at(dot.x) - place.at(before.x)) < 34;
    const y = { field: "id", type: "ordinal", axis: null };
    const beside = size.left > 100; // else the names stand above
    const color = parts.coloured([...new Map(rows.map((row) =>
      [row.series, { label: row.series, colour: row.colour }])).values()]);
    const spans = rows.flatMap((row) => {
      const values = dots.filter((dot) => dot.id === row.id).map((dot) => dot.x);
      return [{ series: row.series, id: row.id, from: Math.min(...values),
                to: Math.max(...values) }];
    });
    const marked = (name, doubt) => ({
      transform: [{ filter: `datum.name === '${name}' && datum.doubt === ${doubt}` }],
      mark: { type: "point", filled: !doubt, opacity: 1, size: kMarks[name],
              ...(doubt ? { fill: colour("paper") } : {}) },
      encoding: { x, y, [doubt ? "stroke" : "color"]: color },
    });
    return {
      data: { values: dots },
      layer: [
        ...parts.target(data.target, "x", x),
        { data: { values: spans }, mark: { type: "rule", strokeWidth: 2, opacity: 0.4 },
          encoding: { x: { ...x, field: "from" }, x2: { field: "to" }, y, color } },
        ...Object.keys(kMarks).flatMap((name) => [marked(name, false), marked(name, true)]),
        { data: { values: dots.filter((dot, i) => !crowded(dot, dots[i - 1])) },
          mark: { type: "text", dy: beside ? -11 : 13, fontSize: 11, color: colour("quiet") },
          encoding: { x, y, text: { field: "name" } } },
        { data: { values: rows },
          mark: { type: "text", align: "left", x: 1 - size.left, dy: beside ? 0 : -16, fontSize: 12.5,
                  limit: parts.nameLimit(beside ? size.left - 8 : size.width + size.left) },
          encoding: { y, text: { field: "label" } } },
        { mark: parts.invisible, encoding: { x, y, ...parts.tooltip } },
      ],
    };
  }

  return { percentiles, timeline, ranges, rank, nodesOf };
})();
