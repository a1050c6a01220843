// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "drivers/tcp/tcp_links.h"

namespace raftperf::drivers {

/// The bytes of one connection of a driver that multiplexes: what is to be sent, and the
/// beginning of an answer whose rest has not come yet. The socket is somebody else's.
///
/// Requests are collected by `reserve` and leave together by `flush`. What the kernel did
/// not take waits, and meanwhile nothing more is taken in: so output always starts at the
/// buffer's beginning and is never moved.
class FrameStream {
 public:
  /// Bytes of a protocol's largest messages.
  struct Sizes {
    std::size_t request_max;
    std::size_t answer_max;
  };

  explicit FrameStream(const Sizes& sizes);

  /// Its connection is gone: ready for another.
  void reset() noexcept;

  /// Room for `size` bytes at the end of what will be sent; null if there is none, or if
  /// an earlier flush left something behind.
  [[nodiscard]] std::byte* reserve(std::size_t size) noexcept {
    if (blocked_ || size > capacity_ - filled_) {
      return nullptr;
    }
    std::byte* at = out_.get() + filled_;
    filled_ += size;
    return at;
  }
  /// The last bytes that were reserved are not needed.
  void give_back(std::size_t size) noexcept { filled_ -= size; }
  /// Bytes wait to be sent.
  [[nodiscard]] bool has_output() const noexcept { return sent_ < filled_; }
  /// Sends what it can with one system call.
  void flush(TcpLinks& links, std::size_t link) noexcept;
  /// A send found the connection gone. Nothing more is taken in.
  [[nodiscard]] bool broken() const noexcept { return broken_; }

  enum class Io : std::uint8_t { kDone, kWouldBlock, kLost };
  struct Received {
    Io io;
    bool more;                         ///< The buffer was filled: more may be there.
    std::span<const std::byte> bytes;  ///< With what was kept in front.
    load::Duration stamp{0};           ///< Of the last byte: net::Received.
  };
  /// Receives what is there with one system call: behind what was kept, or else into `buffer`.
  [[nodiscard]] Received receive(TcpLinks& links, std::size_t link,
                                 std::span<std::byte> buffer) noexcept;
  /// Keeps the beginning of an answer for the next `receive`; false if it is longer than
  /// any answer can be.
  [[nodiscard]] bool keep(std::span<const std::byte> rest) noexcept;

 private:
  bool blocked_ = false;
  bool broken_ = false;
  std::size_t capacity_;
  std::unique_ptr<std::byte[]> out_;  ///< Not touched, and so not resident, until used.
  std::size_t sent_ = 0;              ///< Bytes of `out_` that have left.
  std::size_t filled_ = 0;            ///< Bytes of `out_` in use.
  std::size_t rest_max_;
  std::unique_ptr<std::byte[]> rest_;
  std::size_t kept_ = 0;  ///< Bytes of `rest_` in use.
};

/// What all drivers have in common whose protocol carries an id from request to answer:
/// any number of operations outstanding on each connection, and one send for all that a
/// `submit` puts on it. A protocol derives from it and brings the bytes.
class MultiplexedDriver : public TcpDriver {
 public:
  void poll() noexcept final;

 protected:
  /// `retires`: the protocol uses `retire`.
  MultiplexedDriver(const DriverConfig& config, const FrameStream::Sizes& sizes,
                    bool retires = false);

  /// Refuses an operation that is not one of `operations`, a payload above `value_size_max`,
  /// settings, no node or no connection.
  static Result<void> check(const DriverConfig& config, std::string_view protocol,
                            std::initializer_list<load::OperationKind> operations,
                            std::uint32_t value_size_max);

  // What a protocol brings. Connections are named by their index.

