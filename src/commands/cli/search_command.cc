// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <string>

#include "base/enum_name.h"
#include "base/json_text.h"
#include "base/numbers.h"
#include "base/prefixed.h"
#include "base/units.h"
#include "cli/console.h"
#include "cli/machine_warning.h"
#include "cli/print_answer.h"
#include "cli/search_budget.h"
#include "experiment/search/strategy.h"
#include "report/answer.h"
#include "report/report.h"

namespace raftperf::cli {
namespace {

using experiment::SearchOutcome;
using record::Json;

/// Adds what the findings of the rows do not say.
void add_statements(const SearchOutcome& outcome, const analysis::Capacity& capacity,
                    conclude::Statements& statements) {
  for (const conclude::Statement& each : outcome.statements) {
    if (!each.text.empty() ||
        std::ranges::count(statements, each.code, &conclude::Statement::code) == 0) {
      statements.push_back(each);
    }
  }
  if (!outcome.has_ended_early && capacity.bound == analysis::Bound::kClient) {
    statements.push_back(conclude::statement("no_figure"));
  } else if (!outcome.has_ended_early && !capacity.within_target) {
    statements.push_back(conclude::statement("no_rate"));
  }
}

Json run_json(const analysis::Trial& trial) {
  const analysis::SweepRow& row = *trial.row;
  return {{"rate_per_s", trial.rate_per_s},
          {"measure_s", row.measure_s.value_or(0)},
          {"trial", row.trial},
          {"outcome", enum_name(trial.outcome, {"passed", "failed", "invalid"})},
          {"failures", analysis::to_json(trial.failures)},
          {"p50_us", micros_json(row.p50_ns)},
          {"p99_us", micros_json(row.p99_ns)},
          {"rig", to_string(row.rig)},
          {"folder", row.folder}};
}

/// The target as the JSON field `demand` states it.
std::string demand_text(const analysis::Target& target) {
  std::string text = "load CARRIED";
  for (const auto& [name, limit] : analysis::kTargetPercentiles) {
    if (target.*limit) {
      text += fmt::format(", {} at most {} us", name, report::micros_text(target.*limit));
    }
  }
  if (target.p99_over_p50_max) {
    text += fmt::format(", p99 at most {:g} x p50", *target.p99_over_p50_max);
  }
  return text;
}

Json to_json(const std::string& system, const SearchOutcome& outcome,
             const std::vector<analysis::SweepRow>& rows, const analysis::Answer& answer,
             const analysis::Capacity& capacity, const std::string& folder) {
  Json list = Json::array();
  for (const analysis::SweepRow& row : rows) {
    if (row.offered_per_s && row.trial != analysis::kInspectionTrial) {
      list.push_back(run_json(analysis::judge_trial(row, answer.target)));
    }
  }
  return {{"system", system},
          {"answer", to_json(answer)},
          {"target", to_json(answer.target)},
          {"demand", demand_text(answer.target)},
          {"interrupted", outcome.is_interrupted},
          {"found", !outcome.has_ended_early && capacity.within_target},
          {"highest_passing_per_s", optional_json(capacity.passing_per_s)},
          {"lowest_failing_per_s", optional_json(capacity.failing_per_s)},
          {"failed_by_rig", capacity.bound == analysis::Bound::kClient},
          {"runs", list},
          {"folder", folder}};
}

/// `raftperf search SYSTEM`: the highest rate that it sustains, by runs of the same kind as
/// those of `raftperf run`.
class SearchCommand final : public Command {
 public:
  explicit SearchCommand(const Arguments& root)
      : Command(root, "search", "Find the highest rate that a system sustains"),
        options_([](const OptionSpec& spec) { return spec.suits_many_loads(); }) {
    arguments()
        .add_option("system", system_, "system name, description file, or sim (simulated)")
        .required();
    arguments().add_option("--bound", bound_, "highest allowed ratio p99 / p50").type_name("RATIO");
    arguments()
        .add_option("--away", away_, "a follower is down this long and must catch up")
        .type_name("TIME");
    arguments().add_flag("--json", json_, "print JSON");
    arguments().add_flag("--markdown", markdown_, "print the result for a pull request");
    arguments().add_flag("--verbose", verbose_, "also print the details, and every step");
    budget_.add_to(arguments(), options_);
    arguments().set_main_options({"--p99", "--within", "--precision", "--away", "--reads",
                                  "--workload", "--profile", "--durability", "--deployment",
                                  "--nodes", "--set", "--out", "--json", "--markdown",
                                  "--verbose"});
    arguments().add_examples({"raftperf search libraft                      # p99 up to 10 ms",
                              "raftperf search libraft --p99.9 50ms",
                              "raftperf search etcd --away 5s --p99 1s",
                              "raftperf search libraft --within 5m --precision 20"});
  }

