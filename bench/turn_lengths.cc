// SPDX-License-Identifier: Apache-2.0
//
// Checks that short turns favour no system. On the same warm clusters, rounds in the short turns of
// `bench` alternate with uninterrupted runs, for which all others wait as they do for a pass.
// Prints Markdown, and exits 1 if a relative throughput differs by more than 10 %. It needs an idle
// machine. With the same directory, it adds the rounds that are missing there.
//   raftperf-turn-lengths DIRECTORY ROUNDS WARMUP SYSTEM SYSTEM...
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>

#include "analysis/contrast.h"
#include "base/units.h"
#include "experiment/bench/bench.h"
#include "experiment/series/stored_row.h"

namespace raftperf::experiment {
namespace {

constexpr std::uint64_t kClients = 1000;
constexpr double kRunS = 2;
constexpr double kDifferenceMax = 0.1;

class TurnLengths {
 public:
  TurnLengths(std::vector<SearchPlan> plans, const Place& place, sweep::SweepFolder& folder)
      : plans_(std::move(plans)), place_(place), folder_(folder) {}

  Result<void> measure(std::uint64_t rounds) {
    std::uint64_t round = 1 + folder_.rows().size() / (2 * plans_.size());
    for (std::size_t i = 0; round <= rounds && i < plans_.size(); ++i) {
      fmt::print(stderr, "warming up {}\n", plans_[i].system);
      TRY_ASSIGN(const SweepRun run, run_of(i, "warm-up", round));
      TRY(check(measure_alone(i, run)));
    }
    for (; round <= rounds; ++round) {
      fmt::print(stderr, "round {} of {}\n", round, rounds);
      TRY(measure_round(round));
    }
    return {};
  }

  /// Returns whether every difference is small enough.
  [[nodiscard]] bool print() const {
    const std::vector<Throughput> in_short = throughputs("short");
    const std::vector<Throughput> in_long = throughputs("long");
    fmt::print(
        "| system | short turns, /s | relative | long turns, /s | relative | short / long (95 % "
        "interval) |\n"
        "| --- | ---: | ---: | ---: | ---: | ---: |\n");
    bool agrees = true;
    for (std::size_t i = 0; i < plans_.size(); ++i) {
      const analysis::Contrast ratio = paired_contrast(
          pseudo_values(in_long[i].relative, in_short[i].relative), analysis::Metric::kAchieved);
      const auto [low, high] = ratio.interval.value_or(analysis::Shift::Interval{});
      agrees = agrees && std::abs(ratio.change.value_or(0) - 1) <= kDifferenceMax;
      fmt::print("| {} | {:.0f} | {:.2f} | {:.0f} | {:.2f} | {:.2f} ({:.2f} to {:.2f}) |\n",
                 plans_[i].system, in_short[i].per_s, in_short[i].relative.estimate,
                 in_long[i].per_s, in_long[i].relative.estimate, ratio.change.value_or(0), low,
                 high);
    }
    return agrees;
  }

 private:
  struct Throughput {
    double per_s = 0;
    analysis::PassScatter relative;  ///< To the geometric mean of all systems.
  };

  static Result<void> check(const run::SessionResult& result) {
    if (result.error) {
      return Error{result.error->message};
    }
    return analysis::sweep_row(result.record).is_alarming()
               ? Error{"a system failed in " + result.folder.string()}
               : Result<void>();
  }

  Result<SweepRun> run_of(std::size_t system, const std::string& kind, std::uint64_t round) {
    const bool is_first = kind == "warm-up";
    TRY_ASSIGN(SweepRun run, plans_[system].run_of(
                                 {.measure_s = kRunS, .round = round, .clients = kClients},
                                 is_first ? ClusterState::kCold : ClusterState::kWarm, {}, place_));
    if (!is_first) {
      run.session.load.schedule.warmup = run::kLeadIn;
    }
    run.planned.point.conditions = plans_[system].system + "-" + kind;
    TRY_ASSIGN(run.session.out, folder_.make_room(run.planned.point.name()));
    return run;
  }

