// SPDX-License-Identifier: Apache-2.0
//
// The page of a failed run. failures/ has three real ones, with shortened roles and logs.
import assert from "node:assert/strict";
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";

import { cutOff, end, folder, open, raftperf } from "./browser.mjs";

after(end);

async function openFailure(name, options = {}, change = () => {}) {
  const run = join(folder, name);
  cpSync(new URL(`failures/${name}`, import.meta.url), run, { recursive: true });
  change(run);
  const output = join(folder, `${name}.html`);
  assert.equal(raftperf("report", run, "-o", output).error, "");
  return open(output, options);
}

// Each label of the first chart, with the node in whose lane it stands.
const labelsOf = (page) => page.locator("#failures .chart").first().locator("g.lane_labels text").evaluateAll((all) => {
  const labels = all.map((each) => ({ text: each.textContent, ...each.getBoundingClientRect().toJSON() }));
  const names = labels.filter(({ text }) => /^node\d$/.test(text));
  return labels.map(({ text, left, top }) => ({ text, left, node: names.findLast((name) => name.top <= top + 20)?.text }));
});

const find = (labels, node, pattern) => {
  const label = labels.find((each) => each.node === node && pattern.test(each.text));
  assert.ok(label, `${node} has no ${pattern} among ${JSON.stringify(labels)}`);
  return label.left;
};

test("the writes were lost while the isolated node still led, before its successor's election", async () => {
  const { page, said, close } = await openFailure("early-reply");
  assert.match(await page.title(), /^SAFETY VIOLATED by kv: .* lost 10 acknowledged writes/);
  assert.match(await page.locator("h1").innerText(), /after isolate-leader on node0\)\.$/);
  const labels = await labelsOf(page);
  const order = [find(labels, "node0", /^leader, term 2/), find(labels, "node0", /^isolate-leader/), find(labels, undefined, /^10 lost writes/),
    find(labels, "node0", /^follower, term 2/), find(labels, "node1", /^leader, term 3/)];
  assert.deepEqual(order, [...order].sort((a, b) => a - b));
  const [log, focus] = await Promise.all([".log", ".log .focus"].map((each) => page.locator(each).boundingBox()));
  assert.ok(focus.y > log.y && focus.y < log.y + log.height / 2, "the log opens at the failure");
  assert.match(await page.locator(".log .focus + p").innerText(), /node0[^]*failed to contact/);
  assert.equal(await page.locator(".mark", { hasText: "INVALID" }).count(), 0);
  assert.deepEqual(said, []);
  await close();
});

test("the writes during failing syncs were lost when all nodes went down", async () => {
  const { page, said, close } = await openFailure("ignored-sync");
  const labels = await labelsOf(page);
  for (const node of ["node0", "node1", "node2"]) {
    assert.ok(Math.abs(find(labels, node, /^fail-sync-power-loss/) - find(labels, undefined, /^296 lost writes/)) < 10);
  }
  assert.ok(find(labels, "node0", /^down/) > find(labels, "node0", /^fail-sync/));
  assert.equal(await page.locator("#failures .chart").count(), 2);
  assert.deepEqual(said, []);
  await close();
});

test("the stale read is in the old leader's lane, and the newer write in the new one's", async () => {
  const { page, close } = await openFailure("stale-read");
  const labels = await labelsOf(page);
  assert.ok(find(labels, "node0", /: read /) < find(labels, "node0", /^follower, term 4/));
  assert.ok(Math.abs(find(labels, "node1", /: replaced /) - find(labels, "node1", /^leader, term 4/)) < 10);
  await close();
});

test("a log stays text, roles read as a spreadsheet saves them, and a phone cuts nothing off", async () => {
  const { page, said, close } = await openFailure("early-reply", { viewport: { width: 400, height: 740 } }, (run) => {
    writeFileSync(join(run, "logs/merged.log"), "1.500 node1 <img src=x>\n");
    const roles = join(run, "roles.csv");
    writeFileSync(roles, `\ufeff${readFileSync(roles, "utf8").replaceAll(",", ";").replaceAll(".", ",").replaceAll("\n", "\r\n")}`);
  });
  assert.match(await page.locator(".log").innerText(), /<img src=x>/);
  find(await labelsOf(page), "node1", /^leader, term 3/);
  assert.deepEqual([said, await cutOff(page)], [[], []]);
  await close();
});
