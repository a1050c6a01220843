// SPDX-License-Identifier: Apache-2.0
//
// The page of a single run: its timeline, diagnosis, flame graphs and failures.
import assert from "node:assert/strict";
import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";

import { cutOff, drawn, end, folder, open, raftperf } from "./browser.mjs";

after(end);

// Copies a stored run, lets `change` edit its record and add files, and writes its page.
function pageOf(name, stored, change = () => {}) {
  const run = join(folder, name);
  cpSync(new URL(`../releases/${stored}`, import.meta.url), run, { recursive: true });
  const record = JSON.parse(readFileSync(join(run, "run.json"), "utf8"));
  change(record, (file, text) => writeFileSync(join(run, file), text), run);
  writeFileSync(join(run, "run.json"), JSON.stringify(record));
  const output = join(folder, `${name}.html`);
  const made = raftperf("report", run, "-o", output, ...(name === "all" ? ["--charts", folder] : []));
  assert.equal(made.error.replace(/.*no PNG.*\n/, ""), "");
  return output;
}

function addDiagnosis(record, write) {
  record.stalls = {
    count: 1, period_s: null, period_operations: null, length_ms: 1620, tail_share: 1, p99_without_ns: 1_200_000,
    causes: [{ cause: "garbage_collection", share: 1, detail: "node0, a full collection", count: 1,
               length_ms: 1620, period_s: null, period_operations: null }],
    list: [{ at_s: 1, length_ms: 1620, operations: 800, cause: "garbage_collection" }] };
  record.cluster.events.push({ at_s: 3, node: 1, code: "snapshot", detail: "", planned: false, length_s: 0.03 });
  record.cluster.server_cpu_share = [0.5, 0.25, 0.25];
  write("nodes.csv", ["second,node,cpu_share,disk_written_per_s,resident_bytes",
    ...[0, 1, 2, 3].flatMap((second) => [0, 1].map((node) => `${second},${node},0.${node + 2},5000,9000000`)),
    ""].join("\n"));
  record.flamegraphs = [{ role: "leader", node: 0, file: "flamegraph-leader.folded", tool: "perf",
                          interval_us: 2000, samples: 100, kernel: true, note: "" }];
  write("flamegraph-leader.folded", "main;serve;<b>parse 50\nmain;serve;write;vfs_write_[k] 25\nmain;tick 25\n");
}

const boxes = (page, selector) => page.$$eval(selector, (all) => all.map((each) => {
  const { left, top, width } = each.getBoundingClientRect();
  return { left, top, width };
}));

