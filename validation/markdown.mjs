// SPDX-License-Identifier: Apache-2.0
import process from "node:process";

/** @param {string[]} head @param {string[][]} rows @param {number} [left] Columns of text. @returns {string} */
export function table(head, rows, left = 1) {
  const rule = head.map((_, i) => (i < left ? "---" : "---:"));
  return [head, rule, ...rows].map((row) => `| ${head.map((_, i) => row[i] ?? "").join(" | ")} |\n`).join("");
}

/** @param {string[]} head @param {string[][]} rows @returns {void} */
export function printTable(head, rows) {
  process.stdout.write(`${table(head, rows)}\n`);
}

/** @param {number | null | undefined} number @returns {string} */
export const text = (number) => number ? number.toLocaleString("en-US", { maximumSignificantDigits: 3 }) : "none";

/** A figure that misses its goal is bold, and fails the benchmark. @param {string} figure @param {boolean} met @returns {string} */
export function goal(figure, met) {
  if (!met) process.exitCode = 1;
  return met ? figure : `**${figure}**`;
}

/**
 * Replaces what lies between `<!-- generated: NAME -->` and `<!-- end -->`.
 * @param {string} file @param {string} page @param {string} name @param {string} content @returns {string}
 */
export function withPart(file, page, name, content) {
  const marker = `<!-- generated: ${name} -->`;
  const begin = page.indexOf(marker) + marker.length;
  const end = page.indexOf("<!-- ", begin);
  if (begin < marker.length || !page.startsWith("<!-- end -->", end)) {
    throw new Error(`${file} has no place for the table '${name}'; restore the lines ${marker} and <!-- end -->`);
  }
  return `${page.slice(0, begin)}\n${content && `\n${content}\n`}${page.slice(end)}`;
}
