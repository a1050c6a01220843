// SPDX-License-Identifier: Apache-2.0
//
// Whose CPU time the samples of a profile are.

/** @typedef {"library" | "ours" | "runtime" | "kernel"} Owner */

// Of a Rust method, "<Type as Trait>::method", the type decides. In Go, `main` is our server.
const OURS = /^(<|non-virtual thunk to )?(raftperf[_./:]|main\.)/;
/** The libraries under test, and those that they bring. */
const LIBRARY = new RegExp([
  "^(github\\.com|go\\.etcd\\.io|google\\.golang\\.org|go\\.uber\\.org)/",
  "^(io\\.aeron|org\\.agrona|org\\.apache|org\\.rocksdb|com\\.alipay|com\\.lmax|com\\.google|com\\.codahale|io\\.netty)\\.",
  "^(rocksdb|braft|brpc|butil|bthread|bvar|google)::|librocksdbjni|libraft\\.so|^raft_[a-z_]+$",
  "^<?(openraft\\w*|raft|protobuf)::",
].join("|"));
/** The log that our kit gives the Rust libraries. */
const OUR_LOG = /^<?(raft_log|chunked_wal|codeq|postcard|hyper)::/;

/**
 * The innermost frame of the library or of ours owns a sample, with the calls that it makes into the runtime. So the
 * runtime keeps only what neither asked for, such as garbage collection and compilation, or what a stack does not show.
 * @param {string[]} frames The outermost first. @returns {Owner}
 */
export function ownerOf(frames) {
  if (frames.at(-1)?.endsWith("_[k]")) return "kernel";
  for (const frame of [...frames].reverse()) {
    if (OURS.test(frame) || OUR_LOG.test(frame)) return "ours";
    if (LIBRARY.test(frame)) return "library";
  }
  return "runtime";
}

/** @param {string} folded Folded stacks. @returns {Record<Owner, number>} Shares that add up to 1. */
export function sharesOf(folded) {
  const shares = { library: 0, ours: 0, runtime: 0, kernel: 0 };
  const stacks = [...folded.matchAll(/^(.+) (\d+)$/gm)];
  const total = stacks.reduce((sum, [, , samples]) => sum + Number(samples), 0);
  for (const [, stack, samples] of stacks) {
    shares[ownerOf(stack.split(";"))] += Number(samples) / total;
  }
  return shares;
}
