// SPDX-License-Identifier: Apache-2.0
#include "observe/machine_watch.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cmath>
#include <utility>

#include "observe/thread_watch.h"

namespace raftperf::observe {
namespace {

// Longer than the longest period of a CPU quota.
constexpr std::chrono::milliseconds kPausedSupervisorTimeout{2000};

load::WatchedMachine cut_to(load::Window window, load::TimePoint start,
                            const cluster::DetectedPauses& seen) {
  load::WatchedMachine machine{.name = "client", .quota_cores = seen.quota_cores};
  for (const load::Pause& pause : seen.pauses) {
    const load::Pause inside{
        .start = std::max(pause.start - start.time_since_epoch(), window.start),
        .end = std::min(pause.end - start.time_since_epoch(), window.end)};
    if (inside.start < inside.end) {
      machine.pauses.push_back(inside);
    }
  }
  return machine;
}

}  // namespace

std::optional<MachineWatch::Reading> MachineWatch::Post::read_clock() const {
  const load::TimePoint sent = std::chrono::steady_clock::now();
  const auto text = cluster::ask_keeper(keeper, connection, "machine", kPausedSupervisorTimeout);
  const auto there = text ? cluster::parse_machine_reading(*text) : std::nullopt;
  if (!there) {
    return std::nullopt;
  }
  const load::TimePoint ours =
      ClockOffset().correct(sent, there->at, std::chrono::steady_clock::now());
  return Reading{.there = *there, .ahead = there->at - ours.time_since_epoch()};
}

std::optional<cluster::DetectedPauses> MachineWatch::Post::fetch_pauses() const {
  const auto last = read_clock();
  if (!last) {
    return std::nullopt;
  }
  // Two clocks can drift apart by the length of a pause in a few minutes.
  const double drift = static_cast<double>((last->ahead - first.ahead).count()) /
                       static_cast<double>((last->there.at - first.there.at).count() + 1);
  const auto ours = [&](load::Duration there) {
    const double since = static_cast<double>((there - first.there.at).count());
    return there - first.ahead - load::Duration{std::llround(drift * since)};
  };
  cluster::DetectedPauses all;
  while (true) {
    const auto text = cluster::ask_keeper(keeper, connection, "pauses", kPausedSupervisorTimeout);
    const auto part = text ? cluster::parse_pauses(*text) : std::nullopt;
    if (!part) {
      return std::nullopt;
    }
    all.quota_cores = part->quota_cores;
    if (part->pauses.empty()) {
      return all;
    }
    for (const load::Pause& pause : part->pauses) {
      all.pauses.push_back({.start = ours(pause.start), .end = ours(pause.end)});
    }
  }
}

MachineWatch::MachineWatch(const cluster::Keepers& keepers) {
  for (std::size_t node = 0; node < keepers.nodes.size(); ++node) {
    const auto& keeper = keepers.nodes[node];
    auto connection = keeper ? net::connect_to(*keeper, kPausedSupervisorTimeout) : Error{};
    if (!keeper || !connection) {
      continue;
    }
    Post post{
        .keeper = *keeper, .connection = *std::move(connection), .nodes = {static_cast<int>(node)}};
    const auto first = post.read_clock();
    if (!first) {
      continue;
    }
    post.first = *first;
    const auto same = std::ranges::find_if(posts_, [&first](const Post& each) {
      return each.first.there.identity == first->there.identity;
    });
    if (same != posts_.end()) {
      same->nodes.push_back(post.nodes.front());
    } else if (cluster::ask_keeper(post.keeper, post.connection, keepers.word + " witness",
                                   kPausedSupervisorTimeout)) {
      posts_.insert(first->there.identity == here_ ? posts_.begin() : posts_.end(),
                    std::move(post));
    }
  }
  if (posts_.empty() || posts_.front().first.there.identity != here_) {
    own_.emplace(load::TimePoint{}, cluster::Stops::kIgnore);
  }
}

std::vector<load::WatchedMachine> MachineWatch::finish(load::TimePoint start, load::Window window,
                                                       std::optional<int> leader) {
  std::vector<load::WatchedMachine> machines;
  if (own_) {
    machines.push_back(cut_to(window, start, own_->finish()));
  }
  for (const Post& post : posts_) {
    const auto seen = post.fetch_pauses();
    if (!seen && machines.empty()) {
      return {};  // Another would be taken for the client's.
    }
    if (!seen) {
      continue;
    }
    load::WatchedMachine& machine = machines.emplace_back(cut_to(window, start, *seen));
    if (post.first.there.identity != here_) {
      machine.name = fmt::format("node{}", post.nodes.front());
      machine.is_decisive = !leader || std::ranges::count(post.nodes, *leader) > 0;
    } else if (posts_.size() == 1) {
      machine.name = "all";
    }
  }
  posts_.clear();
  return machines;
}

}  // namespace raftperf::observe
