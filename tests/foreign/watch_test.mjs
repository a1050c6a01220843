// SPDX-License-Identifier: Apache-2.0
//
// Watches, against a stub made of grpc-go and etcd's own message types, and against two releases of etcd.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import fs from "node:fs";
import path from "node:path";
import test from "node:test";

import { PEER, Place, RAFTPERF } from "./place.mjs";

Place.nextPort = 9500;
const DEBIAN_ETCD = "/usr/bin/etcd";
const isOldEtcd = fs.existsSync(DEBIAN_ETCD) && execFileSync(DEBIAN_ETCD, ["--version"], { encoding: "utf8" }).includes(" 3.4.23");

async function watchStub(place, flags, words) {
  const address = `127.0.0.1:${Place.nextPort++}`;
  await place.serve(Place.nextPort - 1, [PEER, "-address", address, ...flags, "watch-stub"]);
  return place.measure(["etcd", "--nodes", address, "--verify", "off", "--preflight", "off", "--watchers", "2", "--rate", "100", ...words]);
}

test("the lag is the stub's delay within 5 %, also through a stall", () => Place.with(async (place) => {
  const { record, said, status } = await watchStub(place, ["-delay", "500ms", "-at", "301", "-stall", "6s"], ["--measure", "4s", "--p99-of", "watch=1s"]);
  // The last 100 of 400 writes are 10 ms apart, and all arrive 6.5 s after the first of them.
  for (const [name, ms] of Object.entries({ p50: 500, p90: 6100, p99: 6460 })) {
    assert.ok(Math.abs(record.watch_lag_ns[name] / 1e6 / ms - 1) < 0.05, `${name}\n${said}`);
  }
  assert.deepEqual([record.watch.matched, record.watch.undelivered, record.watch.violations], [800, 0, []], said);
  assert.ok(record.watch.stalls.some((stall) => Math.abs(stall.length_s / 6 - 1) < 0.05), said);
  assert.notEqual(status, 0, said);
}));

for (const [defect, kind] of Object.entries({ drop: "missing", repeat: "repeated", reorder: "reordered" })) {
  test(`a ${kind} event is a safety violation`, () => Place.with(async (place) => {
    const { record, said, status } = await watchStub(place, ["-at", "20", "-defect", defect], ["--measure", "500ms"]);
    assert.deepEqual(record.watch.violations.map((each) => [each.kind, each.count]), [[kind, 2]], said);
    assert.match(record.safety.detail, /node0 .*key \d+ at revision 20 .*revision 2[01]/);
    assert.deepEqual([record.safety.status, status], ["violated", 1], said);
  }));
}

for (const [defect, kind] of Object.entries({ delete: "wrong_type", bare: "no_previous", invent: "invented", outside: "outside_range" })) {
  test(`${kind} is a safety violation`, () => Place.with(async (place) => {
    const { record, said, status } = await watchStub(place, ["-at", "20", "-defect", defect], ["--measure", "500ms", "--keys", "5"]);
    assert.deepEqual(record.watch.violations.map((each) => each.kind), [kind], said);
    assert.deepEqual([record.safety.status, status], ["violated", 1], said);
  }));
}

test("a member that drops its watches in silence is found out", () => Place.with(async (place) => {
  const { record, said, status } = await watchStub(place, ["-at", "20", "-defect", "mute"], ["--measure", "500ms"]);
  assert.deepEqual([record.watch.violations.map((each) => each.kind), status], [["progress_ahead"], 1], said);
}));

/** The kinds of violation that the shipped plan finds. */
async function defectsOf(place, executable) {
  const plan = new URL("../../sweep/watch-defects.toml", import.meta.url).pathname;
  const tool = place.start([RAFTPERF, "sweep", plan, "--executable", executable, "--port-base", "9520", "--out", "found"]);
  const status = await tool.ended;
  const root = path.join(place.directory, "found");
  const records = execFileSync("find", [root, "-name", "run.json"], { encoding: "utf8" }).trim().split("\n")
    .map((file) => JSON.parse(fs.readFileSync(file, "utf8")));
  const watches = records.map((record) => record.watch);
  assert.ok(watches.length >= 2 && watches.every((watch) => watch.matched > 0), tool.output());
  return { status, records, said: tool.output(), kinds: [...new Set(watches.flatMap((watch) => watch.violations.map((each) => each.kind)))].sort() };
}

test("the shipped plan finds three defects of etcd 3.4.23", { skip: !isOldEtcd && "needs Debian 12's etcd" }, () => Place.with(async (place) => {
  const { status, said, kinds } = await defectsOf(place, DEBIAN_ETCD);
  assert.deepEqual([status, kinds], [1, ["missing", "progress_ahead", "progress_behind"]], said);
}));

test("the shipped plan finds none in the etcd of the build", () => Place.with(async (place) => {
  const { status, records, said, kinds } = await defectsOf(place, path.join(path.dirname(RAFTPERF), "etcd"));
  assert.deepEqual(kinds, [], said);
  for (const record of records) assert.deepEqual([record.watch.undelivered, record.safety.status], [0, "ok"], said);
  // A disturbed machine may spoil a measurement, and nothing else may fail the command.
  assert.ok(status === 0 || records.some((record) => record.rig.status === "INVALID" || record.load.status === "OVERLOADED"), said);
}));
