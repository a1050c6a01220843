// SPDX-License-Identifier: Apache-2.0
#include "experiment/verify/verify.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <sstream>

#include "base/collections.h"
#include "base/units.h"
#include "conclude/statements.h"

namespace raftperf::experiment {
namespace {

using verify::Check;
using verify::Measured;
using verify::Step;

bool is_conformance(std::string_view name) { return contains(verify::kConformanceChecks, name); }

class VerifyStrategy {
 public:
  VerifyStrategy(const VerifyPlan& common, const Series& series)
      : common_(common), series_(series), system_(name_of(common.system, series.place())) {}

  Strategy check(verify::CheckNames wanted) {
    if (const auto base = plan({}); !base) {
      statements_.push_back(conclude::statement("bad_options"));
      problem_ = base.error();
      co_return;
    }
    if (wanted.contains("stall")) {
      co_yield check_stall();
    }
    if (wanted.contains("modes") && problem_.empty()) {
      co_yield check_modes();
    }
    if (std::ranges::any_of(wanted, is_conformance) && problem_.empty()) {
      co_yield check_conformance(wanted);
    }
  }

  /// The error says why the checks could not be completed. Runs Java for one of them.
  /// REQUIRES: the series has ended.
  [[nodiscard]] Result<std::vector<Check>> checks() const {
    if (series_.is_over() || !problem_.empty()) {
      return Error::unavailable(series_.is_interrupted() ? "interrupted"
                                : problem_.empty()       ? series_.problem()
                                                         : problem_);
    }
    std::vector<Check> all = of_measurement_;
    if (modes_) {
      all.push_back(verify::check_percentiles(modes_->open, series_.place().build / "java"));
    }
    all.insert(all.end(), of_conformance_.begin(), of_conformance_.end());
    return all;
  }

  /// Why a run could not be done.
  [[nodiscard]] const conclude::Statements& statements() const noexcept { return statements_; }

 private:
  [[nodiscard]] Result<run::Plan> plan(const run::LoadRequest& request) const {
    return run::plan_request(request, common_.options, common_.system, series_.place());
  }

  [[nodiscard]] verify::Published published() const {
    return verify::Published(series_.place().root / "sweep" / "published");
  }

  /// Sets `last_`.
  Strategy measure(Step step, run::Plan plan) {
    plan.idle_p50 = plan.reuses_nodes ? std::nullopt : std::optional(idle_p50_);
    const bool core_of_its_own = plan.load.core_of_its_own;
    series_.listener().notice(fmt::format("{}: {}", step.name, to_text(step.request)));
    RunRequest request{.plan = std::move(plan), .name = step.name, .need = Need::kOptional};
    co_yield to_measure(std::move(request));
    last_ = take(series_.last().front(), core_of_its_own);
  }

  Result<Measured> take(const RunReport& report, bool core_of_its_own) {
    const run::SessionResult& result = report.result;
    if (series_.is_over()) {
      return Error::unavailable(series_.is_interrupted() ? "interrupted" : series_.problem());
    }
    if (result.error) {
      statements_.push_back(conclude::statement(
          report.outcome == run::RunOutcome::kWrongUsage ? "bad_options" : "no_cluster"));
      return Error::unavailable(result.error->message);
    }
    auto seconds = verify::read_seconds(result.folder);
    if (!seconds) {
      statements_.push_back(conclude::statement("not_written"));
      return seconds.failure();
    }
    if (idle_p50_.count() == 0) {
      idle_p50_ = load::Duration{result.record.cluster.idle_p50_ns.value_or(0)};
    }
    return Measured{.record = result.record,
                    .folder = result.folder,
                    .seconds = *std::move(seconds),
                    .core_of_its_own = core_of_its_own};
  }

