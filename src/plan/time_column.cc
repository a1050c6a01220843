// SPDX-License-Identifier: Apache-2.0
#include "plan/time_column.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <sstream>
#include <string_view>

#include "base/nearest.h"
#include "base/units.h"
#include "plan/timestamp.h"

namespace raftperf::run {
namespace {

using namespace std::chrono_literals;
using std::chrono::nanoseconds;
using Words = std::initializer_list<std::string_view>;

// How sure a name is to mean the time of arrival; the lower, the surer.
constexpr std::array<std::string_view, 5> kExactNames{"timestamp", "datetime", "time", "ts",
                                                      "date"};
constexpr std::size_t kLikelyName = kExactNames.size();
constexpr std::size_t kPossibleName = kLikelyName + 1;
constexpr std::size_t kOtherName = kPossibleName + 1;

/// "eventTime (ms)" as " event time ms ".
std::string words_of(const std::string& name) {
  std::string words = " ";
  bool follows_lower = false;
  unsigned char previous = 0;
  for (const char each : name) {
    const auto c = static_cast<unsigned char>(each);
    const bool is_letter = std::isalnum(c) != 0;
    if ((!is_letter || (follows_lower && std::isupper(c) != 0)) && words.back() != ' ') {
      words += ' ';
    }
    if (is_letter || c == 0xB5 ||
        (c == 0xBC && previous == 0xCE)) {  // The last byte of a micro sign or a mu.
      words += is_letter ? static_cast<char>(std::tolower(c)) : 'u';
    }
    follows_lower = std::islower(c) != 0;
    previous = c;
  }
  return words.back() == ' ' ? words : words + ' ';
}

bool has_word(const std::string& words, Words wanted) {
  return std::ranges::any_of(wanted, [&words](std::string_view word) {
    return words.find(fmt::format(" {} ", word)) != std::string::npos;
  });
}

std::optional<nanoseconds> unit_in(const std::string& words) {
  if (has_word(words, {"ms", "msec", "msecs", "millis", "millisecond", "milliseconds"})) {
    return 1ms;
  }
  if (has_word(words, {"us", "usec", "usecs", "micros", "microsecond", "microseconds"})) {
    return 1us;
  }
  if (has_word(words, {"ns", "nsec", "nsecs", "nanos", "nanosecond", "nanoseconds"})) {
    return 1ns;
  }
  if (has_word(words, {"min", "mins", "minute", "minutes"})) {
    return 1min;
  }
  return has_word(words, {"h", "hr", "hrs", "hour", "hours"}) ? std::optional<nanoseconds>(1h)
                                                              : std::nullopt;
}

/// Whether the name seems to state a unit, in brackets or by a word, but none that is supported.
bool has_unknown_unit(const std::string& name) {
  const std::string words = words_of(name);
  return !unit_in(words) && !has_word(words, {"s", "sec", "secs", "second", "seconds"}) &&
         (name.find_first_of("([/") != std::string::npos ||
          has_word(words,
                   {"d", "day", "days", "m", "ps", "tick", "ticks", "cycles", "week", "weeks"}));
}

std::size_t rank_of(const std::string& name) {
  const std::string words = words_of(name);
  std::string joined = words;
  std::erase(joined, ' ');
  if (const auto* exact = std::ranges::find(kExactNames, joined); exact != kExactNames.end()) {
    return static_cast<std::size_t>(exact - kExactNames.begin());
  }
  if (has_word(words, {"duration", "latency", "taken", "rtt", "id"})) {
    return kOtherName;
  }
  if (joined.find("stamp") != std::string::npos || joined.starts_with("arriv") ||
      joined.starts_with("start") || words.ends_with(" at ")) {
    return has_word(words, {"end", "ended", "finished", "completed", "updated"}) ? kPossibleName
                                                                                 : kLikelyName;
  }
  return unit_in(words) || has_word(words, {"time", "datetime", "date", "ts", "t", "s", "sec",
                                            "secs", "second", "seconds", "offset", "elapsed",
                                            "epoch", "created", "when"})
             ? kPossibleName
             : kOtherName;
}

/// A column, and what its first rows look like.
struct Candidate {
  TimeColumn column;
  std::size_t rank = kOtherName;
  bool states_time = false;  ///< Its name has a unit or a word for time, which "offset" is not.
  bool holds_times = false;
  bool is_absolute = false;
  bool is_date = false;
  bool rises = false;  ///< It never falls, and is not constant.
  bool has_fractions = false;
  bool numbers_rows = false;  ///< 1, 2, 3, ...
  nanoseconds span{0};

