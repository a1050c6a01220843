// SPDX-License-Identifier: Apache-2.0
//
// An HTTP server whose writes wait for a known number of syncs and of round trips to the next node.
//   node waiting_server.mjs ADDRESS PEER_ADDRESSES NODE DIRECTORY RUN_TOKEN SYNCS ROUND_TRIPS
// With 0 syncs it syncs without waiting for that, and with -1 it never syncs.
import fs from "node:fs/promises";
import http from "node:http";
import net from "node:net";

const [address, peerList, node, directory, token, syncs, roundTrips] = process.argv.slice(2);
const peers = peerList.split(",");
const log = await fs.open(`${directory}/log`, "w");

/** @type {(text: string) => {host: string, port: number}} */
const endpoint = (text) => ({ host: text.split(":")[0], port: Number(text.split(":")[1]) });

/** @type {((value?: unknown) => void)[]} */
const awaited = [];
/** @type {net.Socket | undefined} */
let link;

function roundTrip() {
  link ??= net.connect({ ...endpoint(peers[(Number(node) + 1) % peers.length]), noDelay: true })
    .on("data", (echo) => awaited.splice(0, echo.length).forEach((resume) => resume()));
  link.write(".");
  return new Promise((resume) => awaited.push(resume));
}

async function write() {
  if (Number(syncs) === 0) void log.datasync();
  for (let i = 0; i < Number(syncs); i++) await log.datasync();
  for (let i = 0; i < Number(roundTrips); i++) await roundTrip();
}

net.createServer({ noDelay: true }, (peer) => peer.on("error", () => undefined).pipe(peer)).listen(endpoint(peers[Number(node)]), () => {
  http.createServer((request, response) => request.resume().on("end", () => write().then(() => response.end("ok"))))
    .listen(endpoint(address), () => console.log(`{"event":"ready","run_token":${token}}`));
});
