// SPDX-License-Identifier: Apache-2.0
//
// A cluster of one node that speaks version 5 of the wire protocol, with a planted defect.
//   node groups_server.mjs DEFECT ADDRESS RUN_TOKEN
// loses: group 5 acknowledges its third write and drops it. never-elects: group 57 gets no leader.
// descriptors: each group opens a file.
import fs from "node:fs";
import net from "node:net";

const [defect, address, tokenText] = process.argv.slice(2);
const [host, port] = address.split(":");
const token = BigInt(tokenText);
const [HELLO, APPEND, STATUS, APPLIED_WRITES, GROUPS, START_GROUPS, SPREAD_GROUPS, GROUP_WRITES] = [1, 2, 5, 7, 13, 14, 15, 16];
const [OK, ERROR] = [0, 4];
const HEADER_BYTES = 16;
/** @type {Map<string, {chain: bigint, listed: bigint[]}>} */
const ledgers = new Map();
let [count, active, index, checksum, writesOfGroup5] = [1, 1n, 0n, 0n, 0];

/** @type {(...values: bigint[]) => Buffer} */
const words = (...values) => Buffer.from(BigUint64Array.from(values).buffer);

/** @param {bigint} state @param {bigint} word @returns {bigint} */
function round(state, word) {
  const product = BigInt.asUintN(64, (state ^ word) * 0x9E3779B97F4A7C15n);
  return product ^ (product >> 32n);
}

/** @param {Buffer} payload */
function append(payload) {
  const hasIdentity = payload.length >= 16 && payload.readUInt32LE(4) === 0x31575052;
  const number = hasIdentity ? payload.readBigUInt64LE(8) : 0n;
  if (defect === "loses" && number % active === 5n && ++writesOfGroup5 === 3) return;
  let mix = 0xcbf29ce484222325n ^ 2n;
  for (let at = 0; at < payload.length; at += 8) mix = round(mix, payload.readBigUInt64LE(at));
  mix = round(mix, BigInt(payload.length));
  [index, checksum] = [index + 1n, BigInt.asUintN(64, checksum + mix)];
  if (!hasIdentity) return;
  const key = `${payload.readBigUInt64LE()} ${number % active}`;
  const { chain, listed } = ledgers.get(key) ?? { chain: 0n, listed: [] };
  listed.push(number % active * ((1n << 62n) / active) + number / active);
  ledgers.set(key, { chain: round(chain, mix), listed });
}

/** @param {bigint} stream @param {bigint} group @returns {Buffer} */
function page(stream, group) {
  const { chain, listed } = ledgers.get(`${stream} ${group}`) ?? { chain: 0n, listed: [] };
  const size = BigInt(listed.length);
  return words(ledgers.size > 0 ? 1n : 0n, chain, size, size, ...listed.flatMap((number) => [number, number + 1n]));
}

/** @param {Buffer} request */
function startGroups(request) {
  active = BigInt(request.readUInt32LE(4));
  for (; count < request.readUInt32LE(); count++) {
    if (defect === "descriptors") fs.openSync("/dev/null", "r");
  }
}

/** @param {number} kind @param {Buffer} request @returns {Buffer | undefined} */
function reply(kind, request) {
  if (kind === HELLO) return words(BigInt(Math.min(5, request.readUInt16LE(10))), token, 1n << 20n).subarray(0, 20);
  if (kind === STATUS) return words(2n << 32n, 0n, 1n, index, index, index, checksum, token);
  if (kind === APPLIED_WRITES) return page(request.readBigUInt64LE(), 0n);
  if (kind === GROUP_WRITES) return page(request.readBigUInt64LE(), request.readBigUInt64LE(16));
  if (kind === GROUPS) {
    return Buffer.concat([words(active), Buffer.alloc(count).map((_, group) => (defect === "never-elects" && group === 57 ? 255 : 0))]);
  }
  if (kind === APPEND) append(request);
  if (kind === START_GROUPS) startGroups(request);
  return { [APPEND]: words(index), [START_GROUPS]: words(), [SPREAD_GROUPS]: words() }[kind];
}

net.createServer({ noDelay: true }, (socket) => {
  let input = Buffer.alloc(0);
  socket.on("error", () => {}).on("data", (chunk) => {
    input = Buffer.concat([input, chunk]);
    while (input.length >= HEADER_BYTES && input.length >= HEADER_BYTES + input.readUInt32LE()) {
      const end = HEADER_BYTES + input.readUInt32LE();
      const body = reply(input[4], input.subarray(HEADER_BYTES, end));
      const header = Buffer.from(input.subarray(0, HEADER_BYTES));
      header.writeUInt32LE(body?.length ?? 0);
      header.set([input[4] | 0x80, body ? OK : ERROR], 4);
      socket.write(Buffer.concat([header, body ?? words()]));
      input = input.subarray(end);
    }
  });
}).listen({ host, port: Number(port) }, () => console.log(`{"event":"ready","run_token":${token}}`));
