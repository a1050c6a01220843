// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { cpSync, existsSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";

import { cutOff, drawn, end, figuresOf, file, folder, open, raftperf, report, sweep } from "./browser.mjs";

after(end);

const kRates = [1000, 2000, 5000, 10000, 20000];
const curve = (system, more) => kRates.map((offered, i) => ({
  system, offered, p50: 400 + 20 * i ** 2, p99: 700 + 300 * i ** 2, more }));

test("every chart draws, nothing is cut off, said or asked for", async () => {
  const rows = [...curve("one"), ...curve("two"), ...curve("a-system-with-a-long-name")];
  rows.at(-1).dropped = 20_000;
  const closed = { mode: "closed", outstanding: 100 };
  const loops = ["one", "two"].map((system) => (
    { system, offered: "", achieved: 900, p50: 300, p99: 900, more: closed }));
  const { output } = await report(sweep("three.csv", rows), sweep("closed.csv", loops));
  for (const options of [{}, { colorScheme: "dark" }, { viewport: { width: 400, height: 740 } }]) {
    const { page, said, close } = await open(output, options);
    await page.$$eval("details", (all) => all.forEach((each) => (each.open = true)));
    const charts = await drawn(page);
    assert.ok(charts.length >= 7 && charts.every(Boolean), `${charts}`);
    assert.deepEqual(said, []);
    assert.deepEqual(await cutOff(page), []);
    const [needed, there] = await page.evaluate(() => [document.documentElement.scrollWidth, innerWidth]);
    assert.ok(needed <= there, `${needed} px wide on ${there}`);
    await close();
  }
});

test("systems that are overloaded at nearly the same point share one label", async () => {
  const until = (system, offered) => [...curve(system).slice(0, 2),
    { system, offered, p50: 40_000, p99: 90_000, dropped: 20_000 }];
  const { output } = await report(
    sweep("near.csv", [...until("one", 20_000), ...until("two", 21_000), ...until("three", 200_000)]));
  const { page, close } = await open(output);
  const places = await page.locator("#answer .chart svg text", { hasText: /^overloaded$/ })
    .evaluateAll((all) => all.map((each) => each.getAttribute("transform")));
  assert.equal(new Set(places).size, 2); // a label and its halo have one place
  await close();
});

test("with four systems, no name lies on another or in the plot, nor does the target's", async () => {
  const rows = [1, 2, 3, 4].flatMap((i) => curve(`system-${i}`).slice(0, 2 + (i % 4)));
  const { output } = await report(sweep("four.csv", rows));
  const { page, close } = await open(output);
  const chart = page.locator("#answer .chart").first();
  const boxes = (locator) => locator.evaluateAll((all) => all.map((each) => each.getBoundingClientRect().toJSON()));
  const marks = await boxes(chart.locator("g.mark-line path"));
  const names = (await boxes(chart.locator("text:not([stroke])", { hasText: /^system-/ }))).sort((a, b) => a.y - b.y);
  assert.equal(names.length, 4);
  for (const [i, name] of names.entries()) {
    assert.ok(marks.every((mark) => mark.right < name.left), `name ${i} begins at ${name.left} px`);
    assert.ok(i === 0 || name.y - names[i - 1].y >= 14, `name ${i} is at ${name.y} px`);
  }
  const [target] = await boxes(chart.locator("text", { hasText: "target: p99" }));
  assert.ok(marks.every((mark) => target.bottom < mark.top), `the target's label ends at ${target.bottom} px`);
  await close();
});

test("above four systems, each has a panel of its own on the same axes", async () => {
  const rows = [1, 2, 3, 4, 5].flatMap((i) => curve(`system-${i}`).slice(0, 2 + (i % 4)));
  const { output } = await report(sweep("five.csv", rows));
  for (const options of [{}, { viewport: { width: 400, height: 740 } }]) {
    const { page, said, close } = await open(output, options);
    const chart = page.locator("#answer .chart").first();
    assert.deepEqual(await chart.locator(".role-title-text text").allTextContents(), [1, 2, 3, 4, 5].map((i) => `system-${i}`));
    const lines = await chart.locator("g.mark-line path").evaluateAll((all) => all.map((each) => each.getAttribute("d")));
    assert.equal(lines.length, 2 * 5);
    // All curves share their first two points, so these have the same place in each panel.
    assert.equal(new Set(lines.map((path) => path.split("L", 2).join())).size, 2);
    assert.deepEqual(said, []);
    assert.deepEqual(await cutOff(page), []);
    await close();
  }
});

