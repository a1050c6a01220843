// SPDX-License-Identifier: Apache-2.0
//
// No defect that a definition shows may pass, and the correct store is never accused.
//   RAFTPERF=FILE MATRIX=sample|COMMAND [ONLY=REGEX] node --test matrix_test.mjs
import assert from "node:assert/strict";
import { execFile, execFileSync } from "node:child_process";
import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import { describe, it } from "node:test";

import { CHECKED_ELSEWHERE, COMMANDS, DEFECTS, DEFINITIONS, definitionText, SWEEP_PLAN, WITHOUT_VERDICT } from "./cases.mjs";

const { RAFTPERF, MATRIX, ONLY = "" } = process.env;
const AT_ONCE = 8;
const freePorts = Array.from({ length: AT_ONCE }, (_, slot) => 12000 + 400 * slot);
const repositoryFile = (name) => new URL(`../../${name}`, import.meta.url);

function isVisible({ command, defect, definition }) {
  const { hasFault, accepts = () => true } = COMMANDS[command];
  const { isShownBy = () => true, needsFault } = DEFECTS[defect] ?? {};
  return accepts(DEFINITIONS[definition]) && isShownBy(DEFINITIONS[definition]) && (hasFault || !needsFault);
}

const ALL = Object.keys(COMMANDS).flatMap((command) => ["none", ...Object.keys(DEFECTS)].flatMap((defect) =>
  Object.keys(DEFINITIONS).map((definition) => ({ command, defect, definition })))).filter(isVisible);

const SAMPLE = [
  "run none everything", "run none bare", "run drops-half reads", "run ignores-overwrites status-reads", "run read-never-works list-reads",
  "run-fault none local", "run-fault loses-values status-list-reads", "run-fault garbles-all list-reads", "run-fault read-errors everything",
  "run-fault follower-garbles everything", "run-fault reverts-overwrites everything", "run-history none list-reads",
  "chaos follower-skips status-list-reads", "chaos drops-one status-reads", "chaos-random read-errors everything",
  "verify follower-skips everything", "sweep halves-values reads", "search drops-half list", "bench drops-half status-list",
  "ab drops-half status-list-reads", "cluster follower-garbles local",
];

const nameOf = ({ command, defect, definition }) => `${command} ${defect} ${definition}`;

async function runCell({ command, defect, definition }) {
  const directory = fs.mkdtempSync(path.join(os.tmpdir(), "raftperf-matrix-"));
  const port = freePorts.pop();
  const raftperf = (words) => new Promise((resolve) => {
    const env = { ...process.env, RAFTPERF_STATE_DIR: `${directory}/state`, RAFTPERF_ENV: "/dev/null" };
    execFile(RAFTPERF, words, { cwd: directory, env }, (error, stdout, stderr) =>
      resolve({ status: error?.signal ?? error?.code ?? 0, said: `${words.join(" ")}\n${stdout}${stderr}` }));
  });
  const { words, keepsCluster } = COMMANDS[command];
  const system = "./store.toml";
  const ports = ["--port-base", `${port}`];
  // Only a defect makes the checks wait in vain.
  const waits = defect === "none" ? [] : ["--patience", "12s", ...(command === "verify" ? [] : ["--timeout", "2s"])];
  try {
    fs.writeFileSync(`${directory}/${system}`, definitionText(DEFINITIONS[definition]));
    fs.writeFileSync(`${directory}/plan.toml`, SWEEP_PLAN);
    if (keepsCluster) await raftperf(["cluster", "start", system, "--server-flags", defect, ...ports]);
    const ended = await raftperf([...words(system, defect), ...(keepsCluster ? [] : ports), ...waits, "--out", "out"]);
    const records = fs.existsSync(`${directory}/out`)
      ? execFileSync("find", ["out", "-name", "run.json"], { cwd: directory, encoding: "utf8" }).split("\n").filter(Boolean)
        .map((file) => JSON.parse(fs.readFileSync(`${directory}/${file}`, "utf8")))
      : [];
    return { ...ended, records };
  } finally {
    if (keepsCluster) await raftperf(["cluster", "stop", system]);
    freePorts.push(port);
    fs.rmSync(directory, { recursive: true });
  }
}

function verdictOf(record) {
  return record.safety.status === "violated" ? "violated"
    : record.failures?.length > 0 ? "failed"
    : record.findings.some(({ code }) => code === "check_unfinished") ? "undecided"
    : undefined;
}

