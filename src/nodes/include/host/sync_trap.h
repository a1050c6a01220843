// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <mutex>
#include <utility>

namespace raftperf::cluster {

/// What is to happen to a node's next syncs, apart from a delay. Thread-safe.
class SyncTrap {
 public:
  enum class Fate : std::uint8_t {
    kPass,
    kFail,      ///< The sync fails with EIO, and is not executed.
    kFailOnce,  ///< As kFail, but only the first one.
    kHold,      ///< It is not executed while the trap is set.
  };

  /// Lets `spared` syncs pass, and gives all later ones this fate. False if it is already set.
  bool set(Fate fate, std::uint64_t spared) {
    const std::scoped_lock lock(mutex_);
    if (fate_ != Fate::kPass) {
      return false;
    }
    fate_ = fate;
    spared_ = spared;
    met_ = delayed_ = 0;
    return true;
  }

  void clear() {
    const std::scoped_lock lock(mutex_);
    fate_ = Fate::kPass;
  }

  [[nodiscard]] bool is_set() const {
    const std::scoped_lock lock(mutex_);
    return fate_ != Fate::kPass;
  }

  /// Counts a sync, and decides about it.
  Fate meet() {
    const std::scoped_lock lock(mutex_);
    if (fate_ == Fate::kFailOnce) {
      return std::exchange(met_, 1) == 0 ? Fate::kFail : Fate::kPass;
    }
    return fate_ != Fate::kPass && ++met_ > spared_ ? fate_ : Fate::kPass;
  }

  /// Call these two around the delay of a sync that was spared.
  void begin_delay() {
    const std::scoped_lock lock(mutex_);
    // With kFailOnce, the syncs that pass come after the failure.
    delayed_ += fate_ == Fate::kFailOnce ? 0 : 1;
  }
  void end_delay() {
    const std::scoped_lock lock(mutex_);
    delayed_ -= delayed_ > 0 ? 1 : 0;
  }

  /// The syncs since it was last set, including those that were spared; 0 while one is delayed.
  [[nodiscard]] std::uint64_t met() const {
    const std::scoped_lock lock(mutex_);
    return delayed_ > 0 ? 0 : met_;
  }

 private:
  mutable std::mutex mutex_;
  Fate fate_ = Fate::kPass;    // GUARDED_BY mutex_
  std::uint64_t spared_ = 0;   // GUARDED_BY mutex_
  std::uint64_t met_ = 0;      // GUARDED_BY mutex_
  std::uint64_t delayed_ = 0;  // GUARDED_BY mutex_
};

}  // namespace raftperf::cluster
