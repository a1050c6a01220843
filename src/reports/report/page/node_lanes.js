// SPDX-License-Identifier: Apache-2.0
//
// A lane for each node of a failed run: its roles, its progress, its faults and what failed.
/// <reference path="chart_parts.js" />
/* global parts */
/* exported nodeLanes */
const nodeLanes = (() => {
  "use strict";
  const { text, colour } = parts;

  const [kLeft, kRight, kRow, kBar, kLine, kGap] = [52, 64, 15, 20, 34, 10]; // px
  const kCharacter = 6; // px, on average
  const kRowsMax = 4;

  /** @type {Record<string, [string, number]>} The hue of each role, and its strength in percent. */
  const kRoles = { leader: ["good", 45], follower: ["series-1", 18], candidate: ["flame", 65], down: ["ink", 40], silent: ["ink", 18] };

  /**
   * @typedef {{from: number, to: number, role: string, term: number}} Role
   * @typedef {{node: number, roles: Role[], points: [number, number][]}} Lane
   * @typedef {{from: number, to: number, text: string}} Span
   * @typedef {{from: number, to: number, index: string, lanes: Lane[], faults: (Span & {nodes: number[]})[],
   *            marks: (Span & {node: number | null})[]}} Lanes
   * @typedef {{x: number, x2: number, y: number, height: number, fill: string, opacity: number, tip: string[][]}} Box
   * @typedef {{x: number, y: number, text: string, fill: string, align?: string, limit?: number}} Label
   * @typedef {{faults: Box[], roles: Box[], marks: Box[], labels: Label[], points: {node: number, x: number, y: number, tip: string[][]}[],
   *            x: (seconds: number) => number, width: number, height: number}} Drawing
   */

  /** @type {(span: {from: number, to: number}) => string[]} */
  const when = ({ from, to }) => (to - from < 0.0005 ? ["at", `${from.toFixed(3)} s`] : ["time", `${from.toFixed(3)} to ${to.toFixed(3)} s`]);

  /** @type {(drawing: Drawing, span: {from: number, to: number}, least: number) => {x: number, x2: number}} */
  const extent = ({ x }, { from, to }, least) => ({ x: x(from), x2: Math.max(x(to), x(from) + least) });

  /**
   * Gives each span's text the first row in which it fits. One that fits nowhere has only its tip.
   * @param {Drawing} drawing @param {Span[]} spans @param {string} hue
   */
  function addLabels(drawing, spans, hue) {
    /** @type {number[]} */
    const ends = [];
    for (const span of [...spans].sort((a, b) => a.from - b.from)) {
      const length = Math.min(kCharacter * span.text.length, drawing.width);
      const x = Math.min(drawing.x(span.from), drawing.width + kRight - length);
      const free = ends.findIndex((end) => end < x);
      const row = free < 0 ? ends.length : free;
      if (row < kRowsMax) {
        ends[row] = x + length + 6;
        drawing.labels.push({ x, y: drawing.height + kRow * row + 11, text: span.text, fill: colour(hue), limit: length + 20 });
      }
    }
    drawing.height += kRow * ends.length;
  }

  /** @param {Drawing} drawing @param {Lanes} data @param {Lane} lane @param {[number, number]} range Of the index. */
  function addLane(drawing, data, { node, roles, points }, [low, high]) {
    const faults = data.faults.filter(({ nodes }) => nodes.length === 0 || nodes.includes(node));
    const marks = data.marks.filter((mark) => mark.node === node);
    const top = drawing.height;
    addLabels(drawing, faults, "event");
    const bar = drawing.height;
    drawing.labels.push({ x: -8, y: bar + 14, text: `node${node}`, fill: colour("ink"), align: "right" });
    for (const role of roles) {
      const [hue, strength] = kRoles[role.role] ?? ["quiet", 25];
      const box = extent(drawing, role, 1.5);
      const names = role.term > 0 && hue !== "ink" ? [`${role.role}, term ${role.term}`, `${role.role[0].toUpperCase()} ${role.term}`] : [role.role];
      drawing.roles.push({ ...box, y: bar, height: kBar, opacity: 1, fill: `color-mix(in srgb, ${colour(hue)} ${strength}%, ${colour("paper")})`,
                           tip: [[`node${node}`, role.role], ["term", text.count(role.term)], when(role)] });
      const name = names.find((each) => kCharacter * each.length + 4 < box.x2 - box.x);
      if (name) drawing.labels.push({ x: box.x + 3, y: bar + 14, text: name, fill: colour("ink") });
    }
    const bottom = bar + kBar + kLine;
    /** @type {(index: number) => number} */
    const y = (index) => bottom - 2 - (kLine - 6) * (index - low) / Math.max(1, high - low);
    const last = points.at(-1);
    if (last && high > 0) {
      for (const [seconds, index] of [...points, [data.to, last[1]]]) {
        drawing.points.push({ node, x: drawing.x(seconds), y: y(index), tip: [[data.index, text.count(index)], when({ from: seconds, to: seconds })] });
      }
      drawing.labels.push({ x: drawing.width + 5, y: y(last[1]) + 4, text: text.count(last[1]), fill: colour("quiet") });
    }
    drawing.faults.push(...faults.map((fault) => ({ ...extent(drawing, fault, 2), y: top, height: bottom - top, fill: colour("event"),
                                                    opacity: 0.16, tip: [[fault.text, ""], when(fault)] })));
    drawing.marks.push(...marks.map((mark) => ({ ...extent(drawing, mark, 3), y: bar + kBar, height: kLine, fill: colour("limit"),
                                                 opacity: 0.8, tip: [[mark.text, ""], when(mark)] })));
    drawing.height = bottom;
    addLabels(drawing, marks, "limit");
    drawing.height += kGap;
  }

  /** @param {Lanes} data @param {number} width @returns {Drawing} */
  function drawingOf(data, width) {
    /** @type {Drawing} */
    const drawing = { faults: [], roles: [], marks: [], labels: [], points: [], width, height: 0,
                      x: (seconds) => width * Math.min(1, Math.max(0, (seconds - data.from) / (data.to - data.from))) };
    const ofCluster = data.marks.filter(({ node }) => !data.lanes.some((lane) => lane.node === node));
    for (const mark of ofCluster) {
      drawing.marks.push({ ...extent(drawing, mark, 3), y: 0, height: 10, fill: colour("limit"), opacity: 1, tip: [[mark.text, ""], when(mark)] });
    }
    drawing.height = ofCluster.length > 0 ? 10 : 0;
    addLabels(drawing, ofCluster, "limit");
    const indexes = data.lanes.flatMap(({ points }) => points.map(([, index]) => index));
    const high = indexes.reduce((a, b) => Math.max(a, b), 0);
    const low = indexes.reduce((a, b) => Math.min(a, b), high);
    for (const lane of data.lanes) addLane(drawing, data, lane, [low, high]);
    drawing.faults.push(...ofCluster.map((mark) => ({ ...extent(drawing, mark, 3), y: 0, height: drawing.height, fill: colour("limit"),
                                                      opacity: 0.14, tip: [[mark.text, ""], when(mark)] })));
    return drawing;
  }

  /** @param {Lanes} data @param {number} whole The width with the margins. @returns {object} A Vega specification. */
  function spec(data, whole) {
    const drawing = drawingOf(data, whole - kLeft - kRight);
    /** @type {(...names: string[]) => object} */
    const fields = (...names) => Object.fromEntries(names.map((field) => [field, { field }]));
    const tooltip = { signal: "datum.tip[0][0]" };
    /** @type {(name: string) => object} */
    const boxes = (name) => ({ type: "rect", name: `lane_${name}`, from: { data: name }, encode: { update: {
      ...fields("x", "x2", "y", "height", "fill", "opacity"), tooltip,
      ...(name === "roles" ? { stroke: { value: colour("paper") }, strokeWidth: { value: 0.6 } } : {}) } } });
    const { faults, roles, marks, labels, points } = drawing;
    return {
      width: drawing.width, height: drawing.height, autosize: "none", padding: { left: kLeft, right: kRight, top: 8, bottom: 42 },
      config: { axis: parts.config.axis, axisX: parts.config.axisX },
      signals: [{ name: "hidden", value: [] }],
      data: Object.entries({ faults, roles, marks, labels, points }).map(([name, values]) => ({ name, values })),
      scales: [{ name: "time", domain: [data.from, data.to], range: "width", zero: false }],
      axes: [{ scale: "time", orient: "bottom", title: `seconds; lines: ${data.index}`, tickCount: Math.max(2, Math.floor(drawing.width / 70)),
               labelFont: parts.config.font, titleFont: parts.config.font }],
      marks: [
        boxes("faults"), boxes("roles"),
        { type: "group", from: { facet: { name: "progress", data: "points", groupby: "node" } }, marks: [
          { type: "line", from: { data: "progress" }, encode: { update: {
            ...fields("x", "y"), interpolate: { value: "step-after" }, stroke: { value: colour("ink") }, strokeWidth: { value: 1.2 } } } }] },
        { type: "symbol", from: { data: "points" }, encode: { update: { ...fields("x", "y"), size: { value: 90 }, fill: { value: "transparent" }, tooltip } } },
        boxes("marks"),
        { type: "text", name: "lane_labels", interactive: false, from: { data: "labels" }, encode: { update: {
          ...fields("x", "y", "text", "fill", "align", "limit"), font: { value: parts.config.font }, fontSize: { value: 12 } } } },
      ],
    };
  }

  return { spec };
})();
