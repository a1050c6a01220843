// SPDX-License-Identifier: Apache-2.0
//
// The choice of toolchain, the conda environment against a mock manager, and the archive's checks.
import assert from "node:assert/strict";
import fs from "node:fs";
import test from "node:test";

import { writeJavaLicences } from "../../tools/dist/licences.mjs";
import { checkGlibc, neededLibraries } from "../../tools/dist/programs.mjs";
import { ROOT, Sandbox } from "./sandbox.mjs";

/** @type {(platform: string, manager?: string) => {box: Sandbox, make: (...args: string[]) => ReturnType<Sandbox["run"]>}} */
function machine(platform, manager) {
  const box = new Sandbox();
  const [id, version] = platform.split(" ");
  box.write("etc/os-release", `ID=${id}\nVERSION_ID="${version}"\n`);
  box.mock("uname", "echo Linux x86_64");
  box.run(["sh", "-c", 'for name in make nproc echo sed grep tr cmp cp cat date ln mkdir basename dirname; do ln -s "$(which $name)" bin; done']);
  if (manager) {
    box.mock(manager, `echo "$*" >>${box.path}/calls; mkdir -p "$4/conda-meta"`);
  }
  const settings = [`RAFTPERF_ENV=${box.path}/.env`, `BUILD=${box.path}/build`];
  return { box, make: (...args) => box.run(["make", "-C", ROOT, ...settings, ...args], { DPKG_ROOT: box.path, PATH: `${box.path}/bin` }) };
}

test("conda is used outside Debian, and on request there", () => {
  const [conda, system] = [/conda-environment [^]*raftperf bench etcd-raft *$/m, /install-packages [^]*raftperf bench libraft *$/m];
  assert.match(machine("ubuntu 22.04", "micromamba").make("-n", "bench").output, conda);
  assert.match(machine("debian 11", "conda").make("-n", "bench").output, conda);
  assert.match(machine("ubuntu 22.04").make("-n", "bench").output, system);
  const { make } = machine("debian 12", "micromamba");
  assert.match(make("-n", "bench").output, system);
  assert.match(make("-n", "bench", "TOOLCHAIN=conda").output, conda);
  assert.match(make("-n", "bench", "TOOLCHAIN=nix").output, /TOOLCHAIN=nix: use conda or system/);
});

test("a build directory keeps its toolchain", () => {
  const debian = machine("debian 12", "micromamba");
  assert.equal(debian.make("deps", "TOOLCHAIN=conda").status, 0);
  assert.match(debian.make("-n", "deps").output, /conda-environment/);
  assert.match(debian.make("-n", "deps", "TOOLCHAIN=system").output, /BUILD=build-system/);
  const ubuntu = machine("ubuntu 24.04", "micromamba");
  ubuntu.box.write("build/CMakeCache.txt", "");
  assert.match(ubuntu.make("-n", "deps").output, /install-packages/);
  assert.match(ubuntu.make("deps", "TOOLCHAIN=conda").output, /Nothing was installed.*BUILD=build-conda/);
});

test("the environment is created once, from conda-forge alone, and grows with the systems", () => {
  const { box, make } = machine("fedora 42", "micromamba");
  assert.match(make("deps").output, /the default system is etcd-raft/);
  assert.doesNotMatch(make("deps", "SYSTEMS=hashicorp-raft").output, /default system|installing/);
  assert.match(make("deps", "SYSTEMS=etcd,openraft,raft-rs,ratis").output, /installing with micromamba .*: rust>=1\.\d+ openjdk maven\n/);
  const calls = fs.readFileSync(`${box.path}/calls`, "utf8");
  assert.match(calls, /^create .* --override-channels --channel conda-forge gcc .*\ninstall .* sysroot_linux-64=2.28 .* maven\n$/);
});

test("pixi gets a workspace in the build directory, whose environment is the prefix", () => {
  const { box, make } = machine("fedora 42");
  box.mock("pixi", `echo "$*" >>${box.path}/calls; mkdir -p "$(dirname "$3")/.pixi/envs/default/conda-meta"`);
  assert.match(make("deps").output, /installing with pixi /);
  assert.equal(make("deps", "SYSTEMS=consul").status, 0);
  assert.match(fs.readFileSync(`${box.path}/calls`, "utf8"), /^add --manifest-path \S*build\/pixi\/pixi.toml gcc .*\nadd .* consul\n$/);
  assert.ok(fs.existsSync(`${box.path}/build/pixi/.pixi/envs/default/toolchain.cmake`));
});

test("an archive names the licence of each jar, and refuses a jar that it does not know", () => {
  const box = new Sandbox();
  writeJavaLicences(["agrona-2.4.1.jar", "raftperf-aeron-client.jar"], `${ROOT}LICENSE`, box.path);
  assert.equal(fs.readFileSync(`${box.path}/java/README`, "utf8"), "LICENSE applies to:\nagrona-2.4.1.jar\n");
  assert.throws(() => writeJavaLicences(["log4j-2.jar"], `${ROOT}LICENSE`, box.path), /licence of log4j-2.jar is not known/);
});

test("what is missing or unavailable is named before anything is installed", () => {
  assert.match(machine("debian 12").make("deps", "TOOLCHAIN=conda").output, /micromamba, mamba, conda or pixi is needed/);
  const { box, make } = machine("fedora 42", "micromamba");
  assert.match(make("deps", "SYSTEMS=libraft").output, /'libraft' is not available from conda-forge/);
  assert.ok(!fs.existsSync(`${box.path}/calls`));
});

test("an archive takes no program that needs a newer glibc", () => {
  const box = new Sandbox();
  box.write("a.cc", "#include <string>\n#include <sys/mman.h>\nint main(int, char** v) { return memfd_create(std::string(*v).c_str(), 0); }\n");
  assert.equal(box.run(["c++", "a.cc"]).status, 0);
  assert.throws(() => checkGlibc(`${box.path}/a.out`, "2.9"), /needs GLIBC_2\.\d\d, but the archive must run on 2.9/);
  checkGlibc(`${box.path}/a.out`, "2.100");
  assert.deepEqual(neededLibraries(`${box.path}/a.out`).sort(), ["libgcc_s.so.1", "libstdc++.so.6"]);
});
