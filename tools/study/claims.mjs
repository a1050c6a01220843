// SPDX-License-Identifier: Apache-2.0
//
// The findings of the original study, each with the criterion that decides whether results agree with it.
import { curveOf, isSustained, median, runsOf, saturatedRun, sharesCores, sustainedRate } from "./results.mjs";
import { NAMES, change, list, ms, nameOf, rate, spread, times } from "./text.mjs";

/**
 * @typedef {import("./results.mjs").Results} Results @typedef {import("./results.mjs").Row} Row
 * @typedef {object} Outcome
 * @property {string} text
 * @property {number[]} numbers It counts only if there are some, and none is NaN.
 * @property {(error: number) => boolean} holds If a ratio of two runs were off by this factor.
 * @typedef {object} Claim
 * @property {string} id
 * @property {string} section
 * @property {string} text
 * @property {string} criterion
 * @property {string} [published] From the original's text, where sweep/published lacks the data.
 * @property {(results: Results) => Outcome} test
 * @property {(results: Results) => string} [obstacle] Why this machine cannot test it, from the runs; empty if it can.
 * @typedef {{ verdict: string, value: string, reason: string }} Judgement The reason says why there is no decision.
 */

export const [AGREES, DISAGREES, NOT_TESTABLE, NOT_MEASURED] = ["agrees", "disagrees", "not testable on this machine", "not measured"];
export const PAUSE_US = 500_000;
const SYSTEMS = Object.keys(NAMES);
const CACHE_MATTERS_FROM = 75_000; // The rate at which the original's tail rose without the cache.

/** @type {(systems: string[], value: (system: string) => number, show: (value: number) => string, holds: (values: number[], error: number) => boolean) => Outcome} */
function bySystem(systems, value, show, holds) {
  const numbers = systems.map(value);
  return { numbers, holds: (error) => holds(numbers, error), text: systems.map((system, i) => `${nameOf(system)} ${show(numbers[i])}`).join(", ") };
}

/** @type {(before: number, after: number, holds: (ratio: number) => boolean, what?: string) => Outcome} Two latencies. */
const fromTo = (before, after, holds, what = "p50") =>
  ({ numbers: [before, after], holds: (error) => holds(error * after / before), text: `${what} from ${ms(before)} to ${ms(after)}` });

/** @type {(results: Results, experiment: string) => string[]} */
export const systemsIn = (results, experiment) => [...new Set([...SYSTEMS, ...(results.rows[experiment] ?? []).map((row) => row.system)])]
  .filter((system) => results.rows[experiment]?.some((row) => row.system === system));

/** @type {(results: Results, experiment: string, system: string, mode: string) => Row[]} */
export const loop = (results, experiment, system, mode) => runsOf(results, experiment, system).filter((row) => row.mode === mode);

/** @type {(results: Results, system: string) => number[]} Ascending. */
export const burstRates = (results, system) =>
  [...new Set(runsOf(results, "burst", system).map((row) => row.offered_per_s).filter(Boolean))].sort((a, b) => a - b);

/** @type {(results: Results, system: string, offered: number | undefined, burst: number) => Row[]} */
export const burstRuns = (results, system, offered, burst) =>
  runsOf(results, "burst", system).filter((row) => row.offered_per_s === offered && row.burst === burst);

/** @type {(results: Results, system: string, offered: number | undefined, holds: (ratio: number) => boolean) => Outcome} */
function burstEffect(results, system, offered, holds) {
  const [without, within] = [1, 10].map((burst) => median(burstRuns(results, system, offered, burst), "p50_us"));
  const outcome = fromTo(without, within, holds);
  return { ...outcome, text: `${outcome.text} at ${rate(offered ?? NaN)}` };
}

/** @type {(results: Results, knobs: string[]) => Row[]} */
export const cacheRuns = (results, knobs) =>
  runsOf(results, "pipeline", "braft").filter((row) => knobs.every((knob) => row.knobs.split(",").includes(knob)));

/** @type {(results: Results, system: string, zones: number) => Row[]} */
export const zoneRuns = (results, system, zones) =>
  runsOf(results, "zones", system).filter((row) => (["one", "single_az"].includes(row.sweep) ? 1 : 3) === zones);

/** @type {(systems: string[]) => (results: Results) => string} */
const sharedCores = (systems) => (results) => {
  const runs = systems.flatMap((system) => saturatedRun(results, system) ?? []);
  const rates = runs.map((row) => `${rate(row.offered_per_s)} with ${nameOf(row.system)}`);
  return runs.length === 0 ? "" : `Client and nodes saturated their shared cores at ${list(rates)}.`;
};

