// SPDX-License-Identifier: Apache-2.0
//
// A replicated HTTP store with one planted defect of cases.mjs, or "none".
//   node store.mjs RUN_TOKEN NODE ADDRESSES DIRECTORY DEFECT
// Node 0 always leads. It appends each write to its log, which the followers fetch.
import fs from "node:fs";
import http from "node:http";

/** @typedef {[key: string, value: string]} Entry */

const [token, node, addresses, directory, defect] = process.argv.slice(2);
const nodes = addresses.split(",");
const leads = node === "0";
const file = `${directory}/log`;
const wasRestarted = fs.existsSync(file);
const descriptor = fs.openSync(file, "a");
/** The position in the log at which the defects of a single write act. */
const CHOSEN_WRITE = 15;

/** @type {Entry[]} */
const log = [];
/** @type {Map<string, string | undefined>} A key without a value is listed, but cannot be read. */
const values = new Map();
/** @type {(() => void)[]} Followers that wait for the next entry. */
const waiting = [];
let writes = 0;
let hasChosen = false;

/** @type {(name: string) => boolean} */
const afterRestart = (name) => wasRestarted && defect === name;
/** @type {(value: string) => string} */
const garbled = (value) => "x".repeat(value.length);

/** @param {Entry} entry @param {boolean} isReplayed Whether the node had applied it before its restart. */
function apply([key, value], isReplayed) {
  const previous = log.at(-1);
  log.push([key, value]);
  const active = isReplayed ? `replay:${defect}` : "";
  const isSkipped =
    (active === "replay:follower-skips" && node === "2") ||
    (defect === "follower-freezes" && node === "2" && log.length > CHOSEN_WRITE) ||
    ((defect === "ignores-overwrites" || active === "replay:reverts-overwrites") && values.has(key));
  if (isSkipped) return;
  const isGarbled =
    defect === "garbles-all" || (defect === "follower-garbles" && !leads) || (defect === "garbles-one" && log.length === CHOSEN_WRITE);
  const stored =
    isGarbled ? garbled(value)
    : defect === "halves-values" ? value.slice(0, value.length / 2)
    : active === "replay:loses-values" ? undefined
    : active === "replay:empties-values" ? ""
    : active === "replay:swaps-values" ? previous?.[1] ?? value
    : value;
  values.set(key, stored);
}

function recover() {
  const lines = fs.readFileSync(file, "utf8").split("\n").slice(0, -1);
  const kept = afterRestart("loses-log") ? [] : afterRestart("loses-tail") ? lines.slice(0, -10) : lines;
  if (kept.length < lines.length) fs.writeFileSync(file, kept.map((line) => `${line}\n`).join(""));
  kept.forEach((line) => apply(JSON.parse(line), true));
}

/** @param {boolean} isReplay */
function follow(isReplay) {
  const retry = () => setTimeout(follow, 20, isReplay);
  http.get(`http://${nodes[0]}/log/${log.length}`, (response) => {
    let body = "";
    response.on("data", (part) => (body += part)).on("error", retry).on("end", () => {
      for (const entry of JSON.parse(body)) apply(entry, isReplay);
      setTimeout(follow, 10, false);
    });
  }).on("error", retry);
}

/** @param {Entry} entry @returns {number} The status. */
function write(entry) {
  writes += 1;
  const isChosen = !hasChosen && log.length + 1 === CHOSEN_WRITE;
  hasChosen ||= isChosen;
  if ((defect === "drops-half" && log.length > 10 && writes % 2 === 0) || (defect === "drops-one" && isChosen)) return 200;
  fs.writeSync(descriptor, `${JSON.stringify(entry)}\n`);
  apply(entry, false);
  waiting.splice(0).forEach((wake) => wake());
  return defect === "applies-refused" && isChosen ? 429 : 200;
}

/** @param {"read" | "list"} request @param {() => [number, string]} reply @returns {[number, string] | undefined} None: it hangs. */
function unlessBroken(request, reply) {
  if (afterRestart(`${request}-crashes`)) process.kill(process.pid, "SIGSEGV");
  if (afterRestart(`${request}-hangs`)) return undefined;
  return afterRestart(`${request}-errors`) || defect === `${request}-never-works` ? [500, "checksum mismatch"] : reply();
}

/** @param {string} method @param {string} route @param {string} key @param {string} body @returns {[number, string] | undefined} */
function answer(method, route, key, body) {
  if (afterRestart("follower-hangs") && node === "2") return undefined;
  if (route === "status") return [200, `role=${leads ? "leader" : "follower"} term=1 applied=${log.length}`];
  if (route === "keys") return unlessBroken("list", () => [200, JSON.stringify([...values.keys()].filter((each) => each.startsWith(key)))]);
  if (!leads && route !== "own") return [421, ""];
  if (method === "PUT") return [write([key, body]), ""];
  return unlessBroken("read", () => (values.get(key) === undefined ? [404, ""] : [200, values.get(key) ?? ""]));
}

const server = http.createServer({ keepAliveTimeout: 0, requestTimeout: 0, headersTimeout: 0 }, (request, response) => {
  let body = "";
  request.on("data", (part) => (body += part)).on("end", () => {
    const [, route = "", key = ""] = /^\/(\w+)\/?(.*)/.exec(request.url ?? "") ?? [];
    if (route === "log") {
      const send = () => response.end(JSON.stringify(log.slice(Number(key))));
      if (log.length > Number(key)) send();
      else waiting.push(send);
      return;
    }
    const reply = answer(request.method ?? "", route, key, body);
    if (reply) {
      response.statusCode = reply[0];
      response.end(reply[1]);
    }
  });
});

if (leads) recover();
else follow(wasRestarted);
const [host, port] = nodes[Number(node)].split(":");
server.listen({ host, port: Number(port), backlog: 4096 }, () => console.log(`{"event":"ready","run_token":${token}}`));
