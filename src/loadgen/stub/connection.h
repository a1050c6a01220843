// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <fmt/format.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <list>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "base/check.h"
#include "base/files.h"
#include "net/baidu_std.h"
#include "net/http2.h"
#include "net/socket.h"
#include "stub/logs.h"
#include "stub/node.h"
#include "wire/cpp/server_session.h"

namespace raftperf::stub {

/// Names a connection for as long as it lives: its slot is used again, with another
/// generation.
struct ConnectionId {
  std::uint32_t slot = 0;
  std::uint32_t generation = 0;

  friend bool operator==(const ConnectionId&, const ConnectionId&) = default;
};

/// An answer that is due later.
struct DueAnswer {
  TimePoint due;
  ConnectionId connection;
  Answer answer;
};

/// A first-in first-out ring that doubles when it is full; due times never decrease.
class AnswerQueue {
 public:
  [[nodiscard]] bool empty() const noexcept { return first_ == last_; }
  [[nodiscard]] std::size_t size() const noexcept { return last_ - first_; }

  /// REQUIRES: !empty().
  [[nodiscard]] const DueAnswer& front() const noexcept { return ring_[first_ & mask()]; }
  void pop() noexcept { ring_[first_++ & mask()].answer.stored = {}; }

  void push(const DueAnswer& answer) {
    CHECK(empty() || ring_[(last_ - 1) & mask()].due <= answer.due);
    if (size() == ring_.size()) {
      grow();
    }
    ring_[last_++ & mask()] = answer;
  }

 private:
  static constexpr std::size_t kInitialSize = 1U << 14U;

  [[nodiscard]] std::size_t mask() const noexcept { return ring_.size() - 1; }

  void grow() {
    std::vector<DueAnswer> larger(2 * ring_.size());
    for (std::size_t i = first_; i != last_; ++i) {
      larger[i & (larger.size() - 1)] = ring_[i & mask()];
    }
    ring_.swap(larger);
  }

  std::vector<DueAnswer> ring_ = std::vector<DueAnswer>(kInitialSize);
  std::size_t first_ = 0;  ///< Counts up for ever; its place is the remainder.
  std::size_t last_ = 0;
};

/// One client's connection: its socket, its protocol state, and the bytes that could
/// not be handled or sent yet. One thread; nothing here blocks.
///
/// The first bytes say which protocol the client speaks, but for HTTP/1.1, which has to be asked
/// for. A call in baidu_std is read as the request of the wire protocol that means the same, and
/// any call over gRPC as an append.
class Connection {
 public:
  enum class Sent : std::uint8_t {
    kAll,      ///< Nothing is left to send.
    kBlocked,  ///< The socket is full; it will become writable.
    kBroken,   ///< The peer is gone.
  };

  Connection(FileDescriptor socket, ConnectionId id, const wire::HelloReply& hello,
             Protocol protocol = Protocol::kWire)
      : socket_(std::move(socket)), id_(id), protocol_(protocol), session_(hello) {}

  [[nodiscard]] int fd() const noexcept { return socket_.get(); }
  [[nodiscard]] ConnectionId id() const noexcept { return id_; }
  [[nodiscard]] Protocol protocol() const noexcept { return protocol_; }
  /// Whether a hello was answered.
  [[nodiscard]] bool greeted() const noexcept { return session_.version() != 0; }

  /// As `wire::ServerSession::consume`.
  template <typename Handler>
  wire::ServerSession::Consumed consume(std::span<const std::byte> received, Handler&& handler) {
    if (protocol_ == Protocol::kWire && !greeted()) {
      protocol_ = begins(received, net::baidu::kMagic)                       ? Protocol::kBaidu
                  : begins(received, net::http2::kPreface.substr(0, kBegin)) ? Protocol::kGrpc
                                                                             : Protocol::kWire;
    }
    switch (protocol_) {
      case Protocol::kBaidu:
        return consume_each(
            received, [this](auto rest) { return parse_baidu(rest); }, handler);
      case Protocol::kHttp:
        return consume_each(received, parse_http, handler);
      case Protocol::kGrpc:
        return consume_grpc(received, handler);
      case Protocol::kWire:
        break;
    }
    return session_.consume(received, out_, handler);
  }

