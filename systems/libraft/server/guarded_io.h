// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>

#include "systems/libraft/server/cowsql_guard.h"
#include "systems/libraft/server/raft_c.h"

#if RAFTPERF_LIBRAFT_VERSION <= 1500
#include "systems/libraft/server/commit_guard.h"
#endif

namespace raftperf::libraft {

#if RAFTPERF_LIBRAFT_VERSION <= 1500
/// A `raft_io` with four faults of libraft 0.15 kept away from it. Sits in front of
/// the functions `send`, `start` and `close` of an initialised `raft_io`.
///
/// 1. When disk or snapshot work of a follower ends after it has left its leader,
///    libraft answers "the leader" out of a union that by then holds a candidate's or
///    a leader's fields, or nothing: `strlen` of a bad address, SIGSEGV (canonical/raft
///    #339, #350; fixed after 0.15.0). Such a message has a null address or an id that
///    no server has, since those fields are pointers: it is dropped, as if lost on the
///    network. The role alone is no criterion: a candidate must go on refusing a
///    deposed leader, or that leader never learns of the new term.
/// 2. A follower that is installing a snapshot has an empty log, and becoming a
///    candidate then corrupts its state. Its election timer is held back meanwhile.
/// 3. A busy leader does not commit: see CommitGuard.
/// 4. Closing does not wait for the writer of the open log file, and reports its end again when
///    that writer has closed. libraft would free the node's log twice, so only the first counts.
///
/// On the loop's thread. Must outlive the `raft_io` and stay where it is.
class GuardedIo {
 public:
  GuardedIo() = default;
  GuardedIo(const GuardedIo&) = delete;
  GuardedIo& operator=(const GuardedIo&) = delete;

  /// What `raft_uv_init` fills and `raft_init` takes.
  [[nodiscard]] raft_io* get() noexcept { return &table_.io; }

  /// Puts the guard in front. REQUIRES: the table is filled; called once, before
  /// `raft_init`. Valid ids belong to one of `server_count` nodes.
  void install(unsigned server_count) noexcept;

  /// How many messages were dropped.
  [[nodiscard]] std::uint64_t dropped() const noexcept { return dropped_; }

  /// How many ticks an election was held back.
  [[nodiscard]] std::uint64_t held_back() const noexcept { return held_back_; }

 private:
  struct Table {
    raft_io io{};  // First: libraft hands us back its address.
    GuardedIo* self = nullptr;
  };

  static GuardedIo& self_of(raft_io* io) noexcept;
  static int send(raft_io* io, raft_io_send* request, const raft_message* message,
                  raft_io_send_cb sent);
  static int start(raft_io* io, unsigned msecs, raft_io_tick_cb tick, raft_io_recv_cb received);
  static void receive(raft_io* io, raft_message* message);
  static void tick(raft_io* io);
  static void close(raft_io* io, raft_io_close_cb closed);
  [[nodiscard]] bool is_addressed(const raft_message& message) const noexcept;

  Table table_;
  unsigned server_count_ = 0;
  decltype(raft_io::send) send_ = nullptr;
  decltype(raft_io::start) start_ = nullptr;
  decltype(raft_io::close) close_ = nullptr;
  raft_io_close_cb closed_ = nullptr;  ///< Null again once it has been called.
  raft_io_tick_cb tick_ = nullptr;
  raft_io_recv_cb receive_ = nullptr;
  CommitGuard commits_;
  std::uint64_t dropped_ = 0;
  std::uint64_t held_back_ = 0;
};
#elif RAFTPERF_LIBRAFT_VERSION >= 2201
using GuardedIo = CowsqlGuard;
#else
/// The versions in between are untested, and run without a guard.
class GuardedIo {
 public:
  [[nodiscard]] raft_io* get() noexcept { return &io_; }
  void install(unsigned /*server_count*/) noexcept {}
  [[nodiscard]] std::uint64_t dropped() const noexcept { return 0; }

 private:
  raft_io io_{};
};
#endif

/// libraft's TCP transport with TCP_NODELAY on every connection, in both directions.
///
/// libraft 0.15 never sets it: an AppendEntries or its result then waits up to 40 ms
/// for a delayed ACK. The library takes a transport as a table of functions, so this
/// one keeps its own and sits in front of `connect` and `listen`.
///
/// One per loop, on the loop's thread. Must stay where it is and outlive the
/// `raft_io` that uses it; close it after `raft_close` has called back.
class NoDelayTransport {
 public:
  /// Told of each connection, once TCP_NODELAY has been read back from it. `peer` is
  /// the raft id that an accepted connection claims, or that was connected to.
  using Observer = void (*)(void* context, raft_id peer, bool no_delay);

  /// REQUIRES: `raft_uv_tcp_init` succeeds (it only allocates).
  explicit NoDelayTransport(uv_loop_t* loop);
  ~NoDelayTransport();
  NoDelayTransport(const NoDelayTransport&) = delete;
  NoDelayTransport& operator=(const NoDelayTransport&) = delete;

  void observe(Observer observer, void* context) noexcept;

  /// What `raft_uv_init` takes.
  [[nodiscard]] raft_uv_transport* get() noexcept { return &table_.transport; }

 private:
  struct Table {
    raft_uv_transport transport{};  // First: libraft hands us back its address.
    NoDelayTransport* self = nullptr;
  };
  struct Connecting;

  static NoDelayTransport& self_of(raft_uv_transport* transport) noexcept;
  static int listen(raft_uv_transport* transport, raft_uv_accept_cb accept);
  static void accepted(raft_uv_transport* transport, raft_id id, const char* address,
                       uv_stream_t* stream);
  static int connect(raft_uv_transport* transport, raft_uv_connect* request, raft_id id,
                     const char* address, raft_uv_connect_cb connected);
  static void connected(raft_uv_connect* request, uv_stream_t* stream, int status);
  void prepare(uv_stream_t* stream, raft_id peer) noexcept;

  Table table_;
  decltype(raft_uv_transport::listen) tcp_listen_ = nullptr;
  decltype(raft_uv_transport::connect) tcp_connect_ = nullptr;
  raft_uv_accept_cb accept_ = nullptr;
  Observer observer_ = nullptr;
  void* observer_context_ = nullptr;
};

/// Whether TCP_NODELAY is set on a connected handle, read back from the kernel.
[[nodiscard]] bool has_no_delay(uv_stream_t* stream) noexcept;

}  // namespace raftperf::libraft
