// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import test from "node:test";
import { ROOT, Sandbox } from "../tools/sandbox.mjs";

function check(file, header, code = "") {
  const box = new Sandbox();
  box.write(`src/${file}`, `#include "${header}"\n${code}\n`);
  box.write("src/results/judge/rules.cc", '    Rule{"node_exited", kCause, exits},\n');
  return box.run(["cmake", "-DROOT=.", "-DLAYERS=low,high,low/top,judge", "-P", `${ROOT}cmake/CheckLayers.cmake`]);
}

test("earlier layers may be included", () => {
  assert.equal(check("high/a.cc", "low/part/b.h").status, 0);
  assert.equal(check("low/top/a.cc", "high/b.h").status, 0);
  assert.equal(check("kubernetes/high/a.cc", "kubernetes/low/b.h").status, 0);
});

test("a later layer or an unlisted directory fails and is named", () => {
  for (const [file, header] of [["low/a.h", "high/b.h"], ["high/a.cc", "../low/b.h"], ["high/a.cc", "src/low/b.h"], ["run/include/low/a.h", "high/b.h"],
    ["high/a.cc", "low/top/b.h"], ["other/a.cc", "low/b.h"], ["low/a.cc", "kubernetes/high/b.h"],
    ["kubernetes/low/a.cc", "high/b.h"], ["kubernetes/a.cc", "low/b.h"]]) {
    const { status, output } = check(file, header);
    assert.equal(status, 1);
    assert.ok(output.includes(file), output);
  }
});

test("only the judge creates a failure", () => {
  for (const code of ['failures.push_back({.code = "node_exited"});', "record::FailureRecord failure{};"]) {
    assert.match(check("high/a.cc", "low/b.h", code).output, /creates a failure/);
    assert.equal(check("judge/a.cc", "low/b.h", code).status, 0);
  }
  assert.equal(check("high/a.cc", "low/b.h", 'for (const FailureRecord& each : all) { is = each.code == "node_exited"; }').status, 0);
});
