// SPDX-License-Identifier: Apache-2.0
//
// Checks the rate to plan with from both sides. Each `bench` is followed at once by the command that it prints, and by the same
// at 1.5 times the rate. The first must meet the target 8 times in 10, and the second must miss it as often. Prints Markdown, and
// exits 1 if a goal is missed. The default systems take about an hour on an idle machine; with the same --out it measures only
// what is missing there. --baseline adds the rate of an older raftperf to the first repeat. --options go to `bench`.
//   node validation/planned_rate.mjs build/raftperf [SYSTEM...] [--repeats 2] [--baseline PROGRAM] [--options WORDS] [--out DIR]
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { parseArgs } from "node:util";
import { goal, printTable, text } from "./markdown.mjs";
import { journal } from "./trials.mjs";

/**
 * @typedef {{seconds: number, rate: number | null, limit: number | null, range: {low: number, high: number} | null, command?: string}} Found
 * @typedef {{met: boolean, text: string}} Later
 */

const ABOVE = 1.5;
const SHARE_MIN = 0.8;
const { values, positionals } = parseArgs({
  options: {
    repeats: { type: "string", default: "2" }, baseline: { type: "string" }, options: { type: "string", default: "--durability memory" },
    out: { type: "string" },
  },
  allowPositionals: true,
});
const [program, ...chosen] = positionals;
const systems = chosen.length > 0 ? chosen : ["libraft", "etcd-raft", "hashicorp-raft", "raft-rs", "sofajraft"];
mkdirSync("results", { recursive: true });
const directory = values.out ?? mkdtempSync("results/planned-rate-");
console.error(`resume with --out ${directory}`);
/** @type {<T>(key: string, measure: () => Promise<T>) => Promise<T>} */
const once = /** @type {any} */ (journal(directory));

/** @param {string} tool @param {string[]} words @param {string} name @returns {any} The JSON that the command prints. */
function measure(tool, words, name) {
  const out = join(directory, name);
  rmSync(out, { recursive: true, force: true });
  const { status, stdout } = spawnSync(tool, [...words, "--json", "--out", out],
    { encoding: "utf8", maxBuffer: 1 << 28, stdio: ["ignore", "pipe", "inherit"] });
  if (status === null || status === 130) process.exit(130);
  return JSON.parse(stdout);
}

/** @param {string} tool @param {string} system @param {string} name @returns {Promise<Found>} */
async function bench(tool, system, name) {
  const start = Date.now();
  const [found] = measure(tool, ["bench", system, ...values.options.split(" ")], name).answer.systems;
  return {
    seconds: (Date.now() - start) / 1000, rate: found.confirmed_per_s, limit: found.rate_per_s, range: found.range_per_s,
    command: found.confirmed_by?.command,
  };
}

/** @param {string} printed @param {number} factor @param {string} name @returns {Promise<Later>} */
async function runLater(printed, factor, name) {
  const words = printed.split(" ").slice(1);
  const scaled = words.map((word, i) => (["--rate", "--max-inflight"].includes(words[i - 1]) ? String(Math.round(factor * Number(word))) : word));
  const { target } = measure(program, scaled, name);
  const record = JSON.parse(readFileSync(join(directory, name, "run.json"), "utf8"));
  const carried = record.load.status === "CARRIED";
  const p99 = record.response_ns.p99;
  return { met: carried && p99 <= 1000 * target.p99_us, text: `${text(p99 / 1e6)}${carried ? "" : " OVERLOADED"}` };
}

const rows = [];
let met = 0;
let missed = 0;
for (let repeat = 1; repeat <= Number(values.repeats); ++repeat) {
  for (const system of systems) {
    const name = `${system}-${repeat}`;
    const { seconds, rate, limit, range, command } = await once(name, () => bench(program, system, name));
    const at = command ? await once(`${name}-at`, () => runLater(command, 1, `${name}-at`)) : null;
    const above = command ? await once(`${name}-above`, () => runLater(command, ABOVE, `${name}-above`)) : null;
    const older = values.baseline;
    const earlier = older && repeat === 1 ? await once(`${name}-baseline`, () => bench(older, system, `${name}-baseline`)) : null;
    met += at?.met ? 1 : 0;
    missed += above && !above.met ? 1 : 0;
    rows.push([system, text(rate), `${text(limit)} (${text(range?.low)} to ${text(range?.high)})`,
      ...[at, above].map((run) => (run ? `${run.text}: ${run.met ? "met" : "missed"}` : "no rate")),
      seconds.toFixed(0), earlier ? text(earlier.rate) : ""]);
  }
}
/** @type {(count: number, what: string) => string} */
const share = (count, what) => goal(`${count} of ${rows.length} ${what}`, count >= SHARE_MIN * rows.length);
printTable(["system", "rate, /s", "limit (90 % interval)", "p99 at the rate, ms", `p99 at ${ABOVE} times, ms`, "bench, s", "baseline's rate"],
  [...rows, ["all", "", "", share(met, "met"), share(missed, "missed"), "", ""]]);
