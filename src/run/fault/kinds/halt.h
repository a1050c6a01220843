// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

#include "fault/effect.h"

namespace raftperf::fault {

/// An effect that stops its targets' processes, which return even if this process is killed.
class Halt : public Effect {
 public:
  using Effect::Effect;

 protected:
  using Action = cluster::NodeControl::Action;

  /// `undo` is the supervisor's command for the case that this process is killed.
  Result<void> halt(Action action, const std::string& undo, const std::string& evidence) {
    if (controls_.persistent) {
      TRY(supervise(for_targets(undo)));
    }
    TRY(act(action));
    injection_.confirmed = true;
    injection_.evidence = evidence;
    return {};
  }

  /// REQUIRES: the targets have ended, and their disks are volatile.
  Result<void> discard_unsynced() {
    TRY(SupervisedFault::apply(controls_.nodes.keepers(), for_targets("discard")));
    injection_.evidence += ", unsynced data discarded";
    return {};
  }

  /// Acts like `discard_unsynced`, but keeps some sectors of the unsynced data.
  Result<void> tear_unsynced();
  /// Waits up to 3 s until one of the targets has triggered the trap.
  [[nodiscard]] Result<void> await_sync(const SupervisedFault& trap) const;

  Result<void> revive(Action action) {
    auto revived = act(action);
    (void)undo_supervised();  // Awaited, so that it cannot undo a later fault.
    return revived;
  }
};

/// A `Kind::prepare` function, so that a power loss does not take a new cluster's first files.
Result<void> sync_disks(const Fault& fault, const Controls& controls);

}  // namespace raftperf::fault
