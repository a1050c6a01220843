// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <memory>
#include <span>

#include "drivers/tcp/tls.h"

namespace raftperf::drivers {

/// A TCP connection, optionally with TLS, for control traffic. Each call blocks until its deadline
/// at most. Discard the stream after an error. One thread.
class BlockingStream {
 public:
  using Deadline = std::chrono::steady_clock::time_point;

  /// `tls` may be null; otherwise it must outlive the stream.
  Result<void> open(const net::Endpoint& endpoint, const TlsClient* tls, Deadline deadline);
  Result<void> send(std::span<const std::byte> bytes, Deadline deadline);
  /// Waits for at least one byte.
  Result<std::size_t> receive(std::span<std::byte> buffer, Deadline deadline);
  /// Does not wait: returns 0 if nothing has arrived.
  Result<std::size_t> receive_available(std::span<std::byte> buffer);
  /// From now on `last_stamp` is the `net::Received::stamp` of the last receive.
  void stamp_arrivals() const noexcept { net::stamp_arrivals(socket_.get()); }
  [[nodiscard]] std::chrono::nanoseconds last_stamp() const noexcept { return last_stamp_; }

  // Any thread may call these two while the stream is open.
  /// Returns when something has arrived, the connection has ended, or the time is over.
  void await_input(std::chrono::milliseconds timeout = std::chrono::milliseconds{-1}) const;
  /// Ends the connection.
  void shut_down() const noexcept;

  /// Whether the last error was that either side rejected the other's TLS parameters.
  [[nodiscard]] bool tls_failed() const noexcept { return tls_failed_; }

 private:
  [[nodiscard]] Result<void> wait(short events, Deadline deadline) const;
  Error closed();

  std::string address_;
  FileDescriptor socket_;
  std::unique_ptr<TlsStream> tls_;
  bool tls_failed_ = false;
  std::chrono::nanoseconds last_stamp_{0};
};

/// Whether the server presents a certificate when it is offered a TLS handshake.
bool speaks_tls(const net::Endpoint& endpoint, BlockingStream::Deadline deadline);

}  // namespace raftperf::drivers
