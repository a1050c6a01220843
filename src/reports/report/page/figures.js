// SPDX-License-Identifier: Apache-2.0
//
// One specification for each figure: {kind, data}, drawn `width` px wide altogether.
const figures = (() => {
  "use strict";
  const drawers = { ...rateCharts, ...runCharts, ...waitCharts.drawers, ...groupCharts };

  const kNamed = new Set(["latency", "achieved", "failed", "share", "sensitivity"]);
  const isMultiple = ({ kind, data }) => kind === "latency" && data.panels;

  const kNameMax = 26; // characters that fit beside a chart
  const isLong = ({ label }) => label.length > kNameMax;
  // Where a name would be cut, the lines have the numbers of their keys instead.
  const isNumbered = ({ kind, data }) => kNamed.has(kind) && data.series.some(isLong);

  // Margins are fixed, so that charts of a column stand exactly under each other.
  function layout({ kind, data }, width) {
    const wide = width >= 600; // room for names beside the lines
    const base = { left: 56, right: 38, top: 14, bottom: 46, height: wide ? 260 : 190 };
    if (isMultiple({ kind, data })) return { ...base, right: 16, height: wide ? 150 : 110 };
    if (kNamed.has(kind)) {
      const longest = Math.max(...data.series.map((each) => each.label.length));
      return { ...base, right: wide && longest <= kNameMax ? Math.max(96, 32 + 9 * longest) : 36,
               height: kind === "latency" ? (wide ? 370 : 270) : wide ? 230 : 190 };
    }
    switch (kind) {
      case "percentiles":
        return { ...base, right: 108, height: wide ? 300 : 230 };
      case "timeline":
        return { ...base, height: data.resources ? (wide ? 270 : 210) : wide ? 190 : 150 };
      case "flamegraph":
      case "lanes":
        return { left: 0 };
      case "ranking": {
        const names = Math.max(150, ...data.rows.map((row) => 8 + 9 * row.label.length));
        return { ...base, left: wide ? Math.min(260, names) : 110, right: 38, top: 8, height: 40 * data.rows.length };
      }
      case "waits":
        return { ...base, left: wide ? 150 : 110, right: 64, top: 8, height: 32 * data.rows.length };
      case "deployments":
        return { ...base, bottom: 28, height: wide ? 380 : 280 };
      case "groups":
        return { ...base, top: 20 };
      case "ranges": {
        const beside = wide && !data.rows.some(isLong);
        return { ...base, left: beside ? 230 : 8, right: 24, top: 24, bottom: 28,
                 height: (beside ? 34 : 50) * data.rows.length };
      }
      default:
        return base;
    }
  }

  function spec(figure, width) {
    if (figure.kind === "flamegraph") return flameGraph.spec(figure.data, width);
    if (figure.kind === "lanes") return nodeLanes.spec(figure.data, width);
    const { left, right, top, bottom, height } = layout(figure, width);
    const size = { width: width - left - right, height, left, right };
    const drawn = drawers[isMultiple(figure) ? "multiples" : figure.kind](figure.data, size);
    const base = { config: parts.config, params: [{ name: "hidden", value: [] }] };
    // Charts above each other take their margins from the fixed width of the y labels.
    return "vconcat" in drawn
      ? { ...base, padding: { left: left - parts.left, right: 0, top, bottom: 4 }, ...drawn }
      : { ...base, padding: { left, right, top, bottom }, autosize: "none", width: size.width,
          height, ...drawn };
  }

  // Flame graphs and lanes are written in Vega already.
  const compile = (drawn) => ("marks" in drawn ? drawn : vegaLite.compile(drawn).spec);

  // What a click can hide: {label, colour}; none where a chart has one line.
  function keys({ kind, data }) {
    if (kind === "timeline") return runCharts.nodesOf(data);
    if (kind === "waits") return waitCharts.keys.filter(({ label }) => data.rows.some((row) => label in row));
    if (isMultiple({ kind, data }) || !Array.isArray(data.series)) return [];
    if (kind === "percentiles") {
      return data.series.map(({ label }, i) => {
        const share = Math.round(100 * runCharts.rank(i, data.series.length));
        return { label,
                 colour: `color-mix(in srgb, ${data.colour} ${share}%, ${parts.colour("paper")})` };
      });
    }
    return data.series;
  }

  return { spec, compile, keys, isNumbered, isNamed: ({ kind }) => kNamed.has(kind),
           left: (figure, width) => layout(figure, width).left };
})();
