// SPDX-License-Identifier: Apache-2.0
#include "check/verification.h"

#include <fmt/format.h>

#include <algorithm>
#include <thread>
#include <utility>

#include "base/collections.h"
#include "base/numbers.h"
#include "check/divergence.h"

namespace raftperf::run {
namespace {

using cluster::NodeView;
using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;
using Contact = NodeView::Contact;

constexpr std::chrono::milliseconds kAskTimeout = 1s;
constexpr auto kRestWait = 3s;
constexpr auto kRestWaitAfterPartition = 10s;
constexpr auto kElectionWait = 10s;
constexpr auto kRestStep = 50ms;
constexpr auto kCatchUpStep = 10ms;
constexpr auto kForeignStep = 200ms;  // in which others write, if they do

/// Whether the node's count is that of the cluster, read through an unknown member.
bool is_behind_proxy(const NodeView& view) {
  return view.last && view.last->role == cluster::NodeStatus::Role::kUntold;
}

/// The node whose count is that of the cluster: its leader, once that has applied all it committed.
/// -1 if there is none.
int settled_leader(const std::vector<NodeView>& views) {
  const int leader = cluster::decide_leader(views).leader;
  if (leader < 0) {
    const auto proxy = std::ranges::find_if(views, is_behind_proxy);
    return proxy == views.end() ? -1 : static_cast<int>(proxy - views.begin());
  }
  const NodeView& view = views[static_cast<std::size_t>(leader)];
  return view.contact == Contact::kAnswers && view.last &&
                 view.last->applied_index == view.last->commit_index
             ? leader
             : -1;
}

std::optional<std::uint64_t> applied_by_leader(const std::vector<NodeView>& views) {
  const int leader = settled_leader(views);
  return leader < 0 ? std::nullopt : views[static_cast<std::size_t>(leader)].last->operation_count;
}

/// Whether a count is missing only for the moment: a majority runs, and its leader is being
/// elected, is still applying or has paused.
bool awaits_leader(const std::vector<NodeView>& views) {
  const auto gone = std::ranges::count_if(views, [](const NodeView& view) {
    return view.is_voter() && view.contact == Contact::kGone;
  });
  return !applied_by_leader(views) &&
         2 * static_cast<std::size_t>(gone) < cluster::count_voters(views) &&
         contains(views, Contact::kAnswers, &NodeView::contact) &&
         std::ranges::none_of(views, is_behind_proxy);
}

/// Two nodes that applied equally many operations must hold the same state. With several groups,
/// two followers can lack different writes, so only nodes at the highest count are compared.
bool differ(const std::vector<NodeView>& views) {
  const auto count_of = [](const NodeView& view) {
    return view.last ? view.last->operation_count : std::nullopt;
  };
  for (const auto& a : views) {
    if (a.last && a.last->has_sums &&
        count_of(a) < count_of(std::ranges::max(views, {}, count_of))) {
      continue;
    }
    for (const auto& b : views) {
      if (a.last && b.last && a.last->operation_count && a.last->checksum && b.last->checksum &&
          a.last->operation_count == b.last->operation_count &&
          a.last->checksum != b.last->checksum) {
        return true;
      }
    }
  }
  return false;
}

std::size_t agreeing_with(std::uint64_t applied, const std::vector<NodeView>& views) {
  return sum_of<std::size_t>(views, [&](const auto& view) {
    return view.last && view.last->operation_count == applied ? 1U : 0U;
  });
}

/// How many nodes give a checksum at this count; 0 if any two differ.
std::uint64_t checksums_at(std::uint64_t applied, const std::vector<NodeView>& views) {
  const auto count = std::ranges::count_if(views, [applied](const NodeView& view) {
    return view.contact == Contact::kAnswers && view.last && view.last->checksum &&
           view.last->operation_count == applied;
  });
  return differ(views) ? 0 : static_cast<std::uint64_t>(count);
}

/// The nodes whose state is the same in both looks. Reading a checksum can take several requests,
/// so that of a node which is still applying writes proves nothing.
std::vector<NodeView> unchanged(const std::vector<NodeView>& before,
                                const std::vector<NodeView>& now) {
  std::vector<NodeView> same;
  for (std::size_t i = 0; i < before.size(); ++i) {
    const auto& first = before[i].last;
    const auto& second = now[i].last;
    if (first && second && first->operation_count == second->operation_count &&
        first->checksum == second->checksum) {
      same.push_back(now[i]);
    }
  }
  return same;
}

std::string position_of(const cluster::NodeStatus& status, std::uint64_t of_leader) {
  return fmt::format("{} writes, and its leader {}",
                     report::count_text(status.operation_count.value_or(0)),
                     report::count_text(of_leader));
}

/// Why some members cannot be asked at all; empty if each can.
std::string_view unreachable_members(const std::vector<NodeView>& views, std::size_t members) {
  const auto learners = static_cast<std::size_t>(
      std::ranges::count(views, NodeView::Membership::kLearner, &NodeView::membership));
  return std::ranges::any_of(views, is_behind_proxy)
             ? "with --send-to given the members are not checked individually"
         : members > cluster::count_voters(views) + learners
             ? "members that --nodes does not name were not checked"
             : "";
}

bool reports_no_count(const NodeView& view) {
  return view.last && view.last->role == cluster::NodeStatus::Role::kLeader &&
         !view.last->operation_count;
}

}  // namespace

std::string unconfirmed_replicas(const std::vector<NodeView>& views,
                                 const std::vector<ReplicaState>& states, std::size_t members) {
  for (std::size_t i = 0; i < views.size(); ++i) {
    if (views[i].contact == Contact::kSilent) {
      return fmt::format("node{} did not report its state in time", i);
    }
    if (states[i] == ReplicaState::kAhead) {
      return fmt::format("node{} is running but has not converged", i);
    }
  }
  if (differ(views)) {
    return "the replicas were still changing";
  }
  if (const std::string_view reason = unreachable_members(views, members); !reason.empty()) {
    return std::string(reason);
  }
  if (cluster::beyond_majority(views, [&](std::size_t i) { return is_caught_up(states[i]); }) < 0) {
    return "no majority confirmed the writes";
  }
  const auto behind = std::ranges::find(states, ReplicaState::kBehind);
  return behind == states.end() ? ""
                                : fmt::format("node{} had not caught up", behind - states.begin());
}

Verification Verification::after_load(cluster::StatusSource source,
                                      const std::vector<net::Endpoint>& nodes) {
  Verification verification;
  if (source.is_unreported()) {
    verification.problem_ = "the nodes do not report a write count";
    return verification;
  }
  source.counts = true;
  verification.source_ = source;
  auto probe = cluster::ClusterProbe::create(source, nodes);
  if (!probe) {
    verification.problem_ = probe.error();
    return verification;
  }
  verification.probe_.emplace(*std::move(probe));
  verification.views_before_.resize(nodes.size());
  return verification;
}

Verification Verification::begin(cluster::StatusSource source,
                                 const std::vector<net::Endpoint>& nodes) {
  Verification verification = after_load(std::move(source), nodes);
  if (!verification.probe_) {
    return verification;
  }
  // A leader that was moved here a moment ago may not have applied all it committed.
  const auto start = Clock::now();
  for (bool is_first = true;; is_first = false) {
    const std::vector<NodeView> views = verification.probe_->look(kAskTimeout);
    verification.applied_before_ = applied_by_leader(views);
    verification.views_before_ = views;
    verification.leader_before_ = cluster::decide_leader(views);
    if (std::ranges::any_of(views, reports_no_count)) {
      verification.problem_ = "the nodes do not report a write count";
      return verification;
    }
    if (verification.applied_before_ ||
        (!is_first &&
         Clock::now() >= start + (awaits_leader(views) ? kElectionWait : kAskTimeout))) {
      break;
    }
    std::this_thread::sleep_for(kCatchUpStep);
  }
  if (!verification.applied_before_) {
    verification.problem_ = "no leader reported its operation count before the run";
  }
  return verification;
}

Result<void> Verification::expect_rest() {
  // What an earlier run left behind may still be applied.
  const auto deadline = Clock::now() + kRestWait;
  bool moved = false;
  while (applied_before_ && Clock::now() < deadline) {
    std::this_thread::sleep_for(kForeignStep);
    const auto applied = applied_by_leader(probe_->look(kAskTimeout));
    if (applied && std::exchange(applied_before_, applied) == applied) {
      return {};
    }
    moved = moved || applied;
  }
  return moved ? Error::conflict(
                     "another run writes to this cluster: wait until it ends, or let clients "
                     "share one load (--client-hosts)")
               : Result<void>();
}

void Verification::follow(std::vector<NodeView> views, const std::vector<net::Endpoint>& nodes) {
  if (auto probe = probe_ ? cluster::ClusterProbe::create(source_, nodes) : Error{}) {
    probe_.emplace(*std::move(probe));
    followed_ = std::move(views);
    views_before_.resize(nodes.size());
  }
}

std::vector<NodeView> Verification::look() {
  constexpr std::chrono::milliseconds kListTimeout = 10s;
  std::vector<NodeView> views = markers_
                                    ? markers_->look(std::min(kListTimeout, patience_.standstill))
                                    : probe_->look(ask_timeout_);
  bool is_any_slow = false;
  for (std::size_t node = 0; node < views.size(); ++node) {
    Contact& contact = views[node].contact;
    if (contact != Contact::kAnswers && patience_.should_answer(node)) {
      is_any_slow = is_any_slow || contact == Contact::kSilent;
      contact = patience_.are_supervised ? Contact::kSilent : contact;
    }
  }
  if (is_any_slow && !patience_.is_interrupted()) {
    ask_timeout_ = std::max(ask_timeout_, std::min(2 * ask_timeout_, patience_.standstill / 4));
  }
  for (std::size_t node = 0; node < followed_.size(); ++node) {
    if (followed_[node].is_removed()) {
      views[node] = {.contact = Contact::kGone, .last = {}};
    }
    views[node].membership = followed_[node].membership;
    views[node].votes = followed_[node].votes;
  }
  return views;
}

void Verification::set_patience(Patience patience) {
  patience_ = std::move(patience);
  progress_ = ReplicaProgress(patience_.standstill);
  if (markers_) {
    markers_->expire_markers();
  }
}

std::vector<record::StuckReplica> Verification::await_replicas() {
  return markers_ || applied_before_ ? stuck_in(await_convergence(0))
                                     : std::vector<record::StuckReplica>();
}

std::vector<record::StuckReplica> Verification::stuck_in(const FinalState& state) const {
  std::vector<record::StuckReplica> stuck;
  for (std::size_t node = 0; node < state.views.size(); ++node) {
    if (state.states[node] == ReplicaState::kStuck && patience_.should_answer(node)) {
      const auto& status = state.views[node].last;
      stuck.push_back({static_cast<int>(node),
                       status ? "has applied " + position_of(*status, state.applied.value_or(0))
                              : "does not respond"});
    }
  }
  return stuck;
}

record::SafetyEvidence Verification::compare_replicas(record::VerificationRecord& record,
                                                      std::size_t members) {
  if (!probe_) {
    return {.unconfirmed = problem_};
  }
  const FinalState state = await_convergence(0);
  if (!state.applied) {
    return {.unconfirmed = "no leader reported its state after the run"};
  }
  record.detail =
      fmt::format("{}/{} nodes agree", agreeing_with(*state.applied, state.views), members);
  return judge_replicas(state, record, members);
}

record::SafetyEvidence Verification::judge_replicas(const FinalState& state,
                                                    record::VerificationRecord& record,
                                                    std::size_t members) const {
  record::SafetyEvidence evidence{
      .unconfirmed = unconfirmed_replicas(state.views, state.states, members),
      .stuck = stuck_in(state),
      .lacks_addresses = !unreachable_members(state.views, members).empty()};
  std::string difference;
  std::string lag;
  if (state.replicas_differ) {
    const Divergence divergence = find_divergence(views_before_, state.views);
    record.differing_nodes = divergence.nodes;
    difference =
        "replicas that applied equally many operations hold different states: " + divergence.words;
  }
  for (std::size_t i = 0; i < state.views.size(); ++i) {
    const int node = static_cast<int>(i);
    const ReplicaState replica_state = state.states[i];
    const auto& status = state.views[i].last;
    if (is_caught_up(replica_state) && !is_behind_proxy(state.views[i])) {
      evidence.replicas.push_back(node);
    }
    if (status && replica_state == ReplicaState::kDiverged) {
      record.differing_nodes.push_back(node);
      difference = fmt::format("at log index {}, node{} has applied {}", status->applied_index,
                               node, position_of(*status, *state.applied));
    } else if (status &&
               (replica_state == ReplicaState::kBehind || replica_state == ReplicaState::kStuck)) {
      record.lagging_nodes.push_back(node);
      lag +=
          fmt::format("; node{} {}", node,
                      replica_state == ReplicaState::kStuck ? "is stuck" : "was still catching up");
    }
  }
  record.equal_checksums = checksums_at(*state.applied, state.views);
  evidence.replicas_differ = record.replicas_differ = record.replicas_differ || !difference.empty();
  if (!difference.empty() && record.missing.value_or(0) == 0 && record.violations.empty()) {
    record.status = VerificationStatus::kFailed;
    record.detail = difference;
  }
  record.detail += lag;
  return evidence;
}

bool Verification::awaits_replica(const FinalState& state) const {
  for (std::size_t i = 0; i < state.views.size(); ++i) {
    if (state.states[i] == ReplicaState::kBehind &&
        (state.views[i].last || patience_.should_answer(i))) {
      return true;
    }
  }
  return false;
}

std::chrono::milliseconds Verification::rest_wait(const FinalState& state) const {
  return markers_ && !state.applied    ? patience_.standstill
         : patience_.follows_partition ? kRestWaitAfterPartition
         : awaits_leader(state.views)  ? kElectionWait
                                       : kRestWait;
}

Verification::FinalState Verification::await_convergence(std::uint64_t complete, Awaited awaited) {
  FinalState state;
  if (patience_.is_interrupted()) {  // The short waits that remain must not add up to a standstill.
    progress_ = ReplicaProgress(patience_.standstill);
  }
  const auto start = Clock::now();
  for (bool is_announced = false;;) {
    const std::vector<NodeView> before = std::exchange(state.views, look());
    const auto now = Clock::now();
    progress_.observe(state.views, settled_leader(state.views), now);
    state.states = progress_.states();
    state.applied = applied_by_leader(state.views);
    state.replicas_differ = differ(unchanged(before, state.views));
    const auto running =
        std::ssize(state.views) - std::ranges::count(state.states, ReplicaState::kGone);
    const bool is_settled =
        state.applied && (state.applied == complete || state.applied == applied_by_leader(before));
    state.is_converged = std::ranges::count(state.states, ReplicaState::kLevel) == running &&
                         differ(state.views) == state.replicas_differ;
    // The first look finds a restarted node gone, because it uses the old connection.
    const bool is_certain = !before.empty() || running == std::ssize(state.views);
    const bool is_over =
        (now >= progress_.last_change() + rest_wait(state) && !awaits_replica(state)) ||
        now >= start + (patience_.is_interrupted()
                            ? kRestWait
                            : std::max<Clock::duration>(patience_.limit(), kRestWait));
    if ((is_settled && is_certain && (state.is_converged || awaited == Awaited::kLeader)) ||
        (is_over && !before.empty())) {
      return state;
    }
    const bool is_long = now >= start + kRestWait;
    if (is_long && !std::exchange(is_announced, true)) {
      patience_.announce(
          fmt::format("waiting up to {} s for the replicas to catch up",
                      std::chrono::ceil<std::chrono::seconds>(patience_.limit()).count()));
    }
    std::this_thread::sleep_for(is_long                     ? kForeignStep
                                : state.applied == complete ? kCatchUpStep
                                                            : kRestStep);
  }
}

Result<Verification::FinalState> Verification::final_state(std::uint64_t acknowledged,
                                                           std::uint64_t complete) {
  const auto is_final = [&](const FinalState& found) {
    return !found.applied || *found.applied >= acknowledged ||
           cluster::decide_leader(found.views) == leader_before_;
  };
  FinalState state = await_convergence(complete, Awaited::kLeader);
  if (state.applied && is_final(state) && !state.is_converged) {
    state = await_convergence(complete);
  }
  if (is_final(state)) {
    return state;
  }
  // A leader learns what is committed only by committing an entry of its own term. After a restart
  // it has applied all that it knows of, and that may be nothing.
  TRY(probe_->write(kElectionWait));
  const auto first = await_convergence(complete + 1, Awaited::kLeader).applied;
  // A second write shows whether this system counts them.
  TRY(probe_->write(kElectionWait));
  state = await_convergence(first.value_or(complete) + 1);
  const auto second = applied_by_leader(state.views);
  if (!first || !second) {
    return Error::unavailable("it stopped reporting its count");
  }
  state.own_writes = *second > *first ? 2 : 0;
  return state;
}

record::SafetyEvidence Verification::finish(record::VerificationRecord& record,
                                            std::size_t members) {
  record.status = VerificationStatus::kNotDone;
  record.detail = problem_;
  if (!probe_ || !applied_before_) {
    return {};
  }
  const std::uint64_t most = record.acknowledged + record.unknown;
  const std::uint64_t expected = *applied_before_ + record.acknowledged;
  const auto state = final_state(expected, *applied_before_ + most);
  if (!state) {
    record.detail = "the new leader did not confirm its write count: " + state.error();
    return {.unconfirmed = record.detail};
  }
  const auto& [views, states, applied, is_converged, replicas_differ, own_writes] = *state;
  if (!applied) {
    record.detail = "no leader reported its operation count after the run";
    return {.unconfirmed = record.detail};
  }
  // A cluster that has lost more than this run wrote holds less than before it.
  const std::uint64_t of_clients = *applied - std::min(*applied, own_writes);
  const std::uint64_t during = of_clients - std::min(of_clients, *applied_before_);
  record.applied = during;
  record.missing = expected - std::min(expected, of_clients);
  const std::string books = fmt::format("{} acknowledged, {} unknown, {} applied",
                                        record.acknowledged, record.unknown, during);
  const std::size_t agreeing = agreeing_with(*applied, views);
  record.status = VerificationStatus::kFailed;
  if (*record.missing > 0) {
    record.detail = fmt::format("{} missing: {}", *record.missing, books);
  } else if (during > most) {
    record.detail = fmt::format("{} more than were sent: {}", during - most, books);
  } else {
    record.status = VerificationStatus::kPassed;
    record.detail = std::ranges::any_of(views, is_behind_proxy)
                        ? books
                        : fmt::format("{}; {}/{} nodes agree", books, agreeing, members);
  }
  return judge_replicas(*state, record, members);
}

}  // namespace raftperf::run
