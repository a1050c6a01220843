// SPDX-License-Identifier: Apache-2.0
#include "host/process.h"
#include "tests/e2e/fixture.h"

namespace raftperf::e2e {
namespace {

/// Whether a follower that is restarted under load needs a snapshot.
class CatchUp : public LibraftTest {
 protected:
  record::ReturnRecord return_with(const std::string& retained) {
    const Ended ended = run(run_libraft(
        {"--rate", "500", "--warmup", "1s", "--measure", "7s", "--durability", "memory", "--set",
         "snapshot_threshold=50,snapshot_trailing=" + retained, "--fault", "kill-follower@1s+3s"}));
    said_ = ended.out + ended.err;
    return read_record().faults.at(1).returned.value_or(record::ReturnRecord{});
  }

  std::string said_;
};

TEST_F(CatchUp, AFollowerAwayForLongerThanTheRetainedLogNeedsASnapshot) {
  const record::ReturnRecord returned = return_with("50");
  EXPECT_GE(returned.snapshots, 1U) << said_;
  EXPECT_NE(said_.find(" installed"), std::string::npos) << said_;
}

// It restores a snapshot of its own when it starts, which must not count.
TEST_F(CatchUp, AFollowerWithinTheRetainedLogNeedsNone) {
  const record::ReturnRecord returned = return_with("100000");
  EXPECT_EQ(returned.snapshots, 0U) << said_;
  EXPECT_NE(said_.find("snapshot: not needed"), std::string::npos) << said_;
}

using EtcdCatchUp = ToolTest;

TEST_F(EtcdCatchUp, ItsMetricsShowTheSnapshot) {
  if (!cluster::find_program("etcd")) {
    GTEST_SKIP() << "needs etcd";
  }
  const Ended ended = run({"run",          "etcd",
                           "--port-base",  port(),
                           "--out",        out(),
                           "--rate",       "2000",
                           "--burst",      "50",
                           "--warmup",     "0",
                           "--measure",    "8s",
                           "--durability", "memory",
                           "--set",        "snapshot_count=500",
                           "--fault",      "kill-follower@0+5s"});
  const auto record = read_record();
  // Writes count by completion: a backlog that is committed after the follower's return does not
  // count.
  double committed_while_away = -2000 * record.faults.at(0).at_s;
  for (const TimelineRow& row : measured(read_timeline(out() / "timeline.csv"))) {
    if (static_cast<double>(row.number("second") + 1) <= record.faults.at(1).at_s) {
      committed_while_away += static_cast<double>(row.number("ok_by_completion"));
    }
  }
  // etcd retains 5,000 entries before its latest snapshot.
  if (committed_while_away < 6500) {
    GTEST_SKIP() << "this machine is too slow to outrun etcd's retained log";
  }
  EXPECT_GE(record.faults[1].returned.value_or(record::ReturnRecord{}).snapshots, 1U) << ended.out;
}

}  // namespace
}  // namespace raftperf::e2e
