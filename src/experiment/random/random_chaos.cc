// SPDX-License-Identifier: Apache-2.0
#include "experiment/random/random_chaos.h"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>

#include "base/files.h"
#include "conclude/conclusion.h"
#include "config/log_pattern.h"
#include "fault/failures.h"

namespace raftperf::experiment {
namespace {

constexpr std::uint64_t kRepeats = 5;
constexpr std::uint64_t kRepeatsOfRareFailure = 15;
constexpr std::uint64_t kFailedStartsMax = 3;  // In a row.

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
  if (const auto failure = std::ranges::find_if(result.record.failures, fault::impairs_cluster);
      failure != result.record.failures.end()) {
    return failure->detail;
  }
  if (result.record.safety.status != SafetyStatus::kOk) {
    return "safety is undecided: " + result.record.safety.detail;
  }
  return confirmed_faults(result.record) == 0 ? "no fault took effect" : "";
}

class RandomChaos {
 public:
  RandomChaos(RandomPlan plan, load::Duration within, std::filesystem::path out,
              const Context& context, const cluster::Notice& step)
      : plan_(std::move(plan)),
        end_(context.now() + within),
        out_(std::move(out)),
        context_(context),
        step_(step) {}

  RandomOutcome run() {
    outcome_.left_out = plan_.left_out;
    hunt();
    if (!outcome_.failures.empty()) {
      FailedRun first = outcome_.failures.front();
      measure_hit_rate(first);
      outcome_.failures.front() = first;
      reduce(first);
    }
    outcome_.is_interrupted = context_.signals.stopping();
    return outcome_;
  }

 private:
  struct Attempt {
    run::Plan plan{};
    run::SessionResult result{};
    std::string code{};  ///< Of its failure.
  };

  [[nodiscard]] bool can_go_on() const {
    return !context_.signals.stopping() && !outcome_.error && outcome_.trouble.empty() &&
           (outcome_.rounds == 0 || context_.now() + plan_.repertoire.window <= end_);
  }

  Attempt attempt(const RandomRound& round, const std::string& name) {
    auto planned = plan_.run_of(round, context_.place);
    if (!planned) {
      outcome_.error = {run::SessionFailure::kUsage, planned.error()};
      return {.result = {.error = outcome_.error}};
    }
    planned->out = out_ / name;
    Attempt made{.plan = *planned, .result = context_.measure(*planned)};
    failed_starts_ = made.result.error ? failed_starts_ + 1 : 0;
    if (failed_starts_ == kFailedStartsMax) {
      outcome_.error = made.result.error;
    }
    if (!made.result.error) {
      made.code = failure_code(made.result.record);
      outcome_.version = made.result.record.cluster.version;
      outcome_.trouble = made.result.trouble;
    }
    return made;
  }

  FailedRun keep(const RandomRound& round, const Attempt& made) {
    if (const auto written =
            write_file(made.result.folder / "repeat.toml", plan_.config_of(made.plan));
        !written) {
      outcome_.trouble = written.error();
    }
    return {.round = round, .record = made.result.record, .folder = made.result.folder};
  }

  static void discard(const std::filesystem::path& folder) {
    std::error_code ignored;
    std::filesystem::remove_all(folder, ignored);
  }

  void hunt() {
    while (outcome_.failures.empty() && can_go_on()) {
      const RandomRound round = plan_.round(++outcome_.rounds);
      step_(fmt::format("round {}: {}", outcome_.rounds, round.text()));
      const Attempt made = attempt(round, std::to_string(outcome_.rounds));
      if (!made.code.empty()) {
        outcome_.failures.push_back(keep(round, made));
      } else if (drops_write_check(made.result) || context_.signals.stopping()) {
        --outcome_.rounds;
        discard(made.result.folder);
      } else {
        count(made);
        discard(made.result.folder);
      }
    }
  }

  /// Only a running server shows whether it lists its writes.
  bool drops_write_check(const run::SessionResult& result) {
    if (!result.error || result.error->kind != run::SessionFailure::kNoLedger ||
        plan_.flags.given("check")) {
      return false;
    }
    outcome_.left_out.push_back(result.error->message.substr(0, result.error->message.find(';')));
    std::vector<std::string>& checks = plan_.repertoire.checks;
    checks = {checks.size() > 1 ? checks.back() : "off"};
    return true;
  }

