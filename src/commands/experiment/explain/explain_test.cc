// SPDX-License-Identifier: Apache-2.0
#include "experiment/explain/explain.h"

#include <nlohmann/json.hpp>

#include "experiment/simulation_for_test.h"
#include "fault/emulated_network.h"
#include "report/explanation.h"
#include "report/printed.h"

namespace raftperf::experiment {
namespace {

class Explain : public ExperimentTest {
 protected:
  /// The latency as a function of the round trip, the sync time and the plan; all times are in ms.
  using Latency = std::function<double(double, double, const run::Plan&)>;

  void SetUp() override {
    options_.replace("rate", "1000");
    if (const auto able = fault::EmulatedNetwork::check(); !able) {
      GTEST_SKIP() << able.error();
    }
  }

  report::Explained explain(const Latency& latency, const std::string& system = "libraft",
                            const std::string& why_no_network = "") {
    measurer_.change = [&](const run::Plan& plan, run::SessionResult& result) {
      using Milliseconds = std::chrono::duration<double, std::milli>;
      const double rtt =
          plan.faults.round_trips ? Milliseconds(plan.faults.round_trips->at({0, 1})).count() : 0;
      result.record.response.quantiles.fill(
          std::llround(1e6 * latency(rtt, Milliseconds(plan.faults.sync_time).count(), plan)));
      result.record.sync_time = syncs_;
      if (runs_with_steal_-- > 0) {
        result.record.rig.reasons.push_back({.code = "steal"});
        *result.record.response.quantiles[0] += 5'000'000;
      }
    };
    auto [systems, statements] = run_explain({{system}, options_, why_no_network}, folder() / "out",
                                             context_, cluster::kNobody);
    return {.systems = systems,
            .statements = statements,
            .rate_per_s = 1000,
            .why_no_network = why_no_network};
  }

  static bool is_loaded(const run::Plan& plan) {
    return plan.load.schedule.rate.per_second() == 1000;
  }

