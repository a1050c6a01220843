// SPDX-License-Identifier: Apache-2.0
//
// One `make results`: runs each command of raftperf once, also across interruptions, and stores its table.
import { execFileSync, spawnSync } from "node:child_process";
import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { journal } from "../trials.mjs";
import { argumentsOf, SECTIONS } from "./sections.mjs";
import { replaceFile, save } from "./store.mjs";

/** @typedef {import("./sections.mjs").Command} Command */
/**
 * @typedef {object} Settings
 * @property {string} program
 * @property {string} directory For the records and the journal.
 * @property {string} folder For this machine's results.
 * @property {string[]} options For every command that starts a cluster.
 * @property {boolean} quick
 */

/** @param {string} file @returns {string} */
const contentOf = (file) => (fs.existsSync(file) ? fs.readFileSync(file, "utf8") : "");

/** @returns {import("./store.mjs").Hardware} */
export const thisMachine = () => ({
  cpu: os.cpus()[0]?.model.trim() || os.machine(),
  cores: os.availableParallelism(),
  virtual: /\bhypervisor\b/.test(contentOf("/proc/cpuinfo")),
});

/** @returns {string} */
const operatingSystem = () =>
  `${/^PRETTY_NAME="?([^"\n]+)/m.exec(contentOf("/etc/os-release"))?.[1] ?? "unknown"}, Linux ${os.release()}`;

