// SPDX-License-Identifier: Apache-2.0
//
// Which tests `make test` and `make test-long` run.
import fs from "node:fs";

/** @typedef {{number: number, name: string, labels: string[]}} Test */

const ALWAYS_BUILT = ["libraft", "static-http"];

/**
 * An end-to-end test needs the systems that its name contains as words: `Etcd.X`, `X/etcd_raft`.
 * @param {Test} test
 * @param {string[]} known All systems.
 * @returns {string[]}
 */
export function systemsOf(test, known) {
  if (test.labels.some((label) => label !== "e2e")) {
    return [];
  }
  let words = `-${test.name.replace(/([a-z])([A-Z])/g, "$1-$2").replace(/[\W_]+/g, "-").toLowerCase()}-`;
  return [...known].sort((a, b) => b.length - a.length).filter((system) => {
    const named = words.includes(`-${system}-`);
    words = words.replaceAll(`-${system}-`, "-");
    return named && !ALWAYS_BUILT.includes(system);
  });
}

/** @type {(test: Test, wanted: string[], known: string[]) => boolean} */
export function isCore(test, wanted, known) {
  return !/^(browser|deploy|fleet_e2e|foreign|matrix\.(?!sample))/.test(test.name) &&
    systemsOf(test, known).every((system) => wanted.includes(system));
}

const LONG = new Set(fs.readFileSync(new URL("long.txt", import.meta.url), "utf8").split("\n"));

/** @type {(test: Test) => boolean} A line of long.txt stands for all the parameters of its test. */
export const isLong = (test) => LONG.has(test.name) || LONG.has(test.name.replace(/\/\w+$/, ""));
