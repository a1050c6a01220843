// SPDX-License-Identifier: Apache-2.0
//
// `make results`: measures sections of docs/RESULTS.md and docs/VALIDATION.md into this machine's data files, and generates their tables.
import { execFileSync, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import fs from "node:fs";
import path from "node:path";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { measureAccuracy, measureCapacity, measureRepeatability } from "./capacity.mjs";
import { measureChaos, measureHistory, measurePartitions, measureRoundTrips } from "./faults.mjs";
import { TOOL } from "./format.mjs";
import { charts, generate, PAGES } from "./page.mjs";
import { Session, thisMachine } from "./session.mjs";
import { hardware, readAll, replaceFile } from "./store.mjs";

/** @typedef {{log?: string, measure: (session: Session, systems: string[]) => Promise<void>}} Section */

const DOCS = fileURLToPath(new URL("../../docs", import.meta.url));

/** @param {(session: Session, system: string) => Promise<void>} measure @returns {Section["measure"]} */
const oneByOne = (measure) => async (session, systems) => {
  for (const system of systems) await measure(session, system);
};

/** @param {Session} session @returns {Promise<void>} */
async function measureVerdicts(session) {
  const options = session.choose("", "growing-queue --runs 1");
  const step = await session.step("verdicts", async () => {
    const { status, stdout } = spawnSync(process.execPath,
      [fileURLToPath(new URL("../verdicts.mjs", import.meta.url)), session.settings.program, ...options, "--json"],
      { encoding: "utf8", stdio: ["ignore", "pipe", 2] });
    return { status, read: () => JSON.parse(stdout) };
  });
  session.file(TOOL, "verdicts", { method: ["node bench/verdicts.mjs build/raftperf", ...options], steps: [step], figures: step.result });
}

/** @param {Session} session @returns {Promise<void>} */
async function printGeneratorCost(session) {
  const { status } = spawnSync(`${session.settings.program}-microbench`, ["cost"], { stdio: "inherit" });
  if (status !== 0) session.problems.push("raftperf-microbench cost failed");
}

/** @type {Record<string, Section>} In the order of measuring. One with `log` is per system, and needs that durability class. */
const SECTIONS = {
  memory: { log: "memory", measure: (session, systems) => measureCapacity(session, systems, "memory") },
  fsync: { log: "fsync", measure: (session, systems) => measureCapacity(session, systems, "fsync") },
  rtt: { log: "memory", measure: oneByOne(measureRoundTrips) },
  chaos: { log: "fsync", measure: oneByOne(measureChaos) },
  partitions: { log: "memory", measure: oneByOne(measurePartitions) },
  accuracy: { measure: measureAccuracy },
  verdicts: { measure: measureVerdicts },
  history: { measure: measureHistory },
  repeatability: { log: "memory", measure: measureRepeatability },
  generator: { measure: printGeneratorCost },
};

const USAGE = `usage: node bench/results/main.mjs [RAFTPERF SYSTEM...] [OPTIONS]
Without RAFTPERF it only generates the tables from the data files.
  --sections A,B    ${Object.keys(SECTIONS).join(",")} [all]
  --machine NAME    directory of the data files [from the CPU]
  --docs DIR        where the pages and results/ are written [docs]
  --out DIR         where the records go [results]
  --port-base PORT  first port of the clusters
  --quick           only try the procedure; needs --docs`;

/** @param {string} docs @returns {void} */
function writePage(docs) {
  const machines = readAll(path.join(docs, "results"));
  for (const name of Object.keys(PAGES)) {
    const file = path.join(docs, name);
    replaceFile(file, generate(name, fs.readFileSync(fs.existsSync(file) ? file : path.join(DOCS, name), "utf8"), machines));
  }
  for (const [file, chart] of charts(machines)) replaceFile(path.join(docs, file), chart);
}

/** @param {string} program @param {string[]} systems @returns {Map<string, string[]>} Their durability classes. */
function classesOf(program, systems) {
  if (!fs.existsSync(program)) throw new Error(`${program} is not there; build it with: make build`);
  /** @type {{name: string, built: boolean, remedy: string, durability: string[]}[]} */
  const known = JSON.parse(execFileSync(program, ["systems", "--json"], { encoding: "utf8" }));
  return new Map(systems.map((name) => {
    const system = known.find((each) => each.name === name);
    if (!system) throw new Error(`system '${name}' is not known; allowed: ${known.map((each) => each.name).join(", ")}`);
    if (!system.built) throw new Error(`${name}: ${system.remedy}`);
    return [name, system.durability];
  }));
}

/** @param {string} docs @param {string | undefined} chosen @returns {string} The directory of this machine's files. */
function machineFolder(docs, chosen) {
  const machine = thisMachine();
  const name = chosen ?? `${machine.cpu} ${machine.cores} cores`.toLowerCase().replace(/\((r|tm)\)/g, "").replace(/[^a-z0-9]+/g, "-");
  if (!/^[a-z0-9][a-z0-9._-]*$/.test(name)) throw new Error(`machine '${name}' is not a valid name; use lowercase letters, digits, ., - and _`);
  const stored = readAll(path.join(docs, "results")).get(name)?.[0].machine;
  if (stored && hardware(stored) !== hardware(machine)) {
    throw new Error(`machine '${name}' has ${hardware(stored)}, but this one has ${hardware(machine)}; choose another name: MACHINE=NAME`);
  }
  return path.join(docs, "results", name);
}

/** Checks the input before anything is measured. @returns {(() => Promise<void>) | undefined} */
function prepare() {
  const string = /** @type {const} */ ({ type: "string" });
  const { values, positionals: [program, ...systems] } = parseArgs({
    options: { sections: string, machine: string, docs: string, out: string, "port-base": string, quick: { type: "boolean" }, help: { type: "boolean" } },
    allowPositionals: true,
  });
  if (values.help) return void console.log(USAGE);
  const docs = values.docs ?? (path.relative(".", DOCS) || ".");
  if (!program) return void writePage(docs);
  const sections = values.sections?.split(",") ?? Object.keys(SECTIONS);
  const unknown = sections.find((name) => !Object.hasOwn(SECTIONS, name));
  if (unknown !== undefined) throw new Error(`section '${unknown}' is not known; allowed: ${Object.keys(SECTIONS).join(", ")}`);
  if (systems.length === 0 && sections.some((name) => SECTIONS[name].log)) throw new Error("no system is named; add one, such as libraft");
  if (values.quick && path.resolve(docs) === DOCS) throw new Error("the figures of --quick are not for the manual; add --docs DIR");
  const classes = classesOf(program, systems);
  const folder = machineFolder(docs, values.machine);
  writePage(docs);

  // Only the same request to the same build continues an interrupted one.
  const request = JSON.stringify([[...systems].sort(), [...sections].sort(), path.resolve(folder), values.quick]);
  const id = createHash("sha256").update(fs.readFileSync(program)).update(request).digest("hex").slice(0, 8);
  const directory = path.join(values.out ?? "results", `unfinished-${id}`);
  console.error(fs.existsSync(directory) ? `resuming ${directory}; remove it to start over`
    : `records go to ${directory}; after an interruption, the same command resumes`);
  const session = new Session({ program: path.resolve(program), directory, folder, machine: thisMachine(), quick: Boolean(values.quick),
    options: values["port-base"] ? ["--port-base", values["port-base"]] : [] });
  return async () => {
    for (const [name, { log, measure }] of Object.entries(SECTIONS).filter(([each]) => sections.includes(each))) {
      const able = [...classes].filter(([, offered]) => !log || offered.includes(log)).map(([system]) => system);
      if (able.length < classes.size) console.error(`${name}: systems without the durability class ${log} are left out`);
      if (able.length > 0 || !log) await measure(session, able);
      writePage(docs);
    }
    const records = fs.mkdtempSync(path.join(path.dirname(directory), "measured-"));
    fs.renameSync(directory, records);
    console.error(`figures: ${folder} and ${path.join(docs, "RESULTS.md")}; records: ${records}`);
    for (const problem of new Set(session.problems)) console.error(`FAILED: ${problem}`);
    process.exitCode = session.problems.length > 0 ? 1 : 0;
  };
}

let measure;
try {
  measure = prepare();
} catch (error) {
  console.error(/** @type {Error} */ (error).message);
  process.exit(2);
}
await measure?.();
