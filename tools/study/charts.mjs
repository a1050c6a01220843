// SPDX-License-Identifier: Apache-2.0
//
// The charts of the study: one panel for each system, drawn by the library that the reports use.
import fs from "node:fs";
import path from "node:path";
import vm from "node:vm";

/**
 * @typedef {object} Chart
 * @property {"lines" | "bars"} kind Lines have logarithmic axes, and a rate as `x`.
 * @property {string} title
 * @property {string} axis The title of `y`.
 * @property {{ panel: string, key: string, x?: number, y: number }[]} values A line or a bar for each key.
 * @property {number} [limit] A value of `y` to mark.
 */

const COLOURS = ["#0067a5", "#c04a00", "#007a5a", "#9c3d87"];
const FONT = "Helvetica, Arial, sans-serif";
const WIDTH = 720;

/** @type {(program: string) => { vega: any, vegaLite: any }} From the directory of raftperf's build. */
export function vegaOf(program) {
  for (const name of "vega" in globalThis ? [] : ["vega", "vega-lite"]) {
    vm.runInThisContext(fs.readFileSync(path.join(path.dirname(program), "report-page", `${name}.min.js`), "utf8"));
  }
  return /** @type {any} */ (globalThis);
}

/** @type {(chart: Chart) => object[]} */
function layersOf({ kind, axis, limit }) {
  const rule = limit === undefined ? [] : [{ mark: { type: "rule", color: "#5f646c", strokeDash: [4, 3] }, encoding: { y: { datum: limit } } }];
  const y = { field: "y", type: "quantitative", title: axis };
  const color = { field: "key", type: "nominal", sort: null, title: null, scale: { range: COLOURS } };
  if (kind === "lines") {
    const x = { field: "x", type: "quantitative", title: "offered rate per second", scale: { type: "log", nice: false, padding: 8 },
      axis: { format: "~s", labelOverlap: "greedy", labelSeparation: 6 } };
    return [{ mark: { type: "line", point: true }, encoding: { x, y: { ...y, scale: { type: "log", nice: false, padding: 8 }, axis: { format: "~r" } }, color } }, ...rule];
  }
  const x = { field: "key", type: "nominal", sort: null, axis: null };
  return [{ mark: "bar", encoding: { x, y, color } },
    { mark: { type: "text", dy: -7, fontSize: 12 }, encoding: { x, y, text: { field: "y", format: ",.3r" } } }, ...rule];
}

/** @param {string} program @param {Chart} chart @returns {Promise<string>} SVG. */
export function draw(program, chart) {
  const { vega, vegaLite } = vegaOf(program);
  const panels = new Set(chart.values.map(({ panel }) => panel)).size;
  const { spec } = vegaLite.compile({
    title: { text: chart.title, anchor: "start", fontSize: 16, offset: 12 },
    data: { values: chart.values },
    facet: { column: { field: "panel", sort: null, title: null, header: { labelFontSize: 14, labelLimit: WIDTH, labelPadding: 16 } } },
    spec: { width: WIDTH / Math.max(2, panels), height: 220, layer: layersOf(chart) },
    resolve: { scale: { x: "independent" } },
    background: "#ffffff",
    config: { font: FONT, view: { stroke: null }, legend: { orient: "bottom", labelFontSize: 13, labelLimit: WIDTH },
      axis: { gridColor: "#e6e7ea", labelFontSize: 12, titleFontSize: 13, titleFontWeight: 400 } },
  });
  return new vega.View(vega.parse(spec), { renderer: "none" }).toSVG();
}
