// SPDX-License-Identifier: Apache-2.0
//
// The directory, ports and processes of one test.
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import fs from "node:fs";
import net from "node:net";
import os from "node:os";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

/** @typedef {{pid: number | undefined, signal: (name: NodeJS.Signals) => void, ended: Promise<number | null>, output: () => string}} Program */

export const { RAFTPERF = "", PEER = "", NGINX = "", HAPROXY = "" } = process.env;
const PATIENCE_MS = 60_000;

/** @param {() => boolean | Promise<boolean>} condition @param {() => string} explain @returns {Promise<void>} */
export async function until(condition, explain) {
  for (const end = Date.now() + PATIENCE_MS; !(await condition()); await sleep(20)) {
    if (Date.now() > end) throw new Error(`waited in vain: ${explain()}`);
  }
}

/** @param {number} port @returns {Promise<boolean>} */
const accepts = (port) => new Promise((resolve) => {
  const socket = net.connect(port, "127.0.0.1");
  socket.on("connect", () => resolve(Boolean(socket.destroy()))).on("error", () => resolve(false));
});

export class Place {
  /** Each file of tests sets its own range, below those of the kernel and of the other suites. */
  static nextPort = 0;
  /** @type {Program[]} */
  #programs = [];
  directory = fs.mkdtempSync(path.join(os.tmpdir(), "raftperf-foreign-"));

  /** @param {(place: Place) => Promise<void>} body @returns {Promise<void>} */
  static async with(body) {
    const place = new Place();
    try {
      await body(place);
    } finally {
      for (const program of place.#programs.reverse()) {
        program.signal("SIGTERM");
        await program.ended;
      }
      fs.rmSync(place.directory, { recursive: true });
    }
  }

  /** @param {string} name @param {string} text @returns {string} */
  write(name, text) {
    const file = path.join(this.directory, name);
    fs.writeFileSync(file, text, { mode: 0o755 });
    return file;
  }

  /** @returns {{cert: string, key: string}} */
  certificate() {
    const cert = path.join(this.directory, "cert.pem");
    const key = `${cert}.key`; // Where HAProxy looks for it.
    execFileSync("openssl", ["req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-subj", "/CN=server",
      "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", key, "-out", cert], { stdio: "ignore" });
    return { cert, key };
  }

  /** @param {string[]} command @returns {Program} Its two outputs are one. */
  start([program, ...words]) {
    const log = path.join(this.directory, `${this.#programs.length}.log`);
    const out = fs.openSync(log, "a");
    const child = spawn(program, words, {
      cwd: this.directory, stdio: ["ignore", out, out], env: { ...process.env, RAFTPERF_STATE_DIR: `${this.directory}/state` },
    });
    fs.closeSync(out);
    /** @type {Program} */
    const started = {
      pid: child.pid, signal: (name) => child.kill(name),
      ended: once(child, "exit").then(([status]) => status), output: () => fs.readFileSync(log, "utf8"),
    };
    this.#programs.push(started);
    return started;
  }

  /** @param {number} port @param {string[]} command @returns {Promise<Program>} Once it listens there. */
  async serve(port, command) {
    const server = this.start(command);
    await until(() => accepts(port), server.output);
    return server;
  }

  /**
   * `raftperf run`.
   * @param {string[]} words
   * @param {(tool: Program) => unknown} [meanwhile] Is called a second into the load.
   * @returns {Promise<{record: any, said: string, status: number | null}>}
   */
  async measure(words, meanwhile) {
    const out = path.join(this.directory, `out${this.#programs.length}`);
    const tool = this.start([RAFTPERF, "run", ...words, "--warmup", "0", "--timeout", "10s", "--out", out]);
    if (meanwhile) {
      await until(() => tool.output().includes(" s at qps="), tool.output);
      await meanwhile(tool);
    }
    const status = await tool.ended;
    if (!fs.existsSync(`${out}/run.json`)) throw new Error(tool.output());
    return { record: JSON.parse(fs.readFileSync(`${out}/run.json`, "utf8")), said: tool.output(), status };
  }
}
