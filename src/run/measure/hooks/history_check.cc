// SPDX-License-Identifier: Apache-2.0
#include "measure/hooks/history_check.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <random>

#include "check/linearizability.h"
#include "engine/key_pass.h"
#include "measure/node_logs.h"
#include "measure/replica_access.h"
#include "record/secrets.h"

namespace raftperf::run {
namespace {

bool allows_stale_reads(const SessionContext& context) {
  return context.load.check == HistoryCheck::kLinearizableWrites;
}

/// A read that may be stale is current only on a member itself, after a later write. Any other
/// address may be a cache.
bool is_final_read_fresh(const SessionContext& context) {
  const bool reaches_members =
      context.load.send_to != load::SendTo::kGiven && context.monitor && !context.members.empty();
  return !allows_stale_reads(context) || !context.plan.is_external || reaches_members;
}

/// Reads every key once more. Returns what the history still lacks, if anything.
std::string complete_history(const SessionContext& context, const load::Summary& summary) {
  if (summary.acknowledged == 0) {
    return "no write was acknowledged";
  }
  const RunPlan plan = at_leader(context, context.load);
  KeyPass pass{.first = plan.history->first_key(),
               .count = plan.history->keys(),
               .read = true,
               .done = std::bind_front(&load::History::add_read, plan.history)};
  pass.patience = std::max(pass.patience, 2 * plan.timeout);
  // A read that may be stale is current on a node that has just applied a later write.
  const KeyPass barrier{.first = pass.first + pass.count, .count = 1, .patience = pass.patience};
  auto read = allows_stale_reads(context)
                  ? visit_keys(plan, *context.factory, context.signals, barrier)
                  : Result<std::uint64_t>(0);
  if (read) {
    read = visit_keys(plan, *context.factory, context.signals, pass);
  }
  if (!read) {
    return "the final read failed: " +
           record::server_line(without_known_credentials(context, read.error()));
  }
  return plan.history->truncated() ? "later ones exceeded the history's size limit; shorten the run"
                                   : "";
}

}  // namespace

std::shared_ptr<load::History> new_history() {
  // Keys that no earlier run has used, whatever its seed, and that are exact as JSON numbers.
  std::random_device random;
  std::uniform_int_distribution<std::uint64_t> first_key(1ULL << 40U, 1ULL << 52U);
  return std::make_shared<load::History>(first_key(random));
}

HistoryResults check_recorded_history(const SessionContext& context, const RunResult& result) {
  if (context.load.check == HistoryCheck::kNoReads) {
    return {.check = {.name = "history",
                      .status = SafetyStatus::kUndecided,
                      .detail = fmt::format(
                          "linearizability not checked, because profile {} of {} has no reads",
                          context.plan.profile, context.plan.system),
                      .has_failed = true},
            .findings = {{"check_unsupported", 1}}};
  }
  context.callbacks.step("checking the history for linearizability");
  CheckRequest request{.build = context.plan.plugin_dir,
                       .results = context.folder,
                       .origin = result.start + result.summary.window.start,
                       .timeout = context.load.check_timeout,
                       .allows_stale_reads = allows_stale_reads(context),
                       .incomplete = complete_history(context, result.summary),
                       .interrupted = [&context] { return context.signals.stopping(); }};
  HistoryVerdict verdict = check_history(*context.load.history, request);
  if (verdict.result.status == SafetyStatus::kViolated && !is_final_read_fresh(context)) {
    context.load.history->allow_stale_final_reads();
    request.incomplete =
        "a final read lacks a write; a cache can cause that, so repeat with the members' own "
        "addresses";
    verdict = check_history(*context.load.history, request);
  }
  HistoryResults found{.linearizability = verdict.result};
  if (verdict.has_stale_read) {
    found.findings.push_back({"stale_read", 1});
  }
  if (verdict.has_timed_out) {
    found.findings.push_back({"check_timed_out", 1});
  }
  // The history settles the writes of unknown outcome, but says nothing about the replicas.
  const SafetyStatus status = verdict.result.status;
  found.check = {.name = "history",
                 .status = status,
                 .detail = verdict.detail,
                 .writes = status == SafetyStatus::kOk ? result.summary.acknowledged : 0,
                 .has_failed = status == SafetyStatus::kUndecided};
  return found;
}

}  // namespace raftperf::run
