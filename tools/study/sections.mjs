// SPDX-License-Identifier: Apache-2.0
//
// What each section of the study asks, answers and shows.
import { PAUSE_US, burstRates, burstRuns, cacheRuns, comfortZone, loop, systemsIn, zoneRuns } from "./claims.mjs";
import { isSustained, median, runsOf, saturatedRun, sustainedRate } from "./results.mjs";
import { change, list, ms, nameOf, rate, times } from "./text.mjs";

/**
 * @typedef {import("./results.mjs").Results} Results @typedef {import("./results.mjs").Row} Row
 * @typedef {{ answer: string, chart: import("./charts.mjs").Chart, header: string[], rows: string[][] }} Content It is left out without rows.
 * @typedef {{ id: string, title: string, question: string, content: (results: Results) => Content }} Section
 * @typedef {{ panel: string, key: string, runs: Row[] }} Condition
 */

/** @type {(runs: Row[]) => string} */
const verdicts = (runs) => [...new Set(runs.flatMap((row) => [row.rig, row.load === "OVERLOADED" ? row.load : null]))].filter(Boolean).join(", ");

/** @type {(systems: string[], say: (system: string) => string) => string} */
const forEach = (systems, say) => list(systems.map((system) => `${say(system)} for ${nameOf(system)}`));

/** @type {(results: Results) => string[]} */
const withCurve = (results) => systemsIn(results, "rates").filter((system) => results.curves.some((curve) => curve.system === system));

/** @type {(results: Results) => import("./results.mjs").Curve[]} */
const curvesOf = (results) => withCurve(results).flatMap((system) => results.curves.filter((curve) => curve.system === system));

/** @type {(conditions: Condition[], title: string, column: string) => Omit<Content, "answer">} The chart shows one column of latencies. */
function compared(conditions, title, column) {
  const measured = conditions.filter(({ runs }) => runs.length > 0);
  return {
    chart: { kind: "bars", title, axis: `${column.replace("_us", "")}, ms`,
      values: measured.map(({ panel, key, runs }) => ({ panel, key, y: median(runs, column) / 1000 })) },
    header: ["system", "condition", "achieved", "p50", "p99", "longest", "dropped", "run"],
    rows: measured.map(({ panel, key, runs }) => [panel, key, rate(median(runs, "achieved_per_s")),
      ...["p50_us", "p99_us", "max_us"].map((name) => ms(median(runs, name))), (median(runs, "dropped") || 0).toLocaleString("en-US"), verdicts(runs)]),
  };
}

/** @type {(results: Results, experiment: string) => Condition[]} */
const bothLoops = (results, experiment) => systemsIn(results, experiment).flatMap((system) =>
  ["closed", "open"].map((mode) => ({ panel: nameOf(system), key: `${mode} loop`, runs: loop(results, experiment, system, mode) })));

/** @type {(results: Results) => Content} */
function comfort(results) {
  const curves = curvesOf(results);
  return {
    answer: `The comfort zone ${forEach(withCurve(results), (system) => (comfortZone(results, system) ? `ends at ${rate(comfortZone(results, system))}` : "is empty"))}.`,
    chart: { kind: "lines", title: "The tail in relation to the median", axis: "p99 ÷ p50", limit: 3, values: curves.flatMap(({ system, points }) =>
      points.filter(isSustained).map((point) => ({ panel: nameOf(system), key: "sustained rates", x: point.offered_per_s, y: point.p99_us / point.p50_us }))) },
    header: ["system", "comfort zone", "p50 there", "p99 there", "highest sustained rate", "shared cores saturated from"],
    rows: curves.map(({ system, edge }) => [nameOf(system), rate(edge?.rate_per_s ?? NaN), ms(edge?.p50_us ?? NaN), ms(edge?.p99_us ?? NaN),
      rate(sustainedRate(results, system)), rate(saturatedRun(results, system)?.offered_per_s ?? NaN)]),
  };
}

