// SPDX-License-Identifier: Apache-2.0
//
// Whether `raftperf machine --dir` agrees with fio. The two take turns, on the disk as it is and
// with every sync delayed by strace. Needs an idle machine.
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import process from "node:process";
import { parseArgs } from "node:util";
import { goal, printTable, text } from "./markdown.mjs";

/** @typedef {{p50: number, p99: number}} Figures In ms. */
/** @typedef {{name: string, seconds: number, wrapper: string[]}} Disk */

const USAGE = `usage: node validation/disk.mjs RAFTPERF [--dir DIR] [--pairs N]
  --dir    a directory on the disk [.]
  --pairs  pairs of runs on each disk, up to 20 s for both disks [9]`;
const DIFFERENCE_MAX = 0.2;
const DELAY = "strace -f --seccomp-bpf -o /dev/null -e trace=fdatasync -e inject=fdatasync:delay_exit=12000";
/** @type {Disk[]} */
const DISKS = [
  { name: "as it is", seconds: 5, wrapper: [] },
  { name: "syncs delayed by 12 ms", seconds: 5, wrapper: DELAY.split(" ") },
];

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { dir: { type: "string" }, pairs: { type: "string" } },
});
const pairs = Number(values.pairs ?? 9);
if (positionals.length !== 1 || !Number.isInteger(pairs) || pairs < 1) {
  console.error(USAGE);
  process.exit(2);
}
const directory = mkdtempSync(join(values.dir ?? ".", "bench-disk-"));
process.on("exit", () => rmSync(directory, { recursive: true, force: true }));

/** The exit status is ignored, since a slow disk is a result. @param {string[]} command @returns {any} */
function jsonOf([program, ...words]) {
  const { stdout, stderr, error } = spawnSync(program, words, { encoding: "utf8" });
  if (!stdout?.startsWith("{")) throw new Error(`${program} gave no result: ${error?.message ?? stderr + stdout}`);
  return JSON.parse(stdout);
}

/** @param {Disk} disk @returns {Figures} */
function raftperf({ wrapper, seconds }) {
  const result = jsonOf([...wrapper, resolve(positionals[0]), "machine", "--dir", directory, "--measure", `${seconds}s`, "--json"]);
  return { p50: result.p50_us / 1e3, p99: result.p99_us / 1e3 };
}

/** @param {Disk} disk @returns {Figures} */
function fio({ wrapper, seconds }) {
  const job = `--name=log --rw=write --ioengine=sync --fdatasync=1 --size=22m --bs=2300 --runtime=${seconds} --unlink=1`;
  const result = jsonOf([...wrapper, "fio", ...job.split(" "), `--directory=${directory}`, "--output-format=json"]);
  const { percentile } = result.jobs[0].sync.lat_ns;
  return { p50: percentile["50.000000"] / 1e6, p99: percentile["99.000000"] / 1e6 };
}

/** @param {number[]} numbers @returns {number} */
function median(numbers) {
  const sorted = [...numbers].sort((a, b) => a - b);
  return (sorted[(sorted.length - 1) >> 1] + sorted[sorted.length >> 1]) / 2;
}

const rows = DISKS.flatMap((disk) => {
  /** @type {Figures[][]} Of raftperf, and of fio. */
  const sides = [[], []];
  for (let pair = 0; pair < pairs; ++pair) {
    for (const side of pair % 2 ? [1, 0] : [0, 1]) sides[side].push([raftperf, fio][side](disk));
    console.error(disk.name, JSON.stringify({ raftperf: sides[0][pair], fio: sides[1][pair] }));
  }
  return /** @type {const} */ (["p50", "p99"]).map((figure) => {
    const [own, other] = sides.map((runs) => runs.map((run) => run[figure]));
    const ratios = own.map((each, i) => each / other[i]);
    const ratio = median(ratios);
    return [
      `${disk.name}, ${figure}`,
      text(median(own)),
      text(median(other)),
      goal(ratio.toFixed(2), Math.abs(ratio - 1) <= DIFFERENCE_MAX),
      `${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)}`,
    ];
  });
});
printTable([`medians of ${pairs} pairs`, "raftperf, ms", "fio, ms", "ratio", "range of the ratios"], rows);
