// SPDX-License-Identifier: Apache-2.0
//
// Holds `--workload kubernetes` against a real control plane with the same nodes and churn, by etcd's own metrics. Exits 1
// unless each count agrees within 20 %. It takes about three minutes, on loopback.
//   node validation/kubernetes.mjs build/raftperf DIRECTORY   # with kube-apiserver, kube-scheduler and kube-controller-manager
import path from "node:path";
import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";

import { Place, until } from "../tests/foreign/place.mjs";
import { ControlPlane } from "./control_plane.mjs";
import { ratesDuring, startEtcd } from "./lone_etcd.mjs";
import { goal, printTable } from "./markdown.mjs";

const NODES = 200;  // The model was calibrated with 50 nodes of 6 pods.
const PODS_PER_NODE = 2;
const PODS_PER_OWNER = 10;  // As the model assumes.
const POD_BYTES = 1750;  // The mean size of these minimal pods in etcd.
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

/** @param {Place} place @returns {Promise<number[]>} */
async function real(place) {
  const address = await startEtcd(place, program);
  const cluster = await ControlPlane.start(place, directory, address);
  try {
    await cluster.addNodes(NODES);
    const owners = (NODES * PODS_PER_NODE) / PODS_PER_OWNER;
    /** @param {number} generation */
    const replacePods = (generation) => Promise.all([sleep(1000 * LIFETIME_S), ...Array.from({ length: owners }, async (_, owner) => {
      await sleep((1000 * LIFETIME_S * owner) / owners);
      await cluster.deploy(`app${owner}-${generation}`, PODS_PER_OWNER);
      if (generation > 0) await cluster.undeploy(`app${owner}-${generation - 1}`);
    })]);
    await replacePods(0);
    return await ratesDuring(address, Object.values(COUNTERS), async () => {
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
    `${PODS_PER_NODE}`, "--pod-lifetime", `${LIFETIME_S}s`, "--value-size", `${POD_BYTES}`,
    "--api-servers", "1", "--warmup", "0", "--measure", "26s"]);
  await until(() => tool.output().includes(" s at qps="), tool.output);
  return ratesDuring(address, Object.values(COUNTERS), () => sleep(20_000));
}

if (!directory) {
  console.error("usage: node validation/kubernetes.mjs build/raftperf DIRECTORY");
  process.exit(2);
}
Place.nextPort = 9700;
/** @type {number[][]} */
const rates = [];
for (const measure of [real, modelled]) await Place.with(async (place) => void rates.push(await measure(place)));
printTable(["per second", "Kubernetes", "raftperf", "difference"], Object.keys(COUNTERS).map((name, i) => {
  const difference = rates[1][i] / rates[0][i] - 1;
  return [name, rates[0][i].toFixed(1), rates[1][i].toFixed(1), goal(`${(100 * difference).toFixed(0)} %`, Math.abs(difference) <= TOLERANCE)];
}));
