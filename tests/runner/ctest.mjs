// SPDX-License-Identifier: Apache-2.0
//
// Lists CTest's tests and reads their results.
import { execFileSync } from "node:child_process";

/** @typedef {import("./results.mjs").Outcome} Outcome */

/** @type {Record<string, string>} */
const ENTITIES = { "&lt;": "<", "&gt;": ">", "&quot;": '"', "&apos;": "'", "&amp;": "&" };
/** @type {(xml: string) => string} */
const decode = (xml) => xml.replace(/&\w+;/g, (entity) => ENTITIES[entity] ?? entity);

/** @type {(directory: string) => import("./selection.mjs").Test[]} */
export function listTests(directory) {
  const json = execFileSync("ctest", ["--show-only=json-v1"], { cwd: directory, encoding: "utf8", maxBuffer: 1 << 26 });
  /** @type {{name: string, properties?: {name: string, value: string[]}[]}[]} */
  const tests = JSON.parse(json).tests;
  return tests.map(({ name, properties }, i) => ({
    number: i + 1, name, labels: properties?.find((property) => property.name === "LABELS")?.value ?? [],
  }));
}

/** @type {(status: string, body: string) => Outcome} */
function outcome(status, body) {
  const output = decode(body.match(/<system-out>([^]*)<\/system-out>/)?.[1] ?? "");
  if (status === "run" || status === "disabled") {
    // raftperf_skipped() puts the reason in the name.
    return { status: status === "run" ? "passed" : "skipped", detail: "" };
  }
  // CTest also reports a missing program as skipped. That, or a skip without a reason, is a failure.
  const reason = status === "notrun" && !output.includes("[  FAILED  ]") && output.match(/: Skipped\n([^[\n].*)/)?.[1];
  return reason ? { status: "skipped", detail: reason } : { status: "failed", detail: output };
}

/** @type {(junit: string) => Map<string, Outcome>} */
export function parseResults(junit) {
  const cases = junit.matchAll(/<testcase name="([^"]*)"[^>]*status="(\w+)">([^]*?)<\/testcase>/g);
  return new Map([...cases].map(([, name, status, body]) => [decode(name), outcome(status, body)]));
}
