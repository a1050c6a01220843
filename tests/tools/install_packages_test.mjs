// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import fs from "node:fs";
import test from "node:test";

import { ROOT, Sandbox } from "./sandbox.mjs";

/**
 * Installs openssh-server on a mock machine. As in Debian, the package enables its service and
 * starts it unless that is masked or forbidden. The files in state/ describe the service.
 * @param {{systemd?: boolean, aptStatus?: number, before?: string[]}} machine
 */
function install({ systemd = true, aptStatus = 0, before = [] }) {
  const box = new Sandbox();
  for (const directory of ["state", "usr/sbin", ...(systemd ? ["run/systemd/system"] : [])]) {
    fs.mkdirSync(`${box.path}/${directory}`, { recursive: true });
  }
  before.forEach((name) => box.write(`state/${name}`, ""));
  box.write("etc/os-release", 'ID=debian\nVERSION_ID="12"\n');
  box.mock("sudo", 'exec "$@"');
  box.mock("apt-cache", "");
  box.mock("dpkg-query", '[ "$4" = openssh-server ] && [ ! -e state/installed ] || echo install ok installed');
  box.mock("apt-get", `[ "$2" = -y ] || exit 0
    touch state/installed state/enabled
    [ -e state/masked ] || [ -x usr/sbin/policy-rc.d ] || touch state/listened
    exit ${aptStatus}`);
  box.mock("systemctl", `case $* in
      *socket) ;;
      *unmask*) rm state/masked ;;
      *mask*) touch state/masked ;;
      *disable*) [ ! -e state/masked ] && rm state/enabled ;;
      is-enabled*) ls state ;;
      cat*) [ -e state/installed ] ;;
    esac`);
  const result = box.run([`${ROOT}tools/install-packages`, "fleet"], { DPKG_ROOT: box.path });
  assert.deepEqual(fs.readdirSync(`${box.path}/usr/sbin`), []);
  return { ...result, state: fs.readdirSync(`${box.path}/state`) };
}

test("a new service never listens and ends up disabled and unmasked, even if apt fails", () => {
  for (const aptStatus of [0, 100]) {
    const { status, state, output } = install({ aptStatus });
    assert.equal(status, aptStatus, output);
    assert.deepEqual(state, ["installed"]);
    assert.match(output, /sudo systemctl enable --now ssh.service/);
  }
});

test("the user's own service and mask are left alone", () => {
  const before = ["enabled", "installed"];
  assert.deepEqual(install({ before }), { status: 0, output: "", state: before });
  assert.ok(install({ before: ["masked"] }).state.includes("masked"));
});

test("without systemd the service is not started, and is named", () => {
  const { state, output } = install({ systemd: false });
  assert.deepEqual(state, ["enabled", "installed"]);
  assert.match(output, /openssh-server adds a service/);
});
