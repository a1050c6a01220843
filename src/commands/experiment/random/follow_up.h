// SPDX-License-Identifier: Apache-2.0
//
// What is tried after a round has failed: it is repeated to measure how often it fails, and then
// reduced to the settings, the faults and the time that the failure needs.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "experiment/random/random_round.h"

namespace raftperf::experiment {

struct HitRate {
  std::uint64_t tries = 0;
  std::uint64_t hits = 0;
};

/// The tries of one phase can run side by side.
class FollowUp {
 public:
  /// `episode` and `failure_s` are as in `Symptom`. `config` is borrowed.
  FollowUp(const RandomRound& failed, int episode, double failure_s, const RoundConfig& config);

  /// The next try. None if the follow-up is over, or awaits the results of tries under way.
  std::optional<RandomRound> next();
  /// Notes the end of a try that `next` returned.
  void end_try() { --under_way_; }
  /// Counts a try that decided something. Returns whether its round is the new `smallest`.
  bool count(const RandomRound& round, bool is_hit);

  /// The smallest round that has shown the failure.
  [[nodiscard]] const RandomRound& smallest() const { return smallest_; }
  [[nodiscard]] HitRate rate_of(const RandomRound& round) const;
  /// The variations of `smallest` without which the failure did not occur.
  [[nodiscard]] std::vector<std::string> needed() const;

 private:
  /// kRepeat -> kRepeatRare? -> kDropEach -> kDropAll -> kShorten... -> kRateSmallest -> kDone
  enum class Phase : std::uint8_t {
    kRepeat,
    kRepeatRare,
    kDropEach,
    kDropAll,
    kShorten,
    kRateSmallest,
    kDone
  };

  void advance();
  void enqueue(const RandomRound& round, std::uint64_t tries);
  void enqueue_repeats();
  [[nodiscard]] RandomRound without_variation(RandomRound round, const std::string& name) const;
  /// `base_` without all that it could spare one at a time.
  [[nodiscard]] RandomRound without_spare_parts() const;

  const RoundConfig* config_;
  RandomRound failed_;
  std::optional<RandomRound> focused_;    ///< Only the episode that failed, many times.
  std::vector<RandomRound> near_;         ///< The parts of `failed_` that lie near the failure.
  std::optional<RandomRound> shortened_;  ///< The round of which shorter ones were last tried.
  RandomRound smallest_;
  /// The round from which parts are dropped; set from kDropEach on.
  std::optional<RandomRound> base_;
  std::uint64_t tries_per_drop_ = 0;
  Phase phase_ = Phase::kRepeat;
  std::deque<RandomRound> queue_;
  int under_way_ = 0;
  std::vector<std::pair<RandomRound, HitRate>> rates_;
};

}  // namespace raftperf::experiment
