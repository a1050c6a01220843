// SPDX-License-Identifier: Apache-2.0
//
// clang-tidy takes seconds to parse the library headers, so the sources of a target are checked
// together. They are concatenated, because some checks look at the main file only.
import { execFileSync } from "node:child_process";
import fs from "node:fs";
import path from "node:path";

import { batches } from "../unity/batches.mjs";

/** @typedef {import("./linters.mjs").Check} Check */
/** @typedef {{directory: string, command: string, file: string, target?: string, headers?: string}} Compilation */

// clang-tidy cannot read another compiler's precompiled headers.
const PRECOMPILED = / -Winvalid-pch| -fpch-codegen| -Xclang -building-pch-with-obj| (-Xclang )?-include(-pch)? (-Xclang )?\S*cmake_pch\.hxx\S*/g;
const PRECOMPILE_FROM = 3;
const FLAGS = ["-Wno-error", "-Wno-unknown-warning-option"];
// At full depth the analyzer spends its time on the branches inside GoogleTest's macros.
const SHALLOW = ["-Xclang", "-analyzer-config", "-Xclang", "mode=shallow,max-nodes=10000"];
// If it follows templates, it can use up a function's budget inside the standard library before it reaches the function's end.
const OWN_CODE = ["-Xclang", "-analyzer-config", "-Xclang", "c++-template-inlining=false"];

/** @type {(file: string) => string} */
const read = (file) => fs.readFileSync(file, "utf8");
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
    .map((entry) => ({
      ...entry,
      command: entry.command.replace(PRECOMPILED, ""),
      target: entry.command.match(/ -o (\S+\.dir)\//)?.[1],
      headers: entry.command.match(/\S*cmake_pch\.hxx/)?.[0],
    }))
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

/**
 * Precompiles the build's headers again with clang-tidy's own compiler, if enough checks share them.
 * @param {Compilation[]} checked Their commands are changed to use the result.
 * @param {Compilation[]} database
 * @param {string} build
 * @returns {void}
 */
function precompile(checked, database, build) {
  for (const owner of database.filter((entry) => entry.headers?.endsWith(`/${entry.target}/cmake_pch.hxx`))) {
    const users = checked.filter((entry) => entry.headers === owner.headers);
    if (users.length >= PRECOMPILE_FROM) {
      const output = `${build}/lint/${path.basename(owner.file, ".cc")}.pch`;
      const command = flagsOf(owner).replace(/^\S+/, "clang++-22");
      execFileSync("sh", ["-c", `${command} -w -fpch-instantiate-templates -x c++-header "$0" -o "$1"`, `${owner.headers}`, output]);
      users.forEach((entry) => (entry.command += ` -include-pch "${output}"`));
    }
  }
}

/** @type {import("./linters.mjs").Linter} */
export function cpp(files, build) {
  const database = compilations(build);
  const headers = files.filter((file) => file.endsWith(".h"));
  const sources = files.filter((file) => file.endsWith(".cc"));
  const text = files.map(read).join("");
  // A header is checked through the files that include it, or else like a source.
  const alone = headers.filter((file) => !text.includes(`#include "${file.replace(/^src\//, "")}"`));
  /** @type {(file: string) => Check} */
  const check = (file) => ({
    name: `clang-tidy ${file}`,
    command: [
      "clang-tidy-22", "--quiet", "--config-file=.clang-tidy", "-p", `${build}/lint`,
      `--header-filter=/(${[file, ...headers].join("|")})$`,
      ...[...FLAGS, ...(file.endsWith("_test.cc") ? SHALLOW : OWN_CODE)].map((flag) => `--extra-arg=${flag}`), file,
    ],
  });

  const checks = alone.map(check);
  database.push(...alone.flatMap((file) => borrowed(database, file)));
  /** @type {Map<string, {entry: Compilation, members: string[]}>} */
  const groups = new Map();
  for (const file of sources) {
    const find = () => database.find((each) => each.file === path.resolve(file));
    database.push(...(find() ? [] : borrowed(database, file)));
    const entry = find();
    if (entry) {
      const key = `${file.endsWith("_test.cc")} ${entry.target ?? path.dirname(file)} ${flagsOf(entry)}`;
      groups.set(key, { entry, members: [...(groups.get(key)?.members ?? []), file] });
    } else {
      checks.push(check(file));
    }
  }
  for (const { entry, members } of groups.values()) {
    for (const batch of batches(members)) {
      if (batch.length === 1) {
        checks.push(check(batch[0]));
        continue;
      }
      const joined = `${build}/lint/${batch[0].replaceAll("/", "-")}`;
      fs.writeFileSync(joined, batch.map(read).join(""));
      database.push(appliedTo(entry, joined));
      checks.unshift({ ...check(joined), name: `clang-tidy ${batch.join(" ")}`,
        recheck: (output) => suspects(batch, joined, output).map(check) });
    }
  }
  const mains = new Set(checks.map(({ command }) => path.resolve(command[command.length - 1])));
  precompile(database.filter((entry) => mains.has(entry.file)), database, build);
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
