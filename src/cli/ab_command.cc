// SPDX-License-Identifier: Apache-2.0

#include "base/prefixed.h"
#include "base/units.h"
#include "cli/sweep_front_end.h"
#include "experiment/ab/two_builds.h"

namespace raftperf::cli {
namespace {

/// Not what selects other servers, and no fault: a run with one is not compared.
bool suits_two_builds(const OptionSpec& spec) {
  return (spec.is_of_many_runs() || spec.name == "progress") && spec.name != "executable" &&
         spec.name != "fault" &&
         (spec.scope != OptionSpec::Scope::kRunningCluster || spec.name == "on") &&
         !is_target(spec);
}

/// `raftperf ab SYSTEM OLD NEW`: a sweep over two builds, which can fail a CI job.
class AbCommand final : public Command {
 public:
  explicit AbCommand(const Arguments& root)
      : Command(root, "ab", "Compare two builds of a server, in interleaved runs") {
    arguments().add_option("system", builds_.system, "system name or description file").required();
    arguments().add_option("old", builds_.baseline, "executable of the baseline").required();
    arguments().add_option("new", builds_.candidate, "executable of the candidate").required();
    arguments()
        .add_option("--margin", margin_, "exit 5 if new is worse by more, as 10%; 1 if undecided")
        .type_name("SHARE");
    arguments()
        .add_option("--p99-margin", p99_margin_,
                    "the margin of p99, which a closed loop then judges")
        .type_name("SHARE");
    arguments()
        .add_option("--repeats", repeats_, "runs of each build [6]")
        .type_name("N")
        .in_range(2, 1000);
    front_.options().replace("warmup", "3s");
    front_.options().replace("measure", "5s");
    front_.add_to(arguments());
    arguments().add_examples(
        {"raftperf ab etcd main/etcd branch/etcd                # by throughput",
         "raftperf ab etcd main/etcd branch/etcd --rate 2000    # by latency",
         "raftperf ab etcd main/etcd branch/etcd --margin 10%   # as a gate in CI"});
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
    TRY_ASSIGN(const auto p99_margin, prefixed("--p99-margin ", read_share(p99_margin_)));
    if (margin) {
      front_.require({.baseline = builds_.baseline,
                      .candidate = builds_.candidate,
                      .margin = *margin,
                      .p99_margin = p99_margin});
    } else if (p99_margin) {
      return Error{"--p99-margin needs --margin; example: --margin 10% --p99-margin 50%"};
    }
    builds_.repeats = static_cast<std::uint64_t>(repeats_);
    const Place planning = front_.for_planning(place);
    TRY_ASSIGN(const auto plan, experiment::plan_two_builds(builds_, options, planning));
    return front_.execute(plan, std::filesystem::path(out_of(options, "ab")).filename(), place);
  }

 private:
  SweepFrontEnd front_{suits_two_builds};
  experiment::TwoBuilds builds_;
  int repeats_ = 6;
  std::string margin_;
  std::string p99_margin_;
};

}  // namespace

std::unique_ptr<Command> make_ab_command(const Arguments& root) {
  return std::make_unique<AbCommand>(root);
}

}  // namespace raftperf::cli
