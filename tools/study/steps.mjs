// SPDX-License-Identifier: Apache-2.0
//
// The sweeps of the study, in the order in which they are measured. Their loads are shares of what
// each system sustains on this machine, close to the shares that the original study used.
import path from "node:path";

import { PAUSE_US, loop } from "./claims.mjs";
import { curveOf, median, runsOf, sustainedRate } from "./results.mjs";

/**
 * @typedef {import("./results.mjs").Results} Results
 * @typedef {object} Study
 * @property {string} plan The plan that gives the configuration.
 * @property {boolean} scalesCurves The rates of the curves follow from the closed loop, and not from the plan.
 * @property {string[]} systems
 * @property {string} [topology] The fleet's topology; without one, the zones are emulated.
 * @property {string} [rate] Replaces the rates of the last four experiments.
 * @typedef {Record<string, string | number | (string | number)[]>} Keys
 * @typedef {{ folder: string, plan: string }} Step A directory below the study's, and the text of its plan.
 */

const CURVE_SHARES = [0.05, 0.125, 0.25, 0.4, 0.6, 0.8, 1.1]; // of the closed loop's throughput
const CURVE_WINDOW = "12s";
const SATURATING_CLIENTS = 400;
const [LOW, MODERATE, HIGH] = [0.06, 0.2, 0.5]; // of the highest sustained rate
const PAUSE = `stop-leader@2200ms+${PAUSE_US / 1000}ms`;
const PAUSED_RATE = 1000;

/** @type {(value: number) => number} */
const rounded = (value) => Math.max(1, Math.round(Number(value.toPrecision(2))));

/** @type {(keys: Keys) => string[]} These values are the same in JSON and TOML. */
const lines = (keys) => Object.entries(keys).map(([key, value]) => `${key} = ${JSON.stringify(value)}`);

/** @type {(study: Study, folder: string, systems: string[], keys: Keys, own?: (system: string) => Keys) => Step[]} None without a system. */
function step(study, folder, systems, keys, own = () => ({})) {
  const tables = systems.flatMap((system) => ["", `[${JSON.stringify(system)}]`, ...lines(own(system))]);
  const plan = [...lines({ extends: path.resolve(study.plan), systems, ...keys }), ...tables, ""].join("\n");
  return systems.length > 0 ? [{ folder, plan }] : [];
}

/** @param {Study} study @param {() => Results} measured @returns {Generator<Step>} */
function* curves(study, measured) {
  const { systems, scalesCurves } = study;
  yield* step(study, "closed-loop/sweep", systems, { mode: "closed", threads: scalesCurves ? SATURATING_CLIENTS : 100 });
  if (!scalesCurves) return yield* step(study, "rates/sweep", systems, {});
  const results = measured();
  /** @type {(system: string) => number} */
  const capacity = (system) => median(runsOf(results, "closed-loop", system), "achieved_per_s");
  yield* step(study, "rates/sweep", systems.filter((system) => capacity(system) > 0), { measure: CURVE_WINDOW, order: "up" },
    (system) => ({ rate: CURVE_SHARES.map((share) => rounded(share * capacity(system))) }));
}

/**
 * Each step is worked out when it is asked for, from the results of those before it. A system that lacks them is left out.
 * @param {Study} study @param {() => Results} measured @returns {Generator<Step>}
 */
export function* stepsOf(study, measured) {
  if (study.topology !== "single_az") yield* curves(study, measured);
  const results = measured();
  const systems = study.systems.filter((system) => sustainedRate(results, system) > 0);
  /** @type {(system: string, share: number) => number | string} */
  const load = (system, share) => study.rate ?? rounded(share * sustainedRate(results, system));
  /** @type {(system: string) => number} Little's law gives the operations in flight at a moderate rate. */
  const clients = (system) => rounded(MODERATE * sustainedRate(results, system) * (curveOf(results, system)?.p50_floor_us ?? 0) / 1e6);
  /** @type {(name: string) => string[]} */
  const only = (name) => systems.filter((system) => system === name);
  /** @type {(folder: string, keys: Keys) => Step[]} */
  const zones = (folder, keys) => step(study, `zones/${folder}`, systems, { burst: 1, ...keys }, (system) => ({ rate: load(system, LOW) }));
  if (study.topology === "single_az") return yield* zones("single_az", {}); // The other experiments belong to three zones.

  yield* step(study, "both-loops/closed", systems, { mode: "closed" }, (system) => ({ threads: clients(system) }));
  const closed = measured();
  /** @type {(system: string) => number} */
  const achieved = (system) => Math.round(median(loop(closed, "both-loops", system, "closed"), "achieved_per_s"));
  yield* step(study, "both-loops/open", systems.filter((system) => achieved(system) > 0), { burst: 1 }, (system) => ({ rate: achieved(system) }));
  // The in-flight limit holds all that is due during the pause, and an election drops nothing.
  yield* step(study, "paused-leader/open", systems, { rate: PAUSED_RATE, max_inflight: PAUSED_RATE, no_leader: "hold", burst: 1, fault: PAUSE });
  yield* step(study, "paused-leader/closed", systems, { mode: "closed", fault: PAUSE }, (system) => ({ threads: clients(system) }));
  yield* step(study, "burst/sweep", systems, { burst: [1, 10] },
    (system) => ({ rate: [...new Set((system === "braft" ? [LOW, HIGH] : [system === "aeron" ? MODERATE : HIGH]).map((share) => load(system, share)))] }));
  yield* step(study, "in-flight-limit/sweep", only("aeron"), { burst: 1 },
    (system) => ({ rate: load(system, MODERATE), max_inflight: [2, 10, 40].map((factor) => factor * clients(system)) }));
  yield* step(study, "pipeline/sweep", only("braft"), {}, (system) => ({ rate: load(system, HIGH),
    set: ["pipeline=1,follower_cache=off", "pipeline=4,follower_cache=off", "pipeline=4,follower_cache=on"] }));
  yield* zones(study.topology ?? "three", {});
  if (!study.topology) yield* zones("one", { rtt: "0" });
}