/** @type {(results: Results) => string} */
const sleepingThreads = (results) => (runsOf(results, "rates", "aeron").some((row) => sharesCores(row) && row.knobs.includes("idle=backoff"))
  ? "Aeron's threads shared their cores and slept when idle. In the original each spun on its own core." : "");

/** @type {(results: Results, system: string) => number} The largest rise of p50 from one rate to the next; NaN for a curve that ends before its knee. */
function steepestStep(results, system) {
  const points = curveOf(results, system)?.points ?? [];
  return points.length < 2 || points.every(isSustained) ? NaN : Math.max(...points.slice(1).map((point, i) => point.p50_us / points[i].p50_us));
}

/** @type {(results: Results, system: string) => number} 0 if even the lowest rate is not comfortable. */
export const comfortZone = (results, system) => (curveOf(results, system) ? curveOf(results, system)?.edge?.rate_per_s ?? 0 : NaN);

/** @type {Claim[]} */
const OF_CURVES = [
  { id: "comfort-zones", section: "comfort", text: "Aeron has the largest comfort zone, and openraft the smallest",
    criterion: "The zones are in that order.", obstacle: sharedCores(SYSTEMS),
    test: (results) => bySystem(SYSTEMS, (system) => comfortZone(results, system), (zone) => (zone === 0 ? "none" : rate(zone)), ([a, b, c]) => a > b && b > c) },
  { id: "floors", section: "knees", text: "Aeron has the lowest latency floor, and openraft the highest",
    criterion: "The lowest p50 of each curve is in that order.", obstacle: sleepingThreads,
    test: (results) => bySystem(SYSTEMS, (system) => curveOf(results, system)?.p50_floor_us ?? NaN, ms, ([a, b, c]) => a < b && b < c) },
  { id: "aeron-knee", section: "knees", text: "Aeron's latency is flat throughout its comfort zone",
    criterion: "Within the zone, the highest p50 is at most 1.25 times the lowest.", obstacle: sharedCores(["aeron"]),
    test(results) {
      const p50s = (curveOf(results, "aeron")?.points ?? []).filter((point) => point.offered_per_s <= comfortZone(results, "aeron")).map((point) => point.p50_us);
      const [lowest, highest] = p50s.length > 0 ? [Math.min(...p50s), Math.max(...p50s)] : [NaN, NaN];
      return fromTo(lowest, highest, (ratio) => ratio <= 1.25);
    } },
  { id: "braft-knee", section: "knees", text: "braft's knee is a cliff",
    criterion: "At the first rate that it does not sustain, p50 is at least 3 times that at the end of the comfort zone.", obstacle: sharedCores(["braft"]),
    test(results) {
      const curve = curveOf(results, "braft");
      return fromTo(curve?.edge?.p50_us ?? NaN, curve?.points.find((point) => !isSustained(point))?.p50_us ?? NaN, (ratio) => ratio >= 3);
    } },
  { id: "openraft-knee", section: "knees", text: "openraft's latency rises gradually, without a cliff",
    criterion: "p50 never doubles from one rate to the next.", obstacle: sharedCores(["openraft"]),
    test(results) {
      const step = steepestStep(results, "openraft");
      return { numbers: [step], holds: (error) => error * step < 2, text: `steepest step ${change(step)}` };
    } },
];

/** @type {Claim[]} */
const OF_LOOPS = [
  { id: "little", section: "little", text: "A closed loop obeys Little's law", published: "within 10 %",
    criterion: "For every system, throughput × mean latency ÷ clients is within 10 % of 1.",
    test: (results) => bySystem(systemsIn(results, "closed-loop"), (system) => median(runsOf(results, "closed-loop", system), "little_ratio"),
      times, (ratios) => ratios.every((ratio) => Math.abs(ratio - 1) <= 0.1)) },
  { id: "both-loops", section: "loops", text: "Well below the knee, both loops measure the same p50",
    criterion: "For every system, the open loop's p50 is within 15 % of the closed loop's.",
    test: (results) => bySystem(systemsIn(results, "both-loops"),
      (system) => median(loop(results, "both-loops", system, "open"), "p50_us") / median(loop(results, "both-loops", system, "closed"), "p50_us"),
      change, (ratios, error) => ratios.every((ratio) => Math.abs(error * ratio - 1) <= 0.15)) },
  { id: "pause-open", section: "pause", text: "An open loop keeps sending to a paused leader, and records the pause",
    criterion: "For every system, nothing is dropped, and the longest latency is at least 90 % of the pause.",
    test: (results) => bySystem(systemsIn(results, "paused-leader"), (system) => median(loop(results, "paused-leader", system, "open"), "max_us"),
      (value) => `${ms(value)} at most`,
      (longest) => longest.every((value) => value >= 0.9 * PAUSE_US) && !runsOf(results, "paused-leader").some((row) => row.mode === "open" && row.dropped > 0)) },
  { id: "pause-closed", section: "pause", text: "A closed loop omits the pause from its tail", published: "one sample for each client",
    criterion: "For every system, p99 is less than a tenth of the pause.",
    test: (results) => bySystem(systemsIn(results, "paused-leader"), (system) => median(loop(results, "paused-leader", system, "closed"), "p99_us"),
      (value) => `p99 ${ms(value)}`, (tails) => tails.every((value) => value < 0.1 * PAUSE_US)) },
];

