// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import fs from "node:fs";
import test from "node:test";

import { ROOT, Sandbox } from "./sandbox.mjs";

const MAIN = ["node", `${ROOT}bench/results/main.mjs`];

const SYSTEMS = ["etcd", "libraft", "braft"].map((name) =>
  ({ name, built: name !== "braft", remedy: "build it", durability: ["memory", "fsync"] }));
const FAKE = `#!/bin/sh
case $1 in
  --version) echo 9.9.9 ;;
  systems) echo '${JSON.stringify(SYSTEMS)}' ;;
  analyze) cat "$2/analysis" ;;
  *) exec node measure.cjs "$@" ;;
esac`;

// Round r of `bench` confirms r thousand per second with logs in memory, and a tenth of that with fsync. The command
// whose results directory is named in STOP is interrupted, and the one in FAIL leaves nothing.
const MEASURE = `
const fs = require("node:fs");
const args = process.argv.slice(3);
const out = args.at(-1);
const name = out.split("/").at(-1);
fs.appendFileSync("calls", name + "\\n");
if (name === process.env.STOP) process.exit(130);
if (name === process.env.FAIL) process.exit(3);
const systems = args.filter((each) => ["etcd", "libraft"].includes(each));
const rate = Number(/\\d$/.exec(name) ?? 3) * (args.includes("fsync") ? 100 : 1000);
const estimate = (value) => ({ rate_per_s: value, range_per_s: { low: value / 2, high: value * 2 }, bound_by: "system" });
for (const system of ["", ...systems]) {
  fs.mkdirSync(out + "/" + system, { recursive: true });
  fs.writeFileSync(out + "/" + system + "/run.json", JSON.stringify({
    system, cluster: { version: system + " 1.2" }, environment: { build: { commit: "abc1234" } },
    window: { achieved_per_s: 1e5 } }));
}
fs.writeFileSync(out + "/analysis", JSON.stringify({ answer: { systems: systems.map((system) => ({
  system, ...estimate(2 * rate), confirmed_per_s: rate, max_throughput: estimate(5e4), at_common_rate: null,
  missed_per_s: 3 * rate, missed: [{ criterion: "p99" }], bottleneck: "the disk is slow", doubt: null })) },
  scorecard: [[0.1, 0], [1.6, 0], [1.7, 1.9]].map(([bound, s]) => ({ fault: "fault" + bound, outage_s: { median: s, min: s, max: s },
    outage_bound_s: bound, recovery_s: null, suspect: 0, invalid: 0, safety: "ok" })) }));
`;

class Bench extends Sandbox {
  constructor() {
    super();
    this.write("raftperf", FAKE);
    this.write("measure.cjs", MEASURE);
  }

  /** @param {string} name */
  read(name) {
    return fs.readFileSync(`${this.path}/${name}`, "utf8");
  }

  /** @param {string} system */
  sections(system) {
    return JSON.parse(this.read(`docs/results/mine/${system}.json`)).sections;
  }

  /** @param {string} request @param {Record<string, string>} [variables] */
  measure(request, variables) {
    this.write("calls", "");
    const result = this.run([...MAIN, "./raftperf", "--docs", "docs", "--machine", "mine", ...request.split(" ")], variables);
    return { ...result, calls: this.read("calls").split("\n").filter(Boolean) };
  }
}

for (const file of ["docs/RESULTS.md", "docs/VALIDATION.md"]) {
  test(`${file} is what the data files generate (update it with: make results-page)`, () => {
    const box = new Bench();
    const page = fs.readFileSync(ROOT + file, "utf8");
    fs.cpSync(`${ROOT}docs/results`, `${box.path}/docs/results`, { recursive: true });
    box.write(file, page.replace(/(<!-- generated: \w+ -->)[^]*?(<!-- end -->)/g, "$1$2"));
    assert.deepEqual(box.run([...MAIN, "--docs", "docs"]), { status: 0, output: "" });
    assert.equal(box.read(file), page);
  });
}

test("a measurement is stored with its origin, beside the figures of other machines", () => {
  const box = new Bench();
  fs.cpSync(`${ROOT}docs/results`, `${box.path}/docs/results`, { recursive: true });
  const { status, output } = box.measure("etcd --sections fsync");
  assert.equal(status, 0, output);
  const { version, raftperf, commit, durability, method, date } = box.sections("etcd").fsync;
  assert.deepEqual([version, raftperf, commit, durability, method],
    ["1.2", "9.9.9", "abc1234", "fsync", "bench --durability fsync --profile uniform --p99 50ms"]);
  assert.match(date, /^\d{4}-\d\d-\d\d$/);
  const page = box.read("docs/RESULTS.md");
  for (const line of ["On `mine`:", "| etcd | memory | not measured |  |  |  |",
    "| etcd 1.2 | fsync | 100 | 200 (100 to 400) | 50,000 (25,000 to 100,000) | 1 |",
    "| etcd | At 300/s latency exceeds the target: the disk is slow. |",
    ...fs.readFileSync(`${ROOT}docs/RESULTS.md`, "utf8").split("\n")]) {
    assert.ok(page.includes(`${line}\n`), line);
  }
});

