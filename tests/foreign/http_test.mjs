// SPDX-License-Identifier: Apache-2.0
//
// HTTP/1.1. curl sends requests beside raftperf, and where it has no failure raftperf has none.
import assert from "node:assert/strict";
import test from "node:test";

import { assertAllServed, bursts, CLOSED, QUIET_SPELL_S, STEADY } from "./conditions.mjs";
import { Place } from "./place.mjs";
import { go, haproxy, nginx, node } from "./servers.mjs";

Place.nextPort = 9100;
const TLS = { secure: true };
const RELOAD = { reloads: true };
const IDLE = { isQuiet: true };
const CASES = {
  "nginx: defaults, with fewer connections than raftperf's": [nginx],
  "nginx: recycling": [nginx, { lines: "keepalive_requests 10;" }, { load: CLOSED }],
  "nginx: idle timeout": [nginx, { lines: "keepalive_timeout 300ms; client_header_timeout 700ms;" }, IDLE],
  "nginx: TLS and recycling": [nginx, { lines: "keepalive_requests 50;" }, TLS],
  "nginx: reload": [nginx, {}, RELOAD],
  "HAProxy: defaults": [haproxy],
  "HAProxy: no keep-alive": [haproxy, { lines: "option httpclose" }],
  "HAProxy: idle timeout, announced by 408": [haproxy, { lines: "timeout http-keep-alive 300ms\n timeout http-request 700ms" }, IDLE],
  "HAProxy: TLS": [haproxy, {}, TLS],
  "HAProxy: reload": [haproxy, {}, RELOAD],
  "Node: defaults, for longer than its idle timeout": [node, {}, { load: ["--rate", "120", "--measure", "10s"] }],
  "Node: recycling": [node, { properties: { maxRequestsPerSocket: 10 } }, { load: CLOSED }],
  "Node: idle timeout": [node, { properties: { timeout: 700 } }, IDLE],
  "Node: TLS": [node, {}, TLS],
  "net/http: defaults": [go],
  "net/http: idle timeout": [go, { flags: ["-idle", "700ms"] }, IDLE],
  "net/http: TLS": [go, {}, TLS],
  "net/http: reload": [go, {}, RELOAD],
};
const describe = (place) => place.write("service.toml", 'protocol = "http"\n[http]\npath = "/ours/{prefix}{key}"\n');

for (const [name, [start, settings, { load = STEADY, secure, reloads, isQuiet } = {}]] of Object.entries(CASES)) {
  test(name, () => Place.with(async (place) => {
    const tls = secure && place.certificate();
    const server = await start(place, { ...settings, tls });
    const address = `${tls ? "https" : "http"}://127.0.0.1:${server.port}`;
    const trust = tls ? ["--cacert", tls.cert] : [];
    const curl = place.start(["curl", "--silent", "--show-error", "--fail", "--fail-early", "--noproxy", "*", "--http1.1", ...trust,
      "--data", "x", ...(isQuiet ? ["--rate", "1/s", `${address}/witness/[1-3]`] : ["--rate", "50/s", `${address}/witness/[1-120]`])]);
    const few = tls || isQuiet ? ["--max-inflight", "200"] : [];
    const run = await place.measure([describe(place), "--nodes", address, ...trust, ...few, ...(isQuiet ? bursts(place) : load)],
      reloads && server.reload);
    assert.equal(await curl.ended, 0, curl.output());
    await assertAllServed(run, server, "served /ours/");
    assert.ok((run.record.window.outage?.length_s ?? 0) < QUIET_SPELL_S - 0.1, run.said);
  }));
}

test("one pause is one stall, and no change of level", () => Place.with(async (place) => {
  const server = await node(place, { pause: { at: 50, ms: 3000 } });
  const { record, said } = await place.measure([describe(place), "--nodes", `127.0.0.1:${server.port}`, "--rate", "100", "--measure", "8s"]);
  assert.ok(record.window.outage.length_s > 2.5, said);
  assert.equal(record.change, null, said);
  assert.ok(!record.rig.reasons.some(({ code }) => code === "drift"), said);
}));

test("writes that are applied and never answered are named in the headline", () => Place.with(async (place) => {
  const server = await node(place, { dropEvery: 50 });
  const { record, said } = await place.measure([describe(place), "--nodes", `127.0.0.1:${server.port}`, "--threads", "1", "--measure", "2s"]);
  assert.ok(record.findings.some(({ code }) => code === "sent_twice"), said);
  assert.match(said, /got\s+no\s+response,\s+and\s+were\s+sent\s+again/);
}));

test("a limit of the client's own is named instead of the rate", () => Place.with(async (place) => {
  const server = await go(place, { flags: ["-delay", "50ms"] });
  const { record, said } = await place.measure([describe(place), "--nodes", `127.0.0.1:${server.port}`, ...STEADY, "--max-inflight", "4"]);
  assert.ok(record.books.dropped.inflight_cap > 100, said);
  assert.ok(record.window.outage || record.rig.reasons.some(({ code }) => code === "cap_bound"), said);
}));

test("a table of absolute times is replayed at a speed", () => Place.with(async (place) => {
  const server = await go(place, {});
  const rows = Array.from({ length: 150 }, (_, i) => `2026-01-31 18:0${i < 120 ? 0 : 3}:0${i % 10}.5,${i}`);
  const trace = place.write("trace.csv", ["TIMESTAMP,Tokens", ...rows].join("\n"));
  const run = await place.measure([describe(place), "--nodes", `127.0.0.1:${server.port}`, "--arrival", trace, "--arrival-as", "times", "--speed", "100"]);
  await assertAllServed(run, server, "served /ours/");
  assert.equal(run.record.window.measure_s, 2);
  assert.equal(run.record.window.busiest_per_s, 120);
}));

test("a refusal names the member", () => Place.with(async (place) => {
  const members = [await nginx(place, {}), await nginx(place, { lines: "return 500 broken;" })];
  const { said } = await place.measure([describe(place), "--nodes", members.map(({ port }) => `127.0.0.1:${port}`).join(), "--send-to", "all",
    "--max-inflight", "200", "--preflight", "off", ...STEADY]);
  assert.match(said, /^refused .* by node1: "HTTP 500:\s+broken"/m);
}));
