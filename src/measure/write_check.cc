// SPDX-License-Identifier: Apache-2.0
#include "measure/write_check.h"

#include <fmt/format.h>

#include <algorithm>
#include <random>

#include "check/chain_audit.h"
#include "config/secrets.h"
#include "drivers/protocol.h"
#include "fault/kind.h"
#include "measure/inquiry.h"
#include "measure/read_back.h"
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
  if (state_.record.cluster.joined.empty() && std::ranges::all_of(views, [](const auto& view) {
        return view.is_voter() && view.votes == cluster::kBothVotes;
      })) {
    return unnamed + state_.first_nodes();
  }
  verification_->follow(views, state_.monitor->addresses());
  return unnamed + views.size() -
         static_cast<std::size_t>(std::ranges::count_if(views, &cluster::NodeView::is_removed));
}

Patience WriteCheck::patience() const {
  const std::chrono::duration<double> standstill{state_.evidence.limits.standstill_s};
  return {
      .standstill = std::chrono::ceil<std::chrono::milliseconds>(standstill),
      .follows_partition = fault::needs(state_.plan.faults.schedule, &fault::Needs::packet_filter),
      .should_answer =
          [this](std::size_t node) {
            // One that has failed already is not waited for again.
            const judge::Account account = account_of(state_);
            return node < account.nodes.size() && account.nodes[node].should_answer() &&
                   std::ranges::none_of(state_.record.failures, [node](const auto& failure) {
                     return failure.node == static_cast<int>(node) && !failure.log_range;
                   });
          },
      .are_supervised = state_.running.keepers.any(),
      .is_interrupted = [this] { return state_.signals.stopping(); },
      .announce = state_.callbacks.step};
}

/// The status probe of a store may have no way to write.
Result<void> WriteCheck::commit_key() const {
  return visit_at_leader({.count = 1, .outlasts_stop = true});
}

RunPlan WriteCheck::at_leader(RunPlan plan) const {
  if (state_.monitor) {
    const int leader = state_.monitor->current_leader().leader;
    plan.leader = leader < std::ssize(plan.driver.nodes) ? leader : load::kNoNode;
  }
  return plan;
}

Result<void> WriteCheck::visit_at_leader(const KeyPass& pass) const {
  const RunPlan plan = at_leader(state_.load);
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
                            judge::find_port_conflict(state_.events.events()).empty();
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

ListedCluster WriteCheck::listed_cluster(std::uint64_t stream) {
  const RunPlan plan = numbered(state_.load);
  auto made = cluster::make_probes(key_source(footprint_.status_protocol(), state_.plan.protocol),
                                   plan.driver.nodes);
  CHECK(made.ok());  // The footprint has made the same.
  const auto probes = std::make_shared<cluster::Probes>(*std::move(made));
  return {.list =
              [probes, stream](std::size_t node, std::chrono::milliseconds timeout) {
                return (*probes)[node]->applied_writes(stream, timeout);
              },
          .write = [this, plan](std::uint64_t number) -> Result<void> {
            TRY(visit_keys(plan, *state_.factory, state_.signals,
                           {.first = number, .count = 1, .outlasts_stop = true}));
            return {};
          },
          .nodes = probes->size(),
          .first_marker = plan.numbering.first};
}

void WriteCheck::note_stuck(std::vector<record::StuckReplica> stuck) {
  state_.evidence.stuck = std::move(stuck);
  state_.evidence.stuck_at_s = state_.window_time(state_.clock.now());
  consult_judge(state_);
}

void WriteCheck::restart_survivors() {
  const std::vector<int> survivors = account_of(state_).survivors();
  if (survivors.empty() || is_impaired(state_.record)) {
    return;
  }
  note_stuck(verification_->await_replicas());  // A restart would cure that.
  if (!is_impaired(state_.record) && !state_.signals.stopping()) {
    restart_nodes(survivors, state_);
    verification_->set_patience(patience());
  }
}

record::SafetyEvidence WriteCheck::verify(const RunResult& result) {
  if (stream_ && state_.plan.status_protocol.is_untold()) {
    verification_->use_markers(listed_cluster(stream_->id));
  }
  verification_->set_patience(patience());
  const std::size_t members = follow_members();
  restart_survivors();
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
  if (!state_.load.has_key_per_write()) {
    return verification_->audit(*stream_, {}, state_.record, members);
  }
  record::SafetyEvidence evidence = verification_->audit(
      *stream_, [this] { return commit_key(); }, state_.record, members);
  if (state_.record.verification.status == VerificationStatus::kPassed &&
      !is_impaired(state_.record)) {
    read_back(at_leader(numbered(state_.load)), *stream_, state_.plan.protocol, *state_.factory,
              state_.signals, state_.record.verification);
  }
  return evidence;
}

void WriteCheck::finish(const RunResult& result, load::Surroundings& surroundings) {
  state_.record.verification.acknowledged = result.summary.acknowledged;
  state_.record.verification.unknown = result.summary.unknown;
  const std::string conflict = judge::find_port_conflict(state_.events.events());
  const bool reads_back = verification_ && state_.check_stored && conflict.empty();
  if (!conflict.empty()) {
    state_.record.verification.status = VerificationStatus::kNotDone;
    state_.record.verification.detail = evidence_.unconfirmed = conflict;
  } else if (verification_ && !state_.client_lost) {
    evidence_ = verify(result);
    for (std::string* text : {&evidence_.unconfirmed, &state_.record.verification.detail}) {
      *text = record::without_credentials(*text, state_.load.driver.settings);
    }
    if (!is_impaired(state_.record)) {
      note_stuck(evidence_.stuck);
    }
  } else {
    state_.record.verification.status = VerificationStatus::kNotDone;
    state_.record.verification.detail = why_not_verified();
  }
  if (const std::string doubt = conflict.empty() ? doubt_of(state_) : ""; !doubt.empty()) {
    evidence_.unconfirmed = doubt;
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
