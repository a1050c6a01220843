// SPDX-License-Identifier: Apache-2.0
#include <array>

#include "fault/kind.h"

namespace raftperf::fault {

extern const Kind kPause, kKill, kPowerLoss;                          // halt.cc
extern const Kind kPacketDrop;                                        // packet_drop.cc
extern const Kind kCut, kChained, kQuorumLoss, kConstrainedElection;  // partition.cc
extern const Kind kSlowLink, kSlowDisk;                               // delay.cc
extern const Kind kLeaderTransfer;                                    // leader_transfer.cc
extern const Kind kRollingRestart;                                    // rolling_restart.cc
extern const Kind kReplacement, kNewMember;                           // membership.cc
extern const Kind kUserProgram;                                       // user_program.cc

std::span<const Name> names() {
  static constexpr std::array kNames{
      Name{"kill-leader", &kKill, Target::kLeader},
      Name{"stop-leader", &kPause, Target::kLeader},
      Name{"kill-follower", &kKill, Target::kFollower},
      Name{"stop-follower", &kPause, Target::kFollower},
      Name{"kill-node", &kKill, Target::kNode, "1"},
      Name{"stop-node", &kPause, Target::kNode, "1"},
      Name{"isolate-leader", &kPacketDrop, Target::kLeader},
      Name{"isolate-follower", &kPacketDrop, Target::kFollower},
      Name{"cut-link", &kPacketDrop, Target::kLink},
      Name{"cut", &kCut, Target::kCluster, "leader-follower1+0-to-2"},
      Name{"chained", &kChained, Target::kCluster},
      Name{"quorum-loss", &kQuorumLoss, Target::kCluster},
      Name{"constrained-election", &kConstrainedElection, Target::kCluster},
      Name{"loss-leader", &kPacketDrop, Target::kLeader, "10%"},
      Name{"loss-follower", &kPacketDrop, Target::kFollower, "10%"},
      Name{"loss-link", &kPacketDrop, Target::kLink, "10%"},
      Name{"slow-leader", &kSlowLink, Target::kLeader, "50ms"},
      Name{"slow-follower", &kSlowLink, Target::kFollower, "50ms"},
      Name{"slow-link", &kSlowLink, Target::kLink, "50ms"},
      Name{"slow-disk-leader", &kSlowDisk, Target::kLeader, "10ms"},
      Name{"slow-disk-follower", &kSlowDisk, Target::kFollower, "10ms"},
      Name{"slow-disk-all", &kSlowDisk, Target::kAll, "10ms"},
      Name{"restart-all", &kKill, Target::kAll},
      Name{"power-loss", &kPowerLoss, Target::kAll},
      Name{"transfer-leader", &kLeaderTransfer, Target::kFollower},
      Name{"restart-leader", &kRollingRestart, Target::kLeader, "./new-server"},
      Name{"rolling-restart", &kRollingRestart, Target::kEach, "./new-server"},
      Name{"replace-follower", &kReplacement, Target::kFollower},
      Name{"replace-leader", &kReplacement, Target::kLeader, "transfer"},
      Name{"add-learner", &kNewMember, Target::kCluster},
      Name{"exec", &kUserProgram, Target::kCluster, "./event.sh"},
  };
  return kNames;
}

}  // namespace raftperf::fault
