// SPDX-License-Identifier: Apache-2.0
import process from "node:process";

/** @param {string[]} head @param {string[][]} rows @returns {void} */
export function printTable(head, rows) {
  const rule = head.map((_, i) => (i ? "---:" : "---"));
  process.stdout.write(`${[head, rule, ...rows].map((row) => `| ${row.join(" | ")} |\n`).join("")}\n`);
}
