// SPDX-License-Identifier: Apache-2.0
//
// The linter commands for each language.
import { execFileSync } from "node:child_process";
import fs from "node:fs";
import path from "node:path";
import { fileURLToPath } from "node:url";

import { cpp } from "./clang_tidy.mjs";

/**
 * @typedef {object} Check
 * @property {string} name
 * @property {string[]} command
 * @property {string} [cwd]
 * @property {boolean} [readsExemptFiles] It checks a whole package, or follows imports.
 * @property {boolean} [mustBeSilent] It reports findings with exit status 0.
 * @property {(output: string) => Check[]} [recheck] If it fails, these narrower checks decide.
 */
/** @typedef {(files: string[], build: string) => Check[]} Linter */

const ROOT = fileURLToPath(new URL("../..", import.meta.url));

/** @type {(file: string) => string} */
const read = (file) => fs.readFileSync(file, "utf8");

/** @type {(files: string[], manifest: string) => string[]} The nearest directories with that manifest. */
function projects(files, manifest) {
  /** @type {(file: string) => string} */
  const above = (file) => {
    const directory = path.dirname(file);
    return directory === file || fs.existsSync(path.join(directory, manifest)) ? directory : above(directory);
  };
  return [...new Set(files.map(above))];
}

/** @type {Linter} */
function javascript(files, build) {
  const home = `${build}/lint`;
  const config = "eslint.config.mjs"; // Used from beside the packages that it imports.
  for (const name of ["package.json", "package-lock.json", config]) {
    fs.copyFileSync(new URL(name, import.meta.url), `${home}/${name}`);
  }
  execFileSync("npm", ["ci", "--prefer-offline", "--ignore-scripts", "--no-audit", "--no-fund"], { cwd: home });
  const modules = `${home}/node_modules`;
  const sources = files.filter((file) => !file.endsWith("_test.mjs"));
  return [
    { name: "eslint", command: [`${modules}/.bin/eslint`, "--max-warnings=0", "-c", `${home}/${config}`, ...files] },
    {
      name: "tsc",
      readsExemptFiles: true,
      command: [
        `${modules}/.bin/tsc`, "--allowJs", "--checkJs", "--strict", "--noEmit", "--skipLibCheck", "--target", "es2023",
        "--module", "nodenext", "--moduleDetection", "auto",
        "--typeRoots", `${modules}/@types`, "--types", "node",
        ...sources.map((file) => (file.endsWith(config) ? `${home}/${config}` : file)),
      ],
    },
  ].filter(({ name }) => name !== "tsc" || sources.length > 0);
}

/** @type {Linter} */
const gofmt = (files) => [{ name: "gofmt", command: ["gofmt", "-d", ...files], mustBeSilent: true }];

/** @type {Linter} It compiles every dependency that tools/go has not built before. */
const vet = (files) =>
  projects(files, "go.mod").map((cwd) => ({ name: `go vet ${cwd}`, command: [`${ROOT}tools/go`, "vet", "./..."], cwd, readsExemptFiles: true }));

/** @type {Linter} */
const rustfmt = (files) => [{ name: "rustfmt", command: ["rustfmt", "--check", "--edition", "2021", ...files] }];

/** @type {Linter} With the settings and the directory of the build, whose macros and build scripts it reuses. */
const clippy = (files, build) =>
  projects(files, "Cargo.toml").map((cwd) => ({
    name: `clippy ${cwd}`,
    cwd,
    readsExemptFiles: true,
    mustBeSilent: true, // With -D warnings, a finding in an exempt file would stop it early.
    command: [
      `${ROOT}wire/rust/cargo`, "clippy", "--release", "--locked", "--all-targets", "--message-format=short",
      "--target-dir", `${build}/cargo`, "--quiet",
    ],
  }));

/**
 * Every pom.xml sets -Xlint and -Werror, so compiling is the check. The kit and its servers use the
 * directories of the build, which has often done the work already.
 * @type {Linter}
 */
function java(files, build) {
  const maven = ["mvn", "--batch-mode", "--quiet"];
  return [...new Set(files.map((file) => file.split("/").slice(0, 2).join("/")))].map((directory) => {
    const name = `javac -Xlint ${directory}`;
    if (directory === "wire/java") {
      return { name, cwd: directory, command: [...maven, "-Ptests", `-Draftperf.output=${build}/java/kit`, "test-compile"] };
    }
    if (fs.existsSync(`${directory}/server/pom.xml`) && !fs.existsSync(`${directory}/pom.xml`)) {
      const program = `${build}/lint/${path.basename(directory)}`;
      return { name, command: [`${ROOT}wire/java/build`, `${directory}/server`, program, `${build}/java`] };
    }
    return { name, command: [...maven, "--file", `${directory}/pom.xml`, `-Doutput=${build}/lint/maven`, "test-compile"] };
  });
}

/** @type {Linter} */
const shell = (files) => [{ name: "shellcheck", command: ["shellcheck", ...files] }];

/** @type {Record<string, Linter[]>} */
const BY_EXTENSION = {
  ".cc": [cpp], ".h": [cpp], ".js": [javascript], ".mjs": [javascript], ".go": [gofmt, vet],
  ".rs": [rustfmt, clippy], ".java": [java], ".sh": [shell],
};

/** @type {(file: string) => Linter[]} */
function lintersOf(file) {
  if (/^#!.*\b(ba)?sh\b/.test(read(file))) {
    return [shell];
  }
  return BY_EXTENSION[path.extname(file)] ?? [];
}

/** @type {Record<string, (linter: Linter) => boolean>} `servers` is cheap where the servers have been built. */
export const PARTS = {
  all: () => true,
  servers: (linter) => [vet, clippy, java].includes(linter),
  others: (linter) => !PARTS.servers(linter),
};

/** @type {(files: string[], build: string, part: string) => Check[]} Throws if a linter cannot be set up. */
export function checksFor(files, build, part) {
  fs.mkdirSync(`${build}/lint`, { recursive: true });
  /** @type {Map<Linter, string[]>} */
  const groups = new Map();
  for (const file of files) {
    for (const linter of lintersOf(file).filter(PARTS[part])) {
      groups.set(linter, [...(groups.get(linter) ?? []), file]);
    }
  }
  return [...groups].flatMap(([linter, group]) => linter(group, build));
}
