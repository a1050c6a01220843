// SPDX-License-Identifier: Apache-2.0
#include "measure/write_check.h"

#include <fmt/format.h>

#include <algorithm>
#include <random>

#include "check/chain_audit.h"
#include "check/leaderless_audit.h"
#include "config/secrets.h"
#include "drivers/protocol.h"
#include "fault/failures.h"
#include "fault/kind.h"
#include "plan/plan_write_check.h"
#include "plan/run_keys.h"
#include "wire/cpp/ledger.h"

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

Result<void> WriteCheck::prepare() {
  const WriteProof proof =
      why_not_verified().empty() ? write_proof(state_.plan) : WriteProof::kNone;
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
    stream_ = {.id = wire::kStreamTag << 32U | std::random_device()(),
               .streams_before = *streams_before};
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
  if (why_not_verified().empty()) {
    (void)begin_verification().streams_begun();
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

Patience WriteCheck::patience() const {
  // A replica shows no progress while it receives a snapshot.
  constexpr std::uint64_t kSnapshotBytesPerSecond = 5'000'000;
  // TCP and many leaders double their delay with each failed attempt, so a healed node can be left
  // alone for as long as it was away.
  load::Duration away{0};
  for (const fault::Fault& each : state_.plan.faults.schedule) {
    const load::Duration rest = state_.load.schedule.measure - each.at;
    away = std::max(away, std::min(rest, each.length.value_or(rest)));
  }
  Patience patience{
      .follows_partition = fault::needs(state_.plan.faults.schedule, &fault::Needs::packet_filter),
      .is_interrupted = [this] { return state_.signals.stopping(); },
      .announce = state_.callbacks.step};
  patience.standstill += std::chrono::ceil<std::chrono::seconds>(away) +
                         std::chrono::seconds(state_.load.state_bytes / kSnapshotBytesPerSecond);
  return patience;
}

/// The status probe of a store may have no way to write.
Result<void> WriteCheck::commit_key() const {
  return visit_at_leader({.count = 1, .outlasts_stop = true});
}

Result<void> WriteCheck::visit_at_leader(const KeyPass& pass) const {
  RunPlan plan = state_.load;
  if (state_.monitor) {
    const int leader = state_.monitor->current_leader().leader;
    plan.leader = leader < std::ssize(plan.driver.nodes) ? leader : load::kNoNode;
  }
  const auto done = visit_keys(plan, *state_.factory, state_.signals, pass);
  return done ? Result<void>()
              : Error{record::without_credentials(done.error(), plan.driver.settings)};
}

record::SafetyRecord WriteCheck::audit_chains(const RunResult& result) {
  ChainAudit audit;
  for (const WorkerReport& worker : result.workers) {
    audit.add(worker.totals->chains, result.summary.window.start);
  }
  record::VerificationRecord& counts = state_.record.verification;
  record::SafetyRecord totals = record::judge_safety(counts, evidence_);
  // A run without a fault or a check sends nothing beyond its load.
  const bool is_worth_reading =
      state_.load.check == HistoryCheck::kWrites
          ? totals.status != SafetyStatus::kViolated
          : totals.status == SafetyStatus::kUndecided && !state_.plan.faults.schedule.empty();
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
    if (const auto read = visit_at_leader(pass); !read) {
      problem = "the final read failed: " + record::server_line(read.error());
    }
  }
  return audit.judge(counts, evidence_, !state_.plan.starts_nodes, problem);
}

/// An undecided verdict fails a check that was planned, and is otherwise stated where it matters.
void WriteCheck::report_undecided(load::Surroundings& surroundings) {
  const record::VerificationRecord& counts = state_.record.verification;
  record::SafetyRecord& safety = state_.record.safety;
  // A taken port makes the run INVALID, and that finding has the advice.
  const bool is_undecided = safety.status == SafetyStatus::kUndecided &&
                            fault::find_port_conflict(state_.events.events()).empty();
  // By default the count is taken where it can be; only an explicit request makes it a check.
  const bool was_requested = std::ranges::any_of(state_.plan.options, [](const auto& option) {
    return option.name == "verify" && option.source != "default" && option.source != "system";
  });
  if ((state_.plan.verify && was_requested && counts.status == VerificationStatus::kNotDone) ||
      (state_.load.check == HistoryCheck::kWrites && is_undecided)) {
    surroundings.observed.push_back({"check_unfinished", 1});
    return;
  }
  // The summary of an experiment has no line for the safety of each run.
  const bool matters =
      !state_.plan.faults.schedule.empty() || (state_.plan.is_in_experiment && state_.plan.verify &&
                                               verification_ && !verification_->has_count());
  if (is_undecided && matters && state_.load.check == HistoryCheck::kOff && !state_.check_stored &&
      counts.acknowledged > 0 && !state_.plan.way_to_check.empty()) {
    const std::string cause =
        stream_ || follows_chains_
            ? "the check of every write did not finish"
            : fmt::format("{}, but {}",
                          counts.applied ? "the totals cannot decide" : "no totals were compared",
                          state_.plan.way_to_check);
    safety.detail = fmt::format("{}; {}", cause, safety.detail);
    surroundings.observed.push_back({"data_unchecked", 1});
  }
}

record::SafetyEvidence WriteCheck::verify_without_leader(const SentStream& sent) {
  const RunPlan plan = numbered(state_.load);
  const auto probes = cluster::make_probes(
      key_source(footprint_.status_protocol(), state_.plan.protocol), plan.driver.nodes);
  CHECK(probes.ok());  // The footprint has made the same.
  const auto list = [&](std::size_t node) {
    return (*probes)[node]->applied_writes(sent.id, std::chrono::seconds{10});
  };
  const auto write = [&](std::uint64_t number) -> Result<void> {
    TRY(visit_keys(plan, *state_.factory, state_.signals,
                   {.first = number, .count = 1, .outlasts_stop = true}));
    return {};
  };
  return audit_without_leader({list, write, probes->size(), plan.numbering.first}, sent, patience(),
                              state_.record);
}

record::SafetyEvidence WriteCheck::verify(const RunResult& result) {
  verification_->set_patience(patience());
  const std::size_t members = follow_members();
  if (!stream_) {
    return state_.check_stored
               ? verification_->compare_replicas(state_.record.verification, members)
               : verification_->finish(state_.record.verification, members);
  }
  for (const WorkerReport& worker : result.workers) {
    stream_->run.push_back(worker.totals->writes);
  }
  // The workers count each acknowledgement, whereas the audit infers them from the failures.
  CHECK(count_acknowledged(stream_->run) == result.summary.acknowledged);
  stream_->window_start = result.summary.window.start;
  if (state_.plan.status_protocol.is_untold()) {
    return verify_without_leader(*stream_);
  }
  std::function<Result<void>()> commit;
  if (state_.load.has_key_per_write()) {
    commit = [this] { return commit_key(); };
  }
  return verification_->audit(*stream_, commit, state_.record, members);
}

void WriteCheck::report_stuck_replicas(const RunResult& result) {
  // An earlier failure is the cause, or a fault that could not be healed.
  if (std::ranges::any_of(state_.record.failures, fault::impairs_cluster)) {
    return;
  }
  const std::chrono::duration<double> now =
      state_.clock.now() - (result.start + result.summary.window.start);
  for (record::FailureRecord failure : evidence_.stuck) {
    failure.at_s = now.count();
    state_.record.failures.push_back(std::move(failure));
  }
}

void WriteCheck::finish(const RunResult& result, load::Surroundings& surroundings) {
  state_.record.verification.acknowledged = result.summary.acknowledged;
  state_.record.verification.unknown = result.summary.unknown;
  const std::string conflict = fault::find_port_conflict(state_.events.events());
  const bool reads_back = verification_ && state_.check_stored && conflict.empty();
  if (!conflict.empty()) {
    state_.record.verification.status = VerificationStatus::kNotDone;
    state_.record.verification.detail = evidence_.unconfirmed = conflict;
  } else if (verification_ && !state_.client_lost) {
    evidence_ = verify(result);
    for (std::string* text : {&evidence_.unconfirmed, &state_.record.verification.detail}) {
      *text = record::without_credentials(*text, state_.load.driver.settings);
    }
    report_stuck_replicas(result);
  } else {
    state_.record.verification.status = VerificationStatus::kNotDone;
    state_.record.verification.detail = why_not_verified();
  }
  if (state_.monitor && conflict.empty()) {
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
  } else if (follows_chains_ && verification_ && conflict.empty() && !state_.client_lost) {
    state_.record.safety = audit_chains(result);
  } else {
    state_.record.safety = record::judge_safety(state_.record.verification, evidence_);
  }
  report_undecided(surroundings);
  surroundings.replicas_differ = evidence_.replicas_differ;
  surroundings.acknowledged_missing = state_.record.verification.missing.value_or(0);
}

}  // namespace raftperf::run