test("the page opens with the answer of the terminal, and its chart", async () => {
  const { output, text } = await report(sweep("two.csv", [...curve("one"), ...curve("two")]));
  const { page, close } = await open(output);
  const title = await page.locator("h1").innerText();
  assert.match(title, /^With p99 up to 10 ms .*one.*20,000\/s/);
  const cells = await page.$$eval("#answer tbody tr", (rows) =>
    rows.map((row) => [...row.cells].map((cell) => cell.textContent)));
  assert.equal(cells.length, 2);
  for (const [system, carries, p50, p99] of cells) {
    const line = text.split("\n").find((each) => each.startsWith(system));
    for (const cell of [carries, p50, p99]) assert.ok(line.includes(cell), `${cell} in: ${line}`);
  }
  const chart = await page.locator("#answer .chart").boundingBox();
  assert.ok(chart.y < 600, `the chart begins at ${chart.y} px`);
  await close();
});

test("the target is drawn into every chart of latencies, and can be another one", async () => {
  const run = join(folder, "target");
  raftperf("run", "sim", "--rate", "500", "--warmup", "0s", "--measure", "2s", "--out", run);
  const output = join(folder, "target.html");
  const made = raftperf("report", sweep("two.csv", [...curve("one"), ...curve("two")]), run,
                        "--p99", "700us", "-o", output);
  assert.equal(made.status, 0, made.error);
  const { page, close } = await open(output);
  const figures = await figuresOf(page);
  const kinds = new Set(["latency", "system", "timeline", "percentiles", "ranges"]);
  const texts = await page.$$eval(".chart", (all) => all.map((chart) => (
    [Number(chart.dataset.figure), chart.textContent])));
  for (const [i, drawnText] of texts) {
    if (kinds.has(figures[i].kind)) assert.match(drawnText, /target: p99/, figures[i].title);
  }
  assert.match(await page.locator("h1").first().innerText(), /^With p99 up to 0.7 ms/);
  assert.match(await page.locator("footer").innerText(), /raftperf report .*two\.csv .*--p99 700us/);
  await close();
});

test("results of two machines are on no common axis", async () => {
  const on = (machine) => ({ machine, placement: "sharing this machine with the client" });
  const { output, text } = await report(
    sweep("two.csv", [...curve("one", on("Laptop, 2 cores")), ...curve("two", on("Laptop, 2 cores")),
                      ...curve("two", on("Server, 64 cores"))]));
  const { page, close } = await open(output);
  const headers = await page.locator("header").allInnerTexts();
  assert.equal(headers.length, 2);
  assert.match(headers[0], /Laptop, 2 cores/);
  assert.match(headers[1], /Server, 64 cores/);
  assert.match(text, /Laptop, 2 cores[^]*Server, 64 cores/);
  const series = (await figuresOf(page)).filter(({ data }) => Array.isArray(data.series))
    .map(({ data }) => data.series.map(({ label }) => label).join(" "));
  assert.ok(series.includes("one two") && series.includes("two"), `${series}`);
  assert.ok(!series.includes("one two two"), `${series}`);
  const ids = await page.$$eval("[id]", (all) => all.map((each) => each.id));
  assert.equal(new Set(ids).size, ids.length);
  await close();
});

test("rows can be sorted, and taken away as CSV", async () => {
  const { output } = await report(sweep("two.csv", [...curve("one"), ...curve("two")]));
  const { page, close } = await open(output);
  await page.locator("#rows summary").click();
  const p99 = () => page.$$eval("#rows tbody td:nth-child(5)", (all) =>
    all.map((cell) => Number(cell.textContent.replace(",", ""))));
  const head = page.locator("#rows th").filter({ hasText: "p99" }).first();
  await head.getByRole("button").click();
  const falling = await p99();
  assert.deepEqual(falling, [...falling].sort((a, b) => b - a));
  await head.getByRole("button").click();
  assert.deepEqual(await p99(), [...falling].reverse());
  const [download] = await Promise.all([page.waitForEvent("download"), page.locator("#rows a").click()]);
  const saved = join(folder, "saved", download.suggestedFilename());
  await download.saveAs(saved);
  assert.equal(readFileSync(saved, "utf8").trim().split("\n").length, 11);
  assert.equal(raftperf("analyze", saved).status, 0);
  await close();
});

