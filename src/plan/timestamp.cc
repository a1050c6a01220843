// SPDX-License-Identifier: Apache-2.0
#include "plan/timestamp.h"

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <ctime>
#include <string_view>

#include "base/units.h"

namespace raftperf::run {
namespace {

// Unix times since 1973 have 9 or 10 digits in seconds, so their size shows their unit.
constexpr double kUnixSecondsMin = 1e8;
constexpr double kUnixSecondsMax = 9e9;  // In ns, a later one does not fit into 64 bits.
constexpr double kNanosPerSecond = 1e9;

std::optional<Timestamp> from_number(double number, std::optional<std::chrono::nanoseconds> unit) {
  if (!std::isfinite(number) || number < 0) {
    return std::nullopt;
  }
  constexpr double kTicksAt1970 = 621'355'968e9;  // .NET counts them from the year 1.
  if (unit == kTick && number >= kTicksAt1970) {
    number -= kTicksAt1970;
  }
  double unit_ns = unit ? static_cast<double>(unit->count()) : kNanosPerSecond;
  while (!unit && unit_ns > 1 && number * unit_ns > kUnixSecondsMax * kNanosPerSecond) {
    unit_ns /= 1000;
  }
  const double seconds = number * unit_ns / kNanosPerSecond;
  if (seconds > kUnixSecondsMax ||
      (!unit && unit_ns < kNanosPerSecond && seconds < kUnixSecondsMin)) {
    return std::nullopt;
  }
  const double whole = std::floor(number);
  const auto ns = static_cast<std::int64_t>(whole) * static_cast<std::int64_t>(unit_ns) +
                  std::llround((number - whole) * unit_ns);
  return Timestamp{.value = std::chrono::nanoseconds{ns},
                   .is_absolute = seconds >= kUnixSecondsMin,
                   .unit = std::chrono::nanoseconds{std::llround(unit_ns)}};
}

std::optional<Timestamp> from_date(std::string text) {
  constexpr std::size_t kDateSize = 10;
  if (text.size() > kDateSize && text[kDateSize] == 'T') {
    text[kDateSize] = ' ';
  }
  std::tm time{};
  const char* rest = ::strptime(text.c_str(), "%Y-%m-%d %H:%M:%S", &time);
  if (rest == nullptr) {
    return std::nullopt;
  }
  std::string_view decimals = rest;
  decimals = decimals.substr(0, *rest == '.' ? decimals.find_first_not_of("0123456789", 1) : 0);
  const double fraction = parse_digits<double>("0" + std::string(decimals)).value_or(0);
  const char* zone = rest + decimals.size();
  std::tm offset{};
  if (*zone != '\0' && std::string_view(zone) != " UTC") {
    const char* end = ::strptime(zone, " %z", &offset);
    if (end == nullptr || *end != '\0') {
      return std::nullopt;
    }
  }
  const std::int64_t seconds = ::timegm(&time) - offset.tm_gmtoff;
  if (seconds < 0 || static_cast<double>(seconds) > kUnixSecondsMax) {
    return std::nullopt;
  }
  return Timestamp{.value = std::chrono::seconds{seconds} +
                            std::chrono::nanoseconds{std::llround(fraction * kNanosPerSecond)},
                   .is_absolute = true};
}

}  // namespace

std::optional<Timestamp> parse_timestamp(std::string text,
                                         std::optional<std::chrono::nanoseconds> unit) {
  std::ranges::replace(text, ',', '.');
  const auto number = parse_digits<double>(text);
  return number ? from_number(*number, unit) : from_date(std::move(text));
}

}  // namespace raftperf::run
