// SPDX-License-Identifier: Apache-2.0
//
// A flame graph on Vega's partition layout, which Vega-Lite lacks.
/// <reference path="chart_parts.js" />
/* global parts */
/* exported flameGraph */
const flameGraph = (() => {
  "use strict";
  const { text, colour } = parts;

  const kRow = 17; // px
  const kCharacter = 5.6; // px, on average

  /**
   * @typedef {[number | null, string, number, number?]} Frame The parent's index, name and samples.
   *   In a differential graph the samples are those of both sides, and A's follow.
   * @typedef {{frames: Frame[], sample_us: number, sample_threads?: number}} Profile Parents precede their children.
   *   A sample stands for `sample_us` per operation; 0 if no operation succeeded. In a graph of waits it stands for `sample_threads`.
   * @typedef {{id: number, parent: number | null, level: number, self: number, name: string,
   *            medium: string, short: string, fill: string, tip: string[][]}} Row A frame as it is drawn.
   */

  /**
   * The same shade for a name in every graph.
   * @param {string} name
   * @returns {string}
   */
  function fillOf(name) {
    const hash = [...name].reduce((sum, c) => (31 * sum + c.charCodeAt(0)) % 997, 0);
    const hue = name.endsWith("_[k]") ? "series-1" : /^[[/]/.test(name) ? "quiet" : "flame";
    return `color-mix(in srgb, ${colour(hue)} ${22 + (hash % 22)}%, ${colour("paper")})`;
  }

  /**
   * Red for what grew, blue for what shrank.
   * @param {number} a @param {number} b @returns {string}
   */
  function fillOfChange(a, b) {
    const change = (b - a) / (a + b);
    return `color-mix(in srgb, ${colour(change > 0 ? "limit" : "series-1")} ${Math.round(55 * Math.abs(change))}%, ${colour("grid")})`;
  }

  /**
   * For narrow frames: the function with its class or package, and alone. A closure is named for
   * the function around it.
   * @param {string} name
   * @returns {{medium: string, short: string}}
   */
  function shortNames(name) {
    const words = /^[[/]/.test(name) ? [] : name.split(/::|[./]/)
      .filter((word) => !/^((func|gowrap)?\d+|\{.*\})$/.test(word));
    return { medium: words.slice(-2).join(name.includes("::") ? "::" : ".") || name,
             short: words.at(-1) ?? name };
  }

  /**
   * @param {Profile} profile
   * @returns {Row[]}
   */
  function rowsOf({ frames, sample_us, sample_threads }) {
    /** @type {Row[]} */
    const rows = [];
    /** @type {(samples: number) => string} */
    const cost = (samples) => (sample_threads ? `${text.percent(samples * sample_threads)} of a thread` : `${text.micros(samples * sample_us)} per operation`);
    for (const [parent, frame, samples, a] of frames) {
      const name = frame.replace(/_\[k]$/, "");
      const tip = a === undefined ? [[name, ""], ["samples", text.count(samples)], ["of all", text.percent(samples / frames[0][2])]]
                                  : [[name, ""], ["A", cost(a)], ["B", cost(samples - a)]];
      if (a === undefined && (sample_us > 0 || sample_threads)) tip.push(["time", cost(samples)]);
      rows.push({ id: rows.length, parent, name, ...shortNames(name), tip, self: samples, fill: a === undefined ? fillOf(frame) : fillOfChange(a, samples - a),
                  level: parent === null ? 0 : rows[parent].level + 1 });
      if (parent !== null) rows[parent].self -= samples;
    }
    return rows;
  }

  /**
   * @param {Profile} profile
   * @param {number} width
   * @returns {object} A Vega specification.
   */
  function spec(profile, width) {
    const rows = rowsOf(profile);
    const levels = 1 + Math.max(...rows.map((row) => row.level));
    const room = "(scale('x', datum.x1) - scale('x', datum.x0))";
    const fitting = ["name", "medium"].map((field) =>
      `${room} > 6 + ${kCharacter} * length(datum.${field}) ? datum.${field} : `).join("");
    const top = `${kRow} * datum.level`;
    return {
      width, height: kRow * levels, autosize: "none",
      padding: { left: 0, right: 0, top: 8, bottom: 4 },
      signals: [
        { name: "hidden", value: [] },
        { name: "zoom", value: [0, 1],
          on: [{ events: "@frame:click", update: "[datum.x0, datum.x1]" }] },
      ],
      data: [{ name: "frames", values: rows, transform: [
        { type: "stratify", key: "id", parentKey: "parent" },
        { type: "partition", field: "self", size: [1, 1], sort: { field: "id" } },
      ] }],
      scales: [{ name: "x", domain: { signal: "zoom" }, range: "width", zero: false, clamp: true }],
      marks: [
        { type: "rect", name: "frame", from: { data: "frames" }, encode: { update: {
          x: { scale: "x", field: "x0" }, width: { signal: `max(0, ${room} - 0.7)` },
          y: { signal: top }, height: { value: kRow - 1 }, fill: { field: "fill" },
          cursor: { value: "pointer" }, tooltip: { field: "name" } } } },
        { type: "text", interactive: false, from: { data: "frames" }, encode: { update: {
          x: { scale: "x", field: "x0", offset: 3 }, y: { signal: `${top} + 12` },
          text: { signal: `${room} < 26 ? '' : ${fitting}datum.short` },
          limit: { signal: `max(1, ${room} - 6)` }, ellipsis: { value: ".." },
          font: { value: parts.config.font }, fontSize: { value: 11.5 },
          fill: { value: colour("ink") } } } },
      ],
    };
  }

  return { spec };
})();
