// SPDX-License-Identifier: Apache-2.0
//
// When a system has failed. The rows apply in this order.
#include "judge/rules.h"

#include <fmt/format.h>

#include <array>

namespace raftperf::judge {
namespace {

constexpr Rank kCause = Rank::kCause;
constexpr Rank kSymptom = Rank::kSymptom;

constexpr std::array kRules{
    // A node exited before its cluster was ready, or the cluster never became ready. The caller
    // knows that the configuration is not at fault.
    Rule{"node_exited", kCause, exits_at_start},
    Rule{"start_failed", kCause, hangs_at_start},
    // A node exited by itself. That is excused if its disk had given it an error, unless a signal
    // shows a crash. On a full disk that shows no trace of the node, it is undecided.
    Rule{"node_exited", kCause, exits_while_running},
    Rule{"restart_failed", kCause, exits_at_restart},
    // Excused: a node that was started on a torn write exited in order. That is a failure if such
    // refusals leave no majority.
    Rule{"damage_refused", kCause, refuses_torn_write},
    Rule{"restart_failed", kCause, majority_refuses_torn_write},
    // After SIGTERM, in a rolling restart or at the final stop, a node crashed.
    Rule{"node_exited", kCause, crashes_after_sigterm},
    // In a rolling restart, a node had to be killed.
    Rule{"stop_failed", kCause, outlasts_sigterm},
    // A restarted node did not answer in time, or in a rolling restart did not catch up.
    Rule{"restart_failed", kCause, hangs_at_restart},
    Rule{"restart_failed", kCause, does_not_rejoin},
    // A membership change began, and was not completed although the schedule allowed it.
    Rule{"join_failed", kCause, does_not_join},
    // A membership change was acknowledged, but the leader's membership does not show it.
    Rule{"change_ignored", kCause, ignores_change},
    // A member had applied as much as its leader, and kept another member list.
    Rule{"members_differ", kCause, differs_on_members},
    // A fault could not be undone. That is no failure of the system, but it explains what follows.
    Rule{"heal_failed", kCause, is_not_healed},
    // A node took a second sync for proof that the data of a failed one were stored.
    Rule{"sync_retried", kCause, retries_sync},
    // A node ran on with a failing disk, nothing else was wrong, and the cluster gave no service.
    Rule{"stayed_down", kCause, is_held_down},
    // The cluster had no leader or no service long after its faults, although it should serve.
    Rule{"not_recovered", kCause, does_not_recover},
    // Undecided: a node that should be up is down, so nobody could check it.
    Rule{"node_exited", kCause, is_down_unchecked},

    // An episode had ended and all nodes were up, but no write was acknowledged within its limit.
    Rule{"stalled", kSymptom, stalls_after_episode},
    // A majority of the nodes was up, but some Raft groups had no leader.
    Rule{"groups_leaderless", kSymptom, leaves_groups_leaderless},
    // A node that should be up did not answer, or did not advance, without load or fault.
    Rule{"replica_stuck", kSymptom, stays_silent},
    Rule{"replica_stuck", kSymptom, stands_still},
    // Without a fault, more requests got an error than an overload explains.
    Rule{"refused_requests", kSymptom, refuses_requests},
    // Without a fault, every client waited in vain.
    Rule{"stopped_serving", kSymptom, ignores_requests},
    // The cluster accepted no write once the load and the faults were over.
    Rule{"not_recovered", kSymptom, takes_no_write_after_faults},
    Rule{"stopped_serving", kSymptom, takes_no_write_after_load},
    // Nodes that had served could not be prepared for the load.
    Rule{"stopped_serving", kSymptom, stops_before_load},
};

}  // namespace

std::span<const Rule> rules() { return kRules; }

std::string time_clause(double at_s) {
  return at_s < 0 ? "before the measurement" : fmt::format("at {:.1f} s", at_s);
}

}  // namespace raftperf::judge
