// SPDX-License-Identifier: Apache-2.0
//
// The part of a verification that reads each replica's list of writes.
#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <thread>

#include "base/printable.h"
#include "check/verification.h"
#include "check/write_contents.h"
#include "wire/cpp/ledger.h"

namespace raftperf::run {
namespace {

constexpr std::chrono::seconds kRequestWait{10};
/// One wait for a slow replica can outlast the deadline, and an election can end it.
constexpr int kLeastAttempts = 3;
/// A server that replies before it commits may apply an acknowledged write after a marker, so its
/// lists must stand still for this long before they prove a violation.
constexpr std::chrono::seconds kListsAtRest{3};

record::SafetyEvidence not_audited(record::VerificationRecord& record, const std::string& reason) {
  record.status = VerificationStatus::kNotDone;
  record.detail = reason;
  return {.unconfirmed = reason};
}

/// The lists cover only this session, so only the totals show the loss of older writes.
void note_earlier_loss(std::uint64_t missing, record::VerificationRecord& record) {
  record.status = VerificationStatus::kFailed;
  record.missing = missing;
  record.detail =
      fmt::format("{} missing of the writes that were applied before this run", missing);
}

bool have_equal_lists(const std::vector<ReplicaWrites>& replicas) {
  return std::ranges::all_of(replicas, [&](const ReplicaWrites& each) {
    const wire::AppliedWrites& first = replicas.front().applied;
    return each.applied.count == first.count && each.applied.chain == first.chain;
  });
}

}  // namespace

std::optional<std::uint64_t> Verification::streams_begun() {
  const bool lacks_ledger = std::ranges::any_of(views_before_, [](const cluster::NodeView& view) {
    return view.last && !view.last->has_ledger;
  });
  if (!probe_ || leader_before_.leader < 0 || lacks_ledger) {
    return std::nullopt;
  }
  // A reply that is unusable now is reported when it is needed, after the run.
  const auto list =
      probe_->applied_writes(static_cast<std::size_t>(leader_before_.leader), 0, kRequestWait);
  return list ? list->streams_begun : 0;
}

Verification::Lists Verification::read_lists(const FinalState& state, const SentStream& sent) {
  Lists lists;
  for (std::size_t node = 0; node < state.views.size(); ++node) {
    const ReplicaState replica_state = state.states[node];
    const auto& status = state.views[node].last;
    if (!status || !status->operation_count) {
      continue;
    }
    auto list = markers_ ? markers_->cluster().list(node, kRequestWait)
                         : probe_.value().applied_writes(node, sent.id, kRequestWait);
    if (!list) {
      lists.problem =
          fmt::format("node{} did not list its writes: {}", node, cluster::printable(list.error()));
      lists.has_failed = true;
    } else if (list->streams_begun > sent.streams_before + wire::kStreamsKept) {
      lists.problem = fmt::format("other runs have displaced this one from node{}'s ledger", node);
    } else {
      lists.replicas.push_back(
          {static_cast<int>(node), is_caught_up(replica_state), *std::move(list)});
    }
  }
  return lists;
}

bool Verification::is_at_rest(const FinalState& state) {
  const std::vector<cluster::NodeView> now = look();
  for (std::size_t node = 0; node < now.size(); ++node) {
    const auto& earlier = state.views[node].last;
    const auto& later = now[node].last;
    if (is_caught_up(state.states[node]) && earlier && later &&
        earlier->operation_count != later->operation_count) {
      return false;
    }
  }
  return true;
}

record::SafetyEvidence Verification::audit(const SentStream& sent,
                                           const std::function<Result<void>()>& commit,
                                           record::VerificationRecord& record,
                                           std::size_t members) {
  if (!probe_ && !markers_) {
    return not_audited(record, problem_);
  }
  std::uint64_t complete = applied_before_.value_or(0) + record.acknowledged + record.unknown;
  cluster::LeaderView committing = leader_before_;  // Known to have applied all that is committed.
  bool has_written = false;
  int attempts = 0;
  std::string problem;
  const auto deadline = std::chrono::steady_clock::now() + patience_.standstill;
  FinalState state = await_convergence(complete, Awaited::kLeader);
  do {
    ++attempts;
    if (!state.applied) {
      return not_audited(record, markers_ ? markers_->problem()
                                          : "no leader reported its operation count after the run");
    }
    // A new leader learns what is committed only by committing an entry of its own term.
    if (const cluster::LeaderView leader = cluster::decide_leader(state.views); markers_) {
      committing = leader;  // It lists such a write.
    } else if (leader != committing) {
      has_written = true;
      complete = std::numeric_limits<std::uint64_t>::max();
      if (const auto done = commit ? commit() : probe_->write(kRequestWait); !done) {
        problem = "the new leader did not commit a write: " + cluster::printable(done.error());
        state = await_convergence(complete, Awaited::kLeader);
        if (!cluster::can_serve(state.views)) {
          return not_audited(record, problem);
        }
        continue;
      }
      committing = leader;
      ++probe_writes_;
      state.is_converged = false;
    }
    if (!state.is_converged) {
      state = await_convergence(complete);
    }
    problem = "the replicas were still changing";
    if (!state.applied || cluster::decide_leader(state.views) != committing) {
      continue;
    }
    if (auto evidence = audit_state(state, sent, has_written, record, members)) {
      return *std::move(evidence);
    }
    state.is_converged = false;
  } while ((attempts < kLeastAttempts || std::chrono::steady_clock::now() < deadline) &&
           !patience_.is_interrupted());
  return not_audited(record, problem);
}

std::optional<record::SafetyEvidence> Verification::audit_state(const FinalState& state,
                                                                SentStream sent, bool has_written,
                                                                record::VerificationRecord& record,
                                                                std::size_t members) {
  const Lists lists = read_lists(state, sent);
  // Writes of unknown outcome may have arrived while the lists were read.
  if (!(lists.problem.empty() && have_equal_lists(lists.replicas)) && !is_at_rest(state)) {
    return std::nullopt;
  }
  if (markers_) {
    sent.warm_up.push_back(markers_->markers());  // Like those writes, they are not counted.
  }
  const record::VerificationRecord before = record;
  record::SafetyEvidence evidence = judge_lists(state, lists, sent, record, members);
  if (markers_ && record.status == VerificationStatus::kFailed) {
    std::this_thread::sleep_for(kListsAtRest);
    if (!is_at_rest(state)) {
      record = before;
      return std::nullopt;
    }
  }
  if (applied_before_ && record.status == VerificationStatus::kPassed) {
    const std::uint64_t applied = state.applied.value();
    const std::uint64_t expected = *applied_before_ + record.applied.value_or(0);
    evidence.unidentified = has_written ? 0 : applied - std::min(applied, expected);
    // The lists are younger than the count, so a late write would look like a loss.
    if (applied < expected && is_at_rest(state)) {
      note_earlier_loss(expected - applied, record);
    } else {
      evidence.has_sent_contents = judge_contents(state, lists, sent, record);
    }
  }
  return evidence;
}

bool Verification::judge_contents(const FinalState& state, const Lists& lists,
                                  const SentStream& sent, record::VerificationRecord& record) {
  const int leader = cluster::decide_leader(state.views).leader;
  const auto replica = std::ranges::find(lists.replicas, leader, &ReplicaWrites::node);
  // Only these probes write `kWireProbePayload`.
  const bool knows_probe =
      probe_writes_ == 0 || source_.protocol == "wire" || source_.protocol == "aeron";
  if (sent.payload_size == 0 || replica == lists.replicas.end() || leader_before_.leader < 0 ||
      !knows_probe || !is_at_rest(state)) {
    return false;
  }
  const auto& before = views_before_[static_cast<std::size_t>(leader_before_.leader)].last;
  const auto& after = state.views[static_cast<std::size_t>(leader)].last;
  const auto is_intact =
      before && after ? has_sent_contents(sent, {*before, *after, replica->applied, probe_writes_})
                      : std::nullopt;
  if (is_intact == true) {
    const std::size_t end = std::min(record.detail.find(';'), record.detail.size());
    record.detail.insert(end, ", as they were sent");
  } else if (is_intact == false) {
    record::WriteViolationRecord& violation = record.violations.emplace_back();
    violation.kind = "corrupted";
    for (const ReplicaWrites& each : lists.replicas) {
      if (each.is_caught_up) {
        violation.nodes.push_back(each.node);
      }
    }
    record.status = VerificationStatus::kFailed;
    record.detail = "the nodes agree with each other, but applied other contents than were sent";
  }
  return is_intact == true;
}

record::SafetyEvidence Verification::judge_lists(const FinalState& state, const Lists& lists,
                                                 const SentStream& sent,
                                                 record::VerificationRecord& record,
                                                 std::size_t members) const {
  if (std::ranges::any_of(lists.replicas, &ReplicaWrites::is_caught_up)) {
    audit_writes(sent, lists.replicas, record);
    record.replicas_differ = std::ranges::any_of(record.violations, [](const auto& violation) {
      return violation.kind == "diverged" || violation.kind == "reordered";
    });
  } else {
    not_audited(record, lists.problem);
  }
  record::SafetyEvidence evidence = judge_replicas(state, record, members);
  evidence.unconfirmed = lists.problem.empty() ? evidence.unconfirmed : lists.problem;
  evidence.has_list_failed = lists.has_failed;
  return evidence;
}

}  // namespace raftperf::run
