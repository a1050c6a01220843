// SPDX-License-Identifier: Apache-2.0
#include "experiment/sweep/timetable.h"

#include <fmt/format.h>

#include <algorithm>

namespace raftperf::sweep {

void Timetable::finished(const std::string& system, Duration planned, Duration took) {
  OnTop& on_top = on_top_[system];
  on_top.sum += std::max(took - planned, Duration{0});
  ++on_top.points;
}

Timetable::Duration Timetable::expected(const std::string& system, Duration planned) const {
  const auto found = on_top_.find(system);
  return planned + (found == on_top_.end() ? kOnTop : found->second.sum / found->second.points);
}

std::string rough_text(Timetable::Duration duration) {
  using std::chrono::duration_cast;
  const auto seconds = duration_cast<std::chrono::seconds>(duration).count();
  if (seconds < 100) {
    return fmt::format("{} s", seconds);
  }
  const auto minutes = (seconds + 30) / 60;
  return minutes < 100 ? fmt::format("{} min", minutes)
                       : fmt::format("{} h {:02} min", minutes / 60, minutes % 60);
}

}  // namespace raftperf::sweep
