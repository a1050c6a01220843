// SPDX-License-Identifier: Apache-2.0
//
// Conversions by the C library's iconv.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace raftperf {

struct Converted {
  std::string text;
  std::size_t used = 0;  ///< The bytes before the first that is not valid.
};

/// `from` and `to` are iconv's names of encodings.
Converted convert_text(std::string_view bytes, const char* from, const char* to);

struct Utf8Character {
  char32_t code = 0;
  std::size_t size = 0;  ///< The encoded length in bytes.
};
/// The character of several bytes at the start of `text`; none for ASCII and invalid bytes.
std::optional<Utf8Character> multibyte_character(std::string_view text);

std::string ascii_lower(std::string_view text);

}  // namespace raftperf
