// SPDX-License-Identifier: Apache-2.0
#include "measure/hooks/group_start.h"

#include <fmt/format.h>

#include <algorithm>
#include <thread>

#include "base/numbers.h"
#include "host/room.h"
#include "measure/failure_check.h"

namespace raftperf::run {
namespace {

using namespace std::chrono_literals;
using report::count_text;

constexpr std::chrono::milliseconds kRequestTimeout = 10s;
constexpr std::chrono::milliseconds kRoomInterval = 200ms;

std::size_t count_misplaced(const groups::Leaders& leaders, std::size_t active, std::size_t nodes) {
  std::size_t misplaced = 0;
  for (std::size_t group = active; group < leaders.size(); ++group) {
    misplaced += leaders[group] == group % nodes ? 0U : 1U;
  }
  return misplaced;
}

}  // namespace

judge::LeaderlessGroups leaderless_of(const groups::Leaders& leaders, double waited_s) {
  return {.count = groups::count_leaderless(leaders),
          .of = leaders.size(),
          .first = static_cast<std::uint64_t>(std::ranges::find(leaders, wire::kNoLeader) -
                                              leaders.begin()),
          .waited_s = waited_s};
}

Result<void> GroupStart::run() {
  const std::uint32_t wanted = context_.plan.groups.count;
  TRY_ASSIGN(at_first_, read_free());
  auto running = static_cast<std::uint32_t>(
      std::max<std::size_t>(1, groups::take_census(probes_, wanted).started_anywhere));
  record_.started = running;
  if (running == wanted) {
    TRY(await_leaders(wanted));
    return await_quiescence(wanted);
  }
  for (std::optional<groups::Room> room; running < wanted; record_.started = running) {
    const std::uint32_t next = groups::next_count(running, wanted, room);
    if (next == running) {
      return does_not_fit(room.value().resource);
    }
    context_.callbacks.step(
        fmt::format("starting {} of {} groups", count_text(next), count_text(wanted)));
    TRY(take_step(next));
    record_.last_step = next - std::exchange(running, next);
    TRY_ASSIGN(const groups::Free free, read_free());
    room = groups::estimate_room(at_first_, free, running);
    record_.room = room ? std::optional(room->groups) : std::nullopt;
    record_.scarcest = room ? room->resource : "";
  }
  return {};
}

Result<void> GroupStart::take_step(std::uint32_t count) {
  const auto start = Clock::now();
  const auto asked = cluster::first_error(cluster::at_once(probes_.size(), [&](std::size_t node) {
    return probes_[node]->start_groups(count, kRequestTimeout);
  }));
  if (!asked) {
    const Error error =
        asked.failure().prefixed("{} did not start its groups: ", context_.plan.system);
    return asked.code() == ErrorCode::kUnsupported ? error.as(ErrorCode::kRefused) : error;
  }
  TRY(await_leaders(count));
  record_.election_s = load::seconds(Clock::now() - start);
  TRY(spread_leaders(count));
  // A few groups that are still awake do not burden the next step.
  constexpr std::uint32_t kAwakeMax = 250;
  return count == context_.plan.groups.count || count > kAwakeMax ? await_quiescence(count)
                                                                  : Result<void>();
}

Result<void> GroupStart::await_leaders(std::uint32_t count) {
  const auto start = Clock::now();
  const std::chrono::duration<double> standstill(std::max(
      limits_of(context_.plan).standstill_s, load::seconds(context_.plan.groups.election_limit())));
  std::size_t best = 0;
  for (auto advanced = start;;) {
    const groups::Census census = groups::take_census(probes_, count);
    const std::size_t led = count - groups::count_leaderless(census.leaders);
    if (led == count && census.started == count) {
      return {};
    }
    if (led + census.started > best) {
      best = led + census.started;
      advanced = Clock::now();
    }
    if (Clock::now() - advanced >= standstill) {
      if (lacks_cpu()) {
        return does_not_fit("CPU time");
      }
      leaderless_ = leaderless_of(census.leaders, load::seconds(Clock::now() - start));
      leaderless_.is_at_start = true;
      return Error::unavailable("of {} groups, every node runs {}, and {} have a leader",
                                count_text(count), count_text(census.started), count_text(led));
    }
    TRY(pause());
  }
}

/// A library may refuse or lose a transfer, so this asks again for as long as that helps.
Result<void> GroupStart::spread_leaders(std::uint32_t count) {
  constexpr int kFruitlessRoundsMax = 3;
  const auto misplaced_in = [this](const groups::Census& census) {
    return count_misplaced(census.leaders, context_.plan.groups.active, probes_.size());
  };
  std::size_t misplaced = misplaced_in(groups::take_census(probes_, count));
  for (int fruitless = 0; misplaced > 0 && fruitless < kFruitlessRoundsMax;) {
    TRY(cluster::first_error(cluster::at_once(probes_.size(), [this](std::size_t node) {
      return probes_[node]->spread_groups(kRequestTimeout);
    })));
    std::size_t left = misplaced;
    for (const auto end = Clock::now() + 1s; left > 0 && Clock::now() < end;) {
      TRY(pause());
      left = misplaced_in(groups::take_census(probes_, count));
    }
    fruitless += left < misplaced ? 0 : 1;
    misplaced = std::min(left, misplaced);
  }
  return await_leaders(count);
}

/// Elections keep groups awake, so only a cluster that has none for a while can become quiescent.
Result<void> GroupStart::await_quiescence(std::uint32_t count) {
  const auto deadline = Clock::now() + std::max(context_.plan.faults.patience,
                                                context_.plan.groups.quiescence_limit());
  for (bool is_announced = false; groups::take_census(probes_, count).awaits_quiescence;) {
    if (!std::exchange(is_announced, true)) {
      context_.callbacks.step("waiting for the idle groups to become quiescent");
    }
    if (Clock::now() >= deadline) {
      return lacks_cpu() ? does_not_fit("CPU time")
                         : Error::refused("the idle groups of {} did not become quiescent in time",
                                          context_.plan.system)
                               .advise("raise --patience");
    }
    TRY(pause());
  }
  return {};
}

Result<void> GroupStart::pause() {
  if (context_.signals.stopping()) {
    return Error::interrupted("interrupted while the groups were starting");
  }
  if (Clock::now() >= next_check_) {
    TRY_ASSIGN(const groups::Free free, read_free());
    if (const std::string resource = groups::exhausted(at_first_, free); !resource.empty()) {
      return does_not_fit(resource);
    }
    next_check_ = Clock::now() + kRoomInterval;
  }
  std::this_thread::sleep_for(groups::Watch::kInterval);
  return {};
}

Result<groups::Free> GroupStart::read_free() const {
  const char* unused_medium =
      context_.plan.durability == "memory" || context_.plan.durability == record::kNoLog ? "disk"
                                                                                         : "shm";
  groups::Free free;
  for (const auto& supervisor : context_.running.keepers.nodes) {
    auto room = supervisor ? cluster::ask_for_room(*supervisor) : std::nullopt;
    if (!room) {
      context_.callbacks.notice(fmt::format("the largest number of groups that had started was {}",
                                            count_text(record_.started)));
      return Error::unavailable("node{} stopped while its groups were starting", free.size());
    }
    room->free.erase(unused_medium);
    free.push_back(std::move(room->free));
  }
  return free;
}

/// Whether a node's machine has hardly any idle time. Blocks for a second.
bool GroupStart::lacks_cpu() const {
  constexpr double kBusyShare = 0.9;
  const cluster::NodeUsages before = cluster::read_usage(context_.running.keepers).get();
  std::this_thread::sleep_for(1s);
  const cluster::NodeUsages after = cluster::read_usage(context_.running.keepers).get();
  double own_cores = 0;
  bool is_busy = false;
  for (std::size_t node = 0; node < before.size(); ++node) {
    const auto& from = before[node];
    const auto& to = after[node];
    if (from && to && from->machine && to->machine) {
      own_cores += load::seconds(to->cpu - from->cpu) / load::seconds(to->at - from->at);
      is_busy = is_busy ||
                static_cast<double>(to->machine->busy + to->machine->stolen - from->machine->busy -
                                    from->machine->stolen) >
                    kBusyShare * static_cast<double>(to->machine->total - from->machine->total);
    }
  }
  // Nodes that hardly run are not waiting for a core, whatever else keeps the machine busy.
  return is_busy && own_cores > 0.5;
}

Error GroupStart::does_not_fit(const std::string& resource) const {
  return Error::refused(
      "{} groups of {} do not fit, for lack of {}; the largest count that did was {}",
      count_text(context_.plan.groups.count), context_.plan.system,
      resource == "shm"           ? "space in /dev/shm"
      : resource == "disk"        ? "disk space"
      : resource == "descriptors" ? "file descriptors (ulimit -n)"
                                  : resource,
      count_text(record_.started));
}

}  // namespace raftperf::run
