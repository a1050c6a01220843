// SPDX-License-Identifier: Apache-2.0
//
// Checks `ab --margin 5%` on builds of hashicorp/raft: it must pass a copy, and no build with a tenth less throughput. Prints
// Markdown, and exits 1 if a goal is missed. It takes about 25 minutes on an idle machine, and measures only what is missing
// in BUILD/bench-gate. --quick makes one comparison of each kind.
//   node bench/gate.mjs BUILD [--quick]      (from the repository's root)
import { spawnSync } from "node:child_process";
import fs from "node:fs";
import path from "node:path";
import process from "node:process";
import { parseArgs } from "node:util";
import { buildCheckouts, SYSTEM } from "./checkouts.mjs";
import { goal, printTable } from "./markdown.mjs";
import { journal } from "./trials.mjs";

/** @typedef {import("./checkouts.mjs").Build} Build */
/** @typedef {{status: number, seconds: number, outcome: string, ratio: number}} Gate */

const SECONDS_MAX = 90;
const BURNS = `\tfor i := 0; i < 1000*len(applyLogs); i++ {
\t\taddedSum = addedSum*6364136223846793005 + 1
\t}
`;
/** @type {(everyMs: number, forMs: number) => string} */
const pause = (everyMs, forMs) => `\tif time.Since(addedTime) >= ${everyMs}*time.Millisecond {
\t\taddedTime = time.Now()
\t\ttime.Sleep(${forMs} * time.Millisecond)
\t}
`;

const { values, positionals } = parseArgs({ options: { quick: { type: "boolean" } }, allowPositionals: true });
const [build = "build"] = positionals;
const home = path.resolve(build, "bench-gate");
/** @type {(key: string, measure: () => Promise<Gate>) => Promise<Gate>} */
const once = journal(home);

/** @param {Build} old @param {Build} candidate @param {string} out @returns {Gate} */
function ab(old, candidate, out) {
  fs.rmSync(out, { recursive: true, force: true });
  const start = Date.now();
  const { status, stdout } = spawnSync(`${build}/raftperf`,
    ["ab", SYSTEM, old.program, candidate.program, "--margin", "5%", "--json", "--out", out],
    { encoding: "utf8", maxBuffer: 1 << 28, stdio: ["ignore", "pipe", "inherit"] });
  if (status === null || status === 130) process.exit(130);
  const seconds = (Date.now() - start) / 1000;
  const { margin } = JSON.parse(stdout);
  return { status, seconds, outcome: margin.outcome, ratio: margin.ratio };
}

/** @param {number[]} ratios @returns {string} */
const meanText = (ratios) => Math.exp(ratios.reduce((sum, each) => sum + Math.log(each), 0) / ratios.length).toFixed(2);

/** @param {Build} candidate @param {Gate[]} gates @returns {string[]} */
function rowOf(candidate, gates) {
  const passed = gates.filter(({ status }) => status === 0).length;
  const isMet = candidate.name === "copy" ? passed >= 0.9 * gates.length : passed === 0;
  const longest = Math.max(...gates.map(({ seconds }) => seconds));
  const ratios = gates.map(({ ratio }) => ratio);
  return [candidate.name, goal(`${passed} of ${gates.length}`, isMet),
    String(gates.filter(({ outcome }) => outcome === "worse").length),
    `${meanText(ratios)} (${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)})`,
    goal(longest.toFixed(0), longest <= SECONDS_MAX)];
}

const [original, ...candidates] = buildCheckouts(build, home,
  { original: "", copy: "", burns: BURNS, pauses: pause(200, 20), stalls: pause(10000, 1000) });
/** @type {Gate[][]} */
const gates = candidates.map(() => []);
// The builds alternate, so that a noisy hour does not fall on one of them.
for (let i = 1; i <= (values.quick ? 1 : 10); ++i) {
  for (const [position, candidate] of candidates.entries()) {
    if (candidate.name !== "copy" && i % 4 !== 1) continue;
    const key = `${candidate.name}-${candidate.commit}-${i}`;
    gates[position].push(await once(key, async () => ab(original, candidate, `${home}/results/${key}`)));
  }
}
const rows = candidates.map((candidate, position) => rowOf(candidate, gates[position]));
printTable(["new build", "passed", "called worse", "ratio: mean (range)", "longest, s"], rows);
