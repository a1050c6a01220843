// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import fs from "node:fs";
import path from "node:path";
import test from "node:test";

import { RAFTPERF, ROOT, Sandbox } from "./sandbox.mjs";

const box = new Sandbox();

test("the command reference is current (update it with: make reference)", () => {
  assert.equal(fs.readFileSync(`${ROOT}docs/COMMANDS.md`, "utf8"), box.run([RAFTPERF, "manual", "--markdown"]).output);
});

test("the lists of systems are current (update them with: make reference)", () => {
  const pages = ["README.md", "systems/README.md"].map((name) => [name, fs.readFileSync(ROOT + name, "utf8")]);
  for (const [name, page] of pages) box.write(name, page.replace(/(<!-- generated: systems -->)[^]*?(<!-- end -->)/, "$1$2"));
  assert.deepEqual(box.run(["node", `${ROOT}validation/system_lists.mjs`]), { status: 0, output: "" });
  for (const [name, page] of pages) assert.equal(fs.readFileSync(path.join(box.path, name), "utf8"), page);

  const known = JSON.parse(box.run([RAFTPERF, "systems", "--json"]).output).filter(({ name }) => name !== "sim");
  for (const { name, title, library } of known) {
    assert.match(pages[1][1].split("\n").find((line) => line.endsWith(` | ${title} |`)), new RegExp(`${name}.* ${library ? "library" : "(service|no-op baseline)"} `));
  }
});

test("every link in the installed documentation leads to a file", () => {
  const installed = box.run(["cmake", "--install", path.dirname(RAFTPERF), "--prefix", box.path], { GOPROXY: "off" });
  assert.equal(installed.status, 0, installed.output);
  const pages = box.run(["find", "-L", "share/doc/raftperf", "-name", "*.md"]).output.trim().split("\n");
  assert.ok(pages.includes("share/doc/raftperf/docs/COMMANDS.md"));
  const broken = pages.flatMap((page) =>
    [...fs.readFileSync(path.join(box.path, page), "utf8").matchAll(/\]\(([^\s:#)]+)[#)]/g)]
      .filter((link) => !fs.existsSync(path.join(box.path, path.dirname(page), link[1])))
      .map((link) => `${page}: ${link[1]}`),
  );
  assert.deepEqual(broken, []);
});

test("the AWS page has the charts and the comfort zones of the published data (update the charts with: make aws-charts)", () => {
  const { output } = box.run([RAFTPERF, "report", `${ROOT}sweep/published`, "--charts", "charts", "-o", "published.html"]);
  const page = fs.readFileSync(`${ROOT}docs/AWS.md`, "utf8");
  for (const system of ["aeron", "braft", "openraft"]) {
    assert.equal(fs.readFileSync(`${ROOT}docs/charts/aws-${system}.svg`, "utf8"), fs.readFileSync(`${box.path}/charts/system-${system}.svg`, "utf8"));
    const cells = new RegExp(`^${system} +(\\S+) +(\\S+) +(\\S+)`, "m").exec(output.slice(output.indexOf("Comfort zones"))).slice(1);
    assert.ok(page.includes(`| ${system} | ${cells.join(" | ")} |`), system);
  }
});

test("the help of chaos shows the times of its plan", () => {
  const help = box.run([RAFTPERF, "chaos", "--help-all"]).output;
  for (const option of ["warmup", "measure"]) {
    const [, time] = new RegExp(`^${option} = "(.*?)"`, "m").exec(fs.readFileSync(`${ROOT}sweep/chaos.toml`, "utf8"));
    assert.match(help, new RegExp(`--${option} TIME .*\\[${time}\\]`));
  }
});

test("every link to a heading finds it", () => {
  /** @param {string} page */
  const anchors = (page) =>
    [...fs.readFileSync(page, "utf8").matchAll(/^#+ (.*)/gm)].map((heading) =>
      heading[1].toLowerCase().replace(/[^\w -]/g, "").replaceAll(" ", "-"));
  const roots = ["README.md", "CHANGELOG.md", "CONTRIBUTING.md", "deploy", "docs", "sweep", "systems", "wire"];
  const pages = box.run(["find", ...roots.map((root) => ROOT + root), "-maxdepth", "2", "-name", "*.md"]);
  const broken = pages.output.trim().split("\n").flatMap((page) =>
    [...fs.readFileSync(page, "utf8").matchAll(/\]\(([^\s:#)]*)#([^)]+)\)/g)]
      .filter(([, file, anchor]) => !anchors(file ? path.join(path.dirname(page), file) : page).includes(anchor))
      .map(([link]) => `${page}: ${link}`),
  );
  assert.deepEqual(broken, []);
});
