// SPDX-License-Identifier: Apache-2.0
//
// Faults that pause or kill a node's process.
#include "fault/kinds/halt.h"

#include <fmt/format.h>

#include <algorithm>
#include <thread>

#include "base/random.h"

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
  return fault.length ? Result<void>() : Error::invalid("missing pause duration");
}

Result<void> parse_kill(Fault& fault) {
  if (!fault.length && fault.target() == Target::kAll) {
    fault.length = std::chrono::seconds(0);
  }
  return {};
}

}  // namespace

Result<void> Halt::tear_unsynced() {
  // The place in the schedule, so that the seed of a run gives each of its faults the same choice.
  const auto place = static_cast<std::uint64_t>(fault_.at.count() + fault_.episode);
  std::map<int, std::string> commands;
  for (const int node : targets_) {
    const std::uint64_t seed =
        scramble(controls_.seed + scramble(place) + static_cast<std::uint64_t>(node));
    commands[node] = fmt::format("tear {}", seed >> 1U);
  }
  TRY_ASSIGN(SupervisedFault torn, SupervisedFault::apply(controls_.nodes.keepers(), commands));
  TRY_ASSIGN(const auto kept, torn.undo_each());
  std::uint64_t all = 0;
  for (const auto& [node, sectors] : kept) {
    if (sectors > 0) {
      log(cluster::EventCode::kWriteTorn, node,
          fmt::format("unsynced sectors kept or zeroed: {}", sectors));
    }
    all += sectors;
  }
  injection_.evidence +=
      fmt::format(", {} unsynced sector{} kept or zeroed", all, all == 1 ? "" : "s");
  return {};
}

Result<void> Halt::await_sync(const SupervisedFault& trap) const {
  // Longer than the usual election timeouts, since the next sync may be that of a vote.
  constexpr std::chrono::seconds kSyncPatience{3};
  constexpr std::chrono::milliseconds kSyncLook{1};
  const auto deadline = std::chrono::steady_clock::now() + kSyncPatience;
  while (true) {
    TRY_ASSIGN(const std::vector<int> arrived, trap.nodes_that_synced());
    if (!arrived.empty()) {
      return {};
    }
    if (std::chrono::steady_clock::now() >= deadline || controls_.is_interrupted()) {
      return Error::unavailable("no sync came within {} s", kSyncPatience.count());
    }
    std::this_thread::sleep_for(kSyncLook);
  }
}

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
