// SPDX-License-Identifier: Apache-2.0
#include "measure/hooks/membership_hook.h"

#include <algorithm>
#include <optional>

#include "cluster/member_lists.h"
#include "cluster/member_watch.h"
#include "drivers/protocol.h"
#include "fault/kind.h"

namespace raftperf::run {
namespace {

constexpr std::uint32_t kSpareNodes = 3;  // Further ones are monitored and verified, not loaded.
// With faults, it bounds the error of the times of a replacement.
constexpr std::chrono::milliseconds kListEveryWithFaults{50};
constexpr std::chrono::milliseconds kListEvery{500};

bool changes_members(const Plan& plan) {
  return fault::needs(plan.faults.schedule, &fault::Needs::membership);
}

class MembershipHook final : public SessionHook {
 public:
  explicit MembershipHook(SessionState& state) : state_(state) {}

  Result<void> before_load() override {
    if (!state_.monitor) {
      return {};
    }
    state_.load.spare_nodes = kSpareNodes;
    watch_.emplace(
        state_.plan.status_protocol, state_.running.spares, *state_.monitor, state_.events,
        state_.plan.faults.schedule.empty() ? kListEvery : kListEveryWithFaults,
        [this](const cluster::Endpoints& serving) { state_.load_signals->tell_members(serving); });
    return {};
  }

  void after_load(const RunResult& /*result*/, load::Surroundings& /*surroundings*/) override {
    if (!watch_) {
      return;
    }
    if (changes_members(state_.plan) && !state_.signals.stopping() &&
        std::ranges::count(state_.events.events(), cluster::EventCode::kMembersDiffer,
                           &cluster::Event::code) == 0) {
      (void)cluster::compare_member_lists(state_.plan.status_protocol, *state_.monitor,
                                          state_.events);
    }
    watch_.reset();
    state_.load_signals->tell_members({});
    cluster::Endpoints& nodes = state_.load.driver.nodes;
    const cluster::Endpoints all = state_.monitor->addresses();
    for (std::size_t node = nodes.size(); node < all.size(); ++node) {
      nodes.push_back(all[node]);
      state_.record.cluster.joined.push_back(net::to_string(all[node]));
    }
  }

 private:
  SessionState& state_;
  std::optional<cluster::MemberWatch> watch_;
};

}  // namespace

std::unique_ptr<SessionHook> make_membership_hook(SessionState& state) {
  const Plan& plan = state.plan;
  // Nobody else changes a cluster that exists for this run only.
  const bool can_change = !plan.starts_nodes || !plan.faults.schedule.empty();
  const auto control = drivers::protocol_named(plan.status_protocol.protocol).member_control;
  const bool is_followed =
      control == drivers::MemberControl::kAnywhere ? can_change : changes_members(plan);
  return is_followed && !plan.status_protocol.via_proxy ? std::make_unique<MembershipHook>(state)
                                                        : nullptr;
}

}  // namespace raftperf::run
