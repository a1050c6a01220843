// SPDX-License-Identifier: Apache-2.0
//
// The messages of the key-value store. StoreMessage.java in systems/aeron/client specifies them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <span>

#include "workload/operation.h"

namespace raftperf::drivers::aeron_store {

// The first word of a message. No operation's id, with which an echo begins, is as high.
inline constexpr std::uint64_t kPut = ~std::uint64_t{0};
inline constexpr std::uint64_t kGet = kPut - 1;
inline constexpr std::uint64_t kMissing = kPut - 2;
inline constexpr std::uint64_t kTooLarge = kPut - 3;

/// The start of a request. A put's value follows it.
struct Header {
  std::uint64_t tag;
  std::uint64_t id;
  std::uint64_t key;
};

constexpr std::uint64_t tag_of(load::OperationKind kind) noexcept {
  return kind == load::OperationKind::kGet ? kGet : kPut;
}

constexpr bool is_reply_to(std::uint64_t request_tag, std::uint64_t reply_tag) noexcept {
  return reply_tag == request_tag ||
         (request_tag == kGet && (reply_tag == kMissing || reply_tag == kTooLarge));
}

/// Writes a put that fills `out`, or a get at its start.
inline void write_request(const load::Operation& operation, std::span<std::byte> out) noexcept {
  const Header header{
      .tag = tag_of(operation.kind), .id = operation.id.bits(), .key = operation.key};
  std::memcpy(out.data(), &header, sizeof header);
  if (header.tag == kPut) {
    load::write_payload(operation, out.subspan(sizeof header));
  }
}

/// The words that a value takes in the memory that StoreReplies.java fills: its length, then its
/// bytes.
constexpr std::size_t words_of_value(std::size_t bytes) noexcept {
  return 1 + (bytes + sizeof(std::uint64_t) - 1) / sizeof(std::uint64_t);
}

/// Removes the first value from that memory.
inline std::span<const std::byte> take_value(std::span<const std::uint64_t>& values) noexcept {
  const auto value = std::as_bytes(values.subspan(1)).first(values.front());
  values = values.subspan(words_of_value(value.size()));
  return value;
}

}  // namespace raftperf::drivers::aeron_store