/** @param {string} word @returns {string} With its whole path, if it is a file of this project. */
const located = (word) => (/^(sweep|validation|tools)\//.test(word) ? fileURLToPath(new URL(`../../${word}`, import.meta.url)) : word);

/** @param {string} out @returns {{commit: string | null, versions: Record<string, string>}} What the records there say was measured. */
function buildsIn(out) {
  const records = (fs.existsSync(out) ? fs.readdirSync(out).sort() : []).map((name) => contentOf(path.join(out, name, "run.json")))
    .filter(Boolean).map((record) => JSON.parse(record));
  return {
    commit: records[0]?.environment?.build?.commit ?? null,
    versions: Object.fromEntries(records.map(({ system, cluster }) => [system, (cluster?.version ?? "").replace(new RegExp(`^${system} `, "i"), "")])),
  };
}

/** Ends this process if the command was interrupted. @param {string[]} command @param {boolean} [capture]
 * @param {Record<string, string>} [env] @returns {{status: number, stdout: string}} */
function execute([program, ...args], capture = false, env = {}) {
  const { status, signal, stdout, error } = spawnSync(program, args.map(located),
    { encoding: "utf8", env: { ...process.env, ...env }, stdio: ["ignore", capture ? "pipe" : 1, 2] });
  if (signal === "SIGINT" || signal === "SIGTERM" || status === 130) process.exit(130);
  if (error) console.error(error.message);
  return { status: status ?? 1, stdout };
}

/** @param {string} program @param {string[]} args @param {Record<string, string>} [env]
 * @returns {Omit<import("./store.mjs").OriginFile, "commit" | "versions">} */
const originOf = (program, args, env) => ({
  raftperf: execFileSync(program, ["--version"], { encoding: "utf8" }).trim(), date: new Date().toISOString().slice(0, 10),
  method: args.join(" "), env, machine: thisMachine(), os: operatingSystem(),
});

/** Leaves the command's JSON in `out`.json. @param {Settings} settings @param {string[]} args @param {string} out @returns {number} */
function searchForBugs({ program, options }, args, out) {
  fs.rmSync(out, { recursive: true, force: true });
  const { status, stdout } = execute([program, ...args, ...options, "--json", "--out", out], true);
  replaceFile(`${out}.json`, stdout.replaceAll(`${path.dirname(out)}/`, ""));
  return status;
}

/** @param {Settings} settings @param {string} part @param {string[]} args @param {string[]} keys Of its steps. @returns {void} */
function saveSearches({ program, folder, directory }, part, args, keys) {
  const searches = keys.map((key) => contentOf(path.join(directory, `${key}.json`))).filter(Boolean).map((json) => JSON.parse(json));
  if (searches.length === 0) return;
  save(folder, part, [], { ...originOf(program, args), commit: searches[0].commit ?? null,
    versions: Object.fromEntries(searches.map((each) => [each.system, each.version])), searches });
}

/** The printed text is stored too, since the README quotes it.
 * @param {Settings} settings @param {Command} command @param {string[]} args @param {string} out @returns {number} The exit status. */
function measureWaits({ program, folder, options }, { part, env }, args, out) {
  fs.rmSync(out, { recursive: true, force: true });
  const { status, stdout } = execute([program, ...args, ...options, "--out", out], true, env);
  process.stdout.write(stdout ?? "");
  const { commit, versions } = buildsIn(out);
  if (!contentOf(path.join(out, "explain.json")) || Object.keys(versions).length === 0) return status || 1;
  replaceFile(path.join(out, "explain.txt"), stdout.replaceAll(out, "results/explain"));
  save(folder, part, [out], { ...originOf(program, args, env), commit, versions });
  return status;
}

/** @param {Settings} settings @param {Command} command @param {string[]} args @param {string} out @returns {number} The exit status. */
function measureTable({ program, folder, options }, { part, env }, args, out) {
  if (args[0] === "bench") fs.rmSync(out, { recursive: true, force: true }); // The others resume.
  const { status } = execute([program, ...args, ...options, "--out", out], false, env);
  const { commit, versions } = buildsIn(out);
  const hasAnswer = spawnSync(program, ["analyze", path.join(out, "sweep.csv")], { stdio: "ignore" }).status !== 2;
  if (!hasAnswer || Object.keys(versions).length === 0) return status || 1;
  save(folder, part, [out], { ...originOf(program, args, env), commit, versions });
  return status;
}

/** Stores the study's document, and the table of its first experiment.
 * @param {Settings} settings @param {Command} command @param {string[]} args @param {string} out @returns {number} The exit status. */
function measureStudy({ program, folder }, { part }, args, out) {
  const { status } = execute([process.execPath, "tools/study/main.mjs", program, ...args.slice(1), "--out", out]);
  const rates = path.join(out, "rates/sweep");
  const { commit, versions } = buildsIn(rates);
  if (!contentOf(path.join(out, "study.md")) || Object.keys(versions).length === 0) return status || 1;
  const words = args.join(" ").replace(/--(\w+) /g, (_, option) => `${option.toUpperCase()}=`);
  save(folder, part, [rates, out], { ...originOf(program, ["make", words]), commit, versions });
  return status;
}

/** @type {Record<string, typeof measureTable>} By a command's first word. */
const MEASURES = { explain: measureWaits, study: measureStudy };

/** @param {Settings} settings @param {string} name @param {string[]} systems @returns {Promise<string[]>} What failed. */
export async function measureSection(settings, name, systems) {
  /** @type {(key: string, measure: () => Promise<number>) => Promise<number>} */
  const once = journal(settings.directory);
  /** @type {string[]} */
  const problems = [];
  /** @param {string} key @param {(out: string) => number} measure @returns {Promise<void>} */
  const step = async (key, measure) => {
    const status = await once(key, async () => measure(path.join(settings.directory, key)));
    if (status !== 0) problems.push(`${key} ended with status ${status}`);
  };
  const { commands = [], check } = SECTIONS[name];
  for (const [i, command] of commands.entries()) {
    const covered = systems.filter((system) => command.covers?.(system) ?? true);
    if (covered.length === 0) continue;
    if (command.alone) {
      const keys = covered.map((system) => `${name}-${path.basename(system)}`);
      for (const [j, key] of keys.entries()) await step(key, (out) => searchForBugs(settings, argumentsOf(command, [covered[j]], settings.quick), out));
      saveSearches(settings, command.part, argumentsOf(command, ["SYSTEM"], settings.quick), keys);
      continue;
    }
    const args = argumentsOf(command, covered, settings.quick);
    await step(`${name}-${i + 1}`, (out) => (MEASURES[args[0]] ?? measureTable)(settings, command, args, out));
  }
  if (check) {
    await step(name, (out) => {
      const { status, stdout } = execute(check({ ...settings, systems, out }), true);
      if (stdout) {
        process.stdout.write(stdout);
        replaceFile(path.join(settings.folder, `${name}.txt`), stdout);
      }
      return status;
    });
  }
  return problems;
}
