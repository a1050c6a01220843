// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "drivers/status_source.h"
#include "net/socket.h"
#include "wire/cpp/applied_writes.h"
#include "wire/cpp/groups.h"

namespace raftperf::cluster {

/// What a node says of itself, whatever its client protocol.
struct NodeStatus {
  enum class Role : std::uint8_t {
    kFollower,
    kCandidate,
    kLeader,
    kUnavailable,
    kUntold,  ///< It accepts connections and does not tell its state. All else here is unknown.
  };

  int node = -1;
  Role role = Role::kUnavailable;
  int leader = -1;  ///< Whom it believes to lead; -1: nobody.
  std::uint64_t term = 0;
  std::uint64_t commit_index = 0;
  std::uint64_t applied_index = 0;
  std::optional<std::uint64_t> operation_count;  ///< Of clients' writes applied.
  std::optional<std::uint64_t> checksum;         ///< Over those; equal on equal replicas.
  std::optional<std::uint64_t> run_token;        ///< Given to it when it was started.
  std::string version;                           ///< "etcd 3.4.23"; empty: not told.
  std::uint64_t database_bytes = 0;              ///< 0: not told.
  std::uint64_t cluster_id = 0;                  ///< 0: not reported.
  std::uint64_t member_id = 0;                   ///< 0: not reported.
  std::uint64_t revision =
      0;  ///< Of its store, equal at an equal `applied_index`; 0: not reported.
  std::uint64_t leader_id = 0;  ///< The `member_id` of `leader`; 0: not reported.
  bool is_learner = false;
  bool has_ledger = false;     ///< It lists the appends that it applied (wire/SPEC.md section 7).
  bool keeps_ballast = false;  ///< See section 9 there.
  bool has_sums = false;       ///< Its indexes and totals are sums over several groups.
};

/// The sets of voters that a member is in, as bits. Outside a joint change the two are the same.
enum Votes : std::uint8_t { kNoVote = 0, kIncoming = 1, kOutgoing = 2, kBothVotes = 3 };

/// An entry of the cluster's own list.
struct Member {
  std::uint64_t id = 0;
  std::string address;  ///< For clients; empty until it has started.
  bool is_learner = false;
  Votes votes = kBothVotes;  ///< Of one that is no learner.
  int node = -1;             ///< Its index, if the list says so.
};

/// One client address for each voter.
std::vector<std::string> voter_addresses(const std::vector<Member>& members);

/// A node that is to become a member.
struct Joiner {
  int node = 0;
  std::string peer;      ///< The address at which the other members reach it.
  std::uint64_t id = 0;  ///< Never used before. A cluster may choose another.
};

/// A learner that the cluster has accepted.
struct Admitted {
  std::uint64_t id = 0;
  std::string members;  ///< What `{members}` stands for in the description's `[join]`.
};

/// "follower", "candidate", "leader", "unavailable", "untold".
std::string_view to_string(NodeStatus::Role role) noexcept;

/// For a person: "leader, term 3, applied 12".
std::string describe(const NodeStatus& status);

/// The database of a node that refuses all writes once it reaches a quota.
struct Storage {
  std::uint64_t bytes = 0;
  std::uint64_t quota_bytes = 0;
  bool quota_assumed = false;  ///< The node does not report it: this is the system's default.
  bool full = false;           ///< It refuses writes until an operator steps in.
  std::string member{};        ///< "node1 (10.0.0.2:2379)"
};

/// Asks one node for its state, and for the two things that a cluster needs besides:
/// a write, and another leader. Control traffic, never load.
///
/// One thread at a time. Every call connects where it has to, and is over within its
/// time-out; an Error that comes earlier says that nobody serves there.
class StatusProbe {
 public:
  using Timeout = std::chrono::milliseconds;

  StatusProbe() = default;
  StatusProbe(const StatusProbe&) = delete;
  StatusProbe& operator=(const StatusProbe&) = delete;
  virtual ~StatusProbe() = default;

  virtual Result<NodeStatus> status(Timeout timeout) = 0;

