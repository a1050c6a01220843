// SPDX-License-Identifier: Apache-2.0
#include "report/run_conclusion.h"

#include <gtest/gtest.h>

namespace raftperf::report {
namespace {

TEST(RunConclusion, SaysWhenTheLeaderChanged) {
  const auto says = [](double warmup_s, double at_s, const std::string& when) {
    record::RunRecord run{.system = "libraft", .mode = "open"};
    run.window.warmup_s = warmup_s;
    run.findings.push_back({"leader_changed", 1, 0, "", ""});
    run.cluster.events.push_back({at_s, 1, "leader_changed", ""});
    const std::string headline = run_conclusion(run, analysis::kDefaultTarget, {}).headline;
    EXPECT_NE(headline.find(" The leader changed " + when + "."), std::string::npos) << headline;
  };
  says(2, 1.5, "at 1.5 s");
  says(2, -1.5, "during the warm-up");
  says(2, -2.5, "before the load began");
  says(0, -0.01, "before the load began");
}

TEST(RunConclusion, NamesTheKubernetesLoadInNodes) {
  record::RunRecord run{.system = "etcd", .mode = "open"};
  run.window.offered_per_s = 104;
  run.workload.emplace().kubernetes = {500, 0.208, ""};
  for (const auto& [status, words] : {std::pair(LoadStatus::kCarried, "etcd sustained"),
                                      {LoadStatus::kOverloaded, "etcd did not sustain"}}) {
    run.load.status = status;
    const std::string headline = run_conclusion(run, analysis::kDefaultTarget, {}).headline;
    EXPECT_TRUE(headline.starts_with(words + std::string(" the load of 500 Kubernetes nodes")))
        << headline;
  }
}

}  // namespace
}  // namespace raftperf::report
