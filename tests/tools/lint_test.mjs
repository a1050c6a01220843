// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import test from "node:test";

import { ROOT, Sandbox } from "./sandbox.mjs";

const LINT = [process.execPath, `${ROOT}tools/lint/lint.mjs`];

/**
 * A repository without any history.
 * @param {string[]} files
 */
function repository(files) {
  const box = new Sandbox();
  box.run(["git", "init"]);
  box.write(".gitignore", "bin\nbuild\n");
  box.write("build/compile_commands.json", "[]");
  box.write("tools/lint/exempt.txt", "old.cc\nold.go\n");
  files.forEach((file) => box.write(file, ""));
  return box;
}

test("every new file is checked, and one finding fails the run", () => {
  const box = repository(["old.cc", "alone.h", ...Array.from({ length: 12 }, (_, i) => `new${i}_test.cc`)]);
  box.mock("clang-tidy-22", "case $* in *new7_test.cc) exit 1; esac");
  const { status, output } = box.run(LINT);
  assert.equal(status, 1);
  assert.equal(output.match(/^ok +clang-tidy/gm)?.length, 12);
  assert.match(output, /FAILED clang-tidy new7_test.cc/);
  assert.equal(box.run([...LINT, "new1_test.cc"]).status, 0);
});

test("--changed checks what differs from the last release, or everything in a clone without it", () => {
  const box = repository(["old.cc", "same.cc", "committed.cc", "edited.cc", "removed.cc", "moved.cc"]);
  box.mock("clang-tidy-22", "");
  const commit = "git add . && git -c user.name=test -c user.email=test@localhost commit -qm change";
  box.run(["sh", "-ec", `echo // >moved.cc; ${commit}; git rev-parse HEAD >tools/lint/last-release.txt
    echo | tee old.cc committed.cc; rm removed.cc; mv moved.cc there.cc; ${commit}; echo | tee edited.cc untracked.cc`]);
  const checked = () => box.run([...LINT, "--changed"]).output.match(/\w+(?=\.cc )/g).sort();
  assert.deepEqual(checked(), ["committed", "edited", "untracked"]);
  box.write("tools/lint/last-release.txt", "1".repeat(40));
  assert.deepEqual(checked(), ["committed", "edited", "same", "there", "untracked"]);
});

test("a missing linter fails the run", () => {
  const files = ["a.cc", "a.go", "a.rs", "A.java", "a.mjs", "a.sh"];
  const box = repository(files);
  for (const file of files) {
    const { status, output } = box.run([...LINT, file], { PATH: box.path });
    assert.equal(status, 1, file);
    assert.match(output, /spawn.* ENOENT/);
  }
});

test("a package's findings count unless all are in exempt files", () => {
  const box = repository(["old.go", "new.go"]);
  box.mock("gofmt", "");
  const cases = { "./old.go:1:1: x": 0, "./old.go:1:1: x\n./new.go:1:1: x": 1, "cannot load module": 1 };
  for (const [findings, status] of Object.entries(cases)) {
    box.mock("go", `[ $1 != version ] || exec echo go version go1.99; echo '${findings}'; exit 1`);
    assert.equal(box.run(LINT).status, status, findings);
  }
});

