// SPDX-License-Identifier: Apache-2.0
#include "net/baidu_std.h"

#include <endian.h>

#include <algorithm>
#include <cstring>

#include "net/protobuf.h"

namespace raftperf::net::baidu {
namespace {

using protobuf::Field;

constexpr std::string_view kService = "example.AtomicService";
constexpr std::string_view kAppend = "append";
constexpr std::string_view kCompareExchange = "compare_exchange";
constexpr std::string_view kGet = "get";
constexpr std::uint64_t kApplyFailed = 1;  // AtomicResponse.Refusal

std::uint32_t load_length(const std::byte* from) noexcept {
  std::uint32_t value = 0;
  std::memcpy(&value, from, sizeof value);
  return be32toh(value);
}

void store_length(std::byte* to, std::size_t length) noexcept {
  const std::uint32_t value = htobe32(static_cast<std::uint32_t>(length));
  std::memcpy(to, &value, sizeof value);
}

std::string_view text_of(std::span<const std::byte> bytes) noexcept {
  return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

/// A protobuf field's tag: its number and how its value is encoded.
constexpr std::uint64_t number(unsigned field) { return field << 3U; }
constexpr std::uint64_t bytes(unsigned field) { return field << 3U | 2U; }

/// Writes protobuf fields one after the other.
class Writer {
 public:
  explicit Writer(std::byte* to) noexcept : at_(to) {}

  [[nodiscard]] std::byte* end() const noexcept { return at_; }

  void put(unsigned field, std::uint64_t value) noexcept {
    put_varint(number(field));
    put_varint(value);
  }
  void put(unsigned field, std::span<const std::byte> value) noexcept {
    put_varint(bytes(field));
    put_varint(value.size());
    at_ = std::copy(value.begin(), value.end(), at_);
  }
  void put(unsigned field, std::string_view value) noexcept {
    put(field, std::as_bytes(std::span(value)));
  }

 private:
  void put_varint(std::uint64_t value) noexcept {
    at_ += protozero::write_varint(reinterpret_cast<char*>(at_), value);
  }

  std::byte* at_;
};

/// Calls `take` with each field of a protobuf message; false if the message is malformed.
template <class Take>
bool read_fields(std::span<const std::byte> message, const Take& take) noexcept {
  Field field;
  while (!message.empty()) {
    if (!protobuf::take_field(message, field)) {
      return false;
    }
    take(field);
  }
  return true;
}

/// What a client or a server needs of a frame's head.
struct Head {
  std::optional<std::span<const std::byte>> request;
  std::span<const std::byte> response;
  std::uint64_t compress_type = 0;
  std::optional<std::uint64_t> correlation_id;
  std::uint64_t attachment_size = 0;
  std::span<const std::byte> message;  ///< What the frame carries beside head and attachment.
};

bool read_head(const Frame& frame, Head& head) noexcept {
  const bool whole = read_fields(frame.head, [&](const Field& field) {
    switch (field.tag) {
      case bytes(1):
        head.request = field.bytes;
        break;
      case bytes(2):
        head.response = field.bytes;
        break;
      case number(3):
        head.compress_type = field.value;
        break;
      case number(4):
        head.correlation_id = field.value;
        break;
      case number(5):
        head.attachment_size = field.value;
        break;
      default:
        break;
    }
  });
  if (!whole || head.compress_type != 0 || head.attachment_size > frame.rest.size()) {
    return false;
  }
  head.message = frame.rest.first(frame.rest.size() - head.attachment_size);
  return true;
}

/// Writes the frame's first bytes once head and message stand; returns its size.
std::size_t finish(std::byte* frame, const std::byte* message, const std::byte* end) noexcept {
  const auto size = static_cast<std::size_t>(end - frame);
  std::memcpy(frame, kMagic.data(), kMagic.size());
  store_length(frame + 4, size - kFrameHeaderSize);
  store_length(frame + 8, static_cast<std::size_t>(message - frame) - kFrameHeaderSize);
  return size;
}

}  // namespace

FrameResult parse_frame(std::span<const std::byte> input, std::size_t size_max,
                        Frame& frame) noexcept {
  if (!text_of(input).starts_with(kMagic.substr(0, input.size()))) {
    return FrameResult::kMalformed;
  }
  if (input.size() < kFrameHeaderSize) {
    return FrameResult::kNeedMore;
  }
  const std::size_t body_length = load_length(input.data() + 4);
  const std::size_t head_length = load_length(input.data() + 8);
  if (head_length > body_length || body_length > size_max - kFrameHeaderSize) {
    return FrameResult::kMalformed;
  }
  if (input.size() - kFrameHeaderSize < body_length) {
    return FrameResult::kNeedMore;
  }
  const auto body = input.subspan(kFrameHeaderSize, body_length);
  frame = {.head = body.first(head_length), .rest = body.subspan(head_length)};
  return FrameResult::kWhole;
}

std::size_t put(std::byte* to, const Request& request) noexcept {
  std::byte call[64];
  Writer names(call);
  names.put(1, kService);
  names.put(2, request.command ? kAppend : request.is_get ? kGet : kCompareExchange);
  Writer writer(to + kFrameHeaderSize);
  writer.put(1, std::span<const std::byte>(call, names.end()));
  writer.put(4, request.correlation_id);
  const std::byte* message = writer.end();
  if (request.command) {
    writer.put(1, *request.command);
  } else {
    writer.put(1, request.key);
  }
  if (!request.command && !request.is_get) {
    writer.put(2, request.expected);
    writer.put(3, request.desired);
  }
  return finish(to, message, writer.end());
}

std::size_t put(std::byte* to, const Answer& answer) noexcept {
  Writer writer(to + kFrameHeaderSize);
  if (answer.error != 0) {
    std::byte fault[kOverheadMax / 2];
    Writer fields(fault);
    fields.put(1, static_cast<std::uint64_t>(std::int64_t{answer.error}));
    fields.put(2, answer.error_text.substr(0, sizeof fault - 32));
    writer.put(2, std::span<const std::byte>(fault, fields.end()));
  }
  writer.put(4, answer.correlation_id);
  const std::byte* message = writer.end();
  if (answer.error == 0) {
    writer.put(1, answer.success ? 1U : 0U);
    if (answer.new_value) {
      writer.put(3, *answer.new_value);
    }
    if (answer.old_value) {
      writer.put(4, *answer.old_value);
    }
    if (!answer.redirect.empty()) {
      writer.put(5, answer.redirect);
    }
    if (answer.apply_failed) {
      writer.put(6, kApplyFailed);
    }
  }
  return finish(to, message, writer.end());
}

const char* read(const Frame& frame, Request& request) noexcept {
  Head head;
  if (!read_head(frame, head)) {
    return "a head that cannot be read";
  }
  if (!head.request || !head.correlation_id) {
    return "no request";
  }
  request = {.correlation_id = *head.correlation_id};
  std::string_view service;
  std::string_view method;
  (void)read_fields(*head.request, [&](const Field& field) {
    if (field.tag == bytes(1)) {
      service = field.text();
    } else if (field.tag == bytes(2)) {
      method = field.text();
    }
  });
  request.is_get = method == kGet;
  if (service != kService || (method != kAppend && method != kCompareExchange && !request.is_get)) {
    return "a call of a method that is not here";
  }
  unsigned numbers = 0;  // A bit for each that was found: all three are required, of a get one.
  const bool whole = read_fields(head.message, [&](const Field& field) {
    switch (field.tag) {
      case bytes(1):
        request.command = field.bytes;
        break;
      case number(1):
        request.key = field.value;
        numbers |= 1U;
        break;
      case number(2):
        request.expected = field.value;
        numbers |= 2U;
        break;
      case number(3):
        request.desired = field.value;
        numbers |= 4U;
        break;
      default:
        break;
    }
  });
  const bool complete = method == kAppend
                            ? request.command.has_value()
                            : numbers == (request.is_get ? 1U : 7U) && !request.command.has_value();
  return whole && complete ? nullptr : "a message that cannot be read";
}

const char* read(const Frame& frame, Answer& answer) noexcept {
  Head head;
  if (!read_head(frame, head)) {
    return "a head that cannot be read";
  }
  if (head.request || !head.correlation_id) {
    return "a frame that is not a response";
  }
  answer = {.correlation_id = *head.correlation_id};
  bool whole = read_fields(head.response, [&](const Field& field) {
    if (field.tag == number(1)) {
      answer.error = static_cast<std::int32_t>(field.value);
    } else if (field.tag == bytes(2)) {
      answer.error_text = field.text();
    }
  });
  if (answer.error != 0) {
    return nullptr;  // No message belongs to it.
  }
  bool has_success = false;  // A required field.
  whole &= read_fields(head.message, [&](const Field& field) {
    switch (field.tag) {
      case number(1):
        answer.success = field.value != 0;
        has_success = true;
        break;
      case number(3):
        answer.new_value = field.value;
        break;
      case number(4):
        answer.old_value = field.value;
        break;
      case bytes(5):
        answer.redirect = field.text();
        break;
      case number(6):
        answer.apply_failed = field.value == kApplyFailed;
        break;
      default:
        break;
    }
  });
  return whole && has_success ? nullptr : "a message that cannot be read";
}

}  // namespace raftperf::net::baidu
