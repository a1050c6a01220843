// SPDX-License-Identifier: Apache-2.0
//
// One node's step of a rolling restart: SIGTERM, and a start on the same data.
#include <fmt/format.h>

#include <csignal>
#include <thread>

#include "fault/kinds/halt.h"

namespace raftperf::fault {
namespace {

using namespace std::chrono_literals;

class RollingRestart final : public Halt {
 public:
  using Halt::Halt;

  Result<void> inject() override {
    const auto asked = std::chrono::steady_clock::now();
    TRY(halt(Action::kTerminate, "restart-later", ""));
    injection_.action = "stopped";
    injection_.evidence = describe_exit(asked);
    return {};
  }

  Result<void> heal() override {
    healing_.action = "started";
    Result<void> switched;
    if (!fault_.argument.empty()) {
      switched = switch_executable();
      healing_.evidence = "runs " + fault_.argument;
    }
    TRY(revive(Action::kStart));  // Starts the old executable if the switch failed.
    return switched;
  }

 private:
  [[nodiscard]] Result<void> switch_executable() const {
    TRY(SupervisedFault::apply(controls_.nodes.keepers(),
                               for_targets("use-executable " + fault_.argument)));
    return {};
  }

  /// The supervisor's notice travels on another connection than its response.
  [[nodiscard]] std::string describe_exit(std::chrono::steady_clock::time_point asked) const {
    const auto deadline = std::chrono::steady_clock::now() + 1s;
    do {
      for (const cluster::Event& event : controls_.log.events()) {
        if (event.code == cluster::EventCode::kNodeExited && event.node == targets_[0] &&
            event.time >= asked) {
          // etcd shuts down in order, and then raises the signal again.
          return fmt::format(
              "{} {:.2f} s after SIGTERM",
              event.exit.signal == SIGTERM ? "ended" : cluster::manner_of_exit(event.detail),
              std::chrono::duration<double>(event.time - asked).count());
        }
      }
      std::this_thread::sleep_for(2ms);
    } while (std::chrono::steady_clock::now() < deadline);
    return "ended after SIGTERM";
  }
};

Result<void> parse_rolling_restart(Fault& fault) {
  fault.length = fault.length.value_or(0s);
  return {};
}

Result<void> check_executable(const Fault& fault, const Controls& controls) {
  if (!fault.argument.empty()) {
    TRY(SupervisedFault::apply_to_all(controls.nodes.keepers(),
                                      "check-executable " + fault.argument));
  }
  return {};
}

}  // namespace

extern const Kind kRollingRestart{.needs = {.durable_log = true, .handover = true, .program = true},
                                  .halts = true,
                                  .parse = parse_rolling_restart,
                                  .prepare = check_executable,
                                  .make = make_effect<RollingRestart>};

}  // namespace raftperf::fault
