// SPDX-License-Identifier: Apache-2.0
#include "measure/write_check.h"

#include <fmt/format.h>

#include <algorithm>

#include "fault/failures.h"
#include "fault/kind.h"

namespace raftperf::run {

/// Whether the cluster may still be applying the writes of this command's previous run.
bool WriteCheck::follows_own_load() const {
  return state_.plan.idle_p50 ? state_.plan.idle_p50->count() != 0 : state_.plan.reuses_nodes;
}

/// Whether another client's writes would be counted as this run's.
bool WriteCheck::needs_sole_use() const {
  return !state_.plan.starts_nodes && !footprint_.has_prefix() && why_not_verified().empty();
}

std::string_view WriteCheck::why_not_verified() const {
  return state_.client_lost               ? "skipped: a client process failed"
         : !state_.plan.verify            ? "switched off"
         : !state_.has_cluster            ? "there is no cluster"
         : footprint_.counts_other_keys() ? "the profile's keys do not start with raftperf/"
                                          : "";
}

Verification WriteCheck::begin_verification() const {
  return Verification::begin(
      footprint_.status_protocol(),
      cluster::status_endpoints(state_.load.driver.nodes, state_.plan.status_port_offset));
}

Result<void> WriteCheck::admit() const {
  return needs_sole_use() && !follows_own_load() ? begin_verification().expect_rest()
                                                 : Result<void>();
}

void WriteCheck::rehearse() const {
  if (why_not_verified().empty()) {
    (void)begin_verification();
  }
}

Result<void> WriteCheck::begin() {
  if (why_not_verified().empty()) {
    verification_ = begin_verification();
    if (needs_sole_use() && follows_own_load() && !state_.plan.reuses_nodes) {
      TRY(verification_->expect_rest());
    }
  }
  return {};
}

std::size_t WriteCheck::follow_members() {
  const std::size_t unnamed =
      state_.members.size() - std::min(state_.members.size(), state_.first_nodes());
  const auto views = state_.monitor ? state_.monitor->nodes() : std::vector<cluster::NodeView>();
  if (state_.record.cluster.joined.empty() && cluster::count_voters(views) == views.size()) {
    return unnamed + state_.first_nodes();
  }
  verification_->follow(views, state_.monitor->addresses());
  return unnamed + views.size() -
         static_cast<std::size_t>(std::ranges::count_if(views, &cluster::NodeView::is_removed));
}

void WriteCheck::finish(const load::Summary& summary, load::Surroundings& surroundings) {
  state_.record.verification.acknowledged = summary.acknowledged;
  state_.record.verification.unknown = summary.unknown;
  const bool reads_back = verification_ && state_.check_stored;
  if (verification_ && !state_.client_lost) {
    if (fault::needs(state_.plan.faults.schedule, &fault::Needs::packet_filter)) {
      verification_->allow_for_partition();
    }
    const std::size_t members = follow_members();
    evidence_ = reads_back ? verification_->compare_replicas(state_.record.verification, members)
                           : verification_->finish(state_.record.verification, members);
  } else {
    state_.record.verification.status = VerificationStatus::kNotDone;
    state_.record.verification.detail = why_not_verified();
  }
  if (state_.monitor) {
    const std::vector<cluster::NodeView> views = state_.monitor->nodes();
    if (const auto lost = fault::find_lost_node(
            fault::node_lives(state_.events.events(), views.size(), views), views)) {
      evidence_.unconfirmed = fmt::format("node{} went down unplanned and was not checked", *lost);
    }
  }
  // A write of earlier load that timed out can be applied at any later time.
  evidence_.sole_writer =
      (state_.is_fresh_cluster() || state_.nodes_are_new || footprint_.has_prefix()) &&
      !state_.wrote_before && !state_.record.auto_warmup && !state_.record.cluster.idle_p50_ns;
  if (reads_back) {
    state_.check_stored(evidence_);
  } else {
    state_.record.safety = record::judge_safety(state_.record.verification, evidence_);
  }
  // By default the count is taken where it can be; only an explicit request makes it a check.
  const bool was_requested = std::ranges::any_of(state_.plan.options, [](const auto& option) {
    return option.name == "verify" && option.source != "default" && option.source != "system";
  });
  if (state_.plan.verify && was_requested &&
      state_.record.verification.status == VerificationStatus::kNotDone) {
    surroundings.observed.push_back({"check_unfinished", 1});
  }
  surroundings.replicas_differ = evidence_.replicas_differ;
  surroundings.acknowledged_missing = state_.record.verification.missing.value_or(0);
}

}  // namespace raftperf::run
