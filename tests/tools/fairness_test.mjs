// SPDX-License-Identifier: Apache-2.0
//
// The arithmetic of make validate CLAIM=knobs and make validate CLAIM=shares.
import assert from "node:assert/strict";
import test from "node:test";

import { costsLatency, median, variations } from "../../validation/knob_values.mjs";
import { ownerOf, sharesOf } from "../../validation/owners.mjs";

test("a free knob gets a quarter, four times and every other choice", () => {
  assert.deepEqual(variations({
    batch_max: { default: "300", unit: "count" },
    threads: { default: "1", unit: "count" },
    segment_size: { default: "8MiB", unit: "size" },
    append_wait: { default: "1ms", unit: "duration" },
    log_store: { default: "wal", unit: "boltdb|wal|other" },
    idle_max: { default: "0s", unit: "duration" },
    flags: { default: "", unit: "NAME=VALUE+..." },
  }), [
    "batch_max=75", "batch_max=1200", "threads=4", "segment_size=2097152", "segment_size=33554432",
    "append_wait=250us", "append_wait=4000us", "log_store=boltdb", "log_store=other",
  ]);
  assert.deepEqual(variations({ buffer: { default: "400", tmpfs_default: "4", unit: "count" } }, true), ["buffer=1", "buffer=16"]);
  assert.throws(() => variations({ wait: { default: "1h", unit: "duration" } }), /wait: the unit of 1h is not known/);
});

test("what the rules fix is not varied", () => {
  const count = { default: "100000", unit: "count" };
  assert.deepEqual(variations({
    snapshot_threshold: count, election_timeout: count, compose_appends: { default: "off", unit: "on|off" }, snapshot_trailing: count,
  }), ["snapshot_trailing=25000", "snapshot_trailing=400000"]);
});

test("a higher p50 or p99 is a cost", () => {
  assert.deepEqual([[1, 1], [1.2, 1], [1, 2]].map(([p50, p99]) => costsLatency({ p50, p99 })), [false, true, true]);
  assert.deepEqual([median([10, 1, 2]), median([1, 2])], [2, 1.5]);
});

test("the innermost frame of the library or of ours owns a sample", () => {
  for (const [stack, owner] of [
    ["main.(*node).Propose;github.com/hashicorp/raft.(*Raft).Apply;runtime.mallocgc", "library"],
    ["github.com/hashicorp/raft.(*Raft).runFSM;raftperf/wire.(*Server).Apply;runtime.mapaccess2", "ours"],
    ["runtime.gcBgMarkWorker;runtime.gcDrain", "runtime"],
    ["raftperf/wire.(*Server).send;syscall.write;tcp_sendmsg_[k]", "kernel"],
    ["org.apache.ratis.X.run;raftperf.ratis.Machine.applyTransaction;java.util.HashMap.get", "ours"],
    ["raftperf_raft_rs_server::driver::Driver::run;<raft::raft::Raft as core::fmt::Debug>::fmt", "library"],
    ["openraft::core::run;<raftperf_openraft_server::LogStore as openraft::RaftLogStorage>::append", "ours"],
    ["raft_log::raft_log::RaftLog::append;alloc::collections::btree::map::BTreeMap::insert", "ours"],
    ["[libraft.so.2.0.0]", "library"],
  ]) {
    assert.equal(ownerOf(stack.split(";")), owner, stack);
  }
  assert.deepEqual(sharesOf("main.a 1\nmain.a;write_[k] 2\n[libraft.so.2] 1\n"), { library: 0.25, ours: 0.25, runtime: 0, kernel: 0.5 });
});
