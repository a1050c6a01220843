// SPDX-License-Identifier: Apache-2.0
//
// The chart of the results page, as an SVG file that needs no script: each system's confirmed rate, edge and range.
import { text } from "../markdown.mjs";

/** @typedef {import("./capacity_tables.mjs").Row} Row */

const [WIDTH, LEFT, RIGHT, TOP, LINE] = [760, 130, 30, 62, 42];

const STYLE = `svg { --paper: #fff; --ink: #1a1c1f; --quiet: #5f646c; --grid: #e6e7ea; --mark: #0067a5; }
@media (prefers-color-scheme: dark) { svg { --paper: #14161a; --ink: #e9eaec; --quiet: #a3a8b0; --grid: #2a2d33; --mark: #62b3ee; } }
text { font: 13px Helvetica, Arial, sans-serif; fill: var(--ink, #000); } .quiet { fill: var(--quiet, #666); } .title { font-size: 16px; font-weight: 600; }
.paper { fill: var(--paper, #fff); } .mark { fill: var(--mark, #0067a5); } line { stroke: var(--grid, #ddd); }`;

/** @param {string} words @returns {string} */
const escaped = (words) => words.replaceAll("&", "&amp;").replaceAll("<", "&lt;");

/** Round numbers from just below `low` to just above `high`. @param {number} low @param {number} high @returns {number[]} */
function ticksAround(low, high) {
  const all = Array.from({ length: 10 }, (_, power) => [1, 2, 5].map((step) => step * 10 ** (power - 1))).flat();
  return all.slice(Math.max(0, all.findLastIndex((tick) => tick < low)), all.findIndex((tick) => tick > high) + 1);
}

/** @param {Row} row @param {number} y @param {(rate: number) => number} x @returns {string[]} */
function marksOf({ system, figures: { confirmed_per_s: confirmed, edge_per_s: edge } }, y, x) {
  const [low, high] = edge ? [x(edge.low ?? edge.value), x(edge.high ?? edge.value)] : [0, 0];
  return [
    `<text x="12" y="${y + 4}">${escaped(system)}</text>`,
    edge ? `<rect class="mark" opacity="0.3" x="${low}" y="${y - 5}" width="${high - low}" height="10"/>` : "",
    edge ? `<rect class="mark" x="${x(edge.value) - 1}" y="${y - 8}" width="2" height="16"/>` : "",
    edge?.at_least ? `<path class="mark" d="M${high + 2} ${y - 6}l10 6l-10 6z"/>` : "",
    confirmed ? `<circle class="mark" cx="${x(confirmed.value)}" cy="${y}" r="5"/>` : "",
    confirmed ? `<text x="${x(confirmed.value)}" y="${y - 11}" text-anchor="middle">${text(confirmed.value)}</text>` : "",
  ].filter(Boolean);
}

/** @param {Row[]} rows @param {string} title @returns {string} */
export function capacityChart(rows, title) {
  const rates = rows.flatMap(({ figures: { confirmed_per_s: confirmed, edge_per_s: edge } }) =>
    [confirmed?.value, edge?.low, edge?.value, edge?.high]).map(Number).filter((rate) => rate > 0);
  const ticks = rates.length > 0 ? ticksAround(Math.min(...rates), Math.max(...rates)) : [1, 10];
  /** @param {number} rate */
  const x = (rate) =>
    Math.round(LEFT + (WIDTH - LEFT - RIGHT) * Math.log(Math.max(rate, ticks[0]) / ticks[0]) / Math.log(ticks[ticks.length - 1] / ticks[0]));
  const bottom = TOP + LINE * rows.length;
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${WIDTH}" height="${bottom + 30}" viewBox="0 0 ${WIDTH} ${bottom + 30}">`,
    `<style>${STYLE}</style>`,
    '<rect class="paper" width="100%" height="100%"/>',
    `<text class="title" x="12" y="24">${escaped(title)}</text>`,
    '<text class="quiet" x="12" y="44">Dot: confirmed rate. Tick and band: edge and its 90 % interval. Arrow: lower bound. Log scale.</text>',
    ...ticks.map((tick) => `<line x1="${x(tick)}" x2="${x(tick)}" y1="${TOP}" y2="${bottom}"/>` +
      `<text class="quiet" x="${x(tick)}" y="${bottom + 18}" text-anchor="middle">${text(tick)}</text>`),
    ...rows.flatMap((row, i) => marksOf(row, TOP + LINE * (i + 0.5), x)),
    "</svg>\n",
  ].join("\n");
}
