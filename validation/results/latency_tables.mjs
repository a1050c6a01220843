// SPDX-License-Identifier: Apache-2.0
//
// The tables of latency on the results page: by rate and deployment from `raftperf analyze`, and the waits from `raftperf explain`.
import { table, text } from "../markdown.mjs";
import { joined, millis, withRemarks } from "./tables.mjs";

/** An overloaded run shows no latency, because that describes a backlog and leaves out what failed.
 * @param {any} point @returns {string} A run that is missing was INVALID or failed. */
function latencyCell(point) {
  if (!point) return "-";
  const shortfall = point.achieved_per_s < point.offered_per_s ? `: ${text(point.achieved_per_s)}/s` : "";
  const figure = point.overloaded ? `OVERLOADED${shortfall}` : `${millis(point.p50_us)} / ${millis(point.p99_us)}`;
  return point.suspect ? `${figure}, SUSPECT` : figure;
}

/** @param {any} series @returns {string} Empty without one. */
const deploymentOf = ({ variant }) => /\bdeployment=(\w+)/.exec(variant)?.[1] ?? "";

/**
 * A row for each system, and a column for each deployment and rate.
 * @param {{series: any[], answer: any}} analysis @returns {string}
 */
export function latencyTable({ series, answer }) {
  const deployments = [...new Set(series.map(deploymentOf))].sort().reverse();
  const rates = [...new Set(series.flatMap((each) => each.points.map((/** @type {any} */ point) => point.offered_per_s)))].sort((a, b) => a - b);
  const columns = deployments.flatMap((deployment) => rates.map((rate) => ({ deployment, rate })));
  const rows = [...new Set(series.map((each) => each.system))].map((system) => {
    const points = columns.map(({ deployment, rate }) => series.find((each) => each.system === system && deploymentOf(each) === deployment)
      ?.points.find((/** @type {any} */ point) => point.offered_per_s === rate));
    /** @type {any[]} */
    const answers = answer.systems.filter((/** @type {any} */ each) => each.system === system);
    const remarks = joined(answers.flatMap((each) => [each.failed_runs > 0 && "FAILED", each.doubt, each.deciding_settings]));
    return { first: points[0]?.p50_us ?? Infinity, cells: [answers[0]?.title.replace(/,? deployment=.*/, "") ?? system, ...points.map(latencyCell), remarks] };
  });
  return withRemarks(["p50 / p99, ms", ...columns.map(({ deployment, rate }) => `${deployment} ${text(rate)}/s`.trim())],
    rows.sort((a, b) => a.first - b.first).map((row) => row.cells));
}

/** @param {any} waits @returns {string} */
const countCell = ({ count }) => (count === null ? "-" : Math.max(count, 0).toFixed(1));

/** @param {any[]} results Of `explain`, all at one rate. @returns {string[]} The table, and why a count is missing. */
export function waitsParagraphs(results) {
  const systems = results.flatMap((each) => each.systems).sort((a, b) => (a.p50_ms.zones ?? Infinity) - (b.p50_ms.zones ?? Infinity));
  const countsOf = (/** @type {any} */ { idle, loaded }) => [idle.round_trips, idle.syncs, loaded.round_trips, loaded.syncs];
  const load = `at ${text(results[0].rate_per_s)}/s`;
  const notes = systems.flatMap((each) => {
    const reasons = joined([...countsOf(each).map((waits) => waits.why_not), each.disturbed && "the hypervisor kept taking CPU time"]);
    return reasons ? [`- ${each.title}: ${reasons}.\n`] : [];
  });
  return [table(["system", "idle: round trips", "idle: syncs", `${load}: round trips`, `${load}: syncs`, `${load}: median in zones, ms`],
    systems.map((each) => [each.title, ...countsOf(each).map(countCell), each.p50_ms.zones?.toFixed(1) ?? "-"])), notes.join("")].filter(Boolean);
}
