// SPDX-License-Identifier: Apache-2.0
//
// Builds of hashicorp/raft with an addition to its commit path, made as a maintainer would: with `make build SOURCE=DIR`.
import { execFileSync } from "node:child_process";
import fs from "node:fs";
import path from "node:path";
import process from "node:process";

/** @typedef {{name: string, commit: string, program: string}} Build */

export const SYSTEM = "hashicorp-raft";
const MODULE = "github.com/hashicorp/raft";
const COMMIT_PATH = "func (r *Raft) dispatchLogs(applyLogs []*logFuture) {\n";
// The same checkout gets the same commit every time, so that an interrupted comparison goes on.
const GIT_ENV = {
  PATH: process.env.PATH, GIT_CONFIG_GLOBAL: "/dev/null", GIT_AUTHOR_DATE: "@0 +0000", GIT_COMMITTER_DATE: "@0 +0000",
};

/** @param {string} build @param {string} [source] Without it, the released library. @returns {void} */
function make(build, source = "") {
  execFileSync("make", ["--no-print-directory", "build", `BUILD=${build}`, `SYSTEMS=${SYSTEM}`, `SOURCE=${source}`],
    { stdio: ["ignore", 2, 2] });
}

/** @param {string} build @returns {string} The directory of the version that the server requires. */
function releasedLibrary(build) {
  const env = { ...process.env, PATH: `${path.resolve(build)}/conda/bin:${process.env.PATH}` };
  const command = ["-C", `systems/${SYSTEM}/server`, "mod", "download", "-json", MODULE];
  return JSON.parse(execFileSync("tools/go", command, { encoding: "utf8", env })).Dir;
}

/** @param {string} library @param {string} cwd @param {string} addition @returns {string} Its commit. */
function checkOut(library, cwd, addition) {
  fs.rmSync(cwd, { recursive: true, force: true });
  fs.mkdirSync(cwd, { recursive: true });
  execFileSync("cp", ["-R", "--no-preserve=mode", `${library}/.`, cwd]); // The cache is read-only.
  const code = fs.readFileSync(`${cwd}/raft.go`, "utf8");
  if (!code.includes(COMMIT_PATH)) throw new Error(`${library}/raft.go has no dispatchLogs; choose another place for the addition`);
  const variables = addition && "\nvar (\n\taddedTime time.Time\n\taddedSum uint64\n\taddedOnce sync.Once\n\taddedWork atomic.Int64\n\taddedGarbage []*Log\n)\n";
  const imported = addition ? code.replace("import (\n", 'import (\n\t"sync"\n') : code;
  fs.writeFileSync(`${cwd}/raft.go`, imported.replace(COMMIT_PATH, COMMIT_PATH + addition) + variables);
  /** @type {(...args: string[]) => string} */
  const git = (...args) => execFileSync("git", args, { cwd, env: GIT_ENV, encoding: "utf8" }).trim();
  git("init", "--quiet");
  git("add", "--all");
  git("-c", "user.name=raftperf", "-c", "user.email=raftperf@localhost", "commit", "--quiet", "--message", path.basename(cwd));
  return git("rev-parse", "--short", "HEAD");
}

/**
 * Leaves the released library built.
 * @param {string} build @param {string} home For the checkouts.
 * @param {Record<string, string>} additions By name, Go statements that the leader runs before it appends `applyLogs`.
 *   They may use the variables that `checkOut` declares.
 * @returns {Build[]}
 */
export function buildCheckouts(build, home, additions) {
  make(build);
  const library = releasedLibrary(build);
  try {
    return Object.entries(additions).map(([name, addition]) => {
      const commit = checkOut(library, `${home}/${name}`, addition);
      make(build, `${home}/${name}`);
      return { name, commit, program: `${build}/branches/${SYSTEM}-${commit}` };
    });
  } finally {
    make(build);
  }
}
