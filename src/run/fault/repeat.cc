// SPDX-License-Identifier: Apache-2.0
#include "fault/repeat.h"

#include <algorithm>

#include "base/units.h"
#include "fault/kind.h"

namespace raftperf::fault {
namespace {

using namespace std::chrono_literals;

constexpr std::size_t kRepetitionsMax = 1000;  // Each has a thread.

/// npos if there is none. A path before the '@' has slashes too.
std::size_t slash_in(const Fault& fault) { return fault.text.find('/', fault.text.rfind('@')); }

}  // namespace

std::optional<std::chrono::nanoseconds> interval_of(const Fault& fault) {
  const std::size_t slash = slash_in(fault);
  if (slash == std::string::npos) {
    return std::nullopt;
  }
  const auto interval = parse_duration(std::string_view(fault.text).substr(slash + 1));
  return interval ? std::optional(*interval) : std::nullopt;
}

Result<void> check_interval(const Fault& fault) {
  if (slash_in(fault) == std::string::npos) {
    return {};
  }
  const std::chrono::nanoseconds interval = interval_of(fault).value_or(0ns);
  if (interval < 100ms) {
    return Error::invalid("expected an interval of at least 100ms after '/'");
  }
  if (!fault.length && fault.kind().heals) {
    return Error::invalid("a repeated fault needs a duration");
  }
  return fault.length.value_or(0ns) < interval
             ? Result<void>()
             : Error::invalid("the interval counts from start to start")
                   .advise("make it longer than the duration");
}

Result<Schedule> with_repetitions(Schedule schedule, std::chrono::nanoseconds window) {
  Schedule added;
  for (Fault fault : schedule) {
    const auto interval = interval_of(fault);
    while (interval && fault.at < window &&
           *interval < window - fault.at - fault.length.value_or(0ns)) {
      if (added.size() == kRepetitionsMax) {
        return Error::invalid("a run takes at most {} repetitions", kRepetitionsMax)
            .advise("lengthen the interval");
      }
      fault.at += *interval;
      added.push_back(fault);
    }
  }
  schedule.insert(schedule.end(), added.begin(), added.end());
  std::ranges::stable_sort(schedule, {}, start_of);
  return schedule;
}

}  // namespace raftperf::fault
