// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <mutex>
#include <span>
#include <utility>
#include <vector>

#include "wire/cpp/server_session.h"
#include "wire/cpp/waiting_values.h"

namespace raftperf::wire {

/// A client's connection to a server whose library brings the sockets and completes requests on
/// any thread. Replies that arrive while earlier ones are being sent leave together.
class ThreadedConnection {
 public:
  using Bytes = std::vector<std::byte>;

  explicit ThreadedConnection(const HelloReply& identity) : session_(identity) {}
  virtual ~ThreadedConnection() = default;
  ThreadedConnection(const ThreadedConnection&) = delete;
  ThreadedConnection& operator=(const ThreadedConnection&) = delete;

  /// Takes the next bytes of the stream. One thread at a time.
  void receive(std::span<const std::byte> bytes);

  /// Calls `write(Bytes&)`, which appends one reply. Any thread.
  template <typename Write>
  void reply(const Write& write) {
    std::unique_lock lock(mutex_);
    write(output_);
    if (!std::exchange(is_flushing_, true)) {
      lock.unlock();
      start_flush();
    }
  }

  /// Answers a get_value. The value is copied only when it is about to be sent. Any thread.
  void reply_with_value(std::uint64_t correlation_id, SharedBytes value) {
    reply([&](Bytes& /*out*/) { values_.push(correlation_id, std::move(value)); });
  }

  /// Closes it once the replies so far are sent. Any thread.
  void finish() {
    reply([this](Bytes& /*out*/) { is_finished_ = true; });
  }

  /// Sends until no reply is left.
  void flush();

 protected:
  /// Any request but hello. Its body is valid during the call.
  virtual void handle(const Frame& request) = 0;
  /// Has `flush` called soon, on another thread.
  virtual void start_flush() = 0;
  /// May wait for the client to read what was sent before.
  virtual void send(std::span<const std::byte> bytes) = 0;
  virtual void close() = 0;

 private:
  ServerSession session_;
  Bytes input_;  ///< The beginning of a frame.

  std::mutex mutex_;  // Guards those below. It is never held in a virtual call.
  Bytes output_;
  WaitingValues values_;
  bool is_flushing_ = false;  ///< True from `start_flush` until `flush` finds nothing to send.
  bool is_finished_ = false;
};

}  // namespace raftperf::wire
