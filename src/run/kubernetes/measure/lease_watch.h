// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <thread>

#include "kubernetes/load/objects.h"
#include "measure/session_context.h"

namespace raftperf::run {

/// Observes how late the leases of one group of a mix expire.
class LeaseWatch {
 public:
  LeaseWatch(const SessionContext& context, load::Objects& objects, std::uint16_t group);
  record::LeaseRecord finish();

  /// Revokes all leases. Returns what stays in the cluster.
  std::string clean_up();

 private:
  using Clock = std::chrono::steady_clock;

  void follow(const std::stop_token& stop);

  /// Watches from the current revision on: catching up after a failure would load the member, and
  /// would not show when the keys were deleted.
  Result<void> watch_deletions(const std::stop_token& stop);
  Result<void> revoke_before(load::TimePoint time);

  const SessionContext& context_;
  load::Objects& objects_;
  std::uint16_t group_;
  // The latest stretch without a gap. They are the thread's until it has ended.
  load::TimePoint watched_since_ = load::kNever;
  load::TimePoint watched_until_;
  std::jthread thread_;
};

}  // namespace raftperf::run
