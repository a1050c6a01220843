// SPDX-License-Identifier: Apache-2.0
//
// The totals and exit status of .ci/run, with every command that it starts replaced.
import assert from "node:assert/strict";
import fs from "node:fs";
import test from "node:test";

import { ROOT, Sandbox } from "./sandbox.mjs";

const BUILD = "ci/builder/home/tester/raftperf/build";
const FAILING_SUITE = `echo cause; echo "9 passed, 2 failed, 0 skipped" | tee ${BUILD}/summary.txt; echo Error 1; exit 2`;

/**
 * @param {string} cases Branches of a shell `case` over the commands run on a fresh machine.
 * @param {string} oldSystem The script that stands for tests/dist/old-system.
 * @param {string[]} args
 */
function runCi(cases, oldSystem = "", args = []) {
  const box = new Sandbox();
  box.write(".ci/run", fs.readFileSync(`${ROOT}.ci/run`, "utf8"));
  box.write(".ci/fresh-machine", `#!/bin/sh\nmkdir -p ${BUILD} "$1/etc/dpkg/dpkg.cfg.d"\ncase $2 in ${cases} esac\n`);
  box.write(".ci/fixed-path", '#!/bin/sh\nmkdir -p "$1/build" && cd "$1" && shift && exec "$@"\n');
  for (const script of ["tools/install-packages", "tests/dist/image", "ci/actionlint/bin/actionlint"]) {
    box.write(script, "#!/bin/sh\n");
  }
  box.write("tests/dist/old-system", `#!/bin/sh\n${oldSystem}\n`);
  for (const program of ["apt-get", "cmake", "cp", "go", "micromamba", "setsid"]) {
    box.mock(program, "");
  }
  box.mock("make", 'echo "skipped: $RAFTPERF_TEST_TERRAFORM"');
  const { status, output } = box.run([".ci/run", ...args], { CI_DIR: `${box.path}/ci` });
  return { output, result: [status, Number(output.match(/(\d+) failed, \d+ skipped\n$/)?.[1])] };
}

test("a clean run passes, uses OpenTofu and lists the host's skips", () => {
  const { output, result } = runCi("");
  assert.deepEqual(result, [0, 0], output);
  assert.match(output, /skipped: .*opentofu\/bin\/tofu\nstep machines passed/);
});

test("only braft may be left unbuilt", () => {
  const skipping = (system) => runCi(`*"make test-all"*) echo "-- skipped: ${system} (needs a tool)" ;;`).result;
  assert.deepEqual(skipping("braft"), [0, 0]);
  assert.deepEqual(skipping("raft-rs"), [1, 1]);
});

test("each failed test and each other failed step counts once", () => {
  const suite = `*"make test "*) ${FAILING_SUITE} ;;`;
  assert.deepEqual(runCi(suite).result, [1, 2]);
  assert.deepEqual(runCi(`${suite} *"make bench "* | *"make test-root") exit 2 ;;`).result, [1, 4]);
});

test("a failed step fails the run even if its totals are lost", () => {
  assert.deepEqual(runCi(`*"make test "*) ${FAILING_SUITE} ;; *test-root) rm ${BUILD}/summary.txt ;;`).result, [1, 1]);
});

test("the servers are linted where they were built, and a finding fails the run", () => {
  const { output, result } = runCi('*SUITES=lint-servers*) exit 2 ;;');
  assert.deepEqual(result, [1, 1], output);
  assert.match(output, /step test-all passed[^]*\nstep lint-servers FAILED/);
});

test("the release's steps are left to make test-release", () => {
  const stepsOf = (args) => [...new Set(runCi("", "", args).output.match(/(?<=^step )\S+/gm))];
  const release = stepsOf(["release"]);
  assert.deepEqual(release, ["release-machines", "package", "rehearsal", "dist-build", "installed", "dist"]);
  assert.deepEqual(stepsOf([]).filter((step) => release.includes(step)), []);
});

test("a failure on the old system fails the release", () => {
  const { output, result } = runCi("", 'echo "old system: $*"; exit 1', ["release"]);
  assert.deepEqual(result, [1, 1], output);
  assert.match(output, /old system: build-dist bench --quick --p99 1s\n/);
});