test("what failed and why, and how busy each node was", async () => {
  const run = join(folder, "busy");
  raftperf("run", "sim", "--rate", "500", "--warmup", "0s", "--measure", "2s", "--out", run);
  const path = [run, `${run}.INVALID`].map((each) => join(each, "run.json")).find(existsSync);
  const record = JSON.parse(readFileSync(path, "utf8"));
  record.cluster.server_cpu_share = [0.62, 0.31, null];
  record.books.unknown.timeout = 7;
  writeFileSync(path, JSON.stringify(record));
  const { output } = await report(path);
  const { page, close } = await open(output);
  await page.locator("#cpu summary").click();
  assert.match(await page.locator("#throughput").innerText(), /failed[^]*7 timed out/);
  assert.match(await page.locator("#cpu tbody").innerText(), /62 %[^]*31 %/);
  await close();
});

test("the pointer shows all systems at a rate, a key hides one", async () => {
  const { output } = await report(sweep("two.csv", [...curve("one"), ...curve("two")]));
  const { page, said, close } = await open(output);
  const figure = page.locator("figure").filter({ hasText: "Latency by offered rate" });
  const lines = () => figure.locator("g.mark-line path[d]:not([d=''])").count();
  const all = await lines();
  await figure.getByRole("button", { name: "one" }).click();
  assert.equal(await figure.getByRole("button", { name: "one" }).getAttribute("aria-pressed"), "false");
  await page.waitForTimeout(50);
  assert.equal(await lines(), all / 2);

  const box = await figure.locator(".chart").boundingBox();
  const shown = async () => {
    await page.mouse.move(box.x + 5, box.y + 5);
    await page.mouse.move(box.x + box.width / 2, box.y + box.height / 2);
    return page.$$eval("#hover tr", (all) => all.map((row) => row.cells[0].textContent));
  };
  assert.deepEqual(await shown(), ["5,000/s", "two"]);
  await figure.getByRole("button", { name: "one" }).click();
  assert.deepEqual(await shown(), ["5,000/s", "one", "two"]);
  assert.match(await page.locator("#hover").innerText(), /p50[^]*µs[^]*µs/);
  assert.deepEqual(said, []);
  await close();
});

test("a system has one colour on the whole page", async () => {
  const steady = { profile: "native", mode: "open", outstanding: "" };
  const closed = { profile: "native", mode: "closed", outstanding: 10 };
  const rows = [...curve("one", steady), ...curve("two", steady),
                ...curve("two", { ...steady, profile: "uniform" })];
  for (const system of ["two", "one"]) {
    rows.push({ system, offered: "", achieved: 900, p50: 300, p99: 900, more: closed });
  }
  const { output } = await report(sweep("colours.csv", rows));
  const { page, close } = await open(output);
  const keys = await page.$$eval(".keys button", (all) => all.map((key) => (
    [key.textContent.slice(0, 3), key.style.getPropertyValue("--key").match(/series-\d/)[0]])));
  assert.ok(keys.length >= 6);
  for (const [system, colour] of keys) assert.equal(colour, system === "one" ? "series-1" : "series-2");
  const ranges = (await figuresOf(page)).find((each) => each.kind === "ranges").data.rows;
  for (const row of ranges) assert.equal(row.colour, `var(--series-${row.series === "one" ? 1 : 2})`);
  const dots = await page.$$eval("td .dot", (all) => all.map((dot) => (
    [dot.parentNode.textContent.slice(0, 3), dot.style.getPropertyValue("--own")])));
  assert.ok(dots.length >= 3);
  for (const [system, own] of dots) assert.equal(own, `var(--series-${system === "one" ? 1 : 2})`);
  await close();
});

