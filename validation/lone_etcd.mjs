// SPDX-License-Identifier: Apache-2.0
import path from "node:path";

import { Place, until } from "../tests/foreign/place.mjs";

/**
 * One member of the etcd beside `program`, without syncs.
 * @param {Place} place @param {string} program @returns {Promise<string>} Its address.
 */
export async function startEtcd(place, program) {
  const [port, peer] = [Place.nextPort++, `http://127.0.0.1:${Place.nextPort++}`];
  const url = `http://127.0.0.1:${port}`;
  const server = await place.serve(port, [path.join(path.dirname(program), "etcd"), "--unsafe-no-fsync", "--data-dir", `etcd${port}`,
    "--listen-client-urls", url, "--advertise-client-urls", url, "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer,
    "--initial-cluster", `default=${peer}`]);
  await until(() => server.output().includes("ready to serve client requests"), server.output);
  return `127.0.0.1:${port}`;
}

/**
 * @param {string} address @param {RegExp[]} counters Each captures a value on etcd's page of metrics.
 * @param {() => Promise<unknown>} work @returns {Promise<number[]>} Each counter's growth per second.
 */
export async function ratesDuring(address, counters, work) {
  const read = async () => {
    const page = await (await fetch(`http://${address}/metrics`)).text();
    return { at: performance.now(), counts: counters.map((pattern) => Number(pattern.exec(page)?.[1])) };
  };
  const before = await read();
  await work();
  const after = await read();
  return after.counts.map((count, i) => (1000 * (count - before.counts[i])) / (after.at - before.at));
}
