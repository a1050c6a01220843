// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <optional>
#include <span>

#include "metrics/judgement.h"
#include "record/stall_record.h"

namespace raftperf::diagnose {

/// What the pauses of a machine amount to.
struct MachinePauses {
  std::size_t count = 0;
  load::Duration total{0};
  load::Duration longest{0};
  /// At which they recur: the mark of a CPU quota.
  std::optional<load::Duration> period{};
  /// What an open loop would measure there as p99 of a server that takes no time at all.
  load::Duration imposed_p99{0};
};

/// REQUIRES: `pauses` is in order, and lies in `window`.
MachinePauses sum_up_pauses(std::span<const load::Pause> pauses, load::Window window);

record::PausesRecord pauses_record(const load::WatchedMachine& machine, load::Window window);

}  // namespace raftperf::diagnose
