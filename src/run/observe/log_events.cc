// SPDX-License-Identifier: Apache-2.0
#include "observe/log_events.h"

#include <algorithm>
#include <utility>

#include "base/date_time.h"
#include "base/units.h"
#include "host/node_log.h"

namespace raftperf::observe {
namespace {

constexpr std::string_view kDigits = "0123456789";
constexpr std::size_t kLogLineMax = 4096;
constexpr std::uint64_t kLogPiece = 1U << 20U;
constexpr std::uint64_t kLogReadMax = 64U << 20U;

std::string_view digits_at(std::string_view text, std::size_t from) {
  text.remove_prefix(std::min(from, text.size()));
  return text.substr(0, text.find_first_not_of(kDigits));
}

/// The digits behind a decimal point, as a part of a second.
load::Duration fraction_of(std::string_view digits) {
  std::string ns(digits);
  ns.resize(9, '0');
  return load::Duration(parse_digits<std::int64_t>(ns).value_or(0));
}

/// "2024-05-01T12:00:00.123+02:00" at the start of the text.
std::optional<load::Duration> calendar_time(std::string_view text) {
  const auto time = date_time_at(text);
  return time && time->has_fraction ? std::optional(time->since_1970) : std::nullopt;
}

/// "1714564800.123" or "1714564800123" at the start of the text.
std::optional<load::Duration> unix_time(std::string_view text) {
  constexpr std::size_t kSecondsDigits = 10;
  const std::string_view digits = digits_at(text, 0);
  if (digits.size() < kSecondsDigits || digits.size() % 3 != 1 || digits[0] > '7') {
    return std::nullopt;
  }
  const std::string_view fraction = text.substr(kSecondsDigits).starts_with('.')
                                        ? digits_at(text, kSecondsDigits + 1)
                                        : digits.substr(kSecondsDigits);
  if (fraction.empty()) {
    return std::nullopt;
  }
  const auto seconds = parse_digits<std::int64_t>(digits.substr(0, kSecondsDigits));
  return std::chrono::seconds(seconds.value_or(0)) + fraction_of(fraction);
}

/// Also as the JVM's safepoint log and Go write it: "1200 ns", "1.2µs".
std::optional<load::Duration> length_in(std::string text) {
  std::erase(text, ' ');
  if (const std::size_t micro = text.find("µ"); micro != std::string::npos) {
    text.replace(micro, std::string_view("µ").size(), "u");
  }
  const auto length = parse_duration(text);
  return length ? std::optional(*length) : std::nullopt;
}

}  // namespace

std::optional<load::Duration> time_in(std::string_view line, load::Duration near) {
  for (std::size_t at = line.find_first_of(kDigits); at != std::string_view::npos;
       at = line.find_first_of(kDigits, at + digits_at(line, at).size())) {
    for (const auto& time : {calendar_time(line.substr(at)), unix_time(line.substr(at))}) {
      if (time && std::chrono::abs(*time - near) < std::chrono::weeks(1)) {
        return time;
      }
    }
  }
  return std::nullopt;
}

LogReader::LogReader(const std::map<std::string, std::string>& patterns, int node,
                     const std::vector<NodeSample>& samples, load::TimePoint window_start,
                     load::Duration window_length)
    : node_(node), window_length_(window_length) {
  for (const auto& [cause, expression] : patterns) {
    if (auto pattern = cluster::LogPattern::compile(expression)) {
      patterns_.emplace_back(cause, *std::move(pattern));
    }
  }
  for (const NodeSample& each : samples) {
    if (each.node == node) {
      clock_[each.sample.wall] = each.at - window_start;
    }
  }
}

void LogReader::read(std::string_view piece, std::vector<record::EventRecord>& events) {
  while (!piece.empty() && !clock_.empty()) {
    const std::size_t end = piece.find('\n');
    line_ += piece.substr(0, std::min(end, kLogLineMax - line_.size()));
    if (end == std::string_view::npos) {
      return;
    }
    read_line(events);
    line_.clear();
    piece.remove_prefix(end + 1);
  }
}

void LogReader::read_line(std::vector<record::EventRecord>& events) const {
  const auto seconds = [](load::Duration time) {
    return std::chrono::duration<double>(time).count();
  };
  for (const auto& [cause, pattern] : patterns_) {
    const auto group = pattern.match(line_);
    const auto wall = group ? time_in(line_, clock_.begin()->first) : std::nullopt;
    if (!group || !wall) {
      continue;
    }
    // Converts the time by the next sample, since the wall clock may be adjusted during a run.
    const auto next = clock_.lower_bound(*wall);
    const auto& [sample_wall, sample_at] = next == clock_.end() ? *clock_.rbegin() : *next;
    const load::Duration end = sample_at + (*wall - sample_wall);
    const auto length = length_in(*group);
    const load::Duration start = end - length.value_or(load::Duration{0});
    if (end >= load::Duration{0} && start < window_length_) {
      // Not the line itself, which may hold a secret.
      events.push_back({.at_s = seconds(start),
                        .node = node_,
                        .code = cause,
                        .detail = "from the node's log",
                        .length_s = length ? std::optional(seconds(*length)) : std::nullopt});
    }
  }
}

LogWatch::LogWatch(cluster::Keepers keepers, std::map<std::string, std::string> patterns)
    : keepers_(std::move(keepers)), patterns_(std::move(patterns)) {
  for (std::size_t node = 0; node < keepers_.nodes.size() && !patterns_.empty(); ++node) {
    const auto log = cluster::read_node_log(keepers_, node, 0, 0);
    offsets_.push_back(log ? std::optional(log->size) : std::nullopt);
  }
}

std::vector<record::EventRecord> LogWatch::events(const std::vector<NodeSample>& samples,
                                                  load::TimePoint window_start,
                                                  load::Duration window_length) const {
  std::vector<record::EventRecord> found;
  for (std::size_t node = 0; node < offsets_.size(); ++node) {
    const auto& from = offsets_[node];
    const auto log = from ? cluster::read_node_log(keepers_, node, 0, 0) : Error{};
    if (!from || !log) {
      continue;
    }
    LogReader reader(patterns_, static_cast<int>(node), samples, window_start, window_length);
    std::uint64_t offset = std::max(*from, log->size - std::min(log->size, kLogReadMax));
    while (offset < log->size) {
      const auto piece = cluster::read_node_log(keepers_, node, offset, kLogPiece);
      if (!piece || piece->text.empty()) {
        break;
      }
      reader.read(piece->text, found);
      offset += piece->text.size();
    }
  }
  return found;
}

}  // namespace raftperf::observe
