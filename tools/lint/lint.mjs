// SPDX-License-Identifier: Apache-2.0
//
// Lints the named files, or every file that exempt.txt does not list. With --changed, it leaves out
// the files that are as they were in the commit that last-release.txt names.
//   node tools/lint/lint.mjs [--build DIR] [--part all|servers|others] [--changed] [FILE...]   (from the repository's root)
import { execFile, execFileSync, spawnSync } from "node:child_process";
import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import { parseArgs } from "node:util";

import { checksFor, PARTS } from "./linters.mjs";

/** @typedef {import("./linters.mjs").Check} Check */

// A short-lived Maven would spend more time in the optimising compiler than that saves.
const env = { MAVEN_OPTS: "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC", ...process.env, GLIBC_TUNABLES: "glibc.malloc.hugetlb=1" };
const exempt = new Set(fs.readFileSync("tools/lint/exempt.txt", "utf8").split("\n"));
/** @type {string[]} Printed last, where the end of a CI log shows them. */
const findings = [];

/** @type {(command: string, ...args: string[]) => string[]} */
const gitFiles = (command, ...args) => execFileSync("git", [command, "-z", ...args], { encoding: "utf8" }).split("\0");

/** @returns {string[]} The tracked files that differ from the last release by more than their path; all, if this clone lacks that commit. */
function changedFiles() {
  const release = fs.readFileSync("tools/lint/last-release.txt", "utf8").trim();
  if (spawnSync("git", ["cat-file", "-e", `${release}^{commit}`]).status === 0) {
    return gitFiles("diff", "--name-only", "-M100%", "--diff-filter=r", release, "--");
  }
  console.log(`lint: this clone does not have the last release (${release}), so every file is checked`);
  return gitFiles("ls-files");
}

/** @param {boolean} onlyChanged @returns {string[]} */
function newFiles(onlyChanged) {
  return [...(onlyChanged ? changedFiles() : gitFiles("ls-files")), ...gitFiles("ls-files", "--others", "--exclude-standard")]
    .filter((file) => !exempt.has(file) && fs.statSync(file, { throwIfNoEntry: false })?.isFile());
}

/**
 * Whether a linter of whole packages failed only because of exempt files.
 * @param {Check} check
 * @param {string} output
 * @returns {boolean}
 */
function onlyExemptFindings(check, output) {
  const files = [...output.matchAll(/^([^\s:(]+)[:(]\d+/gm)].map((match) => path.join(check.cwd ?? ".", match[1]));
  return Boolean(check.readsExemptFiles) && files.length > 0 && files.every((file) => exempt.has(file));
}

/**
 * @param {Check} check
 * @returns {Promise<boolean>} whether it passed
 */
function run(check) {
  const [program, ...args] = check.command;
  const start = Date.now();
  return new Promise((resolve) => {
    execFile(program, args, { cwd: check.cwd, env, maxBuffer: 1 << 26 }, async (error, stdout, stderr) => {
      if (error && check.recheck) {
        const results = [];
        for (const part of check.recheck(stdout)) {
          results.push(await run(part));
        }
        return resolve(results.every(Boolean));
      }
      const ran = !error || typeof error.code === "number";
      const output = stdout + stderr;
      const passed = check.mustBeSilent
        ? !error && (!output || onlyExemptFindings(check, output))
        : !error || (ran && onlyExemptFindings(check, output));
      const title = `${check.name} (${Math.round((Date.now() - start) / 1000)} s)`;
      if (passed) {
        console.log(`ok     ${title}`);
      } else {
        findings.push(`FAILED ${title}\n${ran ? output : `cannot run ${program}: ${error.message}`}`);
      }
      resolve(passed);
    });
  });
}

const { values, positionals } = parseArgs({
  options: { build: { type: "string" }, part: { type: "string" }, changed: { type: "boolean" } }, allowPositionals: true,
});
try {
  const { build = "build", part = "all", changed = false } = values;
  if (!Object.hasOwn(PARTS, part)) {
    throw new Error(`--part ${part}: unknown part; use one of ${Object.keys(PARTS).join(", ")}`);
  }
  const files = positionals.length > 0 ? positionals.map((file) => path.relative(".", file)) : newFiles(changed);
  const queue = checksFor(files, path.resolve(build), part).values();
  const work = async () => {
    for (const check of queue) {
      if (!(await run(check))) {
        process.exitCode = 1;
      }
    }
  };
  await Promise.all(Array.from({ length: os.availableParallelism() }, work));
  findings.forEach((text) => console.log(text));
} catch (error) {
  console.error(`lint: ${error instanceof Error ? error.message : error}`);
  process.exitCode = 1;
}
