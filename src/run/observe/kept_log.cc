// SPDX-License-Identifier: Apache-2.0
#include "observe/kept_log.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <map>
#include <span>
#include <sstream>

namespace raftperf::observe {
namespace {

constexpr std::string_view kRestartMark = "[raftperf: the node was restarted]\n";
constexpr std::size_t kExplainingMax = 5;
constexpr std::size_t kExplainingWidth = 400;
// A stack trace can separate the cause of a crash from the end of the log by many lines.
constexpr std::size_t kCrashWithin = 400;
constexpr std::size_t kErrorWithin = 30;
constexpr std::size_t kLastLines = 3;

constexpr std::array kCrashWords{
    "panic",    "fatal", "assertion", "check failed", "terminate called", "exception in thread",
    "sanitizer"};
constexpr std::array kErrorWords{"error",   "fail",      "cannot", "unable",
                                 "corrupt", "exception", "abort"};

/// The output of one process, or `budget` bytes of it. Most go to the end, which explains an exit.
Result<std::string> keep_process(const LogSource& source, std::uint64_t from, std::uint64_t to,
                                 std::uint64_t budget) {
  if (to - from <= budget) {
    TRY_ASSIGN(auto whole, source(from, to - from));
    return std::move(whole.text);
  }
  TRY_ASSIGN(auto head, source(from, budget / 4));
  TRY_ASSIGN(auto tail, source(to - (budget - budget / 4), budget - budget / 4));
  // Half a line could hold half a secret, which redaction would not recognise.
  head.text.erase(head.text.rfind('\n') + 1);
  tail.text.erase(0, std::min(tail.text.find('\n'), tail.text.size()) + 1);
  return fmt::format("{}[raftperf: {} bytes omitted]\n{}", head.text,
                     to - from - head.text.size() - tail.text.size(), tail.text);
}

bool mentions(std::string_view line, std::span<const char* const> words) {
  std::string lower(line);
  for (char& c : lower) {
    c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  }
  return std::ranges::any_of(
      words, [&](const char* word) { return lower.find(word) != std::string::npos; });
}

/// glog marks the severity only by the first letter, as in "E0102 15:04:05".
bool has_glog_severity(std::string_view line, char letter) {
  return line.size() > 1 && line[0] == letter &&
         std::isdigit(static_cast<unsigned char>(line[1])) != 0;
}

bool reports_crash(const std::string& line) {
  return mentions(line, kCrashWords) || has_glog_severity(line, 'F');
}

std::vector<std::string> lines_of_last_process(std::string_view log) {
  if (const std::size_t mark = log.rfind(kRestartMark); mark != std::string_view::npos) {
    log.remove_prefix(mark + kRestartMark.size());
  }
  std::vector<std::string> lines;
  while (!log.empty()) {
    const std::string_view line = log.substr(0, log.find('\n'));
    log.remove_prefix(std::min(log.size(), line.size() + 1));
    if (line.find_first_not_of(" \t\r") != std::string_view::npos) {
      lines.emplace_back(line.substr(0, kExplainingWidth));
    }
  }
  return lines;
}

}  // namespace

Result<std::string> keep_log(const LogSource& source, std::uint64_t from) {
  TRY_ASSIGN(const cluster::LogPiece extent, source(0, 0));
  std::vector<std::uint64_t> bounds{std::min(from, extent.size)};
  for (const std::uint64_t restart : extent.restarts) {
    if (restart >= bounds.back() && restart <= extent.size) {
      bounds.push_back(restart);
    }
  }
  const std::uint64_t budget =
      extent.size - bounds.front() <= kKeptLogMax ? kKeptLogMax : kKeptLogMax / bounds.size();
  bounds.push_back(extent.size);
  std::string log;
  for (std::size_t i = 0; i + 1 < bounds.size(); ++i) {
    TRY_ASSIGN(const std::string part, keep_process(source, bounds[i], bounds[i + 1], budget));
    log.append(i == 0 ? "" : kRestartMark).append(part);
    log += log.empty() || log.ends_with('\n') ? "" : "\n";
  }
  return log;
}

std::vector<std::string> explaining_lines(std::string_view log) {
  const std::vector<std::string> lines = lines_of_last_process(log);
  const auto last = [&lines](std::size_t count) {
    return std::span(lines).last(std::min(count, lines.size()));
  };
  // A JVM can run on for long after that, and its last lines then name another cause.
  const auto starved = std::ranges::find_if(lines, [](const std::string& line) {
    return line.find("OutOfMemoryError") != std::string::npos &&
           line.find("-XX:") == std::string::npos;
  });
  if (starved != lines.end()) {
    return {*starved};
  }
  const auto recent = last(kCrashWithin);
  const auto crash = std::ranges::find_if(recent, reports_crash);
  if (crash != recent.end()) {
    return {crash, crash + std::min<std::ptrdiff_t>(kExplainingMax, recent.end() - crash)};
  }
  std::vector<std::string> errors;
  for (const std::string& line : last(kErrorWithin)) {
    if (mentions(line, kErrorWords) || has_glog_severity(line, 'E')) {
      errors.push_back(line);
    }
  }
  const auto chosen =
      errors.empty()
          ? last(kLastLines)
          : std::span<const std::string>(errors).last(std::min(kExplainingMax, errors.size()));
  return {chosen.begin(), chosen.end()};
}

std::string summary_of(const std::vector<std::string>& explaining) {
  if (explaining.empty()) {
    return "";
  }
  std::string text = reports_crash(explaining.front()) ? explaining.front() : explaining.back();
  if (text.ends_with(':') && text == explaining.front() && explaining.size() > 1) {
    text += explaining[1];  // Rust has the message on a line of its own.
  }
  std::ranges::replace_if(
      text, [](unsigned char c) { return std::isalnum(c) == 0; }, ' ');
  std::istringstream words(text);
  std::string summary;
  for (std::string word; words >> word;) {
    if (word.find_first_of("0123456789") == std::string::npos) {
      summary.append(word).append(" ");
    }
  }
  return summary;
}

std::string complaint_of(const std::vector<std::string>& explaining) {
  std::map<std::string, std::size_t> counts;
  for (const std::string& line : explaining) {
    if (std::string summary = summary_of({line}); ++counts[summary] > kExplainingMax / 2) {
      return summary;
    }
  }
  return "";
}

}  // namespace raftperf::observe
