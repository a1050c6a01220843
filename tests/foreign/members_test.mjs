// SPDX-License-Identifier: Apache-2.0
//
// Changes of etcd's members, with etcd's client library and its JSON gateway as witnesses.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import http from "node:http";
import { json } from "node:stream/consumers";
import test from "node:test";
import { setTimeout as sleep } from "node:timers/promises";

import { PEER, Place } from "./place.mjs";

// A removed member can panic at a status request: etcd #21966.
const isUnknown = ({ log }) => !log.includes("panic: failed to find local ID in cluster members");
const BASE = 9540;
const own = (...words) => ["etcd", "--port-base", `${BASE}`, "--durability", "page-cache", "--rate", "200", ...words];
const step = (record, action) => record.faults.find((each) => each.action === action);

/** Replaces the leader, node0, while etcd's client writes through the other two. */
async function replaceLeader(place, fault) {
  let witness;
  const run = await place.measure(own("--measure", "11s", "--watchers", "3", "--fault", `${fault}@6s`), async () => {
    witness = place.start([PEER, "-address", `127.0.0.1:${BASE + 1},127.0.0.1:${BASE + 2}`, "etcd-client"]);
    await sleep(9000);
    witness.signal("SIGTERM");
    await witness.ended;
  });
  const { record, said } = run;
  assert.deepEqual(record.failures.filter(isUnknown), [], said);
  assert.ok(step(record, "added").catch_up_s >= step(record, "added").joined.promoted_s, said);
  assert.match(record.safety.detail, /3\/3 nodes agree.*watch events are ordered, unique and complete/, said);
  const stalls = record.stalls.list.filter(({ at_s, cause }) => at_s > 5 && cause !== "client");
  return { ...run, ours: Math.max(0, ...stalls.map((each) => each.length_ms)), theirs: JSON.parse(witness.output().trim().split("\n").at(-1)).gap_ms };
}

test("removing the leader stops writes for an election", (t) => Place.with(async (place) => {
  const { record, said, theirs } = await replaceLeader(place, "replace-leader");
  const removed = step(record, "removed");
  t.diagnostic(`outage ${removed.outage_s} s; etcd's client ${theirs} ms`);
  // etcd's election timeout is from 1 to 2 s, and a split vote takes another.
  assert.ok(removed.outage_s > 0.9 && removed.outage_s < 4.5, said);
  assert.ok(Math.abs(1000 * removed.outage_s - theirs) < 250, `${theirs} ms\n${said}`);
  assert.equal(record.cluster.leader_changes, 1, said);
  assert.ok(step(record, "added").joined.exposed_s > removed.outage_s - 0.25, said);
}));

test("with a transfer first, writes stop for under 0.2 s", (t) => Place.with(async (place) => {
  const { record, said, ours, theirs } = await replaceLeader(place, "replace-leader:transfer");
  t.diagnostic(`longest gap ${ours} ms; etcd's client ${theirs} ms`);
  assert.deepEqual(record.faults.map((each) => each.action), ["transferred", "removed", "added", "promoted"], said);
  assert.ok(step(record, "transferred").outage_s < 0.2, said);
  assert.ok(ours <= theirs + 100, `${ours} ms against ${theirs} ms\n${said}`);
}));

test("a removal that etcd accepts only after the load is no result", () => Place.with(async (place) => {
  const { record, said, status } = await place.measure(own("--measure", "1s", "--fault", "replace-leader@200ms"));
  assert.deepEqual(record.failures.filter(isUnknown), [], said);
  // etcd refuses it for five seconds, which a slow start can use up.
  const isLate = step(record, "removed").at_s >= 1;
  assert.equal(record.rig.reasons.some(({ code }) => code === "fault_missed"), isLate, said);
  assert.ok(!isLate || (status === (record.failures.length > 0 ? 4 : 1) && /after\s+the\s+load\s+had\s+ended/.test(said)), said);
}));

test("a leader that exits before its removal is noticed does not end the episodes", () => Place.with(async (place) => {
  const { record, said } = await place.measure(own("--measure", "5m", "--fault", "remove-leader@0s,recover:1m,restore-members@0s,recover:1m"));
  assert.deepEqual(record.faults.map((each) => each.action), ["removed", "added", "promoted"], said);
  assert.deepEqual(record.failures.filter(isUnknown), [], said);
}));

