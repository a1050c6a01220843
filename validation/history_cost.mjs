// SPDX-License-Identifier: Apache-2.0
//
// Prints what recording a history for the linearizability check costs the client, from pairs of runs with and without one.
//   node validation/history_cost.mjs build/raftperf DIRECTORY PAIRS [OPTION OF run...]
import path from "node:path";
import process from "node:process";
import { median } from "./knob_values.mjs";
import { printTable } from "./markdown.mjs";
import { watchRun } from "./trials.mjs";

const LOAD = "libraft --durability memory --burst 10 --reads 50% --warmup 0 --rate 50000 --measure 5s";
const [program, directory, pairs, ...options] = process.argv.slice(2);
if (!(Number(pairs) >= 1)) {
  console.error("usage: node validation/history_cost.mjs build/raftperf DIRECTORY PAIRS [OPTION OF run...]");
  process.exit(2);
}

/** @param {string} check @returns {Promise<number>} */
async function clientCpu(check) {
  const record = await watchRun(program, [LOAD, "--check", check, ...options].join(" "), path.join(directory, `check-${check}`), () => {});
  return record.client.cpu_us_per_operation;
}

/** @type {number[]} */
const ratios = [];
while (ratios.length < Number(pairs)) ratios.push((await clientCpu("linearizable")) / (await clientCpu("off")));
printTable(["client CPU time per operation", "median", "lowest", "highest"],
  [["with a history / without", ...[median(ratios), Math.min(...ratios), Math.max(...ratios)].map((ratio) => ratio.toFixed(2))]]);
