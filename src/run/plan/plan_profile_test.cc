// SPDX-License-Identifier: Apache-2.0
#include "plan/plan_profile.h"

#include <gtest/gtest.h>

#include <array>

#include "plan/plan_for_test.h"

namespace raftperf::run::planning {
namespace {

/// The profile of a cluster that is started for the run, by a command with this default.
std::string chosen(const std::string& system, const Words& words,
                   const std::string& usual = "native") {
  Options options;
  options.replace("profile", usual);
  for (std::size_t i = 0; i + 1 < words.size(); i += 2) {
    EXPECT_TRUE(options.give(words[i].substr(2), words[i + 1]).ok()) << words[i];
  }
  return choose_profile(options, cluster::find_system(kHere.root, system).value());
}

constexpr std::array kLibraries{"aeron",   "braft",    "dragonboat", "etcd-raft", "hashicorp-raft",
                                "libraft", "openraft", "raft-rs",    "ratis",     "sofajraft"};

TEST(PlanProfile, AComparisonWithValuesAndReadsUsesTheStoreOfEveryLibrary) {
  for (const char* library : kLibraries) {
    EXPECT_EQ(chosen(library, {"--value-size", "4KiB", "--reads", "30%"}, "uniform"), "kv")
        << library;
    EXPECT_EQ(chosen(library, {"--value-size", "4KiB"}, "uniform"), "uniform") << library;
    EXPECT_EQ(chosen(library, {}), "native") << library;
  }
}

TEST(PlanProfile, TheDefaultStaysWhereItCanServeTheWorkload) {
  EXPECT_EQ(chosen("raft-rs", {"--reads", "30%", "--keys", "10"}), "native");
  EXPECT_EQ(chosen("raft-rs", {"--check", "linearizable"}), "native");
  EXPECT_EQ(chosen("raft-rs", {"--state-size", "1MiB"}), "native");
  EXPECT_EQ(chosen("raft-rs", {"--reads", "0%"}, "uniform"), "uniform");
  EXPECT_EQ(chosen("openraft", {"--workload", "ycsb-a"}), "native");
  EXPECT_EQ(chosen("aeron", {"--value-size", "1KiB"}), "native");
  EXPECT_EQ(chosen("etcd", {"--workload", "ycsb-a"}, "uniform"), "uniform");
}

TEST(PlanProfile, TheStoreServesWhatTheDefaultCannot) {
  EXPECT_EQ(chosen("raft-rs", {"--value-size", "4KiB"}), "kv");
  EXPECT_EQ(chosen("dragonboat", {"--workload", "ycsb-b"}), "kv");
  EXPECT_EQ(chosen("aeron", {"--state-size", "64MiB"}), "kv");
  EXPECT_EQ(chosen("aeron", {"--check", "linearizable"}), "kv");
  EXPECT_EQ(chosen("libraft", {"--check", "writes", "--reads", "30%"}), "kv");
}

TEST(PlanProfile, TheUsersChoiceStays) {
  EXPECT_EQ(chosen("dragonboat", {"--profile", "native", "--workload", "ycsb-b"}), "native");
}

TEST(PlanProfile, ARunningClusterKeepsItsOwnProtocol) {
  EXPECT_EQ(chosen("braft", {"--reads", "30%", "--nodes", "127.0.0.1:1"}, "uniform"), "native");
}

TEST(PlanProfile, ASlowStateMachineChoosesAProtocolThatCanDelayIt) {
  EXPECT_EQ(chosen("braft", {"--fault", "slow-apply-leader:1ms@1s"}), "uniform");
  EXPECT_EQ(chosen("openraft", {"--fault", "slow-apply-leader:1ms@1s"}), "native");
}

TEST(PlanProfile, AFaultChecksEveryPutOfAMixedLoad) {
  const auto planned = plan_words("libraft",
                                  {"--nodes", "127.0.0.1:9100,127.0.0.1:9101", "--workload",
                                   "ycsb-a", "--fault", "transfer-leader@1s"},
                                  kHere);
  ASSERT_TRUE(planned.ok()) << planned.error();
  EXPECT_EQ(planned->load.check, HistoryCheck::kWrites);
  EXPECT_FALSE(planned->load.has_key_per_write());
  EXPECT_EQ(planned->load.workload.read_percent, 50U);
}

}  // namespace
}  // namespace raftperf::run::planning
