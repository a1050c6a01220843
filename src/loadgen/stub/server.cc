// SPDX-License-Identifier: Apache-2.0
#include "stub/server.h"

#include <fmt/format.h>
#include <poll.h>
#include <sys/epoll.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <utility>

#include "base/linux_calls.h"
#include "net/socket.h"
#include "stub/node.h"

namespace raftperf::stub {
namespace {

constexpr std::size_t kReceiveSize = 256U << 10U;
constexpr std::size_t kCopiedRestMax = 16U
                                       << 10U;  // A longer partial frame stays in its connection.
constexpr std::size_t kUnsentMax = 8U << 20U;   // Of one connection; above, it is not read.
constexpr std::chrono::seconds kDrainMax{5};    // For clients that do not read their answers.

constexpr ConnectionId kListener{.slot = 0xFFFFFFFF, .generation = 0};
constexpr ConnectionId kSignals{.slot = 0xFFFFFFFE, .generation = 0};

TimePoint now() noexcept { return std::chrono::steady_clock::now(); }

std::uint64_t pack(ConnectionId id) noexcept {
  return (std::uint64_t{id.generation} << 32U) | id.slot;
}

ConnectionId unpack(std::uint64_t data) noexcept {
  return {.slot = static_cast<std::uint32_t>(data),
          .generation = static_cast<std::uint32_t>(data >> 32U)};
}

timespec until(TimePoint time) noexcept {
  const auto left = std::max<std::int64_t>(0, std::chrono::nanoseconds(time - now()).count());
  return {.tv_sec = left / 1'000'000'000, .tv_nsec = left % 1'000'000'000};
}

}  // namespace

Server::Server(Options options)
    : options_(std::move(options)),
      node_(options_.identity, options_.faults, counters_,
            options_.http ? http_ok(*options_.http) : ""),
      service_(options_.service),
      apply_delay_(options_.service.apply_time),
      received_(kCopiedRestMax + kReceiveSize) {}

Result<std::unique_ptr<Server>> Server::create(Options options) {
  std::unique_ptr<Server> server(new Server(std::move(options)));
  TRY(server->open());
  return server;
}

Result<void> Server::open() {
  net::raise_descriptor_limit();
  // The default slack of 50 us would be added to every --delay.
  (void)::prctl(PR_SET_TIMERSLACK, 1UL);
  const std::uint16_t first = options_.listen.port;
  for (int i = 0; i <= options_.followers; ++i) {
    const auto port = static_cast<std::uint16_t>(first == 0 ? 0 : first + i);
    TRY_ASSIGN(auto listener, net::listen_on(options_.listen.host, port));
    listeners_.push_back(std::move(listener));
  }
  if (!options_.arrival_log.empty()) {
    TRY_ASSIGN(arrival_log_, ArrivalLog::create(options_.arrival_log));
  }
  TRY(write_logs());
  sigset_t signals;
  sigemptyset(&signals);
  for (const int signal : {SIGTERM, SIGINT, SIGUSR1}) {
    sigaddset(&signals, signal);
  }
  (void)::pthread_sigmask(SIG_BLOCK, &signals, nullptr);
  signals_.reset(::signalfd(-1, &signals, SFD_NONBLOCK | SFD_CLOEXEC));
  epoll_.reset(::epoll_create1(EPOLL_CLOEXEC));
  if (!signals_.valid() || !epoll_.valid()) {
    return system_error("epoll");
  }
  for (const FileDescriptor& listener : listeners_) {
    TRY(watch(listener.get(), EPOLLIN | EPOLLET, kListener));
  }
  return watch(signals_.get(), EPOLLIN, kSignals);
}

Result<void> Server::watch(int fd, std::uint32_t events, ConnectionId id) {
  epoll_event event{};
  event.events = events;
  event.data.u64 = pack(id);
  if (::epoll_ctl(epoll_.get(), EPOLL_CTL_ADD, fd, &event) != 0) {
    return system_error("epoll");
  }
  return {};
}

std::vector<std::uint16_t> Server::ports() const {
  std::vector<std::uint16_t> ports;
  for (const FileDescriptor& listener : listeners_) {
    ports.push_back(net::bound_port(listener.get()));
  }
  return ports;
}

Result<void> Server::run() {
  while (!stopping_) {
    wait();
    sit_out_freezes();
    if (stopping_) {
      break;
    }
    accept_all();
    read_ready();
    answer_due();
  }
  drain();
  return write_logs();
}

void Server::wait() {
  std::array<epoll_event, 256> events;
  timespec left{};
  const timespec* timeout = nullptr;
  if (const auto due = next_due(); !ready_.empty()) {
    timeout = &left;
  } else if (due) {
    left = until(*due);
    timeout = &left;
  }
  const int count = wait_for_epoll(epoll_.get(), events, timeout);
  for (int i = 0; i < count; ++i) {
    notice(events[static_cast<std::size_t>(i)]);
  }
}

void Server::notice(const epoll_event& event) {
  const ConnectionId id = unpack(event.data.u64);
  if (id == kListener) {
    may_accept_ = true;
    return;
  }
  if (id == kSignals) {
    take_signals();
    return;
  }
  Connection* connection = find(id);
  if (connection == nullptr) {
    return;
  }
  if ((event.events & (EPOLLRDHUP | EPOLLHUP | EPOLLERR)) != 0) {
    connection->peer_closed = true;
  }
  if ((event.events & (EPOLLIN | EPOLLRDHUP | EPOLLHUP | EPOLLERR)) != 0) {
    mark_ready(*connection);
  }
  if ((event.events & EPOLLOUT) != 0 && connection->unsent() > 0) {
    to_flush_.push_back(id);
  }
}

void Server::mark_ready(Connection& connection) {
  if (!connection.ready && !connection.closing) {
    connection.ready = true;
    ready_.push_back(connection.id());
  }
}

std::optional<TimePoint> Server::thaw_after(TimePoint time) const noexcept {
  const auto elapsed = node_.elapsed(time);
  if (!elapsed) {
    return std::nullopt;
  }
  for (const Window& freeze : options_.freezes) {
    if (freeze.contains(*elapsed)) {
      return time + (freeze.length - (*elapsed - freeze.at));
    }
  }
  return std::nullopt;
}

void Server::sit_out_freezes() {
  // One window may end within another.
  while (!stopping_) {
    const auto thaw = thaw_after(now());
    if (!thaw) {
      return;
    }
    wait_for_signals(*thaw);
  }
}

void Server::accept_all() {
  if (std::exchange(may_accept_, false)) {
    for (std::size_t port = 0; port < listeners_.size(); ++port) {
      accept_from(port);
    }
  }
}

void Server::accept_from(std::size_t port) {
  for (bool may_accept = true; may_accept;) {
    FileDescriptor socket(
        ::accept4(listeners_[port].get(), nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC));
    if (!socket.valid()) {
      const bool interrupted = errno == EINTR || errno == ECONNABORTED;
      if (errno != EAGAIN && !interrupted) {
        // Out of descriptors, most likely: tried again when a connection has closed.
        fmt::print(stderr, "raftperf-stub: accept: {}\n", std::strerror(errno));
      }
      may_accept = interrupted;
      continue;
    }
    net::set_no_delay(socket.get());
    if (free_slots_.empty()) {
      free_slots_.push_back(static_cast<std::uint32_t>(connections_.size()));
      connections_.emplace_back();
    }
    const ConnectionId id{.slot = free_slots_.back(), .generation = ++generation_};
    const int fd = socket.get();
    if (auto watched = watch(fd, EPOLLIN | EPOLLOUT | EPOLLRDHUP | EPOLLET, id); !watched) {
      fmt::print(stderr, "raftperf-stub: {}\n", watched.error());
      continue;
    }
    free_slots_.pop_back();
    connections_[id.slot] = std::make_unique<Connection>(
        std::move(socket), id, node_.hello(static_cast<std::int32_t>(port)),
        options_.http ? Protocol::kHttp : Protocol::kWire);
    connections_[id.slot]->port = static_cast<std::int32_t>(port);
    ++counters_.connections_accepted;
  }
}

void Server::read_ready() {
  ready_next_.clear();
  for (const ConnectionId id : ready_) {
    Connection* connection = find(id);
    const bool more = connection != nullptr && receive(*connection);
    // `receive` may have closed it.
    connection = find(id);
    if (connection != nullptr) {
      connection->ready = more;
    }
    if (connection != nullptr && more) {
      ready_next_.push_back(id);
    }
  }
  ready_.swap(ready_next_);
}

bool Server::receive(Connection& connection) {
  if (connection.closing || connection.unsent() > kUnsentMax) {
    return false;
  }
  const bool gathers = connection.rest().size() > kCopiedRestMax;
  const std::span<const std::byte> rest =
      connection.rest().first(gathers ? 0 : connection.rest().size());
  std::copy(rest.begin(), rest.end(), received_.begin());
  ++counters_.receive_calls;
  const ssize_t count = ::recv(connection.fd(), received_.data() + rest.size(), kReceiveSize, 0);
  if (count < 0 && (errno == EAGAIN || errno == EINTR)) {
    return errno == EINTR;
  }
  if (count <= 0) {
    close(connection);
    return false;
  }
  const TimePoint arrival = now();
  const auto length = static_cast<std::size_t>(count);
  counters_.bytes_received += length;
  const auto fresh = std::span<const std::byte>(received_).first(rest.size() + length);
  const auto bytes = gathers ? connection.gather(fresh) : fresh;
  const bool greeted = connection.greeted();
  const auto handler = [&](const wire::Frame& frame) { return handle(connection, frame, arrival); };
  const auto consumed = connection.consume(bytes, handler);
  if (!greeted && connection.greeted()) {
    ++counters_.hellos;
    ++counters_.frames_received;
    ++counters_.frames_sent;
  }
  if (gathers) {
    connection.forget(consumed.bytes);
  } else {
    connection.keep(bytes.subspan(consumed.bytes));
  }
  if (!consumed.malformed_reason.empty()) {
    ++counters_.connections_malformed;
    fmt::print(stderr, "raftperf-stub: connection from {}: malformed: {}; closed\n",
               connection.peer(), consumed.malformed_reason);
  }
  if (consumed.close) {
    close_when_sent(connection);
    return false;
  }
  const bool drained = length < kReceiveSize && !connection.peer_closed;
  flush(connection);
  return !drained;
}

wire::After Server::handle(Connection& connection, const wire::Frame& frame, TimePoint arrival) {
  ++counters_.frames_received;
  if (!is_operation(frame.kind)) {
    control(connection, frame, arrival);
    return wire::After::kContinue;
  }
  if (arrival_log_) {
    arrival_log_->record(arrival, frame.correlation_id);
  }
  const Decision decision = node_.decide(frame, arrival, connection.port);
  switch (decision.action) {
    case Action::kServe:
      serve(connection, decision.answer, arrival);
      break;
    case Action::kRefuse:
      if (service_.immediate()) {
        write(connection, decision.answer);
      } else {
        refused_.push({.due = service_.refuse(arrival),
                       .connection = connection.id(),
                       .answer = decision.answer});
      }
      break;
    case Action::kHold:
      held_.push_back({.due = arrival, .connection = connection.id(), .answer = decision.answer});
      break;
    case Action::kDrop:
      break;
    case Action::kClose:
      return wire::After::kClose;
  }
  return wire::After::kContinue;
}

void Server::control(Connection& connection, const wire::Frame& request, TimePoint arrival) {
  if (request.kind != wire::Kind::kDelayApply) {
    return node_.answer_control(request, arrival, connection.out(), connection.port);
  }
  finish_applying(arrival);
  applying_since_ = arrival;
  ++counters_.frames_sent;
  wire::append_value(connection.out(), wire::reply_to(request), apply_delay_.set(request.body));
}

void Server::serve(Connection& connection, const Answer& answer, TimePoint arrival) {
  if (!applying_.empty() || (apply_delay_.per_write().count() != 0 && !is_read(answer.to.kind))) {
    applying_.push({.due = arrival, .connection = connection.id(), .answer = answer});
  } else if (service_.immediate()) {
    write(connection, answer);
  } else {
    served_.push({.due = service_.serve(arrival), .connection = connection.id(), .answer = answer});
  }
}

void Server::write(Connection& connection, const Answer& answer) {
  if (answer.to.kind == wire::Kind::kGetValue && connection.unsent() > kUnsentMax) {
    connection.waiting.push_back(answer);
  } else {
    node_.write(answer, connection.protocol(), connection.out());
  }
}

TimePoint Server::next_applied() const noexcept {
  const DueAnswer& next = applying_.front();
  const TimePoint start = std::max(next.due, applying_since_);
  return is_read(next.answer.to.kind) ? start : start + apply_delay_.per_write();
}

void Server::finish_applying(TimePoint time) {
  for (; !applying_.empty() && next_applied() <= time; applying_.pop()) {
    applying_since_ = next_applied();
    DueAnswer applied = applying_.front();
    if (!is_read(applied.answer.to.kind)) {
      apply_delay_.take();
    }
    applied.due = service_.serve(applying_since_);
    served_.push(applied);
  }
}

std::optional<TimePoint> Server::next_due() const noexcept {
  std::optional<TimePoint> due;
  if (!applying_.empty()) {
    due = next_applied();
  }
  for (const AnswerQueue* queue : {&served_, &refused_}) {
    if (!queue->empty()) {
      due = std::min(due.value_or(TimePoint::max()), queue->front().due);
    }
  }
  return due;
}

void Server::answer_due() {
  if (next_due()) {
    const TimePoint time = now();
    finish_applying(time);
    for (AnswerQueue* queue : {&served_, &refused_}) {
      for (; !queue->empty() && queue->front().due <= time; queue->pop()) {
        give(queue->front());
      }
    }
  }
  for (const ConnectionId id : to_flush_) {
    if (Connection* connection = find(id)) {
      flush(*connection);
    }
  }
  to_flush_.clear();
}

void Server::give(const DueAnswer& answer) {
  Connection* connection = find(answer.connection);
  if (connection == nullptr) {
    ++counters_.answers_lost;
    return;
  }
  if (connection->unsent() == 0) {
    to_flush_.push_back(answer.connection);
  }
  write(*connection, answer.answer);
}

Connection* Server::find(ConnectionId id) noexcept {
  if (id.slot >= connections_.size() || connections_[id.slot] == nullptr ||
      connections_[id.slot]->id() != id) {
    return nullptr;
  }
  return connections_[id.slot].get();
}

Connection::Sent Server::send(Connection& connection) {
  Connection::Sent sent = connection.flush(counters_);
  while (sent != Connection::Sent::kBroken && !connection.waiting.empty() &&
         connection.unsent() <= kUnsentMax) {
    for (; !connection.waiting.empty() && connection.unsent() <= kUnsentMax;
         connection.waiting.pop_front()) {
      node_.write(connection.waiting.front(), connection.protocol(), connection.out());
    }
    sent = connection.flush(counters_);
  }
  return sent;
}

void Server::flush(Connection& connection) {
  const bool was_full = connection.unsent() > kUnsentMax;
  const Connection::Sent sent = send(connection);
  if (sent == Connection::Sent::kBroken || (sent == Connection::Sent::kAll && connection.closing)) {
    close(connection);
    return;
  }
  if (was_full && connection.unsent() <= kUnsentMax) {
    // It was not read while full, so its edge may be past.
    mark_ready(connection);
  }
}

void Server::close_when_sent(Connection& connection) {
  connection.closing = true;
  flush(connection);
}

void Server::close(Connection& connection) {
  ++counters_.connections_closed;
  counters_.answers_lost += connection.waiting.size();
  const std::uint32_t slot = connection.id().slot;
  connections_[slot].reset();
  free_slots_.push_back(slot);
  // In case that accepting had run out of descriptors.
  may_accept_ = true;
}

void Server::take_signals() {
  signalfd_siginfo info{};
  while (::read(signals_.get(), &info, sizeof info) == static_cast<ssize_t>(sizeof info)) {
    if (info.ssi_signo != static_cast<std::uint32_t>(SIGUSR1)) {
      stopping_ = true;
    } else if (auto written = write_logs(); !written) {
      fmt::print(stderr, "raftperf-stub: {}\n", written.error());
    }
  }
}

void Server::wait_for_signals(TimePoint time) {
  pollfd waiting{.fd = signals_.get(), .events = POLLIN, .revents = 0};
  const timespec left = until(time);
  if (::ppoll(&waiting, 1, &left, nullptr) > 0) {
    take_signals();
  }
}

void Server::drain() {
  listeners_.clear();
  for (AnswerQueue* queue : {&served_, &applying_, &refused_}) {
    for (; !queue->empty(); queue->pop()) {
      give(queue->front());
    }
  }
  for (const DueAnswer& answer : held_) {
    give(answer);
  }
  held_.clear();
  const TimePoint deadline = now() + kDrainMax;
  for (const auto& connection : connections_) {
    while (connection != nullptr && now() < deadline &&
           send(*connection) == Connection::Sent::kBlocked) {
      pollfd waiting{.fd = connection->fd(), .events = POLLOUT, .revents = 0};
      const timespec left = until(deadline);
      (void)::ppoll(&waiting, 1, &left, nullptr);
    }
  }
  for (const auto& connection : connections_) {
    if (connection != nullptr) {
      close(*connection);
    }
  }
}

Result<void> Server::write_logs() {
  // The arrivals first: who sees new counters finds as many arrivals in the log.
  auto written = arrival_log_ ? arrival_log_->flush() : Result<void>{};
  if (options_.counters_file.empty()) {
    return written;
  }
  counters_.pending = applying_.size() + served_.size() + refused_.size() + held_.size();
  for (const auto& connection : connections_) {
    counters_.pending += connection == nullptr ? 0 : connection->waiting.size();
  }
  ++counters_.dumps;
  auto counted = write_counters(counters_, options_.counters_file);
  return written ? counted : written;
}

}  // namespace raftperf::stub
