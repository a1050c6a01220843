// SPDX-License-Identifier: Apache-2.0
#include "measure/write_check.h"

#include <fmt/format.h>

#include <algorithm>

#include "check/chain_audit.h"
#include "drivers/protocol.h"
#include "measure/inquiry.h"
#include "measure/node_logs.h"
#include "measure/read_back.h"
#include "measure/replica_access.h"
#include "plan/plan_write_check.h"
#include "plan/run_keys.h"
#include "record/secrets.h"
#include "wire/cpp/ledger.h"

namespace raftperf::run {

/// Whether the cluster may still be applying the writes of this command's previous run.
bool WriteCheck::follows_own_load() const {
  return state_.plan.idle_p50 ? state_.plan.idle_p50->count() != 0 : state_.plan.reuses_nodes;
}

/// Whether another client's writes would be counted as this run's.
bool WriteCheck::needs_sole_use() const {
  return !state_.plan.starts_nodes && !footprint_.has_prefix() && why_not_counted().empty();
}

std::string_view WriteCheck::why_not_counted() const {
  const std::string_view reason = why_not_verified(state_);
  return reason.empty() && footprint_.counts_other_keys()
             ? "the profile's keys do not start with raftperf/"
             : reason;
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

Result<void> WriteCheck::prepare() {
  const WriteProof proof = why_not_counted().empty() ? write_proof(state_.plan) : WriteProof::kNone;
  const bool is_planned = state_.load.check == HistoryCheck::kWrites;
  std::optional<std::uint64_t> streams_before;
  if (state_.load.has_key_per_write()) {
    streams_before =
        state_.monitor || state_.plan.status_protocol.is_untold() ? std::optional(0) : std::nullopt;
  } else if (proof == WriteProof::kLedger) {
    streams_before = begin_verification().streams_begun();
  } else if (proof == WriteProof::kChains) {
    follows_chains_ = true;
    return {};
  }
  if (streams_before) {
    stream_ = {.id = new_stream(), .streams_before = *streams_before};
    // Aeron's checksum also covers a request's id, which the client does not keep.
    if (!state_.load.has_key_per_write() &&
        drivers::protocol_named(state_.plan.protocol).identity_size == wire::kIdentitySize) {
      stream_->payload_size = state_.load.workload.value_size;
    }
  } else if (is_planned && state_.load.is_check_implied) {
    state_.load.check = HistoryCheck::kOff;
  } else if (is_planned) {
    state_.error_kind = SessionFailure::kNoLedger;
    return Error{
        fmt::format("--check writes: not every node of {} lists its writes; that needs servers "
                    "with the ledger of wire version 2, so "
                    "upgrade them or omit the option",
                    state_.plan.system)};
  }
  return {};
}

RunPlan WriteCheck::numbered(RunPlan plan) {
  if (stream_) {
    plan.numbering = {.stream = stream_->id,
                      .first = next_number_,
                      .keeps_keys = plan.workload.has_keys() && !plan.has_key_per_write()};
    next_number_ += plan.all_workers() * load::kNumbersPerWorker;
  } else if (follows_chains_) {
    plan.numbering = {.stream = wire::kStreamTag};
  }
  return plan;
}

Result<RunResult> WriteCheck::execute_warm_up(const RunPlan& step, const Signals& signals) {
  if (!stream_ || step.has_key_per_write()) {  // A long warm-up would fill a store with keys.
    return execute(step, *state_.factory, signals, {});
  }
  TRY_ASSIGN(RunResult result, execute(numbered(step), *state_.factory, signals, {}));
  for (const WorkerReport& worker : result.workers) {
    stream_->warm_up.push_back(worker.totals->writes);
  }
  return result;
}

void WriteCheck::rehearse() const {
  if (why_not_counted().empty()) {
    (void)begin_verification().streams_begun();
  }
}

Result<void> WriteCheck::begin() {
  // A server's ledger takes every value with a stream for a write of that stream.
  if ((state_.load.has_key_per_write() || state_.load.records_history()) &&
      why_not_verified(state_).empty() && !has_ledger(state_.load.driver.settings)) {
    overwritten_ = overwrite_key(state_, state_.load);
  }
  if (why_not_counted().empty()) {
    verification_ = begin_verification();
    if (needs_sole_use() && follows_own_load() && !state_.plan.reuses_nodes) {
      TRY(verification_->expect_rest());
    }
  }
  return {};
}

record::CheckRecord WriteCheck::audit_chains(const RunResult& result) {
  ChainAudit audit;
  for (const WorkerReport& worker : result.workers) {
    audit.add(worker.totals->chains, result.summary.window.start);
  }
  record::VerificationRecord& counts = state_.record.verification;
  record::CheckRecord totals = record::check_counts(counts, evidence_);
  // A run without a fault or a check sends nothing beyond its load.
  const bool is_worth_reading =
      totals.status != SafetyStatus::kViolated &&
      (state_.load.check == HistoryCheck::kWrites ||
       (totals.status != SafetyStatus::kOk && !state_.plan.faults.schedule.empty()));
  const bool has_leader = counts.applied || evidence_.unconfirmed.empty();
  std::string problem;
  if (!audit.is_broken() && audit.key_count() > 0) {
    if (!is_worth_reading || !has_leader) {
      return totals;
    }
    const KeyPass pass{.first = audit.first_key(),
                       .count = audit.key_count(),
                       .read = true,
                       .patience = std::max(KeyPass().patience, 2 * state_.load.timeout),
                       .outlasts_stop = true,
                       .done = [&audit](const load::Operation& read, const load::Completion& found,
                                        load::TimePoint, load::TimePoint) {
                         audit.read(read.key, found.missing ? 0 : found.value);
                       }};
    if (const auto read = visit_at_leader(state_, state_.load, pass); !read) {
      problem = "the final read failed: " + record::server_line(read.error());
    }
  }
  return audit.judge(counts, evidence_, !state_.plan.starts_nodes, problem);
}

void WriteCheck::restart_survivors() {
  const std::vector<int> survivors = account_of(state_).survivors();
  if (survivors.empty() || is_impaired(state_.record)) {
    return;
  }
  note_stuck(verification_->await_replicas(), state_);  // A restart would cure that.
  if (!is_impaired(state_.record) && !state_.signals.stopping()) {
    restart_nodes(survivors, state_);
    verification_->set_patience(patience_of(state_));
  }
}

record::SafetyEvidence WriteCheck::verify(const RunResult& result) {
  if (stream_ && state_.plan.status_protocol.is_untold()) {
    verification_->use_markers(
        listed_cluster(state_, footprint_.status_protocol(), numbered(state_.load)));
  }
  const std::size_t members = follow_members(state_, *verification_);
  restart_survivors();
  record::VerificationRecord& record = state_.record.verification;
  if (!stream_) {
    return state_.load.workload.mix.empty() ? verification_->finish(record, members)
                                            : verification_->compare_replicas(record, members);
  }
  for (const WorkerReport& worker : result.workers) {
    stream_->run.push_back(worker.totals->writes);
  }
  // The workers count each acknowledgement, whereas the audit infers them from the failures.
  CHECK(size_of(acknowledged_writes(stream_->run)) == result.summary.acknowledged);
  stream_->window_start = result.summary.window.start;
  stream_->faults = state_.record.faults;
  return verification_->audit(
      *stream_, state_.load.has_key_per_write() ? key_committer(state_, state_.load) : nullptr,
      record, members);
}

record::CheckRecord WriteCheck::judge(const RunResult& result) {
  const record::VerificationRecord& record = state_.record.verification;
  if (!state_.load.workload.mix.empty()) {  // Its deletions leave nothing to count.
    const bool is_known = evidence_.replicas_differ || evidence_.unconfirmed.empty();
    return {.name = "replicas",
            .status = evidence_.replicas_differ ? SafetyStatus::kViolated
                      : is_known                ? SafetyStatus::kOk
                                                : SafetyStatus::kUndecided,
            .detail = is_known ? record.detail : evidence_.unconfirmed,
            .nodes = evidence_.replicas};
  }
  return follows_chains_ ? audit_chains(result) : record::check_counts(record, evidence_);
}

bool WriteCheck::should_decide() const {
  // By default the count is taken where it can be; only an explicit request makes it a check.
  const bool was_requested = state_.plan.verify && is_option_given(state_.plan, "verify");
  return (was_requested && state_.record.verification.status == VerificationStatus::kNotDone) ||
         state_.load.check == HistoryCheck::kWrites ||
         (state_.load.records_history() && !evidence_.unconfirmed.empty() &&
          !evidence_.lacks_addresses);
}

std::vector<record::CheckRecord> WriteCheck::finish(const RunResult& result) {
  record::VerificationRecord& record = state_.record.verification;
  record.acknowledged = result.summary.acknowledged;
  record.unknown = result.summary.unknown;
  const std::string conflict = judge::find_port_conflict(state_.events.events());
  const bool can_verify = conflict.empty() && verification_ && !state_.client_lost;
  if (can_verify) {
    evidence_ = verify(result);
    for (std::string* text : {&evidence_.unconfirmed, &record.detail}) {
      *text = without_known_credentials(state_, *text);
    }
    if (!is_impaired(state_.record)) {
      note_stuck(evidence_.stuck, state_);
    }
  } else {
    record.status = VerificationStatus::kNotDone;
    record.detail = conflict.empty() ? std::string(why_not_counted()) : conflict;
  }
  if (const std::string doubt = conflict.empty() ? doubt_of(state_) : conflict; !doubt.empty()) {
    evidence_.unconfirmed = doubt;
  }
  // A write of earlier load that timed out can be applied at any later time.
  evidence_.sole_writer =
      (state_.is_fresh_cluster() || state_.nodes_are_new || footprint_.has_prefix()) &&
      !state_.wrote_before && !state_.record.auto_warmup && !state_.record.cluster.idle_p50_ns;
  std::vector checks{can_verify ? judge(result) : record::check_counts(record, evidence_)};
  const SafetyStatus status = checks.front().status;
  const bool is_open = status != SafetyStatus::kOk && status != SafetyStatus::kViolated;
  checks.front().has_failed = checks.front().has_failed || (is_open && should_decide());
  if (stream_ && state_.load.has_key_per_write() && can_read_keys(state_) &&
      record.status == VerificationStatus::kPassed) {
    ExpectedKeys expected = ExpectedKeys::of_writes(*stream_);
    expected.add_overwritten_key(overwritten_);
    checks.push_back(read_back(state_, numbered(state_.load), expected, evidence_.replicas));
  }
  return checks;
}

}  // namespace raftperf::run
