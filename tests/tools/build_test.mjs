// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import fs from "node:fs";
import test from "node:test";

import { ROOT, Sandbox } from "./sandbox.mjs";

const box = new Sandbox();
const dryRun = ["make", "-n", "-C", ROOT, `RAFTPERF_ENV=${box.path}/.env`, `BUILD=${box.path}/build`, "TOOLCHAIN=system"];

test("a stage prints one line, and its log only on failure", () => {
  const stage = [`${ROOT}tools/stage`, "Building", "new/log", "sh", "-c"];
  assert.match(box.run([...stage, "echo detail"]).output, /^Building \(log: new\/log\) \.\.\. \d+ s\n$/);
  assert.deepEqual(box.run([...stage, "echo detail; exit 7"]), {
    status: 7, output: "Building (log: new/log) ... failed\ndetail\n",
  });
});

test("every released Make target exists", () => {
  box.mock("terraform", "");
  const targets = `help bench test test-deep deps deps-test build package plan deploy destroy env node-rtt
    microbench pictures tidy-all format clean`;
  for (const target of targets.split(/\s+/)) {
    const { status, output } = box.run([...dryRun, target]);
    assert.equal(status, 0, output);
    assert.doesNotMatch(output, /Nothing to be done/);
  }
});

test("deployment uses terraform or tofu, and repeats a failed init", () => {
  const tree = new Sandbox();
  tree.run(["sh", "-c", `mkdir bin && cp "$0/Makefile" "$0/common.mk" . && ln -s "$0/tools" . &&
    for name in make nproc sed head rm mkdir touch uname; do ln -s "$(command -v $name)" bin; done`, ROOT]);
  const plan = (/** @type {string[]} */ ...args) => tree.run(["make", "plan", ...args], { PATH: `${tree.path}/bin` }).output;
  assert.match(plan(), /neither terraform nor tofu is in PATH/);
  tree.mock("tofu", "mkdir -p deploy/.terraform; exit 1");
  assert.doesNotMatch(plan(), /deploy plan/);
  tree.mock("tofu", "");
  assert.match(plan(), /^tofu .* init .*\ntofu .* plan /);
  assert.match(plan(), /^tofu .* plan /);
  tree.mock("terraform", "");
  assert.match(plan(), /^terraform .* init .*\nterraform .* plan /);
  assert.match(plan("TERRAFORM=tofu"), /^tofu .* init .*\ntofu .* plan /);
});

test("make results installs the other load generators before it measures", () => {
  assert.match(box.run([...dryRun, "results"]).output, /install-packages peers\n[^]*validation\/results\/main\.mjs/);
});

test("make results builds only what its sections need", () => {
  const { output } = box.run([...dryRun, "results", "SYSTEMS=etcd", "SECTIONS=fsync,chaos"], { MACHINE: "unrelated" });
  assert.match(output, /main\.mjs \S*build\/raftperf etcd --sections fsync,chaos\s*$/m);
  assert.doesNotMatch(output, /peers|zookeeper|microbench/);
});

test("SYSTEMS is read from the environment", () => {
  assert.match(box.run([...dryRun, "bench"], { SYSTEMS: "openraft" }).output, /raftperf bench openraft\s*$/m);
});

test("Chromium loses its sandbox only for root", () => {
  for (const user of [0, 1000]) {
    box.mock("id", `echo ${user}`);
    assert.equal(box.run([...dryRun, "pictures"]).output.includes("--no-sandbox"), user === 0);
  }
});

test("no fleet is planned or made from a machine whose programs it could not run", () => {
  const arm = new Sandbox();
  arm.mock("terraform", "");
  arm.mock("uname", "echo aarch64");
  for (const target of ["plan", "deploy"]) {
    assert.match(arm.run([...dryRun, target]).output, /this machine is aarch64, but the fleet is x86_64/);
  }
  assert.equal(arm.run([...dryRun, "destroy"]).status, 0);
});

/** @type {(variables: Record<string, string>, node?: string) => {output: string, commands: string}} */
function configure(variables, node) {
  const tree = new Sandbox();
  tree.write("CMakeLists.txt", `cmake_minimum_required(VERSION 3.22)\nproject(p CXX)\nlist(APPEND CMAKE_MODULE_PATH ${ROOT}cmake)
    include(RaftperfTargets)\nadd_library(p a.cc b.cc)\ntarget_link_libraries(p raftperf_options)\nraftperf_unity(p)\n`);
  ["a.cc", "b.cc"].forEach((name) => tree.write(name, ""));
  fs.symlinkSync(`${ROOT}tools`, `${tree.path}/tools`);
  if (node) {
    tree.mock("node", node);
  }
  const { status, output } = tree.run(["cmake", "-G", "Ninja", "-B", "b", "-DRAFTPERF_UNITY=ON"], variables);
  assert.equal(status, 0, output);
  return { output, commands: fs.readFileSync(`${tree.path}/b/build.ninja`, "utf8") };
}

test("warnings are errors only on request, and an old Node.js costs only the batches", () => {
  const strict = configure({ WERROR: "1" });
  assert.match(strict.commands, /Unity\/unity_[^]*-Werror /);
  const { output, commands } = configure({}, "echo SyntaxError >&2; exit 1");
  assert.match(output, /Compiling file by file/);
  assert.doesNotMatch(commands, /-Werror|Unity\/unity_/);
});
