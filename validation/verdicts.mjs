// SPDX-License-Identifier: Apache-2.0
//
// Measures both error rates of the measurement verdict in real time. Needs an idle machine.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { Worker } from "node:worker_threads";
import { goal, table } from "./markdown.mjs";

/** @typedef {{case: string, runs: number, flagged: number, reasons: Record<string, number>}} VerdictCase */
/** @typedef {import("node:child_process").ChildProcess} Child */
/** @typedef {{code: string, measured: number, unit: string}} Finding */
/** @typedef {{status: string, reasons: Finding[], notes?: Finding[]}} Verdict */
/** @typedef {{system: string, rig: Verdict, load: Verdict, change?: object | null,
 *             window: {achieved_per_s: number}}} RunRecord */

const USAGE = `usage: node validation/verdicts.mjs RAFTPERF [CASE...] [--runs N] [--systems A,B] [--keep] [--json]
  CASE       steady, cold-jvm, growing-queue, paused-client, busy-neighbour [all]
  --runs     runs per case [10], and per system for steady [7]
  --systems  for steady; the first also for paused-client and busy-neighbour [libraft,etcd-raft,etcd]
  --keep     keep the records
  --json     print the counts as JSON`;

/** @param {string} problem @returns {never} */
function refuse(problem) {
  console.error(`${problem}\n${USAGE}`);
  process.exit(2);
}

function readArguments() {
  try {
    return parseArgs({
      allowPositionals: true,
      options: {
        runs: { type: "string" }, systems: { type: "string" }, keep: { type: "boolean" }, json: { type: "boolean" },
      },
    });
  } catch (error) {
    return refuse(String(error));
  }
}

const { values, positionals } = readArguments();
const program = resolve(positionals[0] ?? refuse("missing path of raftperf"));
const systems = (values.systems ?? "libraft,etcd-raft,etcd").split(",");
const firstSystem = systems[0] ?? "";
const runs = Number(values.runs ?? 10);
let directory = "";
let serial = 0;

/**
 * @param {string} command Arguments of `raftperf run`, separated by spaces.
 * @param {(client: Child) => Promise<void>} [disturb] Called after one second of load.
 * @returns {Promise<RunRecord>}
 */
async function measure(command, disturb) {
  const out = join(directory, String(++serial));
  const client = spawn(program, ["run", ...command.split(" "), "--progress", "json", "--out", out]);
  let errors = "";
  client.stderr.on("data", (text) => (errors += text));
  createInterface(client.stdout).once("line", () => disturb?.(client));
  await once(client, "close");
  try {
    return JSON.parse(readFileSync(join(out, "run.json"), "utf8"));
  } catch {
    throw new Error(`raftperf run ${command} left no record: ${errors.trim()}`);
  }
}

/** @param {Finding[]} findings @returns {string} */
function listed(findings) {
  return findings.map((f) => `${f.code}=${Number(f.measured.toPrecision(3))}${f.unit}`).join(" ");
}

/**
 * @param {number} count
 * @param {string} command
 * @param {(client: Child) => Promise<void>} [disturb]
 * @returns {Promise<RunRecord[]>}
 */
async function repeat(count, command, disturb) {
  console.error(`raftperf run ${command}`);
  const records = [];
  for (let i = 0; i < count; ++i) {
    const record = await measure(command, disturb);
    const { status, reasons, notes = [] } = record.rig;
    console.error(`  ${record.load.status} ${status} ${listed(reasons)} [notes: ${listed(notes)}]`);
    records.push(record);
  }
  return records;
}

/** Half of the throughput that 100 closed-loop clients reach. The logs are in memory, because synced writes make some machines pause,
 * and such a run is flagged rightly. @returns {Promise<RunRecord[]>} */
async function steady() {
  const records = [];
  for (const system of systems) {
    const full = await measure(`${system} --durability memory --threads 100 --warmup 0.5s --measure 2s`);
    const rate = Math.round(full.window.achieved_per_s / 2);
    const command = `${system} --durability memory --rate ${rate} --warmup 1s --measure 3s`;
    records.push(...(await repeat(Number(values.runs ?? 7), command)));
  }
  return records;
}

