// SPDX-License-Identifier: Apache-2.0
#include "systems/libraft/server/clients.h"

#include <fmt/format.h>
#include <sys/resource.h>

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "net/socket.h"

namespace raftperf::libraft {
namespace {

constexpr std::size_t kKeptCapacityMax = 1U << 20U;
// A longer rest stays in its connection, so that a large frame is not copied again at each read.
constexpr std::size_t kCopiedRestMax = 64U << 10U;
constexpr std::size_t kHttpRequestMax = 8192;

Connection& connection_of(void* data) noexcept { return *static_cast<Connection*>(data); }

}  // namespace

Connection::Connection(uv_loop_t* loop, ConnectionId id, const Settings& settings, Owner& owner)
    : id_(id), owner_(owner), output_max_(settings.output_max), session_(settings.identity) {
  CHECK_EQ(uv_tcp_init(loop, &handle_), 0);
  handle_.data = this;
  write_.data = this;
}

bool Connection::accept(uv_stream_t* listener) {
  if (uv_accept(listener, stream()) != 0) {
    close();
    return false;
  }
  (void)uv_tcp_nodelay(&handle_, 1);
  start_reading();
  return true;
}

void Connection::start_reading() {
  const int code = uv_read_start(
      stream(),
      [](uv_handle_t* handle, std::size_t /*suggested*/, uv_buf_t* buffer) {
        Connection& self = connection_of(handle->data);
        const std::span<std::byte> room = self.owner_.read_buffer();
        // What is left of an unfinished frame goes in front of what comes.
        std::copy_n(self.rest_.begin(), self.copied_rest(), room.begin());
        const std::span<std::byte> free = room.subspan(self.copied_rest());
        *buffer =
            uv_buf_init(reinterpret_cast<char*>(free.data()), static_cast<unsigned>(free.size()));
      },
      [](uv_stream_t* stream, ssize_t length, const uv_buf_t* buffer) {
        connection_of(stream->data).received(length, buffer);
      });
  if (code != 0) {
    close();
  }
}

void Connection::received(ssize_t length, const uv_buf_t* buffer) {
  if (length == 0) {
    return;
  }
  if (length < 0) {
    ended(length);
    return;
  }
  if (finishing_) {
    return;
  }
  const auto* begin = reinterpret_cast<const std::byte*>(buffer->base) - copied_rest();
  const std::span<const std::byte> bytes(begin, copied_rest() + static_cast<std::size_t>(length));
  if (copied_rest() < rest_.size()) {
    rest_.insert(rest_.end(), bytes.begin(), bytes.end());
    return consume_rest();
  }
  const std::size_t used = consume(bytes);
  rest_.assign(bytes.begin() + static_cast<std::ptrdiff_t>(used), bytes.end());
}

std::size_t Connection::copied_rest() const noexcept {
  return rest_.size() <= kCopiedRestMax ? rest_.size() : 0;
}

void Connection::consume_rest() {
  const std::size_t used = consume(rest_);
  rest_.erase(rest_.begin(), rest_.begin() + static_cast<std::ptrdiff_t>(used));
}

std::size_t Connection::serve_metrics(std::string_view request) {
  if (request.find("\r\n\r\n") == std::string_view::npos) {
    return 0;
  }
  const std::string page = owner_.metrics();
  const std::string response = fmt::format(
      "HTTP/1.1 200 OK\r\nContent-Type: text/plain; version=0.0.4\r\nContent-Length: {}\r\n"
      "Connection: close\r\n\r\n{}",
      page.size(), page);
  const auto bytes = std::as_bytes(std::span(response));
  out_.assign(bytes.begin(), bytes.end());
  doom();
  return request.size();
}

std::size_t Connection::consume(std::span<const std::byte> bytes) {
  if (session_.version() == 0 && bytes.size() <= kHttpRequestMax) {
    const std::string_view text(reinterpret_cast<const char*>(bytes.data()), bytes.size());
    if (text.starts_with("GET /metrics ")) {
      return serve_metrics(text);
    }
  }
  const auto done = session_.consume(bytes, out_, [this](const wire::Frame& request) {
    owner_.request(*this, request);
    if (doomed_) {
      return wire::After::kClose;
    }
    return unsent() > output_max_ ? wire::After::kPause : wire::After::kContinue;
  });
  if (!out_.empty()) {
    mark();
  }
  if (!done.malformed_reason.empty()) {
    owner_.malformed(*this, done.malformed_reason);
  }
  if (done.close) {
    doom();
  } else if (unsent() > output_max_) {
    paused_ = true;
    (void)uv_read_stop(stream());
  }
  return done.bytes;
}

void Connection::ended(ssize_t code) {
  ended_ = true;
  (void)uv_read_stop(stream());
  if (code != UV_EOF || fin_sent_) {
    close();
    return;
  }
  mark();  // A client that only stopped sending still gets its answers.
}

std::vector<std::byte>& Connection::reply() {
  mark();
  return out_;
}

void Connection::reply_with_value(std::uint64_t correlation_id, wire::SharedBytes value) {
  if (values_.empty() && out_.size() <= output_max_) {
    return wire::append_stored_value(reply(), correlation_id, value.view());
  }
  mark();
  values_.push(correlation_id, std::move(value));
}

void Connection::mark() {
  if (!marked_ && !closing_) {
    marked_ = true;
    owner_.dirty(*this);
  }
}

void Connection::doom() {
  doomed_ = true;
  if (!closing_) {
    (void)uv_read_stop(stream());
  }
  mark();
}

void Connection::finish() {
  finishing_ = true;
  rest_.clear();
  if (paused_ && !closing_ && !ended_) {
    paused_ = false;
    start_reading();
  }
  mark();
}

void Connection::close() {
  if (closing_) {
    return;
  }
  closing_ = true;
  uv_close(reinterpret_cast<uv_handle_t*>(&handle_), [](uv_handle_t* handle) {
    Connection& self = connection_of(handle->data);
    self.owner_.closed(self);
  });
}

void Connection::flush() {
  marked_ = false;
  if (closing_) {
    return;
  }
  if (!send()) {
    close();
    return;
  }
  settle();
}

void Connection::send_early() {
  if (!send()) {
    doom();
  }
}

bool Connection::send() {
  do {
    values_.move_to(out_, output_max_);
    if (!send_output()) {
      return false;
    }
  } while (!values_.empty() && writing_.empty());
  return true;
}

bool Connection::send_output() {
  if (out_.empty() || !writing_.empty()) {
    return true;  // libuv is still writing; its callback comes back here.
  }
  uv_buf_t buffer =
      uv_buf_init(reinterpret_cast<char*>(out_.data()), static_cast<unsigned>(out_.size()));
  const int sent = uv_try_write(stream(), &buffer, 1);
  if (sent < 0 && sent != UV_EAGAIN) {
    return false;
  }
  const std::size_t done = sent < 0 ? 0 : static_cast<std::size_t>(sent);
  if (done == out_.size()) {
    out_.clear();
    if (out_.capacity() > kKeptCapacityMax) {
      out_.shrink_to_fit();
    }
    return true;
  }
  writing_.swap(out_);
  buffer = uv_buf_init(reinterpret_cast<char*>(writing_.data()) + done,
                       static_cast<unsigned>(writing_.size() - done));
  return uv_write(&write_, stream(), &buffer, 1, [](uv_write_t* request, int status) {
           Connection& self = connection_of(request->data);
           self.writing_.clear();
           if (status != 0) {
             self.close();
           } else {
             self.mark();
           }
         }) == 0;
}

void Connection::settle() {
  if (doomed_) {
    close();
    return;
  }
  if (unsent() > 0) {
    return;
  }
  if (outstanding_ == 0 && ended_) {
    close();
  } else if (outstanding_ == 0 && finishing_ && !fin_sent_) {
    fin_sent_ = true;
    if (uv_shutdown(&shutdown_, stream(), [](uv_shutdown_t*, int) {}) != 0) {
      close();
    }
  } else if (paused_ && !ended_) {
    resume();
  }
}

void Connection::resume() {
  paused_ = false;
  consume_rest();
  if (!paused_ && !doomed_ && !closing_) {
    start_reading();
  }
}

namespace {

constexpr std::size_t kReadBufferSize = 1280U << 10U;
constexpr std::size_t kDescriptorsForRaft = 64;
constexpr std::size_t kConnectionsMin = 4;
constexpr std::size_t kConnectionsMax = 65536;

std::size_t connections_max() {
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) {
    return kConnectionsMin;
  }
  const auto descriptors = static_cast<std::size_t>(limit.rlim_cur);
  const std::size_t left = descriptors - std::min(descriptors, kDescriptorsForRaft);
  return std::clamp(left, kConnectionsMin, kConnectionsMax);
}

}  // namespace

