// SPDX-License-Identifier: Apache-2.0
//
// The charts of `explain`. Latencies are in µs.
/// <reference path="chart_parts.js" />
/* global parts */
/* exported waitCharts */
const waitCharts = (() => {
  "use strict";
  const { text, colour } = parts;

  /** @type {{label: "network" | "disk" | "rest" | "undivided", colour: string}[]} */
  const kParts = [{ label: "network", colour: colour("series-1") }, { label: "disk", colour: colour("series-2") },
                  { label: "rest", colour: colour("rule") }, { label: "undivided", colour: colour("series-3") }];
  const kDeployments = ["no delays", "zones", "regions"];

  /**
   * A bar for each row, the shortest first.
   * @param {{rows: {label: string, network?: number, disk?: number, rest?: number, undivided?: number}[]}} data
   * @param {{width: number, left: number}} size
   */
  function waits(data, size) {
    const rows = data.rows.map((row) => ({ network: 0, disk: 0, rest: 0, undivided: 0, ...row }))
      .map((row) => ({ ...row, total: row.network + row.disk + row.rest + row.undivided }))
      .sort((a, b) => a.total - b.total).map((row, id) => ({ ...row, id, figure: `${(row.total / 1e3).toFixed(1)} ms` }));
    const pieces = rows.flatMap((row) => kParts.map(({ label }, i) => {
      const from = kParts.slice(0, i).reduce((sum, earlier) => sum + row[earlier.label], 0);
      return { id: row.id, series: label, from, to: from + row[label], tip: [[row.label, label], ["time", text.micros(row[label])]] };
    }));
    const x = { field: "from", type: "quantitative", scale: { domain: [0, rows[rows.length - 1].total], nice: false },
                axis: { title: "median latency", labelExpr: parts.microsLabel, tickCount: Math.max(2, size.width / 90) } };
    const y = { field: "id", type: "ordinal", axis: null };
    return {
      layer: [
        { data: { values: pieces }, transform: [parts.shown], mark: { type: "bar", size: 16 },
          encoding: { x, x2: { field: "to" }, y, color: parts.coloured(kParts), ...parts.tooltip } },
        { data: { values: rows }, mark: { type: "text", align: "left", dx: 5, fontWeight: 600 },
          encoding: { x: { ...x, field: "total" }, y, text: { field: "figure" } } },
        { data: { values: rows }, mark: { type: "text", align: "left", x: 1 - size.left, fontSize: 13, limit: parts.nameLimit(size.left - 8) },
          encoding: { y, text: { field: "label" } } },
      ],
    };
  }

  /**
   * A line for each of the series.
   * @param {{series: {label: string, colour: string, points: {deployment: string, p50: number}[]}[]}} data
   */
  function deployments(data) {
    const values = data.series.flatMap(({ label, points }) => points.map((point) => ({
      ...point, series: label, tip: [[label, point.deployment], ["p50", text.micros(point.p50)]] })));
    const encoding = {
      x: { field: "deployment", type: "ordinal", scale: { type: "point", domain: kDeployments, padding: 0.15 },
           axis: { title: null, labelAngle: 0 } },
      y: parts.logAxis("p50", parts.logDomain(values.map(({ p50 }) => p50)), null, parts.microsLabel),
      color: parts.coloured(data.series),
    };
    return {
      data: { values }, transform: [parts.shown],
      layer: [{ mark: { type: "line", strokeWidth: 2 }, encoding },
              { mark: { type: "point", filled: true, size: 60, opacity: 1 }, encoding: { ...encoding, ...parts.tooltip } }],
    };
  }

  return { drawers: { waits, deployments }, keys: kParts };
})();
