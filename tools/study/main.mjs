// SPDX-License-Identifier: Apache-2.0
//
// `make study`: measures each experiment with `raftperf sweep`, and writes them up.
//   node tools/study/main.mjs BUILD/raftperf [--topology NAME] [--systems LIST] [--out DIR] [--plan FILE] [--rate RATE]
import { spawnSync } from "node:child_process";
import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import process from "node:process";
import { parseArgs } from "node:util";
import { writeDocument } from "./document.mjs";
import { readPublished, readStudy } from "./results.mjs";
import { stepsOf } from "./steps.mjs";
import { NAMES } from "./text.mjs";

/** @typedef {import("./steps.mjs").Study} Study @typedef {import("./steps.mjs").Step} Step */

const PRODUCTS = Object.keys(NAMES);
const [USAGE, INTERRUPTED] = [2, 130];
const text = /** @type {const} */ ({ type: "string" });
const { values, positionals: [program] } = parseArgs({
  allowPositionals: true, options: { topology: text, systems: text, out: text, plan: text, rate: text } });

/** @param {string[]} words @returns {{ status: number | null, stdout: string, stderr: string }} */
const ask = (words) => spawnSync(program, words, { encoding: "utf8", maxBuffer: 1 << 26 });
/** @param {string[]} words @returns {number} */
const run = (words) => spawnSync(program, words, { stdio: "inherit" }).status ?? INTERRUPTED;

/**
 * The text of a step's plan. A resumed study keeps its loads, even if it measured an earlier step again.
 * @param {Study} study @param {Step} step @param {string} out @returns {string}
 */
function planOf(study, { folder, plan }, out) {
  const file = path.join(out, `${folder}.toml`);
  const title = `# Written by make study for ${JSON.stringify(study)}\n`;
  const stored = fs.existsSync(file) ? fs.readFileSync(file, "utf8") : "";
  /** @type {(text: string) => string | undefined} */
  const systemsOf = (text) => /^systems = .*/m.exec(text)?.[0];
  return stored.startsWith(title) && systemsOf(stored) === systemsOf(plan) ? stored : title + plan;
}

/** What a directory lacks, or why the study cannot go on there. @param {Study} study @param {string} out @returns {{ points: number, problem: string }} */
function remaining(study, out) {
  const scratch = fs.mkdtempSync(path.join(os.tmpdir(), "raftperf-study-"));
  const file = path.join(scratch, "plan.toml");
  const left = { points: 0, problem: "" };
  for (const step of stepsOf(study, () => readStudy(program, out))) {
    fs.writeFileSync(file, planOf(study, step, out));
    const dry = ask(["sweep", file, "--out", path.join(out, step.folder), "--dry-run", "--json"]);
    if (dry.status === 0) left.points += JSON.parse(dry.stdout).to_do.length;
    else left.problem ||= dry.stderr;
  }
  fs.rmSync(scratch, { recursive: true });
  return left;
}

/** The newest study if it is unfinished and of the same configuration, or else a new directory. @param {Study} study @returns {string} */
function defaultDirectory(study) {
  const numbers = (fs.existsSync("results") ? fs.readdirSync("results") : [])
    .map((name) => /^study(?:-(\d+))?$/.exec(name)).flatMap((match) => (match ? [Number(match[1] ?? 1)] : []));
  const newest = Math.max(0, ...numbers);
  /** @param {number} number @returns {string} */
  const named = (number) => (number === 1 ? "results/study" : `results/study-${number}`);
  const left = newest > 0 ? remaining(study, named(newest)) : undefined;
  return named(left && !left.problem && left.points > 0 ? newest : newest + 1);
}

/** @param {Study} study @param {string} out @returns {number} The first exit status that is not 0. */
function measure(study, out) {
  process.on("SIGINT", () => {}); // The sweep gets it too, and must be the first to end.
  let status = 0;
  for (const step of stepsOf(study, () => readStudy(program, out))) {
    const folder = path.join(out, step.folder);
    console.log(`\n== ${folder}`);
    const plan = planOf(study, step, out);
    fs.mkdirSync(path.dirname(folder), { recursive: true });
    fs.writeFileSync(`${folder}.toml`, plan);
    const ended = run(["sweep", `${folder}.toml`, "--out", folder]);
    if (ended === INTERRUPTED) return ended;
    status ||= ended;
  }
  return status;
}

/** @returns {Promise<number>} */
async function main() {
  /** @type {{ name: string, built: boolean }[]} */
  const known = JSON.parse(ask(["systems", "--json"]).stdout);
  const missing = values.systems ? [] : PRODUCTS.filter((name) => !known.some((each) => each.name === name && each.built));
  const systems = values.systems?.split(/[, ]+/) ?? PRODUCTS.filter((name) => !missing.includes(name));
  for (const name of missing) console.log(`${name} is left out, because it is not built: see systems/${name}/README.md`);
  if (systems.length === 0) return USAGE;
  const plan = values.plan ?? (values.topology ? "sweep/original.toml" : "sweep/original-local.toml");
  const study = { plan, scalesCurves: !values.plan && !values.topology, systems, topology: values.topology, rate: values.rate };
  const out = values.out ?? defaultDirectory(study);
  const left = remaining(study, out);
  if (left.problem) {
    process.stderr.write(left.problem);
    return USAGE;
  }
  if (study.topology === "single_az" && readStudy(program, out).curves.length === 0) {
    console.error(`${out} has no study of three zones to compare one zone with; run make study on multi_az first, or name that study with OUT=DIR`);
    return USAGE;
  }
  const status = measure(study, out);
  if (status === INTERRUPTED) return status;
  const summary = await writeDocument(program, readStudy(program, out), readPublished(program, "sweep/published"), out);
  console.log(`\n${summary}\n\n${path.join(out, "study.md")}`);
  if (status !== 0) console.log("Not every sweep ended with status 0; the same command measures what is missing.");
  return status;
}

process.exitCode = await main();
