// SPDX-License-Identifier: Apache-2.0
//
// The time of a first `make build`, the build of `make bench`, against that of another commit. The two
// take turns, each time in a new checkout and without a compiler cache. Needs an idle machine.
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { parseArgs } from "node:util";
import { goal, printTable } from "./markdown.mjs";

/** @typedef {{wall: number, cpu: number}} Seconds */

const USAGE = `usage: node validation/build_time.mjs BASELINE [COMMIT] [--pairs N] [--build DIR]
  BASELINE, COMMIT  commits of this repository [COMMIT: HEAD]
  --pairs           pairs of builds; the order changes from one to the next [1]
  --build           where an interrupted run keeps its finished builds' times, to resume from [build]`;
const TICKS_PER_SECOND = 100;

const { values, positionals } = parseArgs({
  allowPositionals: true, options: { pairs: { type: "string" }, build: { type: "string" } },
});
const pairs = Number(values.pairs ?? 1);
if (positionals.length < 1 || positionals.length > 2 || !Number.isInteger(pairs) || pairs < 1) {
  console.error(USAGE);
  process.exit(2);
}
const commits = [positionals[0], positionals[1] ?? "HEAD"].map((name) => {
  const { status, stdout } = spawnSync("git", ["rev-parse", "--verify", "--short", `${name}^{commit}`], { encoding: "utf8" });
  if (status !== 0) {
    console.error(`${name} is no commit of this repository`);
    process.exit(2);
  }
  return stdout.trim();
});

/** @returns {Seconds} The CPU time is that of the children that have ended. */
function clocks() {
  const [user, kernel] = readFileSync("/proc/self/stat", "utf8").replace(/.*\) /, "").split(" ").slice(13).map(Number);
  return { wall: process.uptime(), cpu: (user + kernel) / TICKS_PER_SECOND };
}

/** Installing packages is not timed. @param {string} commit @returns {Seconds} */
function build(commit) {
  const directory = mkdtempSync(join(tmpdir(), "raftperf-build-time-"));
  const env = { ...process.env, CCACHE_DISABLE: "1", GOCACHE: join(directory, "go-cache"), MAKEFLAGS: "" };
  /** @type {(program: string, ...args: string[]) => unknown} */
  const run = (program, ...args) => execFileSync(program, args, { cwd: directory, env, stdio: ["ignore", 2, 2] });
  try {
    run("git", "clone", "--quiet", "--no-checkout", process.cwd(), ".");
    run("git", "checkout", "--quiet", commit);
    run("make", "deps");
    const start = clocks();
    run("make", "build");
    const end = clocks();
    return { wall: end.wall - start.wall, cpu: end.cpu - start.cpu };
  } finally {
    rmSync(directory, { recursive: true });
  }
}

const folder = values.build ?? "build";
const progress = join(folder, `build-time-${commits.join("-")}.json`);
/** @type {Seconds[][]} Of each commit. */
const times = existsSync(progress) ? JSON.parse(readFileSync(progress, "utf8")) : [[], []];
if (times[0].length > 0) {
  console.error(`resuming from ${progress}; remove it to start again`);
}
mkdirSync(folder, { recursive: true });
process.on("SIGINT", () => {}); // Ctrl-C ends make, and then the checkout is removed.
for (let pair = 0; pair < pairs; pair++) {
  for (const side of (pair % 2 ? [1, 0] : [0, 1]).filter((each) => times[each].length === pair)) {
    console.error(`pair ${pair + 1} of ${pairs}: ${commits[side]}`);
    try {
      times[side].push(build(commits[side]));
    } catch (error) {
      console.error(`${error instanceof Error ? error.message : error}; the same command resumes`);
      process.exit(2);
    }
    writeFileSync(progress, JSON.stringify(times));
  }
}
rmSync(progress);

const means = times.map((side) => side.slice(0, pairs).reduce(
  (mean, { wall, cpu }) => ({ wall: mean.wall + wall / pairs, cpu: mean.cpu + cpu / pairs }), { wall: 0, cpu: 0 }));
const [wallRatio, cpuRatio] = [means[1].wall / means[0].wall, means[1].cpu / means[0].cpu];
printTable(["commit", "wall time, s", "CPU time, s"], [
  ...means.map(({ wall, cpu }, side) => [commits[side], wall.toFixed(0), cpu.toFixed(0)]),
  ["ratio", goal(wallRatio.toFixed(2), wallRatio <= 1), cpuRatio.toFixed(2)],
]);
