// SPDX-License-Identifier: Apache-2.0
//
// A planned handover from the leader to a follower.
#include "fault/effect.h"

namespace raftperf::fault {
namespace {

constexpr std::chrono::seconds kTransferPatience{10};

class LeaderTransfer final : public Effect {
 public:
  using Effect::Effect;

  Result<void> inject() override {
    TRY_ASSIGN(auto probe, cluster::ClusterProbe::create(controls_.status, controls_.status_nodes));
    log(cluster::EventCode::kTransfer);
    // A transfer that fails is a step too: clients may have waited for it. An episode gives it less
    // time, since each new attempt would interrupt the recovery.
    const auto moved = probe.transfer_leader(
        targets_[0], std::chrono::ceil<std::chrono::milliseconds>(
                         fault_.recovers_within ? *fault_.recovers_within / 4 : kTransferPatience));
    injection_.action = "moved";
    injection_.confirmed = moved.ok();
    injection_.evidence =
        moved ? "node" + std::to_string(targets_[0]) + " leads" : controls_.redact(moved.error());
    if (moved && *moved > 1) {
      injection_.evidence +=
          ", but the handover failed: it took elections over " + std::to_string(*moved) + " terms";
    }
    return {};
  }
};

}  // namespace

extern const Kind kLeaderTransfer{.needs = {.supervisors = false, .leader_transfer = true},
                                  .heals = false,
                                  .make = make_effect<LeaderTransfer>};

}  // namespace raftperf::fault