Clients::Clients(uv_loop_t* loop, const Connection::Settings& settings, const Events& events,
                 Owner& owner)
    : loop_(loop),
      settings_(settings),
      events_(events),
      owner_(owner),
      connections_max_(connections_max()),
      read_buffer_(kReadBufferSize) {}

Clients::~Clients() { CHECK_EQ(count_, 0U); }

Result<void> Clients::listen(const net::Endpoint& endpoint) {
  auto fd = net::listen_on(endpoint.host, endpoint.port);
  if (!fd) {
    return Error{fmt::format("--listen: {}", fd.error())};
  }
  port_ = net::bound_port(fd->get());
  CHECK_EQ(uv_tcp_init(loop_, &listener_), 0);
  listening_ = true;
  listener_.data = this;
  int code = uv_tcp_open(&listener_, fd->get());
  if (code == 0) {
    (void)fd->release();
    code = uv_listen(reinterpret_cast<uv_stream_t*>(&listener_), 1024,
                     [](uv_stream_t* stream, int status) {
                       static_cast<Clients*>(stream->data)->accept(status);
                     });
  }
  if (code != 0) {
    return Error{fmt::format("--listen: {}: {}", net::to_string(endpoint), uv_strerror(code))};
  }
  return {};
}

void Clients::accept(int status) {
  if (status != 0) {
    return;  // libuv has taken the connection off the queue and closed it.
  }
  if (free_slots_.empty()) {
    free_slots_.push_back(static_cast<std::uint32_t>(slots_.size()));
    slots_.emplace_back();
  }
  const std::uint32_t index = free_slots_.back();
  free_slots_.pop_back();
  Slot& slot = slots_[index];
  const ConnectionId id{.slot = index, .generation = ++slot.generation};
  slot.connection =
      std::make_unique<Connection>(loop_, id, settings_, static_cast<Connection::Owner&>(*this));
  ++count_;
  slot.connection->accept(reinterpret_cast<uv_stream_t*>(&listener_));
  if (count_ > connections_max_) {
    slot.connection->close();
    if (!std::exchange(refused_said_, true)) {
      events_.emit("connections_refused", {{"connections_max", connections_max_}});
    }
  }
}