test("the two parts are together the whole", () => {
  const box = repository(["a.sh", "systems/x/go.mod", "systems/x/a.go", "tests/deploy/go.mod", "tests/deploy/a.go", "wire/java/A.java"]);
  ["gofmt", "mvn", "shellcheck"].forEach((program) => box.mock(program, ""));
  box.mock("go", "echo go version go1.99");
  const checks = (/** @type {string[]} */ ...args) => box.run([...LINT, ...args]).output.match(/(?<=^ok +)\S.*(?= \()/gm).sort();
  const servers = checks("--part", "servers");
  assert.deepEqual(servers, ["go vet systems/x", "go vet tests/deploy", "javac -Xlint wire/java"]);
  assert.deepEqual([...servers, ...checks("--part", "others")].sort(), checks());
  assert.match(box.run([...LINT, "--part", "some"]).output, /--part some: unknown part/);
});

test("sources are checked as a batch, and a finding is confirmed in its own file", () => {
  const files = ["a.cc", "b.cc", "c.cc"];
  const box = repository([]);
  files.forEach((file) => box.write(file, "\n\n"));
  box.write("build/Unity/u.cxx", `#include "${box.path}/a.cc"\n#include "${box.path}/b.cc"\n`);
  box.write("build/compile_commands.json", JSON.stringify(["build/Unity/u.cxx", "c.cc"].map((file) => (
    { directory: box.path, file: `${box.path}/${file}`, command: `c++ -o x.o -c ${file}` }))));
  box.mock("clang-tidy-22", 'for f; do :; done; ! grep -Hn bad "$f" | sed "s/bad/1: error: bad/" | grep .');
  assert.match(box.run(LINT).output, /^ok +clang-tidy( [abc]\.cc){3} \(\d+ s\)\n$/);
  box.write("b.cc", "\nbad\n");
  const { status, output } = box.run(LINT);
  assert.equal(status, 1);
  assert.match(output, /FAILED clang-tidy b.cc .*\nb.cc:2:1: error/);
});

test("a file outside the build gets the flags of the end-to-end tests", () => {
  const box = repository(["tests/fleet/plan_test.cc"]);
  const entry = (file, flag) => ({ directory: box.path, file: `${box.path}/${file}`, command: `c++ ${flag} -c ${file}` });
  box.write("build/compile_commands.json",
    JSON.stringify([entry("src/common/base/plan_test.cc", "-Ifew"), entry("tests/e2e/run_test.cc", "-Iall")]));
  box.mock("clang-tidy-22", "cat build/lint/compile_commands.json; exit 1");
  assert.match(box.run(LINT).output, /c\+\+ -Iall [^}]*tests\/fleet\/plan_test\.cc/);
});

test("a file that needs braft's headers is checked only in a build with braft, and else skipped by name", () => {
  const [header, source, plain] = ["a.h", "a.cc", "plain.cc"].map((name) => `systems/braft/server/${name}`);
  const box = repository([plain]);
  box.write(header, "#include <braft/raft.h>\n");
  box.write(source, `#include "${header}"\n`);
  box.mock("clang-tidy-22", "true");
  const without = box.run(LINT).output;
  assert.match(without, new RegExp(`^skipped: clang-tidy ${source}: needs braft`, "m"));
  assert.deepEqual(without.match(/^ok +clang-tidy \S+/gm), [`ok     clang-tidy ${plain}`]);
  box.write("build/compile_commands.json",
    JSON.stringify([{ directory: box.path, file: `${box.path}/${source}`, command: `c++ -c ${source}` }]));
  assert.match(box.run(LINT).output, new RegExp(`^ok +clang-tidy ${source}`, "m"));
});

test("sources of several targets share a batch with the flags of each, and tests have their own", () => {
  const files = ["a/a.cc", "b/b.cc", "b/b_test.cc"];
  const box = repository(files);
  box.write("build/compile_commands.json", JSON.stringify(files.map((file) => ({ directory: box.path, file: `${box.path}/${file}`,
    command: `c++ -DOF_${file[0]} -Winvalid-pch -include /b/h.dir/cmake_pch.hxx -o ${file[0]}.dir/x.o -c ${file}` }))));
  box.mock("clang-tidy-22", "");
  const checked = box.run(LINT).output.match(/(?<=^ok +clang-tidy ).*(?= \()/gm);
  assert.deepEqual(checked.sort(), ["b/b.cc a/a.cc", "b/b_test.cc"]);
  const batch = JSON.parse(box.run(["cat", "build/lint/compile_commands.json"]).output).at(-1);
  assert.match(batch.command, /^c\+\+ -DOF_b -DOF_a -c "\S+\/lint\/b-b\.cc"$/);
});
