// SPDX-License-Identifier: Apache-2.0
//
// Runs the commands of the GitHub action, the release workflow and the Dockerfile's first stage, as
// those files have them. CI runs the Dockerfile's last stage with tests/dist/image.
import assert from "node:assert/strict";
import { once } from "node:events";
import fs from "node:fs";
import net from "node:net";
import test from "node:test";

import { RAFTPERF, ROOT, Sandbox } from "./sandbox.mjs";

const ACTION = `${ROOT}.github/actions/ab`;
/** @type {(file: string) => string} */
const read = (file) => fs.readFileSync(file, "utf8");

/** @param {string} yaml @returns {string[]} The values of its `run` keys. */
const scriptsOf = (yaml) =>
  [...yaml.matchAll(/^( +)run: (?:\|\n((?:\1 .*\n)+)|(.+))/gm)].map(([, , block, line]) => block ?? line);

/** As the runner does for `shell: bash`. @param {Sandbox} box @param {string} script @param {Record<string, string>} env */
const runStep = (box, script, env) => box.run(["bash", "--noprofile", "--norc", "-eo", "pipefail", "-c", script], env);

/** @param {Sandbox} box @param {Record<string, string>} inputs */
function runAction(box, inputs) {
  const yaml = read(`${ACTION}/action.yml`);
  const defaults = [...yaml.matchAll(/^ {2}(\w+):\n.*\n {4}default: "?([^"\n]*)/gm)].map((match) => match.slice(1));
  const values = { ...Object.fromEntries(defaults), ...inputs };
  const env = [...yaml.matchAll(/^ +(\w+): \$\{\{ inputs\.(\w+) \}\}$/gm)].map(([, name, input]) => [name, values[input] ?? ""]);
  const [summary, outputs] = [`${box.path}/summary`, `${box.path}/outputs`];
  box.write("summary", "earlier\n");
  box.write("outputs", "");
  const ended = runStep(box, scriptsOf(yaml).join("\n"), {
    ...Object.fromEntries(env),
    GITHUB_ACTION_PATH: ACTION, GITHUB_STEP_SUMMARY: summary, GITHUB_OUTPUT: outputs, RUNNER_TEMP: box.path,
  });
  const pairs = read(outputs).trim().split("\n").map((line) => line.split("="));
  return { ...ended, summary: read(summary), outputs: Object.fromEntries(pairs) };
}

/** Owns a block of ports until this process ends, by the convention of tests/e2e/port_block.h. */
async function reservePorts() {
  for (let base = 31_600; base >= 20_000; base -= 400) {
    const owner = net.createServer().listen(base + 399, "127.0.0.1").unref();
    if (await once(owner, "listening").catch(() => false)) {
      return base;
    }
  }
  throw new Error("no block of ports is free");
}

const BUILDS = { system: "etcd", old: "a/etcd", new: "b/etcd", margin: "10%" };