test("the same command resumes after an interruption, and measures again once it has finished", () => {
  const box = new Bench();
  const request = "etcd libraft --sections memory,fsync";
  assert.equal(box.measure(request, { STOP: "bench-fsync-1" }).status, 130);
  assert.deepEqual(Object.keys(box.sections("libraft")), ["memory"]);
  assert.deepEqual(box.measure("etcd --sections memory").calls, ["bench-memory-1"]);

  const resumed = box.measure(request);
  assert.deepEqual([resumed.status, resumed.calls], [0, ["bench-fsync-1"]]);
  assert.deepEqual(Object.keys(box.sections("libraft")), ["memory", "fsync"]);
  assert.deepEqual(box.measure(request).calls, ["bench-memory-1", "bench-fsync-1"]);
});

test("another build does not resume", () => {
  const box = new Bench();
  box.measure("etcd --sections memory,fsync", { STOP: "bench-fsync-1" });
  box.write("raftperf", `${FAKE}\n`);
  assert.deepEqual(box.measure("etcd --sections memory,fsync").calls, ["bench-memory-1", "bench-fsync-1"]);
});

test("one section of one system is replaced alone, and only by a result", () => {
  const box = new Bench();
  box.measure("etcd libraft --sections memory,fsync");
  const before = { etcd: box.sections("etcd"), libraft: box.sections("libraft") };
  box.write("raftperf", FAKE.replace("9.9.9", "10.0.0"));

  const failed = box.measure("etcd --sections fsync", { FAIL: "bench-fsync-1" });
  assert.equal(failed.status, 1);
  assert.match(failed.output, /^FAILED: fsync of etcd was not measured$/m);
  assert.deepEqual(box.sections("etcd"), before.etcd);

  assert.equal(box.measure("etcd --sections fsync").status, 0);
  assert.equal(box.sections("etcd").fsync.raftperf, "10.0.0");
  assert.deepEqual([box.sections("etcd").memory, box.sections("libraft")], [before.etcd.memory, before.libraft]);
});

test("five rounds give a median and a spread, and a missed limit is bold and fails", () => {
  const box = new Bench();
  const met = box.measure("etcd --sections memory,repeatability");
  assert.equal(met.status, 0, met.output);
  assert.equal(met.calls.filter((name) => name.startsWith("bench")).length, 5);
  assert.deepEqual(box.sections("etcd").memory.figures.confirmed_per_s, { value: 3000, low: 1000, high: 5000 });
  assert.ok(box.read("docs/VALIDATION.md").includes("| etcd | 6,000 (3,000 to 12,000) | 4 of 5 | 4.00 | 0.0 % |"));

  const missed = box.measure("etcd --sections repeatability", { FAIL: "bench-memory-5" });
  assert.equal(missed.status, 1);
  assert.match(missed.output, /^FAILED: repeatability of etcd misses a limit$/m);
  assert.ok(box.read("docs/VALIDATION.md").includes("| **3 of 4** |"));
});

test("a run that could not show a short outage gives a bound, and a single value has no range", () => {
  const box = new Bench();
  const { status, output } = box.measure("etcd --sections chaos");
  assert.equal(status, 0, output);
  assert.ok(box.read("docs/RESULTS.md").includes("| etcd | none | < 1.60 | 1.9 |"));
});

test("a malformed data file gets one error, before anything is measured or written", () => {
  const box = new Bench();
  box.measure("etcd --sections memory");
  const file = "docs/results/mine/etcd.json";
  const [good, page] = [box.read(file), box.read("docs/RESULTS.md")];
  for (const [content, problem] of [
    [good.slice(0, 90), "not JSON ("],
    ["[]", "the content is []; expected an object"],
    [good.replace('"low": 1000', '"low": "1k"'), 'sections.memory.figures.edge_per_s.low is "1k"; expected a number'],
    [good.replace('"low": 1000', '"low": 3000'), "sections.memory.figures.edge_per_s is {"],
    [good.replace(/"date": .*/, ""), "sections.memory.date is missing; expected a date"],
    [good.replace('"memory": {', '"memroy": {'), "sections.memroy is not known; allowed: memory, fsync"],
    [good.replace('"etcd"', '"consul"'), "holds consul; name it consul.json"],
  ]) {
    box.write(file, content);
    const { status, output, calls } = box.measure("etcd --sections memory");
    assert.deepEqual([status, calls, output.split("\n").length], [2, [], 2], output);
    assert.ok(output.startsWith(`${file}: ${problem}`), output);
    assert.deepEqual([box.read(file), box.read("docs/RESULTS.md")], [content, page]);
  }
});

test("a mistaken request gets one error, before anything is measured", () => {
  const box = new Bench();
  box.write("docs/results/other/etcd.json", '{"system": "etcd", "machine": {"cpu": "Z80", "cores": 1, "virtual": false}, "sections": {}}');
  for (const [request, problem] of [
    ["etcd --sections fsnyc", "section 'fsnyc' is not known; allowed: memory, fsync"],
    ["ectd", "system 'ectd' is not known; allowed: etcd"],
    ["braft", "braft: build it"],
    ["--sections memory", "no system is named"],
    ["etcd --machine ../x", "machine '../x' is not a valid name"],
    ["etcd --machine other", "machine 'other' has 1 cores of Z80, but this one has"],
  ]) {
    const { status, output, calls } = box.measure(request);
    assert.deepEqual([status, calls, output.split("\n").length], [2, [], 2], output);
    assert.ok(output.startsWith(problem), output);
  }
});
