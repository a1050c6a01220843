// SPDX-License-Identifier: Apache-2.0
//
// Measures capacity: of each system with either log, its repeatability, and the accuracy against the stub.
import { spawn } from "node:child_process";
import { once } from "node:events";
import process from "node:process";
import { text } from "../markdown.mjs";
import { deviation, median, rounded, spread } from "./figures.mjs";
import { TOOL } from "./format.mjs";

/** @typedef {import("./session.mjs").Session} Session */
/** @typedef {import("./format.mjs").Figure} Figure */
/** @typedef {{rate_per_s: number | null, range_per_s: {low: number, high: number} | null, bound_by: string}} Estimate */
/**
 * One entry of `answer.systems`, with what `answer.pairs` says about it.
 * @typedef {Estimate & {system: string, confirmed_per_s: number | null, max_throughput: Estimate | null,
 *   at_common_rate: Record<string, number | null> | null, missed_per_s: number | null, missed: {criterion: string}[],
 *   bottleneck: string | null, doubt: string | null, limitations: string | null, label: string,
 *   bench: string, behind: string[]}} Result
 */
/** @typedef {import("./session.mjs").Step<Result[]>} Step */

const WITH_REPEATABILITY_LIMIT = ["libraft", "etcd-raft", "etcd", "zookeeper", "aeron"];

/** @type {Record<string, string>} By `bound_by` (docs/CAPACITY.md). */
const BOUNDS = {
  cores: "the CPUs that client and nodes share are saturated",
  client: "the load generator falls behind",
  baseline: "even a server that does nothing misses the target",
  interference: "other programs or guests took CPU time",
  in_flight: "requests are dropped at the in-flight limit",
  untried: "no higher rate was measured",
};

/** @param {any} json @returns {Result[]} */
function resultsIn({ answer }) {
  /** @type {{a: string, b: string, low: number | null, high: number | null}[]} */
  const pairs = answer.pairs;
  const bench = new Date().toISOString();
  return answer.systems.map((/** @type {Result} */ each) => ({ ...each, bench, behind: pairs.flatMap(({ a, b, low, high }) => {
    if (b === each.label && low !== null && low > 1) return [a];
    return a === each.label && high !== null && high < 1 ? [b] : [];
  }) }));
}

/** @param {Step[]} steps @param {string} system @returns {Result[]} */
const runsOf = (steps, system) =>
  steps.flatMap((step) => step.result ?? []).filter((each) => each.system === system && (each.rate_per_s || each.max_throughput));

/** @param {Estimate | null | undefined} result @returns {Figure | null} */
function estimate(result) {
  if (!result?.rate_per_s) return null;
  const { rate_per_s: value, range_per_s: range } = result;
  return range ? { value, low: Math.min(range.low, value), high: Math.max(range.high, value) } : { value };
}

/** @param {Figure | null} figure @param {(Estimate | null)[]} runs @returns {Figure | null} */
const bounded = (figure, runs) =>
  figure && 2 * runs.filter((each) => !["system", "cores"].includes(each?.bound_by ?? "")).length > runs.length
    ? { ...figure, at_least: true } : figure;

/** A single run has its own range, and several have their spread. @param {(Estimate | null)[]} runs @returns {Figure | null} */
const combined = (runs) => bounded(runs.length === 1 ? estimate(runs[0]) : spread(runs.map((each) => each?.rate_per_s)), runs);

/** @param {Result} run @returns {string} */
function limitOf({ bound_by: bound, bottleneck, missed, missed_per_s: rate }) {
  const symptom = /^p\d/.test(missed[0]?.criterion ?? "p99") ? "latency exceeds the target" : "it does not keep up";
  // The bottleneck of saturated CPUs already says so, and the figure's ≥ stands for interference.
  const cause = ["cores", "interference"].includes(bound) && bottleneck ? symptom : BOUNDS[bound] ?? symptom;
  const detail = bottleneck ? `: ${bottleneck}` : bound === "system" ? ", and no single cause was found" : "";
  return `${rate ? `At ${text(rate)}/s ${cause}` : cause[0].toUpperCase() + cause.slice(1)}${detail}.`;
}

