// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "engine/run_plan.h"
#include "engine/signals.h"
#include "kubernetes/drivers/object_store.h"
#include "kubernetes/load/watch_check.h"
#include "kubernetes/plan/objects_plan.h"

namespace raftperf::run {

/// The watchers of a run, spread over the members, with one connection and one thread for each
/// member. A connection that fails, or is silent while it owes events, moves to the next member.
/// A watcher that hears nothing asks for progress, so it resumes near the present.
class Watchers {
 public:
  struct Cluster {
    /// The nodes that serve clients now, by index. Any thread calls it, and the next three.
    std::function<std::vector<std::uint32_t>()> members;
    std::function<Result<std::unique_ptr<drivers::WatchFeed>>(std::uint32_t member)> connect;
    std::function<std::uint64_t()> compacted;  ///< The revision of the latest compaction.
    std::function<bool(std::uint64_t revision)> is_stored;  ///< False if that is not known.
    std::uint64_t revision = 0;                             ///< The revision before the load.
    bool has_earlier_writes = false;                        ///< See `WatchCheck::Options`.
  };
  /// How the watchers themselves did.
  struct Effort {
    std::uint64_t reconnects = 0;
    std::string last_problem{};
    load::Duration delay_p99{0};  ///< How long an event may have waited for its thread.
    double busy_share = 0;        ///< The busy share of the busiest thread.
    load::Duration cpu_time{0};
  };

  Watchers(const RunPlan& plan, const ObjectsPlan& objects, Cluster cluster);
  ~Watchers();

  /// Returns once the server has confirmed every watch.
  Result<void> start();
  /// The log in which the run's workers note their writes.
  [[nodiscard]] const std::shared_ptr<load::WriteLog>& log() const noexcept { return log_; }
  /// Shows the lags since the last call. Any thread.
  void take_recent_lag(const std::function<void(const load::Histogram&)>& take);
  /// After the load: waits for the events that are owed, for as long as `patience` after the last
  /// one that came. The two below are valid afterwards.
  void finish(load::Duration patience, const Signals& signals);

  [[nodiscard]] const load::WatchCheck& check() const noexcept { return check_; }
  [[nodiscard]] const Effort& effort() const noexcept { return effort_; }
  [[nodiscard]] std::size_t count() const noexcept { return groups_.size(); }

 private:
  class Feed;

  /// REQUIRES: mutex_ held.
  void settle(load::TimePoint now);

  const WatchFrom from_;
  const load::Duration timeout_;
  const Cluster cluster_;
  const std::vector<std::string> groups_;  ///< Each watcher's group; empty for all keys.
  const std::shared_ptr<load::WriteLog> log_;

  std::mutex mutex_;  // Guards these five.
  load::WatchCheck check_;
  load::TimePoint settled_at_;
  load::Histogram own_delay_;
  Effort effort_;
  bool load_has_ended_ = false;

  std::vector<std::unique_ptr<Feed>> feeds_;
  std::vector<std::jthread> threads_;
};

}  // namespace raftperf::run
