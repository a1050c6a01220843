// SPDX-License-Identifier: Apache-2.0
//
// Part of `make reference`: writes the lists of systems in the manual. Its argument is the root of the pages.
import fs from "node:fs";
import path from "node:path";
import process from "node:process";
import { DESCRIPTIONS, isLibrary, SYSTEM_NAMES } from "./descriptions.mjs";
import { table, withPart } from "./markdown.mjs";

/** @type {Record<string, string>} */
const KINDS = { library: "library", consensus: "service", floor: "no-op baseline" };

/** @param {string[]} names @returns {string} */
const linked = (names) => names.map((name) => `[${name}](systems/${name}/README.md)`).join(",\n  ");

const LISTS = {
  "README.md": `- Libraries: ${linked(SYSTEM_NAMES.filter(isLibrary))}.\n` +
    `- Complete services: ${linked(SYSTEM_NAMES.filter((name) => !isLibrary(name)))}.\n`,
  "systems/README.md": table(["directory", "kind", "implementation"],
    DESCRIPTIONS.map(({ name, kind, title }) => [`[${name}](${name}/README.md)`, KINDS[kind], title]), Infinity),
};

for (const [name, list] of Object.entries(LISTS)) {
  const file = path.join(process.argv[2] ?? ".", name);
  fs.writeFileSync(file, withPart(name, fs.readFileSync(file, "utf8"), "systems", list));
}
