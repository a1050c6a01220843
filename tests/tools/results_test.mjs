// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import fs from "node:fs";
import test from "node:test";

import { ROOT, Sandbox } from "./sandbox.mjs";

const MAIN = ["node", `${ROOT}bench/results/main.mjs`];

const SYSTEMS = ["etcd", "libraft", "raft-rs", "etcd-raft", "braft"].map((name) =>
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
const systems = args.filter((each) => ["etcd", "libraft", "raft-rs", "etcd-raft"].includes(each));
const rate = Number(/\\d$/.exec(name) ?? 3) * (args.includes("fsync") ? 100 : 1000);
const estimate = (value) => ({ rate_per_s: value, range_per_s: { low: value / 2, high: value * 2 }, bound_by: "system" });
for (const system of ["", ...systems]) {
  fs.mkdirSync(out + "/" + system, { recursive: true });
  fs.writeFileSync(out + "/" + system + "/run.json", JSON.stringify({
    system, cluster: { version: system + " 1.2" }, environment: { build: { commit: "abc1234" } },
    window: { achieved_per_s: 1e5 } }));
}
fs.writeFileSync(out + "/analysis", JSON.stringify({ answer: { systems: systems.map((system) => ({
  system, label: system, ...estimate(2 * rate), confirmed_per_s: rate, max_throughput: estimate(5e4), at_common_rate: null,
  missed_per_s: 3 * rate, missed: [{ criterion: "p99" }], bottleneck: "the disk is slow",
  doubt: system === process.env.DOUBT ? "SUSPECT: it was cold" : null })),
  pairs: [{ a: "libraft", b: "raft-rs", low: 0.5, high: 0.9 }, { a: "libraft", b: "etcd-raft", low: 0.9, high: null }] },
  scorecard: [{ k: [0.1, 0], i: [1.6, 0], r: [1.7, 1.9] }[args.at(-3)[0]] ?? []].map(([bound, s]) => ({ fault: args.at(-3), outage_s: { median: s, min: s, max: s },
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

test("the charts are what the data files generate", () => {
  const box = new Bench();
  fs.cpSync(`${ROOT}docs/results`, `${box.path}/docs/results`, { recursive: true, filter: (file) => !file.endsWith(".svg") });
  assert.equal(box.run([...MAIN, "--docs", "docs"]).status, 0);
  const charts = [...box.read("docs/RESULTS.md").matchAll(/\((results\/.*\.svg)\)/g)].map((link) => `docs/${link[1]}`);
  assert.notDeepEqual(charts, []);
  for (const chart of charts) assert.equal(box.read(chart), fs.readFileSync(ROOT + chart, "utf8"));
});

test("the data files of release 0.3 open, and each of their sections has a table", () => {
  const box = new Bench();
  fs.cpSync(`${ROOT}tests/tools/results-0.3`, `${box.path}/docs/results/old`, { recursive: true });
  assert.deepEqual(box.run([...MAIN, "--docs", "docs"]), { status: 0, output: "" });
  const pages = box.read("docs/RESULTS.md") + box.read("docs/VALIDATION.md");
  for (const part of ["| libraft 0.15.0 | 47,800 | 65,900 (47,800 to 113,000) | 1 | ≥ 242,000 (212,000 to 291,000) |",
    "| etcd 3.7.5 | 1,220 (1,160 to 1,510), in 5 of 5 runs |", "Not shown: ratis. Its measurement was SUSPECT.",
    "| libraft | 0.232 | 0.703 | 2.37 | 30.6 |", "| libraft | stable | recovers 3.4 s |", "| 5,500 | 4,950 |", "| static-http | 105,000"]) {
    assert.ok(pages.includes(part), part);
  }
  assert.doesNotMatch(pages, /^Not measured\.$/m);
});

test("libraries are ranked by the decided pairs of one bench, apart from services", () => {
  const box = new Bench();
  const ranks = () => Object.fromEntries([...box.read("docs/RESULTS.md").matchAll(/^\| (\S+) 1\.2 \|.* \| ([\d-]+) \| 50,000/gm)]
    .map(([, system, rank]) => [system, rank]));
  box.measure("etcd libraft raft-rs etcd-raft --sections fsync");
  assert.deepEqual(ranks(), { "raft-rs": "1-2", "etcd-raft": "1-3", libraft: "2-3", etcd: "1" });
  assert.doesNotMatch(box.read("docs/results/mine/libraries.svg"), />etcd</);
  box.measure("raft-rs --sections fsync");
  assert.deepEqual(ranks(), { "raft-rs": "1-3", "etcd-raft": "1-3", libraft: "1-3", etcd: "1" });
});

test("a row that is SUSPECT or withheld is in no table or chart, and is named with the reason", () => {
  const box = new Bench();
  box.measure("libraft raft-rs etcd-raft --sections fsync", { DOUBT: "raft-rs" });
  const file = "docs/results/mine/libraft.json";
  box.write(file, box.read(file).replace('"figures"', '"withheld": "It is too old.", "figures"'));
  box.run([...MAIN, "--docs", "docs"]);
  const page = box.read("docs/RESULTS.md");
  assert.match(page, /^Not shown: raft-rs\. Its measurement was SUSPECT: it was cold\.$/m);
  assert.match(page, /^Not shown: libraft\. It is too old\.$/m);
  assert.match(page, /^Not measured: aeron, braft, /m);
  assert.doesNotMatch(page, /^\| (raft-rs|libraft) /m);
  assert.deepEqual(box.read("docs/results/mine/libraries.svg").match(/(?<=>)\S*raft\S*(?=<)/g), ["etcd-raft"]);

  const suspect = "docs/results/mine/raft-rs.json";
  box.write(suspect, box.read(suspect).replace('"figures"', '"shown_because": "later runs agree.", "figures"'));
  box.run([...MAIN, "--docs", "docs"]);
  assert.match(box.read("docs/RESULTS.md"), /^\| raft-rs 1\.2 [^]*^raft-rs: SUSPECT, and shown because later runs agree\.$/m);
});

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
  for (const line of ["On `mine`:", "| etcd 1.2 | 100 | 200 (100 to 400) | 1 | 50,000 (25,000 to 100,000) |",
    "- [etcd](../systems/etcd/README.md): At 300/s latency exceeds the target: the disk is slow.",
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
  assert.ok(box.read("docs/RESULTS.md").includes("| etcd | none | < 1.60 | 1.9 | ok |"));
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
