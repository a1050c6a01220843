// SPDX-License-Identifier: Apache-2.0
#include "measure/write_check.h"

#include <algorithm>

#include "check/chain_audit.h"
#include "drivers/protocol.h"
#include "measure/failure_check.h"
#include "measure/node_logs.h"
#include "measure/read_back.h"
#include "measure/replica_access.h"
#include "plan/plan_write_check.h"
#include "record/secrets.h"
#include "wire/cpp/ledger.h"

namespace raftperf::run {

/// Whether the cluster may still be applying the writes of this command's previous run.
bool WriteCheck::follows_own_load() const {
  return context_.plan.idle_p50 ? context_.plan.idle_p50->count() != 0 : context_.plan.reuses_nodes;
}

/// Whether another client's writes would be counted as this run's.
bool WriteCheck::needs_sole_use() const {
  return !context_.starts_nodes && !footprint_.has_prefix() && why_not_counted().empty();
}

std::string_view WriteCheck::why_not_counted() const {
  const std::string_view reason = why_not_verified(context_);
  return reason.empty() && footprint_.counts_other_keys()
             ? "the profile's keys do not start with raftperf/"
             : reason;
}

Verification WriteCheck::begin_verification() const {
  return Verification::begin(
      footprint_.status_protocol(),
      cluster::status_endpoints(context_.load.driver.nodes, context_.plan.status_port_offset));
}

Result<void> WriteCheck::admit() const {
  return needs_sole_use() && !follows_own_load() ? begin_verification().expect_rest()
                                                 : Result<void>();
}

Result<HistoryCheck> WriteCheck::prepare() {
  const WriteProof proof =
      why_not_counted().empty() ? write_proof(context_.plan) : WriteProof::kNone;
  const bool is_planned = context_.load.check == HistoryCheck::kWrites;
  std::optional<std::uint64_t> streams_before;
  if (context_.load.has_key_per_write()) {
    streams_before = context_.monitor || context_.plan.status_protocol.is_unreported()
                         ? std::optional(0)
                         : std::nullopt;
  } else if (proof == WriteProof::kLedger) {
    streams_before = begin_verification().streams_begun();
  } else if (proof == WriteProof::kChains) {
    follows_chains_ = true;
    return context_.load.check;
  }
  if (streams_before) {
    stream_ = {.id = new_stream(), .streams_before = *streams_before};
    // The checksum of Aeron's echo also covers a request's id, which the client does not keep.
    if (identity_size(context_.plan) == wire::kIdentitySize) {
      stream_->has_keys = context_.load.workload.has_keys();
      stream_->payload_size = context_.load.workload.value_size;
    }
  } else if (is_planned && context_.load.is_check_implied) {
    return HistoryCheck::kOff;
  } else if (is_planned) {
    return Error::unsupported("--check writes: not every node of {} lists its writes",
                              context_.plan.system)
        .advise(
            "that needs servers with the ledger of wire version 2, so upgrade them or omit the "
            "option")
        .as(ErrorCode::kNoLedger);
  }
  return context_.load.check;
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
    return execute(step, *context_.factory, signals, {});
  }
  TRY_ASSIGN(RunResult result, execute(numbered(step), *context_.factory, signals, {}));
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

Result<bool> WriteCheck::begin() {
  bool has_unknown_write = false;
  // A server's ledger takes every value with a stream for a write of that stream.
  if ((context_.load.has_key_per_write() || context_.load.records_history()) &&
      why_not_verified(context_).empty() && !context_.load.has_ledger) {
    overwritten_ = overwrite_key(context_, context_.load);
    has_unknown_write = !overwritten_ && can_read_keys(context_);
  }
  if (why_not_counted().empty()) {
    verification_ = begin_verification();
    if (needs_sole_use() && follows_own_load() && !context_.plan.reuses_nodes) {
      TRY(verification_->expect_rest());
    }
  }
  return has_unknown_write;
}

record::CheckRecord WriteCheck::audit_chains(const RunResult& result) {
  ChainAudit audit;
  for (const WorkerReport& worker : result.workers) {
    audit.add(worker.totals->chains, result.summary.window.start);
  }
  record::CheckRecord totals = record::check_counts(record_, evidence_);
  // A run without a fault or a check sends nothing beyond its load.
  const bool is_worth_reading =
      totals.status != SafetyStatus::kViolated &&
      (context_.load.check == HistoryCheck::kWrites ||
       (totals.status != SafetyStatus::kOk && !context_.plan.faults.schedule.empty()));
  const bool has_leader = record_.applied || evidence_.unconfirmed.empty();
  std::string problem;
  if (!audit.is_broken() && audit.key_count() > 0) {
    if (!is_worth_reading || !has_leader) {
      return totals;
    }
    const KeyPass pass{.first = audit.first_key(),
                       .count = audit.key_count(),
                       .read = true,
                       .patience = std::max(KeyPass().patience, 2 * context_.load.timeout),
                       .outlasts_stop = true,
                       .done = [&audit](const load::Operation& read, const load::Completion& found,
                                        load::TimePoint, load::TimePoint) {
                         audit.read(read.key, found.missing ? 0 : found.value);
                       }};
    if (const auto read = visit_at_leader(context_, context_.load, pass); !read) {
      problem = "the final read failed: " + record::server_line(read.error());
    }
  }
  return audit.judge(record_, evidence_, !context_.starts_nodes, problem);
}

void WriteCheck::restart_survivors() {
  const std::vector<int> survivors = account_of(context_).survivors();
  if (survivors.empty() || failures_.is_impaired()) {
    return;
  }
  failures_.note_stuck(verification_->await_replicas());  // A restart would cure that.
  if (!failures_.is_impaired() && !context_.signals.stopping()) {
    failures_.restart_nodes(survivors);
    verification_->set_patience(patience_of(context_, failures_));
  }
}

record::SafetyEvidence WriteCheck::verify(const RunResult& result) {
  if (stream_ && context_.plan.status_protocol.is_unreported()) {
    verification_->use_markers(
        listed_cluster(context_, footprint_.status_protocol(), numbered(context_.load)));
  }
  const std::size_t members = follow_members(context_, failures_, *verification_);
  restart_survivors();
  if (!stream_) {
    return context_.load.workload.mix.empty() ? verification_->finish(record_, members)
                                              : verification_->compare_replicas(record_, members);
  }
  for (const WorkerReport& worker : result.workers) {
    stream_->run.push_back(worker.totals->writes);
  }
  // The workers count each acknowledgement, whereas the audit infers them from the failures.
  CHECK(size_of(acknowledged_writes(stream_->run)) == result.summary.acknowledged);
  stream_->window_start = result.summary.window.start;
  return verification_->audit(
      *stream_,
      context_.load.has_key_per_write() ? key_committer(context_, context_.load) : nullptr, record_,
      members);
}

record::CheckRecord WriteCheck::judge(const RunResult& result) {
  if (!context_.load.workload.mix.empty()) {  // A mix's deletions leave nothing to count.
    const bool is_known = evidence_.replicas_differ || evidence_.unconfirmed.empty();
    return {.name = "replicas",
            .status = evidence_.replicas_differ ? SafetyStatus::kViolated
                      : is_known                ? SafetyStatus::kOk
                                                : SafetyStatus::kUndecided,
            .detail = is_known ? record_.detail : evidence_.unconfirmed,
            .nodes = evidence_.replicas};
  }
  return follows_chains_ ? audit_chains(result) : record::check_counts(record_, evidence_);
}

bool WriteCheck::should_decide() const {
  // By default the count is taken where it can be; only an explicit request makes it a check.
  const bool was_requested = context_.plan.verify && is_option_given(context_.plan, "verify");
  return (was_requested && record_.status == VerificationStatus::kNotDone) ||
         context_.load.check == HistoryCheck::kWrites ||
         (context_.load.records_history() && !evidence_.unconfirmed.empty() &&
          !evidence_.lacks_addresses);
}

std::vector<record::CheckRecord> WriteCheck::finish(
    const RunResult& result, const std::vector<record::FaultRecord>& faults) {
  if (stream_) {
    stream_->faults = faults;
  }
  record_.acknowledged = result.summary.acknowledged;
  record_.unknown = result.summary.unknown;
  const std::string conflict = judge::find_port_conflict(context_.events.events());
  const bool can_verify = conflict.empty() && verification_ && !context_.client_lost;
  if (can_verify) {
    evidence_ = verify(result);
    for (std::string* text : {&evidence_.unconfirmed, &record_.detail}) {
      *text = without_known_credentials(context_, *text);
    }
    if (!failures_.is_impaired()) {
      failures_.note_stuck(evidence_.stuck);
    }
  } else {
    record_.status = VerificationStatus::kNotDone;
    record_.detail = conflict.empty() ? std::string(why_not_counted()) : conflict;
  }
  if (const std::string caveat = conflict.empty() ? failures_.caveat() : conflict;
      !caveat.empty()) {
    evidence_.unconfirmed = caveat;
  }
  // A write of earlier load that timed out can be applied at any later time.
  evidence_.sole_writer =
      (context_.is_fresh_cluster() || context_.nodes_are_new || footprint_.has_prefix()) &&
      !context_.wrote_before;
  std::vector checks{can_verify ? judge(result) : record::check_counts(record_, evidence_)};
  const SafetyStatus status = checks.front().status;
  const bool is_open = status != SafetyStatus::kOk && status != SafetyStatus::kViolated;
  checks.front().has_failed = checks.front().has_failed || (is_open && should_decide());
  if (stream_ && context_.load.has_key_per_write() && can_read_keys(context_) &&
      record_.status == VerificationStatus::kPassed) {
    ExpectedKeys expected = ExpectedKeys::of_writes(*stream_);
    expected.add_overwritten_key(overwritten_);
    checks.push_back(read_back(context_, failures_, numbered(context_.load), expected,
                               evidence_.replicas, record_));
  }
  return checks;
}

}  // namespace raftperf::run
