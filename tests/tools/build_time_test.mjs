// SPDX-License-Identifier: Apache-2.0
//
// validation/build_time.mjs on a repository whose builds only note that they ran.
import assert from "node:assert/strict";
import fs from "node:fs";
import test from "node:test";

import { ROOT, Sandbox } from "./sandbox.mjs";

/** The last two commits are "old" and "new". A build fails while the file "broken-NAME" exists. */
function repository() {
  const box = new Sandbox();
  box.run(["git", "init", "-q"]);
  for (const name of ["old", "new"]) {
    box.write("Makefile", `deps:\nbuild:\n\ttest ! -e ${box.path}/broken-${name}\n\techo ${name} >>${box.path}/builds\n`);
    box.run(["sh", "-c", `git add Makefile && git -c user.name=t -c user.email=t@example.org commit -qm ${name}`]);
  }
  return {
    box,
    /** @type {(...args: string[]) => ReturnType<Sandbox["run"]>} */
    bench: (...args) => box.run([process.execPath, `${ROOT}validation/build_time.mjs`, ...args]),
    builds: () => fs.readFileSync(`${box.path}/builds`, "utf8").trim().split("\n"),
  };
}

test("the commits take turns, and the order changes from one pair to the next", () => {
  const { bench, builds } = repository();
  assert.match(bench("HEAD~", "--pairs", "2").output, /\| ratio \|/);
  assert.deepEqual(builds(), ["old", "new", "new", "old"]);
});

test("an interrupted run resumes, and a finished one starts again", () => {
  const { box, bench, builds } = repository();
  box.write("broken-new", "");
  assert.match(bench("HEAD~").output, /make build; the same command resumes\n$/);
  fs.rmSync(`${box.path}/broken-new`);
  assert.match(bench("HEAD~").output, /\| ratio \|[^]*resuming/);
  assert.deepEqual(builds(), ["old", "new"]);
  bench("HEAD~");
  assert.deepEqual(builds(), ["old", "new", "old", "new"]);
});

test("the ratio is that of the means, and a slower build fails", () => {
  const { box, bench } = repository();
  const commits = ["HEAD~", "HEAD"].map((name) => box.run(["git", "rev-parse", "--short", name]).output.trim());
  /** @param {number} wall */
  const finish = (wall) => {
    const times = [[{ wall: 90, cpu: 200 }, { wall: 110, cpu: 200 }], [{ wall, cpu: 100 }, { wall, cpu: 200 }]];
    box.write(`build/build-time-${commits.join("-")}.json`, JSON.stringify(times));
    const { status, output } = bench("HEAD~", "--pairs", "2");
    return [status, output.match(/\| ratio .*/)?.[0]];
  };
  assert.deepEqual(finish(80), [0, "| ratio | 0.80 | 0.75 |"]);
  assert.deepEqual(finish(120), [1, "| ratio | **1.20** | 0.75 |"]);
});
