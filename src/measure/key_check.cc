// SPDX-License-Identifier: Apache-2.0
#include "measure/key_check.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/numbers.h"
#include "measure/inquiry.h"
#include "measure/node_logs.h"
#include "measure/read_back.h"
#include "measure/replica_access.h"
#include "record/secrets.h"

namespace raftperf::run {
namespace {

using Checks = std::vector<record::CheckRecord>;

constexpr std::uint64_t kSampleWritesMax = 200;
constexpr std::uint64_t kSampleWritesMin = 8;
constexpr std::uint64_t kSampleBytes = 1U << 20U;
/// A smaller value could not be told from one that an earlier run has left under the same key.
constexpr std::uint32_t kSampleValueSizeMin = 32;
/// The lists also have the keys of the load, and are read several times.
constexpr std::uint64_t kListedKeysMax = 100'000;

bool can_list_keys(const SessionState& state, const Footprint& footprint) {
  const bool has_list_path =
      state.load.driver.settings.contains("list_path") && !state.load.driver.key_prefix.empty();
  // A user who may not count the keys may not list them either.
  const bool has_counted = footprint.has_prefix() && state.record.verification.applied;
  return (has_list_path || has_counted) && !state.plan.status_protocol.via_proxy &&
         !has_ledger(state.load.driver.settings) && state.load.workload.keys <= kListedKeysMax;
}

record::CheckRecord check_lists(SessionState& state, const Footprint& footprint,
                                const RunPlan& plan, const ExpectedKeys& expected) {
  cluster::StatusSource source = footprint.status_protocol();
  source.settings["key_per_write"] = "on";
  Verification verification = Verification::after_load(
      source, cluster::status_endpoints(plan.driver.nodes, state.plan.status_port_offset));
  if (source.is_untold()) {
    verification.use_markers(listed_cluster(state, source, plan));
  }
  SentStream sent = expected.sent();
  sent.faults = state.record.faults;
  record::VerificationRecord found{.acknowledged = size_of(acknowledged_writes(sent.run))};
  const record::SafetyEvidence evidence = verification.audit(
      sent, key_committer(state, plan), found, follow_members(state, verification));
  if (!is_impaired(state.record)) {
    note_stuck(evidence.stuck, state);
  }
  record::CheckRecord check = record::check_counts(found, evidence);
  check.name = "keys";
  check.detail = without_known_credentials(state, check.detail);
  record::VerificationRecord& record = state.record.verification;
  if (check.status == SafetyStatus::kViolated) {
    record.status = VerificationStatus::kFailed;
    record.detail = check.detail;
    record.missing = found.missing;
    record.replicas_differ = found.replicas_differ;
    record.differing_nodes = found.differing_nodes;
    record.violations = found.violations;
  } else if (check.status == SafetyStatus::kOk) {
    check.detail =
        fmt::format("all {} keys are on {} node{}", report::count_text(found.acknowledged),
                    check.nodes.size(), check.nodes.size() == 1 ? "" : "s");
  } else {
    check.status = SafetyStatus::kUndecided;
    check.has_failed = !evidence.lacks_addresses;
  }
  return check;
}

/// REQUIRES: the keys from the first number of `plan` on are unused.
Checks check_stored(SessionState& state, const Footprint& footprint, RunPlan plan,
                    const ExpectedKeys& expected) {
  Checks checks;
  std::vector<int> caught_up;
  if (can_list_keys(state, footprint)) {
    const record::CheckRecord& lists =
        checks.emplace_back(check_lists(state, footprint, plan, expected));
    if (lists.status == SafetyStatus::kViolated || lists.has_failed) {
      return checks;
    }
    caught_up = lists.nodes;
  }
  if (can_read_keys(state)) {
    constexpr std::uint64_t kListMarkersMax = 1000;
    plan.numbering.first += kListMarkersMax;
    checks.push_back(read_back(state, plan, expected, caught_up));
  }
  return checks;
}

Checks check_history_keys(SessionState& state, const Footprint& footprint,
                          std::optional<std::uint64_t> overwritten) {
  const load::History& history = *state.load.history;
  RunPlan plan = state.load;
  plan.numbering.first = history.first_key() + history.keys() + 1;  // The final read has used one.
  ExpectedKeys expected = ExpectedKeys::of_history(history, state.window_start.value());
  expected.add_overwritten_key(overwritten);
  return check_stored(state, footprint, plan, expected);
}

Checks check_sample(SessionState& state, const Footprint& footprint) {
  RunPlan plan = state.load;
  plan.workload.key_size = 0;
  plan.workload.value_size = std::max(plan.workload.value_size, kSampleValueSizeMin);
  const std::uint64_t first = load::kNumbersPerWorker;
  const std::uint64_t count =
      std::clamp(kSampleBytes / plan.workload.value_size, kSampleWritesMin, kSampleWritesMax);
  plan.numbering = {.stream = new_stream(), .first = first + count};
  const load::Duration began = state.clock.now() - state.window_start.value();
  const NumberRun keys{first, first + count};
  const auto unknown = write_own_keys(state, plan, keys, plan.numbering.stream);
  if (!unknown) {
    return {{.name = "keys",
             .status = SafetyStatus::kUndecided,
             .detail = "the writes after the load failed: " + record::server_line(unknown.error()),
             .is_sample = true,
             .has_failed = !state.signals.stopping()}};
  }
  ExpectedKeys expected =
      ExpectedKeys::of_writes({.id = plan.numbering.stream,
                               .run = {{.numbers = keys, .marks = {{first, began}}}},
                               .rewritten = *unknown > 0 ? NumberSet{keys} : NumberSet(),
                               .has_other_keys = true});
  expected.add_overwritten_key(overwrite_key(state, plan));
  Checks checks = check_stored(state, footprint, plan, expected);
  for (record::CheckRecord& check : checks) {
    check.is_sample = true;
    if (&check == &checks.front() || check.status != SafetyStatus::kOk) {
      check.detail = "of a sample after the load, " + check.detail;
    }
  }
  return checks;
}

/// A sample cannot show what a fault has lost.
bool needs_sample(const SessionState& state, const Footprint& footprint, const Checks& earlier) {
  const Plan& plan = state.plan;
  const bool is_unasked = state.load.check == HistoryCheck::kOff &&
                          !is_option_given(plan, "check") && plan.faults.schedule.empty();
  // The cluster's first run has compared contents, and the totals cover each later one.
  const bool is_covered = plan.has_served && earlier.front().status == SafetyStatus::kOk;
  const bool is_harmless = (!plan.is_external || !state.load.driver.key_prefix.empty()) &&
                           !footprint.quota_reached() && !state.signals.stopping();
  const bool is_store = !plan.way_to_check.empty() && !has_ledger(state.load.driver.settings) &&
                        state.load.workload.mix.empty();
  const bool is_denied = footprint.has_prefix() && !state.record.verification.applied;
  return is_unasked && !is_covered && is_harmless && is_store && !is_denied &&
         !is_impaired(state.record) &&
         (can_list_keys(state, footprint) || (can_read_keys(state) && can_compare_contents(state)));
}

}  // namespace

Checks check_keys(SessionState& state, const Footprint& footprint, const Checks& earlier,
                  std::optional<std::uint64_t> overwritten) {
  const bool is_decided = std::ranges::any_of(earlier, [](const record::CheckRecord& check) {
    return check.status == SafetyStatus::kViolated || check.has_failed;
  });
  if (is_decided || !why_not_verified(state).empty() ||
      state.load.workload.kind != OperationKind::kSet ||
      state.record.verification.acknowledged == 0) {
    return {};
  }
  return state.load.history ? check_history_keys(state, footprint, overwritten)
         : needs_sample(state, footprint, earlier) ? check_sample(state, footprint)
                                                   : Checks();
}

}  // namespace raftperf::run
