// SPDX-License-Identifier: Apache-2.0
//
// Numbers and lists as the study writes them.

/** The systems of the original study, in the order of its results. */
export const NAMES = /** @type {Record<string, string>} */ ({ aeron: "Aeron", braft: "braft", openraft: "openraft" });

/** @type {(system: string) => string} */
export const nameOf = (system) => NAMES[system] ?? system;

/** @type {(value: number, unit: string) => string} With three significant digits. */
const quantity = (value, unit) => (Number.isFinite(value) ? value.toLocaleString("en-US", { maximumSignificantDigits: 3 }) + unit : "–");

/** @type {(perSecond: number) => string} */
export const rate = (perSecond) => quantity(perSecond, "/s");

/** @type {(micros: number) => string} */
export const ms = (micros) => quantity(micros / 1000, " ms");

/** @type {(ratio: number) => string} */
export const times = (ratio) => (Number.isFinite(ratio) ? ratio.toFixed(2) : "–");

/** @type {(ratio: number) => string} "+8 %" for 1.08. */
export const change = (ratio) => (Number.isFinite(ratio) ? `${ratio < 1 ? "−" : "+"}${Math.abs(100 * (ratio - 1)).toFixed(0)} %` : "–");

/** @type {(factor: number) => string} "8 %" for 1.08. */
export const spread = (factor) => change(factor).slice(1);

/** @type {(items: string[]) => string} */
export const list = (items) => new Intl.ListFormat("en-GB").format(items);

/** @type {(header: string[], rows: string[][]) => string[]} The lines of a Markdown table. */
export const table = (header, rows) => [header, header.map(() => "---"), ...rows]
  .map((cells) => `| ${cells.map((cell) => cell.replace(/[\\|<*_[`]/g, "\\$&")).join(" | ")} |`);
