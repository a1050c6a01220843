// SPDX-License-Identifier: Apache-2.0
#include <array>

#include "fault/kind.h"

namespace raftperf::fault {

extern const Kind kPause, kKill, kPowerLoss;                          // halt.cc
extern const Kind kKillBeforeSync, kKillAfterSync, kPowerLossAtSync;  // kill_at_sync.cc
extern const Kind kDiskFull, kFailingSync, kLostSync;                 // failing_disk.cc
extern const Kind kPacketDrop;                                        // packet_drop.cc
extern const Kind kCut, kChained, kQuorumLoss, kConstrainedElection;  // partition.cc
extern const Kind kSlowLink, kSlowDisk;                               // delay.cc
extern const Kind kLeaderTransfer;                                    // leader_transfer.cc
extern const Kind kRollingRestart;                                    // rolling_restart.cc
extern const Kind kReplacement, kNewMember;                           // membership.cc
extern const Kind kUserProgram;                                       // user_program.cc

std::span<const Name> names() {
  // A seed's rounds depend on the order of the rows. Changes of the members and rolling restarts
  // take longer than a round.
  static constexpr std::array kNames{
      Name{"kill-leader", &kKill, Target::kLeader, "", Rounds::kGeneral},
      Name{"kill-follower", &kKill, Target::kFollower, "", Rounds::kGeneral},
      Name{"kill-node", &kKill, Target::kNode, "1", Rounds::kGeneral, "{node}"},
      Name{"stop-leader", &kPause, Target::kLeader, "", Rounds::kGeneral},
      Name{"stop-follower", &kPause, Target::kFollower, "", Rounds::kGeneral},
      Name{"stop-node", &kPause, Target::kNode, "1", Rounds::kGeneral, "{node}"},
      Name{"restart-all", &kKill, Target::kAll, "", Rounds::kGeneral},
      Name{"power-loss", &kPowerLoss, Target::kAll, "", Rounds::kStorage},
      Name{"power-loss-leader", &kPowerLoss, Target::kLeader, "", Rounds::kStorage},
      Name{"power-loss-follower", &kPowerLoss, Target::kFollower, "", Rounds::kStorage},
      Name{"power-loss-node", &kPowerLoss, Target::kNode, "1", Rounds::kStorage, "{node}"},
      Name{"power-loss-at-sync", &kPowerLossAtSync, Target::kAll, "", Rounds::kStorage},
      Name{"fail-sync-power-loss", &kLostSync, Target::kAll, "", Rounds::kStorage},
      Name{"fail-sync-leader", &kFailingSync, Target::kLeader, "", Rounds::kStorage},
      Name{"fail-sync-follower", &kFailingSync, Target::kFollower, "", Rounds::kStorage},
      Name{"fail-sync-node", &kFailingSync, Target::kNode, "1", Rounds::kStorage, "{node}"},
      Name{"disk-full-leader", &kDiskFull, Target::kLeader, "", Rounds::kStorage},
      Name{"disk-full-follower", &kDiskFull, Target::kFollower, "", Rounds::kStorage},
      Name{"disk-full-node", &kDiskFull, Target::kNode, "1", Rounds::kStorage, "{node}"},
      Name{"kill-before-sync-leader", &kKillBeforeSync, Target::kLeader, "", Rounds::kStorage},
      Name{"kill-before-sync-follower", &kKillBeforeSync, Target::kFollower, "", Rounds::kStorage},
      Name{"kill-before-sync-node", &kKillBeforeSync, Target::kNode, "1", Rounds::kStorage,
           "{node}"},
      Name{"kill-before-sync-all", &kKillBeforeSync, Target::kAll, "", Rounds::kStorage},
      Name{"kill-after-sync-leader", &kKillAfterSync, Target::kLeader, "", Rounds::kStorage},
      Name{"kill-after-sync-follower", &kKillAfterSync, Target::kFollower, "", Rounds::kStorage},
      Name{"kill-after-sync-node", &kKillAfterSync, Target::kNode, "1", Rounds::kStorage, "{node}"},
      Name{"kill-after-sync-all", &kKillAfterSync, Target::kAll, "", Rounds::kStorage},
      Name{"restart-leader", &kRollingRestart, Target::kLeader, "./new-server", Rounds::kGeneral},
      Name{"rolling-restart", &kRollingRestart, Target::kEach, "./new-server"},
      Name{"transfer-leader", &kLeaderTransfer, Target::kFollower, "", Rounds::kGeneral},
      Name{"isolate-leader", &kPacketDrop, Target::kLeader, "", Rounds::kGeneral},
      Name{"isolate-follower", &kPacketDrop, Target::kFollower, "", Rounds::kGeneral},
      Name{"cut-link", &kPacketDrop, Target::kLink, "", Rounds::kGeneral},
      Name{"cut", &kCut, Target::kCluster, "leader-follower1+0-to-2", Rounds::kGeneral,
           "{node}-all"},
      Name{"chained", &kChained, Target::kCluster, "", Rounds::kGeneral},
      Name{"quorum-loss", &kQuorumLoss, Target::kCluster, "", Rounds::kGeneral},
      Name{"constrained-election", &kConstrainedElection, Target::kCluster},
      Name{"loss-leader", &kPacketDrop, Target::kLeader, "10%", Rounds::kGeneral, "30%"},
      Name{"loss-follower", &kPacketDrop, Target::kFollower, "10%", Rounds::kGeneral, "30%"},
      Name{"loss-link", &kPacketDrop, Target::kLink, "10%"},
      Name{"slow-leader", &kSlowLink, Target::kLeader, "50ms", Rounds::kGeneral, "{delay}"},
      Name{"slow-follower", &kSlowLink, Target::kFollower, "50ms", Rounds::kGeneral, "{delay}"},
      Name{"slow-link", &kSlowLink, Target::kLink, "50ms"},
      Name{"slow-disk-leader", &kSlowDisk, Target::kLeader, "10ms", Rounds::kGeneral, "{delay}"},
      Name{"slow-disk-follower", &kSlowDisk, Target::kFollower, "10ms", Rounds::kGeneral,
           "{delay}"},
      Name{"slow-disk-all", &kSlowDisk, Target::kAll, "10ms"},
      Name{"replace-follower", &kReplacement, Target::kFollower},
      Name{"replace-leader", &kReplacement, Target::kLeader, "transfer"},
      Name{"add-learner", &kNewMember, Target::kCluster},
      Name{"exec", &kUserProgram, Target::kCluster, "./event.sh"},
  };
  return kNames;
}

}  // namespace raftperf::fault
