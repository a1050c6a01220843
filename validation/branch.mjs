// SPDX-License-Identifier: Apache-2.0
//
// Checks that `make build SOURCE=DIR` and `raftperf ab` find a slower branch, and only that. It makes three checkouts
// of hashicorp/raft from Go's module cache: the original, an unchanged copy, and one whose leader waits 1 ms before it
// appends entries. Prints Markdown, and exits 1 if a goal is missed. It takes about 6 minutes on an idle machine, and
// measures only what is missing in BUILD/bench-branch. --quick only tries the procedure.
//   node validation/branch.mjs BUILD [--quick]      (from the repository's root)
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import fs from "node:fs";
import path from "node:path";
import process from "node:process";
import { parseArgs } from "node:util";
import { buildCheckouts, SYSTEM } from "./checkouts.mjs";
import { goal, printTable, text } from "./markdown.mjs";

/** @typedef {import("./checkouts.mjs").Build} Build */
/** @typedef {{label: string, repeats: number, achieved_per_s: number, p50_us: number}} Value */

const DELAY = "\ttime.Sleep(time.Millisecond)\n";

const { values, positionals } = parseArgs({ options: { quick: { type: "boolean" } }, allowPositionals: true });
const [build = "build"] = positionals;
const raftperf = `${build}/raftperf`;
const home = path.resolve(build, "bench-branch");

/** @param {Build} original @param {Build} branch @param {boolean} isSlower @returns {string[]} A row of the table. */
function compare(original, branch, isSlower) {
  // Results belong to the programs that gave them.
  const hash = createHash("sha256");
  [raftperf, original.program, branch.program].forEach((file) => hash.update(fs.readFileSync(file)));
  const out = `${home}/results/${branch.name}${values.quick ? "-quick" : ""}-${hash.digest("hex").slice(0, 8)}`;
  const brief = values.quick ? ["--repeats", "3", "--warmup", "300ms", "--measure", "1s", "--threads", "4"] : [];
  const { status } = spawnSync(raftperf, ["ab", SYSTEM, original.program, branch.program, ...brief, "--out", out],
    { stdio: ["ignore", 2, 2] });
  if (status === null || status === 130) process.exit(130);
  const { stdout } = spawnSync(raftperf, ["analyze", out, "--json"], { encoding: "utf8", maxBuffer: 1 << 28 });
  /** @type {{winner: ?string, values: Value[]} | undefined} */
  const setting = stdout ? JSON.parse(stdout).answer.settings[0] : undefined;
  const [before, after] = [original, branch].map(({ program }) => setting?.values.find(({ label }) => label === program));
  if (!setting || !before || !after) throw new Error(`raftperf ab ended with status ${status} and left no comparison in ${out}`);

  const verdict = Math.min(before.repeats, after.repeats) < 2 ? "too few valid runs"
    : !setting.winner ? "not worse" : setting.winner === before.label ? "worse" : "better";
  const rows = fs.readFileSync(`${out}/sweep.csv`, "utf8");
  const isNamed = [original, branch].every(({ commit }) => rows.includes(`(commit ${commit})`));
  return [
    branch.name, goal(isNamed ? branch.commit : "missing", isNamed),
    `${text(before.achieved_per_s)}; ${text(after.achieved_per_s)}`, `${text(before.p50_us / 1e3)}; ${text(after.p50_us / 1e3)}`,
    goal(verdict, isSlower ? verdict === "worse" : ["not worse", "better"].includes(verdict)), isSlower ? "worse" : "not worse",
  ];
}

const [original, unchanged, delayed] = buildCheckouts(build, home, { original: "", unchanged: "", delayed: DELAY });
printTable([`branch of ${SYSTEM}`, "commit in the records", "ok/s: original; branch", "p50, ms", "reported as", "goal"],
  [compare(original, unchanged, false), compare(original, delayed, true)]);
