// SPDX-License-Identifier: Apache-2.0
//
// What admission leaves out of our servers: the second profile, logs other than the default, and
// the check that a fault brings.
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

TEST_P(OurServer, UniformProfileOnAnotherLog) {
  const Ended ended = run(run_system(
      Words{"--threads", "10", "--warmup", "300ms", "--measure", "1s", "--profile", "uniform"} +
      GetParam().storage));
  const auto record = read_record();
  SCOPED_TRACE(ended.out + ended.err);
  expect_books_close(record);
  EXPECT_GT(record.books.ok, 0U);
  EXPECT_TRUE(record.floor.service_p50_ns);
  EXPECT_TRUE(record.floor.rate_max_per_s);
  expect_applied(record);
  EXPECT_EQ(record.cluster.leader_at_start, 0);
  EXPECT_EQ(record.driver, "wire");
  EXPECT_EQ(record.cluster.snapshot_entries, 100'000U);
}

TEST_P(OurServer, DefaultProfileHasEveryWriteCheckedAtAFault) {
  const Ended ended = run(run_system({"--rate", "300", "--warmup", "0", "--measure", "3s", "--set",
                                      "election_timeout=300ms", "--fault", "kill-leader@500ms"}));
  const auto record = read_record();
  EXPECT_EQ(record.profile, "native");
  EXPECT_EQ(record.safety.status, SafetyStatus::kOk) << ended.out << ended.err;
  EXPECT_EQ(record.verification.checked_writes, record.verification.acknowledged);
}

INSTANTIATE_TEST_SUITE_P(Of, OurServer,
                         ::testing::Values(Served{"openraft",
                                                  "raftperf-openraft-server",
                                                  {"--durability", "page-cache"}},
                                           Served{"hashicorp-raft",
                                                  "raftperf-hashicorp-raft-server",
                                                  {"--durability", "fsync", "--set",
                                                   "log_store=boltdb"}}),
                         [](const auto& served) {
                           std::string name = served.param.system;
                           std::replace(name.begin(), name.end(), '-', '_');
                           return name;
                         });

}  // namespace
}  // namespace raftperf::e2e