test("no script has an expression in it", () => {
  const scripts = [`${ACTION}/action.yml`, `${ROOT}.github/workflows/release.yml`].flatMap((file) => scriptsOf(read(file)));
  assert.equal(scripts.length, 5);
  scripts.forEach((script) => assert.doesNotMatch(script, /\$\{\{/));
});

test("the action appends the comparison to the summary, and passes on each exit status", () => {
  for (const status of [0, 1, 3, 5]) {
    const box = new Sandbox();
    box.mock("raftperf", `echo '| table |'; echo news >&2; exit ${status}`);
    const ended = runAction(box, BUILDS);
    assert.equal(ended.status, status, ended.output);
    assert.equal(ended.outputs.status, `${status}`);
    const log = [0, 5].includes(status) ? "" : `\nExit status ${status}. The log ends with:\n\n    news\n`;
    assert.equal(ended.summary, `earlier\n| table |\n${log}`);
  }
});

test("the action's inputs reach raftperf unexpanded", () => {
  const box = new Sandbox();
  box.mock("raftperf", "printf '%s\\n' \"$@\" >arguments");
  const words = () => read(`${box.path}/arguments`).trimEnd().split("\n");
  const plain = runAction(box, BUILDS);
  assert.deepEqual(words(), ["ab", "etcd", "a/etcd", "b/etcd", "--markdown", "--out", plain.outputs.results, "--margin", "10%"]);
  const odd = runAction(box, {
    system: "my system.toml", old: "$(echo a)", new: "it's *", margin: "10 %", options: "--set $HOME\n--server-flags '-x `y`' *",
  });
  assert.notEqual(odd.outputs.results, plain.outputs.results);
  assert.deepEqual(words(), [
    "ab", "my system.toml", "$(echo a)", "it's *", "--markdown", "--out", odd.outputs.results,
    "--margin", "10 %", "--set", "$HOME", "--server-flags", "-x `y`", "*",
  ]);
});

test("the action explains a bad input in the summary", () => {
  const box = new Sandbox();
  for (const [inputs, status, message] of [
    [{ old: "" }, 2, /an input is empty/],
    [{ margin: "" }, 2, /'margin' is empty/],
    [{ options: "--set 'a" }, 2, /unmatched quote/],
    [{ raftperf: "./absent" }, 127, /absent: No such file/],
    [{ raftperf: RAFTPERF, margin: "some" }, 2, /raftperf: --margin/],
  ]) {
    const ended = runAction(box, { ...BUILDS, ...inputs });
    assert.equal(ended.status, status, ended.output);
    assert.match(ended.summary, message);
  }
});

test("the action's summary and status are those of a real comparison", async () => {
  const box = new Sandbox();
  box.mock("recorded", `'${RAFTPERF}' "$@" >printed; status=$?; echo $status >status; cat printed; exit $status`);
  for (const name of ["old", "new"]) {
    box.write(name, `#!/bin/sh\nexec '${RAFTPERF}-stub' "$@" --delay 5ms\n`);
  }
  const port = await reservePorts();
  const ended = runAction(box, {
    raftperf: "recorded", system: "static-http", old: "./old", new: "./new", margin: "10%",
    options: `--repeats 2 --cluster-size 1 --threads 10 --warmup 0 --measure 300ms --port-base ${port}`,
  });
  // The outcome depends on the machine, but raftperf must accept the command.
  assert.notEqual(ended.status, 2, ended.output);
  assert.equal(ended.status, Number(read(`${box.path}/status`)), ended.output);
  assert.ok(ended.summary.startsWith(`earlier\n${read(`${box.path}/printed`)}`), ended.summary);
  assert.match(ended.summary, /static-http/);
  assert.ok(fs.statSync(ended.outputs.results).isDirectory());
});

/** Runs the workflow's scripts until one fails. `make` packs into the directory that the Makefile names. @param {string} tag */
function runRelease(tag) {
  const box = new Sandbox();
  const version = read(`${ROOT}CMakeLists.txt`).match(/^project\(raftperf VERSION (\S+)/m)[1];
  const archive = `raftperf_${version}_linux-x86_64.tar.gz`;
  box.mock("make", `build=$(PATH='${process.env.PATH}' make -n -C '${ROOT}' "$@" | sed -n 's|^node tools/dist/main.mjs ||p')
    mkdir "$build" && echo contents >"$build/${archive}"`);
  box.mock("sudo", `test -x "${ROOT}$1" && test -f "$2/${archive}" && shift 2 && '${RAFTPERF}' "$@" --help >/dev/null`);
  box.mock("gh", 'echo "gh $*"');
  const yaml = read(`${ROOT}.github/workflows/release.yml`);
  const [build, draft] = yaml.split(/^ {2}draft:$/m).map((job) => scriptsOf(job).map((script) => `(\n${script}\n)`));
  const artifact = `mkdir second; cp ${yaml.match(/^ +path: (.*)/m)[1]} second; cd second`;
  const env = { GITHUB_REF_NAME: tag.replace("VERSION", version), GITHUB_REPOSITORY: "owner/name" };
  return { ...runStep(box, [...build, artifact, ...draft].join("\n"), env), version, archive };
}

test("the workflow drafts a release with the archive and its checksum", () => {
  const { status, output, version, archive } = runRelease("vVERSION");
  assert.equal(status, 0, output);
  assert.ok(output.includes(`${archive}: OK\ngh release create v${version} ${archive} ${archive}.sha256 --repo owner/name --draft `), output);
});

test("the workflow refuses a tag that is not the version", () => {
  const { status, output, archive } = runRelease("v99.0");
  assert.equal(status, 1);
  assert.equal(output, `::error::The tag is v99.0, but the build is ${archive}. Set the version in CMakeLists.txt.\n`);
});

test("the Dockerfile builds as CI does on its empty machine", () => {
  const box = new Sandbox();
  box.mock("apt-get", 'echo "apt-get $*"');
  box.mock("make", 'echo "make $*"');
  const stage = read(`${ROOT}Dockerfile`).split(/^FROM /m)[1];
  const { output } = box.run(["sh", "-ec", [...stage.matchAll(/^RUN (.*)/gm)].map((match) => match[1]).join("\n")]);
  const [, packages, command] = output.match(/--no-install-recommends (.*)\n(.*)\n$/);
  const ofCi = read(`${ROOT}.ci/fresh-machine`).match(/--include=(\S+)/)[1].split(",");
  assert.deepEqual(packages.split(" "), ofCi.filter((name) => name !== "sudo"));
  assert.ok(read(`${ROOT}.ci/run`).includes(command), command);
});

test("what git ignores stays out of the image", () => {
  const ignored = read(`${ROOT}.dockerignore`).split("\n");
  for (const folder of ["", "deploy/"]) {
    const patterns = read(`${ROOT}${folder}.gitignore`).trim().split("\n").filter((line) => !line.includes("/docs/"));
    assert.deepEqual(patterns.map((line) => folder + line.replace(/^\//, "")).filter((line) => !ignored.includes(line)), []);
  }
});
