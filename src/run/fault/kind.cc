// SPDX-License-Identifier: Apache-2.0
#include "fault/kind.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/check.h"
#include "base/nearest.h"
#include "base/units.h"

namespace raftperf::fault {

Targets choose_by_target(const Fault& fault, const Candidates& candidates) {
  const Target target = fault.target();
  if (target == Target::kCluster) {
    return std::vector<int>();
  }
  const int nodes = candidates.nodes;
  if (target == Target::kNode) {
    return candidates.is_free(fault.node()) ? Targets(std::vector{fault.node()}) : std::nullopt;
  }
  const int leader = target == Target::kAll ? 0 : candidates.leader;
  if (leader < 0) {
    return std::nullopt;
  }
  std::vector<int> free;  // The followers, then the leader.
  for (int i = 1; i <= nodes; ++i) {
    if (candidates.is_free((leader + i) % nodes)) {
      free.push_back((leader + i) % nodes);
    }
  }
  if (free.empty() || ((target == Target::kAll || target == Target::kEach) &&
                       std::ssize(free) < nodes - candidates.removed)) {
    return std::nullopt;
  }
  if (target == Target::kAll) {
    std::ranges::sort(free);
    return free;
  }
  if (target == Target::kEach) {
    std::erase_if(free, [&](int node) { return std::ranges::count(candidates.done, node) > 0; });
    return free.empty() ? std::nullopt : Targets(std::vector{free.front()});
  }
  if (target == Target::kLeader) {
    return free.back() == leader ? Targets(std::vector{leader}) : std::nullopt;
  }
  if (free.front() == leader) {
    return std::nullopt;
  }
  return target == Target::kLink ? std::vector{leader, free.front()} : std::vector{free.front()};
}

const Name& name_of(const Fault& fault) {
  const std::span<const Name> all = names();
  const auto found = std::ranges::find(all, fault.name, &Name::name);
  CHECK(found != all.end());
  return *found;
}

bool is_of_kind(std::string_view name, std::string_view kind) {
  kind.remove_suffix(kind.ends_with("-*") ? 2 : 0);
  return fmt::format("-{}-", name).find(fmt::format("-{}-", kind)) != std::string::npos;
}

Result<void> check_kind(std::string_view kind) {
  std::vector<std::string_view> known;
  for (const Name& row : names()) {
    if (is_of_kind(row.name, kind)) {
      return {};
    }
    known.insert(known.end(), {row.name, row.name.substr(0, row.name.rfind('-'))});
  }
  const std::string hint = did_you_mean(kind, known);
  return Error::invalid(
      "{} is no kind of fault{}", in_quotes(kind),
      hint.empty() ? "; use a fault's name or words of it, such as power-loss" : hint);
}

bool needs(const Schedule& schedule, bool Needs::*need) {
  return std::ranges::any_of(schedule, [need](const Fault& fault) {
    const Target target = fault.target();
    const bool is_leaderless =
        target == Target::kAll || target == Target::kEach || target == Target::kNode ||
        (fault.kind().is_leaderless != nullptr && fault.kind().is_leaderless(fault));
    return fault.kind().needs.*need && !(need == &Needs::leader && is_leaderless);
  });
}

}  // namespace raftperf::fault
