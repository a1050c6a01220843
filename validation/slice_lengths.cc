// SPDX-License-Identifier: Apache-2.0
//
// Checks that the ranking of a `bench` holds in continuous runs. Its systems alternate in
// uninterrupted runs of 15 s, on warm clusters, while all others are frozen. Prints Markdown, and
// exits 1 if a relative throughput differs by more than 15 %. It needs an idle machine. With the
// same directory, it adds the rounds that are missing there.
//   raftperf-slice-lengths BENCH_DIRECTORY DIRECTORY ROUNDS WARMUP SYSTEM SYSTEM...
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>

#include "analysis/findings.h"
#include "base/units.h"
#include "experiment/bench/bench.h"
#include "experiment/series/series.h"

namespace raftperf::experiment {
namespace {

constexpr double kRunS = 15;
constexpr double kLeadInS = 2;
constexpr double kDifferenceMax = 0.15;
constexpr const char* kLong = "long";

/// The capacity of each system, by name.
using Capacities = std::map<std::string, analysis::Capacity>;

class PrintedNotices final : public Listener {
  void notice(const std::string& text) override { fmt::print(stderr, "{}\n", text); }
};

Result<Capacities> read_bench(const std::string& directory, const std::vector<SearchPlan>& plans) {
  TRY_ASSIGN(const auto rows, sweep::read_rows_of(directory));
  Capacities capacities;
  for (const analysis::SystemAnswer& system : analysis::answer(rows).systems) {
    if (system.capacity && system.capacity->throughput) {
      capacities[system.conditions.system] = *system.capacity;
    }
  }
  for (const SearchPlan& plan : plans) {
    if (!capacities.contains(plan.system)) {
      return Error{fmt::format("{} has no throughput of {}", directory, plan.system)};
    }
  }
  return capacities;
}

/// The order of the systems alternates from round to round.
Strategy long_runs(const Series& series, const std::vector<SearchPlan>& plans,
                   const Capacities& bench, std::uint64_t rounds) {
  for (std::size_t done = series.rows().size(); done < rounds * plans.size(); ++done) {
    const std::uint64_t round = 1 + done / plans.size();
    const std::size_t step = done % plans.size();
    const std::size_t i = round % 2 == 1 ? step : plans.size() - 1 - step;
    const TrialRequest trial{.purpose = analysis::Purpose::kContinuous,
                             .measure_s = kRunS,
                             .round = round,
                             .clients = bench.at(plans[i].system).clients.value_or(0),
                             .lead_in_s = kLeadInS};
    const auto state = series.cluster(i).is_up ? ClusterState::kWarm : ClusterState::kCold;
    RunRequest request = plans[i].run_of(trial, state, {}, series.place()).value().request();
    request.cluster = i;
    request.may_freeze = plans[i].is_interleaved;
    request.trial = [](const analysis::SweepRow& /*row*/) { return std::string(kLong); };
    fmt::print(stderr, "round {} of {}: {}\n", round, rounds, plans[i].system);
    co_yield to_measure(std::move(request));
    if (!series.last().front().row || !series.failures().empty()) {
      co_return;
    }
  }
}

/// Each divided by the geometric mean of all.
std::vector<double> relative(std::vector<double> rates) {
  double log_mean = 0;
  for (const double rate : rates) {
    log_mean += std::log(rate) / static_cast<double>(rates.size());
  }
  for (double& rate : rates) {
    rate /= std::exp(log_mean);
  }
  return rates;
}

/// Returns whether every difference is small enough.
bool print_table(const std::vector<SearchPlan>& plans, const Capacities& bench,
                 const std::vector<analysis::SweepRow>& rows) {
  std::map<std::string, std::map<std::uint64_t, analysis::TimedRate>> rounds;
  for (const analysis::SweepRow& row : rows) {
    rounds[row.system][row.repeat.value_or(0)] = {row.achieved_per_s.value_or(0),
                                                  row.measure_s.value_or(0)};
  }
  std::vector<double> ranked;
  std::vector<double> plain;
  for (const SearchPlan& plan : plans) {
    ranked.push_back(bench.at(plan.system).throughput.value().estimate_per_s);
    plain.push_back(pooled(rounds.at(plan.system)).estimate);
  }
  fmt::print(
      "| system | bench, /s | relative | plain runs, /s | relative | bench / plain |\n"
      "| --- | ---: | ---: | ---: | ---: | ---: |\n");
  bool agrees = true;
  for (std::size_t i = 0; i < plans.size(); ++i) {
    const double ratio = relative(ranked)[i] / relative(plain)[i];
    agrees = agrees && std::abs(ratio - 1) <= kDifferenceMax;
    fmt::print("| {} | {:.0f} | {:.2f} | {:.0f} | {:.2f} | {:.2f} |\n", plans[i].system, ranked[i],
               relative(ranked)[i], plain[i], relative(plain)[i], ratio);
  }
  return agrees;
}

Result<bool> compare_slice_lengths(const std::vector<std::string>& words) {
  if (words.size() < 6) {
    return Error{
        "usage: raftperf-slice-lengths BENCH_DIRECTORY DIRECTORY ROUNDS WARMUP SYSTEM SYSTEM..."};
  }
  const Place place{.executable = RAFTPERF_BUILD_DIR "/raftperf",
                    .build = RAFTPERF_BUILD_DIR,
                    .root = RAFTPERF_SOURCE_DIR};
  Options options;
  options.replace("profile", "uniform");
  TRY(options.give("warmup", words[3]));
  TRY_ASSIGN(const auto rounds, parse_count(words[2]));
  TRY_ASSIGN(
      const auto plans,
      plan_bench({words.begin() + 4, words.end()}, options,
                 {.target = analysis::kDefaultTarget, .within = std::chrono::hours{1}}, place));
  TRY_ASSIGN(const auto bench, read_bench(words[0], plans));
  TRY_ASSIGN(auto folder, sweep::SweepFolder::open(words[1]));
  run::Signals signals;
  PrintedNotices notices;
  const auto measurer = run::make_measurer(place, signals);
  const Context context{
      .place = place, .measurer = *measurer, .signals = signals, .listener = notices};
  Series series(context, folder);
  series.run(long_runs(series, plans, bench, rounds));
  if (!series.completed({}).empty() || folder.rows().size() < plans.size()) {
    return Error{fmt::format("a run failed or is missing in {}", words[1])};
  }
  return print_table(plans, bench, folder.rows());
}

}  // namespace
}  // namespace raftperf::experiment

int main(int count, char** words) {
  const auto agrees = raftperf::experiment::compare_slice_lengths({words + 1, words + count});
  if (!agrees) {
    fmt::print(stderr, "{}\n", agrees.error());
    return 2;
  }
  return *agrees ? 0 : 1;
}
