// SPDX-License-Identifier: Apache-2.0
//
// Compares the contents that a replica applied with those that were sent, by the checksum of
// wire/SPEC.md. That finds damage which all replicas share. No I/O.
#pragma once

#include <cstdint>
#include <optional>

#include "check/write_audit.h"
#include "drivers/status_probe.h"

namespace raftperf::run {

/// What a replica reported before the run, and what it holds now.
struct ContentEvidence {
  const cluster::NodeStatus& before;
  const cluster::NodeStatus& after;
  const wire::AppliedWrites& applied;  ///< At the same state as `after`.
  std::uint64_t probe_writes = 0;      ///< The writes that the wire probe committed in between.
};

/// Whether the checksum grew by that of the run's applied writes as they were sent. None if it
/// cannot be known, because other writes were applied too.
std::optional<bool> has_sent_contents(const SentStream& sent, const ContentEvidence& evidence);

}  // namespace raftperf::run
