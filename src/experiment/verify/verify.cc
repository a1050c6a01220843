// SPDX-License-Identifier: Apache-2.0
#include "experiment/verify/verify.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <sstream>

#include "base/units.h"
#include "conclude/statements.h"

namespace raftperf::experiment {
namespace {

using verify::Check;
using verify::Measured;
using verify::Step;

/// Does the runs of one verification.
class Runs {
 public:
  Runs(const VerifyPlan& common, const Context& context) : common_(common), context_(context) {}

  [[nodiscard]] Result<run::Plan> plan(const run::LoadRequest& request) const {
    return run::plan_request(request, common_.options, common_.system, context_.place);
  }

  Result<Measured> run(const Step& step) {
    auto plan = this->plan(step.request);
    if (!plan) {
      add("bad_options");
      return Error{plan.error()};
    }
    return measure(step, *std::move(plan));
  }

  Result<std::vector<Check>> check_admission(const verify::CheckNames& wanted) {
    if (const auto plan = this->plan({}); !plan) {
      add("bad_options");
      return Error{plan.error()};
    }
    return verify::check_admission(
        {.system = common_.system,
         .options = common_.options,
         .place = context_.place,
         .measure = [this](const Step& step,
                           run::Plan plan) { return measure(step, std::move(plan)); },
         .release = [this] { context_.measurer.release(); }},
        wanted);
  }

  Result<Measured> measure(const Step& step, run::Plan plan) {
    plan.out = common_.out / step.name;
    plan.idle_p50 = plan.reuses_nodes ? std::nullopt : std::optional(idle_p50_);
    context_.listener.notice(fmt::format("{}: {}", step.name, to_text(step.request)));
    run::SessionResult result = context_.measure(plan);
    if (result.record.safety.status == SafetyStatus::kViolated) {
      violations_.push_back({.name = "safety",
                             .expected = "ok",
                             .measured = "violated",
                             .published = "",
                             .outcome = Check::Outcome::kFailed,
                             .remark = fmt::format("{}; see {}", result.record.safety.detail,
                                                   result.folder.string())});
    }
    if (!result.record.failures.empty()) {
      const auto failure = conclusion_of(conclude::statements_of(result.record));
      context_.listener.notice(fmt::format("{} See {}", failure.headline, result.folder.string()));
      add(result.record.failures.front().code);
    }
    if (context_.signals.stopping()) {
      add("command_interrupted");
      return Error{"interrupted"};
    }
    if (result.error) {
      add(result.error->kind == run::SessionFailure::kUsage ? "bad_options" : "no_cluster");
      return Error{result.error->message};
    }
    auto seconds = verify::read_seconds(result.folder);
    if (!result.trouble.empty() || !seconds) {
      add("not_written");
      return Error{result.trouble.empty() ? seconds.error() : result.trouble};
    }
    if (idle_p50_.count() == 0) {
      idle_p50_ = load::Duration{result.record.cluster.idle_p50_ns.value_or(0)};
    }
    return Measured{.record = std::move(result.record),
                    .folder = std::move(result.folder),
                    .seconds = *std::move(seconds),
                    .core_of_its_own = plan.load.core_of_its_own};
  }

  /// A failed check for each run that violated safety.
  [[nodiscard]] const std::vector<Check>& violations() const noexcept { return violations_; }

  /// Why a run could not be done, and failures of the system.
  [[nodiscard]] const conclude::Statements& statements() const noexcept { return statements_; }
  [[nodiscard]] bool was_interrupted() const { return context_.signals.stopping(); }

 private:
  void add(std::string_view code) { statements_.push_back(conclude::statement(code)); }

