// SPDX-License-Identifier: Apache-2.0
#include "plan/column_names.h"

#include <algorithm>
#include <cctype>
#include <initializer_list>
#include <string_view>
#include <utility>

#include "base/text_encoding.h"

namespace raftperf::run {
namespace {

using namespace std::chrono_literals;

bool is_among(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::ranges::count(words, word) > 0;
}

std::optional<std::chrono::nanoseconds> unit_called(std::string_view word) {
  using Unit = std::optional<std::chrono::nanoseconds>;
  return is_among(word, {"h", "hour", "hours"})              ? Unit(1h)
         : is_among(word, {"min", "minute", "minutes"})      ? Unit(1min)
         : is_among(word, {"s", "sec", "second", "seconds"}) ? Unit(1s)
         : is_among(word, {"ms", "millis", "milliseconds"})  ? Unit(1ms)
         : is_among(word, {"us", "micros", "microseconds"})  ? Unit(1us)
         : is_among(word, {"ns", "nanos", "nanoseconds"})    ? Unit(1ns)
                                                             : Unit();
}

bool names_operations(std::string_view word) {
  return is_among(word, {"requests", "req", "reqs", "operations", "ops", "queries", "transactions",
                         "puts", "gets", "reads", "writes"});
}

/// The first word and the others.
std::pair<std::string, std::string> split_name(const std::string& name) {
  const std::string words = column_words(name);
  const std::size_t space = words.find(' ');
  return {words.substr(0, space), space == std::string::npos ? "" : words.substr(space + 1)};
}

}  // namespace

std::string column_words(const std::string& name) {
  std::string words;
  unsigned char previous = 0;
  for (std::string_view rest = name; !rest.empty();) {
    const auto c = static_cast<unsigned char>(rest.front());
    const bool is_micro = rest.starts_with("\u00B5") || rest.starts_with("\u03BC");
    const bool separates = std::string_view(" _-()[]/#").find(rest.front()) != std::string::npos;
    if ((separates || (std::islower(previous) != 0 && std::isupper(c) != 0)) && !words.empty() &&
        words.back() != ' ') {
      words += ' ';
    }
    words += c == '/' ? "per " : is_micro ? "u" : rest.substr(0, separates ? 0 : 1);
    rest.remove_prefix(is_micro ? 2 : 1);
    previous = c;
  }
  words = ascii_lower(words.substr(0, words.find_last_not_of(' ') + 1));
  for (const std::string_view compound : {"time stamp", "date time"}) {
    if (words.starts_with(compound)) {
      words.erase(compound.find(' '), 1);
    }
  }
  return words;
}

std::optional<TimeName> time_name(const std::string& name) {
  const auto [first, rest] = split_name(name);
  const bool is_known =
      is_among(first, {"timestamp", "time", "datetime", "date", "ts", "t", "offset", "elapsed",
                       "arrival", "second", "seconds", "gap"});
  if (!is_known || (!rest.empty() && !unit_called(rest))) {
    return std::nullopt;
  }
  return TimeName{.unit = unit_called(rest), .is_gap = first == "gap"};
}

std::optional<std::chrono::nanoseconds> rate_unit_of(const std::string& name) {
  const auto [first, rest] = split_name(name);
  if (rest.empty() && is_among(first, {"qps", "rps", "tps"})) {
    return 1s;
  }
  return names_operations(first) && rest.starts_with("per ") ? unit_called(rest.substr(4))
                                                             : std::nullopt;
}

bool names_metrics(const std::string& name) {
  return is_among(column_words(name), {"metric", "metric name", "series"}) || name == "__name__";
}

bool is_metric_of_requests(const std::string& metric) {
  const std::string words = " " + column_words(metric) + " ";
  return words.find(" reqs ") != std::string::npos || words.find(" requests ") != std::string::npos;
}

bool is_plain_name(const std::string& name) {
  const std::string words = column_words(name);
  return names_operations(words) ||
         is_among(words, {"", "value", "metric value", "rate", "throughput"});
}

}  // namespace raftperf::run
