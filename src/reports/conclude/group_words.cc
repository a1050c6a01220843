// SPDX-License-Identifier: Apache-2.0
#include "conclude/group_words.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/numbers.h"

namespace raftperf::conclude {

std::string failover_words(const record::GroupFailoverRecord& failover) {
  std::vector<std::string> parts;
  for (const auto& [share, time_s] : {std::pair("half had a new leader", failover.half_s),
                                      {"99 %", failover.p99_s},
                                      {"all", failover.all_s}}) {
    if (time_s) {
      parts.push_back(fmt::format("{} after {:.2f} s", share, *time_s));
    }
  }
  if (failover.kept_leader > 0) {
    parts.push_back(report::count_text(failover.kept_leader) + " kept their leader");
  }
  if (failover.without_leader > 0) {
    parts.push_back(report::count_text(failover.without_leader) + " stayed without a leader");
  }
  return fmt::format("{}", fmt::join(parts, ", "));
}

}  // namespace raftperf::conclude
