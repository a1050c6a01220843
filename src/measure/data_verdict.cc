// SPDX-License-Identifier: Apache-2.0
#include "measure/data_verdict.h"

#include <fmt/format.h>

#include <algorithm>

#include "measure/inquiry.h"
#include "plan/plan_workload.h"

namespace raftperf::run {
namespace {

/// Without those that were removed, or stopped for good.
std::size_t count_replicas(const SessionState& state) {
  const judge::Account account = account_of(state);
  const std::size_t unnamed =
      state.members.size() - std::min(state.members.size(), state.first_nodes());
  return unnamed + static_cast<std::size_t>(
                       std::ranges::count_if(account.nodes, &judge::NodeAccount::should_answer));
}

/// Says in the headline that nothing could decide, where that matters: after a fault, and in an
/// experiment, whose summary has no line for the safety of each run.
void report_unchecked(SessionState& state, load::Surroundings& surroundings) {
  const Plan& plan = state.plan;
  const record::VerificationRecord& counts = state.record.verification;
  const bool matters = !plan.faults.schedule.empty() || (plan.is_in_experiment && plan.verify &&
                                                         state.has_cluster && !counts.applied);
  if (!matters || state.load.check != HistoryCheck::kOff || !state.load.workload.mix.empty() ||
      counts.acknowledged == 0 || plan.way_to_check.empty()) {
    return;
  }
  record::SafetyRecord& safety = state.record.safety;
  const bool was_individual = std::ranges::any_of(safety.checks, [](const auto& check) {
    return check.name == "writes" || check.name == "chains";
  });
  const std::string cause = was_individual ? "the check of every write did not finish"
                                           : fmt::format("{}, but {}",
                                                         counts.applied ? "the totals cannot decide"
                                                                        : "no totals were compared",
                                                         plan.way_to_check);
  safety.detail = fmt::format("{}; {}", cause, safety.detail);
  surroundings.observed.push_back({"data_unchecked", 1});
}

}  // namespace

void judge_data(std::vector<record::CheckRecord> checks, SessionState& state,
                load::Surroundings& surroundings) {
  // What another program answered says nothing about the system. The run is INVALID for that.
  const bool is_port_taken = !judge::find_port_conflict(state.events.events()).empty();
  if (is_port_taken) {
    checks.resize(1);
  }
  record::SafetyRecord& safety = state.record.safety;
  safety = record::judge_safety(
      std::move(checks),
      {.replicas = count_replicas(state), .has_payload = has_payload(state.load, *state.factory)});
  surroundings.replicas_differ = state.record.verification.replicas_differ;
  surroundings.acknowledged_missing = state.record.verification.missing.value_or(0);
  const bool has_cause = std::ranges::any_of(surroundings.observed, [](const load::Finding& each) {
    return each.code == "check_timed_out" || each.code == "check_unsupported";
  });
  if (is_port_taken || has_cause || safety.status == SafetyStatus::kViolated) {
    return;
  }
  if (std::ranges::any_of(safety.checks, &record::CheckRecord::has_failed)) {
    surroundings.observed.push_back({"check_unfinished", 1});
  } else if (safety.status == SafetyStatus::kUndecided) {
    report_unchecked(state, surroundings);
  } else if (state.plan.is_in_experiment &&
             std::ranges::none_of(safety.checks, [](const record::CheckRecord& check) {
               return check.writes > 0 && !check.is_sample;
             })) {
    surroundings.observed.push_back({"data_sampled", 1});
  }
}

}  // namespace raftperf::run