  /// Where replies are appended; `flush` sends them.
  [[nodiscard]] std::vector<std::byte>& out() noexcept { return out_; }
  [[nodiscard]] std::size_t unsent() const noexcept { return out_.size() - sent_; }
  /// Sends what the socket takes.
  Sent flush(Counters& counters) noexcept {
    while (sent_ < out_.size()) {
      ++counters.send_calls;
      const ssize_t count = ::send(fd(), out_.data() + sent_, out_.size() - sent_, MSG_NOSIGNAL);
      if (count >= 0) {
        sent_ += static_cast<std::size_t>(count);
        counters.bytes_sent += static_cast<std::size_t>(count);
      } else if (errno == EAGAIN) {
        if (sent_ > std::max(kSentMax, unsent())) {
          out_.erase(out_.begin(), out_.begin() + static_cast<std::ptrdiff_t>(sent_));
          sent_ = 0;
        }
        return Sent::kBlocked;
      } else if (errno != EINTR) {
        return Sent::kBroken;
      }
    }
    out_.clear();
    sent_ = 0;
    return Sent::kAll;
  }

  /// The beginning of a frame whose end has not come yet.
  [[nodiscard]] std::span<const std::byte> rest() const noexcept { return rest_; }
  void keep(std::span<const std::byte> rest) { rest_.assign(rest.begin(), rest.end()); }
  /// Adds to `rest()`, and returns all of it.
  std::span<const std::byte> gather(std::span<const std::byte> more) {
    rest_.insert(rest_.end(), more.begin(), more.end());
    return rest_;
  }
  /// Removes the first `count` bytes of `rest()`.
  void forget(std::size_t count) {
    rest_.erase(rest_.begin(), rest_.begin() + static_cast<std::ptrdiff_t>(count));
  }

  /// The client's address, or "?" if it can no longer be told.
  [[nodiscard]] std::string peer() const {
    net::SocketAddress address;
    address.length = sizeof address.storage;
    if (::getpeername(fd(), reinterpret_cast<sockaddr*>(&address.storage), &address.length) != 0) {
      return "?";
    }
    const net::Endpoint peer = net::literal(address);
    return peer.host.empty() ? "?" : fmt::format("{} port {}", peer.host, peer.port);
  }

  // What the event loop knows of it.
  bool ready = false;        ///< Stands in the loop's list of connections to read.
  bool peer_closed = false;  ///< The client has said that it sends no more.
  bool closing = false;      ///< To be closed once all is sent; not read any more.
  std::int32_t port = 0;     ///< Which of the stub's ports it came to, from 0.
  /// Stored values that are due, but are copied only once the client has read enough.
  std::list<Answer> waiting;

 private:
  static constexpr std::size_t kSentMax = 1U << 20U;  ///< Sent bytes kept in front of unsent ones.
  static constexpr std::size_t kBegin = 4;  ///< No hello begins so: its frame would be too long.
  static constexpr std::size_t kHttp2FrameMax = 16384 + 9;
  static constexpr std::uint32_t kHttp2WindowStep = 1U << 20U;

  [[nodiscard]] static bool begins(std::span<const std::byte> received,
                                   std::string_view with) noexcept {
    return received.size() >= with.size() &&
           std::memcmp(received.data(), with.data(), with.size()) == 0;
  }