// A busy machine also gives status 1, so the summary must state the verdict.
const STATED = { violated: /SAFETY VIOLATED|VIOLATED SAFETY/, failed: /FAILED/, undecided: /did not finish|data unreadable/ };

function assertCaught({ defect }, { status, said, records }) {
  const text = said.replaceAll(/\s+/g, " ");
  const { verdicts } = DEFECTS[defect];
  if (records.length === 0 && verdicts.includes("undecided") && /\(preflight read at /.test(text)) {
    assert.notEqual(status, 0, said); // A history begins with a read, and refuses a store that fails it.
    return;
  }
  const verdict = ["violated", "failed", "undecided"].find((each) => records.some((record) => verdictOf(record) === each));
  assert.ok(verdicts.includes(verdict), `the verdict is ${verdict}: ${said}`);
  assert.match(text, STATED[verdict]);
  assert.equal(status, verdict === "failed" ? 4 : 1, said);
}

function assertNotAccused({ command, definition }, { said, records }) {
  const { list, reads, local } = DEFINITIONS[definition];
  assert.doesNotMatch(said.replaceAll(/\s+/g, " "), /VIOLATED|FAILED|check of \S+ (\S+ )?did not finish/);
  if (command === "chaos-random") { // It keeps no round that has passed.
    assert.match(said, /store\s+passed\s+\d+\s+round/);
    assert.equal(/not tested.*contents/s.test(said), !reads || (Boolean(list) && !local), said);
    return;
  }
  assert.ok(records.length > 0, said);
  const gaps = [
    !COMMANDS[command].hasFault && "the measured writes",
    !reads && "contents",
    reads && !local && (list ? "contents on followers" : "followers"),
  ].filter(Boolean).join(", ");
  for (const { safety, ...record } of records) {
    assert.equal(verdictOf({ safety, ...record }), undefined, said);
    assert.deepEqual([safety.status, safety.not_checked], list || reads ? ["ok", gaps] : ["undecided", ""], safety.detail);
  }
}

const checksSeen = new Set();
const isWanted = (cell) => (MATRIX === "sample" ? SAMPLE.includes(nameOf(cell)) : cell.command === MATRIX);
const cells = ALL.filter((cell) => isWanted(cell) && new RegExp(ONLY).test(nameOf(cell)));
for (const [isQuiet, concurrency] of [[false, AT_ONCE], [true, 2]]) {
  describe(`${concurrency} at once`, { concurrency }, () => {
    for (const cell of cells.filter(({ command }) => Boolean(COMMANDS[command].needsQuiet) === isQuiet)) {
      it(nameOf(cell), async () => {
        const ended = await runCell(cell);
        assert.equal(typeof ended.status, "number", `it died of ${ended.status}: ${ended.said}`);
        ended.records.flatMap(({ safety }) => safety.checks ?? []).forEach(({ name }) => checksSeen.add(name));
        (cell.defect === "none" ? assertNotAccused : assertCaught)(cell, ended);
      });
    }
  });
}

if (MATRIX === "sample" && !ONLY) {
  describe("the matrix", () => {
    it("has every subcommand, and its sample has every command", () => {
      const help = execFileSync(RAFTPERF, ["--help"], { encoding: "utf8" }).split("Examples:")[0];
      const subcommands = [...help.matchAll(/^ {2}([a-z]+) {2,}/gm)].map(([, name]) => name);
      const joined = new Set([...Object.keys(COMMANDS).map((name) => name.split("-")[0]), ...Object.keys(WITHOUT_VERDICT)]);
      assert.deepEqual(subcommands.sort(), [...joined].sort());
      assert.deepEqual([...new Set(SAMPLE.map((name) => name.split(" ")[0]))], Object.keys(COMMANDS));
      assert.deepEqual(SAMPLE.filter((name) => !ALL.map(nameOf).includes(name)), []);
    });

    it("has every check", () => {
      const [, list] = /kCheckNames =[^{]*\{([^}]*)/.exec(fs.readFileSync(repositoryFile("src/results/include/record/safety.h"), "utf8"));
      assert.deepEqual(JSON.parse(`[${list}]`).filter((name) => !checksSeen.has(name) && !CHECKED_ELSEWHERE[name]), []);
      assert.deepEqual(Object.values(CHECKED_ELSEWHERE).filter((file) => !fs.existsSync(repositoryFile(file))), []);
    });
  });
}
