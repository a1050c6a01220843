// SPDX-License-Identifier: Apache-2.0
//
// Fills the generated parts of the pages, and draws their charts.
import process from "node:process";
import { isLibrary, SYSTEM_NAMES } from "../descriptions.mjs";
import { table, withPart } from "../markdown.mjs";
import { capacityTable, costTable, repeatabilityTable, rowsOf, targetOf } from "./capacity_tables.mjs";
import { capacityChart } from "./chart.mjs";
import { partitionTable, roundTripTable, scorecardTable } from "./fault_tables.mjs";
import { TOOL } from "./format.mjs";
import { hardware } from "./store.mjs";
import { accuracyTable, controlTable, historyTable, verdictTable } from "./tool_tables.mjs";

/** @typedef {import("./format.mjs").DataFile} DataFile */
/** @typedef {import("./format.mjs").Figures} Figures */
/**
 * @typedef {object} Part
 * @property {keyof Figures} section
 * @property {(files: DataFile[]) => string} draw
 * @property {(system: string) => boolean} [covers] Otherwise it covers all.
 * @property {string} [lead] Its heading and explanation, if the page has it only once it is measured.
 * @property {boolean} [charted]
 * @property {boolean} [brief] Its origin and what it leaves out are under an earlier part.
 */

/** @template {keyof Figures} S @param {S} section @param {(figures: Figures[S]) => string} draw @returns {Part} */
const ofTool = (section, draw) =>
  ({ section, covers: (system) => system === TOOL, draw: ([file]) => draw(/** @type {Figures[S]} */ (file.sections[section]?.figures)) });

/** @param {"memory" | "fsync"} log @param {boolean} libraries @returns {Part} */
const capacity = (log, libraries) =>
  ({ section: log, covers: (system) => isLibrary(system) === libraries, draw: (files) => capacityTable(rowsOf(files, log)) });

/** @type {Record<string, Record<string, Part>>} The parts of each page in docs/. */
export const PAGES = {
  "RESULTS.md": {
    libraries: { ...capacity("fsync", true), charted: true },
    services: capacity("fsync", false),
    cost: { section: "fsync", draw: (files) => costTable(rowsOf(files, "fsync")), brief: true },
    memory_libraries: { ...capacity("memory", true), lead: "## Libraries with logs in memory\n\nThe target is p99 up to 10 ms." },
    memory_services: { ...capacity("memory", false), lead: "## Complete services with logs in memory\n\nThe target is p99 up to 10 ms." },
    rtt: { section: "rtt", draw: roundTripTable, lead: "## Latency against round trip\n\n" +
      "Each cell is one run with [emulated distance](FAULTS.md#emulated-distance). † means that the leader was not beside the client." },
    chaos: { section: "chaos", draw: scorecardTable },
    partitions: { section: "partitions", draw: partitionTable },
  },
  "VALIDATION.md": {
    accuracy: { ...ofTool("accuracy", accuracyTable),
      lead: "## Accuracy\n\nEach row is one `bench` against `raftperf-stub --capacity`, whose limit is known." },
    repeatability: { section: "repeatability", draw: repeatabilityTable,
      lead: "## Repeatability\n\nFive runs of `bench` with logs in memory are compared with one longer `search`. The deviation is from the median." },
    control: { ...ofTool("control", controlTable), lead: "A server without Raft, measured in each round, shows how much the machine itself varies." },
    verdicts: { ...ofTool("verdicts", verdictTable), lead: "## Verdict error rates\n\n" +
      "The table counts the runs that were SUSPECT or INVALID, or had the [finding](FINDINGS.md) `changed`. The steady runs are of libraft,\n" +
      "etcd-raft and etcd with logs in memory, 3 s each at half of their closed-loop throughput. Every other case has a flaw that should be flagged." },
    history: { ...ofTool("history", historyTable), lead: "## Cost of the linearizability check\n\n" +
      "Runs with and without a history take turns, and the table has the median, lowest and highest ratio." },
  },
};

/** @param {Part} part @param {DataFile[]} files @returns {DataFile[]} */
const measured = (part, files) => files.filter((file) => file.sections[part.section] && (part.covers?.(file.system) ?? true));

