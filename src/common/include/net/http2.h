// SPDX-License-Identifier: Apache-2.0
//
// The server's side of gRPC over HTTP/2, as far as a stub needs it: it reads no headers and
// answers any unary call. The client's side, which has to be whole, is drivers/grpc with nghttp2.
// RFC 9113 has the frames:
//
//   offset  size  field
//   0       3     payload's length, big-endian
//   3       1     type
//   4       1     flags
//   5       4     stream, big-endian; 0 is the connection itself
//   9       ...   payload
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

namespace raftperf::net::http2 {

/// What a client says first.
inline constexpr std::string_view kPreface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
/// In front of a message of gRPC: one byte that says whether it is compressed, and its length.
inline constexpr std::size_t kGrpcPrefixSize = 5;

enum class Type : std::uint8_t {
  kData = 0,
  kHeaders = 1,
  kResetStream = 3,
  kSettings = 4,
  kPing = 6,
  kGoAway = 7,
  kWindowUpdate = 8,
  kContinuation = 9,
};
inline constexpr std::uint8_t kEndStream = 1;   ///< Of kData and kHeaders.
inline constexpr std::uint8_t kAck = 1;         ///< Of kSettings and kPing.
inline constexpr std::uint8_t kEndHeaders = 4;  ///< Of kHeaders and kContinuation.

struct Frame {
  std::size_t size = 0;  ///< With its header; 0: it is not whole.
  Type type = Type::kData;
  std::uint8_t flags = 0;
  std::uint32_t stream = 0;
  std::span<const std::byte> payload;  ///< Into the input.

  /// The last frame of a call.
  [[nodiscard]] bool ends_call() const noexcept {
    return (type == Type::kData || type == Type::kHeaders) && (flags & kEndStream) != 0;
  }
};

/// The frame at the start of `input`.
Frame parse_frame(std::span<const std::byte> input) noexcept;

void put_frame(std::vector<std::byte>& out, Type type, std::uint8_t flags, std::uint32_t stream,
               std::span<const std::byte> payload);
/// What a server says first: a client may send as much at a time as HTTP/2 can say.
void put_greeting(std::vector<std::byte>& out);
/// Lets the client send so many bytes more, on all streams together.
void put_window(std::vector<std::byte>& out, std::uint32_t size);
/// What a frame about the connection itself is to be answered with, if anything.
void put_reply(std::vector<std::byte>& out, const Frame& frame);
/// A whole answer to the call on `stream`: the message, or another status than 0 and why.
void put_answer(std::vector<std::byte>& out, std::uint32_t stream, int status,
                std::string_view error, std::span<const std::byte> message);

}  // namespace raftperf::net::http2
