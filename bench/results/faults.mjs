// SPDX-License-Identifier: Apache-2.0
//
// Measures latency against round trip, the fault scorecard, the partial partitions and the cost of recording a history.
import { rounded, spread } from "./figures.mjs";
import { TOOL } from "./format.mjs";

/** @typedef {import("./session.mjs").Session} Session */

/** @type {Record<string, string[]>} Settings with which a system's partitions are measured too. */
const PARTITION_VARIANTS = { etcd: ["pre_vote=false"] };

/** @param {Session} session @param {string} system @returns {Promise<void>} */
export async function measureRoundTrips(session, system) {
  const method = ["run", ..."--durability memory --profile uniform --rate 200 --p99 1s".split(" "),
    ...session.choose("--warmup auto --measure 5s", "--warmup 200ms --measure 1s")];
  const roundTrips = session.choose("0 0.4 2 30", "0 2").map(Number);
  /** @type {import("./session.mjs").Step<Omit<import("./format.mjs").RoundTrip, "rtt_ms">>[]} */
  const steps = [];
  for (const ms of roundTrips) {
    steps.push(await session.run(`${system}-${ms}ms`, [...method, system, "--rtt", `${ms}ms`], ({ response_ns: response, rig, cluster }) => ({
      p50_ms: response?.p50 ? rounded(response.p50 / 1e6) : null, status: rig.status, leader_remote: cluster.leader_at_start !== 0,
    })));
  }
  const figures = roundTrips.map((ms, i) => ({ rtt_ms: ms, ...(steps[i].result ?? { p50_ms: null, status: "failed", leader_remote: false }) }));
  session.file(system, "rtt", { method: [...method, "--rtt RTT"], steps, figures });
}

/** No run counts a shorter gap as an outage. */
const SHORTEST_OUTAGE_S = 0.1;

/** @param {any} score An entry of `scorecard`. @returns {import("./format.mjs").Score} */
function scoreOf({ fault, outage_s: outage, outage_open: open, recovery_s: recovery, not_recovered: late, suspect, invalid, safety,
  outage_bound_s: bound }) {
  return {
    fault,
    outage_s: outage && { value: rounded(outage.median), low: rounded(outage.min), high: rounded(outage.max), at_least: open || undefined },
    recovery_s: recovery && rounded(recovery.median), recovered: !late, suspect, invalid, safety,
    outage_bound_s: bound > SHORTEST_OUTAGE_S ? rounded(bound) : undefined,
  };
}

/** Three ways to lose the leader. Each has its own `chaos`, which then repeats it three times for every system. */
const FAULTS = ["kill-leader@2s", "isolate-leader@2s+4s", "rolling-restart@2s"];

/** @param {Session} session @param {string} system @returns {Promise<void>} */
export async function measureChaos(session, system) {
  const method = ["chaos", "--durability", "fsync", "--p99", "50ms", ...session.choose("", "--warmup 200ms --measure 6s")];
  /** @type {import("./session.mjs").Step<import("./format.mjs").Score[]>[]} */
  const steps = [];
  for (const fault of session.settings.quick ? FAULTS.slice(0, 1) : FAULTS) {
    steps.push(await session.run(`chaos-${system}-${fault.split("@")[0]}`, [...method, system, "--fault", fault],
      (json) => json.scorecard.map(scoreOf)));
  }
  const scores = steps.flatMap((step) => step.result ?? []);
  session.file(system, "chaos", { method: [...method, "--fault FAULT"], steps, figures: scores.length > 0 ? scores : null });
}

/** Only the printed table has the words for the outcomes. @param {string} markdown @returns {Record<string, string>} */
function outcomesIn(markdown) {
  const rows = markdown.split("\n").map((row) => row.split("|").slice(2, -1).map((cell) => cell.replaceAll("*", "").trim()));
  const at = rows.findIndex((row) => row.includes("chained"));
  if (at < 0) throw new Error("its output has no table of partitions");
  return Object.fromEntries(rows[at].map((scenario, i) => [scenario, rows[at + 2][i]]));
}

/** @param {Session} session @param {string} system @returns {Promise<void>} */
export async function measurePartitions(session, system) {
  const method = ["chaos", "--partitions", "--markdown", "--durability", "memory"];
  const settings = [undefined, ...(PARTITION_VARIANTS[system] ?? [])];
  /** @type {import("./session.mjs").Step<Record<string, string>>[]} */
  const steps = [];
  for (const set of settings) {
    steps.push(await session.run(`partitions-${system}${set ? `-${set}` : ""}`, [...method, system, ...(set ? ["--set", set] : [])],
      (_, markdown) => outcomesIn(markdown)));
  }
  session.file(system, "partitions", { method, steps, figures: settings.map((set, i) => ({ set, outcomes: steps[i].result ?? {} })) });
}

/** @param {Session} session @returns {Promise<void>} */
export async function measureHistory(session) {
  const method = ["run", ..."libraft --durability memory --burst 10 --reads 50% --warmup 0".split(" "),
    ...session.choose("--rate 50000 --measure 5s", "--rate 1000 --measure 1s")];
  const steps = [];
  const ratios = [];
  for (let pair = 1; pair <= (session.settings.quick ? 1 : 7); pair++) {
    /** @param {string} check @returns {Promise<import("./session.mjs").Step<number>>} */
    const clientCpu = (check) =>
      session.run(`history-${check}-${pair}`, [...method, "--check", check], (record) => record.client.cpu_us_per_operation);
    const [on, off] = [await clientCpu("linearizable"), await clientCpu("off")];
    steps.push(on, off);
    if (on.result && off.result) ratios.push(on.result / off.result);
  }
  const ratio = spread(ratios);
  session.file(TOOL, "history",
    { method: [...method, "--check linearizable"], steps, figures: ratio && { pairs: ratios.length, cpu_ratio: ratio } });
}
