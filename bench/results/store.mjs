// SPDX-License-Identifier: Apache-2.0
//
// Reads and writes the data files: a directory per machine, with a file per system.
import fs from "node:fs";
import path from "node:path";
import { checkDataFile, SECTION_ORDER } from "./format.mjs";

/** @typedef {import("./format.mjs").DataFile} DataFile */

/** @param {string} file @returns {DataFile} */
function readFile(file) {
  try {
    const data = JSON.parse(fs.readFileSync(file, "utf8").replace(/^\ufeff/, ""));
    checkDataFile(data, "");
    if (path.basename(file) !== `${data.system}.json`) throw new Error(`holds ${data.system}; name it ${data.system}.json`);
    return data;
  } catch (error) {
    const problem = /** @type {Error} */ (error).message.replace(/\s+/g, " ");
    throw new Error(`${file}: ${error instanceof SyntaxError ? `not JSON (${problem}); correct or remove it` : problem}`,
      { cause: error });
  }
}

/** @param {import("./format.mjs").Machine} machine @returns {string} */
export const hardware = ({ cpu, cores, virtual }) => `${cores} ${virtual ? "virtual " : ""}cores of ${cpu}`;

/** Checks every file. @param {string} directory @returns {Map<string, DataFile[]>} By machine, in alphabetical order. */
export function readAll(directory) {
  const machines = new Map();
  for (const name of fs.existsSync(directory) ? fs.readdirSync(directory).sort() : []) {
    const folder = path.join(directory, name);
    if (name.endsWith(".json")) throw new Error(`${folder}: belongs to no machine; move it to ${directory}/MACHINE/${name}`);
    if (!fs.statSync(folder).isDirectory()) continue;
    const files = fs.readdirSync(folder).filter((file) => file.endsWith(".json"))
      .map((file) => readFile(path.join(folder, file))).sort((a, b) => (a.system < b.system ? -1 : 1));
    const other = files.find((file) => hardware(file.machine) !== hardware(files[0].machine));
    if (other) {
      throw new Error(`${folder}: ${files[0].system}.json and ${other.system}.json describe different machines; ` +
        "give each machine its own directory");
    }
    if (files.length > 0) machines.set(name, files);
  }
  return machines;
}

/** JSON with short objects on one line, so that a diff shows a figure per line.
 * @param {any} value @param {string} indent @returns {string} */
function layOut(value, indent) {
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  const isList = Array.isArray(value);
  const [open, close] = isList ? "[]" : "{}";
  const inner = `${indent}  `;
  const parts = Object.entries(value).filter(([, each]) => each !== undefined)
    .map(([key, each]) => (isList ? "" : `${JSON.stringify(key)}: `) + layOut(each, inner));
  const flat = parts.join(", ");
  return flat.length <= 170 && !flat.includes("\n") ? open + flat + close
    : `${open}\n${parts.map((part) => inner + part).join(",\n")}\n${indent}${close}`;
}

/** An interruption leaves the old content or the new. @param {string} file @param {string} content @returns {void} */
export function replaceFile(file, content) {
  fs.mkdirSync(path.dirname(file), { recursive: true });
  fs.writeFileSync(`${file}.new`, content);
  fs.renameSync(`${file}.new`, file);
}

/** Replaces the sections that `update` has, and keeps the others. @param {string} folder @param {DataFile} update @returns {void} */
export function save(folder, update) {
  const file = path.join(folder, `${update.system}.json`);
  const old = fs.existsSync(file) ? readFile(file) : update;
  const sections = Object.fromEntries(SECTION_ORDER.map((name) => [name, update.sections[name] ?? old.sections[name]]));
  const data = { ...old, not_measured: undefined, sections };
  checkDataFile(data, "");
  replaceFile(file, `${layOut(data, "")}\n`);
}
