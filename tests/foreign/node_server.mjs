// SPDX-License-Identifier: Apache-2.0
//
// Node's own HTTP/1.1 or HTTP/2 server; the second answers any unary gRPC call. It prints a line for each request.
//   node node_server.mjs '{"port": 1234, "grpc": true, "options": {...}, "properties": {...}}'
// At SIGHUP it ends its connections gracefully.
import fs from "node:fs";
import http from "node:http";
import http2 from "node:http2";
import https from "node:https";

const { port, grpc, tls, idleMs, options = {}, properties = {}, pause, dropEvery, message = [0, 0, 0, 0, 0] } = JSON.parse(process.argv[2]);
const DELAY_MS = 2;
const secure = tls && { ...options, cert: fs.readFileSync(tls.cert), key: fs.readFileSync(tls.key) };
let requests = 0;
let served = 0;
let pausedUntil = 0;

/** @param {import("node:stream").Readable} request @param {string} path @param {() => void} respond */
function serve(request, path, respond) {
  if (++requests === pause?.at) pausedUntil = Date.now() + pause.ms;
  request.resume().on("end", () => setTimeout(() => {
    fs.writeSync(1, `served ${path}\n`);
    respond();
  }, Math.max(DELAY_MS, pausedUntil - Date.now())));
}

if (grpc) {
  const server = secure ? http2.createSecureServer(secure) : http2.createServer(options);
  server.on("session", (session) => {
    const close = () => session.close();
    if (idleMs) session.setTimeout(idleMs, close);
    process.setMaxListeners(0).once("SIGHUP", close);
  });
  process.on("SIGHUP", () => undefined);
  server.on("stream", (stream, headers) => serve(stream, `${headers[":path"]}`, () => {
    stream.respond({ "content-type": "application/grpc" }, { waitForTrailers: true });
    stream.on("wantTrailers", () => stream.sendTrailers({ "grpc-status": "0" })).end(Buffer.from(message));
  }));
  server.listen(port, "127.0.0.1");
} else {
  const server = secure ? https.createServer(secure) : http.createServer(options);
  Object.assign(server, properties);
  server.on("request", (request, response) => serve(request, `${request.url}`, () => (++served % dropEvery === 0 ? request.socket.end() : response.end("ok"))));
  process.on("SIGHUP", () => server.closeIdleConnections());
  server.listen(port, "127.0.0.1");
}
