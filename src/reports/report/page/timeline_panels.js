// SPDX-License-Identifier: Apache-2.0
//
// What a timeline shows on its time axis beside percentiles: the latency heat map, lanes of stalls
// and events, and the nodes' resources. timeline_layers.h describes the data.
/// <reference path="chart_parts.js" />
/* global parts */
/* exported timelinePanels */
const timelinePanels = (() => {
  "use strict";
  const { text, colour } = parts;

  const kLane = 30; // px
  const kPanel = 58;

  /**
   * @typedef {(field: string) => {scale: {domain: [number, number]}}} Time Encodes a field on the
   *   time axis.
   * @typedef {{t: number, end: number, count: number, longest: number, text: string}} Mark
   * @typedef {{label: string, stall: boolean, marks: Mark[]}} Lane
   */

  /** @param {number} us */
  const duration = (us) => us >= 1e6 ? `${Number((us / 1e6).toPrecision(3))} s`
    : us >= 1e3 ? `${Number((us / 1e3).toPrecision(3))} ms` : `${Number(us.toPrecision(3))} µs`;

  /** @param {number} count */
  function bytes(count) {
    const power = Math.min(3, Math.floor(Math.log10(Math.max(1, count)) / 3));
    return `${Number((count / 1000 ** power).toPrecision(3))} ${["B", "kB", "MB", "GB"][power]}`;
  }

  const kBytesLabel = "replace(format(datum.value, '~s') + 'B', /([kMG]?B)/, ' $1')";
  /** @type {Record<string, {label: string, text: (value: number) => string}>} */
  const kUnits = {
    "%": { label: "format(100 * datum.value, '~r') + ' %'", text: text.percent },
    "B/s": { label: `${kBytesLabel} + '/s'`, text: (value) => `${bytes(value)}/s` },
    B: { label: kBytesLabel, text: bytes },
    us: { label: parts.microsLabel, text: duration },
  };

  /**
   * The colour has a floor and grows with a root of the count, so that one slow operation is visible.
   * @param {number[][]} cells
   * @param {Time} time
   * @param {object} y The encoding of latency.
   * @param {string} own The system's colour.
   * @param {(t: number) => string[][]} tipAt The tip of the second in which a cell begins.
   * @returns {object} A layer.
   */
  function heatMap(cells, time, y, own, tipAt) {
    const most = Math.max(2, ...cells.map((cell) => cell[4]));
    const values = cells.map(([t, end, low, high, count]) => ({
      t, end, low, high, strength: 0.15 + 0.75 * (count / most) ** 0.45,
      tip: [[`${duration(low)} to ${duration(high)}`,
             `${text.count(count)} operation${count === 1 ? "" : "s"}` +
             (end - t > 1 ? ` in ${end - t} s` : "")], ...tipAt(t)] }));
    return {
      name: "heat", data: { values }, mark: { type: "rect", color: own },
      encoding: { x: time("t"), x2: { field: "end" }, y: { ...y, field: "low" },
                  y2: { field: "high" }, ...parts.tooltip,
                  opacity: { field: "strength", type: "quantitative", scale: null } },
    };
  }

  /**
   * @param {Lane} lane
   * @returns {object[]} The lane's marks with their tips.
   */
  const marksOf = (lane) => lane.marks.map((mark) => ({ ...mark, tip: [
    [lane.label, `at ${mark.t.toFixed(2)} s`],
    ...(mark.count > 1 ? [["count", text.count(mark.count)]] : []),
    ...(mark.longest > 0 ? [[mark.count > 1 ? "longest" : "length", duration(mark.longest)]] : []),
    ...(mark.text ? [["", mark.text]] : [])] }));

  /**
   * A marker for each stall in the latency plot, at its length.
   * @param {Lane[]} lanes
   * @param {Time} time
   * @param {object} y The encoding of latency.
   * @returns {object} A layer.
   */
  function stallMarkers(lanes, time, y) {
    const values = lanes.filter((lane) => lane.stall).flatMap(marksOf);
    return {
      name: "stalls", data: { values },
      mark: { type: "point", shape: "triangle-down", filled: true, opacity: 1, yOffset: -4,
              size: values.length > 60 ? 24 : 60, color: colour("limit") },
      encoding: { x: time("t"), y: { ...y, field: "longest" }, ...parts.tooltip },
    };
  }

  /**
   * @param {string} words
   * @param {number} [y] The baseline, in px from the panel's top.
   * @returns {object} A layer.
   */
  const heading = (words, y = -7) => ({
    data: { values: [{ words }] }, encoding: { text: { field: "words" } },
    mark: { type: "text", align: "left", baseline: "alphabetic", x: 0, y, color: colour("quiet") },
  });

  /**
   * @param {Lane[]} lanes
   * @param {Time} time
   * @param {number} width
   * @returns {object[]} One panel, or none without lanes.
   */
  function lanePanels(lanes, time, width) {
    const layer = lanes.flatMap((lane, i) => {
      const band = { y: kLane * i + 15, y2: kLane * i + 26 };
      const paint = colour(lane.stall ? "limit" : "event");
      return [
        heading(lane.label, kLane * i + 11),
        { data: { values: [{}] },
          mark: { type: "rect", x: 0, x2: width, ...band, color: colour("shade") } },
        // The stroke keeps a mark of milliseconds visible.
        { data: { values: marksOf(lane) },
          mark: { type: "rect", ...band, color: paint, stroke: paint, strokeWidth: 1.6 },
          encoding: { x: time("t"), x2: { field: "end" }, ...parts.tooltip } },
      ];
    });
    return lanes.length === 0 ? [] : [{ width, height: kLane * lanes.length - 4, layer }];
  }

  /**
   * Splits a line where samples are missing, as while its node is down.
   * @param {number[][]} points
   * @returns {number[][][]}
   */
  function stretches(points) {
    const steps = points.slice(1).map(([t], i) => t - points[i][0]).sort((a, b) => a - b);
    const usual = steps[(steps.length - 1) >> 1];
    /** @type {number[][][]} */
    const all = [];
    points.forEach((point, i) => {
      if (i === 0 || point[0] - points[i - 1][0] > 1.5 * usual) all.push([]);
      all[all.length - 1].push(point);
    });
    return all;
  }

  /**
   * @param {{title: string, unit: string, lines: {node: number, points: number[][]}[]}} resource
   * @param {{node: number, label: string, colour: string}[]} series
   * @param {Time} time
   * @param {number} width
   * @returns {object} A panel.
   */
  function resourcePanel({ title, unit, lines }, series, time, width) {
    const labels = new Map(series.map(({ node, label }) => [node, label]));
    const values = lines.flatMap(({ node, points }) =>
      stretches(points).flatMap((stretch, i) => stretch.map(([t, value]) =>
        ({ series: labels.get(node), t, value, stretch: i, alone: stretch.length === 1 }))));
    const top = 1.1 * Math.max(...values.map((row) => row.value));
    const x = time("t");
    /** @param {number} t */
    const tipAt = (t) => [[title, `at ${t} s`], ...values.filter((row) => row.t === t)
      .map((row) => [row.series, kUnits[unit].text(row.value)])];
    const { params, ...strips } = parts.stripsAround(
      values.map((row) => row.t), parts.places.linear(x.scale.domain), tipAt, x);
    const place = { x, y: parts.linearAxis("value", [0, top], null, kUnits[unit].label, 2),
                    color: parts.coloured(series) };
    // Each panel's selection needs a name of its own.
    const name = title.replace(/\W/g, "");
    strips.encoding.opacity.condition.param = name;
    return { width, height: kPanel, layer: [
      heading(title),
      { data: { values }, transform: [parts.shown],
        mark: { type: "line", strokeWidth: 1.5, strokeJoin: "round" },
        encoding: { ...place, detail: { field: "stretch" } } },
      { data: { values: values.filter((row) => row.alone) }, transform: [parts.shown],
        mark: { type: "point", filled: true, opacity: 1 }, encoding: place },
      { ...strips, params: [{ ...params[0], name }] },
    ] };
  }

  return { heatMap, stallMarkers, heading, lanePanels, resourcePanel };
})();
