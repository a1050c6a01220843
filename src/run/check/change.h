// SPDX-License-Identifier: Apache-2.0
//
// Whether a run changed while it was measured, so that its average describes none of its seconds.
#pragma once

#include <cstdint>
#include <optional>
#include <span>

#include "metrics/judgement.h"

namespace raftperf::load {

/// Finds a shift or a trend that lasts until the end of the window and exceeds the run's own
/// spread. A pause or a spike that passes does not count.
std::optional<Change> find_p50_change(const Summary& summary);
std::optional<Change> find_throughput_change(const Summary& summary,
                                             std::span<const std::uint64_t> completed_by_second);

/// The p50 in us of the window's first and last third, without the seconds of a pause that passed.
std::optional<Change> p50_of_thirds(const Summary& summary);

/// Describes a change of p50 that is already known to be real, as well as the data allow.
/// REQUIRES: `p50_of_thirds` has a value.
Change describe_p50_change(const Summary& summary);

}  // namespace raftperf::load
