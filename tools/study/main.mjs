// SPDX-License-Identifier: Apache-2.0
//
// `make study`: measures each experiment with `raftperf sweep`, and writes them up with `raftperf report`.
//   node tools/study/main.mjs BUILD/raftperf [--topology NAME] [--systems LIST] [--out DIR] [--plan FILE] [--rate RATE]
import { spawnSync } from "node:child_process";
import fs from "node:fs";
import path from "node:path";
import process from "node:process";
import { parseArgs } from "node:util";
import { EXPERIMENTS, stepsOf } from "./steps.mjs";

/** @typedef {import("./steps.mjs").Study} Study @typedef {import("./steps.mjs").Step} Step */

const PRODUCTS = ["aeron", "braft", "openraft"];
const [USAGE, INTERRUPTED] = [2, 130];
const text = /** @type {const} */ ({ type: "string" });
const { values, positionals: [program] } = parseArgs({
  allowPositionals: true, options: { topology: text, systems: text, out: text, plan: text, rate: text } });

/** @param {string[]} words @returns {{ status: number | null, stdout: string, stderr: string }} */
const ask = (words) => spawnSync(program, words, { encoding: "utf8", maxBuffer: 1 << 26 });
/** @param {string[]} words @returns {number} */
const run = (words) => spawnSync(program, words, { stdio: "inherit" }).status ?? INTERRUPTED;
/** @param {Step} step @returns {string[]} */
const sweep = ({ plan, systems, flags, folder }) => ["sweep", plan, "--systems", systems.join(), ...flags, "--out", folder];

/** What a directory lacks, or why the study cannot go on there. @param {Study} study @param {string} out @returns {{ seconds: number, points: number, problem: string }} */
function remaining(study, out) {
  const left = { seconds: 0, points: 0, problem: "" };
  for (const step of stepsOf(study, out)) {
    const dry = ask([...sweep(step), "--dry-run", "--json"]);
    if (dry.status !== 0) return { ...left, problem: dry.stderr };
    const { expected_s: seconds, to_do: points } = JSON.parse(dry.stdout);
    left.seconds += seconds;
    left.points += points.length;
  }
  return left;
}

/** The newest study if it is unfinished and of the same set-up, or else a new directory. @param {Study} study @returns {string} */
function defaultDirectory(study) {
  const numbers = (fs.existsSync("results") ? fs.readdirSync("results") : [])
    .map((name) => /^study(?:-(\d+))?$/.exec(name)).flatMap((match) => (match ? [Number(match[1] ?? 1)] : []));
  const newest = Math.max(0, ...numbers);
  /** @param {number} number @returns {string} */
  const named = (number) => (number === 1 ? "results/study" : `results/study-${number}`);
  const left = newest > 0 ? remaining(study, named(newest)) : undefined;
  return named(left && !left.problem && left.points > 0 ? newest : newest + 1);
}

/** A report names the systems of this file as not measured. @param {string} out @param {string[]} missing @returns {void} */
function noteMissing(out, missing) {
  const file = path.join(out, EXPERIMENTS[0], "unmeasured.json");
  fs.rmSync(file, { force: true });
  if (missing.length === 0) return;
  fs.mkdirSync(path.dirname(file), { recursive: true });
  fs.writeFileSync(file, JSON.stringify(Object.fromEntries(missing.map((name) => [name, "left out, because it is not built"]))));
}

/** @returns {number} */
function main() {
  /** @type {{ name: string, built: boolean }[]} */
  const known = JSON.parse(ask(["systems", "--json"]).stdout);
  const missing = values.systems ? [] : PRODUCTS.filter((name) => !known.some((each) => each.name === name && each.built));
  const systems = values.systems?.split(/[, ]+/) ?? PRODUCTS.filter((name) => !missing.includes(name));
  for (const name of missing) console.log(`${name} is left out, because it is not built: see systems/${name}/README.md`);
  if (systems.length === 0) return USAGE;
  const plan = values.plan ?? (values.topology ? "sweep/original.toml" : "sweep/original-local.toml");
  const study = { plan, systems, topology: values.topology, rate: values.rate };
  const out = values.out ?? defaultDirectory(study);
  const left = remaining(study, out);
  if (left.problem) {
    process.stderr.write(left.problem);
    return USAGE;
  }
  console.log(`${out}: at least ${left.points} points to measure, in ${Math.ceil(left.seconds / 60)} min or more`);
  if (values.topology !== "single_az") noteMissing(out, missing);
  process.on("SIGINT", () => {}); // The sweep gets it too, and must be the first to end.
  let status = 0;
  for (const step of stepsOf(study, out)) {
    console.log(`\n== ${step.folder}`);
    const ended = run(sweep(step));
    if (ended === INTERRUPTED) return ended;
    status ||= ended;
  }
  const folders = EXPERIMENTS.map((name) => path.join(out, name)).filter((folder) => fs.existsSync(folder));
  console.log();
  const written = run(["report", "--markdown", ...folders, "sweep/published", "-o", path.join(out, "study.md")]);
  if (status !== 0) console.log("Not every sweep ended with status 0; the same command measures what is missing.");
  return status || written;
}

process.exitCode = main();
