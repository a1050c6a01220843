// SPDX-License-Identifier: Apache-2.0
//
// Shows whose CPU time a saturated leader spends: the library's, that of our server and kit, the runtime's or the
// kernel's. Where the library brings its own transport and log, ours may be a quarter. Prints Markdown, and exits 1 if it
// is more. It takes 10 to 50 s for a library, and measures only what BUILD/bench-shares lacks.
//   node validation/shares.mjs BUILD/raftperf SYSTEM... [--durability CLASS] [--profile NAME] [--quick]
import fs from "node:fs";
import path from "node:path";
import { commandLine, directoryOf, run, SATURATED } from "./libraries.mjs";
import { goal, printTable, text } from "./markdown.mjs";
import { sharesOf } from "./owners.mjs";
import { journal } from "./trials.mjs";

/** @typedef {{per_s: number, samples: number, kernel: boolean, file: string}} Profile */

const OURS_MAX = 0.25;
const settings = commandLine();

/** @param {import("./libraries.mjs").Library} library @returns {Promise<Profile>} */
function profile(library) {
  const directory = directoryOf(settings, "bench-shares", library);
  /** @type {(key: string, measure: () => Promise<Profile>) => Promise<Profile>} */
  const once = journal(directory);
  return once(library.name, async () => {
    const out = path.join(directory, "run");
    const ended = run(settings, library, [...SATURATED, "--flamegraph"], out);
    if ("problem" in ended) throw new Error(`${library.name}: ${ended.problem}`);
    const leader = ended.record.flamegraphs.find((/** @type {{role: string}} */ each) => each.role === "leader");
    if (!leader?.file) throw new Error(`${library.name} has no profile of its leader: ${leader?.note}`);
    return { per_s: ended.record.window.achieved_per_s, samples: leader.samples, kernel: leader.kernel, file: path.join(out, leader.file) };
  });
}

/** @type {(share: number) => string} */
const percent = (share) => `${Math.round(100 * share)} %`;
/** @type {string[][]} */
const rows = [];
for (const library of settings.libraries) {
  const { per_s, samples, kernel, file } = await profile(library);
  const shares = sharesOf(fs.readFileSync(file, "utf8"));
  const usesOurLog = "storage" in library.limitations;
  rows.push([
    library.name, text(per_s), text(samples), percent(shares.library),
    usesOurLog ? `${percent(shares.ours)}, with log and transport` : goal(percent(shares.ours), shares.ours <= OURS_MAX),
    percent(shares.runtime), kernel ? percent(shares.kernel) : "not sampled",
  ]);
}
printTable([`leader, ${settings.durability}`, "ok/s", "samples", "library", "our server and kit", "runtime", "kernel"], rows);