  const VerifyPlan& common_;
  const Context& context_;
  load::Duration idle_p50_{0};  ///< Of a cluster that runs already, before the first run.
  conclude::Statements statements_;
  std::vector<Check> violations_;
};

/// The stopped leader; undecided where nobody can stop it.
Result<std::vector<Check>> check_stall(const std::string& system,
                                       const verify::Published& published, const Runs& runs,
                                       const verify::Runner& runner) {
  const auto plan = runs.plan({.fault = "stop-leader@1s+1s"});
  return plan || !runs.plan({})
             ? verify::check_stall(system, published, runner)
             : std::vector{verify::decided(
                   {.name = "stall", .expected = "a stopped leader", .measured = "-"}, false,
                   "no leader could be stopped: " + plan.error())};
}

/// The checks of the load generator.
Result<std::vector<Check>> check_measurement(const std::string& system,
                                             const verify::CheckNames& wanted, const Place& place,
                                             Runs& runs) {
  const verify::Published published(place.root / "sweep" / "published");
  const verify::Runner runner = [&runs](const Step& step) { return runs.run(step); };
  std::vector<Check> checks;
  if (wanted.contains("stall")) {
    TRY_ASSIGN(checks, check_stall(system, published, runs, runner));
  }
  if (wanted.contains("modes")) {
    const auto modes = verify::check_modes(system, published, runner);
    if (!modes && (checks.empty() || runs.was_interrupted())) {
      return Error{modes.error()};
    }
    if (!modes) {  // what the other group has found stands
      checks.push_back(
          verify::decided({.name = "all the other checks", .expected = "runs", .measured = "-"},
                          false, modes.error()));
      return checks;
    }
    checks.insert(checks.end(), modes->checks.begin(), modes->checks.end());
    checks.push_back(verify::check_percentiles(modes->open, place.build / "java"));
  }
  return checks;
}

bool is_admission(std::string_view name) {
  return std::ranges::count(verify::kAdmissionChecks, name) > 0;
}

Result<std::vector<Check>> check(const std::string& system, const verify::CheckNames& wanted,
                                 const Place& place, Runs& runs) {
  TRY_ASSIGN(std::vector<Check> checks, check_measurement(system, wanted, place, runs));
  if (std::ranges::none_of(wanted, is_admission)) {
    return checks;
  }
  const auto admission = runs.check_admission(wanted);
  if (runs.was_interrupted() || (!admission && checks.empty())) {
    return Error{admission ? "interrupted" : admission.error()};
  }
  if (admission) {
    checks.insert(checks.end(), admission->begin(), admission->end());
  } else {
    checks.push_back(verify::decided({.name = "admission", .expected = "runs", .measured = "-"},
                                     false, admission.error()));
  }
  return checks;
}

std::string all_checks(const std::vector<Check>& checks) {
  return fmt::format("{} check{}", checks.size(), checks.size() == 1 ? "" : "s");
}

/// Without its full stop; empty if no check failed.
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
  known.insert(known.end(), verify::kAdmissionChecks.begin(), verify::kAdmissionChecks.end());
  verify::CheckNames names;
  std::istringstream words(text.empty() ? "" : text + ",");
  for (std::string word; std::getline(words, word, ',');) {
    if (std::ranges::count(known, word) == 0) {
      return Error{
          fmt::format("--only {}: unknown check; use {}", in_quotes(word), fmt::join(known, ", "))};
    }
    for (const std::string_view name : known) {
      if (name != "admission" && (name == word || (word == "admission" && is_admission(name)))) {
        names.emplace(name);
      }
    }
  }
  return names;
}

VerifyOutcome run_verify(const VerifyPlan& plan, const Context& context) {
  Runs runs(plan, context);
  const std::string system = name_of(plan.system, context.place);
  const auto checked =
      check(system, plan.only.empty() ? *parse_verify_checks("stall,modes,admission") : plan.only,
            context.place, runs);
  VerifyOutcome outcome{.checks = runs.violations()};
  conclude::Statements statements = runs.statements();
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
            is_admission(check.name));
  };
  if (checked ? !std::ranges::all_of(outcome.checks, is_fine) : statements.empty()) {
    statements.push_back(
        conclude::statement("check_failed", failure_clause(system, outcome.checks)));
  }
  const conclude::Conclusion conclusion =
      conclusion_of(statements, passed_sentence(system, outcome.checks));
  outcome.status = conclusion.status;
  outcome.headline = conclusion.headline;
  return outcome;
}

}  // namespace raftperf::experiment
