// SPDX-License-Identifier: Apache-2.0
//
// The loads of the suite, and what must hold after each.
import assert from "node:assert/strict";

import { until } from "./place.mjs";

export const STEADY = ["--rate", "200", "--measure", "2s"];
export const CLOSED = ["--threads", "40", "--measure", "1s"];
/** Longer than the idle timeouts of the tests. */
export const QUIET_SPELL_S = 0.9;

/** @param {import("./place.mjs").Place} place @returns {string[]} Three bursts with quiet spells between them. */
export function bursts(place) {
  const times = [0, 1, 2].flatMap((burst) => Array.from({ length: 50 }, (_, i) => burst * (QUIET_SPELL_S + 0.1) + i * 0.002));
  return ["--arrival", place.write("bursts.txt", times.join("\n"))];
}

/**
 * Nothing failed, and the server has answered as many requests as raftperf says.
 * @param {{record: any, said: string}} run
 * @param {{output: () => string}} server
 * @param {string} served How its log names a request of raftperf's.
 * @returns {Promise<void>}
 */
export async function assertAllServed({ record, said }, server, served) {
  assert.ok(record.books.ok > 0, said);
  assert.equal(record.books.ok, record.books.scheduled, said);
  assert.equal(record.client.protocol_errors, 0, said);
  const count = () => server.output().split(served).length - 1;
  // Beside the load: the preflight write, and a sample of 200 keys with one that is written twice and a marker.
  const expected = record.books.ok + 1 + (record.safety.checks.some((/** @type {any} */ check) => check.sample) ? 203 : 0);
  await until(() => count() >= expected, () => `the server counts ${count()} of ${expected}`);
  assert.ok(count() <= expected + record.counts.resent_unproven, `the server counts ${count()}, not ${expected}`);
}
