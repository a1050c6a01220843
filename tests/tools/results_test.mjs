// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import fs from "node:fs";
import process from "node:process";
import test from "node:test";

import { diskTable } from "../../validation/results/disk_table.mjs";
import { randomParagraphs } from "../../validation/results/random_table.mjs";
import { argumentsOf, SECTIONS } from "../../validation/results/sections.mjs";
import { crashTable, membersTable } from "../../validation/results/tables.mjs";
import { RAFTPERF, ROOT, Sandbox } from "./sandbox.mjs";

const MAIN = ["node", `${ROOT}validation/results/main.mjs`, "--docs", "docs"];

const SYSTEMS = ["etcd", "consul", "libraft", "ratis", "braft"].map((name) =>
  ({ name, built: name !== "braft", remedy: "build it", durability: ["memory", "fsync"] }));

// Each system keeps up with RATE. The command whose results directory is named in STOP is interrupted, and the one in FAIL
// leaves nothing.
const FAKE = `#!/bin/sh
case $1 in
  --version) exec echo 9.9.9 ;;
  systems) exec echo '${JSON.stringify(SYSTEMS)}' ;;
  analyze | report) exec '${RAFTPERF}' "$@" ;;
esac
for out; do :; done
basename "$out" >>calls
case $(basename "$out") in "$STOP") exit 130 ;; "$FAIL") exit 3 ;; esac
mkdir -p "$out"
echo system,offered_per_s,achieved_per_s,p50_us,p99_us,dropped,measure_s,burst,rig,safety >"$out/sweep.csv"
for system; do
  case $system in etcd | consul | libraft | ratis) mkdir "$out/$system" ;; *) continue ;; esac
  printf '{"system": "%s", "cluster": {"version": "1.2"}, "environment": {"build": {"commit": "abc1234"}}}' "$system" >"$out/$system/run.json"
  echo "$system,$RATE,$RATE,100,200,0,1,1,$RIG,$SAFETY" >>"$out/sweep.csv"
done
[ "$SAFETY" = ok ]`;

class Bench extends Sandbox {
  constructor() {
    super();
    this.write("raftperf", FAKE);
    this.write("docs/RESULTS.md", ["libraries", "services", "machines"].map((part) => `<!-- generated: ${part} -->\n<!-- end -->\n`).join(""));
  }

  read(name = "docs/RESULTS.md") {
    return fs.readFileSync(`${this.path}/${name}`, "utf8");
  }

  stored() {
    return fs.readdirSync(`${this.path}/docs/results/mine`).sort();
  }

  measure(request, variables) {
    this.write("calls", "");
    const result = this.run([...MAIN, "./raftperf", "--machine", "mine", ...request.split(" ")],
      { RATE: "1000", RIG: "VALID", SAFETY: "ok", ...variables });
    return { ...result, calls: this.read("calls").split("\n").filter(Boolean) };
  }

  generateFrom(source, target) {
    fs.cpSync(ROOT + source, `${this.path}/${target}`, { recursive: true, filter: (file) => !file.endsWith(".svg") });
    assert.deepEqual(this.run(MAIN, { RAFTPERF }), { status: 0, output: "" });
    return this.read();
  }
}

const fileOfProject = (name) => fs.readFileSync(ROOT + name, "utf8");

test("the results page and its charts are what raftperf makes of the stored runs (update them with: make results-page)", () => {
  const box = new Bench();
  const page = fileOfProject("docs/RESULTS.md");
  box.write("docs/RESULTS.md", page.replace(/(<!-- generated: \w+ -->)[^]*?(<!-- end -->)/g, "$1$2"));
  assert.equal(box.generateFrom("docs/results", "docs/results"), page);
  const charts = [...page.matchAll(/\((results\/.*\.svg)\)/g)].map((link) => `docs/${link[1]}`);
  assert.notDeepEqual(charts, []);
  for (const chart of charts) assert.equal(box.read(chart), fileOfProject(chart), chart);
  for (const chart of charts) assert.ok(!box.read(chart).includes("…"), `${chart} cuts a name short`);
});

/** The rows of the first table that follows `start`, by their first cell and without links. */
function rowsAfter(page, start) {
  const content = fileOfProject(page);
  const lines = /(^\|.*\n)+/m.exec(content.slice(content.indexOf(start)))[0].trim().split("\n").slice(2);
  return new Map(lines.map((line) => line.replace(/\[(.*?)\]\(.*?\)/g, "$1").slice(2, -2).split(" | ")).map(([name, ...cells]) => [name, cells]));
}

