// SPDX-License-Identifier: Apache-2.0
//
// gRPC. grpc-go's client sends requests beside raftperf, and where it has no failure raftperf has none.
import assert from "node:assert/strict";
import test from "node:test";

import { assertAllServed, bursts, CLOSED, QUIET_SPELL_S, STEADY } from "./conditions.mjs";
import { PEER, Place } from "./place.mjs";
import { go, haproxy, nginx, node } from "./servers.mjs";

Place.nextPort = 9200;
const TLS = { secure: true };
const RELOAD = { reloads: true };
const IDLE = { isQuiet: true };
const CASES = {
  "nginx: defaults, which recycle after 1,000 requests": [nginx, {}, { load: CLOSED }],
  "nginx: recycling": [nginx, { lines: "keepalive_requests 30;" }, { load: CLOSED, resends: true }],
  "nginx: idle timeout": [nginx, { lines: "keepalive_timeout 300ms; client_header_timeout 700ms;" }, IDLE],
  "nginx: limit of streams": [nginx, { lines: "http2_max_concurrent_streams 4;" }, { load: CLOSED }],
  "nginx: TLS and recycling": [nginx, { lines: "keepalive_requests 30;" }, TLS],
  "nginx: reload": [nginx, {}, RELOAD],
  "HAProxy: defaults": [haproxy],
  "HAProxy: idle timeout": [haproxy, { lines: "timeout client 700ms" }, IDLE],
  "HAProxy: limit of streams": [haproxy, { global: "tune.h2.max-concurrent-streams 4" }, { load: CLOSED }],
  "HAProxy: TLS": [haproxy, {}, TLS],
  "HAProxy: reload": [haproxy, {}, RELOAD],
  "Node: defaults": [node],
  "Node: idle timeout": [node, { idleMs: 700 }, IDLE],
  "Node: limit of streams": [node, { options: { settings: { maxConcurrentStreams: 4 } } }, { load: CLOSED }],
  "Node: TLS": [node, {}, TLS],
  "grpc-go: defaults": [go],
  "grpc-go: recycling": [go, { flags: ["-age", "200ms"] }, { load: CLOSED }],
  "grpc-go: idle timeout": [go, { flags: ["-idle", "300ms"] }, IDLE],
  "grpc-go: TLS and recycling": [go, { flags: ["-age", "300ms"] }, TLS],
  "grpc-go: reload": [go, {}, RELOAD],
};
const describe = (place) =>
  place.write("service.toml", `protocol = "grpc"\n[grpc]\nmethod = "test.Store/Ours"\nrequest = '1: "raftperf/{key}" 2: "{value}"'\n`);

for (const [name, [start, settings, { load = STEADY, secure, reloads, isQuiet, resends } = {}]] of Object.entries(CASES)) {
  test(name, () => Place.with(async (place) => {
    const tls = secure && place.certificate();
    const server = await start(place, { ...settings, tls, grpc: true });
    const address = `127.0.0.1:${server.port}`;
    const witness = place.start([PEER, "-address", address, "-interval", isQuiet ? "1s" : "50ms", ...(tls ? ["-cert", tls.cert] : []),
      "grpc-client"]);
    const run = await place.measure([describe(place), "--nodes", ...(tls ? [`https://${address}`, "--cacert", tls.cert] : [address]),
      ...(isQuiet ? bursts(place) : load)], reloads && server.reload);
    witness.signal("SIGTERM");
    await witness.ended;
    const { ok, failed } = JSON.parse(witness.output());
    assert.ok(ok > 0 && failed === 0, witness.output());
    await assertAllServed(run, server, "served /test.Store/Ours");
    assert.ok((run.record.window.outage?.length_s ?? 0) < QUIET_SPELL_S - 0.1, run.said);
    if (resends) assert.match(run.said, /^sent again +\d/m);
  }));
}

test("a wait for the server's limit of streams names --connections", () => Place.with(async (place) => {
  const server = await go(place, { grpc: true, flags: ["-streams", "2", "-delay", "40ms"] });
  const load = [describe(place), "--nodes", `127.0.0.1:${server.port}`, ...STEADY];
  const few = await place.measure([...load, "--connections", "2"]);
  assert.match(few.said, /^in client +\d+ % of the response time, waiting for the server's limit of\s+requests\s+per\s+connection\s+\(--connections\)/m);
  assert.ok(few.record.window.outage || few.record.rig.reasons.some(({ code }) => code === "wait_streams"), few.said);
  const many = await place.measure([...load, "--connections", "32"]);
  assert.ok(10 * many.record.counts.waited_ns.streams < few.record.counts.waited_ns.streams, many.said);
}));

for (const [message, words] of [[[], /without a message/], [[1, 0, 0, 0, 0], /compressed/]]) {
  test(`status 0 is no success with the response ${words.source}`, () => Place.with(async (place) => {
    const server = await node(place, { grpc: true, message });
    const { record, said } = await place.measure([describe(place), "--nodes", `127.0.0.1:${server.port}`, "--preflight", "off",
      "--rate", "50", "--measure", "300ms"]);
    assert.equal(record.books.ok, 0, said);
    assert.match(said.replace(/\s+/g, " "), words);
  }));
}