  /// Ends at the first step without a result, whose error is then in `last_`.
  Strategy follow(verify::Steps steps, Measured& last) {
    while (std::optional<Step> step = steps.next()) {
      if (common_.options.given("warmup")) {
        step->request.warmup.reset();
      }
      const auto planned = plan(step->request);
      if (!planned) {
        statements_.push_back(conclude::statement("bad_options"));
        last_ = planned.failure();
        co_return;
      }
      co_yield measure(*step, *planned);
      if (!last_) {
        co_return;
      }
      last = *last_;
    }
  }

  /// The stopped leader; undecided where nobody can stop it.
  Strategy check_stall() {
    if (const auto stop = plan({.fault = "stop-leader@1s+1s"}); !stop) {
      of_measurement_.push_back(
          verify::decided({.name = "stall", .expected = "a stopped leader", .measured = "-"}, false,
                          "no leader could be stopped: " + stop.error()));
      co_return;
    }
    Measured last;
    co_yield follow(verify::check_stall(system_, published(), last, of_measurement_), last);
    problem_ = last_ ? "" : last_.error();
  }

  Strategy check_modes() {
    const std::uint64_t chains =
        common_.options.given("threads") ? common_.options.count("threads") : 0;
    Measured last;
    co_yield follow(verify::check_modes(system_, published(), chains, last, modes_), last);
    if (modes_) {
      of_measurement_.insert(of_measurement_.end(), modes_->checks.begin(), modes_->checks.end());
    } else {
      leave_undecided("all the other checks", last_ ? modes_.error() : last_.error());
    }
  }

  Strategy check_conformance(verify::CheckNames wanted) {
    Options options = common_.options;  // These two are for the checks of the measurement.
    options.reset("threads");
    options.reset("warmup");
    const verify::ConformanceContext conformance{
        .system = common_.system,
        .options = options,
        .series = series_,
        .measure = [this](Step step,
                          run::Plan plan) { return measure(std::move(step), std::move(plan)); },
        .last = last_};
    Result<std::vector<Check>> checks = Error{};
    co_yield verify::check_conformance(conformance, wanted, checks);
    if (checks) {
      of_conformance_.insert(of_conformance_.end(), checks->begin(), checks->end());
    } else {
      leave_undecided("admission", checks.error());
    }
  }

  /// What an earlier group of checks has found stands.
  void leave_undecided(const std::string& name, const std::string& why) {
    if (of_measurement_.empty()) {
      problem_ = why;
    } else {
      of_conformance_.push_back(
          verify::decided({.name = name, .expected = "runs", .measured = "-"}, false, why));
    }
  }

