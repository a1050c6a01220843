// SPDX-License-Identifier: Apache-2.0
//
// Prints the `scorecard` of `raftperf analyze --json` as Markdown, systems by faults.
import { printTable } from "./markdown.mjs";

/**
 * @typedef {{median: number, min: number, max: number}} Spread
 * @typedef {object} Score
 * @property {string} system
 * @property {string} fault
 * @property {Spread | null} outage_s
 * @property {boolean} outage_open
 * @property {Spread | null} recovery_s
 * @property {number} not_recovered
 * @property {number} suspect
 * @property {number} invalid
 * @property {string} safety
 */

/** @param {Score} score @returns {string} */
function outageText({ outage_s: outage, outage_open: open, suspect, invalid }) {
  if (!outage) return "not measured";
  const [median, min, max] = [outage.median, outage.min, outage.max].map((each) => each.toFixed(1));
  return (outage.max === 0 ? "none" : `${open ? "≥ " : ""}${median} (${min} to ${max})`) +
    (suspect ? `, ${suspect} SUSPECT` : "") + (invalid ? `, ${invalid} INVALID` : "");
}

/** @param {Score} score @returns {string} */
const recoveryText = (score) =>
  `${score.not_recovered ? "over target" : score.recovery_s?.median.toFixed(1) ?? "not measured"}, ${score.safety}`;

/** @param {Score[]} scores @returns {void} */
export function printScorecard(scores) {
  const systems = [...new Set(scores.map((score) => score.system))];
  const faults = [...new Set(scores.map((score) => score.fault))];
  for (const [title, text] of Object.entries({ "outage, s": outageText, "recovery, s, and safety": recoveryText })) {
    printTable([title, ...systems], faults.map((fault) => [`\`${fault}\``, ...systems.map((system) => {
      const score = scores.find((each) => each.system === system && each.fault === fault);
      return score ? text(score) : "not measured";
    })]));
  }
}
