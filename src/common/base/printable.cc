// SPDX-License-Identifier: Apache-2.0
#include "base/printable.h"

#include <algorithm>

#include "base/text_encoding.h"

namespace raftperf::cluster {
namespace {

/// Bytes of the character at the start of `text`; 0 if it is not UTF-8 or moves the cursor.
std::size_t printable_size(std::string_view text) {
  const auto character = multibyte_character(text);
  if (!character) {
    return text.front() >= ' ' && text.front() <= '~' ? 1 : 0;
  }
  const char32_t code = character->code;
  // C1 controls, and those that turn the direction of writing.
  const bool is_control =
      code < 0xA0 || (code >= 0x2028 && code <= 0x202E) || (code >= 0x2066 && code <= 0x2069);
  return is_control ? 0 : character->size;
}

}  // namespace

std::string printable(std::string_view foreign) {
  std::string text;
  while (!foreign.empty()) {
    const std::size_t size = printable_size(foreign);
    text += size == 0 ? std::string_view(" ") : foreign.substr(0, size);
    foreign.remove_prefix(std::max<std::size_t>(1, size));
  }
  return text;
}

}  // namespace raftperf::cluster
