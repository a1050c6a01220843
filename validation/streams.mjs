// SPDX-License-Identifier: Apache-2.0
//
// What watches and ranges cost the client. Exits 1 unless one worker receives 200,000 events/s from the stub, and takes at
// most a fifth of the CPU time of etcd's tools/benchmark. It takes about four minutes, on loopback.
//   node validation/streams.mjs build   # after `make test`, with `benchmark` in PATH
import fs from "node:fs";
import path from "node:path";
import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";

import { Place, until } from "../tests/foreign/place.mjs";
import { ratesDuring, startEtcd } from "./lone_etcd.mjs";
import { goal, printTable, text } from "./markdown.mjs";

const ROUNDS = 3;
const SAMPLE_S = 2;
const SHARE_MAX = 0.2;
const EVENTS = /^etcd_debugging_mvcc_events_total (\S+)$/m;
const RANGES = /^grpc_server_started_total\{grpc_method="Range".* (\S+)$/m;
const WATCH = "watch-latency --streams 100 --watchers-per-stream 1 --put-total 100000 --val-size 1024";
const RANGE = "range  --prefix --total 1000000";  // The key is empty.
/** @typedef {{counter: RegExp, ours: string, theirs: string}} Case */
/** @type {Record<string, Case>} Values have 1 KiB, and the store has 500 keys. */
const CASES = {
  "an event, 100 watchers of 200 writes/s": { counter: EVENTS, ours: "--watchers 100 --rate 200", theirs: `${WATCH} --put-rate 200` },
  "an event, 100 watchers of one writer": { counter: EVENTS, ours: "--watchers 100 --threads 1", theirs: `${WATCH} --put-rate 100000` },
  "a range of 500 keys, 100/s": { counter: RANGES, ours: "--mix list --keys 500 --rate 100", theirs: `${RANGE} --clients 10 --rate 100` },
  "a range of 500 keys, 10 clients": { counter: RANGES, ours: "--mix list --keys 500 --threads 10", theirs: `${RANGE} --clients 10` },
  "a range of one key, 4,000/s": { counter: RANGES, ours: "--mix get --keys 500 --rate 4000", theirs: `${RANGE} --limit 1 --clients 10 --rate 4000` },
  "a range of one key, 100 clients": { counter: RANGES, ours: "--mix get --keys 500 --threads 100", theirs: `${RANGE} --limit 1 --clients 100` },
};
const build = path.resolve(process.argv[2] ?? "build");
const program = path.join(build, "raftperf");

/** @param {number | undefined} pid @returns {number} Of all its threads, in seconds. */
const cpuTime = (pid) => fs.readdirSync(`/proc/${pid}/task`).reduce(
  (sum, thread) => sum + parseInt(fs.readFileSync(`/proc/${pid}/task/${thread}/schedstat`, "utf8"), 10) / 1e9, 0);

/** @param {Case} load @param {boolean} isOurs @returns {Promise<number>} CPU time in µs for each thing that etcd counted. */
async function cost(load, isOurs) {
  let us = 0;
  await Place.with(async (place) => {
    const address = await startEtcd(place, program);
    /** @param {string} words */
    const benchmark = (words) => place.start(["benchmark", "--endpoints", address, ...words.split(" ")]);
    if (!isOurs) await benchmark("put --sequential-keys --key-space-size 500 --total 500 --val-size 1024").ended;
    const tool = isOurs ? place.start([program, "run", "etcd", "--nodes", address, "--value-size", "1024", "--pace", "block",
      "--warmup", "0", "--measure", "1m", ...load.ours.split(" ")]) : benchmark(load.theirs);
    await (isOurs ? until(() => tool.output().includes(" s at qps="), tool.output) : sleep(1000));
    const before = cpuTime(tool.pid);
    const [rate] = await ratesDuring(address, [load.counter], () => sleep(1000 * SAMPLE_S));
    us = (1e6 * (cpuTime(tool.pid) - before)) / (rate * SAMPLE_S);
  });
  return us;
}

/** @param {Place} place @returns {Promise<void>} */
async function receiveFromStub(place) {
  const port = Place.nextPort++;
  await place.serve(port, [path.join(build, "tests/foreign/peer"), "-address", `127.0.0.1:${port}`, "watch-stub"]);
  const tool = place.start([program, "run", "etcd", "--nodes", `127.0.0.1:${port}`, "--verify", "off", "--preflight", "off",
    "--watchers", "20", "--rate", "10000", "--warmup", "0", "--measure", "5s", "--out", "stub"]);
  await tool.ended;
  const { watch, watch_lag_ns: lag } = JSON.parse(fs.readFileSync(path.join(place.directory, "stub/run.json"), "utf8"));
  const rate = watch.matched / 5;
  printTable(["events/s from the stub", "share of a core", "lag p99 ms"],
    [[goal(text(rate), rate >= 200_000 && lag.max < 1e9), (watch.cpu_s / 5).toFixed(2), text(lag.p99 / 1e6)]]);
}

/** @param {number[]} numbers @returns {number} */
const median = (numbers) => [...numbers].sort((a, b) => a - b)[numbers.length >> 1];

Place.nextPort = 9700;
await Place.with(receiveFromStub);
const rows = [];
for (const [name, load] of Object.entries(CASES)) {
  /** @type {number[][]} */
  const pairs = [];
  while (pairs.length < ROUNDS) pairs.push([await cost(load, true), await cost(load, false)]);
  const share = median(pairs.map(([ours, theirs]) => ours / theirs));
  rows.push([name, ...[0, 1].map((side) => text(median(pairs.map((pair) => pair[side])))), goal(share.toFixed(2), share <= SHARE_MAX)]);
}
printTable(["CPU time for", "raftperf, µs", "`benchmark`, µs", "ratio"], rows);
