// SPDX-License-Identifier: Apache-2.0
#include "record/stall_wording.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "base/numbers.h"

namespace raftperf::diagnose {

std::string length_words(double length_ms) {
  return length_ms < 999.5 ? fmt::format("{:.0f} ms", length_ms)
                           : fmt::format("{:.1f} s", length_ms / 1e3);
}

std::string period_words(std::optional<double> seconds, std::optional<double> operations) {
  if (seconds) {
    return "every " + length_words(1e3 * *seconds);
  }
  if (!operations) {
    return "";
  }
  const double unit = std::pow(10.0, std::max(0.0, std::floor(std::log10(*operations)) - 1));
  return fmt::format(
      "every {} operations",
      report::count_text(static_cast<std::uint64_t>(std::round(*operations / unit) * unit)));
}

std::string rhythm_words(const record::StallsRecord& stalls) {
  const record::CauseRecord& main = stalls.causes.front();
  const std::string length = length_words(main.length_ms.value_or(stalls.length_ms.value_or(0)));
  // The period of all stalls is the main cause's too, unless it was taken from another cause.
  const bool is_anothers =
      std::any_of(stalls.causes.begin() + 1, stalls.causes.end(),
                  [](const auto& other) { return other.period_s || other.period_operations; });
  const std::string period = is_anothers ? period_words(main.period_s, main.period_operations)
                                         : period_words(stalls.period_s, stalls.period_operations);
  if (!period.empty()) {
    return fmt::format("for {} {}", length, period);
  }
  if (main.count == 1) {
    return "once, for " + length;
  }
  // The median of two is the longer.
  return main.count == 2
             ? "twice, for up to " + length
             : fmt::format("{} times, for about {}", report::count_text(main.count), length);
}

std::string machine_words(const std::string& machine) {
  return machine == "all"      ? "the machine"
         : machine == "client" ? "the client's machine"
                               : "the machine of " + machine;
}

std::string quota_words(std::optional<double> quota_cores, bool is_periodic) {
  return quota_cores   ? fmt::format(", at its CPU quota of {:.2f} cores", *quota_cores)
         : is_periodic ? ", like one whose host has a CPU quota"
                       : "";
}

std::string pause_words(const std::vector<record::PausesRecord>& machines) {
  const auto worst = std::ranges::max_element(machines, {}, &record::PausesRecord::paused_ms);
  if (worst == machines.end() || worst->count == 0) {
    return "";
  }
  const std::string mean = length_words(worst->paused_ms / static_cast<double>(worst->count));
  const std::string rhythm =
      worst->period_ms ? fmt::format("for about {} every {}", mean, length_words(*worst->period_ms))
      : worst->count == 1 ? "once, for " + mean
                          : fmt::format("{} times, for up to {}", report::count_text(worst->count),
                                        length_words(worst->longest_ms));
  return fmt::format("{} stopped {}{}", machine_words(worst->machine), rhythm,
                     quota_words(worst->quota_cores, worst->period_ms.has_value()));
}

}  // namespace raftperf::diagnose
