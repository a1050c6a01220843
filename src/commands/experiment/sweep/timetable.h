// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <map>
#include <string>

namespace raftperf::sweep {

/// How long points take. Warm-up and window are known; what comes on top (servers, floor,
/// drain, verification) is learnt for each system from the points that are over.
class Timetable {
 public:
  using Duration = std::chrono::nanoseconds;

  /// On top of warm-up and window, until a point has been measured.
  static constexpr Duration kOnTop = std::chrono::seconds{4};

  /// `planned` is warm-up and window of a point that took `took`.
  void finished(const std::string& system, Duration planned, Duration took);

  [[nodiscard]] Duration expected(const std::string& system, Duration planned) const;

 private:
  struct OnTop {
    Duration sum{0};
    int points = 0;
  };
  std::map<std::string, OnTop, std::less<>> on_top_;
};

/// "40 s", "12 min", "3 h 05 min": as exact as a forecast can be.
std::string rough_text(Timetable::Duration duration);

}  // namespace raftperf::sweep
