// SPDX-License-Identifier: Apache-2.0
//
// Runs `bench` against stubs whose capacity follows from arithmetic, and exits 1 unless the edge and the maximum throughput
// are within 10 % of it. Any idle machine can offer their rates. Without names it measures all, in about six minutes.
//   node validation/known_capacity.mjs build/raftperf [plain] [distant] [pausing]
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import process from "node:process";

const CAPACITY = 2000;
/** `confirmed` is the least share of the edge. The targets leave room for a pause of the host.
 * @type {Record<string, {flags: string, options: string, edge: number, throughput: number, confirmed: number}>} */
const STUBS = {
  plain: { flags: "", options: "--p99 500ms --warmup 200ms --measure 500ms --within 80s",
    edge: CAPACITY, throughput: CAPACITY, confirmed: 0.8 },
  distant: { flags: "--delay 150ms", options: "--p99 250ms", edge: CAPACITY, throughput: CAPACITY, confirmed: 0.8 },
  // A pause and one service time exceed the target by 8.5 ms, which the backlog stretches by 1 / (1 - rate / capacity).
  // That may be 1 % of the period.
  pausing: { flags: "--pause 2s:58ms", options: "--p99 50ms",
    edge: CAPACITY * (1 - 8.5 / 20), throughput: CAPACITY * (1 - 58 / 2000), confirmed: 0.75 },
};
const [program, ...chosen] = process.argv.slice(2);

/** @param {string} name @param {unknown} value @param {number} low @param {number} high @returns {void} */
function expectBetween(name, value, low, high) {
  const met = typeof value === "number" && low <= value && value <= high;
  process.stdout.write(`${met ? "ok" : "FAILED"}: ${name} is ${value}; expected ${Math.round(low)} to ${Math.round(high)}\n`);
  if (!met) process.exitCode = 1;
}

/** @param {string} name @returns {Promise<void>} */
async function measure(name) {
  const { flags, options, edge, throughput, confirmed } = STUBS[name];
  const out = mkdtempSync(`${tmpdir()}/raftperf-known-capacity-`);
  const stub = spawn(`${program}-stub`, `--listen 127.0.0.1:0 --capacity ${CAPACITY}/s --parent ${process.pid} ${flags}`.trim().split(" "));
  try {
    const address = String(/127\.0\.0\.1:\d+/.exec(String(await once(stub.stdout, "data"))));
    const bench = spawnSync(program, ["bench", "libraft", "--nodes", address, ...options.split(" "), "--out", out], { stdio: "inherit" });
    expectBetween(`${name}: the exit status`, bench.status, 0, 0);
    const [result] = JSON.parse(spawnSync(program, ["analyze", out, "--json"], { encoding: "utf8" }).stdout).answer.systems;
    expectBetween(`${name}: the confirmed rate`, result.confirmed_per_s, confirmed * edge, edge);
    expectBetween(`${name}: the edge`, result.rate_per_s, 0.9 * edge, 1.1 * edge);
    expectBetween(`${name}: the maximum throughput`, result.max_throughput?.rate_per_s, 0.9 * throughput, 1.1 * throughput);
  } finally {
    stub.kill();
    rmSync(out, { recursive: true, force: true });
  }
}

const unknown = chosen.filter((name) => !Object.hasOwn(STUBS, name));
if (!program || unknown.length > 0) {
  console.error(`usage: node validation/known_capacity.mjs build/raftperf [${Object.keys(STUBS).join("] [")}]`);
  process.exit(2);
}
for (const name of chosen.length > 0 ? chosen : Object.keys(STUBS)) await measure(name);
