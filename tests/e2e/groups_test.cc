// SPDX-License-Identifier: Apache-2.0
//
// Many Raft groups: on each library, and on a user's server with planted defects.
#include <fmt/format.h>

#include <fstream>

#include "drivers/http/http_client.h"
#include "drivers/http/metrics_probe.h"
#include "host/process.h"
#include "tests/e2e/library_test_base.h"

namespace raftperf::e2e {
namespace {

class OwnGroups : public ToolTest {
 protected:
  Ended run_with(const std::string& defect, const Words& options) {
    std::ofstream(here() / "sharded.toml") << fmt::format(
        R"(executable = "/bin/sh"
protocol = "wire"
ports.client = 9300
start.command = ["{{executable}}", "-c", 'ulimit -n 300; exec "$@"', "sh", '{}', '{}', "{}", "{{address.client}}", "{{run_token}}"]
durability.default = "memory"
durability.memory.data_dir = "tmpfs"
profiles.uniform.operation = "append"
knobs.election_timeout = {{ flag = "--ignored", default = "200ms", unit = "duration" }}
[groups]
)",
        cluster::find_program("node").value(),
        std::filesystem::absolute("tests/e2e/groups_server.mjs").string(), defect);
    return run(Words{"run", "./sharded.toml", "--cluster-size", "1", "--port-base", port(), "--out",
                     out(), "--rate", "200", "--warmup", "0", "--measure", "1s"} +
               options);
  }
};

TEST_F(OwnGroups, EveryWriteOfSixteenActiveGroupsIsChecked) {
  const Ended ended = run_with("none", {"--groups", "100", "--active-groups", "16"});
  SCOPED_TRACE(ended.out + ended.err);
  const auto record = read_record();
  EXPECT_EQ(record.safety.status, SafetyStatus::kOk);
  EXPECT_TRUE(has(record.verification.detail, "as they were sent"));
  EXPECT_GT(record.verification.checked_writes, 16U);
  EXPECT_EQ(record.groups.value().leaders, std::vector<std::uint64_t>{100});
  EXPECT_GT(record.groups.value().descriptors, 3);
  EXPECT_TRUE(has(ended.out, "Each node ran 100 groups, and one node led all 16 active ones."));
}

TEST_F(OwnGroups, AWriteThatOneOfSixteenGroupsLostIsFound) {
  const Ended ended = run_with("loses", {"--active-groups", "16"});
  EXPECT_EQ(read_record().safety.status, SafetyStatus::kViolated) << ended.out << ended.err;
  EXPECT_EQ(read_record().verification.missing, 1U);
}

TEST_F(OwnGroups, OneGroupOfAHundredThatNeverElectsIsAFailure) {
  const Ended ended = run_with("never-elects", {"--groups", "100", "--patience", "6s"});
  SCOPED_TRACE(ended.out + ended.err);
  const auto record = read_record();
  EXPECT_EQ(record.failures.at(0).code, "groups_leaderless");
  EXPECT_TRUE(record.failures[0].detail.starts_with("1 of 100 groups had no leader"));
  EXPECT_TRUE(record.failures[0].detail.ends_with("(group 57)"));
  EXPECT_EQ(record.groups.value().started, 25U);
  EXPECT_EQ(ended.status, 4);
}

TEST_F(OwnGroups, ACountThatDoesNotFitEndsWithTheLargestThatDid) {
  const Ended ended = run_with("descriptors", {"--groups", "1000"});
  EXPECT_EQ(ended.status, 3);
  EXPECT_TRUE(has(ended.err,
                  "1,000 groups of sharded do not fit, for lack of file descriptors (ulimit -n); "
                  "the largest count that did was 2"))
      << ended.err;
  EXPECT_FALSE(net::connect_to({"127.0.0.1", ports().base()}, 1s).ok());
}

using LibraryGroups = LibraryTest;

TEST_P(LibraryGroups, KeepEveryPutThroughSnapshotsAndAMassFailover) {
  const Ended ended = start({"run",
                             GetParam(),
                             "--groups",
                             "9",
                             "--active-groups",
                             "3",
                             "--reads",
                             "30%",
                             "--keys",
                             "100",
                             "--set",
                             "snapshot_threshold=100",
                             "--rate",
                             "200",
                             "--warmup",
                             "1s",
                             "--measure",
                             "12s",
                             "--fault",
                             "kill-leader@1s+6s",
                             "--out",
                             out()},
                            {.environment = {{"JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1"}}})
                          .wait(2 * kLong);
  SCOPED_TRACE(ended.out + ended.err);
  const auto record = read_record();
  EXPECT_EQ(record.safety.status, SafetyStatus::kOk);
  EXPECT_GT(record.verification.checked_writes, 0U);
  EXPECT_EQ(record.counts.misses, 0U);
  const record::GroupsRecord& groups = record.groups.value();
  EXPECT_EQ(groups.without_leader, 0U);
  EXPECT_GE(groups.failovers.at(0).groups, 3U);
  EXPECT_TRUE(groups.failovers[0].all_s);
}

INSTANTIATE_TEST_SUITE_P(Of, LibraryGroups,
                         ::testing::Values("braft", "dragonboat", "hashicorp-raft", "ratis",
                                           "sofajraft"),
                         name_of_system);

using WitnessedGroups = LibraryTest;

TEST_P(WitnessedGroups, AreThoseOfTheLibrarysOwnStatusPage) {
  Process tool =
      start({"run", GetParam(), "--groups", "50", "--active-groups", "8", "--rate", "100",
             "--warmup", "0", "--measure", "5m", "--port-base", port(), "--out", out()});
  std::vector<std::uint64_t> leaders;
  finish_after_seconds(tool, 1, [&](const TimelineRow& /*second*/) {
    for (auto node = static_cast<std::uint16_t>(leaders.size()); node < 3; ++node) {
      drivers::HttpClient client({"127.0.0.1", static_cast<std::uint16_t>(ports().base() + node)},
                                 {});
      const std::string page = drivers::scrape(client, "/raft_stat?console=1", 10s).value();
      const auto count = [&page](const std::string& part) {
        std::uint64_t found = 0;
        for (std::size_t at = page.find(part); at != std::string::npos;
             at = page.find(part, at + 1)) {
          ++found;
        }
        return found;
      };
      EXPECT_EQ(count("[raftperf"), 50U);
      leaders.push_back(count("state: LEADER"));
    }
    return true;
  });
  EXPECT_EQ(read_record().groups.value().leaders, leaders);
}

INSTANTIATE_TEST_SUITE_P(Of, WitnessedGroups, ::testing::Values("braft"), name_of_system);

}  // namespace
}  // namespace raftperf::e2e
