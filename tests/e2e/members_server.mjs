// SPDX-License-Identifier: Apache-2.0
//
// A node of three that speaks the wire protocol, stores nothing, and never changes its membership. Node 0 leads.
//   node members_server.mjs BEHAVIOUR NODE ADDRESS RUN_TOKEN
// ignores: it acknowledges every membership change. deposed: it refuses one, and begins a new term.
import net from "node:net";

const [behaviour, nodeText, address, tokenText] = process.argv.slice(2);
const [host, port] = address.split(":");
const [node, token] = [BigInt(nodeText), BigInt(tokenText)];
const [HELLO, APPEND, STATUS, MEMBERS, CHANGE_MEMBERS] = [1, 2, 5, 8, 9];
const [OK, BUSY, ERROR] = [0, 3, 4];
const HEADER_BYTES = 16;
let [term, index] = [1n, 1n];

/** @param {number} kind @param {Buffer} request @returns {[number, bigint[]]} The status, and the body as 64-bit words. */
function reply(kind, request) {
  if (kind === HELLO) return [OK, [BigInt(Math.min(3, request.readUInt16LE(10))) | (node << 32n), token, 1n << 20n]];
  if (kind === APPEND) return [OK, [index += 1n]];
  if (kind === STATUS) return [OK, [node | (node === 0n ? 2n << 32n : 0n), 0n, term, index, index, 0n, 0n, token]];
  if (kind === MEMBERS) return [OK, [0n, 0n, 1n, 1n, 1n, 2n, 1n]];
  if (kind !== CHANGE_MEMBERS) return [ERROR, []];
  if (behaviour === "ignores") return [OK, []];
  term += 1n;
  return [BUSY, []];
}

net.createServer({ noDelay: true }, (socket) => {
  let input = Buffer.alloc(0);
  socket.on("error", () => {}).on("data", (chunk) => {
    input = Buffer.concat([input, chunk]);
    while (input.length >= HEADER_BYTES && input.length >= HEADER_BYTES + input.readUInt32LE()) {
      const kind = input[4];
      const [status, words] = reply(kind, input.subarray(HEADER_BYTES));
      // The reply to hello ends in a 32-bit field.
      const body = Buffer.from(BigUint64Array.from(words).buffer).subarray(0, kind === HELLO ? 20 : undefined);
      const header = Buffer.from(input.subarray(0, HEADER_BYTES));
      header.writeUInt32LE(body.length);
      header.set([kind | 0x80, status], 4);
      socket.write(Buffer.concat([header, body]));
      input = input.subarray(HEADER_BYTES + input.readUInt32LE());
    }
  });
}).listen({ host, port: Number(port) }, () => console.log(`{"event":"ready","run_token":${token}}`));
