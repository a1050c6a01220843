// SPDX-License-Identifier: Apache-2.0
//
// An HTTP server that answers in 20 ms. Each write leaves work behind, and writes wait once half a second of it is queued.
//   node backlog_server.mjs WORK_MS ADDRESS RUN_TOKEN
import http from "node:http";

const [workMs, address, token] = process.argv.slice(2);
const [host, port] = address.split(":");
let doneAt = 0;

http.createServer((request, response) => {
  const now = performance.now();
  doneAt = Math.max(doneAt, now) + Number(workMs);
  request.resume();
  setTimeout(() => response.end("ok"), Math.max(20, doneAt - now - 500));
}).listen({ host, port: Number(port) }, () => console.log(`{"event":"ready","run_token":${token}}`));
