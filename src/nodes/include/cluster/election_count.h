// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>

#include "cluster/cluster_probe.h"

namespace raftperf::cluster {

/// Counts the elections in a series of leaders. A node need not read its leader and its term at the
/// same instant, so one election can show as a change of either, followed by one of the other.
class ElectionCount {
 public:
  /// REQUIRES: both name a leader.
  void add(const LeaderView& before, const LeaderView& now) {
    const bool is_new_leader = before.leader != now.leader;
    const bool is_new_term = before.term != now.term;
    if (!is_new_leader && !is_new_term) {
      return;
    }
    const Half half = !is_new_term ? Half::kLeader : !is_new_leader ? Half::kTerm : Half::kNone;
    const bool completes = half != Half::kNone && open_ != Half::kNone && half != open_;
    count_ += completes ? 0 : 1;
    // Between two looks, further terms may have begun and ended. Term 0 is not reported.
    unseen_ += before.term > 0 && now.term > before.term ? now.term - before.term - 1 : 0;
    open_ = completes ? Half::kNone : half;
  }

  [[nodiscard]] std::uint64_t count() const { return count_; }
  /// The count plus the terms in which no leader was seen, because none won or it lost again at
  /// once.
  [[nodiscard]] std::uint64_t count_with_unseen() const { return count_ + unseen_; }

 private:
  enum class Half : std::uint8_t { kNone, kLeader, kTerm };

  std::uint64_t count_ = 0;
  std::uint64_t unseen_ = 0;
  Half open_ = Half::kNone;  ///< All that the election counted last has changed so far.
};

}  // namespace raftperf::cluster