test("the README's table has the stored figures of every library, in the order of the rate to plan with", () => {
  const [, stored] = /\((results\/.*\/libraries)\/ranking\.svg\)/.exec(fileOfProject("docs/RESULTS.md"));
  const { systems } = JSON.parse(fileOfProject(`docs/${stored}/figures.json`));
  const titles = [...rowsAfter("docs/RESULTS.md", "<!-- generated: libraries -->").keys()];
  const expected = systems.sort((a, b) => b.confirmed_per_s - a.confirmed_per_s).map((system) => {
    const { rate_per_s: maximum, rank_range: { best, worst } } = system.max_throughput;
    return [titles.find((title) => title.startsWith(`${system.label} `)), system.confirmed_per_s?.toLocaleString("en") ?? "not confirmed",
      maximum.toLocaleString("en"), best === worst ? `${best}` : `tied ${best} to ${worst}`];
  });
  assert.deepEqual([...rowsAfter("README.md", "| library |")].map(([name, cells]) => [name, ...cells.slice(1, 4)]), expected);
});

test("the README's output of explain is from the stored one", () => {
  const [, stored] = /\((docs\/results\/.*)\/waits\.svg\)/.exec(fileOfProject("README.md"));
  const [, quoted] = /^```text\n([^]+?)```/m.exec(fileOfProject("README.md"));
  assert.ok(fileOfProject(`${stored}/explain.txt`).includes(quoted), quoted);
});

test("the waits are stored with their chart and the JVM's options, and a missing count has its reason", () => {
  const box = new Bench();
  const explained = JSON.parse(fileOfProject("docs/results/amd-epyc-2-cores/waits/explain.json"));
  const system = (title, syncs, loadedSyncs, zones) => {
    const made = { ...structuredClone(explained.systems[0]), title, system: title };
    made.idle.round_trips.count = made.loaded.round_trips.count = 1.02;
    made.idle.syncs.count = syncs;
    Object.assign(made.loaded.syncs, { count: loadedSyncs, why_not: loadedSyncs ? "" : "no line" });
    made.p50_ms.zones = zones;
    return made;
  };
  box.write("explain.json", JSON.stringify({ ...explained, systems: [system("slow", 1.96, null, 6.04), system("fast", 1, 1.5, 2)] }));
  box.write("raftperf", FAKE.replace(/\[ "\$SAFETY" = ok \]$/, () => 'rm "$out/sweep.csv"; cp explain.json "$out"; echo "$JAVA_TOOL_OPTIONS in $out"'));
  const { status, output } = box.measure("etcd --sections waits");
  assert.equal(status, 0, output);
  assert.match(box.read(), /^\| fast \| 1\.0 \| 1\.0 \| 1\.0 \| 1\.5 \| 2\.0 \|\n\| slow \| 1\.0 \| 2\.0 \| 1\.0 \| - \| 6\.0 \|\n\n- slow: no line\.$/m);
  assert.match(box.read(), /\(results\/mine\/waits\/waits\.svg\)/);
  for (const name of ["fast", "slow"]) assert.ok(box.read("docs/results/mine/waits/waits.svg").includes(`>${name}<`), name);
  assert.match(box.read(), /^\| \[waits\].*with `JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1` \|$/m);
  assert.equal(box.read("docs/results/mine/waits/explain.txt"), "-XX:TieredStopAtLevel=1 in results/explain\n");

  box.write("docs/results/mine/waits/explain.json", JSON.stringify({ ...explained, systems: [{ title: "slow" }] }));
  assert.deepEqual(box.run(MAIN, { RAFTPERF }),
    { status: 2, output: "docs/results/mine/waits/explain.json: systems[0].idle is missing; expected type object\n" });
});

