// SPDX-License-Identifier: Apache-2.0
#include "experiment/random/shorter_rounds.h"

#include <algorithm>
#include <cmath>

#include "base/collections.h"

namespace raftperf::experiment {
namespace {

/// Each half of the items, and if they are few, all but one of them.
template <typename Item>
std::vector<std::vector<Item>> subsets_of(const std::vector<Item>& items) {
  constexpr std::size_t kFew = 5;
  if (items.size() < 2) {
    return {};
  }
  const auto middle = items.begin() + (std::ssize(items) / 2);
  std::vector<std::vector<Item>> subsets{{items.begin(), middle}, {middle, items.end()}};
  for (std::ptrdiff_t i = 0; items.size() <= kFew && i < std::ssize(items); ++i) {
    std::vector<Item>& fewer = subsets.emplace_back(items);
    fewer.erase(fewer.begin() + i);
  }
  return subsets;
}

/// The same faults, the first of them at `start` unless it is earlier.
Episode started_at(Episode episode, std::int64_t start) {
  std::int64_t first = INT64_MAX;
  for (const DrawnFault& fault : episode.faults) {
    first = fault.trigger == fault::Trigger::kNone ? std::min(first, fault.at) : first;
  }
  for (DrawnFault& fault : episode.faults) {
    fault.at -=
        fault.trigger == fault::Trigger::kNone ? std::max<std::int64_t>(0, first - start) : 0;
  }
  return episode;
}

/// Halves the faults that outlast an election timeout.
Episode hastened(Episode episode, std::int64_t timeout) {
  for (DrawnFault& fault : episode.faults) {
    fault.length /= fault.length > timeout ? 2 : 1;
  }
  return episode;
}

bool changes_members(const RandomRound& round) {
  return std::ranges::any_of(round.kinds(), [](const std::string& kind) {
    return FaultType(kind.c_str())->kind->needs.membership;
  });
}

}  // namespace

std::int64_t length_of(const RandomRound& round) {
  std::int64_t length = 0;
  for (const Episode& episode : round.episodes) {
    std::int64_t end = 0;
    for (const DrawnFault& fault : episode.faults) {
      end = std::max(end, fault.at + fault.length);
    }
    length += end;
  }
  return length;
}

std::vector<RandomRound> parts_near_failure(const RandomRound& round, int episode, double failure_s,
                                            const RoundConfig& config) {
  if (changes_members(round) || round.write_interval.count() > 0) {
    return {};
  }
  if (round.episodes.size() > 1) {
    RandomRound single = round.only_episode(std::max(1, episode));
    single.episodes.resize(1);
    return {single};
  }
  const auto distance = [at = std::llround(1000 * failure_s)](const DrawnFault& fault) {
    return std::max<std::int64_t>({0, fault.at - at, at - fault.at - fault.length});
  };
  std::vector<DrawnFault> nearest = round.episodes.at(0).faults;
  std::ranges::stable_sort(nearest, {}, distance);
  std::vector<RandomRound> parts;
  for (const std::ptrdiff_t count : {1, 3}) {
    if (count < std::ssize(nearest)) {
      Episode part{{nearest.begin(), nearest.begin() + count}, round.episodes[0].recovers_within};
      std::ranges::stable_sort(part.faults, {}, &DrawnFault::at);
      parts.emplace_back(round).episodes = {started_at(part, 2 * config.election_timeout.count())};
      parts.back().pairs.clear();
    }
  }
  return parts;
}

std::vector<RandomRound> shorter_rounds(const RandomRound& round, const RoundConfig& config) {
  std::vector<RandomRound> shorter;
  const auto add = [&](std::vector<Episode> episodes) {
    RandomRound part = round;
    part.pairs.clear();
    part.episodes = std::move(episodes);
    if (part.episodes != round.episodes && !contains(shorter, part)) {
      shorter.push_back(std::move(part));
    }
  };
  // A membership change depends on those before it, so only the last episodes can go.
  if (changes_members(round)) {
    if (round.episodes.size() > 1) {
      add(subsets_of(round.episodes).front());
      add({round.episodes.begin(), round.episodes.end() - 1});
    }
    return shorter;
  }
  std::ranges::for_each(subsets_of(round.episodes), add);
  if (round.episodes.size() != 1) {
    return shorter;
  }
  const Episode& episode = round.episodes.front();
  const std::int64_t timeout =
      (round.has_slow_timers ? config.slowed() : config).election_timeout.count();
  // The faults of an idle round are timed by its writes.
  const std::int64_t start = round.write_interval.count() > 0 ? INT64_MAX : 2 * timeout;
  for (const std::vector<DrawnFault>& faults : subsets_of(episode.faults)) {
    add({started_at({faults, episode.recovers_within}, start)});
  }
  add({started_at(episode, start)});
  add({hastened(episode, timeout)});
  return shorter;
}

}  // namespace raftperf::experiment
