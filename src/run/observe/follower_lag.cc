// SPDX-License-Identifier: Apache-2.0
#include "observe/follower_lag.h"

#include <algorithm>
#include <utility>

namespace raftperf::observe {
namespace {

constexpr std::size_t kLagSamplesKept = 10'000;
constexpr double kLagSamplesMin = 8;
// A status reply takes about this long to arrive, and one entry more or less in a few samples is
// chance.
constexpr double kLagResolutionMinS = 1e-3;
constexpr double kEntriesByChance = 3;

double seconds_in(std::chrono::duration<double> time) { return time.count(); }

/// Exact also for indexes beyond the precision of a double.
double entries_between(std::uint64_t from, std::uint64_t to) {
  return static_cast<double>(static_cast<std::int64_t>(to - from));
}

}  // namespace

void FollowerLag::add(std::span<const cluster::NodeView> nodes) {
  if (const cluster::LeaderView now = decide_leader(nodes); std::exchange(leader_, now) != now) {
    of_leader_.clear();
  }
  for (int node = 0; leader_.leader >= 0 && node < std::ssize(nodes); ++node) {
    const cluster::NodeView& view = nodes[static_cast<std::size_t>(node)];
    Follower& own = followers_[node];
    if (std::exchange(own.seen, view.answered) == view.answered || !view.last ||
        view.last->term != leader_.term || view.last->applied_index == 0 || view.is_removed()) {
      continue;
    }
    const Sample sample{view.answered, view.last->applied_index};
    if (node == leader_.leader) {
      add_of_leader(sample);
    } else if (own.waiting.size() < kLagSamplesKept) {
      own.waiting.push_back(sample);
    }
  }
}

void FollowerLag::add_of_leader(const Sample& sample) {
  if (!of_leader_.empty()) {
    entries_ += entries_between(of_leader_.back().applied, sample.applied);
    seconds_ += seconds_in(sample.at - of_leader_.back().at);
  }
  of_leader_.push_back(sample);
  if (of_leader_.size() > kLagSamplesKept) {
    of_leader_.pop_front();
  }
  for (auto& [node, follower] : followers_) {
    auto next = follower.waiting.begin();
    for (; next != follower.waiting.end() && next->at <= sample.at; ++next) {
      compare(*next, follower);
    }
    follower.waiting.erase(follower.waiting.begin(), next);
  }
}

void FollowerLag::compare(const Sample& sample, Follower& follower) const {
  const auto after = std::ranges::lower_bound(of_leader_, sample.at, {}, &Sample::at);
  if (after == of_leader_.begin()) {
    return;
  }
  const Sample& before = after[-1];
  const double share = seconds_in(sample.at - before.at) / seconds_in(after->at - before.at);
  follower.entries_behind += entries_between(sample.applied, before.applied) +
                             share * entries_between(before.applied, after->applied);
  ++follower.samples;
  if (const auto ahead = std::ranges::upper_bound(of_leader_, sample.applied, {}, &Sample::applied);
      ahead != of_leader_.end()) {
    follower.longest_s = std::max(follower.longest_s, seconds_in(sample.at - ahead->at));
  }
}

std::vector<record::FollowerLagRecord> FollowerLag::lags() const {
  std::vector<record::FollowerLagRecord> all;
  for (const auto& [node, follower] : followers_) {
    if (entries_ > 0 && follower.samples >= kLagSamplesMin) {
      const double per_entry_s = seconds_ / entries_ / follower.samples;
      const double mean_s = std::max(0.0, follower.entries_behind * per_entry_s);
      // The rate is known only to one entry.
      const double error_s = kEntriesByChance * per_entry_s + mean_s / entries_;
      all.push_back({.node = node,
                     .mean_us = 1e6 * mean_s,
                     .resolution_us = 1e6 * std::max(kLagResolutionMinS, error_s),
                     .longest_us = 1e6 * follower.longest_s});
    }
  }
  return all;
}

}  // namespace raftperf::observe