  run::SessionResult measure_alone(std::size_t system, const SweepRun& run) {
    for (std::size_t other = 0; other < plans_.size(); ++other) {
      if (other != system && plans_[other].takes_turns) {
        measurer_->select(other);
        measurer_->freeze();
      }
    }
    measurer_->select(system);
    return measurer_->measure(run.session, {});
  }

  Result<void> store(const SweepRun& run, const run::SessionResult& result, const char* kind) {
    TRY(check(result));
    if (!result.trouble.empty()) {
      return Error{result.trouble};
    }
    RunRequest request = run.request();
    request.trial = [kind](const analysis::SweepRow& /*row*/) { return kind; };
    return folder_.add(row_of(request, result));
  }

  Result<void> measure_round(std::uint64_t round) {
    std::vector<SweepRun> short_runs;
    std::vector<run::TurnPlan> turns;
    for (std::size_t i = 0; i < plans_.size(); ++i) {
      TRY_ASSIGN(const SweepRun run, run_of(i, "short", round));
      short_runs.push_back(run);
      turns.push_back({i, run.session});
    }
    const std::vector<run::SessionResult> results = measurer_->measure_in_turns(turns);
    for (std::size_t step = 0; step < plans_.size(); ++step) {
      const std::size_t i = round % 2 == 0 ? step : plans_.size() - 1 - step;
      TRY(store(short_runs[i], results[i], "short"));
      TRY_ASSIGN(const SweepRun run, run_of(i, "long", round));
      TRY(store(run, measure_alone(i, run), "long"));
    }
    return {};
  }

  [[nodiscard]] std::vector<Throughput> throughputs(const std::string& kind) const {
    std::map<std::string, std::map<std::uint64_t, analysis::TimedRate>> rounds;
    for (const analysis::SweepRow& row : folder_.rows()) {
      if (row.trial == kind) {
        rounds[row.system][row.repeat.value_or(0)] = {row.achieved_per_s.value_or(0),
                                                      row.measure_s.value_or(0)};
      }
    }
    const double weight = 1 / static_cast<double>(plans_.size());
    std::vector<Throughput> all;
    for (const SearchPlan& plan : plans_) {
      const analysis::PassScatter own = pooled(rounds[plan.system]);
      all.push_back({own.estimate, own});
      for (const auto& [system, of_system] : rounds) {
        analysis::PassScatter other = pooled(of_system);
        all.back().relative.estimate /= std::pow(other.estimate, weight);
        for (auto& [round, figure] : all.back().relative.without) {
          figure /= std::pow(other.without[round], weight);
        }
      }
    }
    return all;
  }

  const std::vector<SearchPlan> plans_;
  const Place& place_;
  sweep::SweepFolder& folder_;
  run::Signals signals_;
  std::unique_ptr<run::Measurer> measurer_ = run::make_measurer(place_, signals_);
};

Result<bool> compare_turn_lengths(const std::vector<std::string>& words) {
  if (words.size() < 5) {
    return Error{"usage: raftperf-turn-lengths DIRECTORY ROUNDS WARMUP SYSTEM SYSTEM..."};
  }
  const Place place{.executable = RAFTPERF_BUILD_DIR "/raftperf",
                    .build = RAFTPERF_BUILD_DIR,
                    .root = RAFTPERF_SOURCE_DIR};
  Options options;
  options.replace("profile", "uniform");
  TRY(options.give("warmup", words[2]));
  TRY_ASSIGN(const auto rounds, parse_count(words[1]));
  TRY_ASSIGN(
      auto plans,
      plan_bench({words.begin() + 3, words.end()}, options,
                 {.target = analysis::kDefaultTarget, .within = std::chrono::hours{1}}, place));
  TRY_ASSIGN(auto folder, sweep::SweepFolder::open(words[0]));
  TurnLengths lengths(std::move(plans), place, folder);
  TRY(lengths.measure(rounds));
  return lengths.print();
}

}  // namespace
}  // namespace raftperf::experiment

int main(int count, char** words) {
  const auto agrees = raftperf::experiment::compare_turn_lengths({words + 1, words + count});
  if (!agrees) {
    fmt::print(stderr, "{}\n", agrees.error());
    return 2;
  }
  return *agrees ? 0 : 1;
}
