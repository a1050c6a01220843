// SPDX-License-Identifier: Apache-2.0
#include "experiment/random/random_chaos.h"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <map>
#include <span>
#include <utility>

#include "base/files.h"
#include "conclude/conclusion.h"
#include "config/log_pattern.h"

namespace raftperf::experiment {
namespace {

constexpr std::uint64_t kRepeats = 5;
constexpr std::uint64_t kRepeatsOfRareFailure = 15;

std::uint64_t confirmed_faults(const record::RunRecord& record) {
  return static_cast<std::uint64_t>(std::ranges::count_if(
      record.faults,
      [](const record::FaultRecord& step) { return step.confirmed && !step.healing; }));
}

/// A lower bound, since long logs are shortened and overlapping faults see the same snapshots.
std::optional<std::uint64_t> installed_snapshots(const run::Plan& plan,
                                                 const run::SessionResult& result) {
  std::uint64_t count = 0;
  const auto text = plan.log_patterns.find("snapshot_installed");
  if (const auto pattern =
          text == plan.log_patterns.end() ? Error{} : cluster::LogPattern::compile(text->second)) {
    for (const std::filesystem::path& path : entries_of(result.folder / "logs")) {
      std::ifstream log(path);
      for (std::string line; std::getline(log, line);) {
        count += pattern->match(line) ? 1U : 0U;
      }
    }
    return count;
  }
  for (const record::FaultRecord& step : result.record.faults) {
    count = std::max(count, step.returned ? step.returned->snapshots.value_or(0) : 0);
  }
  return plan.metrics.snapshots_installed.empty() ? std::nullopt : std::optional(count);
}

/// Why a run without a failure proves nothing; empty if it passed.
std::string doubt_about(const run::SessionResult& result) {
  if (result.error) {
    return result.error->message.substr(0, result.error->message.find('\n'));
  }
  for (const record::FindingRecord& reason : result.record.rig.reasons) {
    if (reason.code == "port_taken") {
      return fmt::format("{}; {}", result.record.verification.detail, reason.remedy);
    }
  }
  if (result.record.safety.status != SafetyStatus::kOk) {
    return "safety is undecided: " + result.record.safety.detail;
  }
  return confirmed_faults(result.record) == 0 ? "no fault took effect" : "";
}

class RandomChaos {
 public:
  RandomChaos(RandomPlan plan, load::Duration within, std::filesystem::path out,
              const Series& series, const cluster::Notice& step)
      : plan_(std::move(plan)),
        end_(series.now() + within),
        out_(std::move(out)),
        series_(series),
        step_(step) {}

  Strategy search() {
    outcome_.left_out = plan_.left_out;
    co_yield hunt();
    if (outcome_.failures.empty()) {
      co_return;
    }
    const RandomRound round = outcome_.failures.front().round;
    co_yield measure_hit_rate(round, first_rate_);
    lead_with_violation();
    co_yield reduce(outcome_.failures.front());
    if (outcome_.reduced) {
      co_yield measure_hit_rate(outcome_.reduced->round, reduced_rate_);
    }
  }

  /// REQUIRES: the series has ended.
  RandomOutcome outcome() {
    lead_with_violation();
    for (FailedRun& failed : outcome_.failures) {
      if (failed.round == first_rate_.round) {
        first_rate_.copy_to(failed);
      }
    }
    if (outcome_.reduced) {
      reduced_rate_.copy_to(*outcome_.reduced);
    }
    if (const Ending* ending = series_.ending_of(plan_.name)) {
      outcome_.ending = *ending;
    } else if (!outcome_.ending && !has_had_cluster_) {
      outcome_.ending = last_miss_;
    }
    outcome_.trouble = series_.problem();
    outcome_.is_interrupted = series_.is_interrupted();
    outcome_.of_series = series_.completed({});
    return outcome_;
  }

 private:
  struct HitRate {
    RandomRound round{};
    std::uint64_t tries = 0;
    std::map<std::string, std::uint64_t> hits_by_code{};
    std::uint64_t hits = 0;

    void copy_to(FailedRun& failed) const {
      failed.tries = tries;
      failed.hits = hits;
    }
  };

