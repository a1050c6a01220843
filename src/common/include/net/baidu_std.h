// SPDX-License-Identifier: Apache-2.0
//
// baidu_std, the protocol of brpc servers, with the calls of braft's example service: what a
// client writes and reads, and what a server does. Requests and answers have the same frame:
//
//   offset  size  field
//   0       4     "PRPC"
//   4       4     body_length, big-endian: all that follows these 12 bytes
//   8       4     head_length, big-endian
//   12      ...   head, message, attachment
//
// Head and message are protobuf messages. Their few fields are read and written here, with
// protozero; systems/braft/server/atomic.proto declares the messages, and
// https://github.com/apache/brpc/blob/master/docs/cn/baidu_std.md the frame and the head.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

namespace raftperf::net::baidu {

inline constexpr std::string_view kMagic = "PRPC";
inline constexpr std::size_t kFrameHeaderSize = 12;
/// Bytes that `put` writes at most, beside a command, a text or a name.
inline constexpr std::size_t kOverheadMax = 256;

struct Frame {
  std::span<const std::byte> head;
  std::span<const std::byte> rest;  ///< Message and attachment.

  [[nodiscard]] std::size_t size() const noexcept {
    return kFrameHeaderSize + head.size() + rest.size();
  }
};

enum class FrameResult : std::uint8_t { kWhole, kNeedMore, kMalformed };

/// Reads the frame at the start of `input`; what it finds are views into that. A frame that is
/// longer than `size_max` is malformed.
FrameResult parse_frame(std::span<const std::byte> input, std::size_t size_max,
                        Frame& frame) noexcept;

/// A call of example.AtomicService: an append of `command`, a get, or else a compare_exchange.
struct Request {
  std::uint64_t correlation_id = 0;
  bool is_get = false;
  std::optional<std::span<const std::byte>> command;
  std::uint64_t key = 0;
  std::uint64_t expected = 0;
  std::uint64_t desired = 0;
};

/// brpc's errors for a call that certainly did not reach the service.
enum Error : std::int32_t {
  kNoService = 1001,
  kNoMethod = 1002,
  kBadRequest = 1003,
  kOvercrowded = 1011,
  kStopping = 2003,
  kLimit = 2004,
};

/// The answer to a call. Where `error` is not 0 only the text beside it means anything.
struct Answer {
  std::uint64_t correlation_id = 0;
  std::int32_t error = 0;
  std::string_view error_text;
  bool success = false;
  std::optional<std::uint64_t> new_value;
  std::optional<std::uint64_t> old_value;  ///< Without success: the comparison failed.
  std::string_view redirect;               ///< The leader as ip:port:index, or empty.
  bool apply_failed = false;
};

/// Writes a whole frame and returns its size.
std::size_t put(std::byte* to, const Request& request) noexcept;
std::size_t put(std::byte* to, const Answer& answer) noexcept;

/// Reads a frame. Returns null, or what is wrong with it. What is read holds views into the frame.
const char* read(const Frame& frame, Request& request) noexcept;
const char* read(const Frame& frame, Answer& answer) noexcept;

}  // namespace raftperf::net::baidu
