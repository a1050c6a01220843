// SPDX-License-Identifier: Apache-2.0
//
// The searches for bugs on the results page, from the JSON of `raftperf chaos --random`.
import { table } from "../markdown.mjs";
import { joined, violationCell } from "./tables.mjs";

/** @param {any} failure @returns {string} */
function failureText({ code, detail, known }) {
  const what = known ? `known: ${known}` : detail.split(";")[0];
  return code === "safety_violated" ? violationCell(what) : `**failed**: ${what}`;
}

/** @param {any} search @returns {string} */
function outcomeCell({ failures, stalls = [], conclusion }) {
  const stalled = stalls.some((/** @type {any} */ each) => !each.machine_to_blame) && "undecided: a stall did not repeat alone";
  return joined([...failures.map(failureText), stalled]) || (conclusion.exit_status === 0 ? "none found" : "undecided");
}

/** @param {Record<string, number> | undefined} pairs The episodes of each. @returns {string} */
const pairsCell = (pairs) => (pairs ? `${Object.values(pairs).filter(Boolean).length} of ${Object.keys(pairs).length}` : "-");

/** @param {any[]} searches @returns {string[]} The table, and what none of them tested. */
export function randomParagraphs(searches) {
  /** @type {string[]} */
  const common = searches[0].not_tested.filter((/** @type {string} */ name) => searches.every((each) => each.not_tested.includes(name)));
  return [table(["system", "outcome", "also not tested", "rounds passed", "their faults", "their pairs", "their checked writes"], searches.map((each) => [
    each.title, outcomeCell(each), joined(each.not_tested.filter((/** @type {string} */ name) => !common.includes(name))),
    `${each.passed.rounds} of ${each.rounds}`, each.passed.faults.toLocaleString("en-US"), pairsCell(each.passed.pairs),
    each.passed.writes.toLocaleString("en-US")]), 3),
  ...(common.length > 0 ? [`Not tested in any of them: ${joined(common)}.`] : [])];
}