  [[nodiscard]] bool can_go_on() const {
    return !series_.is_over() && !outcome_.ending && series_.ending_of(plan_.name) == nullptr &&
           (outcome_.rounds == 0 || series_.now() + plan_.repertoire.window <= end_);
  }

  void lead_with_violation() {
    std::ranges::stable_sort(outcome_.failures, {}, [](const FailedRun& failed) {
      return failed.record.safety.status != SafetyStatus::kViolated;
    });
  }

  /// Sets `run_`, `report_` and `found_`.
  Strategy measure(RandomRound round, std::string name) {
    report_ = {};
    found_.clear();
    auto planned = plan_.run_of(round, series_.place());
    if (!planned) {
      outcome_.ending = {.reason = Ending::Reason::kUsage, .why = planned.error()};
      co_return;
    }
    run_ = *std::move(planned);
    const std::size_t known = series_.failures().size();
    RunRequest request{.plan = run_,
                       .name = std::move(name),
                       .need = Need::kOptional,
                       .repeat_file = plan_.config_of(run_)};
    co_yield to_measure(std::move(request));
    report_ = series_.last().front();
    for (const run::SessionResult& failed : std::span(series_.failures()).subspan(known)) {
      found_.push_back({.round = round,
                        .record = failed.record,
                        .folder = failed.folder,
                        .is_repetition = tries_ > 0});
    }
    if (report_.result.error) {
      last_miss_ = {.reason = Ending::Reason::kNoCluster, .why = report_.result.error->message};
    } else {
      has_had_cluster_ = true;
      outcome_.version = report_.result.record.cluster.version;
    }
  }

  /// Keeps the first failure of each kind. Returns the order that removes all else of the run.
  Order keep_news() {
    Order order;
    for (const FailedRun& failed : found_) {
      const std::string code = failure_code(failed.record);
      if (std::ranges::none_of(outcome_.failures, [&code](const FailedRun& known) {
            return failure_code(known.record) == code;
          })) {
        outcome_.failures.push_back(failed);
      } else if (!outcome_.reduced || outcome_.reduced->folder != failed.folder) {
        order.discard.push_back(failed.folder);
      }
    }
    if (report_.outcome == run::RunOutcome::kMeasured) {
      order.discard.push_back(report_.result.folder);
    }
    return order;
  }

  Strategy hunt() {
    while (outcome_.failures.empty() && can_go_on()) {
      const RandomRound round = plan_.round(++outcome_.rounds);
      const std::string name = std::to_string(outcome_.rounds);
      step_(fmt::format("round {}: {}", name, round.text()));
      co_yield measure(round, name);
      Order tidy = keep_news();
      if (found_.empty() &&
          (drops_write_check() || report_.outcome == run::RunOutcome::kInterrupted)) {
        --outcome_.rounds;
        tidy.discard = {out_ / name};
      } else if (found_.empty() && !count(out_ / name)) {
        tidy.discard.clear();
      }
      co_yield std::move(tidy);
    }
  }

  /// Only a running server shows whether it lists its writes.
  bool drops_write_check() {
    const auto& error = report_.result.error;
    if (!error || error->kind != run::SessionFailure::kNoLedger || plan_.flags.given("check")) {
      return false;
    }
    outcome_.left_out.push_back(error->message.substr(0, error->message.find(';')));
    std::vector<std::string>& checks = plan_.repertoire.checks;
    checks = {checks.size() > 1 ? checks.back() : "off"};
    return true;
  }

