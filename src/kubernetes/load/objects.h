// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "kubernetes/workload/mix.h"
#include "load/operation_hook.h"

namespace raftperf::load {

/// As Kubernetes' API server shares leases among events.
inline constexpr std::chrono::seconds kLeaseTtl{3660};
inline constexpr std::chrono::seconds kLeaseReuse{60};
inline constexpr std::uint64_t kObjectsPerLease = 1000;

/// What the client knows of the objects of a mix. It chooses the object of each operation, so that
/// no two writes to one are in flight, and it is the yardstick for what the cluster holds at the
/// end. Thread-safe.
class Objects {
 public:
  struct Comparison {
    std::uint64_t compared = 0;
    std::uint64_t wrong = 0;  ///< Lost, stale or back from deletion, during the load or after it.
    std::string example{};
  };
  /// Revisions by key.
  using Stored = std::map<std::uint64_t, std::uint64_t>;

  explicit Objects(const Mix& mix);

  /// The next `count` keys of the group, from 0 on, were created at this revision.
  void preloaded(std::uint16_t group, std::uint64_t count, std::uint64_t revision);

  /// For one worker. `objects` must not be null.
  static std::shared_ptr<OperationHook> hook(std::shared_ptr<Objects> objects, std::uint32_t slots);

  /// Compares what the cluster holds of a group with what it acknowledged. REQUIRES: no load runs.
  void compare(std::uint16_t group, const Stored& stored, TimePoint now);
  [[nodiscard]] Comparison comparison() const;

  /// Leases are numbered from 1 to this.
  [[nodiscard]] std::uint64_t leases() const;

 private:
  class Hook;
  struct Object {
    std::uint64_t revision = 0;
    bool busy = false;
    bool in_doubt = false;     ///< A write of unknown outcome may have changed it, or yet will.
    bool may_be_gone = false;  ///< One of them was a deletion.

    /// Whether the cluster may hold it at this revision; 0: not at all.
    [[nodiscard]] bool explains(std::uint64_t found) const noexcept {
      return found == 0 ? may_be_gone : found == revision || (in_doubt && found > revision);
    }
  };
  struct Population {
    std::string name;
    std::map<std::uint64_t, Object> live{};
    std::set<std::uint64_t> unsure{};  ///< May exist, and are not used again.
    std::uint64_t next_key = 0;
    std::uint64_t cursor = 0;  ///< Updates and reads take turns from here.
    TimePoint expires = kNever;
  };

  void choose(Operation& operation, TimePoint due);
  void learn(const Operation& operation, const Completion& completion);
  /// REQUIRES, as the next: mutex_ held.
  std::uint64_t lease_at(TimePoint due);
  void note_wrong(const Population& population, std::uint64_t key, std::uint64_t acknowledged,
                  std::uint64_t found);

  mutable std::mutex mutex_;  // Guards all below.
  std::vector<Population> groups_;
  Comparison comparison_;
  std::uint64_t lease_ = 0;
  std::uint64_t lease_uses_ = 0;
  TimePoint lease_since_;
};

}  // namespace raftperf::load
