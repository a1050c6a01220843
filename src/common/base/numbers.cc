// SPDX-License-Identifier: Apache-2.0
#include "base/numbers.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

namespace raftperf::report {
namespace {

/// Puts separators into the integer part of a decimal number.
std::string separated(std::string digits) {
  const std::size_t first = digits.starts_with('-') ? 1 : 0;
  std::size_t at = std::min(digits.find('.'), digits.size());
  while (at > first + 3) {
    at -= 3;
    digits.insert(at, ",");
  }
  return digits;
}

/// Three digits, or fewer where that takes more decimals than `decimals_max`; "-" if absent.
std::string brief(std::optional<std::int64_t> ns, double unit_ns, int decimals_max) {
  if (!ns) {
    return "-";
  }
  const double value = static_cast<double>(*ns) / unit_ns;
  const double size = std::abs(value);
  const int decimals = size < 0.9995 ? 3 : size < 9.995 ? 2 : size < 99.95 ? 1 : 0;
  return separated(fmt::format("{:.{}f}", value, std::min(decimals, decimals_max)));
}

}  // namespace

std::string count_text(std::uint64_t count) { return separated(std::to_string(count)); }

std::string micros_text(std::optional<std::int64_t> ns) {
  if (!ns) {
    return "-";
  }
  const double us = static_cast<double>(*ns) / 1e3;
  return separated(us < 999.95 ? fmt::format("{:.1f}", us) : fmt::format("{:.0f}", us));
}

std::string micros_brief_text(std::optional<std::int64_t> ns) { return brief(ns, 1e3, 2); }

std::string millis_text(std::optional<std::int64_t> ns) { return brief(ns, 1e6, 3); }

std::string latency_text(std::optional<std::int64_t> ns) {
  if (!ns) {
    return "-";
  }
  const double ms = static_cast<double>(*ns) / 1e6;
  return ms < 0.0095  ? fmt::format("{:.2g} us", ms * 1000)
         : ms < 999.5 ? fmt::format("{:.{}g} ms", ms, ms < 0.9995 ? 2 : 3)
                      : seconds_text(ms / 1000);
}

std::string seconds_text(double seconds) {
  return seconds < 999.5 ? fmt::format("{:.3g} s", seconds) : fmt::format("{:.0f} s", seconds);
}

std::string offered_text(double per_second) {
  return separated(fmt::format("{:.10g}", per_second)) + "/s";
}

std::string rate_text(double per_second) {
  return separated(per_second < 99'999.95 ? fmt::format("{:.1f}", per_second)
                                          : fmt::format("{:.0f}", per_second)) +
         "/s";
}

std::string percent_text(double share) {
  const double percent = 100 * share;
  return fmt::format("{:.{}f} %", percent, std::abs(percent) < 9.995 ? 2 : 1);
}

std::string number_text(double value) {
  if (std::abs(value) >= 999.95) {
    return separated(fmt::format("{:.0f}", value));
  }
  return fmt::format("{:.4g}", value);
}

std::string value_text(double value, std::string_view unit) {
  if (unit == "%") {
    return percent_text(value / 100);
  }
  if (unit == "/s") {
    return rate_text(value);
  }
  return unit.empty() ? number_text(value) : fmt::format("{} {}", number_text(value), unit);
}

std::string finding_text(double measured, double limit, std::string_view unit) {
  const std::string limit_text = value_text(limit, unit);
  const std::string text = value_text(measured, unit);
  return text == limit_text ? fmt::format("just beyond the limit of {}", limit_text)
                            : fmt::format("{}, limit {}", text, limit_text);
}

}  // namespace raftperf::report
