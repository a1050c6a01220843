// SPDX-License-Identifier: Apache-2.0
//
// Fills the generated parts of a page with what `raftperf analyze` and `raftperf report` make of the stored tables.
import { spawnSync } from "node:child_process";
import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import { table, withPart } from "../markdown.mjs";
import { diskTable } from "./disk_table.mjs";
import { earlierParagraphs } from "./earlier.mjs";
import { latencyTable, waitsParagraphs } from "./latency_tables.mjs";
import { randomParagraphs } from "./random_table.mjs";
import { comparisonTable, crashTable, membersTable } from "./tables.mjs";

/** @typedef {import("./store.mjs").Machine} Machine */
/** @typedef {import("./store.mjs").Measurement} Measurement */

/** @type {Record<string, RegExp>} The charts of a part, by the names that `report --charts` gives them. */
const CHARTS = { libraries: /^ranking/, original: /^latency/, waits: /^waits/ };

const LATENCY_PARTS = ["deployments", "original"];

/** @type {Record<string, typeof crashTable>} The parts whose scorecard is not about a crash. */
const SCORE_TABLES = { full_disk: diskTable, failed_sync: diskTable, members: membersTable };

/** A stored failure or safety violation is a result too. @param {string} program @param {string[]} args @returns {string} */
function outputOf(program, args) {
  const { status, stdout, stderr } = spawnSync(program, args, { encoding: "utf8" });
  if (status === null || status === 2 || stderr.includes("raftperf: left out: ")) {
    throw new Error(stderr?.trim().split("\n")[0] || `${program} did not run; build it with: make build`);
  }
  return stdout;
}

/** @param {string} program @param {Measurement} measurement @returns {[string, string][]} The path and content of each. */
function chartsOf(program, { part, folder }) {
  if (!CHARTS[part]) return [];
  const scratch = fs.mkdtempSync(path.join(os.tmpdir(), "raftperf-charts-"));
  try {
    outputOf(program, ["report", folder, "-o", path.join(scratch, "report.html"), "--charts", scratch]);
    return fs.readdirSync(scratch).sort().filter((name) => name.endsWith(".svg") && CHARTS[part].test(name))
      .map((name) => [path.join(folder, name), fs.readFileSync(path.join(scratch, name), "utf8")]);
  } finally {
    fs.rmSync(scratch, { recursive: true });
  }
}

/** @param {string} part As a cell. @param {import("./store.mjs").Origin} origin @param {string} machine @returns {string[]} */
const originRow = (part, { raftperf, commit, date, method, env = {} }, machine) => [
  part, `\`${machine}\``, `${raftperf}${commit ? ` (${commit})` : ""}`, date,
  `\`${method}\`${Object.entries(env).map(([name, value]) => `, with \`${name}=${value}\``).join("")}`.replaceAll("|", "\\|")];

/** @param {(string | undefined)[]} texts @returns {string[]} */
const distinct = (texts) => [...new Set(texts.flatMap((each) => each ?? []))];

/**
 * Systems are ranked only within one measurement, but the rows of waits and of faults stand alone, so they share a table.
 * @param {string} program @param {string} part @param {Measurement[]} measurements Of that part. @returns {string[]}
 */
function tablesOf(program, part, measurements) {
  const explained = measurements.flatMap((each) => each.explained ?? []);
  if (explained.length > 0) {
    return [...explained.filter((each) => each.conclusion.exit_status !== 0).map((each) => each.conclusion.headline), ...waitsParagraphs(explained)];
  }
  const searches = measurements.flatMap((each) => each.searches ?? []);
  /** @type {string[]} */
  const tables = searches.length > 0 ? randomParagraphs(searches) : [];
  const scores = [];
  /** @type {Map<string, string[]>} The rows of partial partitions, by their table's head. */
  const outcomes = new Map();
  for (const { folder } of measurements.filter((each) => !each.searches)) {
    const analysis = JSON.parse(outputOf(program, ["analyze", folder, "--json"]));
    const { answer, scorecard, safety_violations: violations } = analysis;
    const printed = outputOf(program, ["analyze", folder, "--markdown"]);
    const [, head, partitions] = /^Partial partitions\n\n((?:\|.*\n){2})((?:\|.*\n)+)/m.exec(printed) ?? [];
    const [headline] = printed.split("\n");
    const tableNamesFailure = !partitions && scorecard.some((/** @type {any} */ each) => each.failure);
    const tableNamesViolation = !partitions && scorecard.some((/** @type {any} */ each) => each.safety === "violated");
    if ((violations.length > 0 && !tableNamesViolation) || (headline.includes(" FAILED: ") && !tableNamesFailure)) tables.push(headline);
    if (partitions) outcomes.set(head, [...outcomes.get(head) ?? [], ...partitions.split(/^/m)]);
    else if (scorecard.length > 0) scores.push(...scorecard);
    else if (LATENCY_PARTS.includes(part) && analysis.series.length > 0) tables.push(latencyTable(analysis));
    else tables.push(answer.systems.length > 0 ? comparisonTable(answer) : printed);
  }
  for (const [head, rows] of outcomes) tables.push(head + rows.sort().join(""));
  return scores.length > 0 ? [...tables, (SCORE_TABLES[part] ?? crashTable)(scores)] : tables;
}

/** @param {Machine[]} machines @returns {string} */
const machineTable = (machines) => table(["machine", "hardware", "operating system", "notes"], machines.map(({ name, hardware, measurements, earlier }) => [
  `\`${name}\``, hardware,
  distinct([...measurements, ...earlier.flatMap((file) => Object.values(file.sections))].map((each) => each.os)).join("; "),
  distinct([...measurements, ...earlier].map((each) => each.machine.note)).join(" ").replaceAll("|", "\\|")]), Infinity);

