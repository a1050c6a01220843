// SPDX-License-Identifier: Apache-2.0
#include "experiment/random/random_chaos.h"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <map>
#include <span>
#include <tuple>
#include <utility>

#include "experiment/random/job_gate.h"
#include "record/safety.h"

namespace raftperf::experiment {
namespace {

using Status = RandomFinding::Status;

constexpr std::chrono::milliseconds kTick{100};
constexpr std::uint64_t kTriesAloneMax = 3;
// Repetitions get at most this part of the time, and those that run alone at most half of that.
constexpr int kTimePerRepeating = 3;

std::string settings_of(const run::Plan& plan) {
  std::string settings;
  for (const record::OptionRecord& option : plan.options) {
    if (option.name == "set") {
      settings.insert(0, option.value);
    } else if (option.name == "server_flags" && !option.value.empty()) {
      settings += " " + option.value;
    }
  }
  return settings;
}

class RandomChaos {
 public:
  RandomChaos(RandomPlan plan, load::Duration within, std::filesystem::path out,
              const Series& series, const cluster::Notice& step)
      : plan_(std::move(plan)),
        within_(within),
        start_(series.now()),
        out_(std::move(out)),
        series_(series),
        step_(step),
        gate_(plan_.jobs, plan_.runs_on_jvm, series),
        outcome_{.left_out = plan_.left_out} {}

  Strategy search() {
    for (load::Duration before{0};;) {
      Order order = std::exchange(tidy_, {});
      while (is_hunting() && gate_.admits(running_.size())) {
        begin(next_beside_others(), order);
      }
      if (running_.empty() && !is_hunting() && !begin_alone(order)) {
        co_yield std::move(order);
        co_return;
      }
      order.awaits_job = kTick;
      co_yield std::move(order);
      const load::Duration now = elapsed();
      repeating_ += (now - std::exchange(before, now)) * repetitions_running() /
                    std::max<std::int64_t>(1, std::ssize(running_));
      take_results();
    }
  }

  /// REQUIRES: the series has ended.
  RandomOutcome outcome() {
    take_results();  // An interrupt may have ended jobs.
    for (const auto& folder : tidy_.discard) {
      std::error_code ignored;
      std::filesystem::remove_all(folder, ignored);
    }
    for (Case& each : cases_) {
      each.found.first.rate = each.follow_up.rate_of(each.found.first.round);
      if (auto& reduced = each.found.reduced) {
        reduced->rate = each.follow_up.rate_of(reduced->round);
      }
      each.found.needed = each.follow_up.needed();
      outcome_.undecided += each.found.status == Status::kFailed ? 0 : each.found.count;
      outcome_.findings.push_back(each.found);
    }
    std::ranges::stable_sort(outcome_.findings, {}, [](const RandomFinding& each) {
      return std::tuple(each.status, !each.symptom.known.empty(), each.symptom.statement.effect);
    });
    if (const Ending* ending = series_.ending_of(plan_.name)) {
      outcome_.ending = *ending;
    } else if (!outcome_.ending && !has_had_cluster_) {
      outcome_.ending = last_miss_;
    }
    outcome_.trouble = series_.problem();
    outcome_.is_interrupted = series_.is_interrupted();
    outcome_.of_series = series_.completed({});
    std::erase_if(outcome_.of_series,
                  [](const auto& each) { return each.effect <= conclude::Effect::kFailure; });
    return outcome_;
  }

 private:
  struct Case {
    RandomFinding found;
    FollowUp follow_up;
    load::Duration took{0};  ///< The duration of the run that showed it first.
  };

  struct Job {
    RandomRound round;
    std::uint64_t number = 0;  ///< The number of the round that it runs or repeats.
    Case* repeats = nullptr;
    bool is_meant_alone = false;
    bool was_crowded = false;
    run::Plan plan{};
  };

  [[nodiscard]] load::Duration elapsed() const { return series_.now() - start_; }

