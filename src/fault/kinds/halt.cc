// SPDX-License-Identifier: Apache-2.0
//
// Faults that pause or kill a node's process.
#include "fault/kinds/halt.h"

#include <algorithm>

namespace raftperf::fault {
namespace {

class Pause final : public Halt {
 public:
  using Halt::Halt;
  Result<void> inject() override {
    return halt(Action::kStop, "resume-later", "paused by SIGSTOP");
  }
  Result<void> heal() override { return revive(Action::kContinue); }
};

class Kill : public Halt {
 public:
  using Halt::Halt;
  Result<void> inject() override {
    return halt(Action::kKill, "restart-later", "killed by SIGKILL");
  }
  Result<void> heal() override { return revive(Action::kStart); }
  [[nodiscard]] bool heals_after_load() const override { return fault_.target() == Target::kAll; }
};

class PowerLoss final : public Kill {
 public:
  using Kill::Kill;
  Result<void> inject() override {
    TRY(Kill::inject());
    if (!controls_.snapshot_file.empty()) {  // Before the discard, which may take the file.
      injection_.nodes_with_snapshot =
          std::ranges::count_if(targets_, [this](int node) { return has_new_snapshot(node); });
    }
    return discard_unsynced();
  }

 private:
  [[nodiscard]] bool has_new_snapshot(int node) const {
    return SupervisedFault::apply(controls_.nodes.keepers(),
                                  {{node, "check-written " + controls_.snapshot_file}})
        .ok();
  }
};

Result<void> parse_pause(Fault& fault) {
  return fault.length ? Result<void>() : Error{"missing pause duration"};
}

Result<void> parse_kill(Fault& fault) {
  if (!fault.length && fault.target() == Target::kAll) {
    fault.length = std::chrono::seconds(0);
  }
  return {};
}

}  // namespace

Result<void> sync_disks(const Fault& /*fault*/, const Controls& controls) {
  TRY(SupervisedFault::apply_to_all(controls.nodes.keepers(), "sync"));
  return {};
}

extern const Kind kPause{
    .halts = true, .tests = "pauses", .parse = parse_pause, .make = make_effect<Pause>};
extern const Kind kKill{.needs = {.durable_log = true},
                        .halts = true,
                        .tests = "crashes",
                        .parse = parse_kill,
                        .make = make_effect<Kill>};
extern const Kind kPowerLoss{
    .needs = {.durable_log = true, .volatile_disk = true, .synced_path = true},
    .halts = true,
    .tests = "missing syncs",
    .parse = parse_kill,
    .prepare = sync_disks,
    .make = make_effect<PowerLoss>};

}  // namespace raftperf::fault
