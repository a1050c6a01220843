// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/result.h"
#include "drivers/status_probe.h"
#include "net/socket.h"

namespace raftperf::cluster {

/// Who leads, as seen from outside.
struct LeaderView {
  int leader = -1;         ///< A node's index; -1 if nobody is known to lead.
  std::uint64_t term = 0;  ///< Its term, or the highest seen if nobody leads.

  friend bool operator==(const LeaderView&, const LeaderView&) = default;
};

/// What is known of one node.
struct NodeView {
  enum class Contact : std::uint8_t {
    kUnknown,  ///< Not asked yet.
    kAnswers,
    kSilent,  ///< No answer in time: frozen, overloaded or cut off.
    kGone,    ///< Nobody serves at its address.
  };
  /// By the cluster's own list, where that is followed.
  enum class Membership : std::uint8_t { kVoter, kLearner, kRemoved };

  Contact contact = Contact::kUnknown;
  std::optional<NodeStatus> last;                 ///< Its latest answer, however old.
  std::chrono::steady_clock::time_point asked{};  ///< When `last` was requested.
  Membership membership = Membership::kVoter;
  std::chrono::steady_clock::time_point answered{};  ///< When `last` arrived.
  std::optional<std::uint64_t> listed_id{};          ///< Its id in the last list that had it.
  Votes votes = kBothVotes;                          ///< Of a voter.

  [[nodiscard]] bool is_voter() const noexcept { return membership == Membership::kVoter; }
  [[nodiscard]] bool is_removed() const noexcept { return membership == Membership::kRemoved; }
};

/// Only these count for a majority.
std::size_t count_voters(std::span<const NodeView> nodes);

/// How many more than a majority of the voters `count`; negative if fewer. During a joint change,
/// it is the lower figure of the two sets.
std::ptrdiff_t beyond_majority(std::span<const NodeView> nodes,
                               const std::function<bool(std::size_t)>& counts);

/// Who leads a cluster of these nodes.
///
/// Several may claim to: the highest term is right. A leader that has fallen silent
/// still counts, as it does for a client, until more than half of the nodes are in a
/// later term; one that is gone does not. Where no leader answers, the one that the
/// others name counts.
LeaderView decide_leader(std::span<const NodeView> nodes);

/// Whether the nodes serve clients as far as they tell: one leads, or all accept connections
/// and none tells its state.
bool is_in_service(std::span<const NodeView> nodes);

/// Whether a leader responds, and enough of the other nodes for it to commit.
bool can_serve(std::span<const NodeView> views);

/// The leader that a node names, by its own index in its cluster, if all nodes answer and none
/// is that one: the list of nodes is not the whole cluster.
std::optional<int> leader_outside(std::span<const NodeView> nodes);

/// Asks all nodes of a cluster, wherever they run, one after the other: for `status`,
/// `transfer-leader` and the wait for readiness. One thread; blocks.
class ClusterProbe {
 public:
  using Timeout = std::chrono::milliseconds;

  /// Of the nodes' status endpoints. An unknown protocol is an Error. Does not connect.
  static Result<ClusterProbe> create(const StatusSource& source,
                                     const std::vector<net::Endpoint>& nodes);

  /// One view per node; `timeout` is for each.
  std::vector<NodeView> look(Timeout timeout);

  /// Why the last look at a node found no answer.
  [[nodiscard]] const std::string& problem(int node) const;

  /// Commits one small write through the leader, with `timeout` for each request.
  Result<void> write(Timeout timeout);

  /// See `StatusProbe::applied_writes`.
  Result<wire::AppliedWrites> applied_writes(std::size_t node, std::uint64_t stream,
                                             Timeout timeout) {
    return probes_.at(node)->applied_writes(stream, timeout);
  }

  /// Moves the leader to `node`, and returns once it leads. Done at once if it does. Returns the
  /// number of terms that this took, which is 1 for a clean handover and 0 if it is not known.
  Result<std::uint64_t> transfer_leader(int node, Timeout timeout);

 private:
  explicit ClusterProbe(Probes probes) : probes_(std::move(probes)), problems_(probes_.size()) {}

  Probes probes_;
  std::vector<std::string> problems_;
};

/// Asks a node for its state. An error that takes the whole time-out is silence, else a refusal;
/// `problem` is what it says, or "".
NodeView ask(StatusProbe& probe, StatusProbe::Timeout timeout, std::string& problem);

}  // namespace raftperf::cluster
