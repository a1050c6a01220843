// SPDX-License-Identifier: Apache-2.0
#include "analysis/value_comparison.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cmath>
#include <nlohmann/json.hpp>
#include <random>
#include <utility>

#include "analysis/margin.h"
#include "analysis/rows_for_test.h"

namespace raftperf::analysis {
namespace {

using Speeds = std::map<std::string, double>;  // The speed of each variant.
using Sweep = std::vector<SweepRow>;

constexpr int kSeeds = 400;

SweepRow closed_row(const std::string& variant, std::uint64_t repeat, double per_s) {
  SweepRow row{{.system = "x", .variant = variant}};
  row.mode = "closed";
  row.outstanding = 10;
  row.repeat = repeat;
  row.scheduled = row.ok = 1000;
  row.achieved_per_s = per_s;
  row.p50_ns = std::llround(1e10 / per_s);
  row.p99_ns = 3 * *row.p50_ns;
  return row;
}

/// The machine's speed changes by some 30 % from repeat to repeat, and by 4 % from run to run.
Sweep noisy_sweep(const Speeds& speeds, int seed, bool is_open = false) {
  std::mt19937_64 random(static_cast<std::uint64_t>(seed));
  const auto factor = [&random](double deviation) {
    double sum = -6;
    for (int i = 0; i < 12; ++i) {
      sum += static_cast<double>(random() % 1000) / 1000;
    }
    return std::exp(deviation * sum);
  };
  Sweep rows;
  for (std::uint64_t repeat = 1; repeat <= 6; ++repeat) {
    const double machine = factor(0.3);
    for (const auto& [variant, speed] : speeds) {
      SweepRow& row =
          rows.emplace_back(closed_row(variant, repeat, speed * machine * factor(0.04)));
      if (is_open) {
        row.mode = "open";
        row.offered_per_s = row.achieved_per_s = 100;
        row.p99_ns = std::llround(3e10 / (speed * machine * factor(0.04)));
      }
    }
  }
  return rows;
}

std::string winner_of(const Sweep& rows) {
  const ValueComparison comparison = compare_values(rows).at(0);
  return comparison.leaders().size() == 1 ? comparison.values[0].label : "tie";
}

TEST(BestValue, IsNeverToWriteNoLog) {
  Sweep rows = noisy_sweep({{"no-log", 3000}, {"memory", 2000}, {"fsync", 1000}}, 1);
  for (SweepRow& row : rows) {
    row.durability = std::exchange(row.variant, "");
  }
  ASSERT_EQ(compare_values(rows).size(), 1U);
  EXPECT_EQ(winner_of(rows), "durability=memory");
}

Verdict outcome_of(const Sweep& rows, double margin) {
  return check_margin(rows, {.baseline = "old", .candidate = "new", .margin = margin}).outcome;
}

TEST(ValueComparison, OrdersValuesAFifthApartAndRarelyEqualOnes) {
  for (const bool is_open : {false, true}) {
    std::map<std::string, int> apart;
    std::map<std::string, int> equal;
    for (int seed = 0; seed < kSeeds; ++seed) {
      ++apart[winner_of(noisy_sweep({{"set=n=1", 1000}, {"set=n=2", 1200}}, seed, is_open))];
      ++equal[winner_of(noisy_sweep({{"set=n=1", 1000}, {"set=n=2", 1000}}, seed, is_open))];
    }
    EXPECT_GE(apart["n=2"], 0.95 * kSeeds);
    EXPECT_EQ(apart["n=1"], 0);
    EXPECT_GE(equal["tie"], 0.92 * kSeeds);
  }
}

TEST(ValueComparison, TheMarginDecidesByTheInterval) {
  for (const bool is_open : {false, true}) {
    std::map<double, std::map<Verdict, int>> counts;
    const double at_margin = is_open ? 1000 / 1.1 : 900;
    for (int seed = 0; seed < kSeeds; ++seed) {
      for (const double speed : {700.0, at_margin, 1000.0, 1300.0}) {
        const Speeds speeds{{"executable=old", 1000}, {"executable=new", speed}};
        ++counts[speed][outcome_of(noisy_sweep(speeds, seed, is_open), 0.1)];
      }
    }
    EXPECT_GE(counts[700][Verdict::kWorse], 0.98 * kSeeds);
    EXPECT_EQ(counts[700][Verdict::kEqual], 0);
    EXPECT_GE(counts[at_margin][Verdict::kUnresolved], 0.92 * kSeeds);
    EXPECT_EQ(counts[1000][Verdict::kWorse], 0);
    EXPECT_GE(counts[1000][Verdict::kEqual], 0.5 * kSeeds);
    EXPECT_EQ(counts[1300][Verdict::kEqual], kSeeds);
  }
}

TEST(ValueComparison, ATieKeepsTheOtherRanksAndTheDriftRunCountsForNothing) {
  Sweep rows;
  for (std::uint64_t repeat = 1; repeat <= 3; ++repeat) {
    const auto machine = static_cast<double>(repeat);
    rows.push_back(closed_row("set=a=1,n=1", repeat, 100 * machine));
    rows.push_back(closed_row("set=a=1,n=8", repeat, 401 * machine));
    rows.push_back(closed_row("set=a=1,n=64", repeat, 400 * machine));
  }
  rows.push_back(closed_row("set=a=1,n=1", 4, 9000));
  record::Json answer;
  add_to_answer(compare_values(rows), answer);
  const record::Json& table = answer.at("settings").at(0);
  EXPECT_TRUE(table.at("winner").is_null());
  std::string summary;
  for (const record::Json& value : table.at("values")) {
    summary += fmt::format("{} #{} {}; ", value["label"].get<std::string>(),
                           value["rank"].get<int>(), value["achieved_per_s"].get<double>());
  }
  EXPECT_EQ(summary, "n=8 #1 802; n=64 #1 800; n=1 #3 200; ");
  const record::Json& last = answer.at("pairs").at(2);
  EXPECT_EQ(last["a"], "n=64");
  EXPECT_EQ(last["b"], "n=1");
  for (const char* key : {"ratio", "low", "high"}) {
    EXPECT_NEAR(last[key].get<double>(), 4, 1e-9);
  }
}

TEST(ValueComparison, FailingOperationsWinNothing) {
  Sweep rows = noisy_sweep({{"executable=old", 1000}, {"executable=new", 3000}}, 1, true);
  const auto overload_until = [&rows](std::uint64_t last) {
    for (SweepRow& row : rows) {
      if (row.variant == "executable=new" && *row.repeat <= last) {
        row.load = LoadStatus::kOverloaded;
      }
    }
  };
  overload_until(1);
  EXPECT_EQ(winner_of(rows), "new");
  overload_until(3);
  EXPECT_EQ(winner_of(rows), "tie");
  EXPECT_EQ(outcome_of(rows, 0.1), Verdict::kUnresolved);
  overload_until(6);
  EXPECT_EQ(winner_of(rows), "tie") << "the other has a third of its throughput";
  EXPECT_EQ(outcome_of(rows, 0.1), Verdict::kWorse);
}

TEST(ValueComparison, AnInvalidRunLosesOnlyItsRepeat) {
  Sweep rows = noisy_sweep({{"executable=old", 1000}, {"executable=new", 500}}, 1);
  rows[0].rig = RigStatus::kInvalid;
  rows[0].achieved_per_s = 1e6;
  const ValueComparison comparison = compare_values(rows).at(0);
  EXPECT_EQ(comparison.repeats, 5U);
  EXPECT_NEAR(*comparison.pairs.at(0).contrasts.at(Metric::kAchieved).change, 2, 0.15);
  EXPECT_EQ(comparison.notes.at(0), "1 run left out: measurement INVALID");
  rows.resize(4);
  EXPECT_EQ(outcome_of(rows, 0.1), Verdict::kUnresolved);
  EXPECT_EQ(outcome_of({}, 0.1), Verdict::kUnresolved);
}

TEST(ValueComparison, SeveralLoadsCountAlikeAndABetterMedianNeedsNoWorseTail) {
  Sweep rows;
  for (std::uint64_t repeat = 1; repeat <= 2; ++repeat) {
    for (const auto& [variant, rate, p50_us] : {std::tuple("rtt=1ms", 100, 100),
                                                {"rtt=1ms", 200, 400},
                                                {"rtt=2ms", 100, 100},
                                                {"rtt=2ms", 200, 1600},
                                                {"rtt=2ms", 300, 9}}) {
      rows.push_back(comfortable(rate, p50_us));
      rows.back().variant = variant;
      rows.back().repeat = repeat;
    }
  }
  EXPECT_NEAR(*compare_values(rows).at(0).pairs.at(0).contrasts.at(Metric::kP50).change, 0.5, 1e-9);
  EXPECT_EQ(winner_of(rows), "rtt=1ms");
  for (SweepRow& row : rows) {
    row.p99_ns = row.variant == "rtt=1ms" ? 9'000'000 : 5'000'000;
  }
  EXPECT_EQ(winner_of(rows), "tie");
}

TEST(ValueComparison, BuildsAndFlagsAreNeverPooled) {
  const auto labels = [](const std::string& fast, const std::string& slow) {
    const auto values = compare_values(noisy_sweep({{fast, 2000}, {slow, 1000}}, 1)).at(0).values;
    return values.at(0).label + " | " + values.at(1).label;
  };
  EXPECT_EQ(labels("executable=a executable_checksum=1", "executable=b executable_checksum=2"),
            "a | b");
  EXPECT_EQ(labels("executable=a executable_checksum=1", "executable=a executable_checksum=2"),
            "executable_checksum=1 | executable_checksum=2");
  EXPECT_EQ(labels("server_flags=--a=1 --b=2 set=n=1", "server_flags= set=n=1"),
            "--a=1 --b=2 | server_flags=default");
  EXPECT_TRUE(compare_values(noisy_sweep({{"set=n=1", 1000}}, 1)).empty());
}

TEST(ValueComparison, NamesACellThatDiffersOnlyInCase) {
  for (const auto member : {&Conditions::system, &Conditions::profile, &Conditions::variant}) {
    std::vector<SweepRow> rows;
    for (std::uint64_t run = 0; run < 6; ++run) {
      SweepRow& row = rows.emplace_back(comfortable(1000));
      row.profile = "native";
      row.variant = run % 2 == 0 ? "set=a=1" : "set=a=2";
      row.repeat = 1 + run / 2;
    }
    (rows.back().*member).front() -= 'a' - 'A';
    const std::string note = compare_values(rows).at(0).notes.back();
    EXPECT_TRUE(note.ends_with("use one spelling to merge them")) << note;
  }
}

}  // namespace
}  // namespace raftperf::analysis
