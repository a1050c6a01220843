// SPDX-License-Identifier: Apache-2.0
//
// Compares each library's puts of 64 bytes on 1,000 keys with its appends, and its appends with those of an older raftperf.
// The saturated runs are interleaved, and their order rotates. Prints Markdown, and exits 1 if a goal is missed. It
// takes about 80 s for a library, and measures only what BUILD/bench-store lacks.
//   node validation/store.mjs BUILD/raftperf SYSTEM... [--baseline PROGRAM] [--durability CLASS] [--quick]
import path from "node:path";
import { commandLine, directoryOf, run, SATURATED } from "./libraries.mjs";
import { goal, printTable, text } from "./markdown.mjs";
import { journal } from "./trials.mjs";

const PUTS_MIN = 0.8;
const APPENDS_MIN = 0.95;
const settings = commandLine();
const ROUNDS = settings.quick ? 2 : 6;

/** @param {import("./libraries.mjs").Library} library @returns {Promise<Record<string, number[]>>} The rates of each load, by round. */
async function measure(library) {
  const directory = directoryOf(settings, "bench-store", library);
  /** @type {(key: string, measure: () => Promise<number>) => Promise<number>} */
  const once = journal(directory);
  // A JVM's runs differ by more than the margin for appends.
  const baseline = "heap" in library.knobs ? undefined : settings.baseline;
  const loads = Object.entries({
    appends: settings,
    puts: { ...settings, profile: "kv" },
    ...(baseline ? { [baseline]: { ...settings, program: baseline } } : {}),
  });
  /** @type {Record<string, number[]>} */
  const rates = {};
  for (let round = 0; round < ROUNDS; round++) {
    const first = round % loads.length;
    for (const [name, load] of [...loads.slice(first), ...loads.slice(0, first)]) {
      (rates[name] ??= []).push(await once(`${library.name} ${name} ${round}`, async () => {
        const ended = run(load, library, SATURATED, path.join(directory, "run"));
        if ("problem" in ended) throw new Error(`${library.name}: ${ended.problem}`);
        return ended.record.window.achieved_per_s;
      }));
    }
  }
  return rates;
}

/** @type {(numbers: number[]) => number} */
const geometricMean = (numbers) => Math.exp(numbers.reduce((sum, each) => sum + Math.log(each), 0) / numbers.length);

/** @param {number[]} rates @param {number[]} others @param {number} least @returns {string} The mean ratio, and the range of the rounds. */
function ratioText(rates, others, least) {
  const ratios = rates.map((rate, round) => rate / (others[round] ?? NaN));
  const mean = geometricMean(ratios);
  return `${goal(mean.toFixed(2), mean >= least)} (${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)})`;
}

/** @type {string[][]} */
const rows = [];
for (const library of settings.libraries) {
  const { appends = [], puts = [], [settings.baseline ?? ""]: earlier } = await measure(library);
  rows.push([library.name, text(geometricMean(appends)), ratioText(puts, appends, PUTS_MIN), earlier ? ratioText(appends, earlier, APPENDS_MIN) : ""]);
}
printTable([settings.durability, "appends/s", "puts over appends", "appends over the baseline's"], rows);