  [[nodiscard]] bool can_go_on() const {
    return !series_.is_over() && !outcome_.ending && series_.ending_of(plan_.name) == nullptr;
  }

  /// The time that is kept for repeating the unconfirmed stalls.
  [[nodiscard]] load::Duration reserve() const {
    load::Duration needed{0};
    for (const Case& each : cases_) {
      needed += each.found.status == Status::kFailed ? load::Duration{0} : 2 * each.took;
    }
    return std::min(needed, within_ / (2 * kTimePerRepeating));
  }

  [[nodiscard]] bool is_hunting() const {
    return can_go_on() && !has_begun_alone_ &&
           (rounds_begun_ == rounds_withdrawn_ ||
            elapsed() + plan_.config.window + reserve() <= within_);
  }

  [[nodiscard]] std::int64_t repetitions_running() const {
    return std::ranges::count_if(running_,
                                 [](const auto& job) { return job.second.repeats != nullptr; });
  }

  Job next_beside_others() {
    const load::Duration planned =
        repeating_ + plan_.config.window * (repetitions_running() + 1) / (std::ssize(running_) + 1);
    const bool may_repeat =
        planned <= std::min(elapsed() / kTimePerRepeating, within_ / kTimePerRepeating - reserve());
    // New failures are repeated round-robin, so that the first does not take all the time.
    for (std::size_t left = may_repeat ? cases_.size() : 0; left > 0; --left) {
      Case& each = cases_[++case_slices_ % cases_.size()];
      if (auto round = each.found.symptom.known.empty() ? each.follow_up.next() : std::nullopt) {
        return {.round = *std::move(round), .number = each.found.number, .repeats = &each};
      }
    }
    ++rounds_begun_;
    const bool has_time_for_any = elapsed() + plan_.config.slowed().window + reserve() <= within_;
    while (rounds_begun_ > 1 && !has_time_for_any && plan_.round(rounds_begun_).has_slow_timers) {
      ++rounds_begun_;
      ++rounds_withdrawn_;
    }
    return {.round = plan_.round(rounds_begun_), .number = rounds_begun_};
  }

  /// Returns false if no stall is left to repeat.
  bool begin_alone(Order& order) {
    Case* next = nullptr;
    for (Case& each : cases_) {
      const std::uint64_t tries = each.found.tries_alone;
      if (each.found.status != Status::kFailed && tries < kTriesAloneMax &&
          (tries == 0 || (elapsed() + each.took <= within_ &&
                          repeating_ + each.took <= within_ / kTimePerRepeating)) &&
          (next == nullptr || tries < next->found.tries_alone)) {
        next = &each;
      }
    }
    if (next == nullptr || !can_go_on()) {
      return false;
    }
    has_begun_alone_ = true;
    ++next->found.tries_alone;
    begin({.round = next->follow_up.smallest(),
           .number = next->found.number,
           .repeats = next,
           .is_meant_alone = true},
          order);
    return true;
  }

  void begin(Job job, Order& order) {
    auto planned = plan_.run_of(job.round, series_.place());
    if (!planned) {
      outcome_.ending = {.reason = Ending::Reason::kUsage, .why = planned.error()};
      return;
    }
    job.plan = *std::move(planned);
    const std::string name = job.repeats == nullptr
                                 ? std::to_string(job.number)
                                 : fmt::format("{}-try-{}", job.number, ++tries_);
    step_(fmt::format("round {}{}: {}", job.number,
                      job.is_meant_alone       ? " again, alone"
                      : job.repeats != nullptr ? " again"
                                               : "",
                      job.round.text()));
    order.jobs.push_back({.plan = job.plan,
                          .name = name,
                          .need = Need::kOptional,
                          .repeat_file = plan_.config_of(job.plan)});
    running_.emplace(name, std::move(job));
    outcome_.jobs = std::max(outcome_.jobs, running_.size());
    for (auto& [other, each] : running_) {
      each.was_crowded = each.was_crowded || running_.size() > 1;
    }
  }