/** @type {Claim[]} */
const OF_SETTINGS = [
  { id: "burst-aeron", section: "burst", text: "Bursts of 10 lower Aeron's p50 severalfold", criterion: "With bursts, p50 is at most half as high.",
    test: (results) => burstEffect(results, "aeron", burstRates(results, "aeron").at(-1), (ratio) => ratio <= 0.5) },
  { id: "burst-braft", section: "burst", text: "Under load, bursts lower braft's p50", criterion: "At the higher rate, p50 is at least 10 % lower with bursts.",
    test: (results) => burstEffect(results, "braft", burstRates(results, "braft").at(-1), (ratio) => ratio <= 0.9) },
  { id: "burst-braft-low", section: "burst", text: "At a low rate, bursts raise braft's p50", criterion: "At the lower rate, p50 is at least 10 % higher with bursts.",
    test: (results) => burstEffect(results, "braft", burstRates(results, "braft").slice(0, -1)[0], (ratio) => ratio >= 1.1) },
  { id: "burst-openraft", section: "burst", text: "Bursts do not help openraft", criterion: "With bursts, p50 is less than 10 % lower, or higher.",
    test: (results) => burstEffect(results, "openraft", burstRates(results, "openraft").at(-1), (ratio) => ratio > 0.9) },
  { id: "in-flight-limit", section: "limit", text: "Without bursts, Aeron's latency follows the in-flight limit",
    criterion: "With a limit that is 20 times as high, p50 is at least 1.5 times as high.",
    test(results) {
      const runs = runsOf(results, "in-flight-limit", "aeron");
      const limits = [...new Set(runs.map((row) => row.max_inflight))].sort((a, b) => a - b);
      const [lowest, highest] = [limits[0], limits.slice(1).at(-1)].map((limit) => median(runs.filter((row) => row.max_inflight === limit), "p50_us"));
      return fromTo(lowest, highest, (ratio) => ratio >= 1.5);
    } },
  { id: "follower-cache", section: "cache", text: "braft's follower cache shortens its tail under load", published: "p99 from 6.17 ms to 1.03 ms",
    criterion: "With four AppendEntries in flight, the cache at least halves p99.",
    obstacle: (results) => (sustainedRate(results, "braft") < CACHE_MATTERS_FROM && saturatedRun(results, "braft")
      ? `The original's effect began at ${rate(CACHE_MATTERS_FROM)}. ${sharedCores(["braft"])(results)}` : ""),
    test(results) {
      const [off, on] = ["off", "on"].map((cache) => median(cacheRuns(results, ["pipeline=4", `follower_cache=${cache}`]), "p99_us"));
      return fromTo(off, on, (ratio) => ratio <= 0.5, "p99");
    } },
  { id: "zones", section: "zones", text: "The round trip between zones is most of braft's latency floor", published: "0.39 ms of 0.601 ms",
    criterion: "At a low rate, braft's p50 in one zone is less than half of that in three.",
    test(results) {
      const [one, three] = [1, 3].map((zones) => median(zoneRuns(results, "braft", zones), "p50_us"));
      return { numbers: [one, three], holds: (error) => error * one < three / 2, text: `${ms(three - one)} of ${ms(three)}` };
    } },
];

export const CLAIMS = [...OF_CURVES, ...OF_LOOPS, ...OF_SETTINGS];

/** @param {Claim} claim @param {Results} results @returns {Judgement} */
export function judge(claim, results) {
  const { text, holds, numbers } = claim.test(results);
  const hasData = numbers.length > 0 && numbers.every(Number.isFinite);
  const obstacle = claim.obstacle?.(results);
  if (obstacle) return { verdict: NOT_TESTABLE, value: hasData ? text : "–", reason: obstacle };
  if (!hasData) return { verdict: NOT_MEASURED, value: "–", reason: "A run that it needs is missing or INVALID, or a curve ends before its knee." };
  if ([results.drift, 1 / results.drift].some((error) => holds(error) !== holds(1))) {
    return { verdict: NOT_TESTABLE, value: text, reason: `Repeated runs differed by ${spread(results.drift)}, which is enough to reverse the result.` };
  }
  return { verdict: holds(1) ? AGREES : DISAGREES, value: text, reason: "" };
}
