// SPDX-License-Identifier: Apache-2.0
//
// Checks `ab --margin 10%` on builds of hashicorp/raft: it must pass a copy 8 times in 10, and no slower build, also if resting
// helps that one. The build `tail` gets `--margin 50%`, and must fail by its p99 alone. Separate runs give each build's true loss.
// It also shows what the time slices and the continuous runs of each comparison would have decided alone; with `--measure 2s`,
// both have the same time. Prints Markdown, and exits 1 if a goal is missed. It takes about an hour on an idle machine, and
// measures only what is missing in BUILD/bench-gate. --quick makes one comparison of each kind, and --slower sets the number for
// each slower build.
//   node validation/gate.mjs BUILD [NAME...] [--quick] [--measure TIME] [--slower 2]   (from the repository's root; NAME is a key of ADDITIONS)
import { spawnSync } from "node:child_process";
import fs from "node:fs";
import path from "node:path";
import process from "node:process";
import { parseArgs } from "node:util";
import { buildCheckouts, SYSTEM } from "./checkouts.mjs";
import { goal, printTable } from "./markdown.mjs";
import { journal, watchRun } from "./trials.mjs";

/** @typedef {import("./checkouts.mjs").Build} Build */
/** @typedef {{status: number, seconds: number, outcome: string, metric: string, ratio: number, overruled: boolean, out: string}} Gate */

const SECONDS_MAX = 110;
const MARGIN = 0.1;
const PLAIN_PAIRS = 2;
const COPY_PASSES_MIN = 0.8;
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
/** @type {(body: string) => string} */
const inBackground = (body) => `\taddedOnce.Do(func() { go func() { for { ${body} } }() })\n`;
/** @type {(steps: string) => string} */
const compute = (steps) => `for i := ${steps}; i > 0; i-- { addedSum = addedSum*6364136223846793005 + 1 }`;
const WORK_OFF = compute("4000 * addedWork.Swap(0)");
// One entry in 85 waits for 45 ms, and then queues again. Its client idles meanwhile, which costs some throughput too.
const DELAYS_A_FEW = `\taddedSum += uint64(len(applyLogs))
\tif last := len(applyLogs) - 1; addedSum >= 85 && last > 0 && applyLogs[last].log.Type == LogCommand {
\t\taddedSum -= 85
\t\tlate := applyLogs[last]
\t\tapplyLogs = applyLogs[:last]
\t\ttime.AfterFunc(45*time.Millisecond, func() { r.applyCh <- late })
\t}
`;
/** @type {Record<string, string>} */
const ADDITIONS = {
  copy: "", burns: BURNS, pauses: pause(200, 20), stalls: pause(10000, 1000),
  // The work waits for an idle moment, or until there is more of it than a turn can cause.
  defers: `\taddedTime = time.Now()\n\tif addedWork.Add(int64(len(applyLogs))) > 30000 { ${WORK_OFF} }\n` +
    inBackground(`time.Sleep(20 * time.Millisecond); if time.Since(addedTime) > 20*time.Millisecond { ${WORK_OFF} }`),
  background: inBackground(`time.Sleep(5 * time.Millisecond); ${compute("2500000")}`),
  garbage: "\tfor range applyLogs {\n\t\taddedGarbage = make([]*Log, 512)\n\t}\n",
  tail: DELAYS_A_FEW,
};

const { values, positionals } = parseArgs({
  options: { quick: { type: "boolean" }, measure: { type: "string" }, slower: { type: "string", default: "2" } }, allowPositionals: true,
});
const [build = "build", ...chosen] = positionals;
const home = path.resolve(build, "bench-gate");
/** @type {<T>(key: string, measure: () => Promise<T>) => Promise<T>} */
const once = /** @type {any} */ (journal(home));

/** @param {Build} old @param {Build} candidate @param {string} out @returns {Omit<Gate, "out">} */
function ab(old, candidate, out) {
  fs.rmSync(out, { recursive: true, force: true });
  const start = Date.now();
  const { status, stdout } = spawnSync(`${build}/raftperf`,
    ["ab", SYSTEM, old.program, candidate.program, "--margin", candidate.name === "tail" ? "50%" : `${100 * MARGIN}%`, "--json", "--out", out,
      ...(values.measure ? ["--measure", values.measure] : [])],
    { encoding: "utf8", maxBuffer: 1 << 28, stdio: ["ignore", "pipe", "inherit"] });
  if (status === null || status === 130) process.exit(130);
  const seconds = (Date.now() - start) / 1000;
  const { margin, answer } = JSON.parse(stdout);
  return {
    status, seconds, outcome: margin.outcome, metric: margin.metric, ratio: answer.settings[0]?.baseline?.throughput.ratio,
    overruled: answer.turn_check?.outcome === "overruled",
  };
}

