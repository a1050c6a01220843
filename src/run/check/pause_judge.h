// SPDX-License-Identifier: Apache-2.0
//
// Whether pauses that are not the system's have changed a metric by more than the margins.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "diagnose/stalls.h"
#include "metrics/judgement.h"

namespace raftperf::load {

/// The paused share of the window below which there is not even a note.
inline constexpr double kPausedShareNoted = 0.01;

class PauseJudge {
 public:
  /// The whole window, or one step of it.
  struct Part {
    const Histogram& response;
    std::span<const SecondLatency> seconds;
    diagnose::Span time;
  };

  /// `summary` and `surroundings` must outlive this object.
  PauseJudge(const Summary& summary, const Surroundings& surroundings, LoadStatus load);

  /// Returns at most one finding about a machine, and one about the load generator. `so_far` has
  /// the findings about the load generator's lateness.
  [[nodiscard]] std::vector<Finding> findings(const Part& part, const RigJudgement& so_far) const;

  /// The share of the window for which the client's machine stood still; 0 if it was not watched.
  [[nodiscard]] double own_machine_share() const;

 private:
  [[nodiscard]] std::optional<Finding> of_client(RigStatus so_far) const;
  [[nodiscard]] std::optional<Finding> of_lost_time(const WatchedMachine& machine,
                                                    diagnose::Span time) const;
  [[nodiscard]] std::optional<Finding> of_tail(const Part& part) const;

  const Summary& summary_;
  const Surroundings& surroundings_;
  LoadStatus load_;
  std::vector<diagnose::Stall> stalls_;
};

}  // namespace raftperf::load
