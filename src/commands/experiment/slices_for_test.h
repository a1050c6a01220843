// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <gtest/gtest.h>

#include <cmath>
#include <numbers>
#include <numeric>

#include "analysis/findings.h"
#include "analysis/margin.h"
#include "base/random.h"
#include "experiment/ab/strategy.h"
#include "experiment/ab/two_builds.h"
#include "experiment/bench/bench.h"
#include "experiment/simulation_for_test.h"
#include "report/printed.h"
#include "report/report.h"
#include "report/value_text.h"

namespace raftperf::experiment {

/// Runs `bench` and `ab` on simulated clusters. The compared side is the system "mine" or the new
/// build.
class InSlices : public ExperimentTest {
 protected:
  InSlices() { options_.replace("warmup", "1s"); }

  static bool is_compared(const run::Plan& plan) {
    return plan.system == "mine" || plan.servers.value().choice.executable.ends_with("new");
  }

  /// The machine deviates by 12 % between rounds, and the runs of one round by `noise`.
  void simulate(double speed_of_other, double noise = 0.01) {
    measurer_.capacity_per_s["mine"] = measurer_.capacity_per_s["libraft"];
    measurer_.change = [=, this](const run::Plan& plan, run::SessionResult& result) {
      if (!measurer_.is_in_slices() && plan.load.mode == load::LoadMode::kClosed) {
        result.record.window.achieved_per_s *= is_compared(plan) ? speed_of_other : 1;
      } else if (measurer_.is_in_slices()) {
        const double machine =
            0.12 * normal(1, static_cast<std::uint64_t>(measurer_.rounds_in_slices));
        result.record.window.achieved_per_s *=
            (is_compared(plan) ? speed_of_other : 1) *
            std::exp(machine + noise * normal(2, measurer_.plans.size()));
      }
    };
  }

  /// Returns the answer of `bench`, and keeps the stored rows in `rows_`.
  analysis::Answer bench(bool finds_limit = false) {
    const SearchGoal goal{.target = analysis::kDefaultTarget,
                          .within = finds_limit ? 2min : quick_within_,
                          .precision = 0.1,
                          .finds_limit = finds_limit};
    Problems problems;
    auto results = new_folder();
    const auto plans = plan_bench({"libraft", describe("mine")}, options_, goal, place_).value();
    return answer_with(run_bench(plans, context_, results, problems), results);
  }

  /// Returns the answer of `ab`, and keeps the stored rows in `rows_`.
  analysis::Answer ab() {
    auto plan = plan_two_builds(builds_, options_, place_).value();
    auto results = new_folder();
    check_ = {plan.pairs->baseline, plan.pairs->candidate, 0.05};
    plan.pairs->margin = check_.margin;
    EXPECT_TRUE(results.set_baseline(check_.baseline).ok());
    std::vector<std::size_t> all(plan.runs.size());
    std::iota(all.begin(), all.end(), 0);
    conclude::Statements own = run_ab(plan, all, context_, results).statements;
    own.push_back(report::margin_statement(check_, check_margin(results.rows(), check_)));
    return answer_with(own, results);
  }

  [[nodiscard]] analysis::MarginResult gate() const { return check_margin(rows_, check_); }

  [[nodiscard]] std::string summary(const analysis::Answer& answer) const {
    return printed(report::make_summary(rows_, answer), report::Format::kMarkdown,
                   report::Detail::kSummary);
  }

  std::string program(const std::string& name) {
    std::string path = write(name, name);
    std::filesystem::permissions(path, std::filesystem::perms::owner_all);
    return path;
  }

  TwoBuilds builds_{.system = "libraft", .baseline = program("old"), .candidate = program("new")};
  std::chrono::minutes quick_within_{1};
  std::vector<analysis::SweepRow> rows_;

 private:
  static double normal(std::uint64_t seed, std::uint64_t draw) {
    const double radius = std::sqrt(2 * random_exponential(seed, 2 * draw));
    return radius *
           std::sin(2 * std::numbers::pi * std::exp(-random_exponential(seed, 2 * draw + 1)));
  }

  sweep::SweepFolder new_folder() {
    return sweep::SweepFolder::open(folder() / std::to_string(++folders_)).value();
  }

  analysis::Answer answer_with(const conclude::Statements& own, const sweep::SweepFolder& results) {
    EXPECT_FALSE(measurer_.is_running());
    rows_ = sweep::read_rows_of(results.path()).value();
    analysis::Answer answer = analysis::answer(rows_);
    answer.statements.insert(answer.statements.end(), own.begin(), own.end());
    return answer;
  }

  analysis::MarginCheck check_;
  int folders_ = 0;
};

}  // namespace raftperf::experiment
