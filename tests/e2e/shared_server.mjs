// SPDX-License-Identifier: Apache-2.0
//
// A node of an HTTP store without a status page. The nodes share a directory of values, and each syncs a log of its own.
//   node shared_server.mjs DEFECT NODE ADDRESS DIRECTORY SHARED RUN_TOKEN
// hangs: node 2 does not listen after a restart. slow: under load, node 2 replies after 1.5 s. corrupts: it halves every tenth value.
// segfaults: node 0 does so at an error of its disk. dirty: it aborts at SIGTERM. panics: node 1 exits once, at the 40th key.
// deaf: node 2 accepts connections after a restart, but never replies.
import fs from "node:fs";
import http from "node:http";

const [defect, node, address, directory, shared, token] = process.argv.slice(2);
const [host, port] = address.split(":");
const isRestart = fs.existsSync(`${directory}/log`);
const log = fs.openSync(`${directory}/log`, "a");
/** @param {string} key */
const fileOf = (key) => `${shared}/${encodeURIComponent(key)}`;
let writes = 0;

/** @param {string} key @param {string} value */
function store(key, value) {
  try {
    fs.appendFileSync(log, "x".repeat(1000));
    fs.fdatasyncSync(log);
  } catch {
    if (defect === "segfaults") process.kill(process.pid, "SIGSEGV");
    return 500;
  }
  writes += 1;
  fs.writeFileSync(fileOf(key), defect === "corrupts" && writes % 10 === 0 ? value.slice(0, value.length / 2) : value);
  return 200;
}

/** @param {http.IncomingMessage} request @param {string} body @returns {[number, string | Buffer]} */
function reply({ method, url = "" }, body) {
  if (url === "/status") return [200, `{"leads":${node === "0"},"applied":${fs.readdirSync(shared).length}}`];
  if (url.startsWith("/keys/")) {
    return [200, JSON.stringify(fs.readdirSync(shared).map(decodeURIComponent).filter((key) => key.startsWith(url.slice(6))))];
  }
  const key = url.slice(4);
  if (method === "PUT") return [store(key, body), ""];
  return key !== "" && fs.existsSync(fileOf(key)) ? [200, fs.readFileSync(fileOf(key))] : [404, ""];
}

if (defect === "dirty") {
  process.on("SIGTERM", () => {
    console.log("panic: a lock is still held");
    process.exit(2);
  });
}
if (defect === "panics" && node === "1" && !isRestart) {
  setInterval(() => {
    if (fs.readdirSync(shared).length < 40) return;
    console.log("panic: the log is corrupt");
    process.exit(2);
  }, 10);
}
const server = http.createServer((request, response) => {
  let body = "";
  request.on("data", (chunk) => { body += chunk; }).on("end", () => {
    if (defect === "deaf" && node === "2" && isRestart) return;
    const [status, text] = reply(request, body);
    setTimeout(() => response.writeHead(status).end(text), defect === "slow" && node === "2" && fs.readdirSync(shared).length > 5 ? 1500 : 0);
  });
});
if (defect === "hangs" && node === "2" && isRestart) setInterval(() => {}, 1000);
else server.listen({ host, port: Number(port) }, () => console.log(`{"event":"ready","run_token":${token}}`));
