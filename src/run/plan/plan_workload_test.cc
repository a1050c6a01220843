// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include "plan/plan_for_test.h"

namespace raftperf::run::planning {
namespace {

load::WorkloadOptions workload(const std::string& system, const Words& words) {
  return plan(system, words)->load.workload;
}

TEST(PlanWorkload, DefaultKeysDependOnTheOperationAndTheValueSize) {
  EXPECT_EQ(workload("etcd", {}).keys, 1000U);
  EXPECT_EQ(workload("etcd", {"--value-size", "1MiB"}).keys, 16U);
  EXPECT_EQ(workload("libraft", {}).keys, 0U);
  EXPECT_EQ(workload("libraft", {"--key-distribution", "uniform"}).keys, 1000U);
}

TEST(PlanWorkload, KnowsTheMixesOfYcsb) {
  for (const auto& [mix, reads] : {std::pair("ycsb-a", 50U), {"ycsb-b", 95U}, {"ycsb-c", 100U}}) {
    const auto planned = workload("etcd", {"--workload", mix});
    EXPECT_EQ(planned.read_percent, reads);
    EXPECT_EQ(planned.distribution, load::KeyDistribution::kZipfian);
  }
}

TEST(PlanWorkload, RefusesBadValuesInOneLine) {
  const auto refuses = [](const std::string& system, const Words& words, const char* reason) {
    const std::string error = error_of(system, words);
    EXPECT_NE(error.find(reason), std::string::npos) << reason << " is not in: " << error;
    EXPECT_EQ(error.find('\n'), std::string::npos);
  };
  refuses("etcd", {"--keys", "0"}, "--keys");
  refuses("etcd", {"--keys", "100000001"}, "--keys");
  refuses("etcd", {"--key-size", "2"}, "--key-size");
  refuses("libraft", {"--key-size", "100"}, "--key-size");
  refuses("libraft", {"--profile", "uniform", "--keys", "5"}, "has no keys");
  refuses("aeron", {"--profile", "native", "--workload", "ycsb-a"},
          "--workload: aeron has no reads");
  refuses("libraft", {"--workload", "ycsb-c", "--check", "writes"}, "the load has no writes");
  refuses("etcd", {"--workload", "ycsb-a", "--reads", "10%"}, "omit one");
  refuses("etcd", {"--check", "linearizable", "--keys", "5"}, "omit --keys");
  refuses("etcd", {"--check", "linearizable", "--reads", "100%"}, "reads and writes");
  refuses("etcd", {"--check", "linearizable", "--client-hosts", "2"}, "one client process");
  refuses("etcd", {"--check", "linearizable"}, "install Go");
}

}  // namespace

}  // namespace raftperf::run::planning
