// SPDX-License-Identifier: Apache-2.0
//
// Reads what a study has measured, and the published data in the same form.
import { spawnSync } from "node:child_process";
import fs from "node:fs";
import path from "node:path";

import { vegaOf } from "./charts.mjs";

/**
 * @typedef {Record<string, any>} Row A row of sweep.csv (docs/RECORD_FORMAT.md). An empty cell is null, and `sweep` is the name of its directory.
 * @typedef {{ offered_per_s: number, achieved_per_s: number, p50_us: number, p99_us: number, overloaded: boolean }} Point
 * @typedef {object} Curve A series of `raftperf analyze --json`.
 * @property {string} system
 * @property {Point[]} points
 * @property {{ rate_per_s: number, p50_us: number, p99_us: number } | null} edge The end of the comfort zone.
 * @property {number | null} p50_floor_us
 * @typedef {object} Results
 * @property {Curve[]} curves
 * @property {Record<string, Row[]>} rows By experiment, without the runs that only check the drift.
 * @property {number} drift Each sweep repeats its first run. This is the median factor between the two p50s, or 1 without any.
 */

const SUSTAINED_SHARE = 0.99;
const PUBLISHED = { "rates": "sweep", "closed-loop": "closed", "both-loops": "crossmode", "paused-leader": "stall", "burst": "burst", "in-flight-limit": "cap" };

/** @type {(rows: Row[]) => { factor: number }[]} */
const driftsOf = (rows) => rows.filter((row) => row.drift_check).map((last) => {
  const p50s = [rows.find((row) => row.sweep === last.sweep)?.p50_us, last.p50_us];
  return { factor: Math.max(...p50s) / Math.min(...p50s) };
}).filter(({ factor }) => Number.isFinite(factor));

/** @param {string} program @param {Record<string, string[]>} tables The files of each experiment. @returns {Results} */
function read(program, tables) {
  /** @type {(file: string) => Row[]} */
  const rowsOf = (file) => vegaOf(program).vega.read(fs.readFileSync(file, "utf8"), { type: "csv", parse: "auto" })
    .map((/** @type {Row} */ row) => ({ ...row, sweep: path.basename(path.dirname(file)) }));
  const all = Object.entries(tables).map(([name, files]) => ({ name, rows: files.flatMap(rowsOf) }));
  const rows = all.map((each) => [each.name, each.rows.filter((row) => !row.drift_check)]);
  const drift = median(all.flatMap((each) => driftsOf(each.rows)), "factor") || 1;
  const { stdout } = tables.rates?.length ? spawnSync(program, ["analyze", "--json", ...tables.rates], { encoding: "utf8", maxBuffer: 1 << 26 }) : { stdout: "" };
  return { rows: Object.fromEntries(rows), drift, curves: (stdout && JSON.parse(stdout).series) || [] };
}

/** @type {(folder: string) => string[]} */
const entriesOf = (folder) => (fs.statSync(folder, { throwIfNoEntry: false })?.isDirectory() ? fs.readdirSync(folder).sort() : []);

/** @param {string} program @param {string} out The study's directory. @returns {Results} */
export const readStudy = (program, out) => read(program, Object.fromEntries(entriesOf(out).map((name) => [name,
  entriesOf(path.join(out, name)).map((sweep) => path.join(out, name, sweep, "sweep.csv")).filter((file) => fs.existsSync(file))])));

/** @param {string} program @param {string} folder @returns {Results} */
export const readPublished = (program, folder) =>
  read(program, Object.fromEntries(Object.entries(PUBLISHED).map(([name, table]) => [name, [path.join(folder, `${table}.csv`)]])));

/** @type {(results: Results, experiment: string, system?: string) => Row[]} Those that are not INVALID. */
export const runsOf = (results, experiment, system) =>
  (results.rows[experiment] ?? []).filter((row) => row.rig !== "INVALID" && row.system === (system ?? row.system));

/** @type {(rows: Row[], column: string) => number} NaN if no row has a value. */
export function median(rows, column) {
  const values = rows.map((row) => row[column]).filter((value) => typeof value === "number").sort((a, b) => a - b);
  return (values[(values.length - 1) >> 1] + values[values.length >> 1]) / 2;
}

/** @type {(results: Results, system: string) => Curve | undefined} */
export const curveOf = (results, system) => results.curves.find((curve) => curve.system === system);

/** @type {(point: Point) => boolean} */
export const isSustained = (point) => point.achieved_per_s >= SUSTAINED_SHARE * point.offered_per_s;

/** @type {(results: Results, system: string) => number} The highest rate of the curve that was sustained; 0 without one. */
export const sustainedRate = (results, system) =>
  Math.max(0, ...(curveOf(results, system)?.points ?? []).filter(isSustained).map((point) => point.offered_per_s));

/** @type {(row: Row) => boolean} */
export const sharesCores = (row) => Boolean(row.machine) && (!row.topology || row.topology === "local");

/** @type {(results: Results, system: string) => Row | undefined} The curve's lowest run that saturated cores which client and nodes share. */
export const saturatedRun = (results, system) => (results.rows.rates ?? [])
  .filter((row) => row.system === system && sharesCores(row) && ["cores", "client"].includes(row.bottleneck_code))
  .sort((a, b) => a.offered_per_s - b.offered_per_s)[0];
