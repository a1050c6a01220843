// SPDX-License-Identifier: Apache-2.0
#include "record/folded_stacks.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <sstream>

#include "base/text_input.h"
#include "base/units.h"

namespace raftperf::record {
namespace {

constexpr const char* kTruncated = "[truncated]";

std::size_t line_bytes(const FoldedStacks::value_type& entry) {
  return fmt::formatted_size("{} {}\n", entry.first, entry.second);
}

/// Replaces stacks by `shorten(stack)`, the rarest first, until their text fits.
void shorten_rarest(FoldedStacks& stacks, std::size_t bytes_max,
                    std::string (*shorten)(const std::string&)) {
  std::size_t bytes = 0;
  std::vector<FoldedStacks::iterator> by_count;
  for (auto entry = stacks.begin(); entry != stacks.end(); ++entry) {
    bytes += line_bytes(*entry);
    if (shorten(entry->first) != entry->first) {
      by_count.push_back(entry);
    }
  }
  std::ranges::stable_sort(by_count, {}, [](const auto& entry) { return entry->second; });
  for (const auto& entry : by_count) {
    if (bytes <= bytes_max) {
      return;
    }
    const auto [joined, is_new] = stacks.try_emplace(shorten(entry->first), 0);
    bytes -= line_bytes(*entry) + (is_new ? 0 : line_bytes(*joined));
    joined->second += entry->second;
    bytes += line_bytes(*joined);
    stacks.erase(entry);
  }
}

}  // namespace

std::vector<std::string_view> frames_of(std::string_view stack) {
  std::vector<std::string_view> frames;
  for (std::size_t at = 0; at <= stack.size();) {
    const std::size_t end = std::min(stack.find(';', at), stack.size());
    frames.push_back(stack.substr(at, end - at));
    at = end + 1;
  }
  return frames;
}

bool is_named(std::string_view frame) { return !frame.starts_with('[') && !frame.starts_with('/'); }

std::uint64_t total_samples(const FoldedStacks& stacks) {
  std::uint64_t total = 0;
  for (const auto& [stack, samples] : stacks) {
    total += samples;
  }
  return total;
}

std::string folded_text(FoldedStacks stacks, std::size_t bytes_max) {
  shorten_rarest(stacks, bytes_max, [](const std::string& stack) {
    return fmt::format("{};{}", kTruncated, frames_of(stack).back());
  });
  shorten_rarest(stacks, bytes_max, [](const std::string&) { return std::string(kTruncated); });
  std::string text;
  for (const auto& [stack, samples] : stacks) {
    fmt::format_to(std::back_inserter(text), "{} {}\n", stack, samples);
  }
  return text;
}

Result<FoldedStacks> read_folded_stacks(const std::filesystem::path& path) {
  TRY_ASSIGN(const std::string text, read_text_file(path, {.bytes = 256 * kMebibyte}));
  FoldedStacks stacks;
  std::istringstream lines(text);
  std::size_t number = 0;
  for (std::string line; std::getline(lines, line);) {
    ++number;
    const std::size_t blank = line.rfind(' ');
    const auto samples = blank == std::string::npos
                             ? std::nullopt
                             : parse_digits<std::uint64_t>(line.substr(blank + 1));
    if (!samples) {
      return Error::invalid("{}: line {} is not a stack with a count", path.string(), number);
    }
    stacks[line.substr(0, blank)] += *samples;
  }
  return stacks;
}

}  // namespace raftperf::record
