// SPDX-License-Identifier: Apache-2.0
//
// Checks the throughput ratios of `bench`. Prints Markdown, and exits 1 if a goal is missed. With the same --out it measures
// only what is missing there. It needs an idle machine.
//   node bench/ratios.mjs PROGRAM repeats SYSTEM...   three runs of `bench --quick`, 20 minutes apart
//   node bench/ratios.mjs PROGRAM unsliced SYSTEM...  one `bench --quick`, against 40 rounds of runs that are never frozen
// Options: --out DIR; --bench='OPTIONS' for `bench`; --warmup TIME of all but the first system before the 40 rounds;
// --no-wait ends with status 75 instead of waiting for the next of the three runs.
import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import process from "node:process";
import { setTimeout } from "node:timers/promises";
import { parseArgs } from "node:util";
import { goal, printTable } from "./markdown.mjs";
import { journal } from "./trials.mjs";

/**
 * @typedef {{a: string, b: string, max_throughput: {ratio: number, basis: string}}} Pair
 * @typedef {{start: number, seconds: number, pairs: Pair[]}} Bench
 */

const APART_MS = 20 * 60e3;
const ROUNDS = 40;
const { values, positionals } = parseArgs({
  options: { out: { type: "string" }, bench: { type: "string" }, warmup: { type: "string" }, "no-wait": { type: "boolean" } },
  allowPositionals: true,
});
const [program, check, ...systems] = positionals;
if (!["repeats", "unsliced"].includes(check) || systems.length < 2) {
  console.error("usage: node bench/ratios.mjs PROGRAM repeats|unsliced SYSTEM SYSTEM... [--out DIR]");
  process.exit(2);
}
const directory = values.out ?? (mkdirSync("results", { recursive: true }), mkdtempSync("results/ratios-"));
console.error(`resume with --out ${directory}`);
/** @type {<T>(key: string, measure: () => Promise<T>) => Promise<T>} */
const once = /** @type {any} */ (journal(directory));
const env = { ...process.env, RAFTPERF_STATE_DIR: resolve(directory, "state") };

/** @param {string[]} words @returns {string} */
const raftperf = (words) => execFileSync(program, words, { env, encoding: "utf8", maxBuffer: 1 << 28, stdio: "pipe" });

/** @param {string} name @param {number} notBefore @returns {Promise<Bench>} */
const bench = (name, notBefore) => once(name, async () => {
  if (values["no-wait"] && Date.now() < notBefore) process.exit(75);
  await setTimeout(Math.max(0, notBefore - Date.now()));
  const out = join(directory, name);
  rmSync(out, { recursive: true, force: true });
  const start = Date.now();
  const { status } = spawnSync(program, ["bench", "--quick", ...systems, ...(values.bench?.split(" ") ?? []), "--out", out],
    { stdio: ["ignore", 2, 2] });
  if (status !== 0) throw new Error(`bench ended with status ${status}`);
  const seconds = (Date.now() - start) / 1000;
  return { start, seconds, pairs: JSON.parse(raftperf(["analyze", out, "--json"])).answer.pairs };
});

/** @param {Bench} result @param {string} a @param {string} b @returns {{ratio: number, basis: string}} a / b */
function ratioOf({ pairs }, a, b) {
  const pair = pairs.find((each) => [a, b].includes(each.a) && [a, b].includes(each.b));
  const { ratio, basis } = pair?.max_throughput ?? { ratio: NaN, basis: "none" };
  return { ratio: pair?.a === a ? ratio : 1 / ratio, basis };
}

/** @param {number[]} numbers @returns {number} */
const mean = (numbers) => numbers.reduce((sum, each) => sum + each, 0) / numbers.length;

/** @param {number} factor @param {number} limit @returns {string} */
const distanceText = (factor, limit) => goal(`${(100 * Math.abs(factor - 1)).toFixed(1)} %`, Math.abs(factor - 1) <= limit);

