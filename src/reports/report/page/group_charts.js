// SPDX-License-Identifier: Apache-2.0
//
// A metric over the number of Raft groups, on logarithmic axes.
/// <reference path="chart_parts.js" />
/* global parts */
/* exported groupCharts */
const groupCharts = (() => {
  "use strict";
  const { text, colour } = parts;

  /** @type {Record<string, {label: string, tip: (value: number) => string}>} */
  const kUnits = {
    micros: { label: parts.microsLabel, tip: text.micros },
    rate: { label: parts.rateLabel, tip: text.rate },
    mebibytes: { label: "format(datum.value, ',~r')", tip: (value) => `${text.count(value)} MiB` },
    percent: { label: "format(datum.value, '~r') + ' %'", tip: (value) => text.percent(value / 100) },
    entries: { label: "format(datum.value, '~r')", tip: (value) => value.toFixed(1) },
  };

  /**
   * A line for each of the series.
   * @param {{unit: string, counted: string, target: {name: string, us: number}[],
   *          series: {label: string, colour: string, dashed: boolean, points: {x: number, y: number, suspect: boolean}[]}[]}} data
   * @param {{width: number}} size
   */
  function groups(data, size) {
    const unit = kUnits[data.unit];
    const values = data.series.flatMap(({ label, dashed, points }) => points.map((point) => ({
      ...point, dashed, series: label, tip: [[label, unit.tip(point.y)], [data.counted, text.count(point.x)]] })));
    const heights = [...values.map(({ y }) => y), ...data.target.map(({ us }) => us)];
    const y = parts.logAxis("y", parts.logDomain(heights), null, unit.label);
    const encoding = {
      x: parts.logAxis("x", parts.logDomain(values.map(({ x }) => x)), data.counted, parts.rateLabel, size.width / 50),
      y,
      color: parts.coloured(data.series),
    };
    const strokeDash = { condition: { test: "datum.dashed", value: [5, 3] }, value: [1, 0] };
    /** @type {(filter: string, mark: object) => object} */
    const points = (filter, mark) => ({
      data: { values }, transform: [parts.shown, { filter }], mark: { type: "point", size: 50, opacity: 1, ...mark },
      encoding: { ...encoding, ...parts.tooltip } });
    return {
      layer: [...(data.target.length > 0 ? parts.targetAbove(data.target, y) : []),
              { data: { values }, transform: [parts.shown], mark: { type: "line", strokeWidth: 2 }, encoding: { ...encoding, strokeDash } },
              points("!datum.suspect", { filled: true }),
              points("datum.suspect", { filled: false, fill: colour("paper") })],
    };
  }

  return { groups };
})();
