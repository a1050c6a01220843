// SPDX-License-Identifier: Apache-2.0
#include "systems/libraft/server/guarded_io.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <cstddef>
#include <memory>
#include <type_traits>
#include <utility>

#include "base/check.h"
#include "wire/cpp/members.h"

namespace raftperf::libraft {

#if RAFTPERF_LIBRAFT_VERSION <= 1500
void GuardedIo::install(unsigned server_count) noexcept {
  static_assert(std::is_standard_layout_v<Table> && offsetof(Table, io) == 0);
  CHECK(send_ == nullptr);
  table_.self = this;
  server_count_ = server_count;
  send_ = table_.io.send;
  start_ = table_.io.start;
  close_ = table_.io.close;
  table_.io.close = &GuardedIo::close;
  table_.io.send = &GuardedIo::send;
  table_.io.start = &GuardedIo::start;
}

GuardedIo& GuardedIo::self_of(raft_io* io) noexcept { return *reinterpret_cast<Table*>(io)->self; }

bool GuardedIo::is_addressed(const raft_message& message) const noexcept {
  constexpr raft_id kIdMax = 100'000'000;
  return message.server_address != nullptr && message.server_id >= 1 &&
         message.server_id <= kIdMax &&
         (message.server_id - 1) % wire::kIdsPerGeneration < server_count_;
}

int GuardedIo::send(raft_io* io, raft_io_send* request, const raft_message* message,
                    raft_io_send_cb sent) {
  GuardedIo& self = self_of(io);
  if (message->type != RAFT_IO_APPEND_ENTRIES_RESULT || self.is_addressed(*message)) {
    return self.send_(io, request, message, sent);
  }
  ++self.dropped_;
  // Success with a failed callback, not an error: on an error libraft 0.15 frees the
  // entries that it answers a second time.
  request->cb = sent;
  if (sent != nullptr) {
    sent(request, RAFT_NOCONNECTION);
  }
  return 0;
}

int GuardedIo::start(raft_io* io, unsigned msecs, raft_io_tick_cb tick_callback,
                     raft_io_recv_cb received) {
  GuardedIo& self = self_of(io);
  self.tick_ = tick_callback;
  self.receive_ = received;
  return self.start_(io, msecs, &GuardedIo::tick, &GuardedIo::receive);
}

void GuardedIo::receive(raft_io* io, raft_message* message) {
  GuardedIo& self = self_of(io);
  self.commits_.before_receive(*static_cast<raft*>(io->data), *message);
  self.receive_(io, message);
}

void GuardedIo::tick(raft_io* io) {
  GuardedIo& self = self_of(io);
  auto* node = static_cast<raft*>(io->data);
  const bool installing = node->snapshot.put.data != nullptr && node->last_stored == 0;
  if (node->state == RAFT_FOLLOWER && installing) {
    node->election_timer_start = io->time(io);
    ++self.held_back_;
  }
  self.tick_(io);
}

void GuardedIo::close(raft_io* io, raft_io_close_cb closed) {
  GuardedIo& self = self_of(io);
  self.closed_ = closed;
  self.close_(io, [](raft_io* ended) {
    if (const raft_io_close_cb first = std::exchange(self_of(ended).closed_, nullptr)) {
      first(ended);
    }
  });
}
#endif

/// The request that libraft gave us, and the one that we give to its transport:
/// `raft_uv_connect` has no other room for the two.
struct NoDelayTransport::Connecting {
  raft_uv_connect own{};  // First: the callback gets its address.
  raft_uv_connect* theirs = nullptr;
  raft_uv_connect_cb connected = nullptr;
  NoDelayTransport* transport = nullptr;
  raft_id peer = 0;
};

NoDelayTransport::NoDelayTransport(uv_loop_t* loop) {
  static_assert(std::is_standard_layout_v<Table> && offsetof(Table, transport) == 0);
  static_assert(std::is_standard_layout_v<Connecting> && offsetof(Connecting, own) == 0);
#if RAFTPERF_LIBRAFT_VERSION > 1500
  table_.transport.version = 1;
#endif
  CHECK_EQ(raft_uv_tcp_init(&table_.transport, loop), 0);
  table_.self = this;
  tcp_listen_ = table_.transport.listen;
  tcp_connect_ = table_.transport.connect;
  table_.transport.listen = &NoDelayTransport::listen;
  table_.transport.connect = &NoDelayTransport::connect;
}

NoDelayTransport::~NoDelayTransport() { raft_uv_tcp_close(&table_.transport); }

void NoDelayTransport::observe(Observer observer, void* context) noexcept {
  observer_ = observer;
  observer_context_ = context;
}

NoDelayTransport& NoDelayTransport::self_of(raft_uv_transport* transport) noexcept {
  return *reinterpret_cast<Table*>(transport)->self;
}

int NoDelayTransport::listen(raft_uv_transport* transport, raft_uv_accept_cb accept) {
  NoDelayTransport& self = self_of(transport);
  self.accept_ = accept;
  return self.tcp_listen_(transport, &NoDelayTransport::accepted);
}

void NoDelayTransport::accepted(raft_uv_transport* transport, raft_id id, const char* address,
                                uv_stream_t* stream) {
  NoDelayTransport& self = self_of(transport);
  self.prepare(stream, id);
  self.accept_(transport, id, address, stream);
}

int NoDelayTransport::connect(raft_uv_transport* transport, raft_uv_connect* request, raft_id id,
                              const char* address, raft_uv_connect_cb connected_callback) {
  NoDelayTransport& self = self_of(transport);
  auto connecting = std::make_unique<Connecting>();
  connecting->theirs = request;
  connecting->connected = connected_callback;
  connecting->transport = &self;
  connecting->peer = id;
  const int code =
      self.tcp_connect_(transport, &connecting->own, id, address, &NoDelayTransport::connected);
  if (code == 0) {
    (void)connecting.release();  // `connected` takes it back; libraft always calls it.
  }
  return code;
}

void NoDelayTransport::connected(raft_uv_connect* request, uv_stream_t* stream, int status) {
  const std::unique_ptr<Connecting> connecting(reinterpret_cast<Connecting*>(request));
  if (status == 0) {
    connecting->transport->prepare(stream, connecting->peer);
  }
  connecting->connected(connecting->theirs, stream, status);
}

void NoDelayTransport::prepare(uv_stream_t* stream, raft_id peer) noexcept {
  (void)uv_tcp_nodelay(reinterpret_cast<uv_tcp_t*>(stream), 1);
  if (observer_ != nullptr) {
    observer_(observer_context_, peer, has_no_delay(stream));
  }
}

bool has_no_delay(uv_stream_t* stream) noexcept {
  uv_os_fd_t fd = -1;
  if (uv_fileno(reinterpret_cast<uv_handle_t*>(stream), &fd) != 0) {
    return false;
  }
  int on = 0;
  socklen_t length = sizeof on;
  return ::getsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, &length) == 0 && on != 0;
}

}  // namespace raftperf::libraft