  /// One small write, sent to this node alone. Done means committed; an Error leaves
  /// open whether it was.
  virtual Result<void> write(Timeout timeout) = 0;

  /// Asks this node, the leader, to hand over to `node`. Done means that it has begun.
  virtual Result<void> transfer_leader(int node, Timeout timeout) = 0;

  /// The identified writes that this node itself has applied: from its ledger of `stream`, or else
  /// from the keys below the source's prefix. `timeout` is for each request.
  virtual Result<wire::AppliedWrites> applied_writes(std::uint64_t /*stream*/,
                                                     Timeout /*timeout*/) {
    return Error::unsupported("this protocol cannot list writes");
  }

  /// Makes this node take `delay` longer to apply each write; 0 ends that. Returns how many writes
  /// it has delayed since its start. Only with `Protocol::delays_apply`.
  virtual Result<std::uint64_t> delay_apply(std::chrono::nanoseconds /*delay*/,
                                            Timeout /*timeout*/) {
    return Error::unsupported("this protocol cannot delay applying");
  }

  // Many groups (wire/SPEC.md section 12).

  virtual Result<wire::GroupLeaders> groups(Timeout /*timeout*/) { return has_one_group(); }
  /// Done means that it has begun, as for the next.
  virtual Result<void> start_groups(std::uint32_t /*count*/, Timeout /*timeout*/) {
    return has_one_group();
  }
  virtual Result<void> spread_groups(Timeout /*timeout*/) { return has_one_group(); }

  /// Creates what must exist before clients can write below the source's prefix.
  virtual Result<void> prepare_keys(Timeout /*timeout*/) { return {}; }

  /// Deletes the keys below the source's prefix, and what this probe's `prepare_keys` created.
  virtual Result<void> remove_keys(Timeout /*timeout*/) { return {}; }

  /// An Error only if the node responds and refuses this client, for example its password.
  virtual Result<void> check_access(Timeout /*timeout*/) { return {}; }

  /// None for a system without a quota.
  virtual Result<std::optional<Storage>> storage(Timeout /*timeout*/) {
    return std::optional<Storage>();
  }

  /// Empty if this node knows no list that is committed.
  virtual std::vector<Member> members(Timeout /*timeout*/) { return {}; }

  // Only with `Protocol::member_control`. Each is done if it has been done before.

  virtual Result<Admitted> add_learner(const Joiner& /*joiner*/, Timeout /*timeout*/) {
    return unsupported();
  }
  /// Where there are no learners, this also adds the member.
  virtual Result<void> promote(std::uint64_t /*id*/, Timeout /*timeout*/) { return unsupported(); }
  virtual Result<void> remove_member(std::uint64_t /*id*/, Timeout /*timeout*/) {
    return unsupported();
  }
  /// The other members become learners, or are removed where there are none.
  virtual Result<void> set_voters(const std::vector<std::uint64_t>& /*ids*/, Timeout /*timeout*/) {
    return unsupported();
  }
  /// One linearizable read, from this node alone.
  virtual Result<void> read(Timeout /*timeout*/) { return unsupported(); }

 private:
  static Error has_one_group() { return Error::unsupported("this protocol has only one group"); }
  static Error unsupported() {
    return Error::unsupported("this protocol cannot change its members");
  }
};

using Probes = std::vector<std::unique_ptr<StatusProbe>>;
using Endpoints = std::vector<net::Endpoint>;

/// The probes for a protocol, one for each node's status endpoint (SystemDescriptor has both).
/// An unknown protocol is an Error that lists the known. Does not connect.
Result<Probes> make_probes(const StatusSource& source, const Endpoints& endpoints);

/// One probe for each endpoint.
template <typename Probe, typename... Options>
Probes make_each(const Endpoints& endpoints, const Options&... options) {
  Probes probes;
  for (const net::Endpoint& endpoint : endpoints) {
    probes.push_back(std::make_unique<Probe>(endpoint, options...));
  }
  return probes;
}

/// How many values count for the checksum over a key prefix.
inline constexpr std::size_t kValuesCompared = 64;

}  // namespace raftperf::cluster
