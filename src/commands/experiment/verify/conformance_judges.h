// SPDX-License-Identifier: Apache-2.0
//
// What the runs of the conformance checks show. A slow machine can leave a check undecided, but it
// must not make one pass or fail.
#pragma once

#include <span>
#include <string>

#include "experiment/verify/checks.h"

namespace raftperf::verify {

/// Added to the round trip of the leader's links. It is below the usual heartbeat interval of
/// 100 ms, which some libraries take as the time limit of a message.
inline constexpr load::Duration kAddedRoundTrip = std::chrono::milliseconds{80};
/// Added to each sync.
inline constexpr load::Duration kAddedSync = std::chrono::milliseconds{100};
/// A rate too low to build a backlog while the delay of the syncs reaches the nodes.
inline constexpr double kQuietPerS = 1;
/// Entries between two snapshots of every library: etcd's default before 3.6.
inline constexpr std::uint64_t kUniformSnapshotEntries = 100'000;
/// Writes that tell this interval from half and from twice as much.
inline constexpr std::uint64_t kSnapshotCheckWrites = 5 * kUniformSnapshotEntries / 2;

struct Judged {
  Check::Outcome outcome = Check::Outcome::kUndecided;
  std::string measured = "-";
  std::string remark{};
  bool needs_longer_run = false;  ///< It is undecided because too little happened.
};

/// Judges the replicas over all runs of a verification.
Judged judge_replicas(std::span<const Measured> runs);

/// The run killed its leader. `no_history` is why it has no history; empty if it has one.
Judged judge_leader_kill(const Measured& measured, const std::string& no_history);

/// The run sent its leader SIGTERM.
Judged judge_handover(const Measured& measured);

Judged judge_power_loss(const Measured& measured);

/// The run killed and restarted all nodes before their first snapshot.
Judged judge_log(const Measured& measured);

/// A new cluster took `writes`, and the node that logged most snapshots logged `snapshots`.
Judged judge_snapshot_interval(std::uint64_t writes, std::uint64_t snapshots);

/// The run delayed all syncs by `kAddedSync`, raised its rate from `kQuietPerS`, and went on
/// without the delay.
Judged judge_shared_syncs(const Measured& measured);

/// The run began without a delay, and then had `kAddedRoundTrip` until its end.
Judged judge_round_trip(const Measured& measured);

Judged judge_overload(const Measured& measured);

}  // namespace raftperf::verify
