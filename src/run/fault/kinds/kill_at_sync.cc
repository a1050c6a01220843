// SPDX-License-Identifier: Apache-2.0
//
// Faults that kill a node between two of its syncs, where a kill at a random time rarely lands.
#include <fmt/format.h>

#include <thread>

#include "fault/kinds/halt.h"

namespace raftperf::fault {
namespace {

using namespace std::chrono_literals;

// The node's other threads run on while its sync is held. In this time they send whatever they
// would acknowledge too early, and the other targets reach their own sync.
constexpr auto kHeldFor = 10ms;

/// The targets complete `Completed` more syncs, and are killed before any further one.
template <int Completed, bool Tears = false>
class KillAtSync final : public Halt {
 public:
  using Halt::Halt;

  Result<void> inject() override {
    TRY_ASSIGN(SupervisedFault trap,
               SupervisedFault::apply(controls_.nodes.keepers(),
                                      for_targets(fmt::format("hold-syncs {}", Completed))));
    auto killed = kill_at_sync(trap);
    (void)trap.undo();  // Awaited, so that it cannot hold a sync of the restart.
    if (!killed || !fault_.kind().needs.volatile_disk) {
      return killed;
    }
    return Tears ? tear_unsynced() : discard_unsynced();
  }

  Result<void> heal() override { return revive(Action::kStart); }

 private:
  Result<void> kill_at_sync(const SupervisedFault& trap) {
    TRY(await_sync(trap));
    std::this_thread::sleep_for(kHeldFor);
    TRY_ASSIGN(const std::vector<int> arrived, trap.nodes_that_synced());
    injection_.action = "killed";
    injection_.affected = arrived.size();
    const std::string share =
        targets_.size() > 1 ? fmt::format("{} of {} nodes ", arrived.size(), targets_.size()) : "";
    return halt(Action::kKill, "restart-later",
                fmt::format("{}just {} a sync", share, Completed > 0 ? "after" : "before"));
  }
};

Result<void> restart_at_once(Fault& fault) {
  fault.length = fault.length.value_or(0s);
  return {};
}

constexpr Needs kTrappedSyncs{.durable_log = true, .synced_path = true, .sync_delay = true};
constexpr Needs kCutAtSync{
    .durable_log = true, .volatile_disk = true, .synced_path = true, .sync_delay = true};

}  // namespace

extern const Kind kKillBeforeSync{.needs = kTrappedSyncs,
                                  .halts = true,
                                  .awaits_sync = true,
                                  .tests = "crashes at a sync",
                                  .parse = restart_at_once,
                                  .make = make_effect<KillAtSync<0>>};
extern const Kind kKillAfterSync{.needs = kTrappedSyncs,
                                 .halts = true,
                                 .awaits_sync = true,
                                 .tests = "crashes at a sync",
                                 .parse = restart_at_once,
                                 .make = make_effect<KillAtSync<1>>};
extern const Kind kPowerLossAtSync{.needs = kCutAtSync,
                                   .halts = true,
                                   .awaits_sync = true,
                                   .tests = "replies before the sync",
                                   .parse = restart_at_once,
                                   .prepare = sync_disks,
                                   .make = make_effect<KillAtSync<0>>};
extern const Kind kTornWrite{.needs = kCutAtSync,
                             .halts = true,
                             .awaits_sync = true,
                             .tests = "torn writes",
                             .parse = restart_at_once,
                             .prepare = sync_disks,
                             .make = make_effect<KillAtSync<0, true>>};

}  // namespace raftperf::fault
