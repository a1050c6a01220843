// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <vector>

#include "load/operation_hook.h"

namespace raftperf::load {

/// What a write, or its event, does to a key.
enum class KeyChange : std::uint8_t {
  kPut,  ///< A creation or an update.
  kCreation,
  kUpdate,
  kDeletion,
};

struct LoggedWrite {
  std::uint64_t revision = 0;
  std::uint64_t key = 0;
  std::uint16_t group = 0;
  TimePoint due{};
  /// The second of the window in which it was due; negative in the warm-up.
  std::int64_t second = 0;
  KeyChange change = KeyChange::kPut;
};

/// Brings the workers' acknowledged writes into the order of their revisions. Thread-safe.
class WriteLog {
 public:
  struct Settled {
    std::vector<LoggedWrite> writes;  ///< Sorted by rising revision.
    std::uint64_t revision = 0;       ///< No later call returns a write up to this one.
    bool is_complete = true;  ///< No write so far can have been applied without being returned.
  };

  /// `revision` is the cluster's before the load.
  explicit WriteLog(std::uint64_t revision) : latest_(revision) {}

  /// The hook of one worker whose driver reports revisions. It calls `inner` too, if not null.
  static std::shared_ptr<OperationHook> hook(std::shared_ptr<WriteLog> log, std::uint32_t slots,
                                             std::shared_ptr<OperationHook> inner);

  /// The writes that were settled since the last call.
  Settled take();
  /// The highest revision that was acknowledged.
  [[nodiscard]] std::uint64_t latest() const;

 private:
  class Hook;

  mutable std::mutex mutex_;  // Guards all below.
  std::uint64_t latest_;
  /// How many writes are in flight, by `latest_` when they were sent. Each gets a higher revision.
  std::map<std::uint64_t, std::uint32_t> in_flight_;
  std::vector<LoggedWrite> acknowledged_;
  bool is_complete_ = true;
};

}  // namespace raftperf::load
