// SPDX-License-Identifier: Apache-2.0
#include "measure/hooks/history_hook.h"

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

class HistoryHook final : public SessionHook {
 public:
  explicit HistoryHook(SessionState& state) : state_(state) {}

  Result<void> before_load() override {
    // Keys that no earlier run has used, whatever its seed, and that are exact as JSON numbers.
    std::random_device random;
    std::uniform_int_distribution<std::uint64_t> first_key(1ULL << 40U, 1ULL << 52U);
    state_.load.history = std::make_shared<load::History>(first_key(random));
    return {};
  }

  void after_load(const RunResult&, load::Surroundings& surroundings) override {
    surroundings.misses_expected = true;
  }

  std::optional<record::CheckRecord> check_data(const RunResult& result,
                                                load::Surroundings& surroundings) override {
    state_.callbacks.step("checking the history for linearizability");
    CheckRequest request{.build = state_.plan.plugin_dir,
                         .results = state_.folder,
                         .origin = result.start + result.summary.window.start,
                         .timeout = state_.load.check_timeout,
                         .allows_stale_reads = allows_stale_reads(),
                         .incomplete = complete_history(result.summary),
                         .interrupted = [this] { return state_.signals.stopping(); }};
    HistoryVerdict verdict = check_history(*state_.load.history, request);
    if (verdict.result.status == SafetyStatus::kViolated && !is_final_read_fresh()) {
      state_.load.history->allow_stale_final_reads();
      request.incomplete =
          "a final read lacks a write; a cache can cause that, so repeat with the members' own "
          "addresses";
      verdict = check_history(*state_.load.history, request);
    }
    state_.record.linearizability = verdict.result;
    if (verdict.has_stale_read) {
      surroundings.observed.push_back({"stale_read", 1});
    }
    if (verdict.has_timed_out) {
      surroundings.observed.push_back({"check_timed_out", 1});
    }
    // The history settles the writes of unknown outcome, but says nothing about the replicas.
    const SafetyStatus status = verdict.result.status;
    return record::CheckRecord{
        .name = "history",
        .status = status,
        .detail = verdict.detail,
        .writes = status == SafetyStatus::kOk ? result.summary.acknowledged : 0,
        .has_failed = status == SafetyStatus::kUndecided};
  }

 private:
  [[nodiscard]] bool allows_stale_reads() const {
    return state_.load.check == HistoryCheck::kLinearizableWrites;
  }

  /// A read that may be stale is current only on a member itself, after a later write. Any other
  /// address may be a cache.
  [[nodiscard]] bool is_final_read_fresh() const {
    const bool reaches_members =
        state_.load.send_to != load::SendTo::kGiven && state_.monitor && !state_.members.empty();
    return !allows_stale_reads() || !state_.plan.is_external || reaches_members;
  }

  /// Reads every key once more. Returns what the history still lacks, if anything.
  std::string complete_history(const load::Summary& summary) {
    if (summary.acknowledged == 0) {
      return "no write was acknowledged";
    }
    const RunPlan plan = at_leader(state_, state_.load);
    KeyPass pass{.first = plan.history->first_key(),
                 .count = plan.history->keys(),
                 .read = true,
                 .done = std::bind_front(&load::History::add_read, plan.history)};
    pass.patience = std::max(pass.patience, 2 * plan.timeout);
    // A read that may be stale is current on a node that has just applied a later write.
    const KeyPass barrier{.first = pass.first + pass.count, .count = 1, .patience = pass.patience};
    auto read = allows_stale_reads() ? visit_keys(plan, *state_.factory, state_.signals, barrier)
                                     : Result<std::uint64_t>(0);
    if (read) {
      read = visit_keys(plan, *state_.factory, state_.signals, pass);
    }
    if (!read) {
      return "the final read failed: " +
             record::server_line(without_known_credentials(state_, read.error()));
    }
    return plan.history->truncated()
               ? "later ones exceeded the history's size limit; shorten the run"
               : "";
  }

  SessionState& state_;
};

class NoReadsHook final : public SessionHook {
 public:
  explicit NoReadsHook(SessionState& state) : state_(state) {}

  std::optional<record::CheckRecord> check_data(const RunResult& /*result*/,
                                                load::Surroundings& surroundings) override {
    surroundings.observed.push_back({"check_unsupported", 1});
    return record::CheckRecord{
        .name = "history",
        .status = SafetyStatus::kUndecided,
        .detail = fmt::format("linearizability not checked, because profile {} of {} has no reads",
                              state_.plan.profile, state_.plan.system),
        .has_failed = true};
  }

 private:
  SessionState& state_;
};

}  // namespace

std::unique_ptr<SessionHook> make_history_hook(SessionState& state) {
  if (state.load.check == HistoryCheck::kNoReads) {
    return std::make_unique<NoReadsHook>(state);
  }
  return state.load.records_history() ? std::make_unique<HistoryHook>(state) : nullptr;
}

}  // namespace raftperf::run
