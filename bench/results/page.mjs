// SPDX-License-Identifier: Apache-2.0
//
// Fills the generated parts of the pages, each of which lies between `<!-- generated: NAME -->` and `<!-- end -->`.
import process from "node:process";
import { table } from "../markdown.mjs";
import { capacityTable, costTable, limitTable, repeatabilityTable } from "./capacity_tables.mjs";
import { partitionTable, roundTripTable, scorecardTables } from "./fault_tables.mjs";
import { TOOL } from "./format.mjs";
import { hardware } from "./store.mjs";
import { accuracyTable, controlTable, historyTable, verdictTable } from "./tool_tables.mjs";

/** @typedef {import("./format.mjs").DataFile} DataFile */
/** @typedef {import("./format.mjs").Figures} Figures */
/** @typedef {{sections: (keyof Figures)[], draw: (files: DataFile[]) => string, brief?: boolean}} Part */

/** @template {keyof Figures} S @param {S} section @param {(figures: Figures[S]) => string} draw @returns {Part} */
const ofTool = (section, draw) =>
  ({ sections: [section], draw: ([file]) => draw(/** @type {Figures[S]} */ (file.sections[section]?.figures)) });

/** @type {Record<string, Part>} A brief part has its origin and notes under an earlier one. */
const PARTS = {
  capacity: { sections: ["memory", "fsync"], draw: capacityTable },
  limits: { sections: ["memory", "fsync"], draw: limitTable, brief: true },
  cost: { sections: ["memory", "fsync"], draw: costTable, brief: true },
  accuracy: ofTool("accuracy", accuracyTable),
  repeatability: { sections: ["repeatability"], draw: repeatabilityTable },
  control: ofTool("control", controlTable),
  verdicts: ofTool("verdicts", verdictTable),
  rtt: { sections: ["rtt"], draw: roundTripTable },
  chaos: { sections: ["chaos"], draw: scorecardTables },
  partitions: { sections: ["partitions"], draw: partitionTable },
  history: ofTool("history", historyTable),
};

/** @type {Record<string, string[]>} The parts of each page in docs/. */
export const PAGES = {
  "RESULTS.md": ["machines", "capacity", "limits", "cost", "rtt", "chaos", "partitions"],
  "VALIDATION.md": ["accuracy", "repeatability", "control", "verdicts", "history"],
};

/** @param {Part} part @param {DataFile[]} files @returns {DataFile[]} */
const having = (part, files) => files.filter((file) => part.sections.some((section) => file.sections[section]));

/** Who measured what, when and how; then the notes. @param {Part} part @param {DataFile[]} files @returns {string[]} */
function remarks(part, files) {
  /** @param {(origin: import("./format.mjs").Origin) => string[]} sentences @returns {string[]} */
  const grouped = (sentences) => part.sections.flatMap((section) => {
    /** @type {Map<string, string[]>} */
    const systems = new Map();
    for (const { system, sections } of files) {
      const origin = sections[section];
      for (const sentence of origin ? sentences(origin) : []) systems.set(sentence, [...(systems.get(sentence) ?? []), system]);
    }
    const log = part.sections.length > 1 ? ` (${section})` : "";
    return [...systems].map(([sentence, names]) => (names.length < files.length ? `${names.join(", ")}${log}: ` : "") + sentence);
  });
  return [
    ...grouped(({ raftperf, commit, date, method }) => [`Measured by raftperf ${raftperf}${commit ? ` (${commit})` : ""} on ${date}: \`${method}\`.`]),
    ...grouped((origin) => origin.notes ?? [])];
}

/** @param {Part} part @param {string} machine @param {DataFile[]} all @param {boolean} named @returns {string} */
function machinePart(part, machine, all, named) {
  const files = having(part, all);
  const absent = all.filter((file) => file.system !== TOOL && !files.includes(file)).map((file) => file.system);
  const lines = part.brief ? []
    : [...remarks(part, files), ...(files[0].system !== TOOL && absent.length > 0 ? [`Not measured: ${absent.join(", ")}.`] : [])];
  return [named ? `On \`${machine}\`:\n` : "", part.draw(files), lines.map((line) => `- ${line}\n`).join("")].filter(Boolean).join("\n");
}

/** @param {Map<string, DataFile[]>} machines @returns {string} */
function machineTable(machines) {
  /** @param {(string | undefined)[]} values */
  const distinct = (values) => [...new Set(values.filter(Boolean))];
  return table(["machine", "hardware", "operating system", "notes"], [...machines].map(([name, files]) => [
    `\`${name}\``, hardware(files[0].machine),
    distinct(files.flatMap((file) => Object.values(file.sections).map((section) => section.os))).join("; "),
    distinct(files.map((file) => file.machine.note)).join(" ").replaceAll("|", "\\|")]), Infinity);
}

/** @param {string} file @param {string} page @param {Map<string, DataFile[]>} machines @returns {string} The page with current tables. */
export function generate(file, page, machines) {
  let result = page;
  for (const name of PAGES[file]) {
    const marker = `<!-- generated: ${name} -->`;
    const begin = result.indexOf(marker) + marker.length;
    const end = result.indexOf("<!-- ", begin);
    if (begin < marker.length || !result.startsWith("<!-- end -->", end)) {
      throw new Error(`${file} has no place for the table '${name}'; restore the lines ${marker} and <!-- end -->`);
    }
    const content = name === "machines" ? machineTable(machines)
      : [...machines].filter(([, files]) => having(PARTS[name], files).length > 0)
        .map(([machine, files]) => machinePart(PARTS[name], machine, files, machines.size > 1)).join("\n");
    result = `${result.slice(0, begin)}\n\n${content || "Not measured.\n"}\n${result.slice(end)}`;
  }
  return result;
}

/** Prints the tables of a new measurement. @param {DataFile} file @returns {boolean} Whether it meets its limits. */
export function showNew(file) {
  const tables = Object.values(PARTS).filter((part) => having(part, [file]).length > 0).map((part) => part.draw([file])).join("\n");
  process.stdout.write(`${tables}\n`);
  return !tables.includes("**");
}
