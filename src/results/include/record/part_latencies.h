// SPDX-License-Identifier: Apache-2.0
//
// A p99 for each part of a load that is timed on its own: the verbs of a mix, and watch events.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"

namespace raftperf::record {

struct RunRecord;

/// The verbs are in the order of `load::Verb`.
inline constexpr std::array<std::string_view, 8> kParts{"put",    "get",  "create", "update",
                                                        "delete", "list", "lease",  "watch"};
/// Latencies in ns, indexed like `kParts`.
using PartLatencies = std::array<std::optional<std::int64_t>, kParts.size()>;
inline constexpr std::size_t kListPart = 5;
inline constexpr std::size_t kWatchPart = 7;
/// Stands for the p99 of a part of which more than 1 % failed.
inline constexpr std::int64_t kFailedPartNs = 86'400'000'000'000;

/// `kParts.size()` if there is none.
std::size_t part_named(std::string_view name);

/// "update=20ms,watch=1s"
std::string to_text(const PartLatencies& latencies);
Result<PartLatencies> parse_part_latencies(std::string_view text);
/// Parses the text of a stored result, in which a malformed text counts as empty.
PartLatencies stored_part_latencies(std::string_view text);

PartLatencies p99_of_parts(const RunRecord& record);

}  // namespace raftperf::record
