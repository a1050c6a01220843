// SPDX-License-Identifier: Apache-2.0
//
// Reads protobuf messages by field number: protozero, with malformed input as a result instead of
// an exception.
#pragma once

#include <cstddef>
#include <cstdint>
#include <protozero/pbf_reader.hpp>
#include <span>
#include <string_view>
#include <vector>

namespace raftperf::net::protobuf {

/// How a field's value is encoded: the last three bits of its tag, behind its number.
enum Type : std::uint32_t { kVarint = 0, kFixed64 = 1, kBytes = 2, kFixed32 = 5 };

inline constexpr std::size_t kVarintSizeMax = 10;

inline std::string_view as_text(std::span<const std::byte> bytes) noexcept {
  return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

struct Field {
  std::uint64_t tag = 0;
  std::uint64_t value = 0;           ///< Of a number.
  std::span<const std::byte> bytes;  ///< Of a text or a message.

  [[nodiscard]] std::uint64_t number() const noexcept { return tag >> 3U; }
  [[nodiscard]] Type type() const noexcept { return static_cast<Type>(tag & 7U); }
  [[nodiscard]] std::string_view text() const noexcept { return as_text(bytes); }
};

/// Takes the first field off `message`; false at its end, and where it is no message.
inline bool take_field(std::span<const std::byte>& message, Field& field) noexcept {
  try {
    protozero::pbf_reader reader(as_text(message).data(), message.size());
    if (!reader.next() || reader.tag() == 0) {  // protozero 1.5 lets field 0 pass.
      return false;
    }
    field.tag = reader.tag_and_type();
    if (field.type() == kVarint) {
      field.value = reader.get_uint64();
    } else if (field.type() == kBytes) {
      const protozero::data_view view = reader.get_view();
      field.bytes = std::as_bytes(std::span(view.data(), view.size()));
    } else {
      field.value = field.type() == kFixed64 ? reader.get_fixed64() : reader.get_fixed32();
    }
    message = message.last(reader.length());
    return true;
  } catch (const protozero::exception&) {
    return false;
  }
}

/// The first field with this number; zero and empty if there is none.
inline Field find_field(std::string_view message, std::uint32_t number) noexcept {
  auto rest = std::as_bytes(std::span(message));
  for (Field field; take_field(rest, field); field = {}) {
    if (field.number() == number) {
      return field;
    }
  }
  return {};
}

/// All strings or messages with this number, as views into `message`.
inline std::vector<std::string_view> repeated_field(std::string_view message,
                                                    std::uint32_t number) {
  std::vector<std::string_view> found;
  auto rest = std::as_bytes(std::span(message));
  for (Field field; take_field(rest, field);) {
    if (field.number() == number && field.type() == kBytes) {
      found.push_back(field.text());
    }
  }
  return found;
}

}  // namespace raftperf::net::protobuf
