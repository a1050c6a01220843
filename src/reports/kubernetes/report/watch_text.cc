// SPDX-License-Identifier: Apache-2.0
#include "kubernetes/report/watch_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "base/numbers.h"

namespace raftperf::report {

std::string during_text(std::string_view during) {
  return during == "list"         ? "while an API server lists its objects"
         : during == "compaction" ? "while a compaction runs"
         : during == "fault"      ? "during a fault"
                                  : "";
}

std::vector<std::string> watch_parts(const record::WatchRecord& watch) {
  const auto counted = [](std::uint64_t count, std::string_view noun) {
    return fmt::format("{} {}{}", count_text(count), noun, count == 1 ? "" : "s");
  };
  std::vector<std::string> parts{counted(watch.watchers, "watcher"),
                                 counted(watch.events, "event")};
  if (watch.from != "now") {
    parts.emplace_back(watch.from == "future" ? "reopened at future revisions"
                                              : "reopened at the oldest revision");
  }
  if (watch.reconnects > 0) {
    parts.push_back(counted(watch.reconnects, "reconnection"));
  }
  if (watch.compacted > 0) {
    parts.push_back(counted(watch.compacted, "event") + " compacted before delivery");
  }
  if (!watch.stalls.empty()) {
    const auto longest = std::ranges::max(watch.stalls, {}, &record::WatchStallRecord::length_s);
    const std::string during = during_text(longest.during);
    parts.push_back(fmt::format("{}, the longest {} at {:.1f} s{}{}",
                                counted(watch.stalls.size(), "stall"),
                                latency_text(std::llround(1e9 * longest.length_s)), longest.at_s,
                                during.empty() ? "" : ", ", during));
  }
  return parts;
}

}  // namespace raftperf::report
