// SPDX-License-Identifier: Apache-2.0
//
// The compiler keeps the libraries of src/ apart. BUILD is a configured build directory.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import fs from "node:fs";
import test from "node:test";
import { ROOT } from "../tools/sandbox.mjs";

const LIBRARIES = ["common", "results", "loadgen", "nodes", "run", "reports", "commands"];
const commands = JSON.parse(fs.readFileSync(`${process.env.BUILD}/compile_commands.json`, "utf8")).map((entry) => entry.command);
const commandOf = (library) => commands.find((command) => command.includes(`/raftperf_${library}.dir/`));
const compiler = commandOf("common").split(" ")[0];
const flagsOf = (library, pattern) => commandOf(library).match(pattern).flatMap((flag) => flag.trim().split(" "));

/** Preprocesses a source of the library that includes the header. */
const include = (library, header) => spawnSync(compiler, ["-std=c++20", "-xc++", "-M", ...flagsOf(library, / (-I|-isystem )\S+/g), "-"],
  { input: `#include "${header}"\n`, encoding: "utf8" });

test("a library can include the public headers of those that it uses, and its own private ones", () => {
  for (const [library, header] of [["reports", "record/run_record.h"], ["run", "host/process.h"], ["loadgen", "load/balancer.h"]]) {
    assert.equal(include(library, header).status, 0, `${header} from ${library}`);
  }
});

test("any other header is not found", () => {
  for (const [library, header] of [["reports", "host/process.h"], ["reports", "src/nodes/include/host/process.h"],
    ["results", "load/worker.h"], ["loadgen", "cluster/cluster.h"], ["run", "report/document.h"],
    ["run", "load/balancer.h"], ["commands", "measure/session_hooks.h"]]) {
    assert.ok(LIBRARIES.some((each) => ["", "include/"].some((root) => fs.existsSync(`${ROOT}src/${each}/${root}${header}`))) ||
      fs.existsSync(ROOT + header), `${header} exists`);
    const { status, stderr } = include(library, header);
    assert.equal(status, 1, `${header} from ${library}`);
    assert.ok(stderr.includes(header), stderr);
  }
});

test("a plug-in compiles with the documented include directories", () => {
  const manual = fs.readFileSync(`${ROOT}docs/ADDING_A_SYSTEM.md`, "utf8");
  const directories = manual.match(/-Isrc\/[\w/]+/g);
  const { status, stderr } = spawnSync(compiler, ["-std=c++20", "-xc++", "-fsyntax-only", ...directories, ...flagsOf("loadgen", / -isystem \S+/g), "-"], {
    cwd: ROOT, encoding: "utf8",
    input: `#include "drivers/driver.h"
      #include "drivers/tcp/multiplexed_driver.h"
      raftperf::Result<raftperf::drivers::DriverPtr> create(const raftperf::drivers::DriverConfig&) {
        const raftperf::Result<int> failed = raftperf::Error{"no server"};
        return raftperf::Error{"myprotocol: " + failed.error()};
      }
      ${/```cpp\n(extern "C"[^`]*)/.exec(manual)[1]}`,
  });
  assert.equal(status, 0, stderr);
});