  record::SyncTimeRecord syncs_{.measured_us = {}, .first_write = "waited"};
  int runs_with_steal_ = 0;  ///< This many runs at the start have CPU steal.
};

TEST_F(Explain, CountsWhatAWriteWaitsForOnOneClusterWithItsLeaderBesideTheClient) {
  const report::Explained explained = explain([](double rtt, double sync, const run::Plan& plan) {
    return 0.5 + (is_loaded(plan) ? 1.5 * rtt + 5.3 * sync : rtt + 2 * sync);
  });
  const report::Document document = explanation_document(explained);
  EXPECT_EQ(document.standfirst, "A write waits for 1 round trip and 2 syncs in libraft.");
  EXPECT_EQ(document.status, kDone);
  const auto json = explanation_json(explained)["systems"][0];
  EXPECT_NEAR(json["loaded"]["syncs"]["count"].get<double>(), 5.3, 1e-6);
  EXPECT_NEAR(json["parts_ms"]["network"].get<double>(), 0.6, 1e-6);
  EXPECT_NEAR(json["parts_ms"]["rest"].get<double>(), 0.5, 1e-6);
  EXPECT_NEAR(json["p50_ms"]["regions"].get<double>(), 50.8, 1e-6);
  EXPECT_EQ(measurer_.clusters, 1);
  EXPECT_EQ(measurer_.plans.front().leader_wanted, 0);
}

TEST_F(Explain, AsksForNode0AndTheUniformProfileEvenIfTheLeaderCannotBeMoved) {
  explain([](double rtt, double sync, auto&) { return rtt + sync; },
          write("mine.toml", "extends = 'libraft'\nleader.move = 'none'\n"));
  EXPECT_EQ(measurer_.plans.front().leader_wanted, 0);
  EXPECT_EQ(measurer_.plans.front().profile, "uniform");
}

TEST_F(Explain, AnIdleWriteDoesNotWaitForWhatThePreviousOneLeftToDo) {
  // After its response, each write keeps the log busy with one more sync.
  const report::Explained explained = explain([](double rtt, double sync, const run::Plan& plan) {
    const bool finds_log_busy = plan.load.mode == load::LoadMode::kClosed ||
                                1000 / plan.load.schedule.rate.per_second() < rtt + 2 * sync;
    return rtt + (finds_log_busy ? 2 : 1) * sync;
  });
  EXPECT_EQ(explained.systems.at(0).idle.syncs.whole(), 1);
  EXPECT_NEAR(explained.systems.at(0).loaded.syncs.count.value(), 2, 1e-6);
}

TEST_F(Explain, OperationsThatOverlapGiveNoIdleCount) {
  const report::Explained explained =
      explain([](double rtt, double sync, auto&) { return rtt + 12 * sync; });
  EXPECT_FALSE(explained.systems.at(0).idle.syncs.count);
  EXPECT_NE(printed(explanation_document(explained)).find("overlapped"), std::string::npos);
}

TEST_F(Explain, RepeatsRunsInWhichTheHypervisorTookTimeOrSaysThatItCouldNot) {
  const Latency latency = [](double rtt, double sync, auto&) { return rtt + 2 * sync; };
  runs_with_steal_ = 3;
  const analysis::Explanation repeated = explain(latency).systems.at(0);
  EXPECT_NEAR(repeated.zones_ms().value(), 2.4, 1e-6);
  EXPECT_FALSE(repeated.is_disturbed);

  runs_with_steal_ = 1000;
  EXPECT_NE(printed(explanation_document(explain(latency))).find("the hypervisor kept taking"),
            std::string::npos);
}

TEST_F(Explain, AFitThatDoesNotHoldSaysSoAndGivesNoNumber) {
  const report::Explained explained =
      explain([](double rtt, double sync, auto&) { return std::max(12.0, rtt + sync); });
  const report::Document document = explanation_document(explained);
  EXPECT_EQ(document.standfirst, "What a write waits for could not be counted.");
  EXPECT_EQ(document.status, kInvalid);
  EXPECT_NE(printed(document).find("does not grow"), std::string::npos);
  EXPECT_TRUE(explanation_json(explained)["systems"][0]["idle"]["syncs"]["count"].is_null());
}

TEST_F(Explain, TheHeadlineDoesNotPassOverAMissingCount) {
  const report::Document document = explanation_document(
      explain([](double rtt, double sync, auto&) { return rtt + std::max(12.0, sync); }));
  EXPECT_EQ(document.standfirst,
            "A write waits for 1 round trip and an unknown number of syncs in libraft.");
}

TEST_F(Explain, AMedianThatCannotBeDividedGetsAWholeBar) {
  report::Explained explained = explain([](double rtt, double sync, auto&) { return rtt + sync; });
  explained.systems.push_back(explained.systems.at(0));
  explained.systems.back().system = "other";
  explained.systems.back().loaded.syncs.count.reset();
  explained.systems.back().undelayed_ms = 2;
  EXPECT_NEAR(explained.systems.back().predicted_ms({}, {}).value(), 1.4, 1e-6);
  std::string captions;
  for (const report::Section& section : explanation_document(explained).sections) {
    for (const report::Block& block : section.blocks) {
      if (const auto* figures = std::get_if<report::Figures>(&block.content)) {
        captions += figures->front().caption;
      }
    }
  }
  EXPECT_NE(captions.find("The bar of other is not divided, because "), std::string::npos);
}

TEST_F(Explain, AServerThatDoesNotSyncIsWarnedOfUnlessItsSyncsMayHaveEscaped) {
  const Latency latency = [](double rtt, double, auto&) { return 100 + rtt; };
  syncs_.first_write = "not_synced";
  EXPECT_EQ(explanation_document(explain(latency)).standfirst,
            "A write waits for 1 round trip and 0 syncs in libraft. libraft can lose acknowledged "
            "writes at a power loss.");
  syncs_.has_unseen_syncs = true;
  EXPECT_EQ(explanation_document(explain(latency)).standfirst,
            "A write waits for 1 round trip and an unknown number of syncs in libraft.");
}

TEST_F(Explain, ATimerThatHidesTheDelayGivesNoCountAndNoAccusation) {
  const report::Document document = explanation_document(
      explain([](double rtt, double sync, auto&) { return rtt + std::max(25.0, sync); }));
  EXPECT_EQ(document.standfirst,
            "A write waits for 1 round trip and an unknown number of syncs in libraft.");
  EXPECT_NE(printed(document).find("hide"), std::string::npos);
}

TEST_F(Explain, TellsWhetherAWriteWaitsForTheLeadersOwnDisk) {
  for (const bool waits : {true, false}) {
    const auto explained = explain([waits](double rtt, double sync, const run::Plan& plan) {
      return rtt + sync + (waits && !plan.faults.schedule.empty() ? 20 : 0);
    });
    EXPECT_EQ(explained.systems.at(0).waits_for_leader_disk, waits);
  }
}

TEST_F(Explain, PredictsOtherDelaysAndOpensAsItWasStored) {
  report::Explained explained =
      explain([](double rtt, double sync, auto&) { return 0.8 + rtt + 1.5 * sync; });
  explained.rtt_ms = 70;
  explained.sync_ms = 6;
  const report::Document document = explanation_document(explained);
  EXPECT_TRUE(document.standfirst.ends_with(
      "With round trips of 70 ms and syncs of 6 ms, p50 at 1,000/s would be about 79.8 ms."))
      << document.standfirst;
  const std::vector<std::filesystem::path> file{
      write("explain.json", explanation_json(explained).dump())};
  EXPECT_EQ(explanation_json(report::stored_explanation(file).value().value()),
            explanation_json(explained));
}

TEST_F(Explain, NamesAKnobOnlyIfItsOtherValueLoweredTheMedian) {
  const std::string mine = write("mine.toml", "extends = 'libraft'\ndistant = { batch_max = 7 }\n");
  for (const double trips_with_knob : {1.0, 1.5}) {
    const std::string text = printed(explanation_document(explain(
        [=](double rtt, double sync, const run::Plan& plan) {
          return sync + rtt * (!is_loaded(plan)                         ? 1
                               : plan.start.knobs.contains("batch_max") ? trips_with_knob
                                                                        : 1.5);
        },
        mine)));
    EXPECT_EQ(text.find("--set batch_max=7 lowers p50 across regions from 46.0 to 31.0 ms") !=
                  std::string::npos,
              trips_with_knob == 1.0)
        << text;
  }
}

TEST_F(Explain, WithoutNamespacesCountsTheSyncsAndSaysWhatRoundTripsNeed) {
  const report::Document document = explanation_document(explain(
      [](double, double sync, auto&) { return 1 + sync; }, "libraft", "it needs namespaces"));
  EXPECT_EQ(document.standfirst, "A write waits for 1 sync in libraft.");
  EXPECT_EQ(document.status, kDone);
  EXPECT_NE(printed(document).find("round trips were not counted: it needs namespaces"),
            std::string::npos);
}

}  // namespace
}  // namespace raftperf::experiment