/** @param {Build[]} builds @param {number} pair @returns {Promise<number>} The throughput of the second over that of the first. */
async function plainRatio(builds, pair) {
  const rates = [0, 0];
  for (const i of pair % 2 === 0 ? [0, 1] : [1, 0]) {
    const command = `${SYSTEM} --executable ${builds[i].program} --threads 100 --warmup 1s --measure 5s`;
    rates[i] = (await watchRun(`${build}/raftperf`, command, `${home}/plain`, () => {})).window.achieved_per_s;
  }
  return rates[1] / rates[0];
}

/** Student's t for 95 %, by the degrees of freedom from 1. The last is a little too large for more. */
const STUDENT = [12.71, 4.3, 3.18, 2.78, 2.57, 2.45, 2.36, 2.31, 2.26];

/** What the throughputs of one kind of run decide about the margin.
 * @param {string} out @param {Build} candidate @param {boolean} isContinuous @returns {string} */
function verdictAlone(out, candidate, isContinuous) {
  /** @type {Map<string, number>} */
  const byRound = new Map();
  for (const name of fs.readdirSync(out)) {
    const [, kind, round] = /(-plain)?-r(\d+)$/.exec(name) ?? [];
    if (!round || Boolean(kind) !== isContinuous) continue;
    const rate = JSON.parse(fs.readFileSync(`${out}/${name}/run.json`, "utf8")).window.achieved_per_s;
    byRound.set(round, (byRound.get(round) ?? 0) + (name.includes(candidate.commit) ? 1 : -1) * Math.log(rate));
  }
  const logs = [...byRound.values()];
  const mean = logs.reduce((sum, each) => sum + each, 0) / logs.length;
  const variance = logs.reduce((sum, each) => sum + (each - mean) ** 2, 0) / (logs.length - 1);
  const half = STUDENT[Math.min(logs.length - 2, STUDENT.length - 1)] * Math.sqrt(variance / logs.length);
  const least = Math.log(1 - MARGIN);
  if (mean - half >= least) return "passed";
  return mean + half < least ? "worse" : "undecided";
}

/** @param {string[]} verdicts @returns {string} */
const countsText = (verdicts) => [...new Set(verdicts)].map((each) => `${verdicts.filter((other) => other === each).length} ${each}`).join(", ");

/** @param {number[]} ratios @returns {string} */
const meanText = (ratios) => Math.exp(ratios.reduce((sum, each) => sum + Math.log(each), 0) / ratios.length).toFixed(2);

/** @param {Build} candidate @param {Gate[]} gates @returns {Promise<string[]>} */
async function rowOf(candidate, gates) {
  const plain = [];
  for (let pair = 0; pair < PLAIN_PAIRS; ++pair) {
    plain.push(await once(`plain-${candidate.commit}-${pair}`, () => plainRatio([original, candidate], pair)));
  }
  const passed = gates.filter(({ status }) => status === 0).length;
  const isMet = candidate.name === "copy" ? passed >= COPY_PASSES_MIN * gates.length : passed === 0;
  const byTail = gates.filter(({ metric }) => metric === "p99").length;
  const longest = Math.max(...gates.map(({ seconds }) => seconds));
  const ratios = gates.map(({ ratio }) => ratio);
  return [candidate.name, meanText(plain), goal(`${passed} of ${gates.length}`, isMet),
    String(gates.filter(({ outcome }) => outcome === "worse").length),
    goal(String(byTail), candidate.name !== "tail" || byTail === gates.length), String(gates.filter(({ overruled }) => overruled).length),
    `${meanText(ratios)} (${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)})`,
    goal(longest.toFixed(0), longest <= SECONDS_MAX),
    ...[false, true].map((isContinuous) => countsText(gates.map(({ out }) => verdictAlone(out, candidate, isContinuous))))];
}

const [original, ...candidates] = buildCheckouts(build, home,
  { original: "", ...Object.fromEntries(Object.entries(ADDITIONS).filter(([name]) => chosen.length === 0 || chosen.includes(name))) });
/** @type {Gate[][]} */
const gates = candidates.map(() => []);
// The builds alternate, so that a noisy hour does not fall on one of them.
for (let i = 1; i <= (values.quick ? 1 : 10); ++i) {
  for (const [position, candidate] of candidates.entries()) {
    if (candidate.name !== "copy" && i > Number(values.slower)) continue;
    const key = `${candidate.name}-${candidate.commit}-${i}${values.measure ? `-${values.measure}` : ""}`;
    const out = `${home}/results/${key}`;
    gates[position].push({ ...(await once(key, async () => ab(original, candidate, out))), out });
  }
}
const rows = [];
for (const [position, candidate] of candidates.entries()) rows.push(await rowOf(candidate, gates[position]));
printTable(
  ["new build", "in separate runs", "passed", "called worse", "stopped by p99", "turns overruled", "ratio: mean (range)", "longest, s",
    "time slices alone", "continuous runs alone"], rows);
