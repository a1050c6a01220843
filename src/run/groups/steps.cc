// SPDX-License-Identifier: Apache-2.0
#include "groups/steps.h"

#include <algorithm>

namespace raftperf::groups {
namespace {

constexpr std::uint32_t kFirstStepMax = 8;
constexpr std::uint32_t kGrowth = 4;
// Each new group has elections and heartbeats before it can become quiescent.
constexpr std::uint32_t kStepMax = 1000;

/// The load and the rest of the machine need some too.
std::uint64_t reserve_of(const std::string& resource, std::uint64_t at_first) {
  constexpr std::uint64_t kMemoryMin = std::uint64_t{256} << 20U;
  return std::max(at_first / 6, resource == "memory" ? kMemoryMin : 0);
}

/// Calls `visit` with the name, the first amount and the present amount.
template <typename Visit>
void for_each_resource(const Free& at_first, const Free& now, const Visit& visit) {
  for (std::size_t node = 0; node < std::min(at_first.size(), now.size()); ++node) {
    for (const auto& [resource, left] : now[node]) {
      if (const auto first = at_first[node].find(resource); first != at_first[node].end()) {
        visit(resource, first->second, left);
      }
    }
  }
}

}  // namespace

std::string exhausted(const Free& at_first, const Free& now) {
  std::string found;
  for_each_resource(at_first, now,
                    [&found](const std::string& resource, std::uint64_t first, std::uint64_t left) {
                      found = left < reserve_of(resource, first) ? resource : found;
                    });
  return found;
}

std::optional<Room> estimate_room(const Free& at_first, const Free& now, std::uint32_t running) {
  std::optional<Room> least;
  for_each_resource(
      at_first, now, [&](const std::string& resource, std::uint64_t first, std::uint64_t left) {
        if (running < 2 || left >= first) {
          return;
        }
        const double each = static_cast<double>(first - left) / (running - 1);
        const auto spare = static_cast<double>(left - std::min(left, reserve_of(resource, first)));
        const auto groups = running + static_cast<std::uint64_t>(spare / each);
        if (!least || groups < least->groups) {
          least = Room{.groups = groups, .resource = resource};
        }
      });
  return least;
}

std::uint32_t next_count(std::uint32_t running, std::uint32_t wanted,
                         const std::optional<Room>& room) {
  // Counted back from `wanted`, so that the last step is the largest.
  std::uint32_t next = wanted;
  while (next > std::max(kFirstStepMax, running * kGrowth) || next > running + kStepMax) {
    next = std::max((next + kGrowth - 1) / kGrowth, next - std::min(next, kStepMax));
  }
  if (!room) {
    return next;
  }
  // Later groups may cost more than earlier ones, so a step takes two thirds of the room at most.
  const std::uint64_t safe = running + (room->groups - running) * 2 / 3;
  if (next <= safe) {
    return next;
  }
  return safe > running + running / 10 ? static_cast<std::uint32_t>(safe) : running;
}

std::uint32_t steps_max(std::uint32_t wanted) {
  constexpr std::uint32_t kSmallSteps = 10;
  return wanted < 2 ? 0 : kSmallSteps + wanted / kStepMax;
}

}  // namespace raftperf::groups
