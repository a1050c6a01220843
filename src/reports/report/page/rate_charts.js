// SPDX-License-Identifier: Apache-2.0
//
// Charts over the offered rate. A point as C++ writes it: {x, p50, p99, achieved, failed, runs,
// own_p50, own_p99, lag, state, why, doubt}; state is "carried", "overloaded" or "invalid" (the load
// generator's judgement), and doubt says why a measurement is suspect. A rung of a ladder also has low and
// high, the interval of its p99.
const rateCharts = (() => {
  "use strict";
  const { text, colour, places } = parts;

  const kRateTitle = "offered, operations per second";
  const kEstimate = 1.3; // Vega without a canvas takes texts for wider than they are
  const kOverloaded = { width: 80, height: 18 }; // px that this label needs
  const kPanel = { width: 150, gap: 16 }; // px that a small multiple needs at least
  const kWide = 30; // such a range of rates needs a logarithmic axis
  const joined = { filter: "datum.state !== 'invalid'" };
  const present = { filter: "isValid(datum.y)" };
  const thick = { strokeWidth: 2.2 };
  const dashed = { strokeWidth: 1.1, strokeDash: [4, 3] };

  const remark = ({ state, doubt }) =>
    [state === "carried" ? "" : state, doubt ? "suspect" : ""].filter(Boolean).join(", ");

  // All that is known of one point.
  function whole(series, point) {
    const lines = [[series.label, `${text.rate(point.x)} offered`]];
    lines.push(["achieved", text.rate(point.achieved)]);
    lines.push(["p50", text.micros(point.p50)], ["p99", text.micros(point.p99)]);
    if (point.failed > 0) lines.push(["failed", text.percent(point.failed)]);
    if (point.high > 0) lines.push(["range of p99", `${text.micros(point.low)} to ${text.micros(point.high)}`]);
    if (point.runs > 1) lines.push(point.high > 0 ? ["merged from", `${point.runs} repetitions`] : ["median of", `${point.runs} runs`]);
    if (point.state !== "carried") lines.push([point.state, point.why]);
    if (point.doubt) lines.push(["suspect", point.doubt]);
    return lines;
  }

  const kNear = Math.log(1.6); // what was measured further away says nothing about a rate

  // All series at one rate, a row each. `columns`: {title: text of a point}; `head` names the rate.
  function sideBySide(series, x, columns, head) {
    const away = (point) => Math.abs(Math.log(point.x / x)) + (point.state === "invalid" ? 1e-9 : 0);
    const rows = series.flatMap((each) => {
      const point = each.points.reduce((a, b) => (away(b) < away(a) ? b : a));
      if (away(point) > kNear) return [];
      const name = point.x === x ? each.label : `${each.label} at ${head(point.x)}`;
      return [[name, ...Object.values(columns).map((of) => of(point)), remark(point)]];
    });
    return [[head(x), ...Object.keys(columns), ""], ...rows];
  }

  function tips(series, x, tipAt) {
    const xs = series.flatMap((each) => each.points.map((point) => point.x));
    return parts.stripsAround(xs, places[x.scale.type](x.scale.domain), tipAt, x);
  }

  // One row for each point and field. `value` gives null where there is nothing: a gap.
  function longRows(series, fields, value) {
    return series.flatMap((each) => each.points.flatMap((point) => fields.map((field) => ({
      series: each.label, field, x: point.x, y: value(point, field), state: point.state,
      doubt: Boolean(point.doubt) }))));
  }
  const positive = (point, field) => (point[field] > 0 ? point[field] : null);

  function rateAxis(rows, size) {
    return parts.logAxis("x", parts.logDomain(rows.map((row) => row.x)), kRateTitle,
                         parts.rateLabel, size.width / 55);
  }

  // Solid where the measurement is valid (squares: overloaded), a ring where it is suspect, a grey
  // cross where it is invalid.
  function pointLayers(base, color, size, field) {
    const square = "datum.state === 'overloaded'";
    const marked = (filter, mark, encoding) => ({
      transform: [parts.shown, joined, present, { filter }],
      mark: { type: "point", opacity: 1, ...mark },
      encoding: { ...base, ...encoding,
                  shape: { condition: { test: square, value: "square" }, value: "circle" },
                  size: { condition: { test: square, value: size * 1.5 }, value: size } },
    });
    return [
      marked("!datum.doubt", { filled: true }, { color }),
      marked("datum.doubt", { filled: false, fill: colour("paper"), strokeWidth: 1.5 },
             { stroke: color }),
      { transform: [parts.shown, { filter: `datum.state === 'invalid' && datum.field === '${field}'` },
                    present],
        mark: { type: "point", shape: "cross", angle: 45, filled: true, color: colour("quiet"),
                opacity: 0.7, size: size * 1.4 },
        encoding: base },
    ];
  }

  function line(base, color, field, mark) {
    return {
      transform: [parts.shown, joined, { filter: `datum.field === '${field}'` }],
      mark: { type: "line", strokeJoin: "round", ...mark },
      encoding: { ...base, color },
    };
  }

  // The name of each series in the margin, with a dotted line from the end of its own. A narrow margin has
  // the number of its key instead.
  function names(rows, field, place, base, color, size) {
    const nameOf = (label) => (size.right < 40 ? String(color.scale.domain.indexOf(label) + 1) : label);
    if (size.right < 40 && color.scale.domain.length < 2) return [];
    const last = new Map();
    for (const row of rows) {
      if (row.field === field && row.y !== null && row.state !== "invalid") {
        last.set(row.series, { series: row.series, text: nameOf(row.series), x: base.x.scale.domain[1], y: row.y,
                               endX: row.x, endY: row.y });
      }
    }
    const values = parts.spread([...last.values()], place, size.height);
    return [
      { data: { values }, transform: [parts.shown],
        mark: { type: "rule", strokeDash: [1, 4], strokeCap: "round", opacity: 0.6, xOffset: 14 },
        encoding: { ...base, x2: { field: "endX" }, y2: { field: "endY" }, color } },
      ...parts.labels(values, base, color, { align: "left", dx: 18, fontSize: 13, fontWeight: 600,
                                             limit: kEstimate * size.right }),
    ];
  }

  // The point from which on a system stays overloaded says so; once where two meet.
  function overloadLabels(rows, field, base, color, place, size) {
    const since = new Map();
    for (const row of rows) {
      if (row.field !== field || row.y === null || row.state === "invalid") continue;
      if (row.state !== "overloaded") since.delete(row.series);
      else if (!since.has(row.series)) since.set(row.series, row);
    }
    const across = places[base.x.scale.type](base.x.scale.domain);
    const meet = (a, b) => size.width * Math.abs(across.at(a.x) - across.at(b.x)) < kOverloaded.width
      && size.height * Math.abs(place.at(a.y) - place.at(b.y)) < kOverloaded.height;
    const values = [];
    for (const row of since.values()) {
      if (!values.some((other) => meet(row, other))) values.push({ ...row, text: "overloaded" });
    }
    return parts.labels(values, base, color,
                        { align: "right", dx: -8, dy: -8, fontSize: 12, fontStyle: "italic" });
  }

  // A line for each series and field of `marks`, with its points and, at its end, its name;
  // `under` lies below them, `over` above. `columns` and `head` are those of the tooltip.
  function chart({ series, rows, base, size, place, marks, columns, head = text.rate, dot = 30,
                   under = [], over = [] }) {
    const color = parts.coloured(series);
    const fields = Object.keys(marks);
    return {
      data: { values: rows },
      layer: [
        ...under,
        ...fields.map((field) => line(base, color, field, marks[field])),
        ...pointLayers(base, color, dot, fields.at(-1)),
        ...over,
        ...names(rows, fields.at(-1), place, base, color, size),
        tips(series, base.x, (x) => sideBySide(series, x, columns, head)),
      ],
    };
  }

  // The interval of p99, where a search has one. That of a rate which few passes had would hide the rest.
  function bands(series, base) {
    const values = series.flatMap((each) => {
      const rungs = each.points.filter((point) => point.high > point.low);
      const most = Math.max(...rungs.map((point) => point.runs));
      return rungs.filter((point) => 3 * point.runs > most)
        .map(({ x, p50, low, high }) => ({ series: each.label, x, low: Math.max(low, p50), high }));
    });
    return { data: { values }, transform: [parts.shown], mark: { type: "area", opacity: 0.18 },
             encoding: { x: base.x, y: { ...base.y, field: "low" }, y2: { field: "high" }, color: parts.coloured(series) } };
  }

  function latency({ series, target }, size) {
    const rows = longRows(series, ["p50", "p99"], positive);
    const domain = parts.logDomain([...rows.map((row) => row.y), ...target.map(({ us }) => us)]);
    const base = { x: rateAxis(rows, size), y: parts.logAxis("y", domain, null, parts.microsLabel) };
    const over = overloadLabels(rows, "p99", base, parts.coloured(series), places.log(domain), size);
    return chart({ series, rows, base, size, place: places.log(domain),
                   columns: { p50: (point) => text.micros(point.p50),
                              p99: (point) => text.micros(point.p99) },
                   marks: { p99: dashed, p50: thick }, dot: 34, over,
                   under: [bands(series, base), ...parts.targetAbove(target, base.y)] });
  }

  // A panel for each series, all on the same axes. It is used where one chart would have too many lines.
  function multiples({ series, target }, size) {
    const all = longRows(series, ["p50", "p99"], positive);
    const domain = parts.logDomain([...all.map((row) => row.y), ...target.map(({ us }) => us)]);
    const most = Math.max(2, Math.floor(size.width / kPanel.width));
    const columns = Math.ceil(series.length / Math.ceil(series.length / most));
    const width = Math.floor((size.width - (columns - 1) * kPanel.gap) / columns);
    const panel = (each, i) => {
      const x = parts.logAxis("x", parts.logDomain(all.map((row) => row.x)), null, parts.rateLabel, width / 40);
      const y = parts.logAxis("y", domain, null, parts.microsLabel, 4);
      if (i % columns > 0) Object.assign(y.axis, { labels: false, minExtent: 0, maxExtent: 0 });
      const base = { x, y };
      const color = parts.coloured([each]);
      return {
        title: { text: each.label, anchor: "start", frame: "group", color: each.colour, fontSize: 13, limit: width },
        width, height: size.height,
        data: { values: all.filter((row) => row.series === each.label) },
        layer: [
          bands([each], base), parts.target(target, "y", y)[0],
          line(base, color, "p99", dashed), line(base, color, "p50", thick), ...pointLayers(base, color, 16, "p50"),
          tips([each], x, (at) => whole(each, each.points.find((point) => point.x === at))),
        ],
      };
    };
    const panels = series.map(panel);
    const resolve = { scale: { color: "independent", stroke: "independent" } };
    const lines = Array.from({ length: Math.ceil(panels.length / columns) }, (_, i) =>
      ({ hconcat: panels.slice(i * columns, (i + 1) * columns), spacing: kPanel.gap, bounds: "flush", resolve }));
    return { vconcat: lines, spacing: kPanel.gap, resolve };
  }

  // The shaded rates and the knee, each with its name.
  function landmarks({ shaded, knee }, x, height) {
    const band = shaded.to > 0 ? [{ from: x.scale.domain[0], to: shaded.to }] : [];
    const at = { data: { values: knee > 0 ? [{ x: knee }] : [] }, encoding: { x } };
    const name = { type: "text", align: "left", color: colour("quiet") };
    return [
      { data: { values: band }, mark: { type: "rect", color: colour("zone"), opacity: 0.5 },
        encoding: { x: { ...x, field: "from" }, x2: { field: "to" } } },
      { data: { values: band }, mark: { ...name, text: shaded.label, x: 5, y: 32 } },
      { ...at, mark: { type: "rule", strokeDash: [2, 3], color: colour("quiet") } },
      { ...at, mark: { ...name, text: "knee", dx: 4, y: height - 9 } },
    ];
  }

  // One system over its own range: p50 and p99 and what is between.
  function system({ series, target, ...marked }, size) {
    const rows = longRows([series], ["p50", "p99"], positive);
    const domain = parts.logDomain([...rows.map((row) => row.y), ...target.map(({ us }) => us)],
                                   1.25);
    const xs = series.points.map((point) => point.x);
    const steps = Math.max(...xs) >= kWide * Math.min(...xs); // rates chosen by factors
    const base = {
      x: steps ? rateAxis(rows, size)
               : parts.linearAxis("x", [0, 1.03 * Math.max(...xs)], kRateTitle, parts.rateLabel,
                                  size.width / 70),
      y: parts.logAxis("y", domain, null, parts.microsLabel, 6),
    };
    const color = { value: series.colour };
    const band = series.points.filter((point) => point.state !== "invalid" && point.p50 > 0
                                                 && point.p99 > 0);
    const last = band.at(-1);
    const ends = last ? ["p50", "p99"].map((field) => ({ text: field, x: last.x, y: last[field] }))
                      : [];
    return {
      data: { values: rows },
      layer: [
        ...landmarks(marked, base.x, size.height),
        band.some((point) => point.high > 0) ? bands([series], base) : {
          data: { values: band }, mark: { type: "area", opacity: 0.14 },
          encoding: { x: base.x, y: { ...base.y, field: "p50" }, y2: { field: "p99" }, color } },
        ...parts.targetAbove(target, base.y),
        line(base, color, "p99", dashed), line(base, color, "p50", thick),
        ...pointLayers(base, color, 30, "p50"),
        ...overloadLabels(rows, "p99", base, color, places.log(domain), size),
        ...parts.labels(parts.spread(ends, places.log(domain), size.height), base, color,
                        { align: "left", dx: 8, fontSize: 12.5, fontWeight: 600 }),
        tips([series], base.x,
             (x) => whole(series, series.points.find((point) => point.x === x))),
      ],
    };
  }

  // In per cent of what was offered.
  function achieved({ series }, size) {
    const rows = longRows(series, ["achieved"], (point) => (100 * point.achieved) / point.x);
    const values = rows.map((row) => row.y);
    const domain = [Math.max(0, Math.min(97, ...values) - 1), Math.max(101, ...values) + 0.5];
    const base = { x: rateAxis(rows, size),
                   y: parts.linearAxis("y", domain, null, "datum.value + ' %'", 5) };
    return chart({ series, rows, base, size, place: places.linear(domain),
                   columns: { achieved: (point) => text.rate(point.achieved) },
                   marks: { achieved: thick }, under: [limit("y", base.y, 99)] });
  }

  // A limit that a judgement has, drawn across.
  const limit = (channel, axis, at) => ({
    data: { values: [{ at }] },
    mark: { type: "rule", color: colour("limit"), strokeWidth: 1.2 },
    encoding: { [channel]: { ...axis, field: "at" } },
  });

  // Shares in per cent; nothing failed has a place of its own on this scale.
  function failed({ series }, size) {
    const rows = longRows(series, ["failed"], (point) => 100 * point.failed);
    const domain = [0, 1.3 * Math.max(1, ...rows.map((row) => row.y))];
    const constant = 0.05;
    const base = {
      x: rateAxis(rows, size),
      y: { field: "y", type: "quantitative",
           scale: { type: "symlog", constant, domain, nice: false },
           axis: { title: null, values: [0, 0.1, 1, 10, 100].filter((tick) => tick <= domain[1]),
                   labelExpr: "format(datum.value, '~r') + ' %'" } },
    };
    return chart({ series, rows, base, size, place: places.symlog(domain, constant),
                   columns: { failed: (point) => text.percent(point.failed) },
                   marks: { failed: thick }, under: [limit("y", base.y, 0.1)] });
  }

  // Which share of a latency the load generator itself caused.
  function share({ series }, size) {
    const rows = longRows(series, ["own_p50", "own_p99"],
                          (point, field) => (point[field] === null ? null : 100 * point[field]));
    const share = (field) => (point) => (point[field] === null ? "–" : text.percent(point[field]));
    const domain = [0, 1.1 * Math.max(20, ...rows.map((row) => row.y))];
    const base = { x: rateAxis(rows, size),
                   y: parts.linearAxis("y", domain, null, "datum.value + ' %'", 5) };
    return chart({ series, rows, base, size, place: places.linear(domain),
                   columns: { "of p50": share("own_p50"), "of p99": share("own_p99"),
                              "lag p99": (point) => text.micros(point.lag) },
                   marks: { own_p99: dashed, own_p50: thick } });
  }

  // The edge of the comfort zone under other bounds of p99/p50. Points: {bound, rate}.
  function sensitivity({ series, bound }, size) {
    const points = series.map((each) => ({ ...each, points: each.points.map((point) => ({
      ...point, x: point.bound, state: "carried" })) }));
    const rows = longRows(points, ["rate"], positive);
    const domain = parts.logDomain(rows.map((row) => row.y), 1.3);
    const bounds = rows.map((row) => row.x);
    const base = {
      x: parts.linearAxis("x", [Math.min(...bounds), Math.max(...bounds)],
                          "bound on p99 / p50", "datum.value + ' ×'", 6),
      y: parts.logAxis("y", domain, null, `(${parts.rateLabel}) + '/s'`),
    };
    return chart({ series: points, rows, base, size, place: places.log(domain),
                   head: (x) => `p99 up to ${x} × p50`,
                   columns: { "comfortable up to":
                              (point) => (point.rate > 0 ? text.rate(point.rate) : "no rate") },
                   marks: { rate: { ...thick, interpolate: "step-after" } }, dot: 24,
                   under: [limit("x", base.x, bound)] });
  }

  // A bar for each searched system: {label, colour, ratio, low, high, figure, per_s}.
  function ranking(data, size) {
    const rows = data.rows.map((row, id) => ({
      ...row, id, series: row.label,
      tip: [[row.label, row.figure], ["throughput", text.rate(row.per_s)]] }));
    const most = Math.max(...rows.map((row) => row.high));
    const axis = { field: "ratio", type: "quantitative", scale: { domain: [0, most], nice: false },
                   axis: { title: "relative throughput", tickCount: Math.max(2, size.width / 90) } };
    const y = { field: "id", type: "ordinal", axis: null };
    const ink = parts.colour("ink");
    return {
      data: { values: rows },
      layer: [
        { mark: { type: "bar", size: 14, yOffset: 7 }, encoding: { x: axis, y, color: parts.coloured(rows) } },
        { mark: { type: "rule", strokeWidth: 2, yOffset: 7, color: ink },
          encoding: { x: { ...axis, field: "low" }, x2: { field: "high" }, y } },
        { mark: { type: "text", align: "left", x: 4, dy: -9, fontWeight: 600 },
          encoding: { y, text: { field: "figure" } } },
        { mark: { type: "text", align: "left", x: 1 - size.left, dy: 7, fontSize: 13,
                  limit: parts.nameLimit(size.left - 8) },
          encoding: { y, text: { field: "label" } } },
        { mark: parts.invisible, encoding: { x: axis, y, ...parts.tooltip } },
      ],
    };
  }

  return { latency, multiples, system, achieved, failed, share, sensitivity, ranking };
})();
