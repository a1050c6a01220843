// SPDX-License-Identifier: Apache-2.0
//
// An HTTP server that computes for CPU_MS before it answers, or else waits 20 ms.
// Each write leaves work behind, and writes wait once half a second of it is queued.
//   node backlog_server.mjs WORK_MS CPU_MS ADDRESS RUN_TOKEN
import http from "node:http";

const [workMs, cpuMs, address, token] = process.argv.slice(2);
const [host, port] = address.split(":");
let doneAt = 0;

http.createServer((request, response) => {
  const start = process.cpuUsage();
  for (let used = 0; used < 1000 * Number(cpuMs);) {
    const { user, system } = process.cpuUsage(start);
    used = user + system;
  }
  const now = performance.now();
  doneAt = Math.max(doneAt, now) + Number(workMs);
  request.resume();
  setTimeout(() => response.end("ok"), Math.max(Number(cpuMs) > 0 ? 0 : 20, doneAt - now - 500));
}).listen({ host, port: Number(port) }, () => console.log(`{"event":"ready","run_token":${token}}`));