test("a deployment's table shows each run's verdict, and has no latency for an OVERLOADED or INVALID run", () => {
  const box = new Bench();
  box.measure("etcd --sections deployments");
  const runs = ["500,500,2000,4000,VALID,CARRIED,zones", "5000,3000,900000,990000,VALID,OVERLOADED,zones", "9000,9000,16000,190000,VALID,OVERLOADED,zones",
    "500,500,32000,35000,SUSPECT,CARRIED,regions", "5000,5000,33000,36000,INVALID,CARRIED,regions"];
  box.write("docs/results/mine/deployments/sweep.csv", "system,dropped,measure_s,burst,offered_per_s,achieved_per_s,p50_us,p99_us,rig,load,variant\n" +
    runs.map((run) => `etcd,0,8,1,${run.replace(/\w+$/, "deployment=$& executable_checksum=0a6c")}\n`).join(""));
  box.run(MAIN, { RAFTPERF });
  assert.match(box.read(), /zones 500\/s \| zones 5,000\/s \| zones 9,000\/s \| regions 500\/s /);
  assert.ok(box.read().includes("| etcd | 2 / 4 | OVERLOADED: 3,000/s | OVERLOADED | 32 / 35, SUSPECT | - | - |"), box.read());
});

test("the table of disk faults says that no write is lost only after a check that passed", () => {
  const score = { fault: "f", runs: 1, without_fault: 0, invalid: 0, failure: "", stopped_on_disk: 1, kept_running: 0, safety: "ok" };
  for (const [change, cell] of [
    [{}, "the node stops; no write is lost"],
    [{ safety: "undecided" }, "the node stops; safety is undecided"],
    [{ without_fault: 1 }, "the fault was not met"],
    [{ failure: "node0 is stuck" }, "**failed**: node0 is stuck"],
    [{ failure: "node0 is stuck", safety: "violated", safety_detail: "3 writes are lost; more" }, "**safety violated**: 3 writes are lost"],
  ]) assert.ok(diskTable([{ ...score, title: "a", ...change }]).endsWith(`| a | ${cell} |\n`), cell);
});

test("the table of crashes says what a violation was", () => {
  const score = { title: "a", conditions: "100/s", outage_s: null, recovery_s: null, endings: { recovered: 1 }, invalid: 0, without_fault: 0 };
  assert.ok(crashTable([{ ...score, safety: "violated", safety_detail: "3 writes are lost; more" }])
    .endsWith("| a | 100/s | - | 1 recovered | - | **safety violated**: 3 writes are lost |\n"));
});

test("each search for bugs is stored and shown, also one that finds a violation", () => {
  const box = new Bench();
  const search = { system: "NAME", commit: "abc1234", version: "1.2", title: "NAME 1.2", rounds: 3, conclusion: { exit_status: 1 }, passed: { rounds: 2, faults: 50, writes: 9000 },
    not_tested: [], failures: [{ code: "node_exited", detail: "a crash" }, { code: "safety_violated", detail: "a lost write" }] };
  box.write("raftperf", FAKE.replace("esac", () => `chaos) echo '${JSON.stringify(search)}' | sed "s/NAME/$5/g"; exit 1 ;; esac`));
  box.write("mine.toml", 'extends = "libraft"');
  assert.deepEqual([box.measure("etcd mine.toml --sections random").status, box.stored()], [1, ["random"]]);
  for (const name of ["etcd", "mine.toml"]) assert.ok(box.read().includes(`| ${name} 1.2 | **failed**: a crash; **safety violated**: a lost write |  | 2 of 3 | 50 | - | 9,000 |`));
  assert.match(box.read(), /\| 9\.9\.9 \(abc1234\) \|/);
});

test("a search's row names its known defects, its undecided stalls and what only it did not test", () => {
  const search = { rounds: 3, conclusion: { exit_status: 0 }, failures: [], stalls: [], not_tested: ["clock jumps"],
    passed: { rounds: 2, faults: 50, writes: 9000, pairs: { a: 2, b: 0, c: 1 } } };
  const [rows, common] = randomParagraphs([{ ...search, title: "a" },
    { ...search, title: "b", failures: [{ code: "safety_violated", detail: "old", known: "#1" }], not_tested: ["full disks", "clock jumps"] },
    { ...search, title: "c", stalls: [{ machine_to_blame: false }], conclusion: { exit_status: 1 } }]);
  assert.deepEqual(rows.trim().split("\n").slice(2), ["| a | none found |  | 2 of 3 | 50 | 2 of 3 | 9,000 |",
    "| b | **safety violated**: known: #1 | full disks | 2 of 3 | 50 | 2 of 3 | 9,000 |",
    "| c | undecided: a stall did not repeat alone |  | 2 of 3 | 50 | 2 of 3 | 9,000 |"]);
  assert.equal(common, "Not tested in any of them: clock jumps.");
});