  Result<int> execute(const Place& place) override {
    TRY(options_.resolve());
    TRY(take_away());
    TRY_ASSIGN(const auto goal, budget_.goal(options_));
    TRY_ASSIGN(auto plan, experiment::plan_search(system_, options_, goal, place));
    system_ = plan.system;
    analysis::Target& target = plan.search.target;
    if (bound_ != 0) {
      TRY(check_bound(bound_));
      target.p99_over_p50_max = bound_;
    }
    const Output output = output_of(json_, markdown_);
    Console console(place, output, Console::Shows::kLongSteps, verbose_);
    TRY(console.set_up(options_));
    TRY_ASSIGN(auto folder, new_folder(options_, system_ + "-search"));
    const std::string out = folder.path();
    std::FILE* stream = news_of(output);
    say(stream, "{}: the highest rate with {}, within {}\nresults go to {}\n", system_,
        report::target_text(target), sweep::rough_text(plan.within), out);
    if (!away_.empty()) {
      say(stream, "in each trial a follower is down for {} and must catch up\n", away_);
    }
    std::fflush(stream);
    const experiment::Context& context = console.start();
    warn_of_machine({&plan, 1}, context);
    const SearchOutcome outcome = run_search(plan, context, folder);
    console.finish();
    const analysis::Capacity capacity = analysis::capacity_of(folder.rows(), target);
    analysis::Answer answer = analysis::answer(folder.rows(), target);
    if (!outcome.problem.empty()) {
      answer.add_unmeasured(system_, outcome.problem);
    }
    add_statements(outcome, capacity, answer.statements);
    store_figures(folder, answer);
    if (json_) {
      say(stdout, "{}\n",
          json_text(to_json(system_, outcome, folder.rows(), answer, capacity, out)));
    } else if (!folder.rows().empty()) {
      say(stdout, "\n{}", answer_text(answer, format_of(output), report::detail_of(verbose_)));
      say(stream, "records     {}\n", out);
    }
    return conclusion_of(answer.statements).status;
  }

 private:
  /// Starts every trial with a follower down.
  Result<void> take_away() {
    if (away_.empty()) {
      return {};
    }
    TRY_ASSIGN(const auto away, prefixed("--away ", parse_duration(away_)));
    if (away < std::chrono::milliseconds(100) || away > std::chrono::hours(1)) {
      return Error::invalid("--away {}: from 100ms to 1h", away_).advise("example: 5s");
    }
    const auto spare = std::chrono::seconds(2);  // For the restart, and one round of catching up.
    if (!options_.given("measure")) {
      TRY(options_.give("measure", format_duration(2 * away + spare)));
    } else if (options_.duration("measure") < away + spare) {
      return Error::invalid("--away leaves no time to catch up")
          .advise("make --measure at least 2s longer");
    }
    if (!options_.given("check")) {  // A key for each write would lower the result.
      TRY(options_.give("check", "off"));
    }
    return options_.give("fault", "kill-follower@0s+" + format_duration(away));
  }

  Options options_;
  std::string system_;
  SearchBudget budget_{.within = "10m", .precision_percent = 5};
  std::string away_;
  double bound_ = 0;
  bool json_ = false;
  bool markdown_ = false;
  bool verbose_ = false;
};

}  // namespace

std::unique_ptr<Command> make_search_command(const Arguments& root) {
  return std::make_unique<SearchCommand>(root);
}

}  // namespace raftperf::cli
