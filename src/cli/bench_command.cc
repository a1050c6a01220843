// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <map>
#include <string>
#include <vector>

#include "base/units.h"
#include "cli/search_runner.h"
#include "config/system_descriptor.h"
#include "report/report.h"

namespace raftperf::cli {
namespace {

constexpr const char* kWithin = "2m";

/// Measures the rates that may turn out to be common to all systems, while the cluster is warm:
/// none above `common_per_s`, which it lowers, and for the last system only the highest.
void measure_references(const SearchPlan& plan, bool is_last, SearchRunner& runner,
                        double& common_per_s) {
  auto trials = experiment::reference_trials(runner.rows(), plan.search);
  std::erase_if(trials, [&](const auto& trial) { return trial.rate_per_s > common_per_s; });
  if (trials.empty() || runner.status() != kDone) {
    return;
  }
  common_per_s = trials.front().rate_per_s;
  trials.resize(is_last ? 1 : trials.size());
  for (const experiment::TrialRequest& trial : trials) {
    runner.measure(trial);
  }
}

/// Systems whose programs are not on this machine, each with what to do about it.
std::map<std::string, std::string> missing_of(const std::vector<std::string>& systems,
                                              const Place& place) {
  std::map<std::string, std::string> missing;
  for (const std::string& name : systems) {
    const auto system = cluster::find_system(place.root, name);
    if (!system) {
      continue;  // `sim`, or a mistake that the plan names
    }
    if (const auto available = cluster::find_executable(*system, place.build); !available.built) {
      missing[name] = available.remedy;
    }
  }
  return missing;
}

/// `raftperf bench [SYSTEM...]`: from nothing to the answer: how much load does each system carry
/// within the target on this machine?
class BenchCommand final : public Command {
 public:
  explicit BenchCommand(const Arguments& root)
      : Command(root, "bench", "Compare the capacity of systems, 1 to 4 minutes each"),
        options_([](const OptionSpec& spec) { return spec.suits_many_loads(); }) {
    arguments().add_option("systems", systems_, "folders of systems/ [libraft]");
    arguments().add_flag("--markdown", markdown_, "print the comparison for a pull request");
    options_.replace("profile", "uniform");  // or their operations would not be alike
    budget_.add_to(arguments(), options_);
    arguments().add_examples(
        {"raftperf bench                               # libraft",
         "raftperf bench libraft openraft etcd         # which one sustains more?",
         "raftperf bench openraft --durability fsync   # with a disk, as in use"});
  }

  Result<int> execute(const Place& place) override {
    TRY_ASSIGN(const auto target, read_target(options_));
    std::map<std::string, std::string> problems;
    if (!options_.has_value("nodes")) {
      problems = missing_of(systems_, place);
    }
    for (const auto& [system, why] : problems) {
      say(stderr, "raftperf: {} cannot be started: {}\n", system, why);
      std::erase(systems_, system);
    }
    if (systems_.empty()) {
      return kUsage;
    }
    TRY_ASSIGN(const auto plans, plan_searches(place));
    const Output output = markdown_ ? Output::kMarkdown : Output::kText;
    ProgressLine progress(output);
    TRY(progress.set_up(options_));
    TRY_ASSIGN(auto folder, new_folder(options_, "bench"));
    std::FILE* stream = news_of(output);
    say(stream, "checking the load generator\nrecords go to {}\n", folder.path().string());
    std::fflush(stream);
    if (const int tested = run_selftest(place, Output::kText, report::Detail::kSummary);
        tested != kDone) {
      return tested;
    }
    run::Signals signals;
    const Interrupts interrupts(signals);
    int status = problems.empty() ? kDone : kNoCluster;
    double common_per_s = std::numeric_limits<double>::infinity();
    for (std::size_t i = 0; i < plans.size() && !signals.stopping(); ++i) {
      say(stream, "\n[{}/{}] {}\n", i + 1, plans.size(), plans[i].system);
      std::fflush(stream);
      SearchRunner runner(plans[i], place, folder, signals, progress, output);
      runner.search();
      measure_references(plans[i], i + 1 == plans.size(), runner, common_per_s);
      if (!runner.problem().empty()) {
        problems[plans[i].system] = runner.problem();
        status = status == kInvalid ? kInvalid : runner.status();
      }
    }
    if (signals.stopping() && analysis::violations_in(folder.rows()).empty()) {
      status = kInterrupted;
    }
    if (folder.rows().empty()) {
      return status;
    }
    const int told = print_answer(place, folder, target, output, problems);
    return status == kDone ? told : status;
  }

 private:
  Result<std::vector<SearchPlan>> plan_searches(const Place& place) {
    if (const std::string durability = common_durability(systems_, place);
        systems_.size() > 1 && !options_.given("durability") && !options_.has_value("nodes") &&
        !durability.empty()) {
      options_.replace("durability", durability);
    }
    if (budget_.within == kWithin) {
      // The default budget makes room for longer trials, a fixed warm-up, and a fleet's transfers.
      using namespace std::chrono_literals;
      const load::Duration extra =
          (options_.text("warmup") == "auto" ? 0s : options_.duration("warmup")) +
          (options_.text("on") == "fleet" ? 4s : 0s);
      budget_.within = format_duration(
          120 * std::max<load::Duration>(options_.duration("measure"), 1s) + 25 * extra);
      TRY(options_.set("measure", std::string(options_.text("measure"))));
    }
    std::vector<SearchPlan> plans;
    for (const std::string& system : systems_) {
      Options options = options_;
      if (system == "sim" && !options.given("profile")) {
        options.replace("profile", "native");  // Only a cluster has profiles.
      }
      if (std::ranges::count(plans, system, &SearchPlan::system) == 0) {
        TRY_ASSIGN(auto plan, plan_search(system, options, budget_, place));
        plan.is_bench = true;
        plans.push_back(std::move(plan));
      }
    }
    return plans;
  }

  std::vector<std::string> systems_{"libraft"};
  SearchBudget budget_{.within = kWithin, .precision_percent = 10};
  Options options_;
  bool markdown_ = false;
};

}  // namespace

std::unique_ptr<Command> make_bench_command(const Arguments& root) {
  return std::make_unique<BenchCommand>(root);
}

}  // namespace raftperf::cli
