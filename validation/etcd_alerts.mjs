// SPDX-License-Identifier: Apache-2.0
//
// Offers the load of a Kubernetes cluster for 15 minutes, and evaluates the latency rules of etcd's monitoring mixin on the
// members' own histograms. Prints Markdown, and exits 1 if the run misses its target or a rule would fire.
//   node validation/etcd_alerts.mjs build/raftperf NODES [OPTION OF run...]
import { spawn } from "node:child_process";
import { once } from "node:events";
import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import { goal, printTable } from "./markdown.mjs";

/** @typedef {Map<number, number>} Histogram The count up to each bound in seconds, ascending. */

const PORT = 26000;
const SCRAPE_S = 15;
const WINDOW_S = 300;
const FIRES_AFTER_S = 600;
const RULES = [
  { name: "etcdGRPCRequestsSlow", limit_s: 0.15, series: /^grpc_server_handling_seconds(?!.*Defragment).*"unary"/ },
  { name: "etcdMemberCommunicationSlow", limit_s: 0.15, series: /^etcd_network_peer_round_trip_time_seconds/ },
  { name: "etcdHighFsyncDurations", limit_s: 0.5, series: /^etcd_disk_wal_fsync_duration_seconds/ },
  { name: "etcdHighCommitDurations", limit_s: 0.25, series: /^etcd_disk_backend_commit_duration_seconds/ },
];

/** @returns {Promise<Map<string, Histogram>>} By metric, labels and member. */
async function scrape() {
  const all = new Map();
  for (const member of [0, 1, 2]) {
    const page = await (await fetch(`http://127.0.0.1:${PORT + member}/metrics`)).text();
    for (const [, series, bound, count] of page.matchAll(/^(\w+_bucket\{.*)le="(.+)"\} (\S+)$/gm)) {
      const key = `${series} node${member}`;
      all.set(key, (all.get(key) ?? new Map()).set(bound === "+Inf" ? Infinity : Number(bound), Number(count)));
    }
  }
  return all;
}

/** Interpolated within its bucket; 0 without samples. @param {Histogram} [from] @param {Histogram} [to] @returns {number} */
function p99Between(from, to = new Map()) {
  const buckets = [[0, 0], ...[...to].map(([bound, count]) => [bound, count - (from?.get(bound) ?? 0)])];
  const rank = 0.99 * buckets[buckets.length - 1][1];
  const at = buckets.findIndex(([, count]) => count >= rank);
  if (at === 0) return 0;
  const [[low, below], [high, upTo]] = buckets.slice(at - 1);
  return high === Infinity ? low : low + ((high - low) * (rank - below)) / (upTo - below);
}

/** @param {(typeof RULES)[number]} rule @param {Map<string, Histogram>[]} scrapes @returns {string[]} */
function evaluate({ name, limit_s, series }, scrapes) {
  let [worst, longest, method] = [0, 0, ""];
  for (const key of [...(scrapes.at(-1)?.keys() ?? [])].filter((each) => series.test(each))) {
    let above = 0;
    for (const [i, now] of scrapes.entries()) {
      const p99 = p99Between(scrapes[Math.max(0, i - WINDOW_S / SCRAPE_S)].get(key), now.get(key));
      above = p99 > limit_s ? above + SCRAPE_S : 0;
      if (p99 > worst) method = /grpc_method="(\w+)"/.exec(key)?.[1] ?? "";
      [worst, longest] = [Math.max(worst, p99), Math.max(longest, above)];
    }
  }
  return [`\`${name}\``, `${1000 * limit_s}`, goal(worst > 0 ? (1000 * worst).toFixed(0) + (method && ` (${method})`) : "no samples", worst > 0),
    goal(`${longest}`, longest < FIRES_AFTER_S)];
}

const [program, nodes, ...options] = process.argv.slice(2);
if (!nodes) {
  console.error("usage: node validation/etcd_alerts.mjs build/raftperf NODES [OPTION OF run...]");
  process.exit(2);
}
const tool = spawn(program, ["run", "etcd", "--workload", `kubernetes:${nodes}`, "--port-base", `${PORT}`, "--warmup", "0",
  ...(options.includes("--measure") ? [] : ["--measure", "15m"]), "--server-flags=--metrics=extensive", "--progress", "json", ...options],
{ stdio: ["ignore", "pipe", 2] });
const ended = once(tool, "close");
await Promise.race([once(/** @type {import("node:stream").Readable} */ (tool.stdout), "data"), ended]);
tool.stdout?.resume();
/** @type {Map<string, Histogram>[]} */
const scrapes = [];
while (tool.exitCode === null && tool.signalCode === null) {
  await scrape().then((each) => scrapes.push(each), (error) => console.error(`a scrape failed: ${error.message}`));
  await Promise.race([sleep(1000 * SCRAPE_S, undefined, { ref: false }), ended]);
}
console.log(`The run's exit status: ${goal(`${tool.exitCode}`, tool.exitCode === 0)}; ${scrapes.length} scrapes.\n`);
printTable(["rule", "limit, ms", "worst p99 of a series, ms", `longest above the limit, s (fires at ${FIRES_AFTER_S})`],
  RULES.map((rule) => evaluate(rule, scrapes)));
