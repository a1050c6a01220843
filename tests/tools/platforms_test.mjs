// SPDX-License-Identifier: Apache-2.0
//
// What differs between platforms: package names, library versions and Open MPI.
import assert from "node:assert/strict";
import fs from "node:fs";
import path from "node:path";
import test from "node:test";

import { RAFTPERF, ROOT, Sandbox } from "./sandbox.mjs";

const HAS_LIBRAFT = fs.existsSync(`${path.dirname(RAFTPERF)}/raftperf-libraft-server`);
const SHORT_RUN = ["--rate", "100", "--warmup", "0", "--measure", "200ms"];

/**
 * Runs install-packages on a mock machine that has only the basic shell tools.
 * @param {string} platform ID and version, as in os-release.
 * @param {{lacks?: string, apt?: boolean, complete?: boolean, absent?: string, cargo?: Record<string, string>, systems?: string}} machine
 *   `lacks` is a shell pattern. A `complete` machine has every package but `absent`. `cargo` has the version of each program.
 */
function install(platform, { lacks = "nothing", apt = true, complete = false, absent = "cargo", cargo = {}, systems = "aeron openraft mpi" }) {
  const box = new Sandbox();
  const [id, version] = platform.split(" ");
  box.write("etc/os-release", `PRETTY_NAME="${platform}"\nID=${id}\nVERSION_ID="${version}"\n`);
  box.write("installed", "");
  box.mock("sudo", 'exec "$@"');
  Object.entries(cargo).forEach(([file, version]) => box.write(file, `#!/bin/sh\necho cargo ${version}\n`));
  box.write("usr/lib/go-1.23/bin/go", "#!/bin/sh\necho go version go1.23.5\n"); // go_test.mjs covers older ones.
  for (const tool of "cat chmod env grep id ls mktemp rm sed setsid sh tr true".split(" ")) {
    fs.symlinkSync(`/usr/bin/${tool}`, `${box.path}/bin/${tool}`);
  }
  if (apt) {
    box.mock("dpkg-query", complete ? `case $4 in ${absent}) ;; *) echo install ok installed ;; esac` : "");
    box.mock("apt-config", "");
    box.mock("apt-cache", `case $2 in ${lacks}) ;; *) echo "Package: $2" ;; esac`);
    box.mock("apt-get", `for each; do case $each in ${lacks}) echo "E: no $each" >&2; exit 100 ;; esac; done
      [ "$1" != update ] || echo "lists updated"
      [ "$2" != -y ] || echo "$*" >installed`);
  }
  const result = box.run(["/bin/sh", "-c", `"$0" build ${systems} 2>&1`, `${ROOT}tools/install-packages`],
    { DPKG_ROOT: box.path, JAVA_HOME: box.path, PATH: `${box.path}/bin` });
  return { ...result, installed: fs.readFileSync(`${box.path}/installed`, "utf8") };
}

test("each Debian release gets its own package names", () => {
  const twelve = install("debian 12", { lacks: "libllhttp-dev" });
  assert.match(twelve.installed, / node-llhttp .* openjdk-17-jdk-headless .* cargo-web .* openmpi-bin/);
  const thirteen = install("debian 13", { lacks: "openjdk-17-*" });
  assert.match(thirteen.installed, / libllhttp-dev .* default-jdk-headless /);
  assert.doesNotMatch(twelve.output + thirteen.output, /not supported/);
});

test("an unsupported platform that has every package is told so first, and goes on", () => {
  const { status, output, installed } = install("ubuntu 24.04", { lacks: "*-web" });
  assert.equal(status, 0, output);
  assert.match(output, /^ubuntu 24.04 is not supported/);
  assert.match(installed, / cargo rustc /);
  assert.deepEqual(install("ubuntu 24.04", { complete: true }), { status: 0, output: "", installed: "" });
});

test("a system gets the packages of its kit, and etcd Debian's server only for tests", () => {
  const { installed } = install("debian 12", { systems: "raft-rs sofajraft etcd" });
  assert.match(installed, / cargo-web rustc-web openjdk-17-jdk-headless maven jattach golang-go\n/);
  assert.match(install("debian 12", { systems: "test-core etcd" }).installed, / etcd-server etcd-client\n/);
});