/** Why a measured section is not published. @param {Part} part @param {DataFile} file @returns {string | undefined} */
function withheld({ section }, { sections }) {
  const figures = section === "memory" || section === "fsync" ? sections[section]?.figures : undefined;
  const isSuspect = figures && 2 * (figures.suspect ?? 0) > figures.runs && !sections[section]?.shown_because;
  return sections[section]?.withheld ?? (isSuspect ? `Its measurement was ${figures.doubt ?? "SUSPECT"}.` : undefined);
}

/** @param {Part} part @param {DataFile[]} files @returns {DataFile[]} */
const published = (part, files) => measured(part, files).filter((file) => !withheld(part, file));

/** The notes; who measured what, when and how; and what is left out. @param {Part} part @param {DataFile[]} all @returns {string[]} */
function remarks(part, all) {
  const files = measured(part, all);
  /** @param {DataFile[]} some @param {(origin: import("./format.mjs").Origin) => string[]} sentences @returns {string[]} */
  const grouped = (some, sentences) => {
    /** @type {Map<string, string[]>} */
    const systems = new Map();
    for (const { system, sections } of some) {
      const origin = sections[part.section];
      for (const sentence of origin ? sentences(origin) : []) systems.set(sentence, [...(systems.get(sentence) ?? []), system]);
    }
    return [...systems].map(([sentence, names]) => (names.length < some.length ? `${names.join(", ")}: ` : "") + sentence);
  };
  const absent = files[0].system === TOOL ? []
    : SYSTEM_NAMES.filter((name) => (part.covers?.(name) ?? true) && !files.some((file) => file.system === name));
  const reasons = absent.flatMap((name) => all.find((file) => file.system === name)?.not_measured ?? []);
  return [
    ...grouped(published(part, all), ({ shown_because: reason }) => (reason ? [`SUSPECT, and shown because ${reason}`] : [])),
    ...grouped(published(part, all), (origin) => origin.notes ?? []),
    ...files.filter((file) => withheld(part, file)).map((file) => `Not shown: ${file.system}. ${withheld(part, file)}`),
    ...(absent.length > 0 ? [[`Not measured: ${absent.join(", ")}.`, ...reasons].join(" ")] : []),
    ...grouped(files, ({ raftperf, commit, date, method }) => [`Measured by raftperf ${raftperf}${commit ? ` (${commit})` : ""} on ${date}: \`${method}\`.`])];
}

/** @param {string} machine @returns {string} From docs/. */
const chartFile = (machine) => `results/${machine}/libraries.svg`;

/** @param {Part} part @param {string} machine @param {DataFile[]} all @param {boolean} named @returns {string} */
function machinePart(part, machine, all, named) {
  const files = published(part, all);
  return [
    named ? `On \`${machine}\`:\n` : "",
    part.charted && files.length > 0 ? `![The confirmed rate and the edge of each library](${chartFile(machine)})\n` : "",
    files.length > 0 ? part.draw(files) : "",
    ...(part.brief ? [] : remarks(part, all).map((line) => `${line}\n`))].filter(Boolean).join("\n");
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
  let result = file === "RESULTS.md" ? withPart(file, page, "machines", machineTable(machines)) : page;
  for (const [name, part] of Object.entries(PAGES[file])) {
    const content = [...machines].filter(([, files]) => measured(part, files).length > 0)
      .map(([machine, files]) => machinePart(part, machine, files, machines.size > 1)).join("\n");
    result = withPart(file, result, name, part.lead ? content && `${part.lead}\n\n${content}` : content || "Not measured.\n");
  }
  return result;
}

/** @param {Map<string, DataFile[]>} machines @returns {[string, string][]} The path from docs/ and the content of each chart. */
export const charts = (machines) => [...machines].flatMap(([machine, files]) => {
  const rows = rowsOf(published(PAGES["RESULTS.md"].libraries, files), "fsync");
  const title = `Synced writes per second with ${rows[0] && targetOf(rows[0])}, on ${hardware(files[0].machine)}`;
  return rows.length > 0 ? [[chartFile(machine), capacityChart(rows, title)]] : [];
});

/** Prints the tables of a new measurement. @param {DataFile} file @returns {boolean} Whether it meets its limits. */
export function showNew(file) {
  const tables = Object.values(PAGES).flatMap((parts) => Object.values(parts)).filter((part) => measured(part, [file]).length > 0)
    .map((part) => part.draw([file])).join("\n");
  process.stdout.write(`${tables}\n`);
  return !tables.includes("**");
}
