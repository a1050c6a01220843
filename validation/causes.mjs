// SPDX-License-Identifier: Apache-2.0
//
// How often a run names the cause of stalls that were brought about on purpose, at random times.
// A run's cause is the one with the largest share. Needs an idle machine.
import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs, promisify } from "node:util";
import { printTable } from "./markdown.mjs";
import { journal, watchRun } from "./trials.mjs";

/** @typedef {import("./trials.mjs").Live} Live */
/** @typedef {{command: string, disturb?: (live: Live) => Promise<unknown>}} Trial */

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { runs: { type: "string" }, out: { type: "string" }, "port-base": { type: "string" } },
});
const runs = Number(values.runs ?? 10);
const port = Number(values["port-base"] ?? 26500);
const BRIEF = "--rate 2000 --warmup 0.3s --measure 1.7s";
const ETCD = "etcd --durability memory --rate 500 --warmup 2.5s --verify off";
// By default etcd compacts in batches that are too short to be stalls. The variable needs etcd 3.6 or later.
process.env.ETCD_COMPACTION_BATCH_LIMIT = "1000000";
// The collector of a small machine; without the optimising compiler the JVM warms up sooner.
process.env.JAVA_TOOL_OPTIONS = "-XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xmn2m";
let directory = "";

/** @param {number} low @param {number} high @returns {number} */
const between = (low, high) => Math.round(low + Math.random() * (high - low));

/** @param {number} pid @returns {Promise<void>} */
async function stop(pid) {
  await sleep(between(0, 500));
  process.kill(pid, "SIGSTOP");
  await sleep(between(50, 300));
  process.kill(pid, "SIGCONT");
}

/** The leader gets the lowest priority, also among sessions. @param {Live} live @returns {Promise<unknown>} */
async function hog({ nodes: [leader] }) {
  await sleep(between(0, 300));
  return promisify(execFile)("sh", [
    "-ec",
    `core=$(taskset -cp ${leader} | sed 's/.*[^0-9]//')
    taskset -acp "$core" ${leader}
    renice -n 19 -p ${leader}
    echo 19 >/proc/${leader}/autogroup || true
    timeout ${between(300, 600) / 1000} taskset -c "$core" sh -c 'while :; do :; done' || true`,
  ]);
}

/** @param {string} path @param {object} request @returns {Promise<any>} */
async function askEtcd(path, request) {
  const response = await fetch(`http://127.0.0.1:${port}/v3/${path}`, { method: "POST", body: JSON.stringify(request) });
  if (!response.ok) throw new Error(`etcd refused ${path}: ${await response.text()}`);
  return response.json();
}

/** Writes many revisions in the warm-up, and returns at a random time of the window.
 * @returns {Promise<void>} */
async function fillEtcd() {
  const later = sleep(between(2000, 4000));
  // Four digits are valid Base64.
  const success = Array.from({ length: 128 }, (_, i) => ({ requestPut: { key: String(1000 + i), value: "AAAA".repeat(25) } }));
  for (const end = Date.now() + 1200; Date.now() < end; ) await askEtcd("kv/txn", { success });
  await later;
}

/** Twice, since one compaction alone is no evidence. @returns {Promise<void>} */
async function compact() {
  for (let i = 0; i < 2; i++) {
    await fillEtcd();
    const { header } = await askEtcd("maintenance/status", {});
    await askEtcd("kv/compaction", { revision: header.revision });
  }
}

/** @returns {Promise<unknown>} */
async function defragment() {
  await fillEtcd();
  return askEtcd("maintenance/defragment", {});
}

/** Under a supervisor, so that its threads are sampled. @returns {string} */
function describeStub() {
  const file = join(directory, "stub.toml");
  writeFileSync(
    file,
    `protocol = "wire"
executable = "{build}/raftperf-stub"
ports.client = 8300
start.command = ["{executable}", "--listen", "{address.client}", "--run-token", "{run_token}"]
durability = { default = "memory", memory.data_dir = "tmpfs" }
profiles.native.operation = "append"
`,
  );
  return resolve(file);
}

/** @type {Record<string, () => Trial>} By the cause that is right. */
const CASES = {
  snapshot: () => ({ command: `libraft ${BRIEF} --set snapshot_threshold=${between(1000, 1800)}` }),
  stopped: () => ({ command: `libraft ${BRIEF}`, disturb: ({ nodes }) => stop(nodes[0]) }),
  disk_sync: () => ({
    command: `libraft ${BRIEF} --durability fsync --fault slow-disk-all:${between(30, 100)}ms@${between(200, 900)}ms+400ms`,
  }),
  cpu_wait: () => ({ command: `libraft ${BRIEF}`, disturb: hog }),
  client: () => ({ command: `libraft ${BRIEF}`, disturb: ({ client }) => stop(client) }),
  garbage_collection: () => ({
    command: `zookeeper --durability memory --rate ${between(200, 250)} --keys 10 --value-size 13000 --max-inflight 20 --warmup 3s --measure 3s --set heap=32MiB`,
  }),
  compaction: () => ({ command: `${ETCD} --measure 8s`, disturb: compact }),
  defragmentation: () => ({ command: `${ETCD} --measure 4s`, disturb: defragment }),
  healthy: () => ({ command: `${describeStub()} --cluster-size 1 ${BRIEF}` }),
};

const [program, ...chosen] = positionals;
if (!program || chosen.some((name) => !(name in CASES)) || !Number.isInteger(runs) || runs < 1) {
  console.error(`usage: node validation/causes.mjs RAFTPERF [CASE...] [--runs N] [--out DIR] [--port-base PORT]
  CASE    ${Object.keys(CASES).join(", ")} [all]
  --runs  runs per case [10]
  --out   results directory; an existing one is resumed [in results/]`);
  process.exit(2);
}
mkdirSync("results", { recursive: true });
directory = values.out ?? mkdtempSync("results/causes-");
console.error(`resume with --out ${directory}`);

/** @param {string} name @param {number} run @returns {Promise<string[]>} The largest share first. */
async function causesOf(name, run) {
  const { command, disturb } = CASES[name]();
  const out = join(directory, `${name}-${run}`);
  const record = await watchRun(resolve(program), `${command} --port-base ${port}`, out, (live) =>
    live.second === 1 ? disturb?.(live) : undefined,
  );
  return record.stalls.causes.map((/** @type {{cause: string}} */ each) => each.cause);
}

/** @type {(key: string, measure: () => Promise<string[]>) => Promise<string[]>} */
const once = journal(directory);
const rows = [];
for (const name of chosen.length ? chosen : Object.keys(CASES)) {
  const counts = { right: 0, unexplained: 0, wrong: 0 };
  for (let run = 0; run < runs; ++run) {
    const causes = await once(`${name} ${run}`, () => causesOf(name, run));
    const main = causes[0] ?? "unexplained";
    if (name === "healthy") {
      ++counts[causes.every((cause) => cause === "unexplained") ? "right" : "wrong"];
    } else {
      ++counts[main === name ? "right" : main === "unexplained" ? "unexplained" : "wrong"];
    }
  }
  if (counts.wrong > 0 || counts.right < 0.9 * runs) process.exitCode = 1;
  rows.push([name, ...Object.values(counts).map(String)]);
}
printTable([`cause, ${runs} runs each`, "right", "no cause named", "wrong"], rows);
