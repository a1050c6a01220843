// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "kubernetes/load/leases.h"
#include "kubernetes/workload/mix.h"
#include "load/operation_hook.h"
#include "metrics/histogram.h"

namespace raftperf::load {

/// What the client knows of the objects of a mix. It chooses the object of each operation, so that
/// no two writes to one are in flight, and it is the yardstick for what reads return and for what
/// the cluster holds at the end. Thread-safe.
class Objects {
 public:
  struct Comparison {
    std::uint64_t compared = 0;
    std::uint64_t wrong = 0;  ///< Lost, stale or back from deletion, in a read or at the end.
    std::string example{};
  };
  struct Expiry {
    std::uint64_t leases = 0;   ///< Leases that were granted.
    std::uint64_t expired = 0;  ///< Keys that expired.
    std::uint64_t overdue = 0;  ///< Keys still there more than a second after their time.
    /// The lateness of the expired and the overdue keys; the overdue ones are later still.
    std::optional<Duration> late_p50{};
    std::optional<Duration> late_p99{};
    std::optional<Duration> late_max{};
  };
  /// Revisions by key.
  using Stored = std::map<std::uint64_t, std::uint64_t>;

  explicit Objects(const Mix& mix);

  /// The next `count` keys of the group, from 0 on, were created at this revision.
  void preloaded(std::uint16_t group, std::uint64_t count, std::uint64_t revision);

  /// Up to `count` different keys that are on no lease, round-robin. REQUIRES: no load runs.
  std::vector<std::uint64_t> next_keys(std::uint16_t group, std::uint64_t count);
  /// Notes that `keys` were written again at this revision, on this lease. REQUIRES: no load runs.
  void rewritten(std::uint16_t group, std::span<const std::uint64_t> keys, std::uint64_t revision,
                 std::uint64_t lease = 0);

  /// The hook of one worker. `objects` must not be null.
  static std::shared_ptr<OperationHook> hook(std::shared_ptr<Objects> objects, std::uint32_t slots);

  /// Compares what the cluster holds of a group with what it acknowledged. REQUIRES: no load runs.
  void compare(std::uint16_t group, const Stored& stored, TimePoint now);
  [[nodiscard]] Comparison comparison() const;

  /// Calls `use` with the leases, and returns its result.
  template <typename Use>
  auto with_leases(const Use& use) {
    const std::scoped_lock lock(mutex_);
    return use(leases_);
  }
  /// A watcher has seen the deletion of this key.
  void deleted(std::uint16_t group, std::uint64_t key, TimePoint now);
  /// Call it once. REQUIRES: every deletion from `watched_since` until `now` was reported.
  Expiry expiry(TimePoint watched_since, TimePoint now);

 private:
  class Hook;
  struct Object {
    std::uint64_t revision = 0;
    std::uint64_t lease = 0;
    bool busy = false;
    bool is_uncertain = false;  ///< A write of unknown outcome may have changed it, or yet will.
    bool may_be_gone = false;   ///< One of those writes was a deletion.

    /// Whether the cluster may hold it at this revision; 0: not at all.
    [[nodiscard]] bool explains(std::uint64_t found) const noexcept {
      return found == 0 ? may_be_gone : found == revision || (is_uncertain && found > revision);
    }
  };
  /// Counts that only rise. They bound the number of objects that a list may return.
  struct Census {
    std::uint64_t created = 0;  ///< Acknowledged creations.
    std::uint64_t deleted = 0;  ///< Acknowledged deletions.
    std::uint64_t deletions_sent = 0;
  };
  struct Population {
    std::string name;
    std::map<std::uint64_t, Object> live{};
    std::set<std::uint64_t> unsure{};  ///< May exist, and are not used again.
    std::uint64_t next_key = 0;
    std::uint64_t cursor = 0;  ///< Updates and reads go round-robin from this key.
    Census census{};
  };

  /// Returns the group's census.
  Census choose(Operation& operation, TimePoint due);
  void learn(const Operation& operation, const Completion& completion, TimePoint now);
  void check_read(const Operation& operation, const Census& before, const Completion& completion,
                  TimePoint now);
  /// REQUIRES: mutex_ held.
  void note_wrong(const Population& population, std::uint64_t key, std::uint64_t acknowledged,
                  std::uint64_t found);
  /// REQUIRES: mutex_ held.
  void note_wrong(std::string example);

  mutable std::mutex mutex_;  // Guards all below.
  std::vector<Population> groups_;
  Comparison comparison_;
  Leases leases_;
  Histogram lateness_{std::chrono::hours{24}};
};

}  // namespace raftperf::load