test("the table of replacements has each cost as a range, and names the runs that failed", () => {
  const score = { title: "a", fault: "replace-leader@3s", runs: 3, invalid: 0, without_fault: 0, safety: "ok", outage_s: { min: 1.04, max: 2 },
    catch_up_s: { min: 0.5, max: 0.5 }, catch_up_p99_us: { min: 9000, max: 120000 }, exposed_s: { min: 0.6, max: 3 } };
  assert.ok(membersTable([score]).endsWith("| a | leader | 1.0 to 2.0 | 0.5 | 9 to 120 | 0.6 to 3.0 | no write lost |\n"));
  assert.ok(membersTable([{ ...score, catch_up_s: null, catch_up_p99_us: null, exposed_s: null, failures: 1, failure: "it did not join" }])
    .endsWith("| - | - | - | no write lost | FAILED in 1 of 3 runs: it did not join |\n"));
});

test("a failure after a crash stands once, in its row", () => {
  const box = new Bench();
  box.measure("etcd --sections chaos");
  box.write("docs/results/mine/chaos/sweep.csv",
    "system,offered_per_s,achieved_per_s,p50_us,p99_us,dropped,measure_s,burst,rig,load,fault,fault_outage_s,recovery,findings,failure\n" +
    "etcd,9,9,100,200,0,9,1,VALID,FAULTED,kill-leader@1s,2,degraded,node_exited,node1 exited\n");
  box.run(MAIN, { RAFTPERF });
  assert.deepEqual(box.read().split("\n").filter((line) => line.includes("node1 exited")).map((line) => line.slice(0, 8)), ["| etcd |"]);
});

test("a chart has the same range as the table, and shades only the rates below it", () => {
  const box = new Sandbox();
  box.run([RAFTPERF, "report", `${ROOT}tests/golden/bench.csv`, "-o", "page.html"]);
  const page = fs.readFileSync(`${box.path}/page.html`, "utf8");
  for (const part of ["libraft 0.15.0: 3,120 to 24,900/s within the target", '"shaded":{"to":3120.0,"label":"within the target"}']) assert.ok(page.includes(part), part);
});

