// SPDX-License-Identifier: Apache-2.0
//
// The values that validation/knobs.mjs tries, and what their runs show.

/** The rules of systems/README.md fix these: the snapshot interval, admission, the handling of failures, and what is safe. */
const FIXED = /^snapshot_(threshold|interval|every)$|timeout|heartbeat|^(pending_max|pre_vote|pin_leader|appointed_leader|max_pause|read_mode|compose_appends)$/;
/** @type {Record<string, [number, string]>} */
const UNITS = {
  "": [1, ""], KiB: [2 ** 10, ""], MiB: [2 ** 20, ""], GiB: [2 ** 30, ""], us: [1, "us"], ms: [1e3, "us"], s: [1e6, "us"],
};
export const GAIN_MAX = 1.25;
/** A latency above these multiples of the default's is a cost. A short run's p99 varies more than its p50. */
const P50_MAX = 1.1;
const P99_MAX = 1.5;

/**
 * Every other choice, or a quarter and four times the default. A text and a default of 0 have no scale.
 * @param {Record<string, import("./libraries.mjs").Knob>} knobs @param {boolean} [isOnTmpfs] @returns {string[]} For `--set`.
 */
export function variations(knobs, isOnTmpfs = false) {
  return Object.entries(knobs).filter(([name]) => !FIXED.test(name)).flatMap(([name, knob]) => {
    const standard = (isOnTmpfs && knob.tmpfs_default) || knob.default;
    if (knob.unit.includes("|")) {
      return knob.unit.split("|").filter((choice) => choice !== standard).map((choice) => `${name}=${choice}`);
    }
    const [, digits, unit] = /^(\d+)(\D*)$/.exec(standard) ?? [];
    if (!digits) return [];
    if (!(unit in UNITS)) throw new Error(`${name}: the unit of ${standard} is not known; add it to validation/knob_values.mjs`);
    const [scale, suffix] = UNITS[unit];
    return [0.25, 4].map((factor) => Math.floor(Number(digits) * scale * factor)).filter((value) => value > 0)
      .map((value) => `${name}=${value}${suffix}`);
  });
}

/** @param {number[]} numbers @returns {number} */
export function median(numbers) {
  const sorted = [...numbers].sort((a, b) => a - b);
  return (sorted[(sorted.length - 1) >> 1] + sorted[sorted.length >> 1]) / 2;
}

/** @param {{p50: number, p99: number}} ratios To the default's, at the reference rate. @returns {boolean} */
export const costsLatency = ({ p50, p99 }) => p50 > P50_MAX || p99 > P99_MAX;
