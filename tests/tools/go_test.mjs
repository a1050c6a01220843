// SPDX-License-Identifier: Apache-2.0
//
// Which Go builds the servers, and how Debian 12 gets one, against mocks of go and apt.
import assert from "node:assert/strict";
import fs from "node:fs";
import test from "node:test";

import { ROOT, Sandbox } from "./sandbox.mjs";

const BACKPORT = "usr/lib/go-1.23/bin/go";

/** @param {string} version @returns {string} A go that says how it was called. */
const mockGo = (version) => `#!/bin/sh
[ "$1" != version ] || exec echo go version go${version} linux/amd64
echo "${version} GOTOOLCHAIN=$GOTOOLCHAIN GOROOT=$GOROOT $*"
`;

/** A machine with only the basic shell tools and the given Go installations. */
class Machine extends Sandbox {
  /** @param {Record<string, string>} installations The version of each go, by path. */
  constructor(installations) {
    super();
    this.mock("sudo", 'exec "$@"');
    for (const tool of "cat chmod cp echo env grep id ls mkdir mktemp rm sed setsid sh sort tail tr true".split(" ")) {
      fs.symlinkSync(`/bin/${tool}`, `${this.path}/bin/${tool}`);
    }
    Object.entries(installations).forEach(([file, version]) => this.write(file, mockGo(version)));
    fs.mkdirSync(`${this.path}/tmp`);
  }

  /** @param {string} command A script of tools/ and its arguments. @param {Record<string, string>} variables */
  tool(command, variables = {}) {
    const [name, ...args] = command.split(" ");
    // Without JAVA_HOME, install-packages would also search /usr/bin, and find the host's go.
    return this.run([`${ROOT}tools/${name}`, ...args],
      { PATH: `${this.path}/bin`, JAVA_HOME: this.path, DPKG_ROOT: this.path, TMPDIR: `${this.path}/tmp`, ...variables });
  }
}

test("a Go that is too old is told to change its toolchain, and a new one is not", () => {
  const toolchains = { "1.21.0": "go1.27.3", "1.25.9": "go1.27.3", "1.26.0": "local", "1.28rc1": "local" };
  for (const [version, toolchain] of Object.entries(toolchains)) {
    assert.deepEqual(new Machine({ "bin/go": version }).tool("go build .", { GOTOOLCHAIN: "auto", GOROOT: "/own" }),
      { status: 0, output: `${version} GOTOOLCHAIN=${toolchain} GOROOT=/own build .\n` });
  }
});

test("a Go before 1.21 gives way to a newer one, except for code that it compiles", () => {
  for (const newer of [BACKPORT, "usr/local/go/bin/go"]) {
    const machine = new Machine({ "bin/go": "1.19.8", "usr/lib/go-1.19/bin/go": "1.19.8", [newer]: "1.23.5" });
    assert.equal(machine.tool("go vet", { GOROOT: "/old" }).output, "1.23.5 GOTOOLCHAIN=go1.27.3 GOROOT= vet\n");
    assert.equal(machine.tool("go --installed vet").output, "1.19.8 GOTOOLCHAIN=local GOROOT= vet\n");
  }
});

test("without Go 1.21, one line says what to install", () => {
  for (const machine of [new Machine({}), new Machine({ "bin/go": "1.20.14" })]) {
    const { status, output } = machine.tool("go build .");
    assert.equal(status, 1);
    assert.match(output, /^Go 1.21 or newer is not installed; .*make deps.*\n$/);
  }
});

/**
 * A Debian that has every ordinary package. Its apt knows backports only through a source list that
 * an option names, and records that list and the package of each installation.
 * @param {{release?: string, go?: string, mirror?: string, backports?: string, updateStatus?: number}} options
 */
function debian({ release = "12", go = "1.19.8", mirror = "http://mirror.test/debian/", updateStatus = 0,
  backports = "golang-1.22-go golang-1.23-src golang-1.23-go golang-1.23 golang-1.21-go golang-1.19-go" }) {
  const machine = new Machine({ "bin/go": go });
  machine.write("etc/os-release", `ID=debian\nVERSION_ID="${release}"\n`);
  machine.write("installed", "");
  machine.write("newer-go", mockGo("1.23.5"));
  machine.mock("dpkg-query", "echo install ok installed");
  machine.mock("apt-config", "");
  machine.mock("apt-cache", `printf '%s\\n' ${backports}`);
  machine.mock("apt-get", `for last; do case $last in Dir::Etc::SourceList=*) sources=\${last#*=} ;; esac; done
    case " $* " in
      " indextargets "*) echo ${mirror} ;;
      *"Dir::State::Lists="*" update "*) exit ${updateStatus} ;;
      " update "* | *" --download-only "*) ;;
      " install -y "*SourceList=*) echo "$(cat "$sources"): $last" >>installed; mkdir -p usr/lib/go-1.23/bin; cp newer-go ${BACKPORT} ;;
      " install -y "*) echo ": $last" >>installed ;;
      *) exit 100 ;;
    esac`);
  return { machine, installed: () => fs.readFileSync(`${machine.path}/installed`, "utf8") };
}

test("Debian 12 gets the newest Go of its mirror's backports once, through a temporary source", () => {
  for (const group of ["etcd-raft", "etcd"]) {
    const { machine, installed } = debian({});
    const { status, output } = machine.tool(`install-packages ${group}`);
    assert.equal(status, 0, output);
    assert.match(output, /^installing .* bookworm-backports.* golang-1.23-go\n$/);
    assert.deepEqual(machine.tool(`install-packages ${group}`), { status: 0, output: "" });
    assert.equal(installed(), "deb http://mirror.test/debian/ bookworm-backports main: golang-1.23-go\n");
    assert.deepEqual(fs.readdirSync(`${machine.path}/tmp`), []);
    assert.equal(machine.tool("go build").output, "1.23.5 GOTOOLCHAIN=go1.27.3 GOROOT= build\n");
  }
});

test("a Debian 12 without any Go gets both in one run", () => {
  const { machine, installed } = debian({});
  fs.rmSync(`${machine.path}/bin/go`);
  machine.mock("dpkg-query", "");
  const { status, output } = machine.tool("install-packages etcd-raft");
  assert.equal(status, 0, output);
  assert.match(installed(), /^: golang-go\n.* bookworm-backports main: golang-1.23-go\n$/);
});

test("backports are used only on Debian 12, for a server in Go, and without a newer Go", () => {
  for (const [{ machine, installed }, groups] of /** @type {const} */ ([[debian({}), "test-core libraft"],
    [debian({ go: "1.21.0" }), "etcd-raft"], [debian({ release: "11" }), "etcd-raft"]])) {
    assert.deepEqual(machine.tool(`install-packages ${groups}`), { status: 0, output: "" });
    assert.equal(installed(), "");
  }
});

test("where backports cannot help, one line says what to install", () => {
  for (const [{ machine, installed }, reason] of /** @type {const} */ ([[debian({ mirror: "" }), "no Debian mirror"],
    [debian({ updateStatus: 100 }), "cannot read bookworm-backports"], [debian({ backports: "golang-1.20-go" }), "no newer one"]])) {
    const { status, output } = machine.tool("install-packages etcd-raft");
    assert.equal(status, 1);
    assert.match(output, new RegExp(`^Debian 12's Go is too old.*${reason}.*; install Go 1.21 or newer .*\n$`));
    assert.equal(installed(), "");
    assert.deepEqual(fs.readdirSync(`${machine.path}/tmp`), []);
  }
});
