// SPDX-License-Identifier: Apache-2.0
//
// Checks that a rolling restart interrupts the service of a library for less than 0.2 s. Beside raftperf, a client that shares no
// code with it sends one linearizable read after the other. Prints Markdown, and exits 1 if either sees a longer gap.
//   node validation/handover.mjs BUILD/raftperf SYSTEM...
import { Buffer } from "node:buffer";
import { spawn } from "node:child_process";
import { once } from "node:events";
import fs from "node:fs";
import net from "node:net";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { commandLine } from "./libraries.mjs";
import { goal, printTable } from "./markdown.mjs";

const PORT = 26000;
const GAP_MAX_MS = 200;
const [HELLO, GET] = [1, 4];
const HELLO_REPLY_BYTES = 36;
const { program, libraries } = commandLine();

/** @param {number} kind @param {Buffer} body @returns {Buffer} */
const frame = (kind, body) => Buffer.concat([Buffer.from([body.length, 0, 0, 0, kind]), Buffer.alloc(11), body]);

/** Reads from one node until the connection ends. @param {number} node @param {() => void} served @returns {Promise<void>} */
async function readFrom(node, served) {
  const socket = net.connect({ host: "127.0.0.1", port: PORT + node, noDelay: true });
  const get = frame(GET, Buffer.alloc(8));
  socket.write(Buffer.concat([frame(HELLO, Buffer.from("RAFTWIRE\x01\0\x01\0", "latin1")), get]));
  let input = Buffer.alloc(0);
  for await (const bytes of socket) {
    input = Buffer.concat([input, bytes]);
    const reply = input.subarray(HELLO_REPLY_BYTES);
    if (reply.length < 16 || reply.length < 16 + reply.readUInt32LE()) continue;
    if (reply[5] === 0) served();
    input = input.subarray(0, HELLO_REPLY_BYTES);
    await sleep(10);
    socket.write(get);
  }
}

/** @param {import("./libraries.mjs").Library} library @returns {Promise<string[]>} */
async function check({ name, knobs }) {
  const out = path.join(path.dirname(program), "bench-handover", name);
  fs.rmSync(out, { recursive: true, force: true });
  // A restarted JVM is cold. With its optimising compiler or 500 writes a second, that alone overloads two cores.
  const load = "heap" in knobs ? ["--rate", "100", "--warmup", "8s", "--measure", "30s", "--server-flags=-J-XX:TieredStopAtLevel=1"]
    : ["--rate", "500", "--warmup", "1s", "--measure", "10s"];
  const tool = spawn(program, ["run", name, "--profile", "uniform", "--port-base", `${PORT}`, ...load,
    "--fault", "rolling-restart@2s", "--progress", "json", "--out", out], { stdio: ["ignore", "pipe", "ignore"] });
  const ended = once(tool, "close");
  await Promise.race([once(tool.stdout, "data"), ended]);
  tool.stdout.resume();
  /** @type {number[]} */
  const times = [];
  await Promise.all([0, 1, 2].map(async (node) => {
    while (tool.exitCode === null && tool.signalCode === null) {
      await readFrom(node, () => times.push(Date.now())).catch(() => {});
      await sleep(10);
    }
  }));
  const { faults, response_ns: { max }, books, window } = JSON.parse(fs.readFileSync(path.join(out, "run.json"), "utf8"));
  const outage = 1000 * Math.max(...faults.map((/** @type {{outage_s: number}} */ each) => each.outage_s));
  const start = Date.parse(window.start_utc);
  const end = start + 1000 * window.measure_s;
  const served = [start, ...times.filter((time) => time > start && time < end), end];
  const gap = Math.max(...served.slice(1).map((time, i) => time - served[i]));
  return [name, goal(`${tool.exitCode}`, tool.exitCode === 0), `${books.scheduled - books.ok}`,
    goal(outage > 0 ? outage.toFixed(0) : "none", outage < GAP_MAX_MS), (max / 1e6).toFixed(0), goal(`${gap}`, gap < GAP_MAX_MS)];
}

/** @type {string[][]} */
const rows = [];
for (const library of libraries.filter((each) => !("handover" in each.limitations))) rows.push(await check(library));
printTable(["rolling restart", "exit status", "failed writes", "outage, ms", "slowest write, ms", "other client's gap, ms"], rows);
