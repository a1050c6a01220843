// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <mutex>
#include <vector>

#include "systems/braft/server/replica.h"
#include "wire/cpp/groups.h"

namespace raftperf::braft_server {

/// The groups of this process (wire/SPEC.md section 12). They share brpc's server, connections and
/// threads. Thread-safe; it must live until the process ends.
class Groups {
 public:
  explicit Groups(Options options);

  /// Starts group 0, and in the background those that ran before a restart.
  Result<void> start();

  [[nodiscard]] Replica& first() { return *first_; }
  /// Null unless the group is active and has started.
  [[nodiscard]] Replica* active(std::uint64_t group);
  /// The group of a read or write; null unless this node may take it.
  [[nodiscard]] Replica* route(const wire::Frame& request);
  /// Proposals without an end.
  [[nodiscard]] std::int64_t under_way() const { return under_way_; }

  /// With the sums over the active groups.
  [[nodiscard]] Replica::Status status();
  [[nodiscard]] wire::GroupLeaders leaders();
  /// These two return at once.
  Result<void> want(std::uint32_t count, std::uint32_t active);
  void spread_leaders();

 private:
  [[nodiscard]] std::vector<Replica*> started(std::size_t at_most);
  [[nodiscard]] std::string counts_file() const { return options_.directory + "/groups"; }
  /// Ends the process if it fails, since the node would only seem to work.
  void start_up_to(std::uint32_t count);
  [[noreturn]] void gather_leaders();

  const Options options_;
  std::atomic<std::uint32_t> active_{1};
  std::atomic<std::int64_t> under_way_{0};
  std::atomic<std::uint64_t> unkeyed_{0};  ///< Appends without an identity so far.
  std::atomic<bool> leads_active_{false};  ///< At the last poll.
  Replica* first_ = nullptr;
  std::mutex starting_;  ///< Held while groups are started.
  std::once_flag gathering_;
  std::mutex mutex_;
  std::vector<std::unique_ptr<Replica>> replicas_;  // GUARDED_BY(mutex_); it only grows.
  std::uint32_t wanted_ = 1;                        // GUARDED_BY(mutex_)
  bool is_count_given_ = false;                     // GUARDED_BY(mutex_)
};

}  // namespace raftperf::braft_server