  void count(const Attempt& made) {
    outcome_.slow_stops += static_cast<std::uint64_t>(std::ranges::count(
        made.result.record.failures, "stop_failed", &record::FailureRecord::code));
    if (const std::string doubt = doubt_about(made.result); !doubt.empty()) {
      step_(fmt::format("round {} proves nothing: {}", outcome_.rounds, doubt));
      if (++outcome_.undecided == 1) {
        outcome_.doubt = fmt::format("round {}: {}", outcome_.rounds, doubt);
      }
      return;
    }
    const record::RunRecord& record = made.result.record;
    RandomEvidence& evidence = outcome_.evidence;
    ++evidence.rounds;
    evidence.faults += confirmed_faults(record);
    evidence.writes += record.verification.acknowledged;
    if (!made.plan.status_protocol.is_untold()) {
      evidence.elections = evidence.elections.value_or(0) + record.cluster.leader_changes;
    }
    if (const auto snapshots = installed_snapshots(made.plan, made.result)) {
      evidence.snapshots = evidence.snapshots.value_or(0) + *snapshots;
    }
  }

  /// Keeps the directory if the run shows a new kind of failure, or the first kind again.
  Attempt repeat(const RandomRound& round) {
    step_(fmt::format("round {} failed; try {}: {}", outcome_.rounds, ++tries_, round.text()));
    Attempt made = attempt(round, fmt::format("{}-try-{}", outcome_.rounds, tries_));
    const auto is_same = [&made](const FailedRun& known) {
      return failure_code(known.record) == made.code;
    };
    if (!made.code.empty() && std::ranges::none_of(outcome_.failures, is_same)) {
      outcome_.failures.push_back(keep(round, made));
    } else if (!is_same(outcome_.failures.front())) {
      discard(made.result.folder);
    }
    return made;
  }

  void measure_hit_rate(FailedRun& failed) {
    for (std::uint64_t wanted = kRepeats; failed.tries < wanted && can_go_on();) {
      const Attempt made = repeat(failed.round);
      if (made.code == failure_code(failed.record)) {
        ++failed.hits;
        discard(made.result.folder);
      } else if (made.result.error || context_.signals.stopping()) {
        continue;
      }
      if (++failed.tries == kRepeats && failed.hits == 0) {
        wanted = kRepeatsOfRareFailure;
      }
    }
  }

  /// A kind is dropped only if the failure occurs without it. A kind that stays may be unneeded
  /// too.
  void reduce(const FailedRun& first) {
    // So many tries show a failure that is as frequent as before with a chance of at least 86 %.
    const std::uint64_t tries =
        first.hits == 0 ? 0 : (2 * first.tries + first.hits - 1) / first.hits;
    std::optional<FailedRun> smallest;
    for (const std::string& kind : first.round.kinds()) {
      const RandomRound fewer = smallest.value_or(first).round.without(kind);
      for (std::uint64_t i = 0; i < tries && !fewer.faults.empty() && can_go_on(); ++i) {
        if (const Attempt made = repeat(fewer); made.code == failure_code(first.record)) {
          discard(smallest ? smallest->folder : "");
          smallest = keep(fewer, made);
          break;
        }
      }
    }
    if (smallest) {
      measure_hit_rate(*smallest);
    }
    outcome_.reduced = std::move(smallest);
  }

  RandomPlan plan_;
  const std::chrono::steady_clock::time_point end_;
  const std::filesystem::path out_;
  const Context& context_;
  const cluster::Notice& step_;
  RandomOutcome outcome_;
  std::uint64_t failed_starts_ = 0;
  std::uint64_t tries_ = 0;
};

}  // namespace

std::string failure_code(const record::RunRecord& record) {
  if (record.safety.status == SafetyStatus::kViolated) {
    return "safety_violated";
  }
  const auto found = std::ranges::find_if(record.failures, [](const record::FailureRecord& each) {
    return fault::impairs_cluster(each) &&
           conclude::definition_of(each.code).effect == conclude::Effect::kFailure;
  });
  return found == record.failures.end() ? "" : found->code;
}

RandomOutcome run_random_chaos(RandomPlan plan, load::Duration within,
                               const std::filesystem::path& out, const Context& context,
                               const cluster::Notice& step) {
  return RandomChaos(std::move(plan), within, out, context, step).run();
}

}  // namespace raftperf::experiment
