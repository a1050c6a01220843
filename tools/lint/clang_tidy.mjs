// SPDX-License-Identifier: Apache-2.0
//
// clang-tidy takes seconds to parse and search the library headers, so sources are checked together,
// whatever their target. They are concatenated, because some checks look at the main file only.
import fs from "node:fs";
import path from "node:path";

import { batches } from "../unity/batches.mjs";

/** @typedef {import("./linters.mjs").Check} Check */
/** @typedef {{directory: string, command: string, file: string}} Compilation */

// clang-tidy cannot read another compiler's precompiled headers.
const PRECOMPILED = / -Winvalid-pch| -fpch-codegen| -Xclang -building-pch-with-obj| (-Xclang )?-include(-pch)? (-Xclang )?\S*cmake_pch\.hxx\S*/g;
const FLAGS = ["-Wno-error", "-Wno-unknown-warning-option"];
// At full depth the analyzer spends its time on the branches inside GoogleTest's macros.
const SHALLOW = ["-Xclang", "-analyzer-config", "-Xclang", "mode=shallow,max-nodes=10000"];
// If it follows templates, it can use up a function's budget inside the standard library before it reaches the function's end.
const OWN_CODE = ["-Xclang", "-analyzer-config", "-Xclang", "c++-template-inlining=false"];

/** @type {(file: string) => string} */
const read = (file) => fs.readFileSync(file, "utf8");
/** @type {(file: string) => boolean} */
const isTest = (file) => file.endsWith("_test.cc");
/** @type {(entry: Compilation) => string} */
const flagsOf = (entry) => entry.command.replace(/ -[oc] .*/, "");
/** @type {(entry: Compilation, file: string) => Compilation} */
const appliedTo = (entry, file) => ({ ...entry, file, command: `${flagsOf(entry)} -c "${file}"` });

/** @type {(build: string) => Compilation[]} One entry per source, also for a unity build. */
function compilations(build) {
  /** @type {Compilation[]} */
  const entries = JSON.parse(read(`${build}/compile_commands.json`));
  return entries
    .filter((entry) => !entry.file.includes("cmake_pch"))
    .map((entry) => ({ ...entry, command: entry.command.replace(PRECOMPILED, "") }))
    .flatMap((entry) => entry.file.includes("/Unity/")
      ? [...read(entry.file).matchAll(/^#include "(.*)"/gm)].map((match) => appliedTo(entry, match[1]))
      : [entry]);
}

/**
 * The flags for a file that this build does not compile: those of the end-to-end tests, which may include any header.
 * clang-tidy would take them from the file with the most similar name, so that adding one file could fail another.
 * @type {(database: Compilation[], file: string) => Compilation[]} None in a build without those tests.
 */
function borrowed(database, file) {
  const entry = database.find((each) => /\/tests\/e2e\/\w+_test\.cc$/.test(each.file));
  const language = file.endsWith(".h") ? "c++-header" : "c++";
  const absolute = path.resolve(file);
  return entry ? [{ directory: entry.directory, file: absolute, command: `${flagsOf(entry)} -x ${language} -c "${absolute}"` }] : [];
}

/** @type {(entries: Compilation[], file: string) => Compilation} With the definitions and include paths of them all. */
function combined(entries, file) {
  const [first, ...others] = new Set(entries.map(flagsOf));
  const flags = others.map((command) => command.replace(/^\S+/, ""));
  return appliedTo({ ...entries[0], command: first + flags.join("") }, file);
}

/** @type {(file: string) => boolean} Whether it includes a header of braft or brpc, directly or through the adapter's own. */
const needsBraft = (file) => /^#include <(braft|brpc)\//m.test(read(file)) ||
  [...read(file).matchAll(/^#include "(systems\/braft\/.*)"/gm)].some((match) => needsBraft(match[1]));

/** @type {(files: string[], database: Compilation[]) => string[]} braft is built by hand, so a build may lack its headers. */
function parsable(files, database) {
  const hasBraft = database.some((entry) => entry.file.includes("/systems/braft/server/"));
  const skipped = hasBraft ? [] : files.filter(needsBraft);
  skipped.forEach((file) => console.log(`skipped: clang-tidy ${file}: needs braft, see systems/braft/README.md`));
  return files.filter((file) => !skipped.includes(file));
}

/** @type {import("./linters.mjs").Linter} */
export function cpp(named, build) {
  const database = compilations(build);
  const files = parsable(named, database);
  const headers = files.filter((file) => file.endsWith(".h"));
  const sources = files.filter((file) => file.endsWith(".cc"));
  const text = files.map(read).join("");
  // A header is checked through the files that include it, or else like a source.
  const alone = headers.filter((file) => !text.includes(`#include "${file.replace(/^src\/\w+\/(include\/)?/, "")}"`));
  /** @type {(file: string) => Check} */
  const check = (file) => ({
    name: `clang-tidy ${file}`,
    command: [
      "clang-tidy-22", "--quiet", "--config-file=.clang-tidy", "-p", `${build}/lint`,
      `--header-filter=/(${[file, ...headers].join("|")})$`,
      ...[...FLAGS, ...(isTest(file) ? SHALLOW : OWN_CODE)].map((flag) => `--extra-arg=${flag}`), file,
    ],
  });

  const checks = alone.map(check);
  database.push(...alone.flatMap((file) => borrowed(database, file)));
  /** @type {(file: string) => Compilation[]} */
  const entriesOf = (file) => database.filter((entry) => entry.file === path.resolve(file));
  database.push(...sources.filter((file) => entriesOf(file).length === 0).flatMap((file) => borrowed(database, file)));
  // A batch gets the flags of all its files, and this one would break the others.
  const known = sources.filter((file) => entriesOf(file).some((entry) => !entry.command.includes("-fno-exceptions")));
  checks.push(...sources.filter((file) => !known.includes(file)).map(check));
  // The slowest checks come first: the full batches of sources other than tests.
  for (const batch of [false, true].flatMap((tests) => batches(known.filter((file) => isTest(file) === tests))).reverse()) {
    if (batch.length === 1) {
      checks.push(check(batch[0]));
      continue;
    }
    const joined = `${build}/lint/${batch[0].replaceAll("/", "-")}`;
    fs.writeFileSync(joined, batch.map(read).join(""));
    database.push(combined(batch.flatMap(entriesOf), joined));
    checks.unshift({ ...check(joined), name: `clang-tidy ${batch.join(" ")}`,
      recheck: (output) => suspects(batch, joined, output).map(check) });
  }
  fs.writeFileSync(`${build}/lint/compile_commands.json`, JSON.stringify(database, ["directory", "command", "file"]));
  return checks;
}

/**
 * The files of a failed batch that its findings are in; all of them if that is not certain.
 * @param {string[]} batch
 * @param {string} joined
 * @param {string} output
 * @returns {string[]}
 */
function suspects(batch, joined, output) {
  const findings = [...output.matchAll(/^(.+?):(\d+):\d+: error: /gm)];
  if (findings.length === 0 || output.includes("clang-diagnostic-error") || findings.some((each) => each[1] !== joined)) {
    return batch;
  }
  const fileOfLine = batch.flatMap((file) => read(file).split("\n").slice(1).map(() => file));
  return [...new Set(findings.map((each) => fileOfLine[Number(each[2]) - 1]))];
}
