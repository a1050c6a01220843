// SPDX-License-Identifier: Apache-2.0
//
// What an installation does to services and to other packages. apt is a mock, but the package's
// script calls Debian's own helpers, which DPKG_ROOT confines to the sandbox.
import assert from "node:assert/strict";
import fs from "node:fs";
import test from "node:test";

import { ROOT, Sandbox } from "./sandbox.mjs";

const DEBIAN = { skip: !fs.existsSync("/usr/bin/deb-systemd-helper") && "needs Debian's init-system-helpers" };
const PERMISSIVE_POLICY = "#!/bin/sh\nexit 0\n";

/** As debhelper writes it, for a new service `web`. The upgrade of a dependency restarts `mine`. */
const POSTINST = `#!/bin/sh -e
update-rc.d web defaults
invoke-rc.d web start
for unit in web.service mine.service; do
  if deb-systemd-helper --quiet was-enabled $unit; then deb-systemd-helper enable $unit; fi
done
deb-systemd-invoke start web.service
deb-systemd-invoke restart mine.service
systemctl enable --now web.service
echo configured >>log
`;

/**
 * Installs valgrind, which here brings that script, on a machine whose user has enabled `mine`.
 * @param {{first?: string, status?: number, removes?: string}} apt `first` runs before the script.
 */
function install({ first = "", status = 0, removes = "" }) {
  const box = new Sandbox();
  box.write("etc/os-release", 'ID=debian\nVERSION_ID="12"\n');
  box.write("usr/sbin/policy-rc.d", PERMISSIVE_POLICY);
  box.write("etc/init.d/web", "### BEGIN INIT INFO\n# Default-Start: 2\n# Default-Stop: 0\n### END INIT INFO\n");
  for (const unit of ["web", "mine"]) {
    box.write(`lib/systemd/system/${unit}.service`, "[Install]\nWantedBy=multi-user.target\n");
  }
  box.write("postinst", POSTINST);
  ["log", "tmp/.keep"].forEach((file) => box.write(file, ""));
  const variables = { DPKG_ROOT: box.path, DPKG_MAINTSCRIPT_PACKAGE: "web", TMPDIR: `${box.path}/tmp` };
  assert.equal(box.run(["deb-systemd-helper", "enable", "mine.service"], variables).status, 0);

  const path = `${box.path}/bin:/usr/sbin:/usr/bin:/sbin:/bin`;
  box.mock("sudo", 'exec "$@"');
  box.mock("dpkg-query", "");
  box.mock("apt-cache", "");
  box.mock("apt-config", `echo path=${path}`);
  ["invoke-rc.d", "deb-systemd-invoke", "systemctl"].forEach((name) => box.mock(name, `echo ${name} "$@" >>log`));
  box.mock("apt-get", `PATH=${path}
    for each; do
      case $each in
        --simulate) for package in ${removes}; do echo "Remv $package [1.0]"; done; exit ;;
        update | --assume-no | --download-only) exit ;;
        DPkg::Path=*) PATH=\${each#*=} ;;
      esac
    done
    ${first}
    ./postinst && exit ${status}`);
  // A process group of its own, as in a terminal.
  const result = box.run(["setsid", "-w", "sh", "-c", 'echo $$ >group; exec "$0" instructions', `${ROOT}tools/install-packages`], variables);

  assert.equal(fs.readFileSync(`${box.path}/usr/sbin/policy-rc.d`, "utf8"), PERMISSIVE_POLICY);
  assert.deepEqual(fs.readdirSync(`${box.path}/tmp`), [".keep"]);
  assert.equal(box.run(["find", "etc", "-type", "l", "!", "-name", "K*", "-printf", "%f "]).output, "mine.service ");
  return { ...result, log: fs.readFileSync(`${box.path}/log`, "utf8") };
}

test("no service is started, restarted or enabled, even if apt fails", DEBIAN, () => {
  for (const aptStatus of [0, 100]) {
    const { status, output, log } = install({ status: aptStatus });
    assert.deepEqual([status, log], [aptStatus, "configured\n"], output);
    assert.deepEqual(output.match(/enable --now .*/g), ["enable --now web.service"]);
  }
});

test("an interrupted installation leaves no package for a later apt to configure", DEBIAN, () => {
  for (const signal of ["INT", "TERM", "HUP"]) {
    const { status, output, log } = install({ first: `kill -${signal} -$(cat group)` });
    assert.deepEqual([status, log], [1, "configured\n"], `${signal}: ${output}`);
  }
});

test("nothing is installed if apt would remove a package", DEBIAN, () => {
  const { status, output, log } = install({ removes: "cargo rustc" });
  assert.deepEqual([status, log], [1, ""]);
  assert.match(output, /\nNothing was installed, because apt would remove cargo rustc; .*sudo apt-get install .*valgrind\n$/);
});
