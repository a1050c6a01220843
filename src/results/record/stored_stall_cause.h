// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string_view>

namespace raftperf::record {

/// The `record::cause` that the text of a bottleneck of stalls names; empty if it names none.
/// Sweep tables up to release 0.5 have that text, but no `stall_cause` column.
std::string_view stored_stall_cause(std::string_view bottleneck);

}  // namespace raftperf::record
