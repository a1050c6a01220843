// SPDX-License-Identifier: Apache-2.0
//
// The tables of the capacity of one machine's systems, with the limits for its repeatability.
import { boldUnless, table, text } from "../markdown.mjs";
import { figureText, NOT_MEASURED } from "./figures.mjs";

/** @typedef {import("./format.mjs").DataFile} DataFile */
/** @typedef {import("./format.mjs").Origin & {system: string, figures: import("./format.mjs").Capacity}} Row */

/** @param {DataFile[]} files @param {"memory" | "fsync"} log @returns {Row[]} The highest edge first. */
export const rowsOf = (files, log) =>
  files.flatMap(({ system, sections }) => { const section = sections[log]; return section ? [{ system, ...section }] : []; })
    .sort((a, b) => (b.figures.edge_per_s?.value ?? 0) - (a.figures.edge_per_s?.value ?? 0));

/** @param {Row} row @returns {string} The latency target that it was measured against. */
export const targetOf = ({ method }) => `p99 up to ${/--p99 (\d+)ms/.exec(method)?.[1] ?? 10} ms`;

/** Only systems of one `bench` are ordered. @param {Row} a @param {Row} b @returns {boolean} */
const isBehind = (a, b) => a.figures.bench === b.figures.bench && Boolean(a.figures.behind?.includes(b.system));

/** @param {Row} row @param {Row[]} rows @returns {string} */
function rankOf(row, rows) {
  const best = 1 + rows.filter((other) => isBehind(row, other)).length;
  const worst = rows.length - rows.filter((other) => isBehind(other, row)).length;
  return best === worst ? String(best) : `${best}-${worst}`;
}

/** @param {import("./format.mjs").Capacity} capacity @returns {string} */
function confirmedText({ runs, confirmed_per_s: confirmed, confirmed_in: confirmedIn = runs }) {
  if (confirmed === null) return "not confirmed";
  return figureText(confirmed) + (runs > 1 ? `, in ${confirmedIn} of ${runs} runs` : "");
}

/** @param {string | undefined} limitations @returns {string} */
const limitationText = (limitations) => (limitations ? ` Note that ${limitations.replace(/\((https:\S+)\)/g, "([source]($1))")}.` : "");

/** The table, and under it what limits each system. @param {Row[]} rows @returns {string} */
export function capacityTable(rows) {
  const limits = rows.map(({ system, figures: { limit, limitations } }) =>
    `- [${system}](../systems/${system}/README.md): ${limit ?? "Its limit was not recorded."}${limitationText(limitations)}\n`);
  return `${table(["system", "confirmed rate, /s", "edge, /s", "rank", "maximum throughput, /s"], rows.map((row) => [
    `${row.system} ${row.version ?? ""}`.trim(), confirmedText(row.figures), figureText(row.figures.edge_per_s), rankOf(row, rows),
    figureText(row.figures.max_throughput_per_s)]))}\n${limits.join("")}`;
}

/** @param {Row[]} rows @returns {string} */
export const costTable = (rows) =>
  table(["system", "rate, /s", "p50, µs", "leader CPU, µs", "follower CPU, µs"], rows.map(({ system, figures: { cost } }) =>
    [system, ...(cost ? [text(cost.rate_per_s),
      ...[cost.p50_us, cost.leader_cpu_us, cost.follower_cpu_us].map((each) => figureText(each ?? undefined))] : [NOT_MEASURED])]));

/** @param {DataFile[]} files @returns {string} */
export const repeatabilityTable = (files) =>
  table(["system", "`search`: edge and range, /s", "`bench` ranges that contain it (limit: at least 4)", "median high / low",
    "largest deviation of throughput (limit: 15 %)"], files.flatMap(({ system, sections: { repeatability } }) => {
    if (!repeatability) return [];
    const { runs, search_per_s: search, containing, high_over_low: width, deviation_percent: off } = repeatability.figures;
    return [[system, figureText(search), boldUnless(`${containing} of ${runs}`, containing >= 4), width.toFixed(2),
      boldUnless(`${off.toFixed(1)} %`, runs >= 5 && off <= 15)]];
  }));
