// SPDX-License-Identifier: Apache-2.0
//
// What the manual says about the shipped systems, read from their descriptions. It needs no build.
import fs from "node:fs";
import { fileURLToPath } from "node:url";

/** @typedef {{name: string, title: string, kind: string, upstream: string}} Description */

const SYSTEMS = fileURLToPath(new URL("../systems/", import.meta.url));

/** @param {string} name @returns {Description} */
function describe(name) {
  const [top] = fs.readFileSync(`${SYSTEMS}${name}/system.toml`, "utf8").split(/^\[/m);
  /** @param {string} key */
  const value = (key) => new RegExp(`^${key} = "(.*?)"`, "m").exec(top)?.[1];
  return { name, title: value("title") ?? name, kind: value("kind") ?? "consensus", upstream: value("upstream") ?? name };
}

/** @type {Description[]} In alphabetical order. */
export const DESCRIPTIONS = fs.readdirSync(SYSTEMS).filter((name) => fs.existsSync(`${SYSTEMS}${name}/system.toml`)).sort().map(describe);

/** @param {string} system A name, or the file of a description. @returns {string} The shipped system that it is or extends. */
export const shippedName = (system) =>
  (system.endsWith(".toml") && fs.existsSync(system) && /^extends = ["'](.*?)["']/m.exec(fs.readFileSync(system, "utf8"))?.[1]) || system;

/** @param {string} name @returns {boolean} */
export const isLibrary = (name) => DESCRIPTIONS.some((each) => each.name === shippedName(name) && each.kind === "library");

/** @param {string} name @returns {boolean} */
export const runsOnJvm = (name) => DESCRIPTIONS.some((each) => each.name === shippedName(name) && each.title.includes("(Java"));

/** @type {string[]} Without the no-op baseline and second descriptions of one project. */
export const SYSTEM_NAMES = DESCRIPTIONS
  .filter((each) => each.kind !== "floor" && each === DESCRIPTIONS.find((other) => other.upstream === each.upstream))
  .map((each) => each.name);
