// SPDX-License-Identifier: Apache-2.0
#include "base/text_encoding.h"

#include <iconv.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cctype>
#include <cerrno>
#include <cstring>

namespace raftperf {

Converted convert_text(std::string_view bytes, const char* from, const char* to) {
  Converted result;
  iconv_t converter = ::iconv_open(to, from);
  if (std::bit_cast<std::intptr_t>(converter) == -1) {
    return result;
  }
  std::string copy(bytes);  // iconv takes no pointer to constant bytes.
  char* input = copy.data();
  std::size_t left = bytes.size();
  std::array<char, 4096> buffer{};
  for (bool has_more = left > 0; has_more;) {
    char* output = buffer.data();
    std::size_t room = buffer.size();
    (void)::iconv(converter, &input, &left, &output, &room);
    has_more = left > 0 && errno == E2BIG;
    result.text.append(buffer.data(), output);
  }
  ::iconv_close(converter);
  result.used = bytes.size() - left;
  return result;
}

std::optional<Utf8Character> multibyte_character(std::string_view text) {
  constexpr std::size_t kLongest = 4;
  constexpr char32_t kLastCode = 0x10FFFF;
  if (text.empty() || static_cast<unsigned char>(text.front()) < 0x80) {
    return std::nullopt;
  }
  for (std::size_t size = 2; size <= std::min(kLongest, text.size()); ++size) {
    if (const Converted wide = convert_text(text.substr(0, size), "UTF-8", "WCHAR_T");
        wide.used == size) {
      char32_t code = 0;
      std::memcpy(&code, wide.text.data(), sizeof code);
      return code <= kLastCode ? std::optional(Utf8Character{code, size}) : std::nullopt;
    }
  }
  return std::nullopt;
}

std::string ascii_lower(std::string_view text) {
  std::string lower(text);
  std::ranges::transform(lower, lower.begin(),
                         [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
  return lower;
}

}  // namespace raftperf
