// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import test from "node:test";

import { ROOT, Sandbox } from "./sandbox.mjs";

/** @type {(code: string) => string} */
const hidden = (code) => `namespace {\n${code}\n}  // namespace\n`;

/** @type {(a: string, b: string) => string} */
function plan(a, b) {
  const box = new Sandbox();
  box.write("a.cc", a);
  box.write("b.cc", b);
  box.write("src/library/include/row.h", "struct Row {};\n");
  box.write("src/library/other.h", "namespace other {\nstruct Row {};\n}\n");
  return box.run(["node", `${ROOT}tools/unity/plan.mjs`, "t|a.cc|b.cc"]).output;
}

test("files that could see each other's private names stay apart", () => {
  assert.equal(plan(hidden("int half(int x);"), hidden("double half(double x);")), "");
  assert.equal(plan(hidden("std::function<int(int)> f();"), "static int f(int);\n"), "");
  assert.equal(plan(hidden("constexpr int kMax = 1'000;"), hidden("enum Limit { kMax };")), "");
  assert.equal(plan(hidden("class Row final : Base {};"), '#include "row.h"\n'), "");
  assert.equal(plan("int main() {}\n", "int main(int, char**) {}\n"), "");
  assert.equal(plan("#define A\n", "using namespace b;\n"), "");
});

test("a file comes before one whose private name it mentions", () => {
  const [owner, user] = [hidden("int half(int x);"), "int g() { return half(1.0); }\n"];
  assert.equal(plan(owner, user), "t|b.cc|a.cc");
  assert.equal(plan(user, owner), "t|a.cc|b.cc");
});

test("files share a batch if they repeat an alias, or if a later header has the name in another namespace", () => {
  const steady = hidden("using Clock = std::chrono::steady_clock;");
  assert.equal(plan(steady, steady), "t|b.cc|a.cc");
  assert.equal(plan(steady, hidden("using Clock = std::chrono::system_clock;")), "");
  const row = (/** @type {string} */ scope) => `namespace ${scope} {\n${hidden("class Row {};")}}\n`;
  assert.equal(plan('#include "other.h"\n', row("own")), "t|b.cc|a.cc");
  assert.equal(plan('#include "other.h"\n', row("other")), "");
});

test("private names collide only if one file can see the other's namespace", () => {
  const half = hidden("int half(int x);");
  const inside = (scope, code) => `namespace ${scope} {\n${code}}  // namespace ${scope}\n`;
  assert.equal(plan(inside("p::a", half), inside("p::b", half)), "t|b.cc|a.cc");
  assert.equal(plan(inside("p::a", half), inside("p::a", half)), "");
  assert.equal(plan(inside("p", half), inside("p::b", half)), "");
  assert.equal(plan(half + inside("p::a", ""), half + inside("p::b", "")), "");
  assert.equal(plan(inside("p::a", `${half}int f() { using namespace b; }\n`), inside("p::b", half)), "t|a.cc|b.cc");
});

test("a batch with a collision is compiled file by file, and a real error still fails", () => {
  const box = new Sandbox();
  box.write("a.cc", "static int n = 3; int a() { return n; }\n");
  box.write("b.cc", "static int n = 4; int a(); int main() { return a() + n; }\n");
  box.write("Unity/unity_a.cxx", `#include "${box.path}/a.cc"\n#include "${box.path}/b.cc"\n`);
  const compile = [`${ROOT}tools/unity/compile`, ..."c++ -MD -MT u.o -MF u.o.d -o u.o -c ./Unity/unity_a.cxx".split(" ")];
  assert.equal(box.run(compile).status, 0);
  assert.equal(box.run(["sh", "-c", "c++ u.o && ./a.out"]).status, 7);
  assert.match(box.run(["cat", "u.o.d"]).output, /a\.cc[^]*b\.cc/);
  box.write("a.cc", "wrong\n");
  assert.equal(box.run(compile).status, 1);
});

test("a precompiled header survives one crash of the compiler, and a real error still fails", () => {
  const box = new Sandbox();
  box.mock("crashing", '[ -e crashed ] || { touch crashed; exit 1; }\nexec c++ "$@"');
  box.write("a.h", "int a();\n");
  const compile = [`${ROOT}tools/unity/compile`, ..."crashing -x c++-header -o a.h.gch -c a.h".split(" ")];
  assert.equal(box.run(compile).status, 0);
  assert.equal(box.run(["test", "-s", "a.h.gch"]).status, 0);
  box.write("a.h", "wrong\n");
  const { status, output } = box.run(compile);
  assert.equal(status, 1);
  assert.equal(output.match(/a\.h:1:1: error/g).length, 1);
});
