// SPDX-License-Identifier: Apache-2.0
#include "base/date_time.h"

#include <array>
#include <cctype>
#include <ctime>

namespace raftperf {
namespace {

bool ends_zone(char next) { return std::isalnum(static_cast<unsigned char>(next)) == 0; }

/// A logger's name such as "pm_worker" or "am.queue" is one word.
bool ends_word(char next) { return ends_zone(next) && next != '_' && next != '.' && next != '-'; }

}  // namespace

std::optional<DateTime> date_time_at(std::string_view text, const char* date_format) {
  std::array<char, 64> start{};
  text.copy(start.data(), start.size() - 1);
  std::tm time{};
  const char* rest = start.data();
  // A suffix must end its word, since a log's next word may be "amqp" or "-1234567".
  const auto take = [&](const char* format, bool (*may_follow)(char) = nullptr) {
    std::tm read = time;
    const char* end = ::strptime(rest, format, &read);
    end = end != nullptr && may_follow != nullptr && !may_follow(*end) ? nullptr : end;
    time = end == nullptr ? time : read;
    rest = end == nullptr ? rest : end;
    return end != nullptr;
  };
  if (!take(date_format) ||
      !(take(" %H:%M") || take("T%H:%M") || take(", %H:%M") || take(":%H:%M"))) {
    return std::nullopt;
  }
  DateTime found{.has_seconds = take(":%S")};
  const std::size_t digits = *rest == '.' || *rest == ',' ? std::strspn(rest + 1, "0123456789") : 0;
  if (found.has_seconds && digits > 0) {
    found.has_fraction = true;
    std::chrono::nanoseconds place = std::chrono::seconds(1);
    for (const char digit : std::string_view(rest + 1, digits)) {
      found.since_1970 += (place /= 10) * (digit - '0');
    }
    rest += 1 + digits;
  }
  // strptime has no fractions, so it cannot relate these to the hour.
  if (take(" PM", ends_word) || take(" pm", ends_word)) {
    time.tm_hour = time.tm_hour % 12 + 12;
  } else if (time.tm_hour <= 12 && (take(" AM", ends_word) || take(" am", ends_word))) {
    time.tm_hour %= 12;
  }
  (void)(take(" %z", ends_zone) || take(" UTC", ends_zone));
  const std::chrono::year_month_day date{std::chrono::year(1900 + time.tm_year),
                                         std::chrono::month(static_cast<unsigned>(time.tm_mon + 1)),
                                         std::chrono::day(static_cast<unsigned>(time.tm_mday))};
  if (!date.ok() || date.year() < std::chrono::year(1970) ||
      date.year() > std::chrono::year(2200)) {
    return std::nullopt;
  }
  found.since_1970 += std::chrono::sys_days(date).time_since_epoch() +
                      std::chrono::hours(time.tm_hour) + std::chrono::minutes(time.tm_min) +
                      std::chrono::seconds(time.tm_sec - time.tm_gmtoff);
  found.size = static_cast<std::size_t>(rest - start.data());
  return found;
}

}  // namespace raftperf
