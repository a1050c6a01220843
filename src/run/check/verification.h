// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "check/marked_replicas.h"
#include "check/replica_progress.h"
#include "check/write_audit.h"
#include "cluster/monitor.h"
#include "record/safety.h"

namespace raftperf::run {

/// Why `views` do not show the state of all running replicas, and of a majority of the cluster's
/// `members`. Empty if they do. Only replicas that have caught up count towards that majority.
std::string unconfirmed_replicas(const std::vector<cluster::NodeView>& views,
                                 const std::vector<ReplicaState>& states, std::size_t members);

/// How long a verification waits for the replicas.
struct Patience {
  std::chrono::milliseconds standstill{20'000};  ///< The wait for a replica that does not advance.
  bool follows_partition = false;  ///< After a partition, even a leader may be missing for longer.
  std::function<bool(std::size_t)> should_answer = [](std::size_t /*node*/) { return true; };
  /// A node's exit would be known, so one that refuses connections is only silent.
  bool are_supervised = false;
  std::function<bool()> is_interrupted = [] { return false; };
  std::function<void(const std::string&)> announce = [](const std::string&) {};

  /// The longest wait for a replica that advances.
  [[nodiscard]] std::chrono::milliseconds limit() const { return 3 * standstill; }
};

/// Compares what a cluster acknowledged during a run with what it applied, by the
/// operation count and the checksum that its nodes report, or by their lists of writes.
class Verification {
 public:
  /// Notes the cluster's count before the run. `source` and `nodes` say how and where the nodes
  /// report their state. Blocks for a few seconds at most.
  static Verification begin(cluster::StatusSource source, const std::vector<net::Endpoint>& nodes);

  /// Creates a verification for an `audit` of writes that have been made already. Does not block.
  static Verification after_load(cluster::StatusSource source,
                                 const std::vector<net::Endpoint>& nodes);

  /// Call before the run on a cluster that others may use. Returns an Error if the cluster's count
  /// does not stop changing within a few seconds.
  Result<void> expect_rest();

  /// After the run, once nothing is outstanding: waits for the replicas to
  /// converge, then completes `record`, which has the acknowledged and unknown counts. `members` is
  /// the size of the whole cluster. The caller sets `sole_writer` in the result.
  record::SafetyEvidence finish(record::VerificationRecord& record, std::size_t members);

  /// Replaces `finish` where the count does not follow from the writes: only compares the nodes
  /// with each other.
  record::SafetyEvidence compare_replicas(record::VerificationRecord& record, std::size_t members);

  /// Before the first identified write: how many streams the nodes' ledgers have begun. None unless
  /// every node that responds has a ledger.
  std::optional<std::uint64_t> streams_begun();

  /// Replaces `finish` for identified writes: checks each write on each replica. `commit` makes the
  /// leader commit one more write; if it is empty, the status probe does.
  record::SafetyEvidence audit(const SentStream& sent, const std::function<Result<void>()>& commit,
                               record::VerificationRecord& record, std::size_t members);

  /// Call after a membership change, before any of the checks above. `views` and `nodes` include
  /// the nodes that joined.
  void follow(std::vector<cluster::NodeView> views, const std::vector<net::Endpoint>& nodes);

  /// Call before `audit` if the nodes report no status.
  void use_markers(ListedCluster cluster) { markers_.emplace(std::move(cluster)); }

  /// Begins the wait for the replicas, also after some were restarted.
  void set_patience(Patience patience);

  /// Waits until the replicas have caught up, and returns those that stand still instead.
  std::vector<record::StuckReplica> await_replicas();

 private:
  struct FinalState {
    std::vector<cluster::NodeView> views;
    std::vector<ReplicaState> states;
    std::optional<std::uint64_t> applied;  ///< The leader's count.
    bool is_converged = false;             ///< Every running replica has the leader's count.
    bool replicas_differ = false;
    std::uint64_t own_writes = 0;  ///< Writes of this check that the counts include.
  };

  enum class Awaited : std::uint8_t { kLeader, kAllReplicas };
  struct Lists {
    std::vector<ReplicaWrites> replicas;
    std::string problem;      ///< Why a node's list is missing.
    bool has_failed = false;  ///< The node is to blame for that.
  };

  /// A removed node counts as gone.
  std::vector<cluster::NodeView> look();
  /// `complete` is the count at which every write that was sent has been applied.
  FinalState await_convergence(std::uint64_t complete, Awaited awaited = Awaited::kAllReplicas);
  /// How long all counts must stay unchanged before a wait ends.
  [[nodiscard]] std::chrono::milliseconds rest_wait(const FinalState& state) const;
  [[nodiscard]] std::vector<record::StuckReplica> stuck_in(const FinalState& state) const;
  /// Whether a replica that should answer may still catch up.
  [[nodiscard]] bool awaits_replica(const FinalState& state) const;
  /// Waits for the replicas to converge. A new leader whose count is below `acknowledged` must
  /// commit a write first.
  Result<FinalState> final_state(std::uint64_t acknowledged, std::uint64_t complete);
  /// Notes in `record` which replicas differ or lag, and adds that to its detail.
  /// REQUIRES: `state.applied`.
  record::SafetyEvidence judge_replicas(const FinalState& state, record::VerificationRecord& record,
                                        std::size_t members) const;
  Lists read_lists(const FinalState& state, const SentStream& sent);
  record::SafetyEvidence judge_lists(const FinalState& state, const Lists& lists,
                                     const SentStream& sent, record::VerificationRecord& record,
                                     std::size_t members) const;
  /// None if the replicas were still changing.
  std::optional<record::SafetyEvidence> audit_state(const FinalState& state, SentStream sent,
                                                    bool has_written,
                                                    record::VerificationRecord& record,
                                                    std::size_t members);
  /// After the lists have passed: compares the leader's contents with what was sent. Returns
  /// whether they are known to be the same.
  bool judge_contents(const FinalState& state, const Lists& lists, const SentStream& sent,
                      record::VerificationRecord& record);
  /// Whether no node of `state` that was caught up has applied a write since.
  bool is_at_rest(const FinalState& state);

  cluster::StatusSource source_;
  std::vector<cluster::NodeView> followed_;  ///< Empty until the membership changes.
  std::optional<cluster::ClusterProbe> probe_;
  std::optional<MarkedReplicas> markers_;  ///< Replaces `probe_` if set.
  std::optional<std::uint64_t> applied_before_;
  cluster::LeaderView leader_before_;
  std::vector<cluster::NodeView> views_before_;
  std::uint64_t probe_writes_ = 0;  ///< The writes that `audit` has committed.
  std::string problem_;
  Patience patience_;
  ReplicaProgress progress_{patience_.standstill};
  std::chrono::milliseconds ask_timeout_{1000};  ///< It grows while a node is silent.
};

}  // namespace raftperf::run
