// SPDX-License-Identifier: Apache-2.0
//
// Seeded searches of one system in the time that `bench` has, against its true limit.
#include <gtest/gtest.h>

#include "experiment/search/model_for_test.h"
#include "experiment/simulation_for_test.h"

namespace raftperf::experiment {
namespace {

struct KnownLimit {
  const char* name;
  Model model;
};

void PrintTo(const KnownLimit& known, std::ostream* out) { *out << known.name; }

/// Shares of the searches.
struct Accuracy {
  double covered = 0;   ///< The 90 % interval has the true limit.
  double usable = 0;    ///< The rate to plan with is 0.75 to 1.0 times that limit.
  double too_high = 0;  ///< It is above it.
};

class LimitAccuracy : public ExperimentTest, public ::testing::WithParamInterface<KnownLimit> {
 protected:
  Accuracy accuracy() {
    constexpr int kSearches = 200;
    Accuracy shares;
    for (std::uint64_t seed = 0; seed < kSearches; ++seed) {
      Model model = GetParam().model;
      const double scale = 0.8 + 0.4 * static_cast<double>(seed) / kSearches;
      model.throughput_per_s *= scale;
      model.queueing_per_s *= scale;
      double now_s = 7.0 * static_cast<double>(seed);
      ModelSystem system("x", model, now_s, seed);
      play(JointSearch({&system}, Series(context_, results_), seed).search(), {&system});
      const analysis::Capacity found = capacity_of(system.rows(), analysis::kDefaultTarget);
      const double truth = system.true_limit();
      const auto range = found.within_target.value_or(analysis::RateRange{});
      const double planned = found.held ? found.held->rate_per_s / truth : 0;
      // The ends of the interval have three digits.
      const bool is_covered = range.low_per_s <= 1.005 * truth && truth <= 1.005 * range.high_per_s;
      shares.covered += is_covered ? 1.0 / kSearches : 0;
      shares.usable += planned >= 0.75 && planned <= 1 ? 1.0 / kSearches : 0;
      shares.too_high += planned > 1 ? 1.0 / kSearches : 0;
    }
    fmt::print("{}: covered {:.3f}, usable {:.3f}, too high {:.3f}\n", GetParam().name,
               shares.covered, shares.usable, shares.too_high);
    return shares;
  }
};

TEST_P(LimitAccuracy, NineSearchesInTenAreRight) {
  const Accuracy found = accuracy();
  EXPECT_GE(found.covered, 0.9);
  EXPECT_GE(found.usable, 0.9);
}

INSTANTIATE_TEST_SUITE_P(
    Simulated, LimitAccuracy,
    ::testing::Values(
        KnownLimit{"Saturation", {.queueing_per_s = HUGE_VAL}},
        KnownLimit{"Queueing", {.deviation = 0.2}},
        KnownLimit{"DriftingMachine", {.deviation = 0.2, .bursts = 0.1, .drift = 0.15}},
        KnownLimit{"PeriodicStallsAlone", {.queueing_per_s = HUGE_VAL, .stall_period_s = 3}},
        KnownLimit{"RarePeriodicStalls", {.deviation = 0.2, .drift = 0.1, .stall_period_s = 10}},
        KnownLimit{"Snapshots",
                   {.throughput_per_s = 280'000,
                    .queueing_per_s = HUGE_VAL,
                    .deviation = 0.1,
                    .stall_entries = 100'000,
                    .stall_spread = 0.2,
                    .stalled_share = 0.0045}},
        KnownLimit{"HeavyTails", {.deviation = 0.1, .stall_gap_s = 2, .stall_spread = 1}}),
    [](const auto& each) { return each.param.name; });

/// A few of the longest stalls set the limit, and 90 s have too few of them for nine in ten.
using FewStallsAccuracy = LimitAccuracy;

TEST_P(FewStallsAccuracy, TheRateErrsOnTheSafeSide) {
  const Accuracy found = accuracy();
  EXPECT_GE(found.covered, 0.85);
  EXPECT_GE(found.usable, 0.75);
  EXPECT_LE(found.too_high, 0.1);
}

INSTANTIATE_TEST_SUITE_P(
    Simulated, FewStallsAccuracy,
    ::testing::Values(
        KnownLimit{
            "HeavyTailsAlone",
            {.queueing_per_s = HUGE_VAL, .deviation = 0.1, .stall_gap_s = 2, .stall_spread = 1}},
        KnownLimit{"RareHeavyTails", {.deviation = 0.1, .stall_gap_s = 10, .stall_spread = 1}}),
    [](const auto& each) { return each.param.name; });

}  // namespace
}  // namespace raftperf::experiment
