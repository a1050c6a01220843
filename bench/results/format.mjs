// SPDX-License-Identifier: Apache-2.0
//
// The format of docs/results/MACHINE/SYSTEM.json. An optional figure that is absent was not measured; null means that
// the measurement gave none.

/**
 * @typedef {{value: number, low?: number, high?: number, at_least?: boolean}} Figure
 * @typedef {{cpu: string, cores: number, virtual: boolean, note?: string}} Machine
 * @typedef {{rate_per_s: number, p50_us: Figure | null, p99_us: Figure | null, leader_cpu_us: Figure | null,
 *            follower_cpu_us: Figure | null}} Cost
 * @typedef {{runs: number, left_out: number, suspect?: number, confirmed_per_s?: Figure | null, confirmed_in?: number,
 *            edge_per_s: Figure | null, max_throughput_per_s: Figure | null, limit?: string, limitations?: string,
 *            doubt?: string, bench?: string, behind?: string[], cost: Cost | null}} Capacity
 *   `behind` names the systems with a decidedly higher edge in the same `bench`, which is identified by its end.
 * @typedef {{runs: number, search_per_s: Figure | null, containing: number, high_over_low: number,
 *            deviation_percent: number}} Repeatability
 * @typedef {{rtt_ms: number, p50_ms: number | null, status: string, leader_remote: boolean}} RoundTrip
 * @typedef {{fault: string, outage_s: Figure | null, recovery_s: number | null, recovered: boolean, suspect: number,
 *            invalid: number, safety: string | null, outage_bound_s?: number}} Score
 * @typedef {{set?: string, outcomes: Record<string, string>}} Partitions
 * @typedef {{true_per_s: number, confirmed_per_s?: number | null, edge_per_s: Figure | null, error_percent: number,
 *            max_throughput_per_s: number | null}} Accuracy
 * @typedef {{case: string, runs: number, flagged: number, reasons: Record<string, number>}} VerdictCase
 * @typedef {{memory: Capacity, fsync: Capacity, repeatability: Repeatability, rtt: RoundTrip[], chaos: Score[],
 *            partitions: Partitions[], accuracy: Accuracy[], verdicts: VerdictCase[],
 *            control: {throughput_per_s: Figure, deviation_percent: number},
 *            history: {pairs: number, cpu_ratio: Figure}}} Figures
 * @typedef {{version: string | null, raftperf: string, commit: string | null, date: string, os: string,
 *            durability: string | null, method: string, notes?: string[], withheld?: string, shown_because?: string}} Origin
 * @typedef {{[S in keyof Figures]?: Origin & {figures: Figures[S]}}} Sections
 * @typedef {{system: string, machine: Machine, not_measured?: string, sections: Sections}} DataFile
 * @typedef {(value: any, path: string) => void} Check Throws if the value at that path is not allowed.
 */

/** The name under which the figures of the tool itself are filed. */
export const TOOL = "raftperf";

/** @param {string} expected @param {(value: any) => boolean} holds @returns {Check} */
const rule = (expected, holds) => (value, path) => {
  if (holds(value)) return;
  const found = value === undefined ? "missing" : JSON.stringify(value).slice(0, 40);
  throw new Error(`${path || "the content"} is ${found}; expected ${expected}`);
};

const line = rule("one line of text", (value) => typeof value === "string" && /^.+$/.test(value));
const signed = rule("a number", Number.isFinite);
const number = rule("a number, 0 or more", (value) => Number.isFinite(value) && value >= 0);
const count = rule("a whole number, 0 or more", (value) => Number.isInteger(value) && value >= 0);
const flag = rule("true or false", (value) => typeof value === "boolean");
const date = rule("a date such as 2026-01-31", (value) => /^\d{4}-\d\d-\d\d$/.test(value) && Date.parse(value) > 0);
const anObject = rule("an object", (value) => value?.constructor === Object);

/** @param {Check} check @returns {Check} */
const orNull = (check) => (value, path) => (value === null ? undefined : check(value, path));
/** @param {Check} check @returns {Check} */
const optional = (check) => (value, path) => (value === undefined ? undefined : check(value, path));

/** @param {Check} check @returns {Check} */
const list = (check) => (value, path) => {
  rule("a list", Array.isArray)(value, path);
  for (const [i, each] of value.entries()) check(each, `${path}[${i}]`);
};

/** @param {Check} check @returns {Check} */
const byName = (check) => (value, path) => {
  anObject(value, path);
  for (const [key, each] of Object.entries(value)) check(each, `${path}.${key}`);
};

/** @param {Record<string, Check>} fields @returns {Check} */
const object = (fields) => (value, path) => {
  anObject(value, path);
  const prefix = path && `${path}.`;
  const unknown = Object.keys(value).find((key) => !Object.hasOwn(fields, key));
  if (unknown !== undefined) throw new Error(`${prefix}${unknown} is not known; allowed: ${Object.keys(fields).join(", ")}`);
  for (const [key, check] of Object.entries(fields)) check(value[key], prefix + key);
};

/** @type {Check} */
function figure(value, path) {
  object({ value: number, low: optional(number), high: optional(number), at_least: optional(flag) })(value, path);
  rule("low ≤ value ≤ high, or neither end", (each) =>
    (each.low === undefined && each.high === undefined) || (each.low <= each.value && each.value <= each.high))(value, path);
}

const maybe = orNull(figure);
const capacity = object({
  runs: count, left_out: count, suspect: optional(count), confirmed_per_s: optional(maybe), confirmed_in: optional(count),
  edge_per_s: maybe, max_throughput_per_s: maybe, limit: optional(line), limitations: optional(line), doubt: optional(line),
  bench: optional(line), behind: optional(list(line)),
  cost: orNull(object({ rate_per_s: number, p50_us: maybe, p99_us: maybe, leader_cpu_us: maybe, follower_cpu_us: maybe })),
});

/** @type {Record<keyof Figures, Check>} */
const FIGURES = {
  memory: capacity,
  fsync: capacity,
  repeatability: object({ runs: count, search_per_s: maybe, containing: count, high_over_low: number, deviation_percent: number }),
  rtt: list(object({ rtt_ms: number, p50_ms: orNull(number), status: line, leader_remote: flag })),
  chaos: list(object({
    fault: line, outage_s: maybe, recovery_s: orNull(number), recovered: flag, suspect: count, invalid: count, safety: orNull(line),
    outage_bound_s: optional(number),
  })),
  partitions: list(object({ set: optional(line), outcomes: byName(line) })),
  accuracy: list(object({
    true_per_s: number, confirmed_per_s: optional(orNull(number)), edge_per_s: maybe, error_percent: signed,
    max_throughput_per_s: orNull(number),
  })),
  control: object({ throughput_per_s: figure, deviation_percent: number }),
  verdicts: list(object({ case: line, runs: count, flagged: count, reasons: byName(count) })),
  history: object({ pairs: count, cpu_ratio: figure }),
};

export const SECTION_ORDER = /** @type {(keyof Figures)[]} */ (Object.keys(FIGURES));

export const checkDataFile = object({
  system: line,
  machine: object({ cpu: line, cores: count, virtual: flag, note: optional(line) }),
  not_measured: optional(line),
  sections: object(Object.fromEntries(SECTION_ORDER.map((section) => [section, optional(object({
    version: orNull(line), raftperf: line, commit: orNull(line), date, os: line, durability: orNull(line), method: line,
    notes: optional(list(line)), withheld: optional(line), shown_because: optional(line), figures: FIGURES[section],
  }))]))),
});