/** @type {(results: Results) => Content} */
function knees(results) {
  const curves = curvesOf(results);
  /** @type {(system: string) => Row[]} */
  const runs = (system) => results.rows.rates.filter((row) => row.system === system);
  return {
    answer: `p50 is lowest at ${list(curves.map((curve) => `${ms(curve.p50_floor_us ?? NaN)} for ${nameOf(curve.system)}`))}, and the highest sustained rates are ${
      list(curves.map(({ system }) => rate(sustainedRate(results, system))))}.`,
    chart: { kind: "lines", title: "Latency by offered rate", axis: "latency, ms", values: curves.flatMap(({ system, points }) => points.flatMap((point) =>
      /** @type {const} */ (["p50", "p99"]).map((key) => ({ panel: nameOf(system), key, x: point.offered_per_s, y: point[`${key}_us`] / 1000 })))) },
    header: ["system", "offered", "achieved", "p50", "p99", "run"],
    rows: curves.flatMap(({ system, points }) => [...new Set(runs(system).map((row) => row.offered_per_s))].sort((a, b) => a - b).map((offered) => {
      const point = points.find((each) => each.offered_per_s === offered);
      return [nameOf(system), rate(offered), rate(point?.achieved_per_s ?? NaN), ms(point?.p50_us ?? NaN), ms(point?.p99_us ?? NaN),
        verdicts(runs(system).filter((row) => row.offered_per_s === offered))];
    })),
  };
}

/** @type {(results: Results) => Content} */
function little(results) {
  const systems = systemsIn(results, "closed-loop").filter((system) => runsOf(results, "closed-loop", system).length > 0);
  /** @type {(system: string, column: string) => number} */
  const of = (system, column) => median(runsOf(results, "closed-loop", system), column);
  return {
    answer: `Throughput × mean latency ÷ clients is ${forEach(systems, (system) => times(of(system, "little_ratio")))}.`,
    chart: { kind: "bars", title: "Throughput of the closed loop", axis: "writes per second",
      values: systems.map((system) => ({ panel: `${of(system, "outstanding")} clients`, key: nameOf(system), y: of(system, "achieved_per_s") })) },
    header: ["system", "clients", "throughput", "p50", "p99", "Little's ratio", "run"],
    rows: systems.map((system) => [nameOf(system), String(of(system, "outstanding")), rate(of(system, "achieved_per_s")), ms(of(system, "p50_us")),
      ms(of(system, "p99_us")), times(of(system, "little_ratio")), verdicts(runsOf(results, "closed-loop", system))]),
  };
}

/** @type {(results: Results) => Content} */
function loops(results) {
  /** @type {(system: string, mode: string) => number} */
  const p50 = (system, mode) => median(loop(results, "both-loops", system, mode), "p50_us");
  return { ...compared(bothLoops(results, "both-loops"), "Both loops at the same throughput", "p50_us"),
    answer: `The open loop's p50 differs from the closed loop's by ${forEach(systemsIn(results, "both-loops"), (system) => change(p50(system, "open") / p50(system, "closed")))}.` };
}

/** @type {(results: Results) => Content} */
function pause(results) {
  /** @type {(mode: string) => string} */
  const tails = (mode) => list(systemsIn(results, "paused-leader").map((system) => ms(median(loop(results, "paused-leader", system, mode), "p99_us"))));
  return { ...compared(bothLoops(results, "paused-leader"), `The tail of a run with a pause of ${ms(PAUSE_US)}`, "p99_us"),
    answer: `For ${list(systemsIn(results, "paused-leader").map(nameOf))}, p99 is ${tails("open")} in the open loop, and ${tails("closed")} in the closed loop.` };
}

