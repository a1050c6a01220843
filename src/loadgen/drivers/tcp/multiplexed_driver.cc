// SPDX-License-Identifier: Apache-2.0
#include "drivers/tcp/multiplexed_driver.h"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "base/collections.h"

namespace raftperf::drivers {
namespace {

using Io = FrameStream::Io;
using State = TcpLinks::State;

// Holds the largest batch of small requests; of the largest requests a few.
constexpr std::size_t kOutputSize = 128 * 1024;
constexpr std::size_t kInputSize = 256 * 1024;

}  // namespace

FrameStream::FrameStream(const Sizes& sizes)
    : capacity_(std::max(kOutputSize, 2 * sizes.request_max)),
      out_(std::make_unique_for_overwrite<std::byte[]>(capacity_)),
      rest_max_(sizes.answer_max),
      rest_(std::make_unique_for_overwrite<std::byte[]>(rest_max_ + kInputSize)) {}

void FrameStream::reset() noexcept {
  blocked_ = broken_ = false;
  sent_ = filled_ = kept_ = 0;
}

void FrameStream::flush(TcpLinks& links, std::size_t link) noexcept {
  ssize_t sent = 0;
  do {
    sent = links.send(link, out_.get() + sent_, filled_ - sent_);
  } while (sent < 0 && errno == EINTR);
  if (sent < 0 && errno != EAGAIN) {
    broken_ = true;
  }
  sent_ += sent > 0 ? static_cast<std::size_t>(sent) : 0;
  blocked_ = broken_ || sent_ < filled_;
  if (sent_ == filled_) {
    sent_ = filled_ = 0;
  }
}

FrameStream::Received FrameStream::receive(TcpLinks& links, std::size_t link,
                                           std::span<std::byte> buffer) noexcept {
  if (kept_ > 0) {  // A long answer grows in place, or each of its parts would copy it again.
    buffer = {rest_.get(), kept_ + kInputSize};
  }
  const std::size_t room = buffer.size() - kept_;
  const net::Received got = links.receive(link, buffer.data() + kept_, room);
  if (got.size <= 0) {
    const bool would_block = got.size < 0 && errno == EAGAIN;
    return {.io = would_block ? Io::kWouldBlock : Io::kLost, .more = false, .bytes = {}};
  }
  const auto count = static_cast<std::size_t>(got.size);
  return {.io = Io::kDone,
          .more = count == room || links.is_secure(),
          .bytes = buffer.first(kept_ + count),
          .stamp = got.stamp};
}

bool FrameStream::keep(std::span<const std::byte> rest) noexcept {
  if (rest.size() > rest_max_) {
    return false;
  }
  if (!rest.empty() && rest.data() != rest_.get()) {
    std::memmove(rest_.get(), rest.data(), rest.size());
  }
  kept_ = rest.size();
  return true;
}

MultiplexedDriver::MultiplexedDriver(const DriverConfig& config, const FrameStream::Sizes& sizes,
                                     bool retires)
    : TcpDriver(config), outstanding_(config.in_flight_max), in_(kInputSize) {
  if (retires) {
    links_.add_spares();
  }
  streams_.reserve(links_.size());
  for (std::size_t i = 0; i < links_.size(); ++i) {
    streams_.emplace_back(sizes);
  }
  touched_.reserve(links_.size());
}

Result<void> MultiplexedDriver::check(const DriverConfig& config, std::string_view protocol,
                                      std::initializer_list<load::OperationKind> operations,
                                      std::uint32_t value_size_max) {
  if (!contains(operations, config.operation)) {
    return Error::unsupported("the {} driver has no operation {}", protocol,
                              to_string(config.operation));
  }
  if (config.operation != load::OperationKind::kCompareAndSet &&
      (config.value_size == 0 || config.value_size > value_size_max)) {
    return Error::invalid("value size {}: the {} driver sends 1 to {} bytes", config.value_size,
                          protocol, value_size_max);
  }
  if (config.key_size != 0 && config.key_size != sizeof(std::uint64_t)) {
    return Error::invalid("--key-size {}: keys of the {} protocol are 8-byte integers",
                          config.key_size, protocol)
        .advise("omit the option");
  }
  if (!config.settings.empty()) {
    return Error::invalid("the {} driver has no setting '{}'", protocol,
                          config.settings.begin()->first);
  }
  if (config.nodes.empty()) {
    return Error::invalid("the {} driver needs the address of a node", protocol)
        .advise("example: 127.0.0.1:8300");
  }
  if (config.connections == 0) {
    return Error::invalid("connections 0: the {} driver needs 1 or more per node", protocol)
        .advise("example: 4");
  }
  return {};
}

/// The first request since the last flush; or the buffer is full of those before it.
std::byte* MultiplexedDriver::reserve_first(std::size_t index, std::size_t size) noexcept {
  FrameStream& stream = streams_[index];
  if (stream.has_output()) [[unlikely]] {
    flush(index);
  }
  std::byte* room = stream.reserve(size);
  if (room != nullptr &&
      (touched_.empty() || std::find(touched_.begin(), touched_.end(), index) == touched_.end())) {
    touched_.push_back(index);
  }
  return room;
}

[[gnu::flatten]] void MultiplexedDriver::flush_touched() noexcept {
  for (const std::size_t index : touched_) {
    flush(index);
  }
  touched_.clear();
}

void MultiplexedDriver::flush(std::size_t index) noexcept {
  if (!streams_[index].has_output()) {
    return;
  }
  stats_.sends += links_.state(index) == State::kReady ? 1U : 0U;  // greetings do not count
  streams_[index].flush(links_, index);
  // Nothing is completed inside submit: the next poll takes care of it.
  broken_ = broken_ || streams_[index].broken();
}

[[gnu::flatten]] void MultiplexedDriver::poll() noexcept {
  for (const epoll_event& event : links_.wait()) {
    on_event(event.data.u64, event.events);
  }
  if (broken_) [[unlikely]] {
    broken_ = false;
    for (std::size_t index = 0; index < streams_.size(); ++index) {
      if (links_.state(index) != State::kClosed && streams_[index].broken()) {
        fail(index, "the connection was lost");
      }
    }
  }
  links_.settle();
}

void MultiplexedDriver::on_event(std::size_t index, std::uint32_t events) noexcept {
  if (links_.state(index) == State::kClosed) [[unlikely]] {
    return;
  }
  if (links_.state(index) == State::kConnecting) [[unlikely]] {
    if (!links_.established(index)) {
      return;
    }
    greet(index);
  }
  if ((events & EPOLLOUT) != 0 && streams_[index].has_output()) [[unlikely]] {
    flush(index);
    if (!streams_[index].has_output()) {
      writable(index);
    }
  }
  if ((events & (EPOLLIN | EPOLLRDHUP | EPOLLHUP | EPOLLERR)) != 0) {
    read_all(index, (events & (EPOLLRDHUP | EPOLLHUP | EPOLLERR)) != 0);
  }
}

// Edge-triggered, so a short read ends it: what comes later is an event of its own. A
// hang-up that has been announced already is not, hence `closing`.
void MultiplexedDriver::read_all(std::size_t index, bool closing) noexcept {
  FrameStream& stream = streams_[index];
  std::size_t taken = 0;
  for (bool more = true; more || closing;) {
    // Reading a response of many megabytes at once would hold up the schedule.
    if (taken >= kInputSize && !closing && links_.postpone_input(index)) [[unlikely]] {
      return;
    }
    const FrameStream::Received received = stream.receive(links_, index, in_);
    ++stats_.receives;
    if (received.io == Io::kWouldBlock) {
      return;
    }
    if (received.io == Io::kLost) {
      closed(index);
      return;
    }
    more = received.more;
    taken += received.bytes.size();
    const std::size_t used = parse(index, received.bytes, sink_->received(received.stamp));
    const State state = links_.state(index);
    if (state == State::kClosed || state == State::kConnecting) {
      return;  // it broke the protocol; the node's next address may be tried by now
    }
    if (!stream.keep(received.bytes.subspan(used))) {
      break_protocol(index, "a frame longer than any reply");
      return;
    }
  }
}

[[gnu::noinline]] void MultiplexedDriver::break_protocol(std::size_t index, std::string_view why) {
  ++stats_.protocol_errors;
  fail(index, fmt::format("{} protocol error: {}", name(), why));
}

[[gnu::noinline]] void MultiplexedDriver::fail(std::size_t index, std::string_view why) {
  const bool was_ready = links_.state(index) == State::kReady;
  streams_[index].reset();
  links_.lose(index, why);
  if (was_ready) {
    complete_as_lost(index);
  }
}

[[gnu::noinline]] void MultiplexedDriver::closed(std::size_t index) {
  constexpr std::string_view kWhy = "the server closed the connection";
  if (std::ranges::count(outstanding_, index + 1, &Outstanding::connection) > 0) {
    fail(index, kWhy);
    return;
  }
  streams_[index].reset();
  links_.closed_idle(index, kWhy);
}

std::size_t MultiplexedDriver::retire(std::size_t index) {
  const std::size_t spare = links_.retire(index);
  if (spare != TcpLinks::kNone) {
    std::swap(streams_[index], streams_[spare]);
    for (Outstanding& each : outstanding_) {
      if (each.connection == index + 1) {
        each.connection = static_cast<std::uint32_t>(spare + 1);
      }
    }
  }
  return spare;
}

void MultiplexedDriver::complete_as_lost(std::size_t index) noexcept {
  const load::Arrival now = sink_->arrived();
  for (Outstanding& each : outstanding_) {
    if (each.connection == index + 1) {
      each.connection = 0;
      sink_->complete({.id = load::OperationId(each.id),
                       .outcome = load::Outcome::kUnknown,
                       .reason = load::Reason::kLost},
                      now);
    }
  }
}

}  // namespace raftperf::drivers
