// SPDX-License-Identifier: Apache-2.0
#include "base/printable.h"

#include <algorithm>
#include <array>
#include <cstdint>

namespace raftperf::cluster {
namespace {

/// Bytes of the character at the start of `text`; 0 if it is not UTF-8 or moves the cursor.
std::size_t printable_size(std::string_view text) {
  const auto byte = [&](std::size_t i) { return static_cast<unsigned char>(text[i]); };
  const unsigned char first = byte(0);
  if (first < 0x80) {
    return first >= 0x20 && first != 0x7F ? 1 : 0;
  }
  const std::size_t size = first >= 0xF0 ? 4 : first >= 0xE0 ? 3 : 2;
  if (first < 0xC2 || first > 0xF4 || text.size() < size) {
    return 0;
  }
  std::uint32_t character = first & (0xFFU >> (size + 1));
  for (std::size_t i = 1; i < size; ++i) {
    if ((byte(i) & 0xC0U) != 0x80) {
      return 0;
    }
    character = (character << 6U) | (byte(i) & 0x3FU);
  }
  constexpr std::array<std::uint32_t, 5> kSmallest{0, 0, 0x80, 0x800, 0x10000};
  const bool is_surrogate = character >= 0xD800 && character <= 0xDFFF;
  // C1 controls, and those that turn the direction of writing.
  const bool is_control = character < 0xA0 || (character >= 0x2028 && character <= 0x202E) ||
                          (character >= 0x2066 && character <= 0x2069);
  return character < kSmallest[size] || character > 0x10FFFF || is_surrogate || is_control ? 0
                                                                                           : size;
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
