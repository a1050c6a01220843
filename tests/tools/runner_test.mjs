// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import test from "node:test";

import { systemsOf } from "../runner/selection.mjs";
import { ROOT, Sandbox } from "./sandbox.mjs";

/** @param {Record<string, string>} scripts The tests of a project whose build does nothing. */
function project(scripts) {
  const box = new Sandbox();
  box.mock("cmake", "");
  box.mock("sudo", 'exec "$@"');
  box.write("systems/etcd/system.toml", "");
  box.write("build/CTestTestfile.cmake", Object.entries(scripts).map(([name, script]) => `
    add_test(${name} ${script ? `sh -c [=[echo ${name} >>ran; ${script} ]=]` : "no-such-program"})
    set_tests_properties(${name} PROPERTIES LABELS e2e SKIP_REGULAR_EXPRESSION SKIPPED)`).join(""));
  return (/** @type {string[]} */ ...args) => ({
    ...box.run(["node", `${ROOT}tests/runner/main.mjs`, ...args]),
    ran: box.run(["sh", "-c", "sort build/ran && rm build/ran"]).output.trim().split("\n"),
    summary: box.run(["cat", "build/summary.txt"]).output,
  });
}

/** @type {(reason: string) => string} */
const skip = (reason) => `printf 'a.cc:1: Skipped\\n${reason}\\n[  SKIPPED ]\\n'`;

test("a system is recognised as a whole word", () => {
  const cases = { "e2e.Libraft.X": [], "e2e.SecuredEtcd.X": ["etcd"], "e2e.Of/Server.X/etcd_raft": ["etcd-raft"] };
  for (const [name, systems] of Object.entries(cases)) {
    assert.deepEqual(systemsOf({ number: 1, name, labels: ["e2e"] }, ["braft", "etcd", "etcd-raft", "libraft"]), systems);
  }
});

test("CI's three passes drop no test and repeat only skipped ones", () => {
  const run = project({ bad: "false", browser: "true", "e2e.Etcd.X": "true", good: "true", root: skip("needs <root>") });
  assert.deepEqual(run("--systems", "etcd", "core").ran, ["bad", "e2e.Etcd.X", "good", "root"]);
  assert.deepEqual(run("core").ran, ["bad", "good", "root"]);
  assert.deepEqual(run("--tests", "remaining", "all").ran, ["browser", "e2e.Etcd.X", "root"]);
  const last = run("--tests", "skipped", "root");
  assert.deepEqual(last.ran, ["root"]);
  assert.match(last.output, /^skipped: root: needs <root>$/m);
  assert.deepEqual([last.status, last.summary], [0, "5 passed, 1 failed, 1 skipped\n"]); // with two builds
});

test("the long tests are left to their suite", () => {
  const long = "e2e.HowTo.ChecksAPartition";
  const run = project({ [long]: "true", [`${long}/1`]: "true", good: "true" });
  assert.deepEqual(run("core").ran, ["good"]);
  assert.deepEqual(run("--tests", "remaining", "long").ran, [long, `${long}/1`]);
  assert.deepEqual(run("all").ran, [long, `${long}/1`, "good"]);
});

test("statistical tests run only in their own suite, those that depend on the clock one at a time", () => {
  const alone = "mkdir lock && sleep 0.2 && rmdir lock";
  const run = project({
    "e2e.StallCause.A": alone, "e2e.StallCause.B": alone, "e2e.StallCause.C": skip("needs root"), good: "true", "x/NoisyComparisons.A": "true",
  });
  assert.deepEqual([run("core").ran, run("all").ran], [["good"], ["good"]]);
  const { ran, status } = run("statistical");
  assert.deepEqual([ran, status], [["e2e.StallCause.A", "e2e.StallCause.B", "e2e.StallCause.C", "x/NoisyComparisons.A"], 0]);
  assert.deepEqual(run("--tests", "skipped", "root").ran, ["e2e.StallCause.C"]);
});

test("a failure fails only the runs that execute it", () => {
  const run = project({ bad: "echo cause; false", browser: "true" });
  assert.equal(run("core").status, 1);
  const later = run("--tests", "remaining", "all");
  assert.equal(later.status, 0);
  assert.match(later.output, /^failed in an earlier run: bad$/m);
  assert.doesNotMatch(later.output, /cause/);
  assert.equal(run("--tests", "failed", "all").status, 1);
});

test("a missing program and a skip without a reason fail", () => {
  assert.equal(project({ missing: "", silent: skip("") })("core").summary, "1 passed, 2 failed, 0 skipped\n");
});

test("a stress run keeps the failure of one round", () => {
  const { summary } = project({ flaky: "test $(wc -l <ran) != 2" })("stress");
  assert.equal(summary, "5 passed, 1 failed, 0 skipped\n");
});