  void take_results() {
    for (const RunReport& report : series_.last()) {
      if (const auto ended = running_.extract(report.job)) {
        take(ended.mapped(), report);
        // The runner records an earlier failed start once the same configuration has served.
        for (const run::SessionResult& failed :
             std::span(series_.failures()).subspan(failures_seen_)) {
          if (failed.folder != report.result.folder &&
              std::ranges::none_of(series_.last(), [&failed](const RunReport& other) {
                return other.result.folder == failed.folder;
              })) {
            Job start = ended.mapped();
            start.is_meant_alone = false;
            take_failure(start, failed, report.took);
          }
        }
        failures_seen_ = series_.failures().size();
      }
    }
  }

  void take(const Job& job, const RunReport& report) {
    const run::SessionResult& result = report.result;
    if (result.error) {
      last_miss_ = {.reason = Ending::Reason::kNoCluster, .why = result.error->message};
    } else {
      has_had_cluster_ = true;
      outcome_.version = result.record.cluster.version;
    }
    const bool has_failed = report.outcome == run::RunOutcome::kSystemFailed;
    const bool counts = has_failed || (report.outcome != run::RunOutcome::kInterrupted &&
                                       !drops_write_check(result));
    if (job.repeats != nullptr && job.is_meant_alone) {
      job.repeats->found.tries_alone -= counts ? 0 : 1;
    } else if (job.repeats != nullptr) {
      job.repeats->follow_up.end_try();
    } else {
      ++(counts ? outcome_.rounds : rounds_withdrawn_);
      outcome_.faults += counts ? confirmed_faults(result.record) : 0;
    }
    if (has_failed) {
      return take_failure(job, result, report.took);
    }
    if (job.repeats != nullptr && report.row) {
      job.repeats->follow_up.count(job.round, false);
    }
    if (job.repeats != nullptr || !counts || count_round(job, report)) {
      tidy_.discard.push_back(result.folder.empty() ? out_ / report.job : result.folder);
    }
  }

  /// Keeps the run if it shows something new, or shows it with less.
  void take_failure(const Job& job, const run::SessionResult& result, load::Duration took) {
    FailedRun run{.round = job.round, .folder = result.folder, .settings = settings_of(job.plan)};
    std::optional<conclude::Statement> hit;
    const auto knobs = cluster::resolve_knobs(job.plan.servers.value(), job.plan.start.knobs);
    for (const Symptom& symptom :
         symptoms_of(result.record, knobs ? *knobs : job.plan.start.knobs, plan_.defects)) {
      auto known = std::ranges::find_if(
          cases_, [&](const Case& each) { return each.found.symptom.is_like(symptom); });
      Case& same = known != cases_.end() ? *known : open_case(symptom, job, run, took);
      same.found.count += job.repeats == nullptr ? 1 : 0;
      same.found.status = std::min(same.found.status, status_of(symptom, job, result.record));
      hit = &same == job.repeats ? symptom.statement : hit;
    }
    std::vector<std::filesystem::path> spare{run.folder};
    if (job.repeats != nullptr && job.repeats->follow_up.count(job.round, hit.has_value())) {
      run.statement = hit;
      if (const auto larger = std::exchange(job.repeats->found.reduced, run)) {
        spare.push_back(larger->folder);
      }
    }
    // The runner keeps a run of each code, whatever its symptoms.
    first_with_code_.try_emplace(failure_code(result.record), run.folder);
    std::ranges::copy_if(spare, std::back_inserter(tidy_.discard),
                         [this](const auto& folder) { return !is_needed(folder); });
  }

  Case& open_case(const Symptom& symptom, const Job& job, const FailedRun& run,
                  load::Duration took) {
    series_.listener().notice(fmt::format(
        "round {} failed after {} s: {}", job.number, elapsed() / std::chrono::seconds{1},
        symptom.known.empty() ? symptom.statement.text : "known: " + symptom.known));
    return cases_.emplace_back(
        Case{.found = {.symptom = symptom,
                       .first = run,
                       .number = job.number,
                       .is_of_repetition = job.repeats != nullptr,
                       .found_after = elapsed(),
                       .status = Status::kExplained},
             .follow_up = FollowUp(job.round, symptom.episode, symptom.at_s, plan_.config),
             .took = took});
  }

