// SPDX-License-Identifier: Apache-2.0
//
// Seeded joint searches of two systems on a noisy machine, against their true limits.
#include "experiment/search/joint_search.h"

#include <gtest/gtest.h>

#include "analysis/comparison.h"
#include "analysis/findings.h"
#include "experiment/search/model_for_test.h"
#include "experiment/simulation_for_test.h"

namespace raftperf::experiment {
namespace {

constexpr int kDuels = 200;

/// Shares of the joint searches, or of their systems.
struct Outcomes {
  double covered = 0;
  double ordered_correctly = 0;
  double ordered_wrongly = 0;
  double confirmed_over_truth = 0;  ///< The median.
};

class Duels : public ExperimentTest {
 protected:
  void steady_run_started(const std::string& system, const TrialRequest& /*run*/,
                          load::Duration /*left*/) override {
    order_ += system;
  }

  /// `b` is `factor` times as fast as `a`.
  Outcomes duels(double factor, double stall_period_s, int count = kDuels) {
    Outcomes outcomes;
    std::vector<double> confirmed;
    for (int duel = 0; duel < count; ++duel) {
      const auto seed = static_cast<std::uint64_t>(duel);
      std::vector<analysis::SweepRow> rows;
      const auto model = [&](double speed) {
        return Model{.throughput_per_s = 40'000 * speed,
                     .queueing_per_s = 10'000 * speed,
                     .deviation = 0.2,
                     .bursts = 0.1,
                     .drift = 0.1,
                     .stall_period_s = stall_period_s,
                     .within_s = within_s_,
                     .change = [&rows](analysis::SweepRow& row) { rows.push_back(row); }};
      };
      double now_s = 7.0 * duel;
      ModelSystem a("a", model(1), now_s, 2 * seed);
      ModelSystem b("b", model(factor), now_s, 2 * seed + 1);
      play(JointSearch({&a, &b}, Series(context_, results_), seed).bench(), {&a, &b});
      const analysis::Answer answer = analysis::answer(rows);
      for (const analysis::SystemAnswer& system : answer.systems) {
        const double truth = (system.label == "a" ? a : b).true_limit();
        const auto range = system.capacity->within_target.value_or(analysis::RateRange{});
        outcomes.covered += range.low_per_s <= truth && truth <= range.high_per_s ? 0.5 / count : 0;
        confirmed.push_back(system.capacity->held ? system.capacity->held->rate_per_s / truth : 0);
      }
      if (const analysis::SystemAnswer& first = answer.systems.at(0); first.rank) {
        (first.label == "b" && factor > 1 ? outcomes.ordered_correctly
                                          : outcomes.ordered_wrongly) += 1.0 / count;
      }
    }
    outcomes.confirmed_over_truth = analysis::median(confirmed);
    fmt::print("covered {:.3f}, ordered rightly {:.3f}, wrongly {:.3f}, confirmed {:.2f}\n",
               outcomes.covered, outcomes.ordered_correctly, outcomes.ordered_wrongly,
               outcomes.confirmed_over_truth);
    return outcomes;
  }

  std::string order_;
  double within_s_ = 165;  ///< What a comparison leaves after a warm-up.
};

TEST_F(Duels, TheSystemsAlternate) {
  duels(1, 0, 1);
  ASSERT_GE(order_.size(), 20U);
  EXPECT_EQ(order_.find("aaaa"), std::string::npos) << order_;
  EXPECT_EQ(order_.find("bbbb"), std::string::npos) << order_;
}

/// The parameter is the period of the stalls; 0 for none.
class NoisyComparisons : public Duels, public ::testing::WithParamInterface<int> {
#if defined(__has_feature)
#if __has_feature(address_sanitizer)
  void SetUp() override {
    GTEST_SKIP() << "minutes of seeded statistics, which the plain build checks";
  }
#endif
#endif
};

TEST_P(NoisyComparisons, OfEqualSystems) {
  const Outcomes found = duels(1, GetParam());
  EXPECT_GE(found.covered, 0.85);
  EXPECT_LE(found.ordered_wrongly, 0.1);
  EXPECT_GE(found.confirmed_over_truth, 0.8);
}

TEST_P(NoisyComparisons, OfSystemsThirtyPercentApart) {
  const Outcomes by_default = duels(1.3, GetParam());
  EXPECT_GE(by_default.covered, 0.85);
  EXPECT_LE(by_default.ordered_wrongly, (1 - analysis::kConfidence) / 2);
  EXPECT_GE(by_default.confirmed_over_truth, 0.8);
  within_s_ = 224;  // `--within 4m`
  const Outcomes found = duels(1.3, GetParam());
  EXPECT_GE(found.covered, 0.85);
  if (GetParam() <= 1) {
    EXPECT_GE(std::round(found.ordered_correctly * kDuels), 0.9 * kDuels);
  }
  EXPECT_LE(found.ordered_wrongly, (1 - analysis::kConfidence) / 2);
}

INSTANTIATE_TEST_SUITE_P(StallPeriod, NoisyComparisons, ::testing::Values(0, 1, 10),
                         ::testing::PrintToStringParamName());

}  // namespace
}  // namespace raftperf::experiment