// C131, C133, C135: what a person types as a name is text, whatever it looks like.
test("hostile names are text", async () => {
  const names = [
    "</script><b id=injected>x", "\"quoted\" & 'single' %s %d /slash\\", "{{figures}} {{title}}",
    "x".repeat(500), "Größe \u2028 測試 🚀 <!--", "line\nbreak",
  ];
  // Three systems share a chart with keys, and six get a panel each.
  for (const [i, some] of [names.slice(0, 3), names.slice(3), names].entries()) {
    const { output } = await report(sweep(`hostile-${i}.csv`, some.flatMap((name) => curve(name))));
    const { page, said, close } = await open(output);
    assert.equal(await page.locator("#injected").count(), 0);
    assert.ok((await drawn(page)).every(Boolean));
    assert.deepEqual(said, []);
    const cells = await page.$$eval("#comfort td:first-child", (all) => all.map((cell) => cell.textContent));
    assert.deepEqual(cells, some);
    const keys = await page.$$eval("#answer .keys button", (all) => all.map((key) => key.textContent));
    assert.deepEqual(keys, some === names ? [] : some);
    await close();
  }
});

test("one point, and one without p99", async () => {
  const { output } = await report(sweep("one.csv", [{ system: "a", offered: 100, p50: 300, p99: 400 }]),
                                  sweep("none.csv", [{ system: "b", offered: 9, p50: 300, p99: "" }]));
  const { page, said, close } = await open(output);
  assert.ok((await drawn(page)).every(Boolean));
  assert.deepEqual(said, []);
  await close();
});

test("valid, suspect and invalid measurements look different, and say why", async () => {
  const judged = (rig, rig_reasons) => ({ rig, rig_reasons });
  const rows = curve("a", judged("VALID", ""));
  rows[1].more = judged("SUSPECT", "steal");
  rows[2] = { ...rows[2], p50: 90_000, p99: 95_000, more: judged("INVALID", "lag_p99") };
  const { output } = await report(sweep("judged.csv", rows));
  const { page, said, close } = await open(output);
  const looks = await page.$$eval("#answer g.mark-symbol path", (all) => {
    const counts = {};
    for (const path of all) {
      const look = `${path.getAttribute("fill")} ${path.getAttribute("stroke")}`;
      counts[look] = (counts[look] ?? 0) + 1;
    }
    return Object.values(counts).sort();
  });
  assert.deepEqual(looks, [1, 2, 6]);  // p50 and p99 of each run, but one cross for an invalid one
  const points = (await figuresOf(page)).find((each) => each.kind === "system").data.series.points;
  assert.deepEqual([points[1].state, points[1].doubt], ["carried", "the hypervisor took CPU time"]);
  assert.deepEqual([points[2].state, points[2].why], ["invalid", "operations were sent late"]);
  assert.deepEqual(said, []);
  await close();
});

// One spike of 2 s in a run of eleven days is what its owner looks for.
test("a million intervals", async () => {
  const run = join(folder, "run");
  raftperf("run", "sim", "--mode", "open", "--rate", "500", "--warmup", "0s", "--measure", "1s",
           "--drain-timeout", "5s", "--out", run);
  const header = readFileSync(join(run, "timeline.csv"), "utf8").split("\n")[0].split(",");
  const row = (second) => header.map((column) => ({
    second, phase: "measurement", scheduled: 500, sent: 500, ok: 500, ok_by_completion: 500,
    p50_ns: second === 654_321 ? "" : 300_000, p99_ns: 500_000, lag_p99_ns: 20_000,
    max_ns: second === 654_321 ? 2_000_000_000 : 900_000 }[column] ?? "")).join(",");
  const lines = Array.from({ length: 1_000_000 }, (_, second) => row(second));
  writeFileSync(join(run, "timeline.csv"), `${header}\n${lines.join("\n")}\n`);
  const record = JSON.parse(readFileSync(join(run, "run.json"), "utf8"));
  record.window.measure_s = lines.length;
  writeFileSync(join(run, "run.json"), JSON.stringify(record));
  rmSync(join(run, "run.hlog")); // so that the lines show it
  const { output } = await report(run);
  assert.ok(statSync(output).size < 5e6, `${statSync(output).size} bytes`);
  const { page, said, close } = await open(output);
  await page.$$eval("details", (all) => all.forEach((each) => (each.open = true)));
  const tall = await page.$$eval("#seconds .chart", ([chart]) => {
    const data = JSON.parse(document.getElementById("figures").textContent)[chart.dataset.figure].data;
    const worst = data.rows.reduce((a, b) => (a.max > b.max ? a : b));
    const heights = [...chart.querySelectorAll("g.mark-line path")].map((path) => path.getBBox().height);
    return { worst: worst.max, height: Math.max(...heights) };
  });
  assert.equal(tall.worst, 2_000_000);
  assert.ok(tall.height > 60, `the spike is ${tall.height} px high`);
  assert.deepEqual(said, []);
  await close();
});

