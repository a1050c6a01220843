// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <future>
#include <optional>
#include <utility>
#include <vector>

#include "engine/loaded_clock.h"
#include "host/keeper_client.h"
#include "metrics/judgement.h"
#include "record/timeline.h"

namespace raftperf::run {

/// Nothing where a reading is missing, or the node was started again in between.
std::optional<load::NodeActivity> activity_between(const std::optional<cluster::NodeUsage>& from,
                                                   const std::optional<cluster::NodeUsage>& to);

/// The activity of each node; nothing where it is not known.
using NodeActivities = std::vector<std::optional<load::NodeActivity>>;

/// Each node's row of nodes.csv.
using NodeSeconds = std::vector<record::NodeSecond>;

NodeActivities activities_between(const cluster::NodeUsages& from, const cluster::NodeUsages& to);

/// Watches what the nodes do in each second of the window. Everything but `whole` is called on the
/// observer's thread, which never waits for an answer.
class NodeWatch {
 public:
  /// Called with each second of the window, from 0 on. One whose answer took longer than that is
  /// missing: the next has its time as well.
  using Second = std::function<void(std::int64_t second, const NodeSeconds& nodes)>;

  NodeWatch(const cluster::Keepers& keepers, Second report,
            const LoadedClock& clock = kUninterrupted)
      : keepers_(keepers), clock_(clock), report_(std::move(report)) {}

  void window_started();
  void sampled();  ///< Many times a second.
  void window_ended();

  /// The activity in the whole window. Waits for the last answer. REQUIRES: the observer has ended.
  [[nodiscard]] NodeActivities whole();
  // The readings at both ends of the window. REQUIRES: `whole` was called.
  [[nodiscard]] const cluster::NodeUsages& first() const { return first_; }
  [[nodiscard]] const cluster::NodeUsages& last() const { return last_; }

 private:
  struct Reading {
    std::int64_t second = 0;  ///< The second that ends with this reading.
    std::future<cluster::NodeUsages> usages;
  };

  void ask();
  void take_first();

  const cluster::Keepers& keepers_;
  const LoadedClock& clock_;
  const Second report_;
  std::optional<std::chrono::steady_clock::time_point> next_;  ///< None outside of the window.
  std::int64_t second_ = -1;
  std::deque<Reading> under_way_;
  cluster::NodeUsages first_;
  cluster::NodeUsages last_;
};

}  // namespace raftperf::run
