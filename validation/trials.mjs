// SPDX-License-Identifier: Apache-2.0
//
// Runs of `raftperf run` that a benchmark watches or disturbs, and a journal to resume them from.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, existsSync, mkdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";

const SHOWN_MAX = 400;  // Characters of a result in the progress output.

/**
 * @typedef {object} Live
 * @property {number} client
 * @property {number[]} nodes Process ids, by node.
 * @property {number} second Of the load, from 1.
 */

/**
 * @param {string} program
 * @param {string} command Arguments of `raftperf run`, separated by spaces.
 * @param {string} out The results directory, which is replaced.
 * @param {(live: Live) => unknown} eachSecond May return a promise, which is awaited.
 * @returns {Promise<any>} The record.
 */
export async function watchRun(program, command, out, eachSecond) {
  rmSync(out, { recursive: true, force: true });
  const client = spawn(program, ["run", ...command.split(" "), "--progress", "json", "--out", out]);
  let errors = "";
  /** @type {unknown[]} */
  const calls = [];
  client.stderr.on("data", (text) => (errors += text));
  createInterface(client.stdout).on("line", (line) => {
    if (!line.startsWith("{") || !client.pid) return;
    const nodes = [...errors.matchAll(/node\d+ is pid (\d+)/g)].map((match) => Number(match[1]));
    calls.push(eachSecond({ client: client.pid, nodes, second: calls.length + 1 }));
  });
  await once(client, "close");
  await Promise.all(calls);
  const file = join(out, "run.json");
  if (!existsSync(file)) throw new Error(`raftperf run ${command} left no record: ${errors.trim()}`);
  return JSON.parse(readFileSync(file, "utf8"));
}

/**
 * Measures each key once, also across interruptions.
 * @template T
 * @param {string} directory
 * @returns {(key: string, measure: () => Promise<T>) => Promise<T>}
 */
export function journal(directory) {
  mkdirSync(directory, { recursive: true });
  const file = join(directory, "journal.jsonl");
  const lines = existsSync(file) ? readFileSync(file, "utf8").split("\n").filter(Boolean) : [];
  /** @type {Map<string, T>} */
  const known = new Map(lines.map((line) => JSON.parse(line)));
  return async (key, measure) => {
    let result = known.get(key);
    if (result === undefined) {
      result = await measure();
      known.set(key, result);
      appendFileSync(file, `${JSON.stringify([key, result])}\n`);
    }
    const shown = JSON.stringify(result);
    console.error(key, shown.length > SHOWN_MAX ? `is in ${file}` : shown);
    return result;
  };
}