test("sections are grouped under standard headings, with detail collapsed", async () => {
  const { output } = await report(sweep("two.csv", [...curve("one"), ...curve("two")]));
  const { page, close } = await open(output);
  const groups = ["Throughput and latency", "Validity", "Data"];
  assert.deepEqual(await page.locator("h2").allInnerTexts(), groups);
  assert.deepEqual(await page.$$eval("nav a", (all) => all.map((a) => document.querySelector(a.hash).textContent)), groups);
  assert.equal(await page.locator("#comfort table").isVisible(), false);
  await page.locator("#comfort summary").click();
  assert.equal(await page.locator("#comfort table").isVisible(), true);
  await close();
});

test("a fault run leads with the scorecard, marks its faults and links the violation", async () => {
  const run = join(folder, "fault #1");
  cpSync(new URL("../releases/b0910d5/fault", import.meta.url), run, { recursive: true });
  const record = JSON.parse(readFileSync(join(run, "run.json"), "utf8"));
  const fault = { fault: "isolate-leader@1s+1s", healing: false, at_s: 1, nodes: [0], confirmed: true, evidence: "",
                  outage_s: 0.75, unavailable_s: 0.75, outage_open: false, recovery_s: 1, elections: 1, failed: 9,
                  catch_up_s: null };
  record.faults = [fault, { ...fault, healing: true, at_s: 2 }];
  record.cluster.events = [{ at_s: 1.75, node: 2, code: "leader_changed", detail: "", planned: false }];
  record.safety = { status: "violated", detail: "a stale read" };
  record.linearizability = { status: "violated", operations: 9, keys: 1, check_s: 0, witness: ["read <1>"],
                             visualization: "linearizability.html" };
  writeFileSync(join(run, "run.json"), JSON.stringify(record));
  writeFileSync(join(run, "linearizability.html"), "<title>history</title>");
  const output = join(run, "..", "faults.html");
  assert.equal(raftperf("report", run, "-o", output).status, 1);
  const { page, said, close } = await open(output, { viewport: { width: 400, height: 740 } });
  assert.equal(await page.locator("h2").first().innerText(), "Faults");
  assert.match(await page.locator("#faults tbody").first().innerText(), /0\.75[^]*violated/);
  const chart = await page.locator("#seconds .chart").textContent();
  for (const mark of ["isolate-leader (node0)", "node2 leads", "healed"]) assert.ok(chart.includes(mark), mark);
  assert.equal(await page.locator("#linearizability li").innerText(), "read <1>");
  assert.deepEqual([...said, ...(await cutOff(page))], []);
  await page.locator("#linearizability a").click();
  await page.waitForFunction(() => document.title === "history");
  await close();
});

test("on paper everything is open", async () => {
  const { output } = await report(sweep("two.csv", [...curve("one"), ...curve("two")]));
  const { page, close } = await open(output);
  const pdf = await page.pdf({ format: "A4" });
  assert.ok(pdf.length > 50_000);
  await close();
});

test("charts as files", async () => {
  const { output } = await report(sweep("two.csv", [...curve("one"), ...curve("two")]));
  const charts = join(folder, "charts");
  const made = raftperf("report", join(folder, "two.csv"), "-o", output, "--charts", charts);
  assert.equal(made.status, 0, made.error);
  const svg = readFileSync(join(charts, "latency.svg"), "utf8");
  assert.match(svg, /^<svg/);
  assert.doesNotMatch(svg, /var\(|undefined|NaN/);
});

test("a broken record is left out and named", async () => {
  const broken = file("run.json", '{"record_version": 1, "syst');
  const both = await report(broken, sweep("two.csv", curve("one")));
  assert.match(both.text, /Left out: .*run\.json/);
  const alone = raftperf("report", broken);
  assert.equal(alone.status, 2);
  assert.match(alone.error, /^raftperf: .*run\.json[^\n]*\n$/);
});
