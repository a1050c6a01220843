// SPDX-License-Identifier: Apache-2.0
//
// The steps of `make study`, planned without machines or servers.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import process from "node:process";
import test from "node:test";

import { EXPERIMENTS, stepsOf } from "../../tools/study/steps.mjs";

const study = { plan: "sweep/original.toml", systems: ["aeron", "braft", "openraft"], topology: "multi_az" };

function inDirectory(use) {
  const directory = fs.mkdtempSync(path.join(os.tmpdir(), "raftperf-study-"));
  try {
    use(directory);
  } finally {
    fs.rmSync(directory, { recursive: true });
  }
}

test("every experiment can be planned on a fleet, and the open loop gets the rate of the closed one", () => inDirectory((out) => {
  const closed = path.join(out, "both-loops/braft-closed");
  for (const [repeat, rate] of [[1, 35000], [2, 36000.4]]) {
    fs.mkdirSync(path.join(closed, `r${repeat}`), { recursive: true });
    fs.writeFileSync(path.join(closed, `r${repeat}/run.json`), JSON.stringify({ window: { achieved_per_s: rate } }));
  }
  fs.writeFileSync(path.join(closed, ".finished"), "");
  const steps = [...stepsOf(study, out)];
  assert.deepEqual([...new Set(steps.map(({ folder }) => path.basename(path.dirname(folder))))], EXPERIMENTS);
  assert.deepEqual(steps.find(({ folder }) => folder.endsWith("braft-open")).flags, ["--rate", "35500", "--burst", "1"]);
  for (const { plan, systems, flags } of steps) {
    const dry = spawnSync(process.env.RAFTPERF, ["sweep", plan, "--systems", systems.join(), ...flags, "--dry-run"],
      { cwd: out, encoding: "utf8", env: { ...process.env, RAFTPERF_ENV: path.join(out, ".env") } });
    assert.equal(dry.status, 0, dry.stderr);
    assert.match(dry.stdout, /instance-hours/, `${plan} shares the set-up of the fleet`);
  }
}));

test("one zone adds only its own experiment, and the pipeline needs braft", () => {
  assert.deepEqual([...stepsOf({ ...study, topology: "single_az" }, "s")].map(({ folder }) => folder), ["s/zones/single_az"]);
  assert.ok([...stepsOf({ ...study, systems: ["aeron"] }, "s")].every(({ systems }) => !systems.includes("braft")));
});
