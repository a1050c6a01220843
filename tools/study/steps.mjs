// SPDX-License-Identifier: Apache-2.0
//
// The sweeps of the study, in the order in which they are measured.
import fs from "node:fs";
import path from "node:path";

/**
 * @typedef {object} Study
 * @property {string} plan The plan that gives the set-up and the rates of the curves.
 * @property {string[]} systems
 * @property {string} [topology] Of the fleet; without one, the zones are emulated.
 * @property {string} [rate] Replaces the rates of the experiments beside the curves.
 * @typedef {{ folder: string, plan: string, systems: string[], flags: string[] }} Step
 */

/** The directories of the experiments, in the order of the document. */
export const EXPERIMENTS = ["rates", "closed-loop", "both-loops", "paused-leader", "burst", "in-flight-limit", "pipeline", "zones"];

const PAUSE = ["--fault", "stop-leader@2200ms+500ms"];
const LOW_RATE = "10000";

/** The mean rate of a closed loop's repeats; 0 until each of them counts. @param {string} folder @returns {number} */
function achievedIn(folder) {
  const records = (fs.existsSync(path.join(folder, ".finished")) ? fs.readdirSync(folder) : [])
    .map((name) => path.join(folder, name, "run.json")).filter((file) => fs.existsSync(file))
    .map((file) => JSON.parse(fs.readFileSync(file, "utf8")));
  return records.length === 0 ? 0 : records.reduce((sum, record) => sum + record.window.achieved_per_s, 0) / records.length;
}

/**
 * Each step is worked out when it is asked for, since an open loop needs the result of the closed one before it.
 * @param {Study} study @param {string} out @returns {Generator<Step>}
 */
export function* stepsOf({ plan, systems, topology, rate }, out) {
  /** @type {(folder: string, file: string, flags?: string[], only?: string[]) => Step} */
  const step = (folder, file, flags = [], only = systems) =>
    ({ folder: path.join(out, folder), plan: file, systems: only, flags: [...(file === plan ? [] : ["--extends", plan]), ...flags] });
  const low = ["--rate", rate ?? LOW_RATE];
  const own = topology && !rate ? [] : low;
  if (topology === "single_az") { // The other experiments belong to three zones.
    yield step("zones/single_az", plan, low);
    return;
  }
  yield step("rates/sweep", plan);
  yield step("closed-loop/sweep", "sweep/closed.toml");
  const clients = topology ? "28" : "8"; // More can saturate the cores that an open loop shares with the nodes.
  for (const system of systems) {
    const closed = step(`both-loops/${system}-closed`, "sweep/closed.toml", ["--threads", clients], [system]);
    yield closed;
    const achieved = Math.round(achievedIn(closed.folder));
    if (achieved > 0) yield step(`both-loops/${system}-open`, plan, ["--rate", String(achieved), "--burst", "1"], [system]);
  }
  yield step("paused-leader/open", plan, ["--rate", "1000", "--burst", "1", ...PAUSE]);
  yield step("paused-leader/closed", "sweep/closed.toml", PAUSE);
  yield step("burst/sweep", "sweep/burst.toml", own);
  yield step("in-flight-limit/sweep", topology ? "sweep/cap.toml" : "sweep/cap-local.toml", own);
  if (systems.includes("braft")) yield step("pipeline/sweep", "sweep/braft-pipeline.toml", own, ["braft"]);
  yield step(`zones/${topology ?? "three"}`, plan, low);
  if (!topology) yield step("zones/one", plan, [...low, "--rtt", "0"]);
}
