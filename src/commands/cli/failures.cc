// SPDX-License-Identifier: Apache-2.0
#include "cli/failures.h"

namespace raftperf::cli {

void each_failure(
    const load::Books& books, const load::Counts& counts,
    const std::function<void(std::string_view, std::string_view, std::uint64_t)>& see) {
  for (std::size_t i = 0; i < load::kDropCount; ++i) {
    see("dropped", to_string(static_cast<load::Drop>(i)), books.dropped[i]);
  }
  for (const load::Reason reason : {load::Reason::kNotLeader, load::Reason::kBusy,
                                    load::Reason::kApplyFailed, load::Reason::kError}) {
    see("rejected", to_string(reason), counts.rejected_by[static_cast<std::size_t>(reason)]);
  }
  for (std::size_t i = 0; i < load::kUnknownCount; ++i) {
    see("unknown", to_string(static_cast<load::Unknown>(i)), books.unknown[i]);
  }
}

}  // namespace raftperf::cli
