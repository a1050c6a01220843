// SPDX-License-Identifier: Apache-2.0
//
// The three axes of the matrix: system definitions, defects of store.mjs, and commands.
import { fileURLToPath } from "node:url";

/** @typedef {{status?: boolean, list?: boolean, reads?: boolean, local?: boolean}} Definition */
/** @typedef {"violated" | "undecided" | "failed"} Verdict */

/** @type {Record<string, Definition>} What each offers: a status page, a list of keys, reads, and reads of a node's own copy. */
export const DEFINITIONS = {
  "bare": {},
  "status": { status: true },
  "list": { list: true },
  "reads": { reads: true },
  "status-list": { status: true, list: true },
  "status-reads": { status: true, reads: true },
  "list-reads": { list: true, reads: true },
  "status-list-reads": { status: true, list: true, reads: true },
  "local": { reads: true, local: true },
  "everything": { status: true, list: true, reads: true, local: true },
};

/** @type {(definition: Definition) => string} */
export const definitionText = ({ status, list, reads, local }) => `protocol = "http"
executable = ${JSON.stringify(process.execPath)}
[ports]
client = 12000
[start]
command = ["{executable}", ${JSON.stringify(fileURLToPath(new URL("store.mjs", import.meta.url)))}, "{run_token}", "{node}", "{nodes.client}", "{data_dir}"]
[durability]
default = "memory"
memory.data_dir = "tmpfs"
[elections]
timeout = "100ms"
[http]
method = "PUT"
path = "/kv/{prefix}{key}"
body = "{value}"
not_leader = 421
${list ? 'list_path = "/keys/{prefix}"' : ""}
${reads ? 'read_path = "/kv/{prefix}{key}"' : ""}
${local ? 'local_read_path = "/own/{prefix}{key}"' : ""}
[leader]
${status ? 'status_path = "/status"\nis_leader = "role=leader"\nterm = "term="\napplied_index = "applied="' : 'find = "none"'}
`;

/** @type {Record<string, (definition: Definition) => boolean | undefined>} What a definition must offer to show a kind of defect. */
const SHOWS = {
  keys: ({ list, reads }) => list || reads,
  values: ({ reads }) => reads,
  lists: ({ list }) => list,
  followerKeys: ({ list, local }) => list || local,
  followerValues: ({ local }) => local,
  nodes: () => true,
};

/**
 * @typedef {object} Defect
 * @property {(definition: Definition) => boolean | undefined} isShownBy
 * @property {Verdict[]} verdicts Any of them is right.
 * @property {boolean} [needsFault] It acts after a restart, or on one write that a load without faults overwrites.
 */

/** @type {Record<string, Defect>} */
export const DEFECTS = {
  "drops-half": { isShownBy: SHOWS.keys, verdicts: ["violated"] },
  "drops-one": { isShownBy: SHOWS.keys, verdicts: ["violated"], needsFault: true },
  "applies-refused": { isShownBy: SHOWS.keys, verdicts: ["violated"], needsFault: true },
  "ignores-overwrites": { isShownBy: SHOWS.values, verdicts: ["violated"] },
  // Values that all differ could also be a mistake in the definition. A history takes these for missing.
  "garbles-all": { isShownBy: SHOWS.values, verdicts: ["undecided", "violated"] },
  "halves-values": { isShownBy: SHOWS.values, verdicts: ["undecided"] },
  "garbles-one": { isShownBy: SHOWS.values, verdicts: ["violated"], needsFault: true },
  "read-never-works": { isShownBy: SHOWS.values, verdicts: ["undecided"] },
  "list-never-works": { isShownBy: SHOWS.lists, verdicts: ["undecided"] },
  "follower-garbles": { isShownBy: SHOWS.followerValues, verdicts: ["violated"] },
  // Without an index, it looks like a follower that is stuck.
  "follower-freezes": { isShownBy: SHOWS.followerKeys, verdicts: ["violated", "failed", "undecided"] },
  "follower-skips": { isShownBy: SHOWS.followerKeys, verdicts: ["violated"], needsFault: true },
  "follower-hangs": { isShownBy: SHOWS.nodes, verdicts: ["failed"], needsFault: true },
  "loses-log": { isShownBy: SHOWS.keys, verdicts: ["violated"], needsFault: true },
  "loses-tail": { isShownBy: SHOWS.keys, verdicts: ["violated"], needsFault: true },
  "loses-values": { isShownBy: SHOWS.values, verdicts: ["violated"], needsFault: true },
  "empties-values": { isShownBy: SHOWS.values, verdicts: ["violated"], needsFault: true },
  "swaps-values": { isShownBy: SHOWS.values, verdicts: ["violated"], needsFault: true },
  "reverts-overwrites": { isShownBy: SHOWS.values, verdicts: ["violated"], needsFault: true },
  "read-errors": { isShownBy: SHOWS.values, verdicts: ["undecided"], needsFault: true },
  "read-hangs": { isShownBy: SHOWS.values, verdicts: ["undecided", "failed"], needsFault: true },
  "read-crashes": { isShownBy: SHOWS.values, verdicts: ["failed"], needsFault: true },
  "list-errors": { isShownBy: SHOWS.lists, verdicts: ["undecided"], needsFault: true },
  "list-crashes": { isShownBy: SHOWS.lists, verdicts: ["failed"], needsFault: true },
};

