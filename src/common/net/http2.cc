// SPDX-License-Identifier: Apache-2.0
#include "net/http2.h"

#include <array>
#include <string>

namespace raftperf::net::http2 {
namespace {

constexpr std::size_t kHeaderSize = 9;
constexpr std::uint32_t kWindowMax = (1U << 31U) - 1;
constexpr std::uint32_t kInitialWindow = 65535;  // of a connection, which no setting changes
constexpr std::uint16_t kInitialWindowSize = 4;  // the setting, for streams

void put_number(std::vector<std::byte>& out, std::uint64_t value, std::size_t bytes) {
  while (bytes-- > 0) {
    out.push_back(static_cast<std::byte>(value >> (8 * bytes)));
  }
}

void put_text(std::vector<std::byte>& out, std::string_view text) {
  const auto* bytes = reinterpret_cast<const std::byte*>(text.data());
  out.insert(out.end(), bytes, bytes + text.size());
}

/// RFC 7541, 6.2.2: a header that enters no table, so that answers do not depend on each other.
/// REQUIRES: both shorter than 127 bytes.
void put_header(std::vector<std::byte>& out, std::string_view name, std::string_view value) {
  out.push_back(std::byte{0});
  for (const std::string_view text : {name, value}) {
    out.push_back(static_cast<std::byte>(text.size()));
    put_text(out, text);
  }
}

std::uint64_t number(std::span<const std::byte> bytes) noexcept {
  std::uint64_t value = 0;
  for (const std::byte byte : bytes) {
    value = value << 8U | std::to_integer<std::uint64_t>(byte);
  }
  return value;
}

}  // namespace

Frame parse_frame(std::span<const std::byte> input) noexcept {
  if (input.size() < kHeaderSize) {
    return {};
  }
  const std::size_t length = number(input.first(3));
  if (input.size() - kHeaderSize < length) {
    return {};
  }
  return {.size = kHeaderSize + length,
          .type = static_cast<Type>(input[3]),
          .flags = std::to_integer<std::uint8_t>(input[4]),
          .stream = static_cast<std::uint32_t>(number(input.subspan(5, 4))) & kWindowMax,
          .payload = input.subspan(kHeaderSize, length)};
}

void put_frame(std::vector<std::byte>& out, Type type, std::uint8_t flags, std::uint32_t stream,
               std::span<const std::byte> payload) {
  put_number(out, payload.size(), 3);
  put_number(out, static_cast<std::uint8_t>(type), 1);
  put_number(out, flags, 1);
  put_number(out, stream, 4);
  out.insert(out.end(), payload.begin(), payload.end());
}

void put_greeting(std::vector<std::byte>& out) {
  std::vector<std::byte> payload;
  put_number(payload, kInitialWindowSize, 2);
  put_number(payload, kWindowMax, 4);
  put_frame(out, Type::kSettings, 0, 0, payload);
  put_window(out, kWindowMax - kInitialWindow);
}

void put_window(std::vector<std::byte>& out, std::uint32_t size) {
  std::vector<std::byte> payload;
  put_number(payload, size, 4);
  put_frame(out, Type::kWindowUpdate, 0, 0, payload);
}

void put_reply(std::vector<std::byte>& out, const Frame& frame) {
  if (frame.type == Type::kSettings && (frame.flags & kAck) == 0) {
    put_frame(out, Type::kSettings, kAck, 0, {});
  } else if (frame.type == Type::kPing && (frame.flags & kAck) == 0) {
    put_frame(out, Type::kPing, kAck, 0, frame.payload);
  }
}

void put_answer(std::vector<std::byte>& out, std::uint32_t stream, int status,
                std::string_view error, std::span<const std::byte> message) {
  std::vector<std::byte> payload{std::byte{0x88}};  // :status 200, of the static table
  put_header(payload, "content-type", "application/grpc");
  if (status == 0) {
    put_frame(out, Type::kHeaders, kEndHeaders, stream, payload);
    payload.assign(1, std::byte{0});
    put_number(payload, message.size(), kGrpcPrefixSize - 1);
    payload.insert(payload.end(), message.begin(), message.end());
    put_frame(out, Type::kData, 0, stream, payload);
    payload.clear();
  }
  put_header(payload, "grpc-status", std::to_string(status));
  if (!error.empty()) {
    put_header(payload, "grpc-message", error);
  }
  put_frame(out, Type::kHeaders, kEndHeaders | kEndStream, stream, payload);
}

}  // namespace raftperf::net::http2
