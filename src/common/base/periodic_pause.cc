// SPDX-License-Identifier: Apache-2.0
#include "base/periodic_pause.h"

#include <algorithm>

#include "base/units.h"

namespace raftperf {

using std::chrono::nanoseconds;

Result<PausePlan> parse_pause(std::string_view text) {
  constexpr std::string_view kOperations = "ops";
  const auto mistake = [text](const char* problem) {
    return Error::invalid("'{}': {}", text, problem).advise("example: 2s:100ms or 50000ops:30ms");
  };
  const std::size_t colon = text.find(':');
  if (colon == std::string_view::npos) {
    return mistake("not EVERY:FOR");
  }
  const auto length = parse_duration(text.substr(colon + 1));
  if (!length || length->count() == 0 || *length > std::chrono::hours{1}) {
    return mistake("the pause is not a duration from 1ns to 1h");
  }
  const std::string_view every = text.substr(0, colon);
  if (every.ends_with(kOperations)) {
    const auto count = parse_count(every.substr(0, every.size() - kOperations.size()));
    if (!count || *count == 0) {
      return mistake("the number of operations is not a whole number from 1");
    }
    return PausePlan{.operations = *count, .length = *length};
  }
  const auto period = parse_duration(every);
  if (!period || *period <= *length || *period > std::chrono::hours{24}) {
    return mistake("the period is not a duration above the pause and up to 24h");
  }
  return PausePlan{.period = *period, .length = *length};
}

nanoseconds PeriodicPause::after_work(nanoseconds from, nanoseconds work) noexcept {
  if (plan_.period.count() == 0) {
    from = std::max(from, resumes_at_);
    if (plan_.operations != 0 && ++operations_ % plan_.operations == 0) {
      from = resumes_at_ = from + plan_.length;
    }
    return from + work;
  }
  // Converts to a clock that stands still during pauses, adds the work, and converts back.
  const auto begun = from / plan_.period;
  const nanoseconds paused =
      begun == 0 ? nanoseconds{0}
                 : (begun - 1) * plan_.length + std::min(from % plan_.period, plan_.length);
  const nanoseconds end = from - paused + work;
  return end < plan_.period
             ? end
             : end + (1 + (end - plan_.period) / (plan_.period - plan_.length)) * plan_.length;
}

}  // namespace raftperf
