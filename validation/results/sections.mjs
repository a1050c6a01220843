// SPDX-License-Identifier: Apache-2.0
//
// What each section of `make results` runs.
import { isLibrary, runsOnJvm, shippedName } from "../descriptions.mjs";

/**
 * @typedef {object} Command One command of raftperf, whose table of runs is stored.
 * @property {string} part Of the page.
 * @property {string} words The systems follow them. `study` stands for the script of `make study`.
 * @property {string} quick The options that only try it.
 * @property {(system: string) => boolean} [covers] Otherwise it covers all.
 * @property {string} [warmup]
 * @property {Record<string, string>} [env] Variables for raftperf and its servers.
 * @property {boolean} [alone] It takes one system at a time, and its JSON is stored in place of a table.
 */
/**
 * @typedef {object} Section
 * @property {string} [log] The durability class that its systems need. Without one it is about raftperf itself.
 * @property {Command[]} [commands]
 * @property {(request: {program: string, systems: string[], quick: boolean, out: string, options: string[]}) => string[]} [check]
 *   A benchmark with goals of its own, whose output is stored.
 */

const BRIEF = "--warmup 200ms --measure 500ms";

/** A service also keeps a key-value store, so it is not ranked against a library.
 * @param {string} prefix @param {string} words @returns {Command[]} */
const comparisons = (prefix, words) => [
  { part: `${prefix}libraries`, words, quick: "--quick", covers: isLibrary },
  { part: `${prefix}services`, words, quick: "--quick", covers: (system) => !isLibrary(system) },
];

const CRASH = {
  part: "chaos", quick: "--warmup 1s --measure 7s",
  words: "chaos --rate 30% --fault kill-leader@1s+3s --durability memory --profile uniform --check writes --p99 100ms --measure 30s",
};

// On a small machine, a JVM's optimising compiler occupies the cores for minutes, and would set every latency of a short run.
const QUICK_COMPILER = { JAVA_TOOL_OPTIONS: "-XX:TieredStopAtLevel=1" };

/** The default rate of `explain` stays: at a lower one, requests overlap with the longer syncs but not with those of `zones`, so no count fits both.
 * @param {string} part @param {string} words @returns {Command} */
const waits = (part, words) => ({ part, words, quick: "--warmup 1s --measure 300ms", env: QUICK_COMPILER });

/** @type {Record<string, Section>} In the order of measuring. */
export const SECTIONS = {
  memory: { log: "memory", commands: comparisons("", "bench --durability memory") },
  waits: { log: "fsync", commands: [waits("waits", "explain --measure 2s")] },
  reads: { log: "fsync", commands: [waits("reads", "explain --reads 100%")] },
  deployments: { log: "fsync", commands: [{ part: "deployments", words: "sweep sweep/deployments.toml --systems", quick: BRIEF, env: QUICK_COMPILER }] },
  study: { log: "memory", commands: [{ part: "original", words: "study --systems", quick: "--plan validation/results/quick-study.toml --rate 2500",
    covers: (system) => ["aeron", "braft", "openraft"].includes(system) }] },
  chaos: { log: "memory", commands: [
    { ...CRASH, covers: (system) => !runsOnJvm(system), warmup: "1s" }, { ...CRASH, covers: runsOnJvm, warmup: "auto" }] },
  members: { log: "memory", commands: [{ part: "members", words: "sweep sweep/members.toml --systems", quick: "--warmup 200ms --measure 5s --state-size 1MiB",
    env: QUICK_COMPILER, covers: (system) => !["aeron", "consul", "zookeeper"].includes(shippedName(system)) }] },
  synced: { log: "fsync", commands: [{ part: "synced", words: "sweep sweep/synced.toml --systems", quick: BRIEF }] },
  // On a virtual disk, pauses of the disk and its host would set every rate at the default target.
  fsync: { log: "fsync", commands: comparisons("fsync_", "bench --durability fsync --p99 50ms") },
  rtt: { log: "memory", commands: [{ part: "rtt", words: "sweep sweep/rtt.toml --durability memory --p99 1s --systems", quick: BRIEF }] },
  partitions: { log: "memory", commands: [{ part: "partitions", words: "chaos --partitions --durability memory", quick: "--warmup 200ms" }] },
  disks: { log: "memory", commands: ["full-disk", "failed-sync"].map((plan) =>
    ({ part: plan.replace("-", "_"), words: `sweep sweep/${plan}.toml --systems`, quick: "--rate 100", env: QUICK_COMPILER })) },
  random: { log: "memory", commands: [{ part: "random", words: "chaos --random --seed 1", quick: "--within 15s", alone: true }] },
  accuracy: { check: ({ program, quick }) => ["node", "validation/known_capacity.mjs", program, ...(quick ? ["plain"] : [])] },
  verdicts: { check: ({ program, quick }) => ["node", "validation/verdicts.mjs", program, ...(quick ? ["growing-queue", "--runs", "1"] : [])] },
  history: { check: ({ program, quick, out, options }) => ["node", "validation/history_cost.mjs", program, out, quick ? "1" : "7", ...options] },
  repeatability: { log: "memory", check: ({ program, systems, quick, out, options }) =>
    ["node", "validation/comparison.mjs", program, ...systems, "--out", out, ...options, ...(quick ? ["--quick"] : [])] },
  generator: { check: ({ program }) => [`${program}-microbench`, "cost"] },
};

/** @param {Command} command @param {string[]} systems @param {boolean} quick @returns {string[]} */
export const argumentsOf = (command, systems, quick) => [
  ...command.words.split(" "), ...(command.words.endsWith("--systems") ? [systems.join(",")] : systems),
  ...(quick ? command.quick.split(" ") : command.warmup ? ["--warmup", command.warmup] : [])];
