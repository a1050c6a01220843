// SPDX-License-Identifier: Apache-2.0
#include "experiment/random/repertoire.h"

#include <fmt/format.h>

#include <algorithm>

namespace raftperf::experiment {

Entries candidate_faults() {
  Entries entries;
  for (const fault::Name& row : fault::names()) {
    if (row.rounds != fault::Rounds::kNone) {
      entries.push_back(fmt::format("{}{}{}", row.name, row.drawn.empty() ? "" : ":", row.drawn));
    }
  }
  return entries;
}

std::string fault_name(const std::string& entry) {
  return entry.substr(0, entry.find_first_of(":@"));
}

const fault::Name& table_row(const std::string& entry) {
  return *std::ranges::find(fault::names(), fault_name(entry), &fault::Name::name);
}

Entries safe_for(const Variation& variation, Entries entries) {
  for (const std::string& kind : variation.unsafe_with) {
    std::erase_if(
        entries, [&kind](const auto& entry) { return fault::is_of_kind(fault_name(entry), kind); });
  }
  return entries;
}

DrawnFault draw_argument(const std::string& entry, const Repertoire& repertoire, int nodes,
                         Dice& dice) {
  constexpr std::int64_t kDelayMaxMs = 2000;  // The limit of --fault.
  const std::int64_t timeout = repertoire.election_timeout.count();
  const std::int64_t delay = std::min(kDelayMaxMs, dice.of_any_size(timeout / 16, 2 * timeout));
  const std::int64_t loss = dice.of_any_size(5, 80);
  const std::int64_t node = dice.between(0, nodes - 1);
  return {.text = fmt::format(fmt::runtime(entry), fmt::arg("delay", fmt::format("{}ms", delay)),
                              fmt::arg("loss", fmt::format("{}%", loss)), fmt::arg("node", node)),
          .delay_ms = table_row(entry).drawn == "{delay}" ? delay : 0};
}

}  // namespace raftperf::experiment