/** @returns {Promise<void>} */
async function checkRepeats() {
  /** @type {Bench[]} */
  const all = [];
  for (let i = 1; i <= 3; ++i) {
    const last = all.at(-1);
    all.push(await bench(`repeat-${i}`, last ? last.start + 1000 * last.seconds + APART_MS : 0));
  }
  const rows = systems.flatMap((a, i) => systems.slice(i + 1).map((b) => {
    const ratios = all.map((each) => ratioOf(each, a, b).ratio);
    const farthest = Math.max(...ratios.map((each) => Math.abs(each / mean(ratios) - 1)));
    return [`${a} / ${b}`, ...ratios.map((each) => each.toFixed(3)), distanceText(1 + farthest, 0.05)];
  }));
  printTable(["ratio", "run 1", "run 2", "run 3", "from their mean (goal: 5 %)"],
    [...rows, ["seconds (goal: under 180)", ...all.map(({ seconds }) => goal(seconds.toFixed(0), seconds < 180))]]);
}

/** `bench` speaks the wire protocol to openraft and braft, but `cluster client` their own.
 * @param {string} system @returns {string} */
function serverOf(system) {
  if (system !== "braft") return system === "openraft" ? "openraft-wire" : system;
  const description = resolve(directory, "braft-wire.toml");
  writeFileSync(description, 'extends = "braft"\nprotocol = "wire"\n');
  return description;
}

/** The clusters all stay up, and idle while another is measured.
 * @returns {Promise<Record<string, number[]>>} By system, the throughput in each round. */
async function measureUnsliced() {
  /** @type {Record<string, number[]>} */
  const rounds = Object.fromEntries(systems.map((system) => [system, []]));
  /** @type {(system: string, warmup: string) => number} */
  const run = (system, warmup) => {
    const out = join(directory, "run");
    rmSync(out, { recursive: true, force: true });
    const { stdout, stderr } = spawnSync(program, ["cluster", "client", serverOf(system), "--profile", "uniform", "--threads", "1000",
      "--warmup", warmup, "--measure", "1s", "--json", "--out", out], { env, encoding: "utf8", maxBuffer: 1 << 28 });
    if (!stdout) throw new Error(`${system} left no record: ${stderr}`);
    return JSON.parse(stdout).window.achieved_per_s;
  };
  try {
    systems.forEach((system, i) => {
      raftperf(["cluster", "start", serverOf(system), "--durability", "memory", "--port-base", String(25000 + 400 * i)]);
      run(system, i > 0 && values.warmup ? values.warmup : "3s");
    });
    for (let round = 0; round < ROUNDS; ++round) {
      for (const system of round % 2 === 0 ? systems : systems.toReversed()) rounds[system].push(run(system, "300ms"));
    }
  } finally {
    for (const system of systems) spawnSync(program, ["cluster", "stop", serverOf(system)], { env });
  }
  return rounds;
}

/** @returns {Promise<void>} */
async function checkUnsliced() {
  const printed = await bench("bench", 0);
  const rounds = await once("unsliced", measureUnsliced);
  const [first, ...others] = systems;
  printTable([`relative to ${first}`, "printed", "from", "unsliced (two standard errors)", "difference (goal: 10 %)"],
    others.map((system) => {
      const logs = rounds[system].map((each, round) => Math.log(each / rounds[first][round]));
      const error = Math.sqrt(mean(logs.map((each) => (each - mean(logs)) ** 2)) / (logs.length - 1));
      const { ratio, basis } = ratioOf(printed, system, first);
      const unsliced = Math.exp(mean(logs));
      return [system, ratio.toPrecision(3), basis, `${unsliced.toPrecision(3)} (${(200 * error).toFixed(0)} %)`,
        distanceText(ratio / unsliced, 0.1)];
    }));
}

await (check === "repeats" ? checkRepeats() : checkUnsliced());
