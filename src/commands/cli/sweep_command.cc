// SPDX-License-Identifier: Apache-2.0

#include "cli/sweep_front_end.h"
#include "experiment/sweep/plan_sweep.h"

namespace raftperf::cli {
namespace {

/// `raftperf sweep PLAN.toml`: many runs from one plan, in an order that lets drift cancel;
/// the same command continues after an interruption.
class SweepCommand final : public Command {
 public:
  explicit SweepCommand(const Arguments& root)
      : Command(root, "sweep", "Measure every point of a plan; resumes after an interruption") {
    front_.options().replace("profile", "uniform");  // or their operations would not be alike
    front_.add_to(arguments());
    arguments().add_examples(
        {"raftperf sweep sweep/local.toml",
         "raftperf sweep sweep/local.toml --dry-run      # how long would it take?"});
    arguments().add_option("plan", plan_, "TOML file, see docs/WORKLOADS.md").required();
    arguments()
        .add_option("--systems", systems_, "comma-separated systems of the plan to measure [all]")
        .delimiter(',')
        .type_name("LIST");
    arguments()
        .add_option("--extends", base_, "plan that gives the set-up [the plan's `extends`]")
        .type_name("PLAN");
    arguments().set_main_options({"--dry-run", "--systems", "--warmup", "--measure", "--p99",
                                  "--durability", "--deployment", "--on", "--set", "--out",
                                  "--json", "--markdown", "--verbose"});
  }

  Result<int> execute(const Place& place) override {
    TRY(read_given_target(front_.options()));
    TRY_ASSIGN(auto runs, experiment::plan_sweep(plan_, systems_, front_.options(),
                                                 front_.for_planning(place), base_));
    for (const record::OptionRecord& option : runs.front().session.options) {
      const OptionSpec* spec = record::find_option(option.name);
      if (spec != nullptr && is_target(*spec) && option.source == "file") {
        TRY(front_.options().set(spec->name, option.value));
      }
    }
    front_.list_runs();
    return front_.execute({.runs = std::move(runs)}, std::filesystem::path(plan_).stem(), place);
  }

 private:
  SweepFrontEnd front_;
  std::vector<std::string> systems_;  ///< Of the plan's; none: all.
  std::string plan_;
  std::string base_;
};

}  // namespace

std::unique_ptr<Command> make_sweep_command(const Arguments& root) {
  return std::make_unique<SweepCommand>(root);
}

}  // namespace raftperf::cli
