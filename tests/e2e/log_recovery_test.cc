// SPDX-License-Identifier: Apache-2.0
//
// The logs that raftperf supplies to libraries without one, after a crash.
#include <algorithm>

#include "host/volatile_disk.h"
#include "tests/e2e/fixture.h"

namespace raftperf::e2e {
namespace {

class LogRecovery : public ToolTest {
 protected:
  /// Node 1 is killed between the write of an entry and its sync, and acknowledges the entry after
  /// its restart. It then loses power, and forms a majority with node 2, which never had the entry.
  void expect_recovered_entry_to_survive(const std::string& system, const std::string& more) {
    if (!std::filesystem::exists(std::filesystem::path(RAFTPERF_PROGRAM)
                                     .replace_filename("raftperf-" + system + "-server"))) {
      GTEST_SKIP() << system << " is not built; make build SYSTEMS=" << system;
    }
    if (const auto possible = cluster::VolatileDisk::check(); !possible) {
      GTEST_SKIP() << possible.error();
    }
    const std::string faults =
        "kill-node:2@0s+3500ms,kill-before-sync-node:1@1s,kill-node:0@3300ms+6s,"
        "power-loss-node:1@3400ms+0ms" +
        more;
    const Ended ended = run({"run",         system,  "--profile", "uniform", "--check",  "writes",
                             "--leader",    "node0", "--rate",    "0.5",     "--warmup", "0",
                             "--measure",   "12s",   "--timeout", "5s",      "--fault",  faults,
                             "--port-base", port(),  "--out",     out()});
    const record::RunRecord record = read_record();
    EXPECT_EQ(record.verification.status, VerificationStatus::kPassed) << ended.out << ended.err;
    if (!std::ranges::all_of(record.faults, &record::FaultRecord::confirmed)) {
      GTEST_SKIP() << "the machine was too slow for the sequence of faults";
    }
  }
};

TEST_F(LogRecovery, RaftRsKeepsAnEntryThatItAcknowledgedAfterARestart) {
  expect_recovered_entry_to_survive("raft-rs", "");
}

// The slow disk delays the sync of the next commit index, which would also store the entry.
TEST_F(LogRecovery, EtcdRaftKeepsAnEntryThatItAcknowledgedAfterARestart) {
  expect_recovered_entry_to_survive("etcd-raft", ",slow-disk-follower:2s@1500ms+2s");
}

}  // namespace
}  // namespace raftperf::e2e
