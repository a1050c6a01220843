// SPDX-License-Identifier: Apache-2.0
#include "base/units.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <limits>
#include <optional>
#include <span>
#include <vector>

#include "base/nearest.h"
#include "base/text_encoding.h"

namespace raftperf {
namespace {

__extension__ using Wide = unsigned __int128;

constexpr std::string_view kDigits = "0123456789";
constexpr int kExponentMax = 100;  // Far above every limit; keeps "1e999999999" an int.

struct Unit {
  std::string_view suffix;
  std::uint64_t factor;
};

/// digits * 10^exponent
struct Decimal {
  std::uint64_t digits = 0;
  int exponent = 0;
};

/// Takes so many characters, or all there are, from the front of `text`.
std::string_view take(std::string_view& text, std::size_t length) noexcept {
  const std::string_view taken = text.substr(0, length);
  text.remove_prefix(taken.size());
  return taken;
}

std::string_view take_digits(std::string_view& text) noexcept {
  return take(text, text.find_first_not_of(kDigits));
}

/// Takes "12" or "12.5" from the front; none for ".5", "5." or too many digits.
std::optional<Decimal> take_decimal(std::string_view& text) {
  std::string digits(take_digits(text));
  std::string_view fraction;
  if (digits.empty()) {
    return std::nullopt;
  }
  if (text.starts_with('.')) {
    text.remove_prefix(1);
    fraction = take_digits(text);
    if (fraction.empty()) {
      return std::nullopt;
    }
    fraction = fraction.substr(0, fraction.find_last_not_of('0') + 1);
  }
  const auto number = parse_digits<std::uint64_t>(digits.append(fraction));
  return number ? std::optional(
                      Decimal{.digits = *number, .exponent = -static_cast<int>(fraction.size())})
                : std::nullopt;
}

/// Takes "e3", "e+3" or "e-3" from the front; 0 if there is none.
std::optional<int> take_exponent(std::string_view& text) noexcept {
  if (!text.starts_with('e') && !text.starts_with('E')) {
    return 0;
  }
  text.remove_prefix(1);
  const bool negative = text.starts_with('-');
  text.remove_prefix(negative || text.starts_with('+') ? 1 : 0);
  const auto exponent = parse_digits<int>(take_digits(text));
  if (!exponent || *exponent > kExponentMax) {
    return std::nullopt;
  }
  return negative ? -*exponent : *exponent;
}

/// `decimal` in units of 1/factor; none unless that is a whole number of 64 bits.
std::optional<std::uint64_t> scale(Decimal decimal, std::uint64_t factor) noexcept {
  Wide value = static_cast<Wide>(decimal.digits) * factor;
  for (int i = 0; i < decimal.exponent && value != 0; ++i) {
    value *= 10;
    if (value > std::numeric_limits<std::uint64_t>::max()) {
      return std::nullopt;
    }
  }
  for (int i = 0; i > decimal.exponent && value != 0; --i) {
    if (value % 10 != 0) {
      return std::nullopt;
    }
    value /= 10;
  }
  if (value > std::numeric_limits<std::uint64_t>::max()) {
    return std::nullopt;
  }
  return static_cast<std::uint64_t>(value);
}

std::optional<Unit> find_unit(std::span<const Unit> units, std::string_view suffix) noexcept {
  for (const Unit& unit : units) {
    if (unit.suffix == suffix) {
      return unit;
    }
  }
  return std::nullopt;
}

/// A decimal with an exponent or one of `units`, in units of 1/scale_factor.
std::optional<std::uint64_t> parse_scaled(std::string_view text, std::span<const Unit> units,
                                          std::uint64_t scale_factor) {
  auto decimal = take_decimal(text);
  if (!decimal) {
    return std::nullopt;
  }
  const auto exponent = take_exponent(text);
  const auto unit = find_unit(units, text);
  if (!exponent || !unit || (*exponent != 0 && !text.empty())) {
    return std::nullopt;
  }
  decimal->exponent += *exponent;
  return scale(*decimal, unit->factor * scale_factor);
}

Error refuse(std::string_view text, std::string_view what) {
  return Error::invalid(in_quotes(text).append(": ").append(what));
}

constexpr std::string_view kTo = "..";  // between the two ends of a steady change
constexpr std::uint64_t kSecond = 1'000'000'000;
constexpr std::array<Unit, 8> kDurationUnits{{
    {"w", 604'800 * kSecond},
    {"d", 86'400 * kSecond},
    {"h", 3600 * kSecond},
    {"m", 60 * kSecond},
    {"s", kSecond},
    {"ms", 1'000'000},
    {"us", 1'000},
    {"ns", 1},
}};
constexpr std::array<Unit, 4> kDecimalUnits{
    {{"", 1}, {"k", 1'000}, {"K", 1'000}, {"M", 1'000'000}}};
constexpr std::array<Unit, 8> kSizeUnits{{{"", 1},
                                          {"k", 1'000},
                                          {"K", 1'000},
                                          {"M", 1'000'000},
                                          {"G", 1'000'000'000},
                                          {"Ki", 1ULL << 10U},
                                          {"Mi", 1ULL << 20U},
                                          {"Gi", 1ULL << 30U}}};

std::optional<std::uint64_t> duration_ns(std::string_view text) {
  std::uint64_t total = 0;
  std::uint64_t last_factor = std::numeric_limits<std::uint64_t>::max();
  bool first = true;
  do {
    const auto decimal = take_decimal(text);
    if (!decimal) {
      return std::nullopt;
    }
    const std::string_view suffix = take(text, text.find_first_of(kDigits));
    const bool bare = suffix.empty() && first && text.empty();
    const auto unit = bare ? Unit{"", kSecond} : find_unit(kDurationUnits, suffix);
    if (!unit || unit->factor >= last_factor || (decimal->exponent != 0 && !text.empty())) {
      return std::nullopt;
    }
    const auto part = scale(*decimal, unit->factor);
    constexpr auto kMax = static_cast<std::uint64_t>(std::numeric_limits<std::int64_t>::max());
    if (!part || *part > kMax - total) {
      return std::nullopt;
    }
    total += *part;
    last_factor = unit->factor;
    first = false;
  } while (!text.empty());
  return total;
}

}  // namespace

Result<std::chrono::nanoseconds> parse_duration(std::string_view text) {
  const auto ns = duration_ns(text);
  if (!ns) {
    return refuse(text, "not a duration; examples: 30 (seconds), 30s, 500ms, 50us, 10ns, 1m30s");
  }
  return std::chrono::nanoseconds{static_cast<std::int64_t>(*ns)};
}

Result<std::uint64_t> parse_rate(std::string_view text) {
  constexpr std::uint64_t kMicro = 1'000'000;
  std::string_view number = text;
  if (number.ends_with("/s")) {
    number.remove_suffix(2);
  }
  const auto micro_hertz = parse_scaled(number, kDecimalUnits, kMicro);
  if (!micro_hertz || *micro_hertz == 0 || *micro_hertz > kRateMicroHertzMax) {
    return refuse(text,
                  "not a rate from 0.000001 to 1000000000 a second with at most six decimals; "
                  "examples: 1000, 0.5, 20k, 1M, "
                  "1e3, 100/s (k = 1000)");
  }
  return *micro_hertz;
}

Result<std::uint64_t> parse_count(std::string_view text) {
  const auto count = parse_scaled(text, kDecimalUnits, 1);
  if (!count) {
    return refuse(text, "not a whole number from 0; examples: 1000, 20k, 1M (k = 1000)");
  }
  return *count;
}

Result<std::uint64_t> parse_size(std::string_view text) {
  std::string_view number = text;
  if (number.ends_with('B')) {
    number.remove_suffix(1);
  }
  const auto bytes = parse_scaled(number, kSizeUnits, 1);
  if (!bytes) {
    return refuse(text, "not a size in bytes; examples: 64, 1k (1000), 1Ki (1024), 1Mi");
  }
  return *bytes;
}

std::string format_duration(std::chrono::nanoseconds duration) {
  const bool negative = duration.count() < 0;
  const auto ns = negative ? 0 - static_cast<std::uint64_t>(duration.count())
                           : static_cast<std::uint64_t>(duration.count());
  // Units above the second are left out: "90s" is as short as "1m30s" and one number.
  for (const Unit& unit : std::span(kDurationUnits).subspan(4)) {
    if (ns % unit.factor == 0) {
      return (negative ? "-" : "") + std::to_string(ns / unit.factor).append(unit.suffix);
    }
  }
  return {};
}

std::string format_rate(std::uint64_t micro_hertz) {
  constexpr std::uint64_t kMicro = 1'000'000;
  std::string text = std::to_string(micro_hertz / kMicro);
  if (micro_hertz % kMicro != 0) {
    std::string fraction = std::to_string(kMicro + micro_hertz % kMicro);
    fraction.front() = '.';
    fraction.erase(fraction.find_last_not_of('0') + 1);
    text += fraction;
  }
  return text;
}

Result<Rates> parse_rates(std::string_view text) {
  const auto mistake = [text](std::string_view why) {
    return refuse(text, fmt::format("{}; examples: 1k..20k, or in steps 1k,2k,5k", why));
  };
  const bool is_steady_change = text.find(kTo) != std::string_view::npos;
  if (is_steady_change && text.find(',') != std::string_view::npos) {
    return mistake("use either a ramp or steps");
  }
  Rates rates{.micro_hertz = {}, .is_steady_change = is_steady_change};
  const std::string_view mark = is_steady_change ? kTo : ",";
  std::string_view rest = text;
  for (bool more = true; more;) {
    const std::size_t end = rest.find(mark);
    more = end != std::string_view::npos;
    const std::string_view part = rest.substr(0, end);
    const auto rate = parse_rate(part);
    if (!rate && part.size() == text.size()) {
      return rate.failure();
    }
    if (!rate) {
      return mistake(part.empty() ? "a rate is missing" : in_quotes(part) + " is not a rate");
    }
    rates.micro_hertz.push_back(*rate);
    rest.remove_prefix(more ? end + mark.size() : 0);
  }
  if (is_steady_change && rates.micro_hertz.size() != 2) {
    return mistake("a ramp takes exactly two rates");
  }
  if (is_steady_change && rates.micro_hertz.front() == rates.micro_hertz.back()) {
    return mistake("both ends are the same rate");
  }
  return rates;
}

std::string format_rates(const Rates& rates) {
  std::string text;
  for (const std::uint64_t rate : rates.micro_hertz) {
    text += (text.empty() ? "" : rates.is_steady_change ? kTo : ",");
    text += format_rate(rate);
  }
  return text;
}

namespace {

using Kind = ValueType::Kind;

std::vector<std::string> words_of(std::string_view list) {
  std::vector<std::string> words;
  while (!list.empty()) {
    words.emplace_back(list.substr(0, list.find('|')));
    list.remove_prefix(std::min(list.size(), words.back().size() + 1));
  }
  return words;
}

std::string range_of(const ValueType& type) {
  const auto limit = [&](std::int64_t number) {
    return type.kind == Kind::kTime      ? format_duration(std::chrono::nanoseconds{number})
           : type.kind == Kind::kPercent ? fmt::format("{}%", number)
                                         : std::to_string(number);
  };
  const bool is_open = type.max == std::numeric_limits<std::int64_t>::max();
  return fmt::format("{}from {}{}{}", type.kind == Kind::kCount ? "a whole number " : "",
                     limit(type.min), is_open ? "" : " to " + limit(type.max),
                     type.kind == Kind::kSize ? " bytes" : "");
}

/// What is allowed instead; "" if the text is that.
std::string refusal(const ValueType& type, const std::string& text) {
  switch (type.kind) {
    case Kind::kText:
      return text.size() < static_cast<std::size_t>(type.min) ? "must not be empty" : "";
    case Kind::kWord: {
      const auto words = words_of(type.words);
      return std::find(words.begin(), words.end(), text) != words.end()
                 ? ""
                 : fmt::format("one of {}{}", fmt::join(words, ", "), did_you_mean(text, words));
    }
    case Kind::kReal: {
      const auto real = parse_digits<double>(text);
      return real && std::isfinite(*real) ? "" : "a number";
    }
    case Kind::kRate: {
      const auto rates = parse_rates(text);
      return rates ? "" : rates.error();
    }
    case Kind::kCount:
    case Kind::kSize:
    case Kind::kTime:
    case Kind::kPercent:
      break;
  }
  if (!text.empty() && text == type.words) {
    return "";
  }
  const auto number = number_of(type.kind, text);
  if (number && *number >= type.min && *number <= type.max) {
    return "";
  }
  return !number && type.kind == Kind::kTime ? number.error() : range_of(type);
}

}  // namespace

std::string in_quotes(std::string_view text) {
  std::string shown = "'";
  for (text = text.substr(0, 64); !text.empty();) {
    const auto character = multibyte_character(text);
    if (character) {  // By number, since it may be invisible or look like another.
      shown += fmt::format("<U+{:04X}>", static_cast<std::uint32_t>(character->code));
    } else {
      shown += text.front() >= ' ' && text.front() <= '~' ? text.front() : '?';
    }
    text.remove_prefix(character ? character->size : 1);
  }
  return shown + "'";
}

Result<std::int64_t> number_of(Kind kind, std::string_view text) {
  if (kind == Kind::kTime) {
    const auto time = parse_duration(text);
    return time ? Result<std::int64_t>(time->count()) : time.failure();
  }
  if (kind == Kind::kPercent) {
    const bool has_sign = text.ends_with('%');
    const auto percent = parse_digits<std::uint32_t>(text.substr(0, text.size() - has_sign));
    return percent && has_sign ? Result<std::int64_t>(*percent) : Error::invalid("");
  }
  const bool negative = kind == Kind::kCount && text.starts_with('-') && text != "-0";
  const auto number = kind == Kind::kSize ? parse_size(text) : parse_count(text.substr(negative));
  constexpr auto kMax = static_cast<std::uint64_t>(std::numeric_limits<std::int64_t>::max());
  if (!number || *number > kMax) {
    return Error::invalid(number ? "" : number.error());
  }
  return negative ? -static_cast<std::int64_t>(*number) : static_cast<std::int64_t>(*number);
}

Result<void> check_value(const ValueType& type, const std::string& text) {
  std::string why = refusal(type, text);
  if (why.empty()) {
    return {};
  }
  const bool is_list = text.find(',') != std::string::npos || text.find("..") != std::string::npos;
  if (type.kind >= Kind::kCount && type.kind != Kind::kRate && is_list) {
    why = "one value, without commas; `raftperf sweep` measures many";
  }
  // The parsers of numbers quote what they refuse, and have examples of their own.
  return Error::invalid(
      (why.starts_with("'") ? "" : in_quotes(text) + ": ") + why +
      (why.find("example") == std::string::npos ? fmt::format("; example: {}", type.example) : ""));
}

std::string plain_value(const ValueType& type, const std::string& text) {
  switch (type.kind) {
    case Kind::kRate:
      return format_rates(parse_rates(text).value());
    case Kind::kTime:
      return text == type.words ? text : format_duration(parse_duration(text).value());
    case Kind::kCount:
    case Kind::kSize:
      return std::to_string(number_of(type.kind, text).value());
    case Kind::kText:
    case Kind::kWord:
    case Kind::kReal:
    case Kind::kPercent:
      break;
  }
  return text;
}

}  // namespace raftperf
