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

struct ByteRange {
  std::uint64_t from = 0;
  std::uint64_t to = 0;
};

/// The parts of one process's output that are kept: `share` bytes of its two ends, most of them of
/// the last, which explains an exit, and what it has of `focus`.
std::vector<ByteRange> kept_ranges(ByteRange process, std::uint64_t share, ByteRange focus) {
  if (process.to - process.from <= share) {
    return {process};
  }
  std::vector<ByteRange> ranges{{process.from, process.from + share / 4}};
  const ByteRange tail{process.to - (share - share / 4), process.to};
  for (const ByteRange next :
       {ByteRange{std::max(focus.from, process.from), std::min(focus.to, tail.from)}, tail}) {
    if (next.from >= next.to) {
      continue;
    }
    if (next.from <= ranges.back().to) {
      ranges.back().to = std::max(ranges.back().to, next.to);
    } else {
      ranges.push_back(next);
    }
  }
  return ranges;
}

Result<std::string> keep_process(const LogSource& source, const std::vector<ByteRange>& ranges) {
  std::string kept;
  std::uint64_t kept_to = ranges.front().from;
  for (const ByteRange& range : ranges) {
    TRY_ASSIGN(auto piece, source(range.from, range.to - range.from));
    std::uint64_t start = range.from;
    // Half a line could hold half a secret, which redaction would not recognise.
    if (&range != &ranges.back()) {
      piece.text.erase(piece.text.rfind('\n') + 1);
    }
    if (&range != &ranges.front()) {
      const std::size_t size = piece.text.size();
      piece.text.erase(0, std::min(piece.text.find('\n'), size) + 1);
      start += size - piece.text.size();
      kept += fmt::format("[raftperf: {} bytes omitted]\n", start - kept_to);
    }
    kept += piece.text;
    kept_to = start + piece.text.size();
  }
  return kept;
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

Result<std::string> keep_log(const LogSource& source, std::uint64_t from, LogBudget budget) {
  TRY_ASSIGN(const cluster::LogPiece extent, source(0, 0));
  std::vector<std::uint64_t> bounds{std::min(from, extent.size)};
  for (const std::uint64_t restart : extent.restarts) {
    if (restart >= bounds.back() && restart <= extent.size) {
      bounds.push_back(restart);
    }
  }
  const std::uint64_t around = budget.focus ? budget.bytes / 4 : 0;
  const std::uint64_t middle = budget.focus.value_or(0);
  const ByteRange focus{middle - std::min(middle, around), middle + around};
  const std::uint64_t share = extent.size - bounds.front() <= budget.bytes
                                  ? budget.bytes
                                  : (budget.bytes - 2 * around) / bounds.size();
  bounds.push_back(extent.size);
  std::string log;
  for (std::size_t i = 0; i + 1 < bounds.size(); ++i) {
    TRY_ASSIGN(const std::string part,
               keep_process(source, kept_ranges({bounds[i], bounds[i + 1]}, share, focus)));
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