  const VerifyPlan& common_;
  const Series& series_;
  const std::string system_;
  /// The idle p50 of a cluster that runs already, before the first run.
  load::Duration idle_p50_{0};
  Result<Measured> last_ = Error{};
  Result<verify::ModesChecked> modes_ = Error{};
  std::vector<Check> of_measurement_;
  std::vector<Check> of_conformance_;
  std::string problem_;
  conclude::Statements statements_;
};

/// Reports each failure of the system, and returns a failed check for each violation of safety.
std::vector<Check> report_failures(const Series& series) {
  std::vector<Check> violations;
  for (const run::SessionResult& failed : series.failures()) {
    const record::RunRecord& record = failed.record;
    if (record.safety.status == SafetyStatus::kViolated) {
      violations.push_back(
          {.name = "safety",
           .expected = "ok",
           .measured = "violated",
           .published = "",
           .outcome = Check::Outcome::kFailed,
           .remark = fmt::format("{}; see {}", record.safety.detail, failed.folder.string())});
    }
    if (!record.failures.empty()) {
      series.listener().notice(fmt::format("{} See {}",
                                           conclusion_of(conclude::statements_of(record)).headline,
                                           failed.folder.string()));
    }
  }
  return violations;
}

std::string all_checks(const std::vector<Check>& checks) {
  return fmt::format("{} check{}", checks.size(), checks.size() == 1 ? "" : "s");
}

/// The clause about a failed check, without its full stop; empty if no check failed.
std::string failure_clause(const std::string& system, const std::vector<Check>& checks) {
  const auto failure = std::ranges::find(checks, Check::Outcome::kFailed, &Check::outcome);
  if (failure == checks.end() || failure->name == "safety") {
    return "";
  }
  const auto failed = std::ranges::count(checks, Check::Outcome::kFailed, &Check::outcome);
  return fmt::format("{} fails {} of {}: {}{}", system, failed, all_checks(checks), failure->name,
                     failed == 1 ? "" : fmt::format(" and {} more", failed - 1));
}

/// Empty if a check failed, or none was made.
std::string passed_sentence(const std::string& system, const std::vector<Check>& checks) {
  const auto count = [&checks](Check::Outcome outcome) {
    return std::ranges::count(checks, outcome, &Check::outcome);
  };
  if (checks.empty() || count(Check::Outcome::kFailed) > 0) {
    return "";
  }
  const auto open = count(Check::Outcome::kUndecided);
  return fmt::format("{} passes {} of {}{}.", system, count(Check::Outcome::kPassed),
                     all_checks(checks),
                     open == 0 ? "" : fmt::format("; {} could not be decided", open));
}

}  // namespace

Result<verify::CheckNames> parse_verify_checks(const std::string& text) {
  std::vector<std::string_view> known{"stall", "modes", "admission"};
  known.insert(known.end(), verify::kConformanceChecks.begin(), verify::kConformanceChecks.end());
  verify::CheckNames names;
  std::istringstream words(text.empty() ? "" : text + ",");
  for (std::string word; std::getline(words, word, ',');) {
    if (!contains(known, word)) {
      return Error::invalid("--only {}: unknown check", in_quotes(word))
          .advise("use {}", fmt::join(known, ", "));
    }
    for (const std::string_view name : known) {
      if (name != "admission" && (name == word || (word == "admission" && is_conformance(name)))) {
        names.emplace(name);
      }
    }
  }
  return names;
}

bool has_passed_safety_check(const std::vector<Check>& checks) {
  return std::ranges::any_of(checks, [](const Check& check) {
    return check.outcome == Check::Outcome::kPassed &&
           (check.name == "replicas" || check.name == "linearizable" || check.name == "log" ||
            check.name == "power-loss");
  });
}

VerifyOutcome run_verify(const VerifyPlan& plan, const Context& context) {
  Series series(context, plan.out);
  VerifyStrategy strategy(plan, series);
  series.run(strategy.check(plan.only.empty() ? *parse_verify_checks("stall,modes,admission")
                                              : plan.only));
  const std::string system = name_of(plan.system, context.place);
  const auto checked = strategy.checks();
  VerifyOutcome outcome{.checks = report_failures(series)};
  conclude::Statements statements = series.completed(strategy.statements());
  if (!outcome.checks.empty()) {
    statements.push_back(conclude::statement("safety_violated", "SAFETY VIOLATED by " + system));
  }
  if (checked) {
    outcome.checks.insert(outcome.checks.end(), checked->begin(), checked->end());
  } else {
    outcome.problem = checked.error();
  }
  // Most users have no root, and their scripts expect 0 of a system in which nothing is wrong.
  const auto is_fine = [&plan](const Check& check) {
    return check.outcome == Check::Outcome::kPassed ||
           (check.outcome == Check::Outcome::kUndecided && plan.only.empty() &&
            is_conformance(check.name));
  };
  if (checked ? !std::ranges::all_of(outcome.checks, is_fine) : statements.empty()) {
    statements.push_back(
        conclude::statement("check_failed", failure_clause(system, outcome.checks)));
  }
  std::string result = passed_sentence(system, outcome.checks);
  if (plan.only.empty() && !result.empty() && !has_passed_safety_check(outcome.checks)) {
    statements.push_back(conclude::statement(
        "check_unfinished", fmt::format("{} does not pass: no safety check was decided", system)));
    result.clear();
  }
  const conclude::Conclusion conclusion = conclusion_of(statements, result);
  outcome.status = conclusion.status;
  outcome.headline = conclusion.headline;
  return outcome;
}

}  // namespace raftperf::experiment