Connection* Clients::find(ConnectionId id) noexcept {
  if (id.slot >= slots_.size()) {
    return nullptr;
  }
  const Slot& slot = slots_[id.slot];
  const bool alive = slot.connection != nullptr && slot.generation == id.generation &&
                     !slot.connection->is_closing();
  return alive ? slot.connection.get() : nullptr;
}

void Clients::flush() {
  // Flushing may read on (a paused client), which writes again: those go next.
  while (!dirty_.empty()) {
    flushing_.swap(dirty_);
    for (const ConnectionId id : flushing_) {
      if (Connection* connection = find(id); connection != nullptr) {
        connection->flush();
      }
    }
    flushing_.clear();
  }
}

void Clients::send_early() {
  for (const ConnectionId id : dirty_) {  // They are marked, so none is added meanwhile.
    if (Connection* connection = find(id); connection != nullptr) {
      connection->send_early();
    }
  }
}

void Clients::stop_accepting() {
  if (std::exchange(stopped_, true)) {
    return;
  }
  if (!listening_) {
    return;
  }
  uv_close(reinterpret_cast<uv_handle_t*>(&listener_), [](uv_handle_t* handle) {
    auto* self = static_cast<Clients*>(handle->data);
    self->listening_ = false;
    self->maybe_all_closed();
  });
}

void Clients::finish() {
  for (Slot& slot : slots_) {
    if (slot.connection != nullptr) {
      slot.connection->finish();
    }
  }
}

void Clients::close() {
  for (Slot& slot : slots_) {
    if (slot.connection != nullptr) {
      slot.connection->close();
    }
  }
}

void Clients::maybe_all_closed() {
  if (is_closed()) {
    owner_.all_closed();
  }
}

void Clients::request(Connection& from, const wire::Frame& request) {
  owner_.request(from, request);
}

void Clients::malformed(const Connection& from, std::string_view reason) {
  events_.emit("malformed", {{"connection", from.id().slot}, {"reason", reason}});
}

void Clients::dirty(const Connection& connection) { dirty_.push_back(connection.id()); }

void Clients::closed(const Connection& connection) {
  const std::uint32_t index = connection.id().slot;
  slots_[index].connection.reset();
  free_slots_.push_back(index);
  --count_;
  maybe_all_closed();
}

}  // namespace raftperf::libraft
