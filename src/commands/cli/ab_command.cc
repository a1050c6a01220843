// SPDX-License-Identifier: Apache-2.0

#include "analysis/margin.h"
#include "base/prefixed.h"
#include "cli/sweep_front_end.h"
#include "experiment/ab/two_builds.h"

namespace raftperf::cli {
namespace {

/// Excludes the options that select other servers, and --fault: a run with a fault is not compared.
bool suits_two_builds(const OptionSpec& spec) {
  return (spec.is_of_many_runs() || spec.name == "progress") && spec.name != "fault" &&
         (spec.scope != OptionSpec::Scope::kRunningCluster || spec.name == "on") &&
         !is_target(spec);
}

/// `raftperf ab SYSTEM OLD NEW`: a sweep over two builds, which can fail a CI job.
class AbCommand final : public Command {
 public:
  explicit AbCommand(const Arguments& root)
      : Command(root, "ab", "Compare two builds or two settings, in interleaved runs") {
    arguments().add_option("system", builds_.system, "system name or description file").required();
    arguments().add_option("old", builds_.baseline, "executable of the baseline");
    arguments().add_option("new", builds_.candidate, "executable of the candidate");
    arguments()
        .add_option("--between", between_, "two settings in place of old and new")
        .type_name("KEY=VALUE")
        .expected(2);
    arguments()
        .add_option("--margin", margin_, "exit 5 if new is worse by more, as 10%; 1 if undecided")
        .type_name("SHARE");
    arguments()
        .add_option("--p99-margin", p99_margin_,
                    fmt::format("the same for p99, which scatters more [{:g}%]",
                                100 * analysis::kDefaultTailMargin))
        .type_name("SHARE");
    arguments()
        .add_option("--repeats", repeats_, "runs of each build [6]")
        .type_name("N")
        .in_range(2, 1000);
    front_.options().replace("warmup", "3s");
    front_.options().replace("measure", "4s");
    front_.add_to(arguments());
    arguments().set_main_options({"--between", "--margin", "--repeats", "--rate", "--threads",
                                  "--reads", "--measure", "--durability", "--deployment", "--set",
                                  "--dry-run", "--out", "--json", "--markdown"});
    arguments().add_examples(
        {"raftperf ab etcd main/etcd branch/etcd                # by throughput",
         "raftperf ab etcd main/etcd branch/etcd --rate 2000    # by latency",
         "raftperf ab etcd main/etcd branch/etcd --margin 10%   # as a gate in CI",
         "raftperf ab libraft --between set=batch_max=64 set=batch_max=8"});
  }

  Result<int> execute(const Place& place) override {
    Options& options = front_.options();
    TRY(options.resolve());
    for (const OptionSpec& spec : record::all_options()) {
      TRY(options.given(spec.name) ? prefixed(fmt::format("--{} ", spec.name),
                                              check_one_load(spec, options.text(spec.name)))
                                   : Result<void>());
    }
    TRY_ASSIGN(const auto margin, prefixed("--margin ", read_share(margin_)));
    TRY_ASSIGN(const auto p99_margin,
               prefixed("--p99-margin ", read_share(p99_margin_, {.max = 1'000'000})));
    if (p99_margin && !margin) {
      return Error::invalid("--p99-margin needs --margin")
          .advise("example: --margin 10% --p99-margin 50%");
    }
    TRY(take_sides(options));
    builds_.repeats = static_cast<std::uint64_t>(repeats_);
    const Place planning = front_.for_planning(place);
    TRY_ASSIGN(auto plan, experiment::plan_two_builds(builds_, options, planning));
    plan.pairs->margin = margin;
    if (margin) {
      front_.require({.baseline = plan.pairs->baseline,
                      .candidate = plan.pairs->candidate,
                      .margin = *margin,
                      .p99_margin = p99_margin});
    }
    return front_.execute(plan, dated_name("ab"), place);
  }

 private:
  Result<void> take_sides(const Options& options) {
    if (between_.empty() ? builds_.candidate.empty() : !builds_.baseline.empty()) {
      return Error::invalid("give either two executables, or two settings with --between");
    }
    if (between_.empty() && options.source("executable") == "flag") {
      return Error::invalid("--executable goes with --between")
          .advise("without it, old and new are the executables");
    }
    return between_.empty() ? Result<void>() : take_settings(between_, builds_);
  }

  SweepFrontEnd front_{suits_two_builds};
  experiment::TwoBuilds builds_;
  std::vector<std::string> between_;
  int repeats_ = 6;
  std::string margin_;
  std::string p99_margin_;
};

}  // namespace

std::unique_ptr<Command> make_ab_command(const Arguments& root) {
  return std::make_unique<AbCommand>(root);
}

}  // namespace raftperf::cli
