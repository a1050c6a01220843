// SPDX-License-Identifier: Apache-2.0
//
// Runs of the Raft libraries under the rules of a fair comparison, for the benchmarks that examine our servers.
import { execFileSync, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import fs from "node:fs";
import path from "node:path";
import process from "node:process";
import { parseArgs } from "node:util";

/** @typedef {{default: string, tmpfs_default?: string, unit: string}} Knob */
/**
 * @typedef {object} Library As `raftperf systems --json` has it.
 * @property {string} name
 * @property {boolean} library
 * @property {boolean} built
 * @property {string} remedy
 * @property {string} executable
 * @property {Record<string, Knob>} knobs
 * @property {Record<string, unknown>} limitations
 */

/** Enough to saturate each library, and fewer than a quarter of any limit on requests in flight. */
export const SATURATED = ["--threads", "4000"];
/**
 * With three nodes on a small machine, a JVM's optimising compiler needs minutes, during which runs differ by a factor of
 * three. The first compiler alone is steady after these warm-ups.
 */
const JVM_WARMUP = new Map([["aeron", "2s"], ["sofajraft", "3s"], ["ratis", "5s"]]);

/** @param {string} message @returns {never} */
function refuse(message) {
  console.error(message);
  process.exit(2);
}

/** @returns {{program: string, libraries: Library[], quick: boolean, durability: string, deployment?: string, profile: string, baseline?: string}} From the command line. */
export function commandLine() {
  const { values, positionals: [program, ...names] } = parseArgs({
    options: {
      quick: { type: "boolean" }, durability: { type: "string" }, deployment: { type: "string" }, profile: { type: "string" }, baseline: { type: "string" },
    },
    allowPositionals: true,
  });
  if (names.length === 0) refuse(`usage: node ${process.argv[1]} PROGRAM SYSTEM... [--durability CLASS] [--deployment NAME] [--profile NAME] [--baseline PROGRAM] [--quick]`);
  /** @type {Library[]} */
  const all = JSON.parse(execFileSync(program, ["systems", "--json"], { encoding: "utf8" }));
  const known = all.filter((each) => each.library);
  const libraries = names.map((name) => {
    const found = known.find((each) => each.name === name)
      ?? refuse(`${name} is not a library; choose from ${known.map((each) => each.name).join(", ")}`);
    return found.built ? found : refuse(`${name}: ${found.remedy}`);
  });
  const { quick = false, durability = "memory", deployment, profile = "uniform", baseline } = values;
  return { program, libraries, quick, durability, deployment, profile, baseline };
}

/**
 * Where a benchmark keeps its runs. They belong to the server, the defaults and the method that gave them.
 * @param {ReturnType<typeof commandLine>} settings @param {string} benchmark @param {Library} library @returns {string}
 */
export function directoryOf({ program, quick, durability, deployment, profile }, benchmark, library) {
  const hash = createHash("sha256").update(fs.readFileSync(library.executable))
    .update(JSON.stringify([library.knobs, SATURATED, JVM_WARMUP.get(library.name), profile]));
  const name = `${library.name}-${durability}${deployment ? `-${deployment}` : ""}${quick ? "-quick" : ""}-${hash.digest("hex").slice(0, 8)}`;
  return path.join(path.dirname(program), benchmark, name);
}

/**
 * @param {ReturnType<typeof commandLine>} settings @param {Library} library @param {string[]} options
 * @param {string} out Is replaced.
 * @returns {{record: any} | {problem: string}} A problem is a value that was refused, or a cluster that did not start.
 */
export function run({ program, quick, durability, deployment, profile }, library, options, out) {
  fs.rmSync(out, { recursive: true, force: true });
  const warmup = JVM_WARMUP.get(library.name);
  const times = quick ? ["--warmup", "200ms", "--measure", "300ms"] : ["--warmup", warmup ?? "1s", "--measure", "3s"];
  const compiler = warmup ? ["--server-flags=-J-XX:TieredStopAtLevel=1"] : [];
  const { status, stderr } = spawnSync(program, [
    "run", library.name, "--profile", profile, "--durability", durability, ...times, ...compiler,
    ...(deployment ? ["--deployment", deployment] : []), "--timeout", "30s", ...options, "--out", out,
  ], { encoding: "utf8" });
  if (status === null || status === 130) process.exit(130);
  const file = path.join(out, "run.json");
  return fs.existsSync(file) ? { record: JSON.parse(fs.readFileSync(file, "utf8")) }
    : { problem: stderr.trim().split("\n").at(-1) ?? "" };
}
