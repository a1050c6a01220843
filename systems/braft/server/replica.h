// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "systems/braft/server/options.h"
#include "systems/braft/server/upstream.h"
#include "wire/cpp/apply_delay.h"
#include "wire/cpp/members.h"
#include "wire/cpp/state.h"

namespace raftperf::braft_server {

/// What became of a command.
enum class Fate : std::uint8_t {
  kApplied,
  kRefused,    ///< By the state: committed, and nothing changed.
  kNotLeader,  ///< It never got into the log.
  kUnknown,    ///< It is in this node's log, and another leader decides what becomes of it.
};
struct Ending {
  Fate fate = Fate::kUnknown;
  std::int64_t log_index = 0;
  wire::State::Compared compared;  ///< Of a compare-and-set; of a read its value.
  wire::SharedBytes stored{};      ///< Of a get_value.
};
/// Called once, on any thread.
using OnEnd = std::function<void(const Ending&)>;

/// A node of the group: braft's, and the state that it replicates.
class Replica final : private braft::StateMachine {
 public:
  /// `options` must outlive it. The ledger lists numbers by `active_groups`.
  Replica(const Options& options, std::uint32_t group,
          const std::atomic<std::uint32_t>& active_groups, std::atomic<std::int64_t>& under_way);
  ~Replica() override;

  /// Joins the group. The server listens already.
  Result<void> start();
  /// Refuses what comes from now on, waits for what is under way, and leaves.
  void stop();

  /// Replicates a compare-and-set or an append. Any thread.
  void propose(const wire::CompareAndSet& request, OnEnd on_end);
  void propose(std::string_view command, OnEnd on_end);
  /// Reads a number through the log, as braft's example server does, or under the leader's
  /// lease: it has all that was acknowledged before. Else as `propose`.
  void read(std::uint64_t key, OnEnd on_end);
  /// The same for a request of the wire protocol. `on_end` must not block, since it runs between
  /// two entries.
  void propose(const wire::Frame& request, OnEnd on_end);
  /// Whether this node leads, and has applied the entries of earlier terms.
  [[nodiscard]] bool is_leader() const noexcept { return leader_term_ >= 0; }
  /// The index of the node that braft believes to lead; `wire::kNoNode` if none.
  [[nodiscard]] std::int32_t believed_leader();

  [[nodiscard]] wire::ApplyDelay& apply_delay() noexcept { return apply_delay_; }

  /// The index of the node that leads instead of this one; `wire::kNoNode` if none is known.
  [[nodiscard]] std::int32_t other_leader();
  /// Who leads, as `ip:port:index:0`; empty if nobody is known to.
  [[nodiscard]] std::string leader();
  /// False if there is no such node or this one does not lead.
  bool transfer_leader(std::uint32_t node);

  /// braft tells a follower only of committed changes, and not of their joint stage.
  [[nodiscard]] wire::Members members();
  /// `on_end` is called once, on any thread. braft lets a new member catch up before it counts.
  void change_members(const wire::Change& change, std::function<void(const butil::Status&)> on_end);

  struct Status {
    wire::Role role = wire::Role::kUnavailable;
    int leader = -1;  ///< Index of a node.
    std::int64_t term = 0;
    std::int64_t commit_index = 0;
    std::int64_t applied_index = 0;
    std::uint64_t operation_count = 0;
    std::uint64_t checksum = 0;
  };
  [[nodiscard]] Status status();
  /// As `wire::Ledger::page`. Any thread.
  [[nodiscard]] std::vector<std::uint64_t> applied_writes(std::span<const std::byte> request);

 private:
  class Proposal;

  void propose(wire::Kind kind, std::span<const std::byte> body, OnEnd on_end,
               bool ends_inline = false);
  /// braft tells peers at one address apart by an index, which is their generation.
  [[nodiscard]] braft::PeerId peer_of(std::uint64_t member) const;
  /// `wire::kNoNode` if it is at none of the addresses.
  [[nodiscard]] int node_of(const braft::PeerId& peer) const;
  [[nodiscard]] Ending apply(std::span<const std::byte> entry, std::int64_t index);
  [[nodiscard]] Ending read_under_lease(wire::Kind kind, std::span<const std::byte> body);
  /// REQUIRES: `mutex_` is held.
  [[nodiscard]] Ending look_up(wire::Kind kind, std::span<const std::byte> body) const;

  // braft::StateMachine, one call at a time.
  void on_apply(braft::Iterator& iterator) override;
  void on_snapshot_save(braft::SnapshotWriter* writer, braft::Closure* done) override;
  int on_snapshot_load(braft::SnapshotReader* reader) override;
  void on_leader_start(std::int64_t term) override { leader_term_ = term; }
  void on_leader_stop(const butil::Status&) override { leader_term_ = -1; }
  using braft::StateMachine::on_configuration_committed;
  void on_configuration_committed(const braft::Configuration& committed) override;
  void on_error(const braft::Error& error) override;

  const Options& options_;
  const std::uint32_t group_;
  const std::atomic<std::uint32_t>& active_groups_;
  std::vector<butil::EndPoint> addresses_;
  std::unique_ptr<braft::Node> node_;
  std::atomic<std::int64_t> leader_term_{-1};  ///< -1: this node does not lead.
  std::atomic<std::int64_t>& under_way_;       ///< Proposals of all groups without an end.
  std::atomic<bool> started_{false};  ///< Calls come before it: the server listens already.
  std::atomic<bool> stopping_{false};
  std::vector<std::byte> gathered_;   ///< An entry that lies in several blocks.
  std::uint64_t since_snapshot_ = 0;  ///< Entries; belongs to braft's calls.
  wire::ApplyDelay apply_delay_{options_.apply_time};
  std::mutex mutex_;
  /// braft advances its own only after a whole batch.
  std::int64_t applied_index_ = 0;  // GUARDED_BY(mutex_)
  wire::State state_;               // GUARDED_BY(mutex_)
  wire::Members members_;           // GUARDED_BY(mutex_)
};

}  // namespace raftperf::braft_server