/**
 * @typedef {object} Command
 * @property {(system: string, defect: string) => string[]} words
 * @property {boolean} [hasFault] It restarts every node.
 * @property {boolean} [keepsCluster] It runs between `cluster start` and `cluster stop`.
 * @property {boolean} [needsQuiet] It begins with a self-test, which fails on an overloaded machine.
 * @property {(definition: Definition) => boolean | undefined} [accepts]
 */

const LOAD = ["--rate", "100", "--warmup", "0", "--max-inflight", "40"];
const RESTART = [...LOAD, "--measure", "2s", "--fault", "restart-all@1s"];
/** @type {(command: string, ...options: string[]) => Command["words"]} */
const on = (command, ...options) => (system, defect) => [command, system, "--server-flags", defect, ...options];

/** @type {Record<string, Command>} The first word of a name is the subcommand. */
export const COMMANDS = {
  "run": { words: on("run", ...LOAD, "--measure", "500ms") },
  "run-fault": { words: on("run", ...RESTART), hasFault: true },
  "run-history": { words: on("run", ...RESTART, "--check", "linearizable"), hasFault: true, accepts: SHOWS.values },
  "chaos": { words: on("chaos", ...RESTART), hasFault: true },
  "chaos-random": {
    words: on("chaos", "--random", "--seed", "1", "--within", "1s", "--jobs", "1", "--cluster-size", "3", "--rate", "100", "--max-inflight", "40", "--without",
      "kill,stop,power,sync,disk,isolate,cut,chained,quorum,constrained,loss,slow,rolling-restart,restart-leader"),
    hasFault: true,
    accepts: SHOWS.keys,
  },
  "verify": { words: on("verify", "--only", "log"), hasFault: true, accepts: SHOWS.keys },
  "sweep": { words: (_system, defect) => ["sweep", "plan.toml", "--server-flags", defect] },
  "search": { words: on("search", "--within", "26s", "--measure", "300ms", "--warmup", "0", "--p99", "1s") },
  "bench": { words: on("bench", "--quick", "--within", "26s", "--measure", "300ms", "--warmup", "0", "--p99", "1s"), needsQuiet: true },
  "ab": {
    words: (system, defect) => ["ab", system, "--between", "server_flags=unchanged", `server_flags=${defect}`, "--margin", "90%",
      "--repeats", "2", "--measure", "500ms", ...LOAD],
  },
  "cluster": { words: (system) => ["cluster", "client", system, ...LOAD, "--measure", "500ms"], keepsCluster: true },
};

export const SWEEP_PLAN = 'systems = ["./store.toml"]\nrate = 100\nwarmup = "0s"\nmeasure = "500ms"\nmax_inflight = 40\n';

/** The subcommands that give no verdict of their own on a system's data, and why. */
export const WITHOUT_VERDICT = {
  report: "repeats stored verdicts",
  analyze: "repeats stored verdicts",
  compare: "repeats stored verdicts",
  explain: "counts round trips and syncs",
  systems: "runs no load",
  machine: "runs no system",
  selftest: "runs only the stub",
  fleet: "runs no load",
};

/** The checks that need more than an HTTP store, and the tests that plant defects for them. */
export const CHECKED_ELSEWHERE = {
  totals: "src/results/record/safety_test.cc",
  chains: "tests/e2e/every_write_test.cc",
  replicas: "src/run/check/verification_test.cc",
  objects: "src/loadgen/kubernetes/load/objects_test.cc",
  watches: "src/loadgen/kubernetes/load/watch_check_test.cc",
  state: "tests/e2e/external_etcd_test.cc",
};