  /// Without a name that says so, a large number may as well be an id.
  [[nodiscard]] bool is_clock() const {
    return is_date || (is_absolute && (rank != kOtherName || column.index == 0));
  }
};

Candidate examine(TimeColumn column, std::size_t rank, const std::vector<Cells>& rows) {
  const std::string first_cell = column.cell_of(rows.front());
  // nginx calls its Unix time in seconds `msec`.
  if (const auto bare = parse_timestamp(first_cell);
      bare && bare->value > 1'000'000'000s && bare->value < 4'000'000'000s && column.unit > 1us) {
    column.unit.reset();
  }
  Candidate found{.column = std::move(column), .rank = rank};
  const auto first = parse_timestamp(first_cell, found.column.unit);
  if (!first) {
    return found;
  }
  std::vector<nanoseconds> times;
  for (const Cells& row : rows) {
    if (const auto time = parse_timestamp(found.column.cell_of(row), found.column.unit)) {
      times.push_back(time->value);
    }
  }
  const auto [low, high] = std::ranges::minmax(times);
  found.holds_times = true;
  found.is_absolute = first->is_absolute;
  found.is_date = first->unit == 0ns;
  found.span = high - low;
  found.rises = std::ranges::is_sorted(times) && high > low;
  found.has_fractions =
      std::ranges::any_of(times, [](nanoseconds each) { return each % 1s != 0ns; });
  found.numbers_rows =
      found.rises && !found.is_absolute && !found.has_fractions &&
      std::ranges::adjacent_find(times, [](auto a, auto b) { return b - a != 1s; }) == times.end();
  return found;
}

std::vector<Candidate> candidates_of(const Cells& header, const std::vector<Cells>& rows) {
  const Cells& first = rows.front();
  const auto clock = std::ranges::find_if(first, [](const std::string& cell) {
    return parse_timestamp("2000-01-01 " + cell).has_value();
  });
  std::vector<Candidate> all;
  for (std::size_t i = 0; i < std::max(first.size(), header.size()); ++i) {
    const std::string name = i < header.size() ? header[i] : "";
    TimeColumn column{.index = i,
                      .unit = unit_in(words_of(name)),
                      .name = column_name(header, i),
                      .has_unknown_unit = has_unknown_unit(name)};
    if (clock != first.end() && parse_timestamp(column.cell_of(first) + " " + *clock)) {
      column.clock = static_cast<std::size_t>(clock - first.begin());
      column.name += " and " + column_name(header, *column.clock);
    }
    all.push_back(examine(std::move(column), rank_of(name), rows));
    all.back().states_time = unit_in(words_of(name)) ||
                             has_word(words_of(name), {"time", "datetime", "date", "ts", "t", "s",
                                                       "sec", "secs", "second", "seconds"});
  }
  std::ranges::stable_sort(all, {}, &Candidate::rank);
  return all;
}

Error either(const Candidate& one, const Candidate& other) {
  return Error{fmt::format("the times may be in column {} or {}; choose one with --arrival-column",
                           one.column.name, other.column.name)};
}

/// The surest of `all` that `fits`; null if there is none. Of two with vague names, only the first
/// column of the table is sure enough, and only if the other does not say more.
template <typename Fits>
Result<const Candidate*> surest(const std::vector<Candidate>& all, const Fits& fits) {
  const auto best = std::ranges::find_if(all, fits);
  if (best == all.end()) {
    return static_cast<const Candidate*>(nullptr);
  }
  const auto next = std::find_if(best + 1, all.end(), fits);
  if (next != all.end() && next->rank == best->rank && best->rank >= kPossibleName &&
      (best->column.index > 0 || (next->states_time && !best->states_time))) {
    return either(*best, *next);
  }
  return &*best;
}

/// Offsets in a first column whose name says nothing must not look like row numbers or ids.
bool holds_offsets(const Candidate& each, const std::vector<Candidate>& all, bool has_header) {
  if (!each.rises || each.is_absolute || each.rank != kOtherName) {
    return each.rises && !each.is_absolute;
  }
  const bool is_alone = std::ranges::none_of(all, [&each](const Candidate& other) {
    return &other != &each && (other.rises || other.is_clock());
  });
  return each.column.index == 0 &&
         (each.has_fractions || (!has_header && (is_alone || !each.numbers_rows)));
}

}  // namespace

std::string TimeColumn::cell_of(const Cells& row) const {
  const auto at = [&row](std::size_t i) { return i < row.size() ? row[i] : ""; };
  return clock ? at(index) + " " + at(*clock) : at(index);
}

std::string column_name(const Cells& header, std::size_t index) {
  return index < header.size() && !header[index].empty() ? in_quotes(header[index])
                                                         : std::to_string(index + 1);
}

bool names_rate(const std::string& name) {
  const std::string words = words_of(name);
  std::istringstream each(words);
  for (std::string word; each >> word;) {
    if (!has_word(" " + word + " ",
                  {"request",    "requests",     "req",  "reqs", "operations", "op",     "ops",
                   "queries",    "transactions", "puts", "gets", "reads",      "writes", "avg",
                   "mean",       "total",        "per",  "s",    "sec",        "second", "rate",
                   "throughput", "qps",          "rps",  "tps"})) {
      return false;
    }
  }
  const bool is_per_second = has_word(words, {"s", "sec", "second"}) &&
                             (has_word(words, {"per"}) || name.find('/') != std::string::npos);
  return is_per_second || has_word(words, {"rate", "throughput", "qps", "rps", "tps"});
}

Result<TimeColumn> column_named(const std::string& name, const Cells& header,
                                const std::vector<Cells>& rows) {
  const auto named = std::ranges::find(header, name);
  const std::size_t index = named != header.end() ? static_cast<std::size_t>(named - header.begin())
                                                  : parse_digits<std::size_t>(name).value_or(0) - 1;
  const std::vector<Candidate> all = candidates_of(header, rows);
  const auto found =
      std::ranges::find(all, index, [](const Candidate& each) { return each.column.index; });
  if (found == all.end() || std::ranges::count(header, name) > 1) {
    return Error{fmt::format("--arrival-column {}: give a number from 1 to {}{}{}", in_quotes(name),
                             all.size(), header.empty() ? "" : ", or a unique name in the header",
                             found == all.end() ? did_you_mean(name, header) : "")};
  }
  return found->column;
}

bool names_time(const std::string& name) { return rank_of(name) != kOtherName; }

Result<TimeColumn> find_time_column(const Cells& header, const std::vector<Cells>& rows) {
  const std::vector<Candidate> all = candidates_of(header, rows);
  const Candidate& named = all.front();
  if (all.size() == 1) {
    TimeColumn only = named.column;
    only.name = header.empty() ? "" : only.name;
    return only;
  }
  if (named.rank == 0) {
    return named.column;
  }
  TRY_ASSIGN(const Candidate* clock,
             surest(all, [](const Candidate& each) { return each.is_clock(); }));
  TRY_ASSIGN(const Candidate* offsets, surest(all, [&](const Candidate& each) {
               return holds_offsets(each, all, !header.empty());
             }));
  if (clock != nullptr && offsets != nullptr && !clock->is_date && clock->rank == kOtherName &&
      offsets->rank != kOtherName) {
    return offsets->column;
  }
  if (clock != nullptr && offsets != nullptr) {
    // Either will do if they tell the same story. A date without fractions is off by up to 1 s.
    const bool agree = std::chrono::abs(clock->span - offsets->span) <= 1s;
    const bool is_clock_surer = clock->rank < offsets->rank && clock->rank <= kLikelyName;
    if (!is_clock_surer && !agree) {
      return either(*offsets, *clock);
    }
    return (is_clock_surer || (clock->has_fractions && clock->span != offsets->span) ? clock
                                                                                     : offsets)
        ->column;
  }
  if (clock != nullptr || offsets != nullptr) {
    return (clock != nullptr ? clock : offsets)->column;
  }
  const bool has_times = std::ranges::any_of(all, &Candidate::holds_times);
  const bool is_first_plain = header.empty() && !named.numbers_rows;
  if (named.rank != kOtherName || !has_times || is_first_plain) {
    return named.column;
  }
  return Error{
      "cannot tell which column has the times; give its name or number with --arrival-column"};
}

}  // namespace raftperf::run