  /// The TCP connection stands: sends a greeting, or calls `links_.mark_ready` at once.
  virtual void greet(std::size_t connection) noexcept = 0;
  /// Handles the answers that are whole at the start of `input`, and returns how many bytes
  /// that was. After `fail` or `break_protocol` it returns at once: `input` does not belong
  /// to the connection any more.
  virtual std::size_t parse(std::size_t connection, std::span<const std::byte> input,
                            load::Arrival arrival) noexcept = 0;

  /// The kernel takes more again, after a time in which it did not.
  virtual void writable(std::size_t /*connection*/) noexcept {}

  // What it may use.

  /// `submit`: `put(connection, operation)` writes a request into room that it reserves, and
  /// returns false where there is none.
  template <class Put>
  std::size_t submit_each(std::span<const load::Operation> operations, const Put& put) noexcept;
  /// Room for a request; null if the connection takes no more now.
  [[nodiscard]] std::byte* reserve(std::size_t connection, std::size_t size) noexcept {
    FrameStream& stream = streams_[connection];
    std::byte* room = stream.has_output() ? stream.reserve(size) : nullptr;
    return room != nullptr ? room : reserve_first(connection, size);
  }
  /// The last bytes that were reserved on it are not needed.
  void give_back(std::size_t connection, std::size_t size) noexcept {
    streams_[connection].give_back(size);
  }
  void flush(std::size_t connection) noexcept;
  /// Reports an answer. `words`: see CompletionSink.
  void complete(const load::Completion& completion, load::Arrival arrival,
                std::string_view words = {}) noexcept {
    ++stats_.frames_received;
    const std::uint32_t slot = completion.id.slot();
    if (slot < outstanding_.size() && outstanding_[slot].id == completion.id.bits()) {
      outstanding_[slot].connection = 0;
    }
    sink_->complete(completion, arrival, words);
  }
  /// Closes a connection because of what the server sent.
  void break_protocol(std::size_t connection, std::string_view why);
  /// A connection was lost, or could not be made so far.
  void fail(std::size_t connection, std::string_view why);
  /// Makes another connection in place of one that the server ends as its protocol allows.
  /// REQUIRES: nothing is outstanding on it.
  void renew(std::size_t connection) {
    streams_[connection].reset();
    links_.replace(connection);
  }
  /// `TcpLinks::retire`, with what is outstanding on it. `fail` ends it. REQUIRES: `parse` leaves
  /// no rest of its input.
  std::size_t retire(std::size_t connection);

 private:
  struct Outstanding {
    std::uint64_t id = 0;
    std::uint32_t connection = 0;  ///< Index + 1; 0 is none.
  };

  [[nodiscard]] std::byte* reserve_first(std::size_t connection, std::size_t size) noexcept;
  void flush_touched() noexcept;
  void on_event(std::size_t connection, std::uint32_t events) noexcept final;
  void read_all(std::size_t connection, bool closing) noexcept;
  void closed(std::size_t connection);
  void complete_as_lost(std::size_t connection) noexcept;

  std::vector<FrameStream> streams_;      ///< By connection.
  std::vector<Outstanding> outstanding_;  ///< By slot.
  std::vector<std::size_t> touched_;      ///< Connections to be flushed by `submit`.
  std::vector<std::byte> in_;             ///< Of the one connection that is being read.
  bool broken_ = false;                   ///< A send found its connection gone.
};

template <class Put>
std::size_t MultiplexedDriver::submit_each(std::span<const load::Operation> operations,
                                           const Put& put) noexcept {
  std::size_t taken = 0;
  for (const load::Operation& operation : operations) {
    const std::size_t connection = links_.choose(operation);
    if (connection == TcpLinks::kNone) [[unlikely]] {
      sink_->waits_for(load::Wait::kConnection);
      break;
    }
    if (!put(connection, operation)) {
      break;
    }
    outstanding_[operation.id.slot()] = {.id = operation.id.bits(),
                                         .connection = static_cast<std::uint32_t>(connection + 1)};
    ++taken;
  }
  stats_.frames_sent += taken;
  flush_touched();
  return taken;
}

}  // namespace raftperf::drivers
