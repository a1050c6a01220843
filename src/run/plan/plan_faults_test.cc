// SPDX-License-Identifier: Apache-2.0
#include "plan/plan_faults.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "plan/plan_for_test.h"

namespace raftperf::run {
namespace {

using namespace planning;

TEST(PlanSession, ReadsAFaultInFull) {
  for (const char* text : {"kill-leader", "kill-leader@", "kill@5s", "stop-leader@5s"}) {
    EXPECT_TRUE(
        error_of("libraft", {"--fault", text}).starts_with(fmt::format("--fault '{}'", text)));
  }
  EXPECT_NE(error_of("libraft", {"--fault", "kill-laeder@5s"}).find("did you mean 'kill-leader'?"),
            std::string::npos);
  EXPECT_EQ(
      error_of("libraft", {"--fault", "stop-leader@5s+500ms"}),
      "--fault: the nodes of --nodes cannot be stopped: raftperf has not started them on this "
      "machine");
}

TEST(PlanSession, TakesATransferAndAProgramForAnyCluster) {
  EXPECT_EQ(error_of("libraft", {"--fault", "exec:/bin/sh@1s"}), "");
  EXPECT_EQ(error_of("static-http", {"--fault", "exec:sh@1s+1s"}), "") << "it has no leader";
  const auto transfer_on = [](const std::string& system) {
    return plan_words(system,
                      {"--nodes", "127.0.0.1:9100,127.0.0.1:9101", "--fault", "transfer-leader@1s"},
                      kHere);
  };
  EXPECT_TRUE(transfer_on("etcd").ok());
  EXPECT_EQ(transfer_on("consul").error(),
            "--fault transfer-leader@1s: the description of consul has no way to transfer the "
            "leadership");
}

TEST(PlanSession, RefusesAProgramThatCannotRun) {
  for (const auto& [program, problem] :
       {std::pair("./README.md", "not an executable file"), std::pair("README.md", "write ./NAME"),
        std::pair("kubectl delete pod", "there is no shell")}) {
    const std::string error = error_of("libraft", {"--fault", fmt::format("exec:{}@1s", program)});
    EXPECT_NE(error.find(problem), std::string::npos) << error;
  }
}

}  // namespace

}  // namespace raftperf::run
