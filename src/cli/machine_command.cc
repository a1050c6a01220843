// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "base/json_text.h"
#include "base/prefixed.h"
#include "base/units.h"
#include "cli/command.h"
#include "cli/options.h"
#include "engine/signals.h"
#include "machine/disk_check.h"

namespace raftperf::cli {
namespace {

/// `raftperf machine`: what can be measured here, or whether a disk is good enough for etcd.
class MachineCommand final : public Command {
 public:
  explicit MachineCommand(const Arguments& root)
      : Command(root, "machine", "Check whether a disk is fast enough for etcd") {
    arguments()
        .add_option("--dir", directory_, "check the disk of this directory for etcd")
        .type_name("DIR")
        .required();
    arguments().add_flag("--json", json_, "print JSON");
    options_.replace("measure", "20s");
    options_.add_to(arguments());
    arguments().add_examples({"raftperf machine --dir /var/lib/etcd  # is this disk fast enough?"});
  }

  Result<int> execute(const Place& /*place*/) override {
    TRY(options_.resolve());
    const Interrupts interrupts(signals_);
    TRY_ASSIGN(const auto disk,
               prefixed(fmt::format("--dir {}: ", in_quotes(directory_)),
                        machine::check_disk(directory_, options_.duration("measure"),
                                            [this] { return signals_.stopping(); })));
    const machine::Answer answer = machine::disk_answer(disk);
    say(stdout, "{}",
        json_ ? json_text(answer_json(answer, disk_json(disk))) + "\n" : answer_text(answer));
    return answer.conclusion().status;
  }

 private:
  Options options_{[](const OptionSpec& spec) { return spec.name == "measure"; }};
  run::Signals signals_;
  std::string directory_;
  bool json_ = false;
};

}  // namespace

std::unique_ptr<Command> make_machine_command(const Arguments& root) {
  return std::make_unique<MachineCommand>(root);
}

}  // namespace raftperf::cli