/**
 * A part for which the page has no place follows the table of the machines.
 * @param {string} program @param {string} file @param {string} page @param {Machine[]} machines
 * @returns {Map<string, string>} The page and its charts, by their paths.
 */
export function generate(program, file, page, machines) {
  const files = new Map();
  /** @type {(target: string) => string} */
  const link = (target) => path.relative(path.dirname(file), target);

  /** @param {Measurement} measurement @returns {string[]} */
  function paragraphs(measurement) {
    const charts = chartsOf(program, measurement);
    for (const [name, svg] of charts) files.set(name, svg);
    const study = path.join(measurement.folder, "study.md");
    return [...charts.map(([name, svg]) => `![${/Title text '(.*?)'"/.exec(svg)?.[1] ?? "A chart"}](${link(name)})`),
      ...(fs.existsSync(study) ? [`[The whole study](${link(study)}) has the other experiments.`] : []), ...measurement.notes ?? []];
  }

  /** @param {Machine} machine @param {string} part @returns {string[][]} */
  const origins = ({ name, measurements, earlier }, part) => [
    ...measurements.filter((each) => each.part === part).map((each) =>
      originRow(`[${part}](${link(each.folder)}/${each.searches ? "origin.json" : each.explained ? "explain.json" : "sweep.csv"})`, each, name)),
    ...earlier.flatMap(({ sections }) => (sections[part] ? [originRow(part, sections[part], name)] : []))];

  /** @type {(part: string) => string} */
  const content = (part) => machines.filter((machine) => origins(machine, part).length > 0).flatMap(({ name, measurements, earlier }) => [
    ...(machines.length > 1 ? [`On \`${name}\`:`] : []),
    ...tablesOf(program, part, measurements.filter((each) => each.part === part)),
    ...measurements.filter((each) => each.part === part).flatMap(paragraphs),
    ...earlierParagraphs(earlier, part),
  ]).map((paragraph) => `${paragraph.trimEnd()}\n`).join("\n");

  const placed = [...page.matchAll(/<!-- generated: (\w+) -->/g)].map((match) => match[1]);
  const others = distinct(machines.flatMap(({ measurements, earlier }) =>
    [...measurements.map((each) => each.part), ...earlier.flatMap((each) => Object.keys(each.sections))])).filter((part) => !placed.includes(part));
  const rows = [...placed, ...others].flatMap((part) => machines.flatMap((machine) => origins(machine, part)));
  const provenance = table(["data", "machine", "raftperf", "date", "command"], [...new Map(rows.map((row) => [row.join(), row])).values()], Infinity);
  let result = page;
  for (const part of placed) result = withPart(file, result, part, content(part) || "Not measured.\n");
  return files.set(file, withPart(file, result, "machines",
    `${machineTable(machines)}\n${provenance}${others.map((part) => `\n## \`${part}\`\n\n${content(part)}`).join("")}`));
}
