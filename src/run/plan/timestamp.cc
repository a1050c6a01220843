// SPDX-License-Identifier: Apache-2.0
#include "plan/timestamp.h"

#include <algorithm>
#include <array>
#include <cmath>

#include "base/date_time.h"
#include "base/text_encoding.h"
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

std::optional<Timestamp> from_date(const std::string& text, bool is_day_first) {
  const std::array<const char*, 12> formats{kIsoDate,
                                            is_day_first ? "%d/%m/%Y" : "%m/%d/%Y",
                                            is_day_first ? "%d/%m/%y" : "%m/%d/%y",
                                            is_day_first ? "%d-%m-%Y" : "%m-%d-%Y",
                                            "%Y/%m/%d",
                                            "%d.%m.%Y",
                                            "%d.%m.%y",
                                            "%d %b %Y",
                                            "%d-%b-%Y",
                                            "%d-%b-%y",
                                            "%d/%b/%Y",
                                            "%b %d, %Y"};
  for (const char* format : formats) {
    if (const auto time = date_time_at(text, format); time && time->size == text.size()) {
      return Timestamp{
          .value = time->since_1970, .is_absolute = true, .lacks_seconds = !time->has_seconds};
    }
  }
  return std::nullopt;
}

}  // namespace

std::optional<Timestamp> parse_timestamp(const std::string& text,
                                         std::optional<std::chrono::nanoseconds> unit,
                                         bool is_day_first) {
  std::string digits = text;
  std::ranges::replace(digits, ',', '.');
  const auto number = parse_digits<double>(digits);
  return number ? from_number(*number, unit) : from_date(text, is_day_first);
}

bool is_timestamp(const std::string& text) {
  return parse_timestamp(text) || from_date(text, true);
}

std::optional<std::chrono::nanoseconds> parse_time_unit(std::string_view text) {
  std::string unit = ascii_lower(text);
  if (unit == "ticks") {
    return kTick;
  }
  const std::size_t symbol = unit.find_first_not_of("0123456789.");
  unit.resize(unit.size() - (unit.ends_with("min") ? 2 : 0));
  const auto length = parse_duration((symbol == 0 ? "1" : "") + unit);
  return length && length->count() > 0 && symbol != std::string::npos ? std::optional(*length)
                                                                      : std::nullopt;
}

}  // namespace raftperf::run
