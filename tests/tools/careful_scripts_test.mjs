// SPDX-License-Identifier: Apache-2.0
//
// Scripts that remove directories or read a user's paths.
import assert from "node:assert/strict";
import fs from "node:fs";
import test from "node:test";
import { fileURLToPath } from "node:url";

import { Sandbox } from "./sandbox.mjs";

const ROOT = fileURLToPath(new URL("../..", import.meta.url));

test("wire/java/build removes nothing but its own directory", () => {
  for (const [artifact, refusal] of [["raftperf-mine", /Maven|mvn|server\.jar/], ["other", /must have <artifactId>/]]) {
    const box = new Sandbox();
    box.mock("mvn", "exit 0");
    box.write("server/pom.xml", `<project>\n    <artifactId>${artifact}</artifactId>\n</project>\n`);
    box.write("server/src/Main.java", "");
    box.write("work/unrelated", "");
    assert.match(box.run([`${ROOT}wire/java/build`, "server", "program", "work"]).output, refusal);
    assert.ok(fs.existsSync(`${box.path}/work/unrelated`));
  }
});

test("Make reads a .env whose path has a space and parentheses", () => {
  const box = new Sandbox();
  box.write("my dir (2)/t.env", "DURABILITY=fsync\n");
  const { output } = box.run(["make", "-n", "-C", `${ROOT}systems/libraft`, "run", `RAFTPERF_ENV=${box.path}/my dir (2)/t.env`]);
  assert.match(output, /DURABILITY\?=fsync/);
});

test("an inventory that names a node twice is refused", () => {
  const box = new Sandbox();
  box.write("fleet.env", "NODE1=a\nNODE2=b\nNODE2=c\n");
  const { status, output } = box.run([`${ROOT}tools/dotenv`, "fleet.env"]);
  assert.equal(status, 1);
  assert.match(output, /NODE2 is set twice/);
});

test("a .env with CR line ends is refused and left as it is", () => {
  const box = new Sandbox();
  const text = "# the fleet\rNODE1=a\rNODE2=b\r";
  box.write("fleet.env", text);
  for (const use of [[], ["make"], ["fleet"]]) {
    const { status, output } = box.run([`${ROOT}tools/dotenv`, "fleet.env", ...use]);
    assert.equal(status, 1);
    assert.match(output, /fleet.env: its lines end with CR; save the file with LF or CRLF/);
  }
  assert.equal(fs.readFileSync(`${box.path}/fleet.env`, "utf8"), text);
  box.write("fleet.env", text.replaceAll("\r", "\r\n"));
  assert.equal(box.run([`${ROOT}tools/dotenv`, "fleet.env"]).output.trim(), "NODE1=a\nNODE2=b");
});
