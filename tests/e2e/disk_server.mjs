// SPDX-License-Identifier: Apache-2.0
//
// An HTTP store of one node that appends each key to a file, and has no status page.
//   node disk_server.mjs BEHAVIOUR ADDRESS DIRECTORY RUN_TOKEN
// correct: replies after the sync, and exits on an error. fragile: the same, but it cannot start twice.
// careless: ignores errors. early: replies before it writes. diskless: uses no file.
// stubborn: repeats a failed sync. strict: exits if its file has anything but whole records.
// renames: replaces a file at the tenth write without syncing it, and exits with 9 if it later finds that file empty.
import fs from "node:fs";
import http from "node:http";

const [behaviour, address, directory, token] = process.argv.slice(2);
const [host, port] = address.split(":");
const path = `${directory}/log`;
if (behaviour === "fragile" && fs.existsSync(path)) process.exit(7);
const log = fs.openSync(path, "a");
if (behaviour === "strict" && fs.readFileSync(path, "utf8").replaceAll(/\n\S+ x{9000};/g, "") !== "") process.exit(1);
const vote = `${directory}/vote`;
if (behaviour === "renames" && !fs.existsSync(vote)) fs.writeFileSync(vote, "old");
if (behaviour === "renames" && fs.readFileSync(vote, "utf8") === "") process.exit(9);
// After a power loss, zeros can follow the last complete record.
const keys = new Set([...fs.readFileSync(path, "utf8").matchAll(/\n(\S+) x+;/g)].map(([, key]) => key));

/** @param {string} key */
function store(key) {
  try {
    if (behaviour === "early") fs.fdatasyncSync(log);
    fs.appendFileSync(log, `\n${key} ${"x".repeat(behaviour === "strict" ? 9000 : 1000)};`);
    if (behaviour !== "early") fs.fdatasyncSync(log);
  } catch (error) {
    if (behaviour === "stubborn") fs.fdatasyncSync(log);
    else if (behaviour !== "careless") throw error;
  }
}

http.createServer((request, response) => request.resume().on("end", () => {
  if (request.method === "GET") {
    response.end(JSON.stringify([...keys]));
    return;
  }
  const key = request.url ?? "";
  keys.add(key);
  if (behaviour === "renames" && keys.size === 10) {
    fs.writeFileSync(`${vote}.new`, "new");
    fs.renameSync(`${vote}.new`, vote);
    fs.fsyncSync(fs.openSync(directory, "r"));
  }
  if (behaviour === "early") {
    response.end("ok", () => store(key));
    return;
  }
  if (behaviour !== "diskless") store(key);
  response.end("ok");
})).listen({ host, port: Number(port) }, () => console.log(`{"event":"ready","run_token":${token}}`));