  /// The call at the start of `received`.
  wire::Parsed parse_baidu(std::span<const std::byte> received) noexcept {
    constexpr std::size_t kSizeMax = wire::kBodyLengthMax + net::baidu::kOverheadMax;
    net::baidu::Frame frame;
    const auto result = net::baidu::parse_frame(received, kSizeMax, frame);
    if (result == net::baidu::FrameResult::kNeedMore) {
      return {};
    }
    net::baidu::Request request;
    const char* wrong = result == net::baidu::FrameResult::kMalformed
                            ? "no frame of baidu_std, or one that is too long"
                            : net::baidu::read(frame, request);
    if (wrong != nullptr) {
      return {.result = wire::ParseResult::kMalformed, .reason = wrong};
    }
    wire::Frame same{.kind = wire::Kind::kAppend, .correlation_id = request.correlation_id};
    if (request.command) {
      same.body = *request.command;
    } else if (request.is_get) {
      same.kind = wire::Kind::kGet;
      wire::store(body_.data(), request.key);
      same.body = std::span<const std::byte>(body_).first(sizeof request.key);
    } else {
      same.kind = wire::Kind::kCompareAndSet;
      wire::put(body_.data(),
                {.key = request.key, .expected = request.expected, .desired = request.desired});
      same.body = body_;
    }
    return {.result = wire::ParseResult::kFrame, .frame_size = frame.size(), .frame = same};
  }

  /// Hands over each request that `parse` finds at the start of what is left.
  template <typename Parse, typename Handler>
  static wire::ServerSession::Consumed consume_each(std::span<const std::byte> received,
                                                    const Parse& parse, Handler& handler) {
    wire::ServerSession::Consumed done;
    while (!done.close) {
      const wire::Parsed parsed = parse(received.subspan(done.bytes));
      if (parsed.result == wire::ParseResult::kNeedMore) {
        break;
      }
      done.bytes += parsed.frame_size;
      done.malformed_reason = parsed.reason;
      done.close = !parsed.reason.empty() || handler(parsed.frame) == wire::After::kClose;
    }
    return done;
  }

  template <typename Handler>
  wire::ServerSession::Consumed consume_grpc(std::span<const std::byte> received,
                                             Handler& handler) {
    wire::ServerSession::Consumed done;
    if (!greeted_in_http2_) {
      if (received.size() < net::http2::kPreface.size()) {
        return done;
      }
      greeted_in_http2_ = true;
      done.bytes = net::http2::kPreface.size();
      net::http2::put_greeting(out_);
    }
    while (!done.close) {
      const std::span<const std::byte> rest = received.subspan(done.bytes);
      const net::http2::Frame frame = net::http2::parse_frame(rest);
      if (frame.size == 0 && rest.size() < kHttp2FrameMax) {
        break;
      }
      done.bytes += frame.size;
      if (frame.type == net::http2::Type::kData) {
        http2_read_ += static_cast<std::uint32_t>(frame.payload.size());
      }
      if (http2_read_ >= kHttp2WindowStep) {
        net::http2::put_window(out_, std::exchange(http2_read_, 0));
      }
      if (frame.size == 0 || frame.size > kHttp2FrameMax) {
        done.malformed_reason = "a frame above 16 KiB";
        done.close = true;
      } else if (frame.ends_call()) {
        done.close = handler(wire::Frame{.kind = wire::Kind::kAppend,
                                         .correlation_id = frame.stream,
                                         .body = frame.payload}) == wire::After::kClose;
      } else {
        net::http2::put_reply(out_, frame);
      }
    }
    return done;
  }

  FileDescriptor socket_;
  ConnectionId id_;
  Protocol protocol_;
  bool greeted_in_http2_ = false;
  std::uint32_t http2_read_ = 0;  ///< Bytes that the client was not given back yet.
  wire::ServerSession session_;
  std::array<std::byte, wire::kCompareAndSetSize> body_{};  ///< Of a call in baidu_std.
  std::vector<std::byte> out_;
  std::size_t sent_ = 0;  ///< How much of `out_` has been sent.
  std::vector<std::byte> rest_;
};

}  // namespace raftperf::stub
