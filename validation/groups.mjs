// SPDX-License-Identifier: Apache-2.0
//
// Measures sweep/groups.toml three times, and compares the costs of an idle group between the repeats. Prints Markdown, and
// exits 1 if a goal is missed. A repeat takes up to five minutes for a library, and is resumed in BUILD/bench-groups.
//   node validation/groups.mjs BUILD/raftperf SYSTEM... [--quick]
import { spawnSync } from "node:child_process";
import path from "node:path";
import process from "node:process";
import { commandLine, directoryOf } from "./libraries.mjs";
import { goal, printTable, text } from "./markdown.mjs";
import { journal } from "./trials.mjs";

const SPREAD_MAX = 0.15;
const SECONDS_MAX = 300;
/** The unit in which each cost is printed. */
const UNITS = { memory_bytes: 2 ** 20, threads: 1, descriptors: 1, packets_per_s: 1 };
/** A cost below a tenth of its unit is nothing, however much it varies. */
const NOTHING = 0.1;
const settings = commandLine();

/** @typedef {{seconds: number, largest_met: number | null, idle_group: Record<string, {slope: number, low: number, high: number} | null>}} Repeat */

/** @param {import("./libraries.mjs").Library} library @returns {Promise<Repeat[]>} */
async function measure(library) {
  const directory = directoryOf(settings, "bench-groups", library);
  /** @type {(key: string, measure: () => Promise<Repeat>) => Promise<Repeat>} */
  const once = journal(directory);
  const repeats = [];
  for (const repeat of ["1", "2", "3"]) {
    repeats.push(await once(repeat, async () => {
      const start = Date.now();
      const { status, stdout, stderr } = spawnSync(settings.program, [
        "sweep", "sweep/groups.toml", "--systems", library.name, "--json", "--out", path.join(directory, repeat),
        ...(settings.quick ? ["--measure", "2s"] : []),
      ], { encoding: "utf8" });
      if (status === null || status === 130) process.exit(130);
      const curve = stdout ? JSON.parse(stdout).answer.groups[0] : undefined;
      if (!curve) throw new Error(`${library.name}: ${stderr}`);
      return { seconds: (Date.now() - start) / 1000, largest_met: curve.largest_met, idle_group: curve.idle_group };
    }));
  }
  return repeats;
}

/** @param {number[]} slopes @returns {string} Each must lie within 15 % of their mean. */
function slopesText(slopes) {
  const mean = slopes.reduce((sum, each) => sum + each, 0) / slopes.length;
  const repeats = slopes.every((each) => Math.abs(each - mean) <= SPREAD_MAX * Math.abs(mean)) || slopes.every((each) => Math.abs(each) < NOTHING);
  return goal(slopes.map((each) => (Number.isNaN(each) ? "unknown" : each.toFixed(2))).join(", "), repeats);
}

/** @type {(repeat: Repeat) => string} */
const coresText = ({ idle_group: { cores } }) => (cores ? `${text(100 * cores.slope)} ± ${text(100 * (cores.high - cores.slope))}` : goal("unknown", false));

/** @type {string[][]} */
const rows = [];
for (const library of settings.libraries) {
  const repeats = await measure(library);
  const longest = Math.max(...repeats.map(({ seconds }) => seconds));
  rows.push([
    library.name, repeats.map((repeat) => text(repeat.largest_met)).join(", "),
    ...Object.entries(UNITS).map(([cost, unit]) => slopesText(repeats.map((repeat) => (repeat.idle_group[cost]?.slope ?? NaN) / unit))),
    repeats.map(coresText).join(", "), goal(text(longest), longest <= SECONDS_MAX),
  ]);
}
printTable(["library", "groups that fit", "MiB", "threads", "descriptors", "packets/s", "% of a core", "longest plan, s"], rows);
