// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import fs from "node:fs";
import test from "node:test";

import { ROOT, Sandbox } from "./sandbox.mjs";

const PINGS = "case $* in *me=0*) echo node1;; *) echo node0;; esac; echo time=0.250 ms";

function measure(settings, ssh) {
  const box = new Sandbox();
  box.write(".env", `NODE1=127.0.0.1\nNODE2=127.0.0.2\n${settings}`);
  box.mock("ssh", ssh);
  const file = `${box.path}/.fleet/node-rtt.json`;
  return { ...box.run([`${ROOT}tools/node-rtt`, ".env", "1"]), stored: fs.existsSync(file) && JSON.parse(fs.readFileSync(file, "utf8")) };
}

test("it waits for a new machine to boot", () => {
  const { status, output, stored } = measure("FLEET_MANAGED=1\n",
    `[ -e "$HOME/booted" ] || { touch "$HOME/booted"; echo Connection refused >&2; exit 255; }; ${PINGS}`);
  assert.equal(status, 0, output);
  assert.match(output, /^node0: Connection refused \(it may still be booting/m);
  assert.deepEqual(stored.pairs.map(({ sent, received }) => [sent, received]), [[2, 2]]);
});

test("it stores nothing if a node cannot be reached", () => {
  const { status, stored } = measure("", `case $* in *me=1*) exit 255;; esac; ${PINGS}`);
  assert.deepEqual([status, stored], [3, false]);
});
