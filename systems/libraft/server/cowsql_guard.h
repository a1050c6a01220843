// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "systems/libraft/server/raft_c.h"

#if RAFTPERF_LIBRAFT_VERSION >= 2201
namespace raftperf::libraft {

/// GuardedIo for cowsql/raft 0.22.1, which has three faults of its own:
///
/// 1. A follower that receives a snapshot while it writes one dereferences a null pointer. The
///    message is delayed until the first tick after that write.
/// 2. A leader sends its only TimeoutNow at the successor's first acknowledgement, and a successor
///    that is still writing ignores it. It is held back until the last entry is acknowledged.
/// 3. A leader takes a follower for unreachable if it was silent since the last tick, even if it
///    was sent nothing. The next write then waits for a heartbeat. So every tick sends one.
class CowsqlGuard : private raft_io {
 public:
  CowsqlGuard() : raft_io{} {}
  ~CowsqlGuard() { discard_snapshot(); }
  CowsqlGuard(const CowsqlGuard&) = delete;
  CowsqlGuard& operator=(const CowsqlGuard&) = delete;

  [[nodiscard]] raft_io* get() noexcept { return this; }
  [[nodiscard]] std::uint64_t dropped() const noexcept { return 0; }

  void install(unsigned /*server_count*/) noexcept {
    start_ = start;
    start = [](raft_io* io, unsigned interval_ms, raft_io_tick_cb tick, raft_io_recv_cb receive) {
      auto& self = *static_cast<CowsqlGuard*>(io);
      self.tick_ = tick;
      self.receive_ = receive;
      return self.start_(io, interval_ms, &on_tick, &on_receive);
    };
  }

 private:
  static void on_receive(raft_io* io, raft_message* message) {
    auto& self = *static_cast<CowsqlGuard*>(io);
    auto& node = *static_cast<raft*>(io->data);
    if (message->type == RAFT_INSTALL_SNAPSHOT && node.legacy.snapshot_taking) {
      self.discard_snapshot();
      self.snapshot_ = *message;
      self.sender_ = message->server_address;  // The connection may close meanwhile.
      self.snapshot_->server_address = self.sender_.c_str();
      return;
    }
    const bool too_early = message->type == RAFT_APPEND_ENTRIES_RESULT &&
                           node.state == RAFT_LEADER && !node.leader_state.transferring &&
                           node.leader_state.transferee == message->server_id &&
                           message->append_entries_result.last_log_index < raft_last_index(&node);
    if (too_early) {
      node.leader_state.transferring = true;  // To the library: TimeoutNow has been sent.
    }
    self.receive_(io, message);
    if (too_early && node.state == RAFT_LEADER) {
      node.leader_state.transferring = false;
    }
  }

  static void on_tick(raft_io* io) {
    auto& self = *static_cast<CowsqlGuard*>(io);
    auto& node = *static_cast<raft*>(io->data);
    if (self.snapshot_ && !node.legacy.snapshot_taking) {
      self.receive_(io, &*self.snapshot_);
      self.snapshot_.reset();
    }
    const unsigned interval_ms = std::exchange(node.heartbeat_timeout, 0);
    self.tick_(io);
    node.heartbeat_timeout = interval_ms;
  }

  void discard_snapshot() noexcept {
    if (snapshot_) {
      raft_configuration_close(&snapshot_->install_snapshot.conf);
      raft_free(snapshot_->install_snapshot.data.base);
      snapshot_.reset();
    }
  }

  decltype(raft_io::start) start_ = nullptr;
  raft_io_tick_cb tick_ = nullptr;
  raft_io_recv_cb receive_ = nullptr;
  std::optional<raft_message> snapshot_;
  std::string sender_;
};

}  // namespace raftperf::libraft
#endif
