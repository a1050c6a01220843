// SPDX-License-Identifier: Apache-2.0
//
// Checks that each library is measured at its best: no single knob may gain over 25 % in throughput without a cost in
// latency. Each value gets one saturated run between runs of the defaults. One that seems to gain is then judged by new
// pairs of runs alone, since it was chosen for a high reading. Prints Markdown, and exits 1 if a default should change.
// It takes about 2 minutes for a library, 5 to 15 for one in Java, and measures only what BUILD/bench-knobs lacks.
//   node validation/knobs.mjs BUILD/raftperf SYSTEM... [--durability CLASS] [--deployment NAME] [--quick]
import path from "node:path";
import { costsLatency, GAIN_MAX, median, variations } from "./knob_values.mjs";
import { commandLine, directoryOf, run, SATURATED } from "./libraries.mjs";
import { goal, printTable, text } from "./markdown.mjs";
import { journal } from "./trials.mjs";

/** @typedef {{per_s: number, p50: number, p99: number, problem?: string}} Reading Without throughput if it has a problem. */
/** @typedef {(key: string, load: string[], set?: string) => Promise<Reading>} Measure */

const REFERENCE = ["--rate", "1000"];
const BETWEEN_DEFAULTS = 4;
const SEEMS_TO_GAIN = 1.15; // Below the limit by about the scatter of one run.
const PAIRS = 3;
const settings = commandLine();

/** @param {import("./libraries.mjs").Library} library @returns {Measure} */
function measurer(library) {
  const directory = directoryOf(settings, "bench-knobs", library);
  /** @type {(key: string, measure: () => Promise<Reading>) => Promise<Reading>} */
  const once = journal(directory);
  return (key, load, set) => once(`${library.name} ${key} ${set ?? "default"}`, async () => {
    const ended = run(settings, library, [...load, ...(set ? ["--set", set] : [])], path.join(directory, "run"));
    if ("problem" in ended) {
      if (!set) throw new Error(`${library.name} does not run with its defaults: ${ended.problem}`);
      return { per_s: 0, p50: 0, p99: 0, problem: ended.problem };
    }
    const { window, response_ns: { p50, p99 }, failures, safety } = ended.record;
    const problem = failures[0]?.detail ?? (safety.status === "violated" ? safety.detail : undefined);
    return { per_s: problem ? 0 : window.achieved_per_s, p50, p99, problem };
  });
}

/**
 * The median ratios of a value to the default, over pairs that alternate their order.
 * @param {Measure} measure @param {string} phase @param {string[]} load @param {string} set @returns {Promise<Reading>}
 */
async function paired(measure, phase, load, set) {
  /** @type {Reading[][]} */
  const pairs = [];
  for (let i = 0; i < PAIRS; i++) {
    const order = i % 2 === 0 ? [set, undefined] : [undefined, set];
    const readings = [await measure(`${phase} ${set} ${i}`, load, order[0]), await measure(`${phase} ${set} ${i}`, load, order[1])];
    pairs.push(i % 2 === 0 ? readings : readings.reverse());
  }
  /** @type {(figure: "per_s" | "p50" | "p99") => number} */
  const ratio = (figure) => median(pairs.map(([changed, standard]) => changed[figure] / standard[figure]));
  return { per_s: ratio("per_s"), p50: ratio("p50"), p99: ratio("p99") };
}

/** @param {Measure} measure @param {string} set @param {Reading} reading @param {number} standard @returns {Promise<string[]>} */
async function judge(measure, set, reading, standard) {
  if (reading.problem) return [set, "", "", "", reading.problem];
  const once = reading.per_s / standard;
  if (once <= SEEMS_TO_GAIN) return [set, once.toFixed(2)];
  const { per_s: gain } = await paired(measure, "throughput", SATURATED, set);
  if (gain <= GAIN_MAX) return [set, once.toFixed(2), gain.toFixed(2)];
  const latency = await paired(measure, "latency", REFERENCE, set);
  const isCostly = costsLatency(latency);
  return [set, once.toFixed(2), gain.toFixed(2), `${latency.p50.toFixed(2)}; ${latency.p99.toFixed(2)}`,
    goal(isCostly ? "costs latency" : "should be the default", isCostly)];
}

for (const library of settings.libraries) {
  const measure = measurer(library);
  const sets = variations(library.knobs, ["memory", "no-log"].includes(settings.durability));
  const standards = [(await measure("screen 0", SATURATED)).per_s];
  /** @type {Reading[]} */
  const readings = [];
  for (const [i, set] of sets.entries()) {
    readings.push(await measure("screen", SATURATED, set));
    if ((i + 1) % BETWEEN_DEFAULTS === 0 || i + 1 === sets.length) {
      standards.push((await measure(`screen ${standards.length}`, SATURATED)).per_s);
    }
  }
  /** @type {string[][]} */
  const rows = [];
  for (const [i, set] of sets.entries()) {
    const before = Math.floor(i / BETWEEN_DEFAULTS);
    rows.push(await judge(measure, set, readings[i], median(standards.slice(before, before + 2))));
  }
  printTable([`${library.name}, ${settings.deployment ?? settings.durability}: ${text(median(standards))}/s`, "one run", `${PAIRS} pairs`,
    `p50; p99 at ${REFERENCE[1]}/s`, ""], rows);
}
