// SPDX-License-Identifier: Apache-2.0
//
// Writes the study's document: the verdict on each claim, the environment, and a section for each question.
import fs from "node:fs";
import path from "node:path";

import { draw } from "./charts.mjs";
import { AGREES, CLAIMS, DISAGREES, NOT_MEASURED, NOT_TESTABLE, judge } from "./claims.mjs";
import { sharesCores } from "./results.mjs";
import { SECTIONS } from "./sections.mjs";
import { list, ms, nameOf, spread, table } from "./text.mjs";

/**
 * @typedef {import("./results.mjs").Results} Results @typedef {import("./results.mjs").Row} Row
 * @typedef {import("./claims.mjs").Judgement & { claim: import("./claims.mjs").Claim }} Judged
 */

const CHARTS = "study-charts";

/** @type {(judged: Judged[]) => string} */
function tally(judged) {
  const words = { [AGREES]: "agree with", [DISAGREES]: "disagree with", [NOT_TESTABLE]: "cannot test", [NOT_MEASURED]: "have no data on" };
  const counts = Object.entries(words).map(([verdict, text]) => ({ text, count: judged.filter((each) => each.verdict === verdict).length }));
  return `Of the original study's ${judged.length} findings, these results ${list(counts.filter(({ count }) => count > 0).map(({ text, count }) => `${text} ${count}`))}.`;
}

/** @type {(rows: Row[]) => string[]} Safety violations and failures, which outweigh every latency. */
const failures = (rows) => rows.filter((row) => row.safety === "violated" || row.failure).flatMap((row) =>
  [`**${nameOf(row.system)} ${row.safety === "violated" ? "violated safety" : "failed"} in the run \`${row.folder}\`.**`, ""]);

/** @type {(results: Results) => string[]} */
function environment(results) {
  const rows = Object.values(results.rows).flat();
  const curves = results.rows.rates ?? [];
  /** @type {(some: Row[], column: string) => string} */
  const values = (some, column) => list([...new Set(some.map((row) => row[column]).filter(Boolean).map(String))]);
  const systems = [...new Set(curves.map((row) => row.system))].sort();
  const [first = {}] = curves;
  const nodes = sharesCores(first) ? "which the three nodes shared with it" : `and the nodes on ${values(curves, "node_machines")}`;
  return [
    `The client ran on ${values(rows, "machine")}, ${nodes}.${first.rtt_us && !first.topology ? ` The round trip between the nodes was emulated, and took ${ms(first.rtt_us)}.` : ""}`,
    "The original had a c6i.2xlarge instance for the client and for each node, in three zones of us-east-1.", "",
    `Every run started a new cluster. A rate of a curve was measured for ${values(curves, "measure_s")} s in an open loop, with bursts of ${values(curves, "burst")}.`,
    "Latency counts from the scheduled send time. The loads of the other experiments are shares of each system's highest sustained rate.",
    "A SUSPECT run may have been disturbed, and an INVALID one is left out. Each sweep's directory has its records, and a `report.html` with all other results.", "",
    ...table(["system", "version", "protocol", "log", "settings"], systems.map((system) =>
      [nameOf(system), ...["version", "protocol", "durability", "variant"].map((column) => values(curves.filter((row) => row.system === system), column))])),
  ];
}

/**
 * @param {string} program @param {Results} results @param {Results} published @param {string} out
 * @returns {Promise<string>} The summary for the terminal.
 */
export async function writeDocument(program, results, published, out) {
  const judged = CLAIMS.map((claim) => ({ claim, ...judge(claim, results) }));
  const lines = ["# Aeron, braft and openraft: the original study, repeated", "", ...failures(Object.values(results.rows).flat()), tally(judged),
    "Each criterion was fixed before the measurement, and each section gives the reasons for its verdicts.",
    ...(results.drift > 1 ? [`Each sweep repeated its first run, and the two typically differed in p50 by ${spread(results.drift)}.`] : []), "",
    ...table(["finding", "published", "measured here", "verdict"],
      judged.map(({ claim, value, verdict }) => [claim.text, claim.published ?? judge(claim, published).value, value, verdict])),
    "", "## Environment and method", "", ...environment(results)];
  fs.mkdirSync(path.join(out, CHARTS), { recursive: true });
  for (const { id, title, question, content } of SECTIONS) {
    const { answer, chart, header, rows } = content(results);
    if (rows.length === 0) continue;
    fs.writeFileSync(path.join(out, CHARTS, `${id}.svg`), await draw(program, chart));
    const own = judged.filter(({ claim }) => claim.section === id);
    lines.push("", `## ${title}`, "", `*${question}*`, "", answer, "", `![${chart.title}](${CHARTS}/${id}.svg)`, "", ...table(header, rows), "",
      ...table(["finding", "criterion", "verdict"], own.map(({ claim, verdict, reason }) => [claim.text, claim.criterion, reason ? `${verdict}. ${reason}` : verdict])));
  }
  fs.writeFileSync(path.join(out, "study.md"), `${lines.join("\n")}\n`);
  return [AGREES, DISAGREES, NOT_TESTABLE, NOT_MEASURED].flatMap((verdict) => {
    const findings = judged.filter((each) => each.verdict === verdict).map(({ claim }) => `  ${claim.text}`);
    return findings.length > 0 ? [`${verdict}: ${findings.length} of ${judged.length} findings`, ...findings] : [];
  }).join("\n");
}