/** @param {Result[]} runs @returns {import("./format.mjs").Cost | null} At the rate that most of them share. */
function costOf(runs) {
  const points = runs.flatMap(({ at_common_rate: point }) => (point ? [point] : []));
  const [common] = points.map((point) => points.filter((each) => each.rate_per_s === point.rate_per_s))
    .sort((a, b) => b.length - a.length);
  if (!common) return null;
  /** @param {string} field */
  const of = (field) => spread(common.map((point) => point[field]));
  return { rate_per_s: Number(common[0].rate_per_s), p50_us: of("p50_us"), p99_us: of("p99_us"),
    leader_cpu_us: of("leader_cpu_us"), follower_cpu_us: of("follower_cpu_us") };
}

/**
 * A run that interference limited says little about the system, so it counts only against the repeatability limits.
 * @param {Result[]} all @returns {import("./format.mjs").Capacity | null}
 */
function capacityOf(all) {
  if (all.length === 0) return null;
  const undisturbed = all.filter((each) => each.bound_by !== "interference");
  const runs = undisturbed.length > 0 ? undisturbed : all;
  const middle = [...runs].sort((a, b) => (a.rate_per_s ?? 0) - (b.rate_per_s ?? 0))[(runs.length - 1) >> 1];
  return {
    runs: runs.length, left_out: all.length - runs.length, suspect: runs.filter((each) => each.doubt).length,
    confirmed_per_s: bounded(spread(runs.map((each) => each.confirmed_per_s)), runs),
    confirmed_in: runs.filter((each) => each.confirmed_per_s).length,
    edge_per_s: combined(runs), max_throughput_per_s: combined(runs.map((each) => each.max_throughput)),
    limit: limitOf(middle), limitations: middle.limitations ?? undefined, doubt: runs.find((each) => each.doubt)?.doubt ?? undefined,
    ...(all.length === 1 ? { bench: middle.bench, behind: middle.behind } : {}), cost: costOf(all),
  };
}

/** On a virtual disk, pauses of the disk and its host would set every rate at the default target. */
const FSYNC_TARGET = ["--p99", "50ms"];

/** @param {Session} session @param {string} durability @returns {string[]} */
const benchCommand = (session, durability) =>
  ["bench", "--durability", durability, "--profile", "uniform", ...(durability === "fsync" ? FSYNC_TARGET : []),
    ...session.choose("", "--quick")];

/** @param {Session} session @param {string[]} systems @param {string} durability @param {number} round @returns {Promise<Step>} */
const bench = (session, systems, durability, round) =>
  session.run(`bench-${durability}-${round}`, [...benchCommand(session, durability), ...systems], resultsIn);

/** One `bench`, in which the systems take turns.
 * @param {Session} session @param {string[]} systems @param {"memory" | "fsync"} durability @returns {Promise<void>} */
export async function measureCapacity(session, systems, durability) {
  const steps = [await bench(session, systems, durability, 1)];
  for (const system of systems) {
    session.file(system, durability, { method: benchCommand(session, durability), steps, figures: capacityOf(runsOf(steps, system)) });
  }
}

/** @param {Result[]} runs @param {Result | undefined} search @returns {import("./format.mjs").Repeatability | null} */
function agreementOf(runs, search) {
  if (runs.length === 0 || !search) return null;
  const rate = search.rate_per_s ?? 0;
  const ranges = runs.flatMap((each) => each.range_per_s ?? []);
  return {
    runs: runs.length, search_per_s: estimate(search),
    containing: ranges.filter(({ low, high }) => low <= rate && rate <= high).length,
    high_over_low: rounded(median(ranges.filter(({ low }) => low > 0).map(({ low, high }) => high / low)) || 0),
    deviation_percent: deviation(runs.map((each) => each.max_throughput?.rate_per_s ?? 0)),
  };
}

