// SPDX-License-Identifier: Apache-2.0
//
// The latest result of each test, kept in a file so that a later run can continue this one.
import fs from "node:fs";

/** @typedef {{status: "passed" | "failed" | "skipped", detail: string}} Outcome */

export class Results {
  /** @param {string} file @param {{keep: boolean}} options */
  constructor(file, { keep }) {
    this.file = file;
    /** @type {Record<string, Outcome>} */
    this.outcomes = keep && fs.existsSync(file) ? JSON.parse(fs.readFileSync(file, "utf8")) : {};
    this.earlier = new Set(Object.values(this.outcomes));
  }

  /** @returns {boolean} Whether anything failed in this run, as opposed to one that it continues. */
  hasNewFailures() {
    return this.having("failed").some(([, outcome]) => !this.earlier.has(outcome));
  }

  save() {
    fs.writeFileSync(this.file, JSON.stringify(this.outcomes));
  }

  /** @param {Outcome["status"]} status */
  having(status) {
    return Object.entries(this.outcomes).filter(([, outcome]) => outcome.status === status);
  }

  /** @returns {string} Every skip with its reason, and every failure; new ones with their output. */
  details() {
    return [
      ...this.having("skipped").map(([name, { detail }]) => `skipped: ${name}${detail && `: ${detail}`}\n`),
      ...this.having("failed").map(([name, outcome]) =>
        this.earlier.has(outcome) ? `failed in an earlier run: ${name}\n` : `FAILED: ${name}\n${outcome.detail}\n`),
    ].join("");
  }

  /** @returns {string} */
  summary() {
    const statuses = /** @type {const} */ (["passed", "failed", "skipped"]);
    return `${statuses.map((status) => `${this.having(status).length} ${status}`).join(", ")}\n`;
  }
}
