// SPDX-License-Identifier: Apache-2.0
#include "measure/key_check.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/numbers.h"
#include "measure/node_logs.h"
#include "measure/read_back.h"
#include "measure/replica_access.h"
#include "record/secrets.h"

namespace raftperf::run {
namespace {

constexpr std::uint64_t kSampleWritesMax = 200;
constexpr std::uint64_t kSampleWritesMin = 8;
constexpr std::uint64_t kSampleBytes = 1U << 20U;
/// A smaller value could not be told from one that an earlier run has left under the same key.
constexpr std::uint32_t kSampleValueSizeMin = 32;
/// The lists also have the keys of the load, and are read several times.
constexpr std::uint64_t kListedKeysMax = 100'000;

}  // namespace

KeyCheck::Checks KeyCheck::run(const Checks& earlier, std::optional<std::uint64_t> overwritten) {
  const bool is_decided = std::ranges::any_of(earlier, [](const record::CheckRecord& check) {
    return check.status == SafetyStatus::kViolated || check.has_failed;
  });
  if (is_decided || !why_not_verified(context_).empty() ||
      context_.load.workload.kind != OperationKind::kSet || record_.acknowledged == 0) {
    return {};
  }
  return context_.load.history   ? check_history_keys(overwritten)
         : needs_sample(earlier) ? check_sample()
                                 : Checks();
}

bool KeyCheck::can_list_keys() {
  const bool has_list_path = context_.load.driver.settings.contains("list_path") &&
                             !context_.load.driver.key_prefix.empty();
  // A user who may not count the keys may not list them either.
  const bool has_counted = footprint_.has_prefix() && record_.applied;
  return (has_list_path || has_counted) && !context_.plan.status_protocol.via_proxy &&
         !context_.load.has_ledger && context_.load.workload.keys <= kListedKeysMax;
}

record::CheckRecord KeyCheck::check_lists(const RunPlan& plan, const ExpectedKeys& expected) {
  cluster::StatusSource source = footprint_.status_protocol();
  source.settings["key_per_write"] = "on";
  Verification verification = Verification::after_load(
      source, cluster::status_endpoints(plan.driver.nodes, context_.plan.status_port_offset));
  if (source.is_unreported()) {
    verification.use_markers(listed_cluster(context_, source, plan));
  }
  SentStream sent = expected.sent();
  sent.faults = faults_;
  record::VerificationRecord found{.acknowledged = size_of(acknowledged_writes(sent.run))};
  const record::SafetyEvidence evidence =
      verification.audit(sent, key_committer(context_, plan), found,
                         follow_members(context_, failures_, verification));
  if (!failures_.is_impaired()) {
    failures_.note_stuck(evidence.stuck);
  }
  record::CheckRecord check = record::check_counts(found, evidence);
  check.name = "keys";
  check.detail = without_known_credentials(context_, check.detail);
  if (check.status == SafetyStatus::kViolated) {
    record_.status = VerificationStatus::kFailed;
    record_.detail = check.detail;
    record_.missing = found.missing;
    record_.replicas_differ = found.replicas_differ;
    record_.differing_nodes = found.differing_nodes;
    record_.violations = found.violations;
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

KeyCheck::Checks KeyCheck::check_stored(RunPlan plan, const ExpectedKeys& expected) {
  Checks checks;
  std::vector<int> caught_up;
  if (can_list_keys()) {
    const record::CheckRecord& lists = checks.emplace_back(check_lists(plan, expected));
    if (lists.status == SafetyStatus::kViolated || lists.has_failed) {
      return checks;
    }
    caught_up = lists.nodes;
  }
  if (can_read_keys(context_)) {
    constexpr std::uint64_t kListMarkersMax = 1000;
    plan.numbering.first += kListMarkersMax;
    checks.push_back(read_back(context_, failures_, plan, expected, caught_up, record_));
  }
  return checks;
}

KeyCheck::Checks KeyCheck::check_history_keys(std::optional<std::uint64_t> overwritten) {
  const load::History& history = *context_.load.history;
  RunPlan plan = context_.load;
  plan.numbering.first = history.first_key() + history.keys() + 1;  // The final read has used one.
  ExpectedKeys expected = ExpectedKeys::of_history(history, context_.window_start.value());
  expected.add_overwritten_key(overwritten);
  return check_stored(plan, expected);
}

KeyCheck::Checks KeyCheck::check_sample() {
  RunPlan plan = context_.load;
  plan.workload.key_size = 0;
  plan.workload.value_size = std::max(plan.workload.value_size, kSampleValueSizeMin);
  const std::uint64_t first = load::kNumbersPerWorker;
  const std::uint64_t count =
      std::clamp(kSampleBytes / plan.workload.value_size, kSampleWritesMin, kSampleWritesMax);
  plan.numbering = {.stream = new_stream(), .first = first + count};
  const load::Duration began = context_.clock.now() - context_.window_start.value();
  const NumberRun keys{first, first + count};
  const auto unknown = write_own_keys(context_, plan, keys, plan.numbering.stream);
  if (!unknown) {
    return {{.name = "keys",
             .status = SafetyStatus::kUndecided,
             .detail = "the writes after the load failed: " + record::server_line(unknown.error()),
             .is_sample = true,
             .has_failed = !context_.signals.stopping()}};
  }
  ExpectedKeys expected =
      ExpectedKeys::of_writes({.id = plan.numbering.stream,
                               .run = {{.numbers = keys, .marks = {{first, began}}}},
                               .rewritten = *unknown > 0 ? NumberSet{keys} : NumberSet(),
                               .has_other_keys = true});
  expected.add_overwritten_key(overwrite_key(context_, plan));
  Checks checks = check_stored(plan, expected);
  for (record::CheckRecord& check : checks) {
    check.is_sample = true;
    if (&check == &checks.front() || check.status != SafetyStatus::kOk) {
      check.detail = "of a sample after the load, " + check.detail;
    }
  }
  return checks;
}

bool KeyCheck::needs_sample(const Checks& earlier) {
  const ClientPlan& plan = context_.plan;
  const bool is_unasked = context_.load.check == HistoryCheck::kOff &&
                          !is_option_given(plan, "check") && plan.faults.schedule.empty();
  // The cluster's first run has compared contents, and the totals cover each later one.
  const bool is_covered = plan.has_served && earlier.front().status == SafetyStatus::kOk;
  const bool is_harmless = (!plan.is_external || !context_.load.driver.key_prefix.empty()) &&
                           !footprint_.quota_reached() && !context_.signals.stopping();
  const bool is_store =
      !plan.way_to_check.empty() && !context_.load.has_ledger && context_.load.workload.mix.empty();
  const bool is_denied = footprint_.has_prefix() && !record_.applied;
  return is_unasked && !is_covered && is_harmless && is_store && !is_denied &&
         !failures_.is_impaired() &&
         (can_list_keys() || (can_read_keys(context_) && can_compare_contents(context_)));
}

}  // namespace raftperf::run
