// SPDX-License-Identifier: Apache-2.0
//
// What the default diagnosis costs a healthy run, against a raftperf that has none, such as release
// 0.2.0. The two take turns. Needs an idle machine.
import { mkdtempSync, mkdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import process from "node:process";
import { parseArgs } from "node:util";
import { printTable } from "./markdown.mjs";
import { journal, watchRun } from "./trials.mjs";

/** @typedef {{cpu_ms_per_s: number, p50_us: number, p99_us: number}} Figures */

const USAGE = `usage: node validation/diagnosis_cost.mjs RAFTPERF BASELINE [--system S] [--pairs N] [--rate R] [--out DIR]
  --system     libraft, which is read at the ends of a run, or etcd, which is scraped each second [libraft]
  --pairs      pairs of runs, 13 s each; choose it before looking at a result [40]
  --rate       operations a second [libraft: 10000; etcd: 1000]
  --out        results directory; an existing one is resumed [in results/]
  --port-base  first port of the cluster`;
/** @type {Record<string, {rate: number, knobs: string} | undefined>} Without a snapshot a run has no stall. */
const HEALTHY = {
  libraft: { rate: 10000, knobs: "snapshot_threshold=1000000000" },
  etcd: { rate: 1000, knobs: "snapshot_count=1000000" },
};
const CPU_RATIO_MAX = 1.05;
const MS_PER_TICK = 10;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    system: { type: "string" },
    pairs: { type: "string" },
    rate: { type: "string" },
    out: { type: "string" },
    "port-base": { type: "string" },
  },
});
const pairs = Number(values.pairs ?? 40);
const system = values.system ?? "libraft";
const healthy = HEALTHY[system];
if (!healthy || positionals.length !== 2 || !Number.isInteger(pairs) || pairs < 1) {
  console.error(USAGE);
  process.exit(2);
}
const command = `${system} --rate ${values.rate ?? healthy.rate} --durability memory --warmup 0.7s --measure 3.6s --set ${healthy.knobs}`;
mkdirSync("results", { recursive: true });
const directory = values.out ?? mkdtempSync("results/diagnosis-cost-");
console.error(`resume with --out ${directory}`);

/** The fields behind the program's name. @param {number} pid @returns {number[]} */
function statOf(pid) {
  return readFileSync(`/proc/${pid}/stat`, "utf8").replace(/.*\) /, "").split(" ").map(Number);
}

/** Of the client, with its ended threads, and of the nodes' parents.
 * @param {import("./trials.mjs").Live} live @returns {number} */
function cpuMs({ client, nodes }) {
  const [user, kernel] = statOf(client).slice(11);
  const supervisors = nodes.map((node) => readFileSync(`/proc/${statOf(node)[1]}/schedstat`, "utf8"));
  return supervisors.reduce((sum, text) => sum + parseInt(text) / 1e6, MS_PER_TICK * (user + kernel));
}

/** @param {string} program @returns {Promise<Figures>} */
async function measure(program) {
  /** @type {{at: number, cpu: number}[]} */
  const readings = [];
  const ports = values["port-base"] ? ` --port-base ${values["port-base"]}` : "";
  const record = await watchRun(program, command + ports, join(directory, "run"), (live) => {
    if (live.second === 1 || live.second === 4) readings.push({ at: Date.now(), cpu: cpuMs(live) });
  });
  const [from, to] = readings;
  const { p50, p99 } = record.response_ns;
  return { cpu_ms_per_s: (1e3 * (to.cpu - from.cpu)) / (to.at - from.at), p50_us: p50 / 1e3, p99_us: p99 / 1e3 };
}

/** @type {(key: string, measure: () => Promise<Figures>) => Promise<Figures>} */
const once = journal(directory);
/** @type {Figures[][]} With the diagnosis, and without. */
const sides = [[], []];
for (let pair = 0; pair < pairs; ++pair) {
  for (const side of pair % 2 ? [1, 0] : [0, 1]) {
    sides[side].push(await once(`${pair} ${side ? "without" : "with"}`, () => measure(resolve(positionals[side]))));
  }
}

/** @param {number[]} numbers @returns {number} */
const mean = (numbers) => numbers.reduce((sum, each) => sum + each, 0) / numbers.length;

/** Geometric means, and two standard errors around their ratio.
 * @param {keyof Figures} figure @returns {number[]} with, without, ratio, low, high */
function compare(figure) {
  const [own, other] = sides.map((runs) => runs.map((run) => Math.log(run[figure])));
  const differences = own.map((each, i) => each - other[i]);
  const middle = mean(differences);
  const error = 2 * Math.sqrt(mean(differences.map((each) => (each - middle) ** 2)) / (pairs - 1));
  return [mean(own), mean(other), middle, middle - error, middle + error].map(Math.exp);
}

const rows = [compare("cpu_ms_per_s"), compare("p50_us"), compare("p99_us")];
const labels = ["CPU time of client and supervisors, ms/s", "p50, us", "p99, us"];
printTable(
  [`${pairs} pairs`, "with diagnosis", "without", "ratio", "2 standard errors"],
  rows.map(([own, other, ratio, low, high], i) => [
    labels[i],
    own.toFixed(1),
    other.toFixed(1),
    ratio.toFixed(3),
    pairs > 1 ? `${low.toFixed(3)} to ${high.toFixed(3)}` : "-",
  ]),
);
if (rows[0][2] > CPU_RATIO_MAX || rows[1][3] > 1 || rows[2][3] > 1) process.exitCode = 1;
