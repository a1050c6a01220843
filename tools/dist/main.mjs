// SPDX-License-Identifier: Apache-2.0
//
// Packs a build of the conda environment as a relocatable archive, and prints the archive's path.
//   node tools/dist/main.mjs BUILD
import fs from "node:fs";
import path from "node:path";
import { fileURLToPath } from "node:url";

import {
  copyCondaLicences, copyCrateLicences, copyFetchedLicences, copyGoLicences, copyMavenLicences, writeJavaLicences,
} from "./licences.mjs";
import { checkGlibc, isElf, isInGo, neededLibraries, output } from "./programs.mjs";

const OLDEST_GLIBC = "2.28";
const PROFILER = "raftperf-async-profiler.so"; // It comes built, and needs only glibc.
const SOURCE = fileURLToPath(new URL("../..", import.meta.url));
const build = path.resolve(process.argv[2]);
const prefix = `${build}/conda`;

/** @type {(programs: string[], to: string) => string[]} Returns the names of the libraries. */
function bundleLibraries(programs, to) {
  const libraries = new Set(programs.flatMap(neededLibraries));
  fs.mkdirSync(to);
  for (const name of libraries) {
    fs.copyFileSync(`${prefix}/lib/${name}`, `${to}/${name}`);
    neededLibraries(`${to}/${name}`).forEach((next) => libraries.add(next));
    output("strip", "--strip-unneeded", `${to}/${name}`);
    output("patchelf", "--force-rpath", "--set-rpath", "$ORIGIN", `${to}/${name}`);
    checkGlibc(`${to}/${name}`, OLDEST_GLIBC);
  }
  return [...libraries];
}

/** @type {(home: string, licences: string) => string[]} Returns the conda packages whose code the servers contain. */
function addServers(home, licences) {
  const names = fs.readdirSync(home);
  const packages = ["go"];
  /** @type {string[]} */
  const jars = names.filter((each) => each === PROFILER);
  for (const name of names.filter((each) => each.endsWith("-server"))) {
    const system = name.replace(/^raftperf-|-server$/g, "");
    const kit = output(`${SOURCE}tools/system-kit`, system).trim();
    if (kit === "rust") {
      copyCrateLicences(`${SOURCE}systems/${system}/server/Cargo.toml`, licences);
      packages.push("rust");
    } else if (kit === "java") {
      copyMavenLicences(`${SOURCE}systems/${system}/server/pom.xml`, `${SOURCE}LICENSE`, `${licences}/${system}`);
      console.error(`${system} needs Java 17 or newer on the machine that runs the archive`);
    } else if (name === "raftperf-aeron-server") {
      jars.push(...fs.readdirSync(`${home}/aeron/lib`));
      console.error("aeron needs Java 17 or newer on the machine that runs the archive");
    } else if (!isInGo(`${home}/${name}`)) {
      throw new Error(`the licences of ${name} cannot be collected; remove it from ${build}, and its system from SYSTEMS`);
    }
  }
  if (jars.length > 0) {
    writeJavaLicences(jars, `${SOURCE}LICENSE`, licences);
  }
  if (fs.existsSync(`${prefix}/bin/consul`)) {
    console.error("Consul is not open source, so the archive leaves it out; it needs consul in PATH");
  }
  return packages;
}

/** @type {(root: string) => void} */
function assemble(root) {
  const [home, licences] = [`${root}/lib/raftperf`, `${root}/share/doc/raftperf/licences`];
  output("cmake", "--install", build, "--prefix", root);
  const packages = addServers(home, licences);
  const files = fs.readdirSync(home).filter((name) => name.startsWith("raftperf") || name === "etcd").map((name) => `${home}/${name}`);
  const programs = files.filter(isElf);
  const inGo = programs.filter(isInGo);
  const linked = programs.filter((program) => !inGo.includes(program) && path.basename(program) !== PROFILER);
  for (const program of linked) {
    output("strip", "--strip-unneeded", program);
    output("patchelf", "--force-rpath", "--set-rpath", "$ORIGIN/lib", program);
  }
  programs.forEach((program) => checkGlibc(program, OLDEST_GLIBC));
  copyCondaLicences(prefix, packages, bundleLibraries(linked, `${home}/lib`), licences);
  copyFetchedLicences(`${build}/_deps`, licences);
  inGo.forEach((program) => copyGoLicences(program, licences));
}

const stage = fs.mkdtempSync(`${build}/dist-`);
try {
  const name = `raftperf_${output(`${build}/raftperf`, "--version").match(/\d\S*/)?.[0]}_linux-x86_64`;
  assemble(`${stage}/${name}`);
  output("tar", "-C", stage, "--owner=0", "--group=0", "--mode=a+rX,go-w", "-czf", `${stage}/archive`, name);
  fs.renameSync(`${stage}/archive`, `${build}/${name}.tar.gz`);
  console.log(`${build}/${name}.tar.gz`);
} catch (error) {
  console.error(`make dist: ${error instanceof Error ? error.message : error}`);
  process.exitCode = 1;
} finally {
  fs.rmSync(stage, { recursive: true });
}
