// SPDX-License-Identifier: Apache-2.0
//
// Checks that `make build SOURCE=DIR` and `raftperf ab` find a slower branch, and only that. It makes three checkouts
// of hashicorp/raft from Go's module cache: the original, an unchanged copy, and one whose leader waits 1 ms before it
// appends entries. Prints Markdown, and exits 1 if a goal is missed. It takes about 6 minutes on an idle machine, and
// measures only what is missing in BUILD/bench-branch. --quick only tries the procedure.
//   node bench/branch.mjs BUILD [--quick]      (from the repository's root)
import { execFileSync, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import fs from "node:fs";
import path from "node:path";
import process from "node:process";
import { parseArgs } from "node:util";
import { goal, printTable, text } from "./markdown.mjs";

/** @typedef {{name: string, commit: string, program: string}} Build */
/** @typedef {{label: string, repeats: number, achieved_per_s: number, p50_us: number}} Value */

const SYSTEM = "hashicorp-raft";
const MODULE = "github.com/hashicorp/raft";
const COMMIT_PATH = "func (r *Raft) dispatchLogs(applyLogs []*logFuture) {\n";
const DELAY = "\ttime.Sleep(time.Millisecond)\n";
// The same checkout gets the same commit every time, so that an interrupted comparison goes on.
const GIT_ENV = {
  PATH: process.env.PATH, GIT_CONFIG_GLOBAL: "/dev/null", GIT_AUTHOR_DATE: "@0 +0000", GIT_COMMITTER_DATE: "@0 +0000",
};

const { values, positionals } = parseArgs({ options: { quick: { type: "boolean" } }, allowPositionals: true });
const [build = "build"] = positionals;
const raftperf = `${build}/raftperf`;
const home = path.resolve(build, "bench-branch");

/** @param {string} [source] Without it, the released library. @returns {void} */
function make(source = "") {
  execFileSync("make", ["--no-print-directory", "build", `BUILD=${build}`, `SYSTEMS=${SYSTEM}`, `SOURCE=${source}`],
    { stdio: ["ignore", 2, 2] });
}

/** @returns {string} The directory of the version that the server requires. */
function releasedLibrary() {
  const env = { ...process.env, PATH: `${path.resolve(build)}/conda/bin:${process.env.PATH}` };
  const command = ["-C", `systems/${SYSTEM}/server`, "mod", "download", "-json", MODULE];
  return JSON.parse(execFileSync("tools/go", command, { encoding: "utf8", env })).Dir;
}

/** @param {string} library @param {string} name @param {string} addition To the commit path. @returns {Build} */
function buildCheckout(library, name, addition) {
  const cwd = `${home}/${name}`;
  fs.rmSync(cwd, { recursive: true, force: true });
  fs.mkdirSync(cwd, { recursive: true });
  execFileSync("cp", ["-R", "--no-preserve=mode", `${library}/.`, cwd]); // The cache is read-only.
  const code = fs.readFileSync(`${cwd}/raft.go`, "utf8");
  if (!code.includes(COMMIT_PATH)) throw new Error(`${library}/raft.go has no dispatchLogs; choose another place for the delay`);
  fs.writeFileSync(`${cwd}/raft.go`, code.replace(COMMIT_PATH, COMMIT_PATH + addition));
  /** @type {(...args: string[]) => string} */
  const git = (...args) => execFileSync("git", args, { cwd, env: GIT_ENV, encoding: "utf8" }).trim();
  git("init", "--quiet");
  git("add", "--all");
  git("-c", "user.name=raftperf", "-c", "user.email=raftperf@localhost", "commit", "--quiet", "--message", name);
  make(cwd);
  const commit = git("rev-parse", "--short", "HEAD");
  return { name, commit, program: `${build}/branches/${SYSTEM}-${commit}` };
}

/** @param {Build} original @param {Build} branch @param {boolean} isSlower @returns {string[]} A row of the table. */
function compare(original, branch, isSlower) {
  // Results belong to the programs that gave them.
  const hash = createHash("sha256");
  [raftperf, original.program, branch.program].forEach((file) => hash.update(fs.readFileSync(file)));
  const out = `${home}/results/${branch.name}${values.quick ? "-quick" : ""}-${hash.digest("hex").slice(0, 8)}`;
  const brief = values.quick ? ["--repeats", "3", "--warmup", "300ms", "--measure", "1s", "--threads", "4"] : [];
  const { status } = spawnSync(raftperf, ["ab", SYSTEM, original.program, branch.program, ...brief, "--out", out],
    { stdio: ["ignore", 2, 2] });
  if (status === null || status === 130) process.exit(130);
  const { stdout } = spawnSync(raftperf, ["analyze", out, "--json"], { encoding: "utf8", maxBuffer: 1 << 28 });
  /** @type {{winner: ?string, values: Value[]} | undefined} */
  const setting = stdout ? JSON.parse(stdout).answer.settings[0] : undefined;
  const [before, after] = [original, branch].map(({ program }) => setting?.values.find(({ label }) => label === program));
  if (!setting || !before || !after) throw new Error(`raftperf ab ended with status ${status} and left no comparison in ${out}`);

  const verdict = Math.min(before.repeats, after.repeats) < 2 ? "too few valid runs"
    : !setting.winner ? "tie" : setting.winner === before.label ? "worse" : "better";
  const rows = fs.readFileSync(`${out}/sweep.csv`, "utf8");
  const isNamed = [original, branch].every(({ commit }) => rows.includes(`(commit ${commit})`));
  return [
    branch.name, goal(isNamed ? branch.commit : "missing", isNamed),
    `${text(before.achieved_per_s)}; ${text(after.achieved_per_s)}`, `${text(before.p50_us / 1e3)}; ${text(after.p50_us / 1e3)}`,
    goal(verdict, isSlower ? verdict === "worse" : ["tie", "better"].includes(verdict)), isSlower ? "worse" : "not worse",
  ];
}

make();
const library = releasedLibrary();
/** @type {Build[]} */
let builds;
try {
  builds = [buildCheckout(library, "original", ""), buildCheckout(library, "unchanged", ""), buildCheckout(library, "delayed", DELAY)];
} finally {
  make();
}
const [original, unchanged, delayed] = builds;
printTable([`branch of ${SYSTEM}`, "commit in the records", "ok/s: original; branch", "p50, ms", "reported as", "goal"],
  [compare(original, unchanged, false), compare(original, delayed, true)]);