  static Status status_of(const Symptom& symptom, const Job& job, const record::RunRecord& record) {
    return !symptom.is_stall() || !job.was_crowded ? Status::kFailed
           : is_machine_to_blame(record)           ? Status::kExplained
                                                   : Status::kUndecided;
  }

  [[nodiscard]] bool is_needed(const std::filesystem::path& folder) const {
    return std::ranges::any_of(first_with_code_,
                               [&](const auto& each) { return each.second == folder; }) ||
           std::ranges::any_of(cases_, [&folder](const Case& each) {
             return each.found.first.folder == folder || each.found.smallest().folder == folder;
           });
  }

  /// Only a running server shows whether it lists its writes.
  bool drops_write_check(const run::SessionResult& result) {
    const auto& error = result.error;
    if (!error || error->kind != run::SessionFailure::kNoLedger || plan_.flags.given("check")) {
      return false;
    }
    if (std::vector<std::string>& checks = plan_.config.checks; checks.front() == "writes") {
      outcome_.left_out.push_back(error->problem);
      checks = {checks.size() > 1 ? checks.back() : "off"};
    }
    return true;
  }

  /// Counts a round without a failure, and returns whether it passed.
  bool count_round(const Job& job, const RunReport& report) {
    const run::SessionResult& result = report.result;
    const auto events_with = [&result](std::string_view code) {
      return static_cast<std::uint64_t>(
          std::ranges::count(result.record.cluster.events, code, &record::EventRecord::code));
    };
    outcome_.slow_stops += events_with("slow_stop");
    outcome_.refused_starts += events_with("damage_refused");
    const std::string caveat = caveat_about(result);
    if (caveat.empty()) {
      outcome_.evidence.add(job.round, job.plan, report);
      return true;
    }
    step_(fmt::format("round {} proves nothing: {}", job.number, caveat));
    const bool is_first_unreadable = record::is_data_unreadable(result.record) &&
                                     !std::exchange(outcome_.has_unreadable_data, true);
    if (++outcome_.undecided == 1 || is_first_unreadable) {
      outcome_.caveat = fmt::format("round {}: {}", job.number, caveat);
      outcome_.caveat_folder =
          result.error && !result.error->logs.empty() ? out_ / report.job : result.folder;
    }
    return false;
  }

  RandomPlan plan_;
  const load::Duration within_;
  const std::chrono::steady_clock::time_point start_;
  const std::filesystem::path out_;
  const Series& series_;
  const cluster::Notice& step_;
  JobGate gate_;
  RandomOutcome outcome_;
  std::map<std::string, Job> running_;  ///< The running jobs, by run name.
  std::deque<Case> cases_;              ///< Jobs point into it.
  Order tidy_;                          ///< What the next order discards.
  std::map<std::string, std::filesystem::path> first_with_code_;
  std::uint64_t rounds_begun_ = 0;
  /// Rounds that were interrupted, were too long, or had an impossible check.
  std::uint64_t rounds_withdrawn_ = 0;
  std::uint64_t tries_ = 0;  ///< Repetitions of any round.
  std::size_t case_slices_ = 0;
  std::size_t failures_seen_ = 0;
  load::Duration repeating_{0};  ///< The share of the elapsed time that repetitions have taken.
  bool has_begun_alone_ = false;
  bool has_had_cluster_ = false;
  std::optional<Ending> last_miss_;
};

}  // namespace

RandomOutcome run_random_chaos(RandomPlan plan, load::Duration within,
                               const std::filesystem::path& out, const Context& context,
                               const cluster::Notice& step) {
  Series series(context, out);
  RandomChaos strategy(std::move(plan), within, out, series, step);
  series.run(strategy.search());
  return strategy.outcome();
}

}  // namespace raftperf::experiment
