// SPDX-License-Identifier: Apache-2.0
#include "experiment/random/repertoire.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace raftperf::experiment {

Repertoire Repertoire::slowed() const {
  Repertoire slow = *this;
  slow.election_timeout *= kSlowTimers;
  slow.window = window * 5 / 2;
  return slow;
}

Entries candidate_faults() {
  Entries entries;
  for (const fault::Name& row : fault::names()) {
    if (row.rounds != fault::Rounds::kNone) {
      entries.emplace_back(row);
    }
  }
  return entries;
}

FaultType::FaultType(const char* name) {
  const auto row = std::ranges::find(fault::names(), std::string_view(name), &fault::Name::name);
  CHECK(row != fault::names().end());
  row_ = &*row;
}

std::string DrawnFault::text() const {
  return fmt::format("{}{}{}@{}ms{}", type->name, argument.empty() ? "" : ":", argument, at,
                     type->kind->heals ? fmt::format("+{}ms", length) : "");
}

bool can_fill_round(const Entries& entries) {
  return std::ranges::any_of(entries, [](FaultType type) {
    return type->rounds != fault::Rounds::kMembers || type->part == fault::Part::kEvent;
  });
}

Entries safe_for(const Variation& variation, Entries entries) {
  for (const std::string& kind : variation.unsafe_with) {
    std::erase_if(entries, [&kind](FaultType type) { return fault::is_of_kind(type->name, kind); });
  }
  return entries;
}

DrawnFault draw_argument(FaultType type, const Repertoire& repertoire, int nodes, Dice& dice) {
  constexpr std::int64_t kDelayMaxMs = 2000;  // The limit of --fault.
  const std::int64_t timeout = repertoire.election_timeout.count();
  // A disk's delay matters once it nears a timer. A link's is most often a part of one, since a
  // shorter delay changes little and a longer one is a partition.
  const auto any_delay = [&](std::int64_t part) {
    return dice.of_any_size(timeout / part, 2 * timeout);
  };
  std::array delays{any_delay(16), any_delay(16), any_delay(16)};
  std::ranges::sort(delays);
  const std::int64_t delay =
      std::min(kDelayMaxMs, type->kind->needs.sync_delay ? any_delay(4) : delays[1]);
  const std::int64_t loss = dice.of_any_size(5, 80);
  const std::int64_t node = dice.between(0, nodes - 1);
  std::string voters;
  for (auto each = 0; each < nodes && type->drawn == "{voters}"; ++each) {
    voters +=
        each == node || dice.one_in(2) ? fmt::format("{}{}", voters.empty() ? "" : "+", each) : "";
  }
  return {.type = type,
          .argument =
              fmt::format(fmt::runtime(type->drawn), fmt::arg("delay", fmt::format("{}ms", delay)),
                          fmt::arg("loss", fmt::format("{}%", loss)), fmt::arg("node", node),
                          fmt::arg("voters", voters)),
          .delay = type->drawn == "{delay}" ? delay : 0};
}

std::chrono::milliseconds recovery_after(std::int64_t apart_ms, const Repertoire& repertoire) {
  constexpr int kTimeoutsToRecover = 30;
  const auto least =
      std::max(kTimeoutsToRecover * repertoire.election_timeout, 3 * repertoire.request_timeout);
  // TCP and many leaders double their delay with each failed attempt.
  const auto limit = least + repertoire.start_up + std::chrono::milliseconds{2 * apart_ms};
  return std::min<std::chrono::milliseconds>(limit, std::chrono::hours{24});
}

}  // namespace raftperf::experiment
