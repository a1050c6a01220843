// SPDX-License-Identifier: Apache-2.0
//
// Checks that four repeats of `bench` order the limits alike. Prints Markdown, and exits 1 if two of them contradict each other.
// Five systems take about 70 minutes on an idle machine; with the same --out it measures only what is missing there. --quick only
// tries the procedure.
//   node validation/comparison.mjs build/raftperf [SYSTEM...] [--repeats 4] [--quick] [--port-base PORT] [--out DIR]
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { parseArgs } from "node:util";
import { goal, printTable, text } from "./markdown.mjs";
import { journal } from "./trials.mjs";

/**
 * @typedef {{ratio: number | null, low: number | null, high: number | null, decided: boolean}} Ratio
 * @typedef {Ratio & {a: string, b: string}} Pair
 * @typedef {{system: string, confirmed: number | null, edge: number | null, bound: string}} Found
 * @typedef {{minutes: number, systems: Found[], pairs: Pair[]}} Repeat
 */

const { values, positionals } = parseArgs({
  options: { repeats: { type: "string" }, quick: { type: "boolean" }, "port-base": { type: "string" }, out: { type: "string" } },
  allowPositionals: true,
});
const [program, ...chosen] = positionals;
const systems = chosen.length > 0 ? chosen : ["libraft", "openraft", "etcd-raft", "aeron", "etcd"];
const repeats = Number(values.repeats ?? (values.quick ? 1 : 4));
const ports = values["port-base"] ? ["--port-base", values["port-base"]] : [];
mkdirSync("results", { recursive: true });
const directory = values.out ?? mkdtempSync("results/comparison-");
console.error(`resume with --out ${directory}`);
/** @type {<T>(key: string, measure: () => Promise<T>) => Promise<T>} */
const once = /** @type {any} */ (journal(directory));

/** @param {number} repeat @returns {Promise<Repeat>} */
async function bench(repeat) {
  const out = join(directory, `bench-${repeat + 1}`);
  rmSync(out, { recursive: true, force: true });
  const start = Date.now();
  const { status } = spawnSync(program, ["bench", ...systems, ...ports, ...(values.quick ? ["--within", "2m"] : []), "--out", out],
    { stdio: ["ignore", 2, 2] });
  if (status === null || status === 130) process.exit(130);
  const minutes = (Date.now() - start) / 60e3;
  const { stdout } = spawnSync(program, ["analyze", out, "--json"], { encoding: "utf8", maxBuffer: 1 << 28 });
  if (!stdout) throw new Error(`bench ended with status ${status} and left no result in ${out}`);
  const { answer } = JSON.parse(stdout);
  const found = answer.systems.map((/** @type {any} */ each) => ({
    system: each.system, confirmed: each.confirmed_per_s, edge: each.rate_per_s, bound: each.bound_by,
  }));
  return { minutes, systems: found, pairs: answer.pairs };
}

/** @type {Repeat[]} */
const all = [];
for (let repeat = 0; repeat < repeats; ++repeat) all.push(await once(`bench ${repeat + 1}`, () => bench(repeat)));

/** a / b, however the repeat ordered them.
 * @param {Repeat} repeat @param {string[]} names @returns {Ratio | undefined} */
function ratioOf(repeat, [a, b]) {
  const pair = repeat.pairs.find((each) => [a, b].includes(each.a) && [a, b].includes(each.b));
  if (!pair || pair.a === a) return pair;
  const { ratio, low, high, decided } = pair;
  return { ratio: ratio && 1 / ratio, low: high && 1 / high, high: low && 1 / low, decided };
}

/** @param {Ratio | undefined} pair @returns {string} */
function ratioText(pair) {
  if (!pair || (!pair.low && !pair.high)) return "none";
  if (!pair.high) return `at least ${text(pair.low)}`;
  if (!pair.low) return `at most ${text(pair.high)}`;
  return `${pair.decided ? "" : "undecided: "}${text(pair.ratio)} (${text(pair.low)} to ${text(pair.high)})`;
}

const heads = all.map((_, i) => `repeat ${i + 1}`);
const couples = systems.flatMap((a, i) => systems.slice(i + 1).map((b) => [a, b]));
printTable(["rate to plan with and limit, /s", ...heads], [
  ...systems.map((system) => [system, ...all.map((repeat) => {
    const found = repeat.systems.find((each) => each.system === system);
    return `${text(found?.confirmed)}; ${text(found?.edge)} (${found?.bound})`;
  })]),
  ["minutes", ...all.map(({ minutes }) => minutes.toFixed(1))]]);

/** @param {(Ratio | undefined)[]} ratios @returns {string} */
function contradictionText(ratios) {
  const orders = new Set(ratios.filter((each) => each?.decided).map((each) => (each?.low ?? 0) > 1));
  return goal(orders.size > 1 ? "yes" : "no", orders.size < 2);
}

printTable(["ratio of limits", ...heads, "contradiction (limit: none)"], couples.map((names) => {
  const ratios = all.map((repeat) => ratioOf(repeat, names));
  return [names.join(" / "), ...ratios.map(ratioText), contradictionText(ratios)];
}));
