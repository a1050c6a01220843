// SPDX-License-Identifier: Apache-2.0
#include "wire/cpp/server_session.h"

#include <algorithm>
#include <string>

#include "base/check.h"

namespace raftperf::wire {
namespace {

/// Appends a header and room for the body; returns where the body begins.
std::byte* append_frame(std::vector<std::byte>& out, ReplyTo to, Status status,
                        std::size_t body_length) {
  const std::size_t at = out.size();
  out.resize(at + kHeaderSize + body_length);
  put_reply_header(out.data() + at, to.kind, status, to.correlation_id,
                   static_cast<std::uint32_t>(body_length));
  return out.data() + at + kHeaderSize;
}

bool continues_character(char byte) noexcept {
  return (static_cast<unsigned char>(byte) & 0xC0U) == 0x80U;
}

}  // namespace

void append_value(std::vector<std::byte>& out, ReplyTo to, std::uint64_t value) {
  CHECK(to.kind == Kind::kAppend || to.kind == Kind::kCompareAndSet || to.kind == Kind::kGet ||
        to.kind == Kind::kPut || to.kind == Kind::kDelayApply);
  store(append_frame(out, to, Status::kOk, sizeof value), value);
}

void append_stored_value(std::vector<std::byte>& out, std::uint64_t correlation_id,
                         std::span<const std::byte> value) {
  const std::size_t at = out.size();
  out.resize(at + kHeaderSize);
  put_reply_header(out.data() + at, Kind::kGetValue, Status::kOk, correlation_id,
                   static_cast<std::uint32_t>(value.size()));
  out.insert(out.end(), value.begin(), value.end());
}

void append_done(std::vector<std::byte>& out, ReplyTo to) {
  CHECK(to.kind == Kind::kTransferLeader || to.kind == Kind::kChangeMembers ||
        to.kind == Kind::kStartGroups || to.kind == Kind::kSpreadGroups);
  append_frame(out, to, Status::kOk, 0);
}

void append_mismatch(std::vector<std::byte>& out, ReplyTo to, std::uint64_t value) {
  CHECK(to.kind == Kind::kCompareAndSet);
  store(append_frame(out, to, Status::kMismatch, sizeof value), value);
}

void append_not_leader(std::vector<std::byte>& out, ReplyTo to, std::int32_t hint) {
  store(append_frame(out, to, Status::kNotLeader, sizeof hint), hint);
}

void append_busy(std::vector<std::byte>& out, ReplyTo to) {
  append_frame(out, to, Status::kBusy, 0);
}

void append_error(std::vector<std::byte>& out, ReplyTo to, std::string_view text) {
  const std::string_view sent = cut_utf8(text, kErrorTextMax);
  std::byte* body = append_frame(out, to, Status::kError, sent.size());
  if (!sent.empty()) {
    std::memcpy(body, sent.data(), sent.size());
  }
}

void append_node_status(std::vector<std::byte>& out, std::uint64_t correlation_id,
                        const NodeStatus& status) {
  const ReplyTo to{.kind = Kind::kStatus, .correlation_id = correlation_id};
  put(append_frame(out, to, Status::kOk, kNodeStatusSize), status);
}

void append_applied_writes(std::vector<std::byte>& out, std::uint64_t correlation_id,
                           std::span<const std::uint64_t> page) {
  append_body(out, {.kind = Kind::kAppliedWrites, .correlation_id = correlation_id},
              std::as_bytes(page));
}

void append_body(std::vector<std::byte>& out, ReplyTo to, std::span<const std::byte> body) {
  std::ranges::copy(body, append_frame(out, to, Status::kOk, body.size()));
}

void append_members(std::vector<std::byte>& out, std::uint64_t correlation_id,
                    const Members& members) {
  const ReplyTo to{.kind = Kind::kMembers, .correlation_id = correlation_id};
  const std::vector<std::uint64_t> words = members.body();
  append_body(out, to, std::as_bytes(std::span(words)));
}

void append_hello(std::vector<std::byte>& out, std::uint64_t correlation_id,
                  const HelloReply& hello) {
  const ReplyTo to{.kind = Kind::kHello, .correlation_id = correlation_id};
  put(append_frame(out, to, Status::kOk, kHelloReplySize), hello);
}

std::string_view cut_utf8(std::string_view text, std::size_t length_max) noexcept {
  if (text.size() <= length_max) {
    return text;
  }
  std::size_t length = length_max;
  while (length > 0 && continues_character(text[length])) {
    --length;
  }
  return text.substr(0, length);
}

void ServerSession::refuse(Consumed& done, std::string_view reason) noexcept {
  done.malformed_reason = reason;
  closed_ = true;
}

void ServerSession::greet(const Frame& frame, std::vector<std::byte>& out, Consumed& done) {
  if (frame.is_reply) {
    refuse(done, "a reply from a client");
    return;
  }
  if (frame.kind != Kind::kHello) {
    refuse(done, "the first frame is not hello");
    return;
  }
  if (version_ != 0) {
    refuse(done, "a second hello");
    return;
  }
  const HelloRequest hello = get_hello_request(frame.body);
  if (hello.magic != kMagic) {
    refuse(done, "hello with a wrong magic");
    return;
  }
  const std::uint16_t version = std::min(hello.version_max, identity_.version);
  if (version < hello.version_min || version == 0) {
    append_error(out, reply_to(frame),
                 identity_.version == kVersion
                     ? "no common version: this server speaks version 1"
                     : "no common version: this server speaks versions 1 to " +
                           std::to_string(identity_.version));
    closed_ = true;
    return;
  }
  HelloReply reply = identity_;
  reply.version = version;
  append_hello(out, frame.correlation_id, reply);
  version_ = version;
}

}  // namespace raftperf::wire
