// SPDX-License-Identifier: Apache-2.0
#include "measure/data_verdict.h"

#include <fmt/format.h>

#include <algorithm>

#include "measure/failure_check.h"
#include "plan/plan_workload.h"

namespace raftperf::run {
namespace {

/// Counts the replicas, without those that were removed or stopped for good.
std::size_t count_replicas(const SessionContext& context) {
  const judge::Account account = account_of(context);
  const std::size_t unnamed =
      context.members.size() - std::min(context.members.size(), context.first_nodes());
  return unnamed + static_cast<std::size_t>(
                       std::ranges::count_if(account.nodes, &judge::NodeAccount::should_answer));
}

/// Says in the headline that nothing could decide, where that matters: after a fault, and in an
/// experiment, whose summary has no line for the safety of each run.
void report_unchecked(const SessionContext& context, const record::VerificationRecord& counts,
                      record::SafetyRecord& safety, load::Surroundings& surroundings) {
  const ClientPlan& plan = context.plan;
  const bool matters = !plan.faults.schedule.empty() || (plan.is_in_experiment && plan.verify &&
                                                         context.has_cluster && !counts.applied);
  if (!matters || context.load.check != HistoryCheck::kOff || !context.load.workload.mix.empty() ||
      counts.acknowledged == 0 || plan.way_to_check.empty()) {
    return;
  }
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

record::SafetyRecord judge_data(std::vector<record::CheckRecord> checks,
                                const SessionContext& context,
                                const record::VerificationRecord& counts,
                                load::Surroundings& surroundings) {
  // What another program answered says nothing about the system. The run is INVALID for that.
  const bool is_port_taken = !judge::find_port_conflict(context.events.events()).empty();
  if (is_port_taken) {
    checks.resize(1);
  }
  record::SafetyRecord safety = record::judge_safety(
      std::move(checks), {.replicas = count_replicas(context),
                          .has_payload = has_payload(context.load, *context.factory)});
  surroundings.replicas_differ = counts.replicas_differ;
  surroundings.acknowledged_missing = counts.missing.value_or(0);
  const bool has_cause = std::ranges::any_of(surroundings.observed, [](const load::Finding& each) {
    return each.code == "check_timed_out" || each.code == "check_unsupported";
  });
  if (is_port_taken || has_cause || safety.status == SafetyStatus::kViolated) {
    return safety;
  }
  if (std::ranges::any_of(safety.checks, &record::CheckRecord::has_failed)) {
    surroundings.observed.push_back({"check_unfinished", 1});
  } else if (safety.status == SafetyStatus::kUndecided) {
    report_unchecked(context, counts, safety, surroundings);
  } else if (context.plan.is_in_experiment &&
             std::ranges::none_of(safety.checks, [](const record::CheckRecord& check) {
               return check.writes > 0 && !check.is_sample;
             })) {
    surroundings.observed.push_back({"data_sampled", 1});
  }
  return safety;
}

}  // namespace raftperf::run
