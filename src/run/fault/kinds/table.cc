// SPDX-License-Identifier: Apache-2.0
#include <array>

#include "fault/kind.h"

namespace raftperf::fault {

extern const Kind kPause, kKill, kPowerLoss;                                      // halt.cc
extern const Kind kKillBeforeSync, kKillAfterSync, kPowerLossAtSync, kTornWrite;  // kill_at_sync.cc
extern const Kind kDiskFull, kFailingSync, kOneFailedSync, kLostSync;             // failing_disk.cc
extern const Kind kPacketDrop;                                                    // packet_drop.cc
extern const Kind kCut, kChained, kQuorumLoss, kConstrainedElection;              // partition.cc
extern const Kind kSlowLink, kSlowDisk;                                           // delay.cc
extern const Kind kSlowApply;                                                     // slow_apply.cc
extern const Kind kLeaderTransfer;  // leader_transfer.cc
extern const Kind kRollingRestart;  // rolling_restart.cc
extern const Kind kReplacement, kNewMember, kRemoval, kNewVoters, kRestoration;  // membership.cc
extern const Kind kUserProgram;                                                  // user_program.cc

namespace {

constexpr Rounds kGeneral = Rounds::kGeneral;
constexpr Rounds kStorage = Rounds::kStorage;
constexpr Rounds kMembers = Rounds::kMembers;
constexpr Part kCondition = Part::kCondition;
constexpr Part kEvent = Part::kEvent;
// Rolling restarts take longer than a round.
constexpr std::array kNames{
    Name{"kill-leader", &kKill, Target::kLeader, "", kGeneral, kEvent},
    Name{"kill-follower", &kKill, Target::kFollower, "", kGeneral, kEvent},
    Name{"kill-node", &kKill, Target::kNode, "1", kGeneral, kEvent, "{node}"},
    Name{"stop-leader", &kPause, Target::kLeader, "", kGeneral, kEvent},
    Name{"stop-follower", &kPause, Target::kFollower, "", kGeneral, kCondition},
    Name{"stop-node", &kPause, Target::kNode, "1", kGeneral, kCondition, "{node}"},
    Name{"restart-all", &kKill, Target::kAll, "", kGeneral, kEvent},
    Name{"power-loss", &kPowerLoss, Target::kAll, "", kStorage, kEvent},
    Name{"power-loss-leader", &kPowerLoss, Target::kLeader, "", kStorage, kEvent},
    Name{"power-loss-follower", &kPowerLoss, Target::kFollower, "", kStorage, kEvent},
    Name{"power-loss-node", &kPowerLoss, Target::kNode, "1", kStorage, kEvent, "{node}"},
    Name{"power-loss-at-sync", &kPowerLossAtSync, Target::kAll, "", kStorage},
    Name{"power-loss-torn", &kTornWrite, Target::kAll, "", kStorage},
    Name{"power-loss-torn-leader", &kTornWrite, Target::kLeader, "", kStorage},
    Name{"power-loss-torn-follower", &kTornWrite, Target::kFollower, "", kStorage},
    Name{"power-loss-torn-node", &kTornWrite, Target::kNode, "1", kStorage, Part::kNone, "{node}"},
    Name{"fail-sync-power-loss", &kLostSync, Target::kAll, "", kStorage},
    Name{"fail-sync-leader", &kFailingSync, Target::kLeader, "", kStorage, kCondition},
    Name{"fail-sync-follower", &kFailingSync, Target::kFollower, "", kStorage, kCondition},
    Name{"fail-sync-node", &kFailingSync, Target::kNode, "1", kStorage, kCondition, "{node}"},
    Name{"fail-one-sync-leader", &kOneFailedSync, Target::kLeader, "", kStorage, kEvent},
    Name{"fail-one-sync-follower", &kOneFailedSync, Target::kFollower, "", kStorage, kEvent},
    Name{"fail-one-sync-node", &kOneFailedSync, Target::kNode, "1", kStorage, kEvent, "{node}"},
    Name{"disk-full-leader", &kDiskFull, Target::kLeader, "", kStorage, kCondition},
    Name{"disk-full-follower", &kDiskFull, Target::kFollower, "", kStorage, kCondition},
    Name{"disk-full-node", &kDiskFull, Target::kNode, "1", kStorage, kCondition, "{node}"},
    Name{"kill-before-sync-leader", &kKillBeforeSync, Target::kLeader, "", kStorage},
    Name{"kill-before-sync-follower", &kKillBeforeSync, Target::kFollower, "", kStorage},
    Name{"kill-before-sync-node", &kKillBeforeSync, Target::kNode, "1", kStorage, Part::kNone,
         "{node}"},
    Name{"kill-before-sync-all", &kKillBeforeSync, Target::kAll, "", kStorage},
    Name{"kill-after-sync-leader", &kKillAfterSync, Target::kLeader, "", kStorage},
    Name{"kill-after-sync-follower", &kKillAfterSync, Target::kFollower, "", kStorage},
    Name{"kill-after-sync-node", &kKillAfterSync, Target::kNode, "1", kStorage, Part::kNone,
         "{node}"},
    Name{"kill-after-sync-all", &kKillAfterSync, Target::kAll, "", kStorage},
    Name{"restart-leader", &kRollingRestart, Target::kLeader, "./new-server", kGeneral, kEvent},
    Name{"rolling-restart", &kRollingRestart, Target::kEach, "./new-server"},
    Name{"transfer-leader", &kLeaderTransfer, Target::kFollower, "", kGeneral, kEvent},
    Name{"isolate-leader", &kPacketDrop, Target::kLeader, "", kGeneral, kCondition},
    Name{"isolate-follower", &kPacketDrop, Target::kFollower, "", kGeneral, kCondition},
    Name{"cut-link", &kPacketDrop, Target::kLink, "", kGeneral, kCondition},
    Name{"cut", &kCut, Target::kCluster, "leader-follower1+0-to-2", kGeneral, kCondition,
         "{node}-all"},
    Name{"chained", &kChained, Target::kCluster, "", kGeneral},
    Name{"quorum-loss", &kQuorumLoss, Target::kCluster, "", kGeneral},
    Name{"constrained-election", &kConstrainedElection, Target::kCluster},
    Name{"loss-leader", &kPacketDrop, Target::kLeader, "10%", kGeneral, kCondition, "{loss}"},
    Name{"loss-follower", &kPacketDrop, Target::kFollower, "10%", kGeneral, kCondition, "{loss}"},
    Name{"loss-link", &kPacketDrop, Target::kLink, "10%"},
    Name{"slow-leader", &kSlowLink, Target::kLeader, "50ms", kGeneral, kCondition, "{delay}"},
    Name{"slow-follower", &kSlowLink, Target::kFollower, "50ms", kGeneral, kCondition, "{delay}"},
    Name{"slow-link", &kSlowLink, Target::kLink, "50ms"},
    Name{"slow-disk-leader", &kSlowDisk, Target::kLeader, "10ms", kGeneral, kCondition, "{delay}"},
    Name{"slow-disk-follower", &kSlowDisk, Target::kFollower, "10ms", kGeneral, kCondition,
         "{delay}"},
    Name{"slow-disk-all", &kSlowDisk, Target::kAll, "10ms"},
    Name{"slow-apply-leader", &kSlowApply, Target::kLeader, "2ms"},
    Name{"slow-apply-follower", &kSlowApply, Target::kFollower, "2ms"},
    Name{"replace-follower", &kReplacement, Target::kFollower, "", kMembers, kEvent},
    Name{"replace-leader", &kReplacement, Target::kLeader, "transfer", kMembers, kEvent},
    Name{"remove-follower", &kRemoval, Target::kFollower, "", kMembers, kEvent},
    Name{"remove-leader", &kRemoval, Target::kLeader, "", kMembers, kEvent},
    Name{"voters", &kNewVoters, Target::kCluster, "0+2", kMembers, kEvent, "{voters}"},
    Name{"restore-members", &kRestoration, Target::kCluster, "", kMembers},
    Name{"add-learner", &kNewMember, Target::kCluster},
    Name{"exec", &kUserProgram, Target::kCluster, "./event.sh"},
};

}  // namespace

std::span<const Name> names() { return kNames; }

}  // namespace raftperf::fault
