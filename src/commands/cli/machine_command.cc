// SPDX-License-Identifier: Apache-2.0
#include "base/json_text.h"
#include "cli/command.h"
#include "cli/options.h"
#include "engine/signals.h"
#include "machine/survey_request.h"

namespace raftperf::cli {
namespace {

/// `raftperf machine`: what can be measured here, or whether a disk is good enough for etcd.
class MachineCommand final : public Command {
 public:
  explicit MachineCommand(const Arguments& root)
      : Command(root, "machine", "Check what this machine can measure, or a disk for etcd"),
        directory_(arguments()
                       .add_option("--dir", request_.directory,
                                   "check only whether this disk is fast enough for etcd")
                       .type_name("DIR")) {
    arguments().add_flag("--json", json_, "print JSON");
    options_.replace("measure", "20s");
    options_.add_to(arguments());
    arguments().add_examples({"raftperf machine                      # cores, quota and pauses",
                              "raftperf machine --dir /var/lib/etcd  # is this disk fast enough?"});
  }

  Result<int> execute(const Place& place) override {
    TRY(options_.resolve());
    TRY_ASSIGN(const analysis::Target target, target_of(options_));
    request_.is_about_disk = directory_.given();
    if (request_.is_about_disk && options_.source("p99") == "flag") {
      return Error::invalid("--p99 does not apply to --dir, whose limit is etcd's")
          .advise("leave it out");
    }
    request_.length = options_.duration("measure");
    request_.p99_target = load::Duration(target.p99_max_ns.value());
    const Interrupts interrupts(signals_);
    const auto interrupted = [this] { return signals_.stopping(); };
    if (options_.text("on") != "fleet") {
      TRY_ASSIGN(const auto reply, machine::survey_here(request_, interrupted));
      return print(reply);
    }
    TRY_ASSIGN(const auto fleet, cluster::read_inventory(place.env, place.root));
    const auto reply = machine::survey_fleet(fleet, request_, interrupted);
    return reply ? print(*reply) : refused(reply.error(), kNoCluster);
  }

 private:
  [[nodiscard]] int print(const machine::Reply& reply) const {
    say(stdout, "{}", json_ ? json_text(reply.json) + "\n" : reply.text);
    return reply.status;
  }

  Options options_{[](const OptionSpec& spec) {
    return spec.name == "measure" || spec.name == "p99" || spec.name == "on";
  }};
  machine::SurveyRequest request_;
  Argument directory_;
  run::Signals signals_;
  bool json_ = false;
};

}  // namespace

std::unique_ptr<Command> make_machine_command(const Arguments& root) {
  return std::make_unique<MachineCommand>(root);
}

}  // namespace raftperf::cli
