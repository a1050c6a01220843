// SPDX-License-Identifier: Apache-2.0
//
// Runs on three nodes of each server of ours that another tool builds: what the books say is what
// the cluster applied, with and without a leader that dies.
#include <algorithm>

#include "tests/e2e/fixture.h"

namespace raftperf::e2e {
namespace {

struct Served {
  const char* system;
  const char* program;
  Words storage = {};  ///< Options of a run with another log than the default.
};

std::ostream& operator<<(std::ostream& stream, const Served& served) {
  return stream << served.system;
}

class OurServer : public ToolTest, public ::testing::WithParamInterface<Served> {
 protected:
  static constexpr int kRaftOffset = 1000;  ///< system.toml: raft = client + 1000.

  void SetUp() override {
    if (!std::filesystem::exists(
            std::filesystem::path(RAFTPERF_PROGRAM).replace_filename(GetParam().program))) {
      GTEST_SKIP() << "not built; `make build SYSTEMS=" << GetParam().system << "` does it";
    }
  }

  [[nodiscard]] Words run_system(const Words& more) const {
    return Words{"run",         GetParam().system,
                 "--port-base", std::to_string(far_ports_.base()),
                 "--out",       out()} +
           more;
  }

 private:
  PortBlock far_ports_{kRaftOffset};
};

TEST_P(OurServer, ClosedLoopOfBothProfiles) {
  for (const char* profile : {"native", "uniform"}) {
    const Ended ended = run(run_system(
        {"--threads", "10", "--warmup", "300ms", "--measure", "1s", "--profile", profile}));
    const auto record = read_record();
    SCOPED_TRACE(ended.out + ended.err);
    expect_books_close(record);
    EXPECT_GT(record.books.ok, 0U);
    EXPECT_TRUE(record.floor.service_p50_ns);
    EXPECT_TRUE(record.floor.rate_max_per_s);
    expect_applied(record);
    EXPECT_EQ(record.cluster.leader_at_start, 0);
    std::filesystem::remove_all(out());
  }
}

TEST_P(OurServer, ReadsAndWritesAreBookedApart) {
  const Ended ended =
      run(run_system({"--reads", "50%", "--rate", "300", "--warmup", "0s", "--measure", "1s"}));
  SCOPED_TRACE(ended.out + ended.err);
  expect_reads_apart(read_record());
}

TEST_P(OurServer, OpenLoopOfBothProfiles) {
  for (const char* profile : {"native", "uniform"}) {
    const Ended ended = run(run_system(Words{"--mode", "open", "--rate", "500", "--warmup", "300ms",
                                             "--measure", "1s", "--profile", profile} +
                                       GetParam().storage));
    const auto record = read_record();
    SCOPED_TRACE(ended.out + ended.err);
    expect_books_close(record);
    EXPECT_EQ(record.books.scheduled, 500U);
    expect_applied(record);
    EXPECT_EQ(record.cluster.leader_at_start, 0);
    std::filesystem::remove_all(out());
  }
}

TEST_P(OurServer, LeaderThatDiesIsReplaced) {
  expect_leader_is_replaced(run_system({"--set", "election_timeout=500ms"}), 300);
}

TEST_P(OurServer, ARestartOfAllNodesLosesNothing) {
  const Ended ended = run(run_system({"--durability", "fsync", "--rate", "300", "--warmup", "0s",
                                      "--measure", "6s", "--timeout", "2s", "--set",
                                      "election_timeout=500ms", "--fault", "restart-all@1s"}));
  const auto record = read_record();
  SCOPED_TRACE(ended.out + ended.err);
  EXPECT_GT(record.cluster.term_at_end, record.cluster.term_at_start);
  EXPECT_GT(record.verification.acknowledged, 0U);
  EXPECT_GE(record.verification.applied.value_or(0), record.verification.acknowledged);
}

INSTANTIATE_TEST_SUITE_P(
    Of, OurServer,
    ::testing::Values(
        Served{"openraft", "raftperf-openraft-server", {"--durability", "page-cache"}},
        Served{"openraft-wire", "raftperf-openraft-server", {"--durability", "fsync"}},
        Served{"hashicorp-raft",
               "raftperf-hashicorp-raft-server",
               {"--durability", "fsync", "--set", "log_store=wal"}},
        Served{"etcd-raft", "raftperf-etcd-raft-server", {"--durability", "fsync"}}),
    [](const auto& served) {
      std::string name = served.param.system;
      std::replace(name.begin(), name.end(), '-', '_');
      return name;
    });

}  // namespace
}  // namespace raftperf::e2e
