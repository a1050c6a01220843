// SPDX-License-Identifier: Apache-2.0
//
// Copies the licences of the third-party code in an archive, each into a directory of its own.
import { execFileSync } from "node:child_process";
import fs from "node:fs";
import os from "node:os";
import path from "node:path";

import { output } from "./programs.mjs";

const HEADER_ONLY = ["cereal", "cli11", "cpp-httplib", "nlohmann_json", "tomlplusplus"];
const LICENCE = /^(licen[cs]e|copying|notice)/i;

/** @type {(from: string, to: string, pattern?: RegExp) => void} */
function copy(from, to, pattern = LICENCE) {
  const names = fs.existsSync(from) ? fs.readdirSync(from).filter((name) => pattern.test(name)) : [];
  if (names.length === 0) {
    throw new Error(`${from} has no licence; if a package cache was cleaned, remove the build directory`);
  }
  names.forEach((name) => fs.cpSync(`${from}/${name}`, `${to}/${name}`, { recursive: true, dereference: true }));
}

/** @type {(prefix: string, packages: string[], libraries: string[], to: string) => void} */
export function copyCondaLicences(prefix, packages, libraries, to) {
  for (const record of fs.readdirSync(`${prefix}/conda-meta`).filter((name) => name.endsWith(".json"))) {
    /** @type {{name: string, files: string[], link: {source: string}}} */
    const { name, files, link } = JSON.parse(fs.readFileSync(`${prefix}/conda-meta/${record}`, "utf8"));
    if ([...HEADER_ONLY, ...packages].includes(name) || libraries.some((library) => files.includes(`lib/${library}`))) {
      const installed = files.find((file) => file.startsWith("share/licenses/"));
      copy(installed ? path.dirname(`${prefix}/${installed}`) : `${link.source}/info/licenses`, `${to}/${name}`, /./);
    }
  }
}

/** @type {(deps: string, to: string) => void} Of what CMake fetched from npm and PyPI. */
export function copyFetchedLicences(deps, to) {
  for (const name of fs.readdirSync(deps)) {
    for (const file of fs.readdirSync(`${deps}/${name}`).filter((each) => /\.(tgz|tar\.gz)$/.test(each))) {
      const archive = `${deps}/${name}/${file}`;
      const members = output("tar", "-tzf", archive).split("\n").filter((member) => LICENCE.test(path.basename(member)));
      fs.mkdirSync(`${to}/${name}`, { recursive: true });
      output("tar", "-xzf", archive, "-C", `${to}/${name}`, "--strip-components=1", ...members);
    }
  }
}

/** @type {(program: string, to: string) => void} Of the modules that are linked into it. */
export function copyGoLicences(program, to) {
  const cache = output("go", "env", "GOMODCACHE").trim();
  // A module that is replaced by a directory is our own.
  for (const [, name, version] of output("go", "version", "-m", program).matchAll(/^\t(?:mod|dep|=>)\t(\S+)\t(\S+)\th1:/gm)) {
    const escaped = `${name}@${version}`.replace(/[A-Z]/g, (letter) => `!${letter.toLowerCase()}`);
    copy(`${cache}/${escaped}`, `${to}/${name}`);
    output("chmod", "-R", "u+w", `${to}/${name}`);
  }
}

/** @type {(manifest: string, to: string) => void} Of the crates that a Cargo.toml depends on. */
export function copyCrateLicences(manifest, to) {
  /** @type {{packages: {name: string, version: string, source: ?string, license: ?string, authors: string[], manifest_path: string}[]}} */
  const { packages } = JSON.parse(output("cargo", "metadata", "--locked", "--format-version=1",
    "--filter-platform=x86_64-unknown-linux-gnu", `--manifest-path=${manifest}`));
  for (const crate of packages.filter(({ source }) => source)) {
    const [from, own] = [path.dirname(crate.manifest_path), `${to}/crates/${crate.name}-${crate.version}`];
    if (crate.license && !fs.readdirSync(from).some((name) => LICENCE.test(name))) {
      fs.mkdirSync(own, { recursive: true });
      fs.writeFileSync(`${own}/LICENSE`, `SPDX-License-Identifier: ${crate.license}\nAuthors: ${crate.authors.join(", ")}\n`);
    } else {
      copy(from, own);
    }
  }
}

/**
 * Of the jars in a server on the Java kit: the licence that each one's pom declares, and the texts
 * and notices that it contains. Most are under Apache-2.0, and many leave out its text.
 * @type {(pom: string, apache: string, to: string) => void}
 */
export function copyMavenLicences(pom, apache, to) {
  const work = fs.mkdtempSync(`${os.tmpdir()}/raftperf-licences-`);
  try {
    execFileSync("mvn", [
      "--batch-mode", "--quiet", "--file", pom, `-Draftperf.output=${work}`,
      "org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies", "-DincludeScope=runtime", `-DoutputDirectory=${work}/jars`,
      "org.codehaus.mojo:license-maven-plugin:2.4.0:add-third-party", "-Dlicense.excludedScopes=test,provided",
      "-Dlicense.failOnMissing=true", `-Dlicense.outputDirectory=${to}`,
    ], { stdio: ["ignore", 2, 2] });
    fs.copyFileSync(apache, `${to}/Apache-2.0.txt`);
    for (const name of fs.readdirSync(`${work}/jars`)) {
      const jar = `${work}/jars/${name}`;
      const members = output("jar", "tf", jar).split("\n")
        .filter((member) => !/(\/|\.class)$/.test(member) && member.split("/").some((part) => LICENCE.test(part)));
      if (members.length > 0) {
        const own = `${to}/${path.basename(name, ".jar")}`;
        fs.mkdirSync(own);
        execFileSync("jar", ["xf", jar, ...members], { cwd: own });
      }
    }
  } finally {
    fs.rmSync(work, { recursive: true });
  }
}

/**
 * Aeron, Agrona and async-profiler are under Apache-2.0, and their jars do not have its text.
 * @type {(files: string[], apache: string, to: string) => void}
 */
export function writeJavaLicences(files, apache, to) {
  const foreign = files.filter((name) => !name.startsWith("raftperf-aeron-"));
  const unknown = foreign.find((name) => !/^(aeron-|agrona-|raftperf-async-profiler)/.test(name));
  if (unknown) {
    throw new Error(`the licence of ${unknown} is not known; add it to tools/dist/licences.mjs`);
  }
  fs.mkdirSync(`${to}/java`, { recursive: true });
  fs.copyFileSync(apache, `${to}/java/LICENSE`);
  fs.writeFileSync(`${to}/java/README`, `LICENSE applies to:\n${foreign.join("\n")}\n`);
}
