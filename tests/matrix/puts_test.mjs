// SPDX-License-Identifier: Apache-2.0
//
// The matrix for profile kv: no planted defect of the stub's store may pass, and the correct store is never accused.
//   RAFTPERF=FILE [ONLY=REGEX] node --test puts_test.mjs
import assert from "node:assert/strict";
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import { createInterface } from "node:readline";
import { describe, it } from "node:test";

const { RAFTPERF, ONLY = "" } = process.env;

const DEFINITION = `protocol = "wire"
profiles.uniform.operation = "append"
profiles.kv.operation = "set"
`;

/** The stub's flags for each defect, and the checks that must find it. */
const DEFECTS = {
  "none": { flags: ["--follower-reads", "on"], foundBy: [] },
  "loses-puts": { flags: ["--ack-without-apply-every", "23"], foundBy: ["writes", "history"] },
  "applies-twice": { flags: ["--apply-twice-every", "23"], foundBy: ["writes"] }, // No read can tell a repeated put.
  "changes-values": { flags: ["--change-write-every", "23"], foundBy: ["writes", "history"] },
  "uses-wrong-keys": { flags: ["--wrong-key-every", "23"], foundBy: ["writes", "history"] },
  "leader-reads-stale": { flags: ["--stale-read-every", "7"], foundBy: ["history"] },
  "follower-reads-stale": { flags: ["--follower-reads", "stale"], foundBy: ["history"] },
};

const MIXED = ["--value-size", "100", "--reads", "30%", "--warmup", "0"];
const LOAD = [...MIXED, "--rate", "200", "--measure", "2s"];
const KEYS = ["--keys", "10"];
const FAULT = ["--fault", "transfer-leader@1s"];
const CAPACITY = [...MIXED, ...KEYS, "--within", "26s", "--measure", "300ms", "--p99", "1s"];

/** No command names the profile, which each must choose from the workload. */
const COMMANDS = {
  "run": { check: "writes", words: ["run", "./store.toml", ...LOAD, ...KEYS] },
  "run-fault": { check: "writes", words: ["run", "./store.toml", ...LOAD, ...KEYS, ...FAULT] },
  "run-history": { check: "history", words: ["run", "./store.toml", ...LOAD, "--check", "linearizable"] },
  "chaos": { check: "history", words: ["chaos", "./store.toml", ...LOAD, ...FAULT] },
  "sweep": { check: "writes", words: ["sweep", "plan.toml", ...LOAD, ...KEYS] },
  "bench": { check: "writes", words: ["bench", "./store.toml", "--quick", ...CAPACITY] },
  "search": { check: "writes", words: ["search", "./store.toml", ...CAPACITY] },
};

async function runCell(words, flags) {
  const directory = fs.mkdtempSync(path.join(os.tmpdir(), "raftperf-puts-"));
  const stub = spawn(path.join(path.dirname(RAFTPERF), "raftperf-stub"), ["--listen", "127.0.0.1:0", "--followers", "2", ...flags],
    { stdio: ["ignore", "pipe", "ignore"] });
  try {
    const ready = JSON.parse((await once(createInterface(stub.stdout), "line"))[0]);
    fs.writeFileSync(`${directory}/store.toml`, DEFINITION);
    fs.writeFileSync(`${directory}/plan.toml`, 'systems = ["./store.toml"]\n');
    const env = { ...process.env, RAFTPERF_STATE_DIR: `${directory}/state`, RAFTPERF_ENV: "/dev/null" };
    const nodes = ["--nodes", [ready.client, ...ready.followers].join(",")];
    const ended = await new Promise((resolve) => {
      execFile(RAFTPERF, [...words, ...nodes, "--out", "out"], { cwd: directory, env },
        (error, stdout, stderr) => resolve({ status: error?.signal ?? error?.code ?? 0, said: stdout + stderr }));
    });
    const records = fs.readdirSync(directory, { recursive: true }).filter((file) => path.basename(file) === "run.json")
      .map((file) => JSON.parse(fs.readFileSync(`${directory}/${file}`, "utf8")));
    return { ...ended, records };
  } finally {
    stub.kill();
    fs.rmSync(directory, { recursive: true });
  }
}

describe("puts and gets", { concurrency: 2 }, () => {
  for (const [command, { check, words }] of Object.entries(COMMANDS)) {
    for (const [defect, { flags, foundBy }] of Object.entries(DEFECTS)) {
      if ((defect === "none" || foundBy.includes(check)) && new RegExp(ONLY).test(`${command} ${defect}`)) {
        it(`${command} ${defect}`, async () => {
          const { status, said, records } = await runCell(words, flags);
          assert.deepEqual([...new Set(records.map(({ profile }) => profile))], ["kv"], said);
          const verdicts = new Set(records.map(({ safety }) => safety.status));
          if (defect === "none") {
            assert.deepEqual([...verdicts], ["ok"], said);
          } else {
            assert.ok(verdicts.has("violated"), said);
            assert.match(said.replaceAll(/\s+/g, " "), /SAFETY VIOLATED|VIOLATED SAFETY/);
            assert.equal(status, 1, said);
          }
        });
      }
    }
  }
});