/** Null on an error. Not with fetch: on a busy machine its first call takes seconds, and the witness would start late. */
const ask = (node, route) => new Promise((resolve, reject) => {
  http.request(`http://127.0.0.1:${BASE + node}/v3/${route}`, { method: "POST" }, resolve).on("error", reject).end('{"key":"eA=="}');
}).then((response) => json(response).then((body) => (response.statusCode === 200 ? body : null))).catch(() => null);

/** When a member first lists a fourth, and when that one first serves a linearizable read. */
async function pollNewMember(hasEnded) {
  while (!hasEnded() && (await ask(0, "cluster/member/list"))?.members.length !== 4) await sleep(10);
  const added = performance.now();
  while (!hasEnded() && !(await ask(3, "kv/range"))) await sleep(10);
  return (performance.now() - added) / 1000;
}

/** The seconds for which the first three members did not respond, each silence with 0.25 s for its sampling. */
function silenceOfVoters({ cluster: { events } }) {
  return events.filter(({ code, node }) => code === "not_reachable" && node < 3).reduce((sum, { node, at_s }) => {
    const end = events.find((each) => each.code === "reachable" && each.node === node && each.at_s >= at_s);
    return sum + (end?.at_s ?? Infinity) - at_s + 0.25;
  }, 0);
}

test("a learner that joins 300 MB needs a snapshot, and serves when a polling client says so", (t) => Place.with(async (place) => {
  let polled;
  const { record, said } = await place.measure(own("--state-size", "300MB", "--measure", "4s", "--fault", "add-learner@3s"), async (tool) => {
    let ended = false;
    void tool.ended.then(() => { ended = true; });
    polled = await pollNewMember(() => ended);
  });
  const added = step(record, "added");
  t.diagnostic(`served after ${added.catch_up_s} s; polled ${polled} s`);
  assert.ok(added.returned.snapshots >= 1, said);
  assert.ok(Math.abs(added.catch_up_s / polled - 1) <= 0.2, `${polled} s\n${said}`);
  assert.deepEqual([record.workload.state_bytes, record.cluster.joined.length], [3e8, 1], said);
  // A learner takes nothing from the quorum, but a busy machine can silence a voter.
  assert.ok(added.joined.exposed_s <= silenceOfVoters(record), said);
  assert.equal(record.safety.status, "ok", said);
  assert.match(record.safety.detail, /acknowledged writes are on 4 nodes/, said);
}));

test("a voter that is silent while a learner joins leaves no failure to spare", () => Place.with(async (place) => {
  const { record, said } = await place.measure(own("--measure", "8s", "--fault", "stop-follower@1s+3s,add-learner@1500ms"));
  const { exposed_s } = step(record, "added").joined;
  assert.ok(exposed_s > 0 && exposed_s <= silenceOfVoters(record), said);
}));

for (const [kill, outcome] of [["kill-leader@6200ms", /quorum was lost/], ["kill-leader@6200ms+1s", null]]) {
  test(`a replacement with ${kill} ${outcome ? "says that the quorum was lost" : "completes"}, and leaves no process`, () => Place.with(async (place) => {
    // The state keeps the learner from being promoted before the kill.
    const { record, said, status } = await place.measure(
      own("--state-size", "60MB", "--measure", outcome ? "7s" : "12s", "--fault", `replace-follower@6s,${kill}`));
    assert.deepEqual(record.failures.filter(isUnknown), [], said);
    // The schedule itself takes the quorum, so the run is INVALID and etcd has not failed.
    const abandoned = record.cluster.events.find((each) => each.code === "change_abandoned");
    assert.ok(abandoned ? outcome?.test(abandoned.detail) && status === (record.failures.length > 0 ? 4 : 1) : step(record, "promoted"), `${abandoned?.detail}\n${said}`);
    assert.doesNotMatch(execFileSync("ps", ["-eo", "args"], { encoding: "utf8" }), new RegExp(place.directory));
  }));
}
