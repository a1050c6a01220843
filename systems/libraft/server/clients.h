// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <uv.h>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "net/socket.h"
#include "systems/libraft/server/events.h"
#include "systems/libraft/server/proposals.h"
#include "wire/cpp/frame.h"
#include "wire/cpp/server_session.h"
#include "wire/cpp/waiting_values.h"

namespace raftperf::libraft {

/// One client connection on the loop: bytes in, requests out to the owner; replies
/// in, bytes out once a turn.
///
/// Bounded: what a client sends is read into the owner's buffer and only the rest of
/// an unfinished frame is kept; while a client does not read its replies, it is not
/// read either. On the loop's thread; owned by `Clients`, which frees it after
/// `closed`.
class Connection {
 public:
  class Owner {
   public:
    virtual ~Owner() = default;
    /// One request other than hello; replies go to `reply()` now or later.
    virtual void request(Connection& from, const wire::Frame& request) = 0;
    /// The page for `GET /metrics`, which a connection may send instead of hello.
    virtual std::string metrics() = 0;
    virtual void malformed(const Connection& from, std::string_view reason) = 0;
    /// Wants `flush` at the end of the turn. Said once until then.
    virtual void dirty(const Connection& connection) = 0;
    virtual void closed(const Connection& connection) = 0;
    /// Where to read into; free again when the read callback returns.
    virtual std::span<std::byte> read_buffer() = 0;
  };
  struct Settings {
    wire::HelloReply identity;
    std::size_t output_max = 1U << 20U;
  };

  Connection(uv_loop_t* loop, ConnectionId id, const Settings& settings, Owner& owner);
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  /// Takes the next connection of a listening handle and sets TCP_NODELAY. False if
  /// that failed; `closed` follows in either case, in the end.
  bool accept(uv_stream_t* listener);

  /// The buffer for replies; they leave at the end of the turn.
  std::vector<std::byte>& reply();

  /// Answers a get_value. The value is copied once the output has room for it.
  void reply_with_value(std::uint64_t correlation_id, wire::SharedBytes value);

  /// A request of this connection will be answered later.
  void expect_answer() noexcept { ++outstanding_; }
  /// And now it has been, into `reply()`, or never will be.
  void answered() noexcept { --outstanding_; }

  /// Closes at the end of the turn, after one attempt to send what is written.
  void doom();

  /// Sends the rest, then says that there is no more (FIN), reads what still comes
  /// and throws it away, and closes when the client has closed.
  void finish();

  void close();

  /// Sends what this turn has written. At the end of the turn only.
  void flush();

  /// Sends what the socket takes, and handles no request, so it may be called within the turn.
  void send_early();

  [[nodiscard]] ConnectionId id() const noexcept { return id_; }
  [[nodiscard]] bool is_closing() const noexcept { return closing_; }
  [[nodiscard]] std::size_t unsent() const noexcept {
    return out_.size() + writing_.size() + values_.size() * wire::kHeaderSize;
  }
  [[nodiscard]] uv_stream_t* stream() noexcept { return reinterpret_cast<uv_stream_t*>(&handle_); }

 private:
  void mark();
  void start_reading();
  void received(ssize_t length, const uv_buf_t* buffer);
  void ended(ssize_t code);
  std::size_t consume(std::span<const std::byte> bytes);
  std::size_t serve_metrics(std::string_view request);
  void resume();
  void consume_rest();
  /// How much of `rest_` is copied in front of what is read next: all of it, or nothing.
  [[nodiscard]] std::size_t copied_rest() const noexcept;
  bool send();
  bool send_output();
  void settle();

  ConnectionId id_;
  Owner& owner_;
  std::size_t output_max_;
  wire::ServerSession session_;
  uv_tcp_t handle_{};
  uv_write_t write_{};
  uv_shutdown_t shutdown_{};

  std::vector<std::byte> rest_;     ///< Read, and not consumed yet.
  std::vector<std::byte> out_;      ///< Not given to the kernel yet.
  std::vector<std::byte> writing_;  ///< Being written by libuv; not to be touched.
  wire::WaitingValues values_;
  std::size_t outstanding_ = 0;
  bool marked_ = false;
  bool paused_ = false;  ///< Not read, until the output is sent.
  bool ended_ = false;   ///< The client sends no more.
  bool doomed_ = false;
  bool finishing_ = false;
  bool fin_sent_ = false;
  bool closing_ = false;
};

/// The listening socket and every client connection. On the loop's thread.
///
/// Holds the number of connections well below the process's descriptor limit, since
/// the log needs descriptors too: one too many is accepted and closed at once, so that
/// the client sees it and the loop does not spin on a listener that stays readable.
class Clients final : private Connection::Owner {
 public:
  class Owner {
   public:
    virtual ~Owner() = default;
    virtual void request(Connection& from, const wire::Frame& request) = 0;
    virtual std::string metrics() = 0;
    /// After `stop_accepting`: the listener and the last connection are closed.
    virtual void all_closed() = 0;
  };

  Clients(uv_loop_t* loop, const Connection::Settings& settings, const Events& events,
          Owner& owner);
  ~Clients() override;

  /// A taken port is an error that names it.
  Result<void> listen(const net::Endpoint& endpoint);
  [[nodiscard]] std::uint16_t port() const noexcept { return port_; }

  /// The connection, unless it is closing or has been closed.
  [[nodiscard]] Connection* find(ConnectionId id) noexcept;

  /// Sends what was written in this turn. At the end of the turn.
  void flush();
  /// As `Connection::send_early`, for all.
  void send_early();
  [[nodiscard]] bool are_flushed() const noexcept { return dirty_.empty(); }

  void stop_accepting();
  /// Every connection: send the rest, then close in good order. Repeating it is free.
  void finish();
  /// Every connection, at once.
  void close();

  /// After `stop_accepting`: whether nothing is left that could call back.
  [[nodiscard]] bool is_closed() const noexcept { return stopped_ && !listening_ && count_ == 0; }

 private:
  struct Slot {
    std::unique_ptr<Connection> connection;
    std::uint32_t generation = 0;
  };

  void accept(int status);
  void maybe_all_closed();
  void request(Connection& from, const wire::Frame& request) override;
  std::string metrics() override { return owner_.metrics(); }
  void malformed(const Connection& from, std::string_view reason) override;
  void dirty(const Connection& connection) override;
  void closed(const Connection& connection) override;
  std::span<std::byte> read_buffer() override { return read_buffer_; }

  uv_loop_t* loop_;
  Connection::Settings settings_;
  const Events& events_;
  Owner& owner_;
  uv_tcp_t listener_{};
  bool listening_ = false;  ///< The handle exists.
  bool stopped_ = false;
  bool refused_said_ = false;
  std::uint16_t port_ = 0;
  std::size_t connections_max_;
  std::size_t count_ = 0;
  std::vector<Slot> slots_;
  std::vector<std::uint32_t> free_slots_;
  std::vector<ConnectionId> dirty_;
  std::vector<ConnectionId> flushing_;
  std::vector<std::byte> read_buffer_;
};

}  // namespace raftperf::libraft
