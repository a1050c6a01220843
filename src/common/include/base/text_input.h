// SPDX-License-Identifier: Apache-2.0
//
// The entry point for every text file that a user may have edited; see docs/RECORD_FORMAT.md.
#pragma once

#include <cstddef>
#include <filesystem>
#include <string>
#include <string_view>

#include "base/result.h"

namespace raftperf {

inline constexpr std::size_t kMebibyte = std::size_t{1} << 20U;

struct TextLimits {
  std::size_t bytes = kMebibyte;
  std::size_t line_bytes = kMebibyte;
  std::size_t lines = 2'000'000;
};

inline constexpr TextLimits kConfigLimits{};
inline constexpr TextLimits kJsonLimits{.bytes = 16 * kMebibyte, .line_bytes = 16 * kMebibyte};
inline constexpr TextLimits kTableLimits{.bytes = 64 * kMebibyte};
inline constexpr TextLimits kArrivalLimits{.bytes = 256 * kMebibyte, .lines = 25'000'000};
/// The deepest nesting of JSON and TOML, whose libraries recurse once per level.
inline constexpr std::size_t kNestingMax = 64;

/// Removes a byte order mark, and converts what that marks as UTF-16. All other bytes stay.
Result<std::string> decode_text(std::string bytes, const TextLimits& limits);

/// Reads and decodes a file or pipe, stopping at the size limit. An error starts with the path.
Result<std::string> read_text_file(const std::filesystem::path& path,
                                   const TextLimits& limits = kConfigLimits);

/// An error names the first line that is not UTF-8.
Result<void> check_utf8(std::string_view text);

/// The line that contains this byte, from 1.
std::size_t line_number_at(std::string_view text, std::size_t offset);

/// Removes leading and trailing spaces, tabs, CRs, no-break spaces and byte order marks.
std::string_view strip_blanks(std::string_view text);

}  // namespace raftperf
