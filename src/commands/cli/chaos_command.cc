// SPDX-License-Identifier: Apache-2.0

#include "cli/random_front_end.h"
#include "cli/sweep_front_end.h"
#include "experiment/chaos/chaos.h"

namespace raftperf::cli {
namespace {

/// `raftperf chaos SYSTEM...`: a sweep over faults that ends with a scorecard.
class ChaosCommand final : public Command {
 public:
  explicit ChaosCommand(const Arguments& root)
      : Command(root, "chaos", "Inject faults under load; report outage, recovery and safety") {
    // These values are only for the help; the runs get them from sweep/chaos.toml.
    front_.options().replace("warmup", "2s");
    front_.options().replace("measure", "10s");
    front_.add_to(arguments());
    arguments().add_option("system", systems_, "system names or description files").required();
    arguments().add_flag("--partitions", partitions_, "run the published partial partitions");
    arguments().add_flag("--random", random_, "search for bugs with rounds of random faults");
    arguments().add_option("--within", within_, "time for --random [5m]").type_name("TIME");
    arguments()
        .add_option("--jobs", jobs_, "rounds at a time [as the machine bears]")
        .type_name("N");
    arguments()
        .add_option("--without", without_, "faults that --random leaves out: power-loss,stop")
        .type_name("KIND,...");
    arguments().set_main_options({"--fault", "--partitions", "--rate", "--random", "--within",
                                  "--jobs", "--without", "--seed", "--check", "--durability",
                                  "--executable", "--set", "--dry-run", "--out", "--json"});
    arguments().add_examples(
        {"raftperf chaos libraft etcd           # crashes, pauses and partitions",
         "raftperf chaos libraft --dry-run      # which faults, and for how long?",
         "raftperf chaos libraft --rate 30%     # at that share of its throughput",
         "raftperf chaos libraft --random       # can it be made to lose data?",
         "raftperf chaos etcd --partitions      # stable, recovers or stays down?",
         "raftperf chaos etcd --fault isolate-leader@2s+4s"});
  }

  Result<int> execute(const Place& place) override {
    Options& options = front_.options();
    TRY_ASSIGN(const auto share,
               prefixed("--rate ", read_share(options.take_percentage("rate"), {.min = 1})));
    TRY(read_given_target(options));
    const Place planning = front_.for_planning(place);
    if (random_ && (systems_.size() > 1 || partitions_ || share)) {
      return Error::invalid(
          "--random: it takes one system, and neither --partitions nor a rate in per cent");
    }
    if (random_) {
      return execute_random_chaos({systems_.front(), within_.empty() ? "5m" : within_,
                                   front_.output(), front_.is_verbose(), jobs_, without_},
                                  options, planning);
    }
    if (!within_.empty() || !jobs_.empty() || !without_.empty()) {
      return Error::invalid("--{}: it applies only to --random", !within_.empty() ? "within"
                                                                 : !jobs_.empty() ? "jobs"
                                                                                  : "without");
    }
    const std::string name = partitions_ ? "partitions" : "chaos";
    TRY_ASSIGN(auto plan, share ? experiment::plan_throughputs(systems_, options, planning, name)
                                : experiment::plan_chaos(systems_, options, planning, name));
    if (share) {
      plan.sequel = [&](const auto& rows) -> Result<experiment::SweepSchedule> {
        TRY_ASSIGN(const auto rates, rates_at(*share, plan, rows));
        TRY_ASSIGN(auto faults, experiment::plan_chaos(systems_, options, planning, name, rates));
        faults.runs.insert(faults.runs.begin(), plan.runs.begin(), plan.runs.end());
        faults.checks_drift = false;
        return faults;
      };
    }
    return front_.execute(plan, partitions_ ? "partitions" : "faults", place);
  }

 private:
  SweepFrontEnd front_;
  std::vector<std::string> systems_;
  bool partitions_ = false;
  bool random_ = false;
  std::string within_;
  std::string jobs_;
  std::vector<std::string> without_;
};

}  // namespace

std::unique_ptr<Command> make_chaos_command(const Arguments& root) {
  return std::make_unique<ChaosCommand>(root);
}

}  // namespace raftperf::cli