  /// Counts a round without a failure, and returns whether it passed.
  bool count(const std::filesystem::path& planned_folder) {
    const run::SessionResult& result = report_.result;
    const record::RunRecord& record = result.record;
    outcome_.slow_stops += static_cast<std::uint64_t>(
        std::ranges::count(record.cluster.events, "slow_stop", &record::EventRecord::code));
    if (const std::string doubt = doubt_about(result); !doubt.empty()) {
      step_(fmt::format("round {} proves nothing: {}", outcome_.rounds, doubt));
      if (++outcome_.undecided == 1) {
        outcome_.doubt = fmt::format("round {}: {}", outcome_.rounds, doubt);
        outcome_.doubt_folder =
            result.error && !result.error->logs.empty() ? planned_folder : result.folder;
      }
      return false;
    }
    RandomEvidence& evidence = outcome_.evidence;
    ++evidence.rounds;
    evidence.faults += confirmed_faults(record);
    evidence.writes += record.verification.acknowledged;
    evidence.has_history = evidence.has_history || run_.load.records_history();
    for (const fault::Fault& planned : run_.faults.schedule) {
      if (std::ranges::any_of(record.faults, [&planned](const record::FaultRecord& step) {
            return step.fault == planned.text && step.confirmed && !step.healing;
          })) {
        evidence.tested.insert(planned.kind().tests);
      }
    }
    if (!run_.status_protocol.is_untold()) {
      evidence.elections = evidence.elections.value_or(0) +
                           std::max(record.cluster.leader_changes,
                                    report_.row ? report_.row->elections.value_or(0) : 0);
    }
    if (const auto snapshots = installed_snapshots(run_, result)) {
      evidence.snapshots = evidence.snapshots.value_or(0) + *snapshots;
    }
    return true;
  }

  Strategy repeat(const RandomRound& round) {
    step_(fmt::format("round {} failed; try {}: {}", outcome_.rounds, ++tries_, round.text()));
    return measure(round, fmt::format("{}-try-{}", outcome_.rounds, tries_));
  }

  Strategy measure_hit_rate(RandomRound round, HitRate& rate) {
    rate.round = round;
    for (std::uint64_t wanted = kRepeats; rate.tries < wanted && can_go_on();) {
      co_yield repeat(round);
      if (!found_.empty()) {
        ++rate.hits;
        ++rate.hits_by_code[failure_code(found_.back().record)];
      }
      if ((!found_.empty() || report_.row) && ++rate.tries == kRepeats && rate.hits == 0) {
        wanted = kRepeatsOfRareFailure;
      }
      co_yield keep_news();
    }
  }

  /// A kind is dropped only if the failure occurs without it. A kind that stays may be unneeded
  /// too.
  Strategy reduce(FailedRun first) {
    const std::string code = failure_code(first.record);
    // So many tries show a failure that is as frequent as before with a chance of at least 86 %.
    const std::uint64_t hits = first_rate_.hits_by_code[code];
    const std::uint64_t tries = hits == 0 ? 0 : (2 * first_rate_.tries + hits - 1) / hits;
    for (const std::string& kind : first.round.kinds()) {
      const RandomRound fewer =
          (outcome_.reduced ? outcome_.reduced->round : first.round).without(kind);
      bool has_failed = false;
      for (std::uint64_t i = 0; i < tries && !fewer.faults.empty() && !has_failed && can_go_on();
           ++i) {
        co_yield repeat(fewer);
        has_failed = !found_.empty() && failure_code(found_.back().record) == code;
        const std::optional<FailedRun> larger =
            has_failed ? std::exchange(outcome_.reduced, found_.back()) : std::nullopt;
        Order tidy = keep_news();
        if (larger) {
          tidy.discard.push_back(larger->folder);
        }
        co_yield std::move(tidy);
      }
    }
  }

  RandomPlan plan_;
  const std::chrono::steady_clock::time_point end_;
  const std::filesystem::path out_;
  const Series& series_;
  const cluster::Notice& step_;
  RandomOutcome outcome_;
  std::uint64_t tries_ = 0;  ///< Repetitions of any round.
  HitRate first_rate_;
  HitRate reduced_rate_;
  bool has_had_cluster_ = false;
  std::optional<Ending> last_miss_;
  run::Plan run_;  ///< The latest, with its result and the failures that the runner found for it.
  RunReport report_;
  std::vector<FailedRun> found_;
};

}  // namespace

std::string failure_code(const record::RunRecord& record) {
  return analysis::sweep_row(record).failure_code();
}

RandomOutcome run_random_chaos(RandomPlan plan, load::Duration within,
                               const std::filesystem::path& out, const Context& context,
                               const cluster::Notice& step) {
  Series series(context, out);
  RandomChaos strategy(std::move(plan), within, out, series, step);
  series.run(strategy.search());
  return strategy.outcome();
}

}  // namespace raftperf::experiment
