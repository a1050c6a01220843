// SPDX-License-Identifier: Apache-2.0
//
// The tables of the results page, from the JSON of `raftperf analyze`.
import { table, text } from "../markdown.mjs";

const LOWER_BOUNDS = ["client", "baseline", "interference", "in_flight", "untried"];

/** @param {string | null} bound @returns {string} */
const atLeast = (bound) => (LOWER_BOUNDS.includes(bound ?? "") ? "≥ " : "");

/** @param {number | null | undefined} micros @returns {string} */
export const millis = (micros) => (micros ? (micros / 1000).toLocaleString("en-US", { maximumSignificantDigits: 2 }) : "-");

/** @param {string} low @param {string} high @returns {string} */
const range = (low, high) => (low === high ? low : `${low} to ${high}`);

/** @param {unknown[]} parts @returns {string} Those that are not empty, as one cell. */
export const joined = (parts) => [...new Set(parts.filter(Boolean))].join("; ").replaceAll(" | ", "; ").replaceAll("|", "\\|");

/** Leaves out a last column that has no text. @param {string[]} head @param {string[][]} rows @param {number} [left] @returns {string} */
export const withRemarks = (head, rows, left) => (rows.some((row) => row[head.length])
  ? table([...head, "remarks"], rows, left).replace(/: \|\n/, " |\n") : table(head, rows, left));

/** @param {any} system @returns {string} */
const remarksOn = (system) => joined([system.failed_runs > 0 && "FAILED", system.doubt, system.max_throughput?.doubt, system.deciding_settings]);

/** @param {any} system @returns {number} */
const throughputOf = (system) => system.max_throughput?.rate_per_s ?? 0;

/** @param {any} system @returns {string} The highest of a sweep's rates that was sustained. */
function sustainedCell({ rate_per_s: rate, missed_per_s: missed, limited_by: limit }) {
  if (rate) return (limit === "system" ? "" : "≥ ") + text(rate);
  return missed && limit === "system" ? `< ${text(missed)}` : "-";
}

/** @param {any} answer @returns {string} */
export function comparisonTable({ systems }) {
  /** @type {any[]} */
  const ranked = [...systems].sort((a, b) => throughputOf(b) - throughputOf(a));
  if (!ranked.some(throughputOf)) {
    return withRemarks(["system", "sustained writes/s"], ranked.map((each) => [each.title, sustainedCell(each), remarksOn(each)]));
  }
  const common = ranked.find((each) => each.at_common_rate)?.at_common_rate.rate_per_s;
  return withRemarks(["system", "maximum writes/s", `median ms${common ? ` at ${text(common)}/s` : ""}`], ranked.map((each) =>
    [each.title, atLeast(each.max_throughput?.bound_by) + text(throughputOf(each)), millis(each.at_common_rate?.p50_us), remarksOn(each)]));
}

/** @param {{min: number, max: number} | null} spread @param {number} digits @returns {string} */
const spreadCell = (spread, digits) => (spread ? range(spread.min.toFixed(digits), spread.max.toFixed(digits)) : "-");

/** @param {string} detail Of a safety violation. @returns {string} */
export const violationCell = (detail) => joined([`**safety violated**: ${detail.split(";")[0]}`]);

/** @param {any} score @returns {string} */
function checkedCell({ safety, safety_detail: detail }) {
  if (safety === "violated") return violationCell(detail);
  return safety === "ok" ? "no write lost" : safety ?? "-";
}

/** @param {any[]} scores @returns {string} */
export const crashTable = (scores) => withRemarks(["system", "load", "outage, s", "runs", "recovery, s", "checked"],
  [...scores].sort((a, b) => a.title.localeCompare(b.title)).map((each) => [
    each.title, `${text(parseFloat(each.conditions))}/s`, (each.outage_open ? "≥ " : "") + spreadCell(each.outage_s, 1),
    Object.entries({ ...each.endings, INVALID: each.invalid + each.without_fault }).filter(([, runs]) => runs > 0)
      .map(([ending, runs]) => `${runs} ${ending}`).join(", "),
    spreadCell(each.recovery_s, 0), checkedCell(each),
    joined([each.failure && `FAILED: ${each.failure}`, each.deciding_settings,
      each.not_caught_up > 0 && `a node was still behind 10 s after ${each.not_caught_up} of the runs`])]), Infinity);

/** @param {any[]} scores @returns {string} */
export const membersTable = (scores) => withRemarks(
  ["system", "replaced", "outage, s", "catch-up, s", "p99 meanwhile, ms", "without a spare voter, s", "checked"],
  [...scores].sort((a, b) => a.title.localeCompare(b.title)).map((each) => [
    each.title, /replace-(\w+)/.exec(each.fault)?.[1] ?? each.fault, (each.outage_open ? "≥ " : "") + spreadCell(each.outage_s, 1), spreadCell(each.catch_up_s, 1),
    range(millis(each.catch_up_p99_us?.min), millis(each.catch_up_p99_us?.max)), spreadCell(each.exposed_s, 1), checkedCell(each),
    joined([each.failure && `FAILED in ${each.failures} of ${each.runs} runs: ${each.failure}`,
      each.invalid + each.without_fault > 0 && `${each.invalid + each.without_fault} of ${each.runs} runs were INVALID`])]), Infinity);
