// SPDX-License-Identifier: Apache-2.0

#include "base/say.h"
#include "cli/console.h"
#include "cli/default_system.h"
#include "cli/machine_warning.h"
#include "cli/print_answer.h"
#include "cli/search_budget.h"
#include "cli/selftest_command.h"
#include "experiment/bench/bench.h"
#include "experiment/command_line.h"
#include "kubernetes/plan/plan_model.h"

namespace raftperf::cli {
namespace {

constexpr const char* kWithin = "110s";
constexpr double kPrecisionPercent = 10;
constexpr std::chrono::seconds kQuickWithin{32};  // Five systems stay under three minutes.

/// `raftperf bench [SYSTEM...]`: from nothing to the answer: how much load does each system carry
/// within the target on this machine?
class BenchCommand final : public Command {
 public:
  explicit BenchCommand(const Arguments& root)
      : Command(root, "bench", "Find the rate to plan with in two minutes, or compare systems"),
        options_([](const OptionSpec& spec) { return spec.suits_many_loads(); }) {
    arguments().add_option("systems", systems_, "system names or description files [libraft]");
    arguments().add_flag("--json", json_, "print JSON");
    arguments().add_flag("--markdown", markdown_, "print the comparison for a pull request");
    arguments().add_flag("--verbose", verbose_, "also print the details, and every step");
    arguments().add_flag("--quick", quick_,
                         "only the throughput, in about half a minute per system");
    budget_.add_to(arguments(), options_);
    arguments().set_main_options({"--quick", "--within", "--p99", "--reads", "--workload",
                                  "--profile", "--value-size", "--durability", "--deployment",
                                  "--on", "--set", "--out", "--json", "--markdown", "--verbose"});
    arguments().add_examples(
        {"raftperf bench                               # libraft",
         "raftperf bench libraft openraft etcd-raft    # which one is fastest?",
         "raftperf bench openraft --durability fsync   # with a durable log"});
  }

  Result<int> execute(const Place& place) override {
    TRY(options_.resolve());
    if (systems_.empty()) {
      systems_ = {default_system(options_, place)};
    }
    TRY_ASSIGN(auto goal, budget_.goal(options_));
    if (quick_) {
      TRY(shorten(goal));
    } else if (!budget_.within_option.given() && !run::is_kubernetes(options_)) {
      goal.within = experiment::default_bench_time(options_, systems_.size());
      TRY(options_.set("measure", std::string(options_.text("measure"))));
    }
    experiment::Problems problems = experiment::remove_missing(systems_, options_, place);
    for (const auto& [system, why] : problems) {
      say(stderr, "raftperf: {} cannot be started: {}\n", system, why);
    }
    if (systems_.empty()) {
      return kUsage;
    }
    TRY_ASSIGN(auto plans, experiment::plan_bench(systems_, options_, goal, place));
    std::map<std::string, std::string> words;
    for (const experiment::SearchPlan& plan : plans) {
      TRY_ASSIGN(const auto first, plan.run_of({.measure_s = plan.search.short_s},
                                               experiment::ClusterState::kCold, {}, place));
      words[plan.system] = experiment::system_words(first.session, options_);
    }
    const Output output = output_of(json_, markdown_);
    Console console(place, output, Console::Shows::kLongSteps, verbose_);
    TRY(console.set_up(options_));
    TRY_ASSIGN(auto folder, new_folder(options_, "bench"));
    std::FILE* stream = news_of(output);
    say(stream, "checking the load generator\nrecords go to {}\n", folder.path().string());
    std::fflush(stream);
    if (const int tested = run_selftest(place, Output::kText, report::Detail::kSummary);
        tested != kDone) {
      return tested;
    }
    const experiment::Context& context = console.start();
    warn_of_machine(plans, context);
    const auto statements = experiment::run_bench(plans, context, folder, problems);
    console.finish();
    return folder.rows().empty() && output != Output::kJson
               ? conclusion_of(statements).status
               : print_answer(place, folder, goal.target, output, report::detail_of(verbose_),
                              problems, statements, words);
  }

 private:
  /// Leaves alone what the user has chosen.
  Result<void> shorten(experiment::SearchGoal& goal) {
    goal.within = budget_.within_option.given() ? goal.within : kQuickWithin;
    goal.finds_limit = false;
    for (const auto& [name, value] :
         {std::pair("warmup", "200ms"), std::pair("measure", "400ms")}) {
      TRY(options_.given(name) ? Result<void>() : options_.set(name, value));
    }
    return {};
  }

  std::vector<std::string> systems_;
  SearchBudget budget_{.within = kWithin, .precision_percent = kPrecisionPercent};
  Options options_;
  bool json_ = false;
  bool markdown_ = false;
  bool quick_ = false;
  bool verbose_ = false;
};

}  // namespace

std::unique_ptr<Command> make_bench_command(const Arguments& root) {
  return std::make_unique<BenchCommand>(root);
}

}  // namespace raftperf::cli