test("raftperf accepts the plans for faults, deployments and synced writes", () => {
  const system = `${ROOT}systems/etcd-raft/system.toml`; // Given by its path, it need not be built.
  const canCutPower = process.geteuid() === 0 && fs.existsSync("/dev/loop-control");
  for (const command of ["synced", "chaos", "members", "deployments", "disks"].flatMap((name) => SECTIONS[name].commands)) {
    const args = argumentsOf(command, [system], false).map((word) => word.replace(/^sweep\//, `${ROOT}sweep/`));
    const dryRun = (...more) => new Sandbox().run([RAFTPERF, ...args, ...more, "--executable", `${RAFTPERF}-stub`, "--dry-run"]);
    const isRefused = command.part === "failed_sync" && !canCutPower;
    if (isRefused) assert.match(dryRun().output, /fail-sync-power-loss@1s: needs root/);
    const { status, output } = isRefused ? dryRun("--fault", "fail-sync-leader@1s+8s") : dryRun();
    assert.equal(status, 0, output);
  }
});

for (const release of ["0.3", "0.4"]) {
  test(`the data files of release ${release} open with every figure that they do not withhold`, () => {
    const source = `tests/tools/results-${release}`;
    const page = new Bench().generateFrom(source, "docs/results/old");
    const leaves = (value) => (value && typeof value === "object" ? Object.values(value).flatMap(leaves) : [value]);
    for (const name of fs.readdirSync(ROOT + source)) {
      const { system, sections, not_measured: reason } = JSON.parse(fileOfProject(`${source}/${name}`));
      const lines = page.split("\n").filter((line) => line.startsWith(`| ${system} `) || line.startsWith(`${system}: `)).join("\n");
      const values = leaves([reason, Object.values(sections).map((each) => [each.withheld ?? each.figures, each.notes, each.shown_because])]);
      for (const value of values.filter((each) => each && each !== true)) {
        assert.ok(lines.includes(value.toLocaleString("en-US", { maximumFractionDigits: 9 })), `${name}: ${value}`);
      }
    }
  });
}

test("libraries and services are stored apart, with their origin", () => {
  const box = new Bench();
  const { status, output } = box.measure("etcd libraft ratis --sections memory");
  assert.deepEqual([status, box.stored()], [0, ["libraries", "services"]], output);
  assert.match(box.read(), /^\| \[libraries\]\(results\/mine\/libraries\/sweep\.csv\) \| `mine` \| 9\.9\.9 \(abc1234\) \| [\d-]+ \| `bench --durability memory libraft ratis` \|$/m);
  assert.match(box.read(), /generated: services -->[^<]*^\| etcd \| ≥ 1,000 /m);
});

test("a doubtful or unsafe result is published as such", () => {
  const box = new Bench();
  box.measure("etcd --sections memory", { RIG: "SUSPECT" });
  assert.match(box.read(), /^\| etcd \| ≥ 1,000 .*SUSPECT/m);
  assert.equal(box.measure("etcd --sections memory", { SAFETY: "VIOLATED" }).status, 1);
  assert.match(box.read(), /generated: services -->\s*.*violat/i);
});

test("a measurement replaces only one whose systems it has, and only by a result", () => {
  const box = new Bench();
  const rates = () => [...box.read().matchAll(/^\| (etcd|consul) \| ≥ (\d)/gm)].map((row) => row[1] + row[2]).sort();
  box.measure("etcd consul --sections memory");
  box.measure("etcd --sections memory", { RATE: "2000" });
  assert.deepEqual(rates(), ["consul1", "etcd1", "etcd2"]);

  const failed = box.measure("etcd --sections memory", { FAIL: "memory-2" });
  assert.deepEqual([failed.status, rates()], [1, ["consul1", "etcd1", "etcd2"]]);
  assert.match(failed.output, /^FAILED: memory-2 ended with status 3$/m);

  box.measure("etcd consul --sections memory", { RATE: "3000" });
  assert.deepEqual([rates(), box.stored()], [["consul3", "etcd3"], ["services"]]);
});

test("the same command resumes after an interruption, and measures again once it has finished", () => {
  const box = new Bench();
  const request = "etcd --sections memory,fsync";
  assert.deepEqual([box.measure(request, { STOP: "fsync-2" }).status, box.stored()], [130, ["services"]]);
  const resumed = box.measure(request);
  assert.deepEqual([resumed.status, resumed.calls], [0, ["fsync-2"]]);
  assert.match(box.read(), /^## `fsync_services`\n[^<]*^\| etcd /m);
  assert.deepEqual(box.measure(request).calls, ["memory-2", "fsync-2"]);
});

test("another build does not resume", () => {
  const box = new Bench();
  box.measure("etcd --sections memory,fsync", { STOP: "fsync-2" });
  box.write("raftperf", `${FAKE}\n`);
  assert.deepEqual(box.measure("etcd --sections memory,fsync").calls, ["memory-2", "fsync-2"]);
});

test("a check's output is stored, and its missed goal fails", () => {
  const box = new Bench();
  box.write("raftperf-microbench", "#!/bin/sh\necho too slow; exit 1");
  assert.equal(box.measure("--sections generator").status, 1);
  assert.equal(box.read("docs/results/mine/generator.txt"), "too slow\n");
});

test("a malformed file gets one error, before anything is measured or written", () => {
  const box = new Bench();
  box.write("docs/results/old/etcd.json", fileOfProject("tests/tools/results-0.3/etcd.json"));
  box.measure("etcd --sections memory");
  const page = box.read();
  for (const [name, spoil, problem] of [
    ["mine/services/origin.json", (good) => good.slice(0, 90), "not JSON ("],
    ["mine/services/origin.json", () => "null", "machine.cpu is missing; expected type string"],
    ["mine/services/sweep.csv", (good) => good.replace(",100,", ",slow,"), "slow"],
    ["old/etcd.json", (good) => good.replace(/"date": .*/, ""), "sections.memory.date is missing"],
  ]) {
    const file = `docs/results/${name}`;
    const good = box.read(file);
    box.write(file, spoil(good));
    const { status, output, calls } = box.measure("etcd --sections memory");
    assert.deepEqual([status, calls, output.split("\n").length], [2, [], 2], output);
    assert.ok(output.includes(file) && output.includes(problem), output);
    assert.deepEqual([box.read(file), box.read()], [spoil(good), page]);
    box.write(file, good);
  }
});

test("a mistaken request gets one error, before anything is measured", () => {
  const box = new Bench();
  box.write("docs/results/other/etcd.json", '{"system": "etcd", "machine": {"cpu": "Z80", "cores": 1, "virtual": false}, "sections": {}}');
  for (const [request, problem] of [
    ["etcd --sections fsnyc", "section 'fsnyc' is not known; allowed: memory, "],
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
