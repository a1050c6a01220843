// SPDX-License-Identifier: Apache-2.0
//
// The tables of round trips, faults and partitions of one machine's systems.
import { boldUnless, table } from "../markdown.mjs";
import { figureText, NOT_MEASURED } from "./figures.mjs";

/** @typedef {import("./format.mjs").DataFile} DataFile */
/** @typedef {import("./format.mjs").Score} Score */

/** @template T @param {T[]} values @returns {T[]} */
const distinct = (values) => [...new Set(values)];

/** @param {DataFile[]} files @returns {string} */
export function roundTripTable(files) {
  const roundTrips = distinct(files.flatMap(({ sections }) => sections.rtt?.figures ?? []).map((each) => each.rtt_ms)).sort((a, b) => a - b);
  return table(["p50, ms, at a round trip of", ...roundTrips.map((ms) => `${ms} ms`)], files.map(({ system, sections }) =>
    [system, ...roundTrips.map((ms) => {
      const run = sections.rtt?.figures.find((each) => each.rtt_ms === ms);
      if (!run?.p50_ms) return run ? "failed" : NOT_MEASURED;
      return run.p50_ms.toPrecision(3) + (run.status === "VALID" ? "" : ` ${run.status}`) + (run.leader_remote ? " †" : "");
    })]));
}

/** @param {Score} score @returns {string} */
function outageText({ outage_s: outage, outage_bound_s: bound, suspect, invalid }) {
  const none = bound ? `< ${bound.toFixed(2)}` : "none";
  return (outage && !(outage.high ?? outage.value) ? none : figureText(outage ?? undefined, (seconds) => seconds.toFixed(1))) +
    (suspect ? `, ${suspect} SUSPECT` : "") + (invalid ? `, ${invalid} INVALID` : "");
}

/** The worst verdict of a system's runs. @param {Score[]} scores @returns {string} */
function safetyText(scores) {
  const verdicts = scores.map((score) => score.safety ?? "not checked");
  const worst = ["violated", "not checked", "undecided"].find((verdict) => verdicts.includes(verdict)) ?? verdicts[0];
  return boldUnless(worst, worst !== "violated");
}

/** @param {DataFile[]} files @returns {string} */
export function scorecardTable(files) {
  const faults = distinct(files.flatMap(({ sections }) => sections.chaos?.figures ?? []).map((score) => score.fault));
  return table(["outage, s", ...faults.map((fault) => `\`${fault}\``), "safety"], files.map(({ system, sections }) => {
    const scores = sections.chaos?.figures ?? [];
    return [system, ...faults.map((fault) => {
      const score = scores.find((each) => each.fault === fault);
      return score ? outageText(score) : NOT_MEASURED;
    }), safetyText(scores)];
  }));
}

/** @param {DataFile[]} files @returns {string} */
export function partitionTable(files) {
  const scenarios = distinct(files.flatMap(({ sections }) => sections.partitions?.figures ?? []).flatMap((each) => Object.keys(each.outcomes)));
  return table(["system", ...scenarios], files.flatMap(({ system, sections }) => (sections.partitions?.figures ?? []).map(({ set, outcomes }) =>
    [set ? `${system}, \`--set ${set}\`` : system, ...scenarios.map((scenario) => outcomes[scenario] ?? NOT_MEASURED)])), Infinity);
}
