// SPDX-License-Identifier: Apache-2.0
#include "diagnose/machine_pauses.h"

#include <algorithm>
#include <cmath>
#include <functional>
#include <vector>

#include "diagnose/period.h"
#include "diagnose/stalls.h"

namespace raftperf::diagnose {
namespace {

/// A pause of length L delays L - x of the arrivals by more than x. This is the x for which those
/// add up to 1 % of the time.
load::Duration p99_imposed_by(std::vector<load::Duration> lengths, load::Duration watched) {
  std::ranges::sort(lengths, std::greater());
  load::Duration excess = -watched / 100;
  load::Duration p99{0};
  for (std::int64_t longest = 0; const load::Duration length : lengths) {
    excess += length;
    p99 = std::max(p99, excess / ++longest);
  }
  return p99;
}

/// A quota runs out at any time, and is renewed on the beat: so only the ends count.
std::optional<load::Duration> period_of_ends(std::span<const load::Pause> pauses,
                                             load::Window window) {
  std::vector<Span> ends;
  for (const load::Pause& pause : pauses) {
    ends.push_back({.from = seconds_of(pause.end), .to = seconds_of(pause.end)});
  }
  const auto period =
      find_period(ends, {.from = seconds_of(window.start), .to = seconds_of(window.end)});
  // A quota that often suffices leaves gaps, and then some multiple of its period may fit by
  // chance.
  constexpr double kPausesPerPeriodMax = 2;
  if (!period || *period * static_cast<double>(pauses.size()) >
                     kPausesPerPeriodMax * seconds_of(window.end - window.start)) {
    return std::nullopt;
  }
  return std::chrono::round<std::chrono::milliseconds>(std::chrono::duration<double>(*period));
}

}  // namespace

MachinePauses sum_up_pauses(std::span<const load::Pause> pauses, load::Window window) {
  MachinePauses sum{.count = pauses.size(), .period = period_of_ends(pauses, window)};
  std::vector<load::Duration> lengths;
  for (const load::Pause& pause : pauses) {
    lengths.push_back(pause.length());
    sum.total += pause.length();
    sum.longest = std::max(sum.longest, pause.length());
  }
  sum.imposed_p99 = p99_imposed_by(std::move(lengths), window.end - window.start);
  return sum;
}

record::PausesRecord pauses_record(const load::WatchedMachine& machine, load::Window window) {
  const auto ms = [](load::Duration time) { return std::round(1e4 * seconds_of(time)) / 10; };
  const MachinePauses sum = sum_up_pauses(machine.pauses, window);
  return {.machine = machine.name,
          .count = sum.count,
          .paused_ms = ms(sum.total),
          .longest_ms = ms(sum.longest),
          .period_ms = sum.period ? std::optional(ms(*sum.period)) : std::nullopt,
          .quota_cores = machine.quota_cores};
}

}  // namespace raftperf::diagnose
