// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>

#include "metrics/outcome.h"
#include "workload/operation.h"

namespace raftperf::load {

/// One answer, as a driver reports it.
struct Completion {
  OperationId id;
  Outcome outcome = Outcome::kOk;
  Reason reason = Reason::kOk;
  /// After a write or a mismatch: what the key's next compare-and-set must expect. After a get: the
  /// `Operation::value` of the write that was read, or 0.
  std::uint64_t value = 0;
  int leader_hint = kNoNode;  ///< What a rejecting node named as leader.
  bool missing = false;       ///< A get found no such key. Ignored for writes.
};

}  // namespace raftperf::load
