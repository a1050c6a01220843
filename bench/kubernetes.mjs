// SPDX-License-Identifier: Apache-2.0
//
// Holds `--workload kubernetes` against a real control plane with the same nodes and churn, by etcd's own metrics. Exits 1
// unless each count agrees within 20 %. It takes about four minutes, on loopback.
//   node bench/kubernetes.mjs build/raftperf DIRECTORY   # with kube-apiserver, kube-scheduler and kube-controller-manager
import path from "node:path";
import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";

import { Place, until } from "../tests/foreign/place.mjs";
import { ControlPlane } from "./control_plane.mjs";
import { startEtcd } from "./lone_etcd.mjs";

const NODES = 50;
const PODS_PER_NODE = 6;
const LIFETIME_S = 40;
const LIFETIMES = 2;
const TOLERANCE = 0.2;
const COUNTERS = {
  "Txn requests": /^grpc_server_started_total\{grpc_method="Txn".* (\S+)$/m,
  "Range requests": /^grpc_server_started_total\{grpc_method="Range".* (\S+)$/m,
  "keys written": /^etcd_mvcc_put_total (\S+)$/m,
  "keys deleted": /^etcd_mvcc_delete_total (\S+)$/m,
  "bytes written": /^etcd_debugging_mvcc_total_put_size_in_bytes (\S+)$/m,
};
const [program, directory] = process.argv.slice(2).map((each) => path.resolve(each));

/** @param {string} address @param {() => Promise<unknown>} work @returns {Promise<number[]>} Each counter, per second. */
async function ratesDuring(address, work) {
  const read = async () => {
    const page = await (await fetch(`http://${address}/metrics`)).text();
    return { at: performance.now(), counts: Object.values(COUNTERS).map((pattern) => Number(pattern.exec(page)?.[1])) };
  };
  const before = await read();
  await work();
  const after = await read();
  return after.counts.map((count, i) => (1000 * (count - before.counts[i])) / (after.at - before.at));
}

/** @param {Place} place @returns {Promise<number[]>} */
async function real(place) {
  const address = await startEtcd(place, program);
  const cluster = await ControlPlane.start(place, directory, address);
  try {
    await cluster.addNodes(NODES);
    /** @param {number} generation */
    const replacePods = (generation) => Promise.all([cluster.deploy(`app${generation}`, NODES * PODS_PER_NODE),
      generation > 0 && cluster.undeploy(`app${generation - 1}`), sleep(1000 * LIFETIME_S)]);
    await replacePods(0);
    return await ratesDuring(address, async () => {
      for (let generation = 1; generation <= LIFETIMES; generation++) await replacePods(generation);
    });
  } finally {
    cluster.stopKubelets();
  }
}

/** @param {Place} place @returns {Promise<number[]>} */
async function modelled(place) {
  const address = await startEtcd(place, program);
  const tool = place.start([program, "run", "etcd", "--nodes", address, "--workload", `kubernetes:${NODES}`, "--pods-per-node",
    `${PODS_PER_NODE}`, "--pod-lifetime", `${LIFETIME_S}s`, "--warmup", "0", "--measure", "26s"]);
  await until(() => tool.output().includes(" s at qps="), tool.output);
  return ratesDuring(address, () => sleep(20_000));
}

if (!directory) {
  console.error("usage: node bench/kubernetes.mjs build/raftperf DIRECTORY");
  process.exit(2);
}
Place.nextPort = 9700;
/** @type {number[][]} */
const rates = [];
for (const measure of [real, modelled]) await Place.with(async (place) => void rates.push(await measure(place)));
process.stdout.write("| per second | Kubernetes | raftperf | difference |\n| --- | ---: | ---: | ---: |\n");
Object.keys(COUNTERS).forEach((name, i) => {
  const difference = rates[1][i] / rates[0][i] - 1;
  process.stdout.write(`| ${name} | ${rates[0][i].toFixed(1)} | ${rates[1][i].toFixed(1)} | ${(100 * difference).toFixed(0)} % |\n`);
  if (!(Math.abs(difference) <= TOLERANCE)) process.exitCode = 1;
});
