// SPDX-License-Identifier: Apache-2.0
//
// Keeps measurements in docs/results/MACHINE/PART[-N]/: the files of raftperf, and origin.json with what they do not say.
import fs from "node:fs";
import path from "node:path";

/**
 * @typedef {{cpu: string, cores: number, virtual: boolean, note?: string}} Hardware
 * @typedef {{raftperf: string, commit: string | null, date: string, os: string, method: string, env?: Record<string, string>, notes?: string[]}} Origin
 * @typedef {Origin & {machine: Hardware, versions: Record<string, string>, searches?: any[]}} OriginFile
 *   `searches` are the JSON results of `chaos --random`, which has no table of runs.
 * @typedef {OriginFile & {part: string, folder: string, explained?: any}} Measurement `explained` is the JSON result of `explain`.
 * @typedef {Origin & {version?: string | null, withheld?: string, shown_because?: string, figures: object}} EarlierSection
 * @typedef {{system: string, machine: Hardware, not_measured?: string, sections: Record<string, EarlierSection>}} EarlierFile
 *   MACHINE/SYSTEM.json, which releases 0.3 and 0.4 wrote.
 * @typedef {{name: string, hardware: string, measurements: Measurement[], earlier: EarlierFile[]}} Machine
 */

const ORIGIN = { raftperf: String, date: String, os: String, method: String };
const KEPT = ["sweep.csv", "figures.json", "explain.json", "explain.txt", "study.md", "study-charts"];

/** @param {any} value @param {Record<string, {name: string}>} types @param {string} [prefix] @returns {void} */
function expectFields(value, types, prefix = "") {
  for (const [key, type] of Object.entries(types)) {
    if (value?.[key]?.constructor !== type) {
      throw new Error(`${prefix}${key} is ${JSON.stringify(value?.[key])?.slice(0, 40) ?? "missing"}; expected type ${type.name.toLowerCase()}`);
    }
  }
}

/** @param {string} file @param {(data: any) => void} check @returns {any} */
function readJson(file, check) {
  try {
    const data = JSON.parse(fs.readFileSync(file, "utf8").replace(/^\ufeff/, ""));
    check(data);
    return data;
  } catch (error) {
    const problem = /** @type {Error} */ (error).message.replace(/\s+/g, " ");
    throw new Error(`${file}: ${error instanceof SyntaxError ? `not JSON (${problem}); correct or remove it` : problem}`,
      { cause: error });
  }
}

/** @param {any} data @returns {void} */
const checkMachine = (data) => expectFields(data?.machine, { cpu: String, cores: Number }, "machine.");

/** @param {any} data @returns {void} */
function checkOrigin(data) {
  checkMachine(data);
  expectFields(data, { ...ORIGIN, versions: Object });
}

/** @param {any} data @returns {void} */
function checkExplained(data) {
  expectFields(data, { systems: Array, rate_per_s: Number, conclusion: Object });
  for (const [i, each] of data.systems.entries()) expectFields(each, { title: String, idle: Object, loaded: Object, p50_ms: Object }, `systems[${i}].`);
}

/** @param {EarlierFile} data @returns {void} */
function checkEarlier(data) {
  checkMachine(data);
  expectFields(data, { system: String, sections: Object });
  for (const [name, section] of Object.entries(data.sections)) {
    expectFields(section, { ...ORIGIN, figures: Array.isArray(section?.figures) ? Array : Object }, `sections.${name}.`);
  }
}

/** @param {string} folder @returns {string[]} The paths in it, without hidden ones. */
const entriesOf = (folder) =>
  (fs.existsSync(folder) ? fs.readdirSync(folder) : []).filter((name) => !name.startsWith(".")).sort().map((name) => path.join(folder, name));

/** @param {string} entry @returns {boolean} */
const isDirectory = (entry) => fs.statSync(entry).isDirectory();

/** @param {string} folder @returns {boolean} */
const isMeasurement = (folder) => ["sweep.csv", "origin.json"].some((name) => fs.existsSync(path.join(folder, name)));

/** @param {string} machine Its directory. @returns {Measurement[]} */
const measurementsIn = (machine) => entriesOf(machine).filter(isMeasurement).map((folder) => ({
  ...readJson(path.join(folder, "origin.json"), checkOrigin),
  explained: fs.existsSync(path.join(folder, "explain.json")) ? readJson(path.join(folder, "explain.json"), checkExplained) : undefined,
  part: path.basename(folder).replace(/-\d+$/, ""), folder,
}));

/** @param {Hardware} machine @returns {string} */
export const hardwareText = ({ cpu, cores, virtual }) => `${cores} ${virtual ? "virtual " : ""}cores of ${cpu}`;

/** @param {string} directory @returns {Machine[]} In alphabetical order. */
export const readAll = (directory) => entriesOf(directory).flatMap((folder) => {
  const name = path.basename(folder);
  if (name.endsWith(".json")) throw new Error(`${folder}: belongs to no machine; move it to ${directory}/MACHINE/${name}`);
  if (!isDirectory(folder)) return [];
  const measurements = measurementsIn(folder);
  const earlier = entriesOf(folder).filter((file) => file.endsWith(".json")).map((file) => readJson(file, checkEarlier));
  const [hardware, other] = new Set([...measurements, ...earlier].map((each) => hardwareText(each.machine)));
  if (other) throw new Error(`${folder}: has results of ${hardware} and of ${other}; give each machine its own directory`);
  return hardware ? [{ name, hardware, measurements, earlier }] : [];
});

/** An interruption leaves the old content or the new. @param {string} file @param {string} content @returns {void} */
export function replaceFile(file, content) {
  fs.mkdirSync(path.dirname(file), { recursive: true });
  fs.writeFileSync(`${file}.new`, content);
  fs.renameSync(`${file}.new`, file);
}

/**
 * Systems compare only within one measurement, so it replaces an earlier one only if it has all of that one's systems.
 * @param {string} machine Its directory. @param {string} part @param {string[]} outs The directories with the results of the command.
 * @param {OriginFile} origin @returns {void}
 */
export function save(machine, part, outs, origin) {
  const staged = path.join(machine, ".new");
  fs.rmSync(staged, { recursive: true, force: true });
  replaceFile(path.join(staged, "origin.json"), `${JSON.stringify(origin, null, 2)}\n`);
  for (const entry of outs.flatMap(entriesOf).filter((each) => KEPT.includes(path.basename(each)))) {
    fs.cpSync(entry, path.join(staged, path.basename(entry)), { recursive: true });
  }
  for (const old of measurementsIn(machine)) {
    if (old.part === part && Object.keys(old.versions).every((system) => system in origin.versions)) fs.rmSync(old.folder, { recursive: true });
  }
  let folder = path.join(machine, part);
  for (let i = 2; fs.existsSync(folder); i++) folder = path.join(machine, `${part}-${i}`);
  fs.renameSync(staged, folder);
}
