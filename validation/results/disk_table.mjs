// SPDX-License-Identifier: Apache-2.0
//
// The outcomes of disk faults on the results page, from the scorecard of `raftperf analyze`.
import { table } from "../markdown.mjs";
import { joined, violationCell } from "./tables.mjs";

/** @param {any} score @returns {string} */
function outcomeCell(score) {
  if (!score) return "-";
  if (score.safety === "violated") return violationCell(score.safety_detail);
  if (score.failure) return joined([`**failed**: ${score.failure}`]);
  if (score.without_fault + score.invalid === score.runs) return score.without_fault > 0 ? "the fault was not met" : "INVALID";
  return joined([score.stopped_on_disk > 0 && "the node stops", score.kept_running > 0 && "the node keeps running",
    score.not_caught_up > 0 && "a node was still behind 10 s after the run", score.safety === "ok" ? "no write is lost" : "safety is undecided"]);
}

/** @param {any[]} scores @returns {string} A row for each system, and a column for each fault. */
export function diskTable(scores) {
  const faults = [...new Set(scores.map((each) => each.fault))].sort();
  return table(["system", ...faults.map((fault) => `\`${fault}\``)], [...new Set(scores.map((each) => each.title))].sort().map((title) =>
    [title, ...faults.map((fault) => outcomeCell(scores.find((each) => each.title === title && each.fault === fault)))]), Infinity);
}
