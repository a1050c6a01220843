// SPDX-License-Identifier: Apache-2.0
#include "experiment/random/round_config.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace raftperf::experiment {

RoundConfig RoundConfig::slowed() const {
  RoundConfig slow = *this;
  slow.election_timeout *= kSlowTimers;
  slow.window = window * 5 / 2;
  return slow;
}

FaultTypes candidate_faults() {
  FaultTypes entries;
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
  return fmt::format("{}{}{}@{}{}{}ms{}", type->name, argument.empty() ? "" : ":", argument,
                     to_string(trigger), trigger == fault::Trigger::kNone ? "" : ":", at,
                     type->kind->heals ? fmt::format("+{}ms", length) : "");
}

bool can_fill_round(const FaultTypes& entries) {
  return std::ranges::any_of(entries, [](FaultType type) {
    return type->rounds != fault::Rounds::kMembers || type->part == fault::Part::kEvent;
  });
}

FaultTypes safe_for(const Variation& variation, FaultTypes entries) {
  for (const std::string& kind : variation.unsafe_with) {
    std::erase_if(entries, [&kind](FaultType type) { return fault::is_of_kind(type->name, kind); });
  }
  return entries;
}

DrawnFault draw_argument(FaultType type, const RoundConfig& config, int nodes,
                         SeededRandom& random) {
  constexpr std::int64_t kDelayMaxMs = 2000;  // The limit of --fault.
  const std::int64_t timeout = config.election_timeout.count();
  // A disk's delay matters once it nears a timer. A link's is most often a part of one, since a
  // shorter delay changes little and a longer one is a partition.
  const auto any_delay = [&](std::int64_t part) {
    return random.of_any_size(timeout / part, 2 * timeout);
  };
  std::array delays{any_delay(16), any_delay(16), any_delay(16)};
  std::ranges::sort(delays);
  const std::int64_t delay =
      std::min(kDelayMaxMs, type->kind->needs.sync_delay ? any_delay(4) : delays[1]);
  const std::int64_t loss = random.of_any_size(5, 80);
  const std::int64_t node = random.between(0, nodes - 1);
  std::string voters;
  for (auto each = 0; each < nodes && type->drawn == "{voters}"; ++each) {
    voters += each == node || random.one_in(2)
                  ? fmt::format("{}{}", voters.empty() ? "" : "+", each)
                  : "";
  }
  return {.type = type,
          .argument =
              fmt::format(fmt::runtime(type->drawn), fmt::arg("delay", fmt::format("{}ms", delay)),
                          fmt::arg("loss", fmt::format("{}%", loss)), fmt::arg("node", node),
                          fmt::arg("voters", voters)),
          .delay = type->drawn == "{delay}" ? delay : 0};
}

std::chrono::milliseconds recovery_after(std::int64_t apart_ms, const RoundConfig& config) {
  constexpr int kTimeoutsToRecover = 30;
  const auto least =
      std::max(kTimeoutsToRecover * config.election_timeout, 3 * config.request_timeout);
  // TCP and many leaders double their delay with each failed attempt.
  const auto limit = least + config.start_up + std::chrono::milliseconds{2 * apart_ms};
  return std::min<std::chrono::milliseconds>(limit, std::chrono::hours{24});
}

}  // namespace raftperf::experiment