test("Rust is installed from current package lists", () => {
  assert.match(install("debian 12", { systems: "openraft" }).output, /lists updated\n[^]*installing .* cargo-web/);
});

test("Debian's cargo package is never replaced", () => {
  const { status, output, installed } =
    install("debian 12", { complete: true, absent: "*-web", cargo: { "bin/cargo": "1.65.0" }, systems: "raft-rs" });
  assert.deepEqual([status, installed], [1, ""]);
  assert.match(output, /^\S+ is version 1.65, .*rustup.*TOOLCHAIN=conda.*sudo apt-get install cargo-web rustc-web\n$/);
});

test("an old cargo-web is upgraded, and named if apt cannot help", () => {
  const debian = install("debian 12", { complete: true, cargo: { "bin/cargo": "1.85.0" } });
  assert.match(debian.installed, /--no-install-recommends cargo-web rustc-web\n/);
  assert.match(debian.output, /is version 1.85, .* need 1\.\d+ or newer; upgrading it\n[^]*apt has no newer one/);
  const rustup = install("debian 12", { cargo: { "bin/cargo": "1.999.0", ".cargo/bin/cargo": "1.63.0" } });
  assert.deepEqual([rustup.status, rustup.installed], [1, ""]);
  assert.match(rustup.output, /^\S+\.cargo\/bin\/cargo is version 1.63, .*rustup update stable.*\n$/);
  assert.equal(install("debian 12", { complete: true, cargo: { "bin/cargo": "1.999.0" } }).installed, "");
  assert.equal(install("debian 12", { complete: true, cargo: { "bin/cargo": "1.63.0" }, systems: "etcd-raft" }).installed, "");
});

test("nothing is installed where apt or a package is missing", () => {
  for (const { status, output, installed } of
    [install("fedora 42", { apt: false }), install("debian 11", { lacks: "libtomlplusplus-dev" })]) {
    assert.equal(status, 1, output);
    assert.match(output, /is not supported.*Nothing was installed.*Use Debian 12 or 13/s);
    assert.equal(installed, "");
  }
});

test("the catalogue and the record have the version of the installed libraft", { skip: !HAS_LIBRAFT && "libraft is not built" }, () => {
  const box = new Sandbox();
  /** @type {{name: string, version: string}[]} */
  const systems = JSON.parse(box.run([RAFTPERF, "systems", "--json"]).output);
  const version = systems.find(({ name }) => name === "libraft")?.version;
  assert.equal(version?.split(" ")[0], box.run(["pkg-config", "--modversion", "raft"]).output.trim());
  const { output } = box.run([RAFTPERF, "run", "libraft", ...SHORT_RUN, "--out", "run"]);
  assert.ok(fs.existsSync(`${box.path}/run/run.json`), output);
  assert.equal(JSON.parse(fs.readFileSync(`${box.path}/run/run.json`, "utf8")).cluster.version, version);
});

test("--client-hosts names the command that enables it", () => {
  const box = new Sandbox();
  fs.copyFileSync(RAFTPERF, `${box.path}/raftperf`);
  fs.symlinkSync(`${ROOT}systems`, `${box.path}/systems`);
  fs.symlinkSync(`${path.dirname(RAFTPERF)}/raftperf-stub`, `${box.path}/raftperf-stub`);
  const { status, output } = box.run([`${box.path}/raftperf`, "run", "static-http", ...SHORT_RUN, "--client-hosts", "2"]);
  assert.equal(status, 2, output);
  assert.match(output, /make\s+mpi/);
});

test("etcd is told that it may run on arm64", () => {
  const box = new Sandbox();
  box.mock("etcd", 'echo "arch=$ETCD_UNSUPPORTED_ARCH"');
  for (const [machine, expected] of [["aarch64", /^arch=arm64$/m], ["x86_64", /^arch=$/m]]) {
    box.mock("uname", `echo ${machine}`);
    assert.match(box.run([`${ROOT}systems/etcd/start`, "etcd", "0", "a:1", "a:2", "data", "1"]).output, expected);
  }
});
