// SPDX-License-Identifier: Apache-2.0
//
// The claims, the steps and the document of `make study`, without machines or servers.
import assert from "node:assert/strict";
import fs from "node:fs";
import test from "node:test";

import { AGREES, CLAIMS, DISAGREES, NOT_MEASURED, NOT_TESTABLE, judge } from "../../tools/study/claims.mjs";
import { writeDocument } from "../../tools/study/document.mjs";
import { readPublished } from "../../tools/study/results.mjs";
import { stepsOf } from "../../tools/study/steps.mjs";
import { RAFTPERF, ROOT, Sandbox } from "./sandbox.mjs";

const published = readPublished(RAFTPERF, `${ROOT}sweep/published`);
const study = { plan: `${ROOT}sweep/original.toml`, scalesCurves: false, systems: ["aeron", "braft", "openraft"], topology: "multi_az" };
const verdictOf = (id, results) => judge(CLAIMS.find((claim) => claim.id === id), results).verdict;
const plansOf = (changes, results = published) =>
  Object.fromEntries([...stepsOf({ ...study, ...changes }, () => results)].map(({ folder, plan }) => [folder, plan]));

/** The published data, with a change to each row of one experiment. */
const changed = (experiment, change) =>
  ({ ...published, rows: { ...published.rows, [experiment]: published.rows[experiment].map((row) => ({ ...row, ...change(row) })) } });

test("the published data agrees with every claim for which it has data", () => {
  const others = CLAIMS.filter((claim) => judge(claim, published).verdict !== AGREES);
  assert.deepEqual(others.map(({ id }) => id), ["little", "pause-closed", "follower-cache", "zones"]);
  for (const claim of others) {
    assert.equal(judge(claim, published).verdict, NOT_MEASURED);
    assert.ok(claim.published, `${claim.id} quotes the original's text`);
  }
});

test("results that miss a criterion disagree, and INVALID runs decide nothing", () => {
  assert.equal(verdictOf("both-loops", changed("both-loops", (row) => (row.system === "aeron" && row.mode === "open" ? { p50_us: 570 } : {}))), DISAGREES);
  assert.equal(verdictOf("both-loops", changed("both-loops", (row) => (row.system === "aeron" ? { rig: "INVALID" } : {}))), NOT_MEASURED);
  assert.equal(verdictOf("pause-open", changed("paused-leader", (row) => ({ dropped: row.system === "openraft" ? 133 : 0 }))), DISAGREES);
  assert.equal(verdictOf("in-flight-limit", changed("in-flight-limit", () => ({ p50_us: 700 }))), DISAGREES);
  assert.equal(verdictOf("burst-aeron", changed("burst", () => ({ p50_us: 700 }))), DISAGREES);
  assert.deepEqual([0.95, 0.85].map((ratio) => verdictOf("little", changed("closed-loop", () => ({ little_ratio: ratio })))), [AGREES, DISAGREES]);
});

test("the cost of zones compares the sweeps of one zone and of three", () => {
  const verdict = (...p50s) => verdictOf("zones", { ...published,
    rows: { zones: ["one", "three"].map((sweep, i) => ({ system: "braft", sweep, rtt_us: 8 + 390 * i, p50_us: p50s[i] })) } });
  assert.deepEqual([verdict(211, 601), verdict(400, 790)], [AGREES, DISAGREES]);
});

test("a result that the machine's drift could reverse decides nothing", () => {
  assert.deepEqual([1.1, 1.3].map((drift) => verdictOf("burst-braft", { ...published, drift })), [AGREES, NOT_TESTABLE]);
  assert.equal(verdictOf("burst-aeron", { ...published, drift: 1.3 }), AGREES);
});

test("a curve is not testable only if a run saturated cores that client and nodes share", () => {
  const verdict = (topology, code) => verdictOf("comfort-zones", changed("rates", () => ({ machine: "2 cores", topology, bottleneck_code: code })));
  assert.deepEqual([verdict(null, "cores"), verdict("local", "cores"), verdict("multi_az", "cores"), verdict(null, "thread")],
    [NOT_TESTABLE, NOT_TESTABLE, AGREES, AGREES]);
});

test("a curve that ends before its knee says nothing about the knee", () => {
  const curves = published.curves.map((curve) => ({ ...curve, points: curve.points.slice(0, 3) }));
  assert.deepEqual(["braft-knee", "openraft-knee"].map((id) => verdictOf(id, { ...published, curves })), [NOT_MEASURED, NOT_MEASURED]);
});

test("loads follow from each system's own results", () => {
  const plans = plansOf({});
  assert.match(plans["burst/sweep"], /\["aeron"\]\nrate = \[100000\]\n\n\["braft"\]\nrate = \[9600,80000\]/);
  assert.match(plans["both-loops/open"], /\["braft"\]\nrate = 35473\n/);
  assert.match(plans["paused-leader/open"], /^rate = 1000\nmax_inflight = 1000$/m);
  assert.match(plansOf({ scalesCurves: true })["rates/sweep"], /\["braft"\]\nrate = \[4700,.*,100000\]/);
  assert.match(plansOf({ rate: "2500" })["burst/sweep"], /\["braft"\]\nrate = \["2500"\]/);
});

test("every experiment can be planned on a fleet", () => {
  const box = new Sandbox();
  const plans = plansOf({});
  assert.equal(Object.keys(plans).length, 10);
  for (const [folder, plan] of Object.entries(plans)) {
    box.write("plan.toml", plan);
    const { status, output } = box.run([RAFTPERF, "sweep", "plan.toml", "--dry-run"], { RAFTPERF_ENV: `${box.path}/.env` });
    assert.equal(status, 0, output);
    assert.match(output, /instance-hours/, `${folder} has the configuration of the fleet`);
  }
});

test("one zone adds only its own experiment, and the pipeline needs braft", () => {
  assert.deepEqual(Object.keys(plansOf({ topology: "single_az" })), ["zones/single_az"]);
  assert.ok(Object.values(plansOf({ systems: ["aeron"] })).every((plan) => !plan.includes("braft")));
});

test("the document opens with the claims, and each section has one chart and two tables", async () => {
  const box = new Sandbox();
  await writeDocument(RAFTPERF, published, published, box.path);
  const text = fs.readFileSync(`${box.path}/study.md`, "utf8");
  const [opening, , ...sections] = text.split("\n## ");
  assert.match(opening, /agree with 12 and have no data on 4/);
  assert.match(opening, /\| Aeron 400,000\/s, braft 150,000\/s, openraft 85,000\/s \| agrees \|/);
  assert.ok(text.split("\n").length < 400);
  assert.equal(sections.length, 7);
  for (const section of sections) {
    const charts = [...section.matchAll(/^!\[.*\]\((.*)\)$/gm)];
    assert.deepEqual([charts.length, section.match(/^\| ---/gm).length], [1, 2], section);
    assert.match(fs.readFileSync(`${box.path}/${charts[0][1]}`, "utf8"), /^<svg/);
  }
});

test("a safety violation leads the document", async () => {
  const box = new Sandbox();
  await writeDocument(RAFTPERF, changed("closed-loop", (row) => (row.system === "braft" ? { safety: "violated", folder: "r1" } : {})), published, box.path);
  assert.match(fs.readFileSync(`${box.path}/study.md`, "utf8"), /^# .*\n\n\*\*braft violated safety in the run `r1`/);
});