test("it opens with the heat map, and stalls, events and resources share its time axis", async () => {
  const output = pageOf("all", "b0910d5/fault", addDiagnosis);
  assert.doesNotMatch(readFileSync(join(folder, "flamegraph.svg"), "utf8"), /var\(|color-mix|undefined|NaN/);
  assert.match(readFileSync(join(folder, "timeline.svg"), "utf8"), /role-legend-label.*>node1/, "a chart's file has its key");
  const { page, said, close } = await open(output);
  const cells = await boxes(page, "#seconds g.heat_marks path");
  assert.ok(cells.length > 20, `${cells.length} cells`);
  const highest = Math.min(...cells.map(({ top }) => top));
  assert.ok(highest < 600, `the heat map begins at ${highest} px`);
  // The stall began in second 1, whose operations are the slowest.
  const [marker] = await boxes(page, "#seconds g.stalls_marks path");
  const slowest = cells.find(({ top }) => top === highest);
  assert.ok(Math.abs(marker.left + marker.width / 2 - slowest.left) < 2);
  const [stall] = await boxes(page, "#seconds g.mark-rect path[stroke='var(--limit)']");
  assert.ok(Math.abs(stall.left - slowest.left) < 2);
  const chart = await page.locator("#seconds .chart").textContent();
  for (const label of ["stall: garbage collection", "snapshot", "CPU", "dirtied on disk", "resident memory"]) {
    assert.ok(chart.includes(label), label);
  }
  assert.equal(await page.locator("#answer").count(), 0);
  assert.match(await page.locator("#stalls").innerText(), /1 of 1\.6\d* s[^]*a full collection[^]*1\.2\d* ms/);
  assert.match(await page.locator("#node-cost").innerText(), /CPU us[^]*(node|follower )2/);

  const widths = async () => (await boxes(page, "#flamegraphs g.frame path")).map(({ width }) => Math.round(width));
  const [all, , serve, parse] = await widths();
  assert.ok(Math.abs(serve - 0.75 * all) < 2 && Math.abs(parse - 0.5 * all) < 2, `${all} ${serve} ${parse}`);
  await page.locator("#flamegraphs g.frame path").nth(3).click();
  assert.match(await page.locator("#hover").innerText(), /<b>parse[^]*50\.0 %/);
  await page.waitForFunction(() => !document.querySelector("#flamegraphs .chart").textContent.includes("tick"));
  assert.equal((await widths())[3], all);
  assert.deepEqual(said, []);
  await close();
});

test("a node's line stops where it has no samples", async () => {
  const output = pageOf("gap", "b0910d5/fault", (record, write) => {
    addDiagnosis(record, write);
    write("nodes.csv", ["second,node,resident_bytes", ...[0, 1, 3].map((second) => `${second},0,9000000`), ""].join("\n"));
  });
  const { page, close } = await open(output);
  const lines = await boxes(page, "#seconds g.mark-line path[stroke-width='1.5'][stroke-linejoin='round']");
  const [second] = await boxes(page, "#seconds g.heat_marks path");
  assert.deepEqual(lines.map(({ width }) => Math.round(width / second.width)), [1, 0]);
  await close();
});

test("a failure leads it with its log, also in the dark on a phone", async () => {
  const output = pageOf("failed", "b0910d5/fault", (record, write, run) => {
    addDiagnosis(record, write);
    record.failures = [{ code: "node_exited", node: 1, at_s: 2, detail: "node1 exited with status 1 at 2.0 s",
                         log: [`panic: <nil> ${"x".repeat(200)}`, "goroutine 1"] }];
    mkdirSync(join(run, "logs"));
    write("logs/node1.log", "panic\n");
  });
  const { page, said, close } = await open(output, { colorScheme: "dark", viewport: { width: 400, height: 740 } });
  assert.match(await page.locator("section").first().innerText(), /^node1 exited[^]*panic: <nil>[^]*goroutine 1/);
  assert.equal(await page.locator("#failures a").getAttribute("href"), "./failed/logs/node1.log");
  assert.ok((await drawn(page)).every(Boolean));
  assert.deepEqual([...said, ...(await cutOff(page))], []);
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 400);
  await close();
});

test("an old run has a heat map, and a record alone says why it has none", async () => {
  const old = await open(pageOf("old", "050dc33/fault"));
  assert.ok(await old.page.locator("#seconds g.heat_marks path").count() > 20);
  assert.equal(await old.page.locator("#stalls dt", { hasText: "stalls" }).count(), 0);
  assert.deepEqual(old.said, []);
  await old.close();
  assert.match(readFileSync(pageOf("alone", "70c1974/open"), "utf8"), /No timeline: timeline\.csv/);
});

test("among very many runs, a timeline is drawn only once it is seen", async () => {
  const stored = new URL("../releases/67e7a605/closed/", import.meta.url);
  const record = JSON.parse(readFileSync(new URL("run.json", stored), "utf8"));
  for (let i = 0; i < 100; ++i) {
    const run = join(folder, "many", `run-${i}`);
    cpSync(stored, run, { recursive: true });
    record.window.start_utc = `${2030 + i}-01-01T00:00:00.000Z`;
    writeFileSync(join(run, "run.json"), JSON.stringify(record));
  }
  raftperf("report", "many", "-o", "many.html");
  const { page, said, close } = await open(join(folder, "many.html"));
  const undrawn = page.locator(".chart:not([data-state])");
  const last = await undrawn.last().elementHandle();
  await last.evaluate((chart) => {
    document.querySelectorAll("details").forEach((each) => (each.open = true));
    chart.scrollIntoView({ block: "center", behavior: "instant" });
  });
  await last.waitForSelector("svg");
  assert.ok(await undrawn.count() >= 20);
  assert.deepEqual(said, []);
  await close();
});
