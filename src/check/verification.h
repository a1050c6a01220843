// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/monitor.h"
#include "record/safety.h"

namespace raftperf::run {

/// Why `views` do not show that all running replicas, and a majority of the cluster's `members`,
/// applied `applied` writes. Empty if they do.
std::string unconfirmed_replicas(const std::vector<cluster::NodeView>& views, std::uint64_t applied,
                                 std::size_t members);

/// Compares what a cluster acknowledged during a run with what it applied, by the
/// operation count and the checksum that its nodes report.
class Verification {
 public:
  /// Notes the cluster's count before the run. `source` and `nodes` are those by which the
  /// nodes tell their state. Blocks for a few seconds at most.
  static Verification begin(cluster::StatusSource source, const std::vector<net::Endpoint>& nodes);

  /// Before the run on a cluster that others may use: an Error says that its count does not come to
  /// rest within a few seconds.
  Result<void> expect_rest();

  /// After the run, once nothing is outstanding: waits up to a few seconds for the replicas to
  /// converge, then completes `record`, which has the acknowledged and unknown counts. `members` is
  /// the size of the whole cluster. The caller sets `sole_writer` in the result.
  record::SafetyEvidence finish(record::VerificationRecord& record, std::size_t members);

  /// In place of `finish`, where the count does not follow from the writes: only compares the
  /// nodes with each other.
  record::SafetyEvidence compare_replicas(record::VerificationRecord& record, std::size_t members);

  /// Before either, if the members have changed: `views` and `nodes` include those that joined.
  void follow(std::vector<cluster::NodeView> views, const std::vector<net::Endpoint>& nodes);

  /// Lets `finish` wait longer. TCP doubles its delay with each lost retransmission, so a healed
  /// link can stay silent for as long as it was cut, and each direction has its own timer.
  void allow_for_partition();

 private:
  struct FinalState {
    std::vector<cluster::NodeView> views;
    bool replicas_differ = false;
    std::uint64_t own_writes = 0;  ///< Writes of this check that the counts include.
  };

  /// A removed node counts as gone.
  std::vector<cluster::NodeView> look();
  /// `complete` is the count at which every write that was sent has been applied.
  FinalState await_convergence(std::uint64_t complete);
  /// The same, but a new leader whose count is below `acknowledged` must commit a write first.
  Result<FinalState> final_state(std::uint64_t acknowledged, std::uint64_t complete);

  cluster::StatusSource source_;
  std::vector<cluster::NodeView> followed_;  ///< Empty while the members are the first ones.
  std::optional<cluster::ClusterProbe> probe_;
  std::optional<std::uint64_t> applied_before_;
  cluster::LeaderView leader_before_;
  std::vector<cluster::NodeView> views_before_;
  std::string problem_;
  bool follows_partition_ = false;
};

}  // namespace raftperf::run