/** @type {(results: Results) => Content} */
function burst(results) {
  const points = systemsIn(results, "burst").flatMap((system) => burstRates(results, system).map((offered) =>
    ({ panel: `${nameOf(system)} at ${rate(offered)}`, single: burstRuns(results, system, offered, 1), bursts: burstRuns(results, system, offered, 10) })));
  return {
    ...compared(points.flatMap(({ panel, single, bursts }) => [{ panel, key: "one at a time", runs: single }, { panel, key: "bursts of 10", runs: bursts }]),
      "The same mean rate with and without bursts", "p50_us"),
    answer: `Bursts change p50 by ${list(points.map(({ panel, single, bursts }) => `${change(median(bursts, "p50_us") / median(single, "p50_us"))} for ${panel}`))}.`,
  };
}

/** @type {(results: Results) => Content} */
function limit(results) {
  const runs = runsOf(results, "in-flight-limit", "aeron");
  const limits = [...new Set(runs.map((row) => row.max_inflight))].sort((a, b) => a - b);
  const conditions = limits.map((most) =>
    ({ panel: `Aeron at ${rate(runs[0].offered_per_s)}`, key: `limit of ${most}`, runs: runs.filter((row) => row.max_inflight === most) }));
  return { ...compared(conditions, "One rate with several in-flight limits", "p50_us"),
    answer: `With limits of ${list(limits.map(String))}, Aeron's p50 is ${list(conditions.map((each) => ms(median(each.runs, "p50_us"))))}.` };
}

/** @type {(results: Results) => Content} */
function cache(results) {
  const panel = `braft at ${rate(median(runsOf(results, "pipeline"), "offered_per_s"))}`;
  const conditions = [[1, "off"], [4, "off"], [4, "on"]].map(([depth, state]) =>
    ({ panel, key: `pipeline of ${depth}, cache ${state}`, runs: cacheRuns(results, [`pipeline=${depth}`, `follower_cache=${state}`]) }));
  const [, off, on] = conditions.map(({ runs }) => ms(median(runs, "p99_us")));
  return { ...compared(conditions, "braft's pipeline and follower cache", "p99_us"), answer: `For ${panel}, p99 is ${off} without the cache and ${on} with it.` };
}

/** @type {(results: Results) => Content} */
function zones(results) {
  const systems = systemsIn(results, "zones");
  /** @type {(system: string) => number} */
  const added = (system) => median(zoneRuns(results, system, 3), "p50_us") - median(zoneRuns(results, system, 1), "p50_us");
  return {
    ...compared(systems.flatMap((system) => [1, 3].map((count) =>
      ({ panel: nameOf(system), key: count === 1 ? "one zone" : "three zones", runs: zoneRuns(results, system, count) }))), "Latency at a low rate", "p50_us"),
    answer: systems.some((system) => zoneRuns(results, system, 1).length > 0) ? `Three zones add ${forEach(systems, (system) => ms(added(system)))} to p50.`
      : "The answer needs another `make study` after `make deploy TOPOLOGY=single_az` and `make env`.",
  };
}

/** @type {Section[]} */
export const SECTIONS = [
  { id: "comfort", title: "Comfort zones", content: comfort,
    question: "Up to which rate does each system achieve 99 % of the load, drop less than 0.1 % and keep p99 within 3 times p50?" },
  { id: "knees", title: "Latency floors and knees", content: knees, question: "How low does latency go, and how does it rise with the rate?" },
  { id: "little", title: "Closed loop and Little's law", content: little, question: "Do the load generator's throughput and latency fit its number of clients?" },
  { id: "loops", title: "Open against closed loop", content: loops, question: "Do both loops measure the same latency at a light load?" },
  { id: "pause", title: "A paused leader", content: pause, question: `Does each loop notice a leader that stops for ${ms(PAUSE_US)}?` },
  { id: "burst", title: "Bursts", content: burst, question: "Does it matter whether writes arrive one at a time or ten together?" },
  { id: "limit", title: "The in-flight limit", content: limit, question: "Does the load generator's limit on outstanding writes set the latency that it reports?" },
  { id: "cache", title: "braft's follower cache", content: cache, question: "Does caching AppendEntries that arrive out of order shorten the tail?" },
  { id: "zones", title: "The cost of zones", content: zones, question: "How much latency does a quorum across availability zones add?" },
];