/** @returns {Promise<RunRecord[]>} */
function coldJvm() {
  return repeat(runs, "zookeeper --durability memory --rate 1000 --warmup 0.5s --measure 1s");
}

/** 0.5 % above capacity: too little to count as OVERLOADED. @returns {Promise<RunRecord[]>} */
async function growingQueue() {
  const options = ["--capacity", "2000/s", "--parent", String(process.pid)];
  const stub = spawn(join(dirname(program), "raftperf-stub"), options);
  try {
    await once(stub, "spawn");
    const signal = AbortSignal.timeout(10_000);
    const [ready] = await once(createInterface(stub.stdout), "line", { signal });
    const node = JSON.parse(ready).client;
    return await repeat(runs, `libraft --nodes ${node} --rate 2010 --warmup 0.2s --measure 3s`);
  } finally {
    stub.kill();
  }
}

/** @returns {Promise<RunRecord[]>} */
function pausedClient() {
  return repeat(runs, `${firstSystem} --rate 2000 --warmup 0.5s --measure 1s`, async (client) => {
    client.kill("SIGSTOP");
    await sleep(150);
    client.kill("SIGCONT");
  });
}

/** Spins on half of the cores. @returns {Promise<RunRecord[]>} */
async function busyNeighbour() {
  const length = Math.ceil(availableParallelism() / 2);
  const spinners = Array.from({ length }, () => new Worker("for (;;);", { eval: true }));
  try {
    return await repeat(runs, `${firstSystem} --rate 2000 --warmup 0.2s --measure 1s`);
  } finally {
    await Promise.all(spinners.map((spinner) => spinner.terminate()));
  }
}

/** @param {string} name @param {RunRecord[]} records @returns {VerdictCase} */
function count(name, records) {
  const flagged = records.filter((record) => record.rig.status !== "VALID" || record.change).length;
  const codes = records.flatMap((record) => [
    ...record.rig.reasons.map((reason) => reason.code),
    ...(record.change ? ["changed"] : []),
  ]);
  const reasons = Object.fromEntries(codes.map((c) => [c, codes.filter((d) => d === c).length]));
  return { case: name, runs: records.length, flagged, reasons };
}

/** @param {VerdictCase} counted @returns {string[]} */
function rowOf({ case: name, runs: all, flagged, reasons }) {
  const errors = name === "steady" ? flagged : all - flagged;
  return [name, goal(all ? `${flagged} of ${all}` : "not measured", all > 0 && 10 * errors <= all),
    name === "steady" ? "at most 10 %" : "at least 90 %", Object.entries(reasons).map((reason) => reason.join(" ")).join(", ")];
}

const cases = new Map([
  ["steady", steady],
  ["cold-jvm", coldJvm],
  ["growing-queue", growingQueue],
  ["paused-client", pausedClient],
  ["busy-neighbour", busyNeighbour],
]);
const chosen = (positionals.length > 1 ? positionals.slice(1) : [...cases.keys()]).map((name) => ({
  name,
  run: cases.get(name) ?? refuse(`unknown case '${name}'`),
}));
if (!Number.isInteger(runs) || runs < 1) refuse(`--runs ${values.runs}: not a positive integer`);

directory = mkdtempSync(join(tmpdir(), "raftperf-verdicts-"));
const counts = [];
for (const { name, run } of chosen) {
  try {
    counts.push(count(name, await run()));
  } catch (error) {
    console.error(String(error));
    counts.push(count(name, []));
  }
}
const markdown = table(["case", "flagged", "limit", "reasons"], counts.map(rowOf), Infinity);
process.stdout.write(values.json ? `${JSON.stringify(counts)}\n` : markdown);
if (values.keep) console.error(`records: ${directory}`);
else rmSync(directory, { recursive: true });
