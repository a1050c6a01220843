// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <type_traits>
#include <vector>

#include "wire/cpp/frame.h"
#include "wire/cpp/members.h"

namespace raftperf::wire {

// Whole replies (wire/SPEC.md sections 3 and 4), appended to a byte vector: what a
// server sends. Nothing allocates but the vector's growth.

/// Which request a reply answers.
struct ReplyTo {
  Kind kind = Kind::kAppend;
  std::uint64_t correlation_id = 0;
};

/// What a request asked, so that its reply can be written later.
inline ReplyTo reply_to(const Frame& request) noexcept {
  return {.kind = request.kind, .correlation_id = request.correlation_id};
}

/// ok with one number. REQUIRES: kind append, compare_and_set, get, put or delay_apply.
void append_value(std::vector<std::byte>& out, ReplyTo to, std::uint64_t value);

/// ok to a get_value.
void append_stored_value(std::vector<std::byte>& out, std::uint64_t correlation_id,
                         std::span<const std::byte> value);

/// ok without a body. REQUIRES: a kind whose reply has none.
void append_done(std::vector<std::byte>& out, ReplyTo to);

/// mismatch with the value that stands. REQUIRES: kind compare_and_set.
void append_mismatch(std::vector<std::byte>& out, ReplyTo to, std::uint64_t value);

/// not_leader; `hint` is the node believed to lead, or kNoNode.
void append_not_leader(std::vector<std::byte>& out, ReplyTo to, std::int32_t hint);

void append_busy(std::vector<std::byte>& out, ReplyTo to);

/// error; a text longer than kErrorTextMax is cut between two UTF-8 characters.
void append_error(std::vector<std::byte>& out, ReplyTo to, std::string_view text);

/// ok with these bytes. REQUIRES: they fit the kind.
void append_body(std::vector<std::byte>& out, ReplyTo to, std::span<const std::byte> body);

void append_node_status(std::vector<std::byte>& out, std::uint64_t correlation_id,
                        const NodeStatus& status);
void append_applied_writes(std::vector<std::byte>& out, std::uint64_t correlation_id,
                           std::span<const std::uint64_t> page);
void append_members(std::vector<std::byte>& out, std::uint64_t correlation_id,
                    const Members& members);
void append_hello(std::vector<std::byte>& out, std::uint64_t correlation_id,
                  const HelloReply& hello);

/// The longest beginning of `text` that has at most `length_max` bytes and does not
/// end within a UTF-8 character.
[[nodiscard]] std::string_view cut_utf8(std::string_view text, std::size_t length_max) noexcept;

/// What a server wants after one request.
enum class After : std::uint8_t {
  kContinue,  ///< Go on with the next frame.
  kPause,     ///< Leave the rest unread; `consume` it later.
  kClose,     ///< Close the connection, with what is in `out` sent first.
};

/// The server's half of one connection, without I/O: reads frames, answers hello,
/// enforces wire/SPEC.md section 6. One thread at a time. Allocates nothing but the
/// growth of the caller's reply buffer.
class ServerSession {
 public:
  struct Consumed {
    std::size_t bytes = 0;              ///< Of `received`; the rest must be offered again.
    std::string_view malformed_reason;  ///< Static text; empty if all is well.
    bool close = false;                 ///< Send what is in `out`, then close.
  };

  /// `identity` is what hello is answered with; its version is the newest served.
  explicit ServerSession(const HelloReply& identity) noexcept : identity_(identity) {}

  /// Reads every whole frame of `received`, appends the answer to a hello to `out`,
  /// and calls `handler(const Frame&)`, which returns void or After, for each other
  /// request in order. A frame's body points into `received`. A reader's buffer of
  /// `kFrameSizeMax` bytes always makes progress. After a close it reads nothing.
  template <typename Handler>
  Consumed consume(std::span<const std::byte> received, std::vector<std::byte>& out,
                   Handler&& handler) {
    Consumed done;
    while (!closed_) {
      const Parsed parsed = parse_frame(received.subspan(done.bytes));
      if (parsed.result == ParseResult::kNeedMore) {
        return done;
      }
      if (parsed.result == ParseResult::kMalformed) [[unlikely]] {
        refuse(done, parsed.reason);
        break;
      }
      const Frame& frame = parsed.frame;
      if (version_ == 0 || frame.kind == Kind::kHello || frame.is_reply) [[unlikely]] {
        greet(frame, out, done);
        done.bytes += closed_ ? 0 : parsed.frame_size;
        continue;
      }
      if (identity_.version < version_of(frame.kind)) [[unlikely]] {
        refuse(done, "unknown kind");
        break;
      }
      done.bytes += parsed.frame_size;
      if constexpr (std::is_void_v<std::invoke_result_t<Handler&, const Frame&>>) {
        handler(frame);
      } else {
        const After after = handler(frame);
        closed_ = after == After::kClose;
        if (after == After::kPause) {
          return done;
        }
      }
    }
    done.close = true;
    return done;
  }

  /// The version agreed by hello; 0 before.
  [[nodiscard]] std::uint16_t version() const noexcept { return version_; }

 private:
  void refuse(Consumed& done, std::string_view reason) noexcept;
  void greet(const Frame& frame, std::vector<std::byte>& out, Consumed& done);

  HelloReply identity_;
  std::uint16_t version_ = 0;
  bool closed_ = false;
};

}  // namespace raftperf::wire
