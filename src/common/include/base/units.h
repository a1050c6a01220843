// SPDX-License-Identifier: Apache-2.0
//
// Numbers with units, as people type them in options and files. Every parser is
// exact (decimal arithmetic, no floating point), reads the whole text or refuses
// it, and names what it read and examples in its error; the caller puts the
// option's name in front. Never accepted: signs, blanks, nan, inf, "1_000",
// "1,000", a digit after a suffix ("1k5").
#pragma once

#include <charconv>
#include <chrono>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "base/result.h"

namespace raftperf {

/// The highest rate that `parse_rate` takes: 10^9 a second, in micro-hertz.
inline constexpr std::uint64_t kRateMicroHertzMax = 1'000'000'000'000'000;

/// A duration: "30" (a bare number is seconds), "30s", "500ms", "50us", "10ns",
/// "2m", "1h", "1d", "1w", "1.5s", "1m30s" (units falling, a fraction only in the last part).
/// 0 is a duration; finer than 1 ns or above 292 years is refused.
Result<std::chrono::nanoseconds> parse_duration(std::string_view text);

/// A rate in micro-hertz: "1000", "0.5", "20k", "1M", "1e3", each with or without
/// "/s". k and K are 1,000 and M 1,000,000: rates are decimal. Refused: 0, finer
/// than a micro-hertz, above kRateMicroHertzMax, "Ki".
Result<std::uint64_t> parse_rate(std::string_view text);

/// A whole number from 0: "1000", "20k", "1M", "1e3"; k, K and M as in a rate.
Result<std::uint64_t> parse_count(std::string_view text);

/// A size in bytes: "64", "1k" = "1K" = 1,000, "1Ki" = 1,024, M, Mi, G, Gi, each
/// with or without a final "B".
Result<std::uint64_t> parse_size(std::string_view text);

/// The whole text as digits of a number, as programs write them; nothing if it is anything else.
template <typename T>
std::optional<T> parse_digits(std::string_view text, int base = 10) {
  T value{};
  const char* end = text.data() + text.size();
  std::from_chars_result read{};
  if constexpr (std::is_floating_point_v<T>) {
    read = std::from_chars(text.data(), end, value);
  } else {
    read = std::from_chars(text.data(), end, value, base);
  }
  return read.ec == std::errc{} && read.ptr == end ? std::optional<T>(value) : std::nullopt;
}

/// The shortest text that `parse_duration` reads back, in one unit: "1500ms", "30s".
std::string format_duration(std::chrono::nanoseconds duration);

/// The shortest decimal of a rate, without suffix: "0.5", "1000".
std::string format_rate(std::uint64_t micro_hertz);

/// The rates of one run, in micro-hertz.
struct Rates {
  std::vector<std::uint64_t> micro_hertz;  ///< Never empty; one after the other.
  bool is_steady_change = false;           ///< From the first of two to the second.

  /// Whether the rate changes during the run.
  [[nodiscard]] bool change() const noexcept { return micro_hertz.size() > 1; }
};

/// "5000"; "1k..20k", which changes steadily; or "1k,2k,5k", one rate after the other for equally
/// long. An error quotes the text and has examples.
Result<Rates> parse_rates(std::string_view text);

/// The shortest text that `parse_rates` reads back, without suffixes: "1000..20000".
std::string format_rates(const Rates& rates);

/// What was typed, for a message: it may be anything, and a terminal should survive it.
std::string in_quotes(std::string_view text);

/// What a person may type as the value of an option, or of a knob of a system.
struct ValueType {
  enum class Kind : std::uint8_t {
    kText,
    kWord,   ///< One of `words`.
    kCount,  ///< A whole number: 5000, 5k.
    kReal,
    kSize,     ///< Bytes: 64, 1Ki.
    kRate,     ///< A second: 5000, 0.5.
    kTime,     ///< 10 (seconds), 500ms.
    kPercent,  ///< A whole one, with its sign: 80%.
  };

  Kind kind = Kind::kText;
  std::int64_t min = 0;  ///< Of a count, a percentage, bytes, a time in ns, or a text's length.
  std::int64_t max = std::numeric_limits<std::int64_t>::max();
  std::string_view words{};  ///< "open|closed"
  std::string_view example;
};

/// Refuses a value with what is allowed and an example: "'0': a whole number from 1 to 9; ...".
Result<void> check_value(const ValueType& type, const std::string& text);

/// A count, a percentage, a size in bytes, or a time in ns. Counts may be negative.
Result<std::int64_t> number_of(ValueType::Kind kind, std::string_view text);

/// One spelling for each number, time and size, in plain units that every program reads: "1k" is
/// "1000", "1Ki" is "1024", "1m30s" is "90s". REQUIRES: a value that `check_value` takes.
std::string plain_value(const ValueType& type, const std::string& text);

}  // namespace raftperf
