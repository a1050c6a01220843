// SPDX-License-Identifier: Apache-2.0
//
// Kubernetes' API server, scheduler and controller manager on loopback. This process plays the kubelets: it renews their
// leases, reports each pod as running once, and confirms deletions.
import { generateKeyPairSync, randomUUID } from "node:crypto";
import fs from "node:fs";
import https from "node:https";
import path from "node:path";
import readline from "node:readline";

import { Place, until } from "../tests/foreign/place.mjs";

const HEARTBEAT_MS = 10_000;
const PODS = "/api/v1/namespaces/default/pods";
const DEPLOYMENTS = "/apis/apps/v1/namespaces/default/deployments";
const LEASES = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases";
const microTime = () => new Date().toISOString().replace("Z", "000Z");

export class ControlPlane {
  #port = Place.nextPort++;
  #token = randomUUID();
  /** @type {https.Agent | undefined} */
  #agent;
  /** @type {NodeJS.Timeout[]} */
  #timers = [];

  /** @param {Place} place @param {string} directory @param {string} etcd @returns {Promise<ControlPlane>} */
  static async start(place, directory, etcd) {
    const plane = new ControlPlane();
    const { cert, key } = place.certificate();
    plane.#agent = new https.Agent({ keepAlive: true, ca: fs.readFileSync(cert) });
    const signing = place.write("signing.key",
      String(generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey.export({ type: "pkcs1", format: "pem" })));
    const server = await place.serve(plane.#port, [path.join(directory, "kube-apiserver"), `--etcd-servers=http://${etcd}`,
      "--bind-address=127.0.0.1", "--advertise-address=127.0.0.1", `--secure-port=${plane.#port}`, "--endpoint-reconciler-type=none",
      `--tls-cert-file=${cert}`, `--tls-private-key-file=${key}`, `--token-auth-file=${place.write("tokens", `${plane.#token},admin,1,system:masters\n`)}`,
      "--service-account-issuer=https://127.0.0.1", `--service-account-key-file=${signing}`, `--service-account-signing-key-file=${signing}`,
      "--service-cluster-ip-range=10.0.0.0/24"]);
    await until(async () => (await plane.#ask("GET", "/readyz")).ok, server.output);
    const config = place.write("kubeconfig", JSON.stringify({ apiVersion: "v1", kind: "Config", "current-context": "c",
      clusters: [{ name: "c", cluster: { server: `https://127.0.0.1:${plane.#port}`, "certificate-authority": cert } }],
      users: [{ name: "u", user: { token: plane.#token } }], contexts: [{ name: "c", context: { cluster: "c", user: "u" } }] }));
    const [, manager] = ["kube-scheduler", "kube-controller-manager"].map(
      (name) => place.start([path.join(directory, name), `--kubeconfig=${config}`, "--secure-port=0", "--kube-api-qps=100"]));
    await until(async () => (await plane.#ask("GET", "/api/v1/namespaces/default/serviceaccounts/default")).ok, manager.output);
    plane.#runPods();
    return plane;
  }

  /** @param {number} count @returns {Promise<void>} */
  async addNodes(count) {
    for (let i = 0; i < count; i++) {
      const name = `node${i}`;
      const capacity = { cpu: "64", memory: "256Gi", pods: "110" };
      await this.#must("POST", "/api/v1/nodes", { metadata: { name },
        status: { capacity, allocatable: capacity, conditions: [{ type: "Ready", status: "True" }] } });
      let lease = await this.#must("POST", LEASES, { metadata: { name }, spec: { holderIdentity: name, leaseDurationSeconds: 40, renewTime: microTime() } });
      const renew = async () => {
        const renewed = await this.#ask("PUT", `${LEASES}/${name}`, { ...lease, spec: { ...lease.spec, renewTime: microTime() } });
        lease = renewed.ok ? JSON.parse(renewed.text) : lease;
      };
      this.#timers.push(setTimeout(() => this.#timers.push(setInterval(renew, HEARTBEAT_MS)), (i * HEARTBEAT_MS) / count));
    }
  }

  /** @param {string} name @param {number} replicas @returns {Promise<unknown>} */
  deploy(name, replicas) {
    const labels = { app: name };
    return this.#must("POST", DEPLOYMENTS, { metadata: { name }, spec: { replicas, selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers: [{ name: "main", image: "example" }] } } } });
  }

  /** @param {string} name @returns {Promise<unknown>} */
  undeploy(name) { return this.#must("DELETE", `${DEPLOYMENTS}/${name}`); }

  stopKubelets() {
    this.#timers.forEach((timer) => clearTimeout(timer));
    this.#agent?.destroy();
    this.#agent = undefined;
  }

  #runPods() {
    const reported = new Set();
    /** @param {string} line */
    const react = (line) => {
      const { type, object: { metadata, spec } } = JSON.parse(line);
      const step = `${metadata.uid} ${Boolean(metadata.deletionTimestamp)}`;
      if (type === "DELETED" || !spec.nodeName || reported.has(step)) return;
      reported.add(step);
      const conditions = ["Initialized", "ContainersReady", "Ready"].map((each) => ({ type: each, status: "True" }));
      void (metadata.deletionTimestamp ? this.#ask("DELETE", `${PODS}/${metadata.name}?gracePeriodSeconds=0`)
        : this.#ask("PATCH", `${PODS}/${metadata.name}/status`, { status: { phase: "Running", conditions } }));
    };
    // The API server ends a watch that falls behind. A new one begins with the present state.
    const watch = () => this.#open("GET", `${PODS}?watch=true`).on("error", () => {}).on("response", (response) => {
      readline.createInterface(response).on("line", react).on("error", () => {}).on("close", () => this.#agent && watch());
    }).end();
    watch();
  }

  /** @param {string} method @param {string} route @returns {import("node:http").ClientRequest} */
  #open(method, route) {
    return https.request({ host: "127.0.0.1", port: this.#port, method, path: route, agent: this.#agent, headers: {
      authorization: `Bearer ${this.#token}`, "content-type": `application/${method === "PATCH" ? "strategic-merge-patch+" : ""}json` } });
  }

  /** @param {string} method @param {string} route @param {object} [body] @returns {Promise<{ok: boolean, text: string}>} */
  #ask(method, route, body) {
    return new Promise((resolve) => {
      this.#open(method, route).on("error", (error) => resolve({ ok: false, text: error.message })).on("response", (response) => {
        let text = "";
        response.on("data", (chunk) => { text += chunk; }).on("close", () => resolve({ ok: Number(response.statusCode) < 300, text }));
      }).end(body && JSON.stringify(body));
    });
  }

  /** @param {string} method @param {string} route @param {object} [body] @returns {Promise<any>} */
  async #must(method, route, body) {
    const { ok, text } = await this.#ask(method, route, body);
    if (!ok) throw new Error(`${method} ${route}: ${text}`);
    return JSON.parse(text);
  }
}
