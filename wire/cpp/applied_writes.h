// SPDX-License-Identifier: Apache-2.0
//
// The client's side of the request applied_writes (SPEC.md section 7).
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "base/number_runs.h"
#include "base/result.h"

namespace raftperf::wire {

/// The identified writes of one run that a replica has applied.
struct AppliedWrites {
  NumberRuns numbers{};
  std::uint64_t count = 0;  ///< Including repetitions.
  /// Depends on the order of the writes. None if the replica shows neither order nor repetitions.
  std::optional<std::uint64_t> chain{};
  /// How many streams the replica's ledger has begun. It keeps only the latest ones.
  std::uint64_t streams_begun = 0;
};

/// Returns the body of the reply that starts at this run.
using FetchPage = std::function<Result<std::string>(std::uint64_t from)>;

/// Reads and validates all pages of a stream.
Result<AppliedWrites> read_applied_writes(const FetchPage& fetch);

}  // namespace raftperf::wire
