// SPDX-License-Identifier: Apache-2.0
//
// Checks that the edges of `bench` agree, and counts the confirmed rates that hold. Each of four repeats is followed by the
// commands that it prints. Prints Markdown, and exits 1 if two repeats contradict each other. Five systems take about 80 minutes
// on an idle machine; with the same --out it measures only what is missing there. --quick only tries the procedure.
//   node bench/comparison.mjs build/raftperf [SYSTEM...] [--repeats 4] [--quick] [--port-base PORT] [--out DIR]
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { parseArgs } from "node:util";
import { goal, printTable, text } from "./markdown.mjs";
import { journal, watchRun } from "./trials.mjs";

/**
 * @typedef {{ratio: number | null, low: number | null, high: number | null, decided: boolean}} Ratio
 * @typedef {Ratio & {a: string, b: string}} Pair
 * @typedef {{system: string, confirmed: number | null, edge: number | null, bound: string, command?: string}} Found
 * @typedef {{minutes: number, systems: Found[], pairs: Pair[]}} Repeat
 * @typedef {{met: boolean, text: string}} Later
 */

const TARGET_NS = 10e6;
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
    command: each.confirmed_by?.command,
  }));
  return { minutes, systems: found, pairs: answer.pairs };
}

/** A run that cannot be made counts as a miss.
 * @param {string} printed @param {string} name @returns {Promise<Later>} */
async function runLater(printed, name) {
  const command = [printed.replace("raftperf run ", ""), ...ports].join(" ");
  try {
    const record = await watchRun(program, command, join(directory, name), () => {});
    const carried = record.load.status === "CARRIED";
    const disturbed = record.rig.reasons.some((/** @type {{code: string}} */ { code }) => ["machine_pauses", "quota_pauses", "steal", "neighbour"].includes(code));
    const p99 = record.response_ns.p99;
    return { met: carried && p99 <= TARGET_NS,
      text: text(p99 / 1e6) + (carried ? "" : " OVERLOADED") + (disturbed ? " (disturbed)" : "") };
  } catch (error) {
    console.error(String(error));
    return { met: false, text: "no record" };
  }
}

/** @type {Repeat[]} */
const all = [];
/** @type {(Later & {system: string})[]} */
const later = [];
for (let repeat = 0; repeat < repeats; ++repeat) {
  all.push(await once(`bench ${repeat + 1}`, () => bench(repeat)));
  for (const { system, command } of all[repeat].systems) {
    const name = `${system}-${repeat + 1}`;
    if (command) later.push({ system, ...(await once(name, () => runLater(command, name))) });
  }
}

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
printTable(["confirmed rate and edge, /s", ...heads], [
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

printTable(["ratio of edges", ...heads, "contradiction (limit: none)"], couples.map((names) => {
  const ratios = all.map((repeat) => ratioOf(repeat, names));
  return [names.join(" / "), ...ratios.map(ratioText), contradictionText(ratios)];
}));

printTable(["p99 of later runs, ms", "at the confirmed rate"], [
  ...systems.map((system) => [system, later.filter((each) => each.system === system).map((each) => each.text).join(", ")]),
  ["within 10 ms", `${later.filter((each) => each.met).length} of ${later.length}`]]);
