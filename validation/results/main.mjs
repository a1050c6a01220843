// SPDX-License-Identifier: Apache-2.0
//
// `make results`: measures sections into this machine's directory of docs/results/, and generates docs/RESULTS.md.
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import fs from "node:fs";
import path from "node:path";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { shippedName } from "../descriptions.mjs";
import { generate } from "./page.mjs";
import { SECTIONS } from "./sections.mjs";
import { measureSection, thisMachine } from "./session.mjs";
import { hardwareText, readAll, replaceFile } from "./store.mjs";

const DOCS = fileURLToPath(new URL("../../docs", import.meta.url));

const USAGE = `usage: node validation/results/main.mjs [RAFTPERF SYSTEM...] [OPTIONS]
Without RAFTPERF it only generates the page, with $RAFTPERF or else build/raftperf.
A SYSTEM is the name of a shipped system, or a description that extends one.
  --sections A,B    ${Object.keys(SECTIONS).join(",")} [all]
  --machine NAME    directory of the results [from the CPU]
  --docs DIR        where the page and results/ are written [docs]
  --out DIR         where the records go [results]
  --port-base PORT  first port of the clusters
  --quick           only try the procedure; needs --docs`;

/** @param {string} program @param {string} docs @returns {void} */
function writePage(program, docs) {
  const file = path.join(docs, "RESULTS.md");
  const page = fs.readFileSync(fs.existsSync(file) ? file : path.join(DOCS, "RESULTS.md"), "utf8");
  for (const [name, content] of generate(program, file, page, readAll(path.join(docs, "results")))) replaceFile(name, content);
}

/** @param {string} program @param {string[]} systems @returns {Map<string, string[]>} Their durability classes. */
function classesOf(program, systems) {
  if (!fs.existsSync(program)) throw new Error(`${program} is not there; build it with: make build`);
  /** @type {{name: string, built: boolean, remedy: string, durability: string[]}[]} */
  const known = JSON.parse(execFileSync(program, ["systems", "--json"], { encoding: "utf8" }));
  return new Map(systems.map((name) => {
    const system = known.find((each) => each.name === shippedName(name));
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
  const stored = readAll(path.join(docs, "results")).find((each) => each.name === name)?.hardware;
  if (stored && stored !== hardwareText(machine)) {
    throw new Error(`machine '${name}' has ${stored}, but this one has ${hardwareText(machine)}; choose another name: MACHINE=NAME`);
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
  if (!program) return void writePage(process.env.RAFTPERF ?? path.join(DOCS, "../build/raftperf"), docs);
  const sections = values.sections?.split(",") ?? Object.keys(SECTIONS);
  const unknown = sections.find((name) => !Object.hasOwn(SECTIONS, name));
  if (unknown !== undefined) throw new Error(`section '${unknown}' is not known; allowed: ${Object.keys(SECTIONS).join(", ")}`);
  if (systems.length === 0 && sections.some((name) => SECTIONS[name].log)) throw new Error("no system is named; add one, such as libraft");
  if (values.quick && path.resolve(docs) === DOCS) throw new Error("the figures of --quick are not for the manual; add --docs DIR");
  const classes = classesOf(program, systems);
  const folder = machineFolder(docs, values.machine);
  writePage(program, docs);

  // Only the same request to the same build continues an interrupted one.
  const request = JSON.stringify([[...systems].sort(), [...sections].sort(), path.resolve(folder), values.quick]);
  const id = createHash("sha256").update(fs.readFileSync(program)).update(request).digest("hex").slice(0, 8);
  const directory = path.join(values.out ?? "results", `unfinished-${id}`);
  console.error(fs.existsSync(directory) ? `resuming ${directory}; remove it to start over`
    : `records go to ${directory}; after an interruption, the same command resumes`);
  const settings = { program: path.resolve(program), directory, folder, quick: Boolean(values.quick),
    options: values["port-base"] ? ["--port-base", values["port-base"]] : [] };
  return async () => {
    fs.mkdirSync(directory, { recursive: true });
    /** @type {string[]} */
    const problems = [];
    for (const [name, { log }] of Object.entries(SECTIONS).filter(([each]) => sections.includes(each))) {
      const able = [...classes].filter(([, offered]) => !log || offered.includes(log)).map(([system]) => system);
      if (able.length < classes.size) console.error(`${name}: systems without the durability class ${log} are left out`);
      if (able.length > 0 || !log) problems.push(...await measureSection(settings, name, able));
      writePage(program, docs);
    }
    const records = fs.mkdtempSync(path.join(path.dirname(directory), "measured-"));
    fs.renameSync(directory, records);
    console.error(`figures: ${folder} and ${path.join(docs, "RESULTS.md")}; records: ${records}`);
    for (const problem of problems) console.error(`FAILED: ${problem}`);
    process.exitCode = problems.length > 0 ? 1 : 0;
  };
}

try {
  await prepare()?.();
} catch (error) {
  console.error(/** @type {Error} */ (error).message);
  process.exit(2);
}
