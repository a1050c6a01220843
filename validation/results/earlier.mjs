// SPDX-License-Identifier: Apache-2.0
//
// Shows the data files of releases 0.3 and 0.4 as they are. They hold no runs, so raftperf cannot analyse them again.
import { table } from "../markdown.mjs";

/** @typedef {import("./store.mjs").EarlierFile} EarlierFile */

/** @param {any} value @returns {string} */
function cellText(value) {
  if (Array.isArray(value)) return value.join(", ");
  if (value?.value === undefined) return (value ?? "none").toLocaleString("en-US", { maximumFractionDigits: 9 }).replaceAll("|", "\\|");
  return (value.at_least ? "≥ " : "") + cellText(value.value) + (value.low === value.high ? "" : ` (${cellText(value.low)} to ${cellText(value.high)})`);
}

/** @param {object} figures @returns {[string, string][]} Each innermost key with its text. */
const cellsOf = (figures) => Object.entries(figures ?? {}).flatMap(([key, value]) =>
  (value?.constructor === Object && !("value" in value) ? cellsOf(value) : [[key, cellText(value)]]));

/** @param {EarlierFile[]} files @param {string} name @returns {string[]} The table of that section, and its remarks. */
export function earlierParagraphs(files, name) {
  const sections = files.flatMap(({ system, sections: all }) => (all[name] ? [{ system, ...all[name] }] : []));
  const rows = sections.filter((each) => !each.withheld).flatMap(({ system, version, figures }) =>
    [figures].flat().map((each) => new Map([["system", `${system} ${version ?? ""}`.trim()], ...cellsOf(each)])));
  const head = [...new Set(rows.flatMap((row) => [...row.keys()]))];
  return [
    ...(rows.length > 0 ? [table(head, rows.map((row) => head.map((key) => row.get(key) ?? "")), Infinity)] : []),
    ...sections.flatMap(({ system, notes, withheld, shown_because: reason }) =>
      [withheld && `Not shown. ${withheld}`, reason && `Shown because ${reason}`, notes].flat().filter(Boolean).map((line) => `${system}: ${line}`)),
    ...files.filter((file) => sections.length > 0 && file.not_measured).map((file) => `${file.system}: Not measured. ${file.not_measured}`)];
}