/**
 * Five rounds of `bench`, of which the first is that of the section `memory` if it was measured, and one long `search`.
 * Their medians replace the systems' figures in that section.
 * @param {Session} session @param {string[]} chosen @returns {Promise<void>}
 */
export async function measureRepeatability(session, chosen) {
  const systems = chosen.filter((system) => WITH_REPEATABILITY_LIMIT.includes(system));
  if (systems.length === 0) {
    console.error(`repeatability is measured only for ${WITH_REPEATABILITY_LIMIT.join(", ")}`);
    return;
  }
  const search = ["search", "--durability", "memory", "--profile", "uniform",
    ...session.choose("--within 4m", "--within 38s --warmup 200ms --measure 400ms")];
  // The throughput of a server without Raft varies only with the machine.
  const control = ["run", "static-http", "--cluster-size", "1", ...session.choose("--warmup 1s --measure 10s", "--warmup 0 --measure 1s")];
  const [steps, searches, controls] = /** @type {[Step[], Step[], import("./session.mjs").Step<number>[]]} */ ([[], [], []]);
  for (let round = 1; round <= (session.settings.quick ? 2 : 5); round++) {
    controls.push(await session.run(`control-${round}`, control, (record) => record.window.achieved_per_s));
    steps.push(await bench(session, systems, "memory", round));
    // Midway, so that a drift of the machine affects both sides alike.
    for (const system of round === 2 ? systems : []) searches.push(await session.run(`search-${system}`, [...search, system], resultsIn));
  }
  for (const system of systems) {
    const runs = runsOf(steps, system);
    session.file(system, "memory", { method: benchCommand(session, "memory"), steps, figures: capacityOf(runs) });
    session.file(system, "repeatability", { method: search, steps, figures: agreementOf(runs, runsOf(searches, system)[0]) });
  }
  const rates = controls.flatMap((step) => step.result ?? []);
  const throughput = spread(rates);
  session.file(TOOL, "control",
    { method: control, steps: controls, figures: throughput && { throughput_per_s: throughput, deviation_percent: deviation(rates) } });
}

/** @param {Session} session @param {string[]} command @param {number} capacity @returns {Promise<Step>} */
const benchStub = (session, command, capacity) => session.step(`stub-${capacity}`, async (out) => {
  const stub = spawn(`${session.settings.program}-stub`,
    ["--listen", "127.0.0.1:0", "--capacity", `${capacity}/s`, "--parent", String(process.pid)]);
  try {
    await once(stub, "spawn");
    const ready = await once(stub.stdout, "data", { signal: AbortSignal.timeout(60_000) });
    return session.execute([...command, "--nodes", String(/127\.0\.0\.1:\d+/.exec(String(ready)))], out, resultsIn);
  } finally {
    stub.kill();
  }
});

/** @param {Session} session @returns {Promise<void>} */
export async function measureAccuracy(session) {
  const method = ["bench", "libraft", ...session.choose("", "--quick")];
  const capacities = session.choose("500 5500 30000", "500").map(Number);
  /** @type {Step[]} */
  const steps = [];
  for (const capacity of capacities) steps.push(await benchStub(session, method, capacity));
  const figures = capacities.map((capacity, i) => {
    const result = steps[i].result?.[0];
    return {
      true_per_s: capacity, confirmed_per_s: result?.confirmed_per_s ?? null, edge_per_s: estimate(result),
      error_percent: Number((100 * ((result?.rate_per_s ?? 0) / capacity - 1)).toFixed(1)),
      max_throughput_per_s: result?.max_throughput?.rate_per_s ?? null,
    };
  });
  session.file(TOOL, "accuracy", { method: [...method, "--nodes STUB"], steps, figures });
}
