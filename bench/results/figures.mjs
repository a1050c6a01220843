// SPDX-License-Identifier: Apache-2.0
//
// Figures with ranges: how they are made from measured numbers, and written in a table.
import { text } from "../markdown.mjs";

/** @typedef {import("./format.mjs").Figure} Figure */

export const NOT_MEASURED = "not measured";

/** @param {number} number @returns {number} */
export const rounded = (number) => Number(number.toPrecision(3));

/** @param {number[]} numbers @returns {number} */
export function median(numbers) {
  const sorted = [...numbers].sort((a, b) => a - b);
  return (sorted[(sorted.length - 1) >> 1] + sorted[sorted.length >> 1]) / 2;
}

/** The median, lowest and highest of the numbers that exist. @param {(number | null | undefined)[]} some @returns {Figure | null} */
export function spread(some) {
  const numbers = some.filter((each) => typeof each === "number").map(Number);
  if (numbers.length === 0) return null;
  const value = rounded(median(numbers));
  return numbers.length === 1 ? { value } : { value, low: rounded(Math.min(...numbers)), high: rounded(Math.max(...numbers)) };
}

/** The largest distance from the median. @param {number[]} numbers @returns {number} In percent. */
export const deviation = (numbers) =>
  Number((100 * Math.max(...numbers.map((each) => (median(numbers) ? Math.abs(each / median(numbers) - 1) : 1)))).toFixed(1));

/** @param {Figure | null | undefined} figure @param {(number: number) => string} [format] @returns {string} */
export function figureText(figure, format = text) {
  if (!figure) return figure === null ? "none" : NOT_MEASURED;
  const { value, low, high, at_least: atLeast } = figure;
  return (atLeast ? "≥ " : "") + format(value) +
    (low === undefined || high === undefined || low === high ? "" : ` (${format(low)} to ${format(high)})`);
}
