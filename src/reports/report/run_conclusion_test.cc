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

record::RunRecord with_fault() {
  record::RunRecord run{.system = "etcd", .mode = "open"};
  run.options = {{"fault", "stop-follower@1s+3s", "flag"}};
  run.window = {.measure_s = 6, .offered_per_s = 100};
  run.rig.status = RigStatus::kValid;
  run.load.status = LoadStatus::kFaulted;
  run.response.quantiles.fill(2'000'000);
  run.undisturbed = run.response;
  run.response.max = 3'800'000'000;
  run.faults = {{.fault = "stop-follower@1s+3s", .at_s = 1, .confirmed = true}};
  return run;
}

TEST(RunConclusion, AFaultLeadsWithItsOutageOrElseItsWorstLatency) {
  record::RunRecord run = with_fault();
  const auto says = [&run](const std::string& cost) {
    EXPECT_EQ(run_conclusion(run, analysis::kDefaultTarget).headline,
              "etcd at 100/s with stop-follower@1s+3s: " + cost +
                  ", and 0.00 % failed. The measurement is VALID.");
  };
  says("no outage, a worst latency of 3.8 s");
  run.window.outage = {.at_s = 4, .length_s = 0.5};
  says("only an unrelated outage of 0.50 s at 4.0 s");
  run.faults.front().outage_s = 4.61;
  says("an outage of 4.61 s");
  run.faults.front().outage_open = true;
  says("an outage of at least 4.61 s");
}

TEST(RunConclusion, AFaultThatMissesTheTargetNamesFigureLimitAndStall) {
  record::RunRecord run = with_fault();
  run.watch_lag.quantiles.fill(2'800'000'000);
  run.watch.emplace().stalls = {{.at_s = 1, .length_s = 3, .during = "fault"}};
  analysis::Target target;
  target.p99_of_max_ns[record::kWatchPart] = 500'000'000;
  const conclude::Conclusion conclusion = run_conclusion(run, target);
  EXPECT_EQ(conclusion.status, kSlow);
  EXPECT_NE(conclusion.headline.find("it misses the target: watch p99 is 2.8 s (limit 500 ms), "
                                     "because watch events stall for 3.0 s at 1.0 s"),
            std::string::npos)
      << conclusion.headline;
}

TEST(RunConclusion, ATargetThatWasMetBeforeAFaultDoesNotHideAMissingRecovery) {
  record::RunRecord run = with_fault();
  const auto says = [&run](const std::string& end) {
    const std::string headline = run_conclusion(run, {.p99_max_ns = 100'000'000}).headline;
    EXPECT_TRUE(headline.ends_with(end + ". The measurement is VALID.")) << headline;
  };
  says("100 ms, but no recovery was seen");
  run.faults.front().recovery_s = 2;
  says("100 ms");
  run.faults.front().outage_open = true;
  says("100 ms, but no recovery was seen");
}

TEST(RunConclusion, AFaultThatDidNotHappenSaysWhy) {
  record::RunRecord run = with_fault();
  run.rig = {RigStatus::kInvalid, {{.code = "fault_missed", .measured = 1}}};
  run.cluster.events = {{.detail = "the planned fault did not happen: unhealthy cluster"}};
  EXPECT_TRUE(run_conclusion(run, analysis::kDefaultTarget)
                  .headline.ends_with("the planned fault did not happen: unhealthy cluster."));
}

}  // namespace
}  // namespace raftperf::report
