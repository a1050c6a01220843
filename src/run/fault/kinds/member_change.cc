// SPDX-License-Identifier: Apache-2.0
#include "fault/kinds/member_change.h"

#include <fmt/format.h>

#include <algorithm>
#include <thread>

#include "drivers/protocol.h"
#include "fault/missing_change.h"
#include "metrics/window.h"
#include "wire/cpp/members.h"

namespace raftperf::fault {
namespace {

using cluster::NodeView;

constexpr std::chrono::milliseconds kChangePause{20};
constexpr std::chrono::milliseconds kExposureLook{5};
// The time for a new leader to commit what its predecessor began, and for the list to be read.
constexpr std::chrono::milliseconds kListedWithin{300};

constexpr std::chrono::milliseconds kLeaderLook{500};

bool responds(const NodeView& view) {
  return view.is_voter() && view.contact == NodeView::Contact::kAnswers;
}

/// How many more voters may fail; negative once the quorum is lost.
std::ptrdiff_t tolerance_of(const std::vector<NodeView>& views) {
  return cluster::beyond_majority(views, [&views](std::size_t i) { return responds(views[i]); });
}

double seconds_since(std::chrono::steady_clock::time_point time) {
  return std::chrono::duration<double>(std::chrono::steady_clock::now() - time).count();
}

}  // namespace

MemberChange::Shows MemberChange::lacks_member(std::uint64_t id) {
  return [id](std::span<const cluster::Member> members) {
    return std::ranges::count(members, id, &cluster::Member::id) == 0;
  };
}

NodeView MemberChange::view_of(int node) const {
  const std::vector<NodeView> all = views();
  return node >= 0 && node < std::ssize(all)
             ? all[static_cast<std::size_t>(node)]
             : NodeView{.last = {}, .membership = NodeView::Membership::kRemoved};
}

Result<std::uint64_t> MemberChange::id_of(int node) {
  TRY(repeat("reading the members", [&]() -> Result<void> {
    return view_of(node).listed_id ? Result<void>() : Error::unavailable("no node lists them");
  }));
  return view_of(node).listed_id.value_or(0);
}

Result<int> MemberChange::other_voter() const {
  const std::vector<NodeView> all = views();
  const int leader = std::max(0, controls_.monitor->current_leader().leader);
  for (int i = 0; i < std::ssize(all); ++i) {
    const int node = (leader + i) % static_cast<int>(all.size());
    if (node != node_ && responds(all[static_cast<std::size_t>(node)])) {
      return node;
    }
  }
  return Error::unavailable("no other member responds");
}

bool MemberChange::is_taken_anywhere() const {
  return drivers::protocol_named(controls_.status.protocol).member_control ==
         drivers::MemberControl::kAnywhere;
}

Result<void> MemberChange::send(const Request& request) {
  asked_ = controls_.monitor->current_leader();
  TRY_ASSIGN(const int node, is_taken_anywhere() ? other_voter() : Result<int>(asked_.leader));
  if (node < 0) {
    return Error::unavailable("no leader is known");
  }
  const net::Endpoint address = controls_.monitor->addresses()[static_cast<std::size_t>(node)];
  TRY_ASSIGN(const auto probes, cluster::make_probes(controls_.status, {address}));
  return request(*probes.front());
}

Result<void> MemberChange::repeat(std::string_view what, const Attempt& attempt) {
  for (;; std::this_thread::sleep_for(kChangePause)) {
    Result<void> done = attempt();
    if (done || controls_.is_interrupted()) {
      return done;
    }
    const std::vector<NodeView> all = views();
    const bool is_joining = started_ && Clock::now() < *started_ + controls_.patience &&
                            controls_.monitor->current_leader().leader >= 0;
    if (controls_.is_overdue() && tolerance_of(all) < 0) {
      return Error::unavailable("the quorum was lost: {} of {} voters responded",
                                std::ranges::count_if(all, responds), cluster::count_voters(all));
    }
    if (controls_.is_overdue() && !is_joining) {
      return Error::unavailable("{} did not succeed: {}", what, controls_.redact(done.error()));
    }
  }
}

Result<void> MemberChange::insist(std::string_view what, const Request& request) {
  attempt_ = Step::now(controls_.monitor);
  return repeat(what, [&] {
    // etcd refuses for seconds after a member has connected, whereas a leader that is busy has
    // begun.
    attempt_ = is_taken_anywhere() ? Step::now(controls_.monitor) : attempt_;
    return send(request);
  });
}

Result<void> MemberChange::request_once(std::string action, const Request& request,
                                        const Shows& shows) {
  const cluster::LeaderView first = controls_.monitor->current_leader();
  const auto deadline = Clock::now() + fault_.recovers_within.value_or(controls_.patience);
  const auto is_late = [&] { return Clock::now() >= deadline || controls_.is_overdue(); };
  attempt_ = Step::now(controls_.monitor);
  Result<void> done = Error{};
  while (!(done = send(request))) {
    std::this_thread::sleep_for(kChangePause);
    if (is_listed(shows) || controls_.monitor->current_leader() != first) {
      break;
    }
    if (is_late()) {
      return Error::unavailable("the leader did not take it: " + controls_.redact(done.error()));
    }
    attempt_ = is_taken_anywhere() ? Step::now(controls_.monitor) : attempt_;
  }
  const std::size_t step = note_request();
  steps_[step].is_event = true;
  if (done && !confirm(step, action, shows, is_late)) {
    return {};
  }
  // The next fault chooses its target by the monitor's membership.
  for (auto led_since = Clock::now();
       !is_listed(shows) && !is_late() && (done || Clock::now() < led_since + kListedWithin);
       std::this_thread::sleep_for(kChangePause)) {
    led_since = controls_.monitor->current_leader().leader < 0 ? Clock::now() : led_since;
  }
  if (!done && is_listed(shows)) {
    set_done(step, std::move(action));
  } else if (!done) {
    steps_[step].record.evidence = "its leader was lost before the change was seen to commit";
  }
  return {};
}

bool MemberChange::is_listed(const Shows& shows) const {
  std::vector<cluster::Member> members;
  for (const NodeView& view : views()) {
    if (view.listed_id && !view.is_removed()) {
      members.push_back({.id = *view.listed_id,
                         .address = "",
                         .is_learner = !view.is_voter(),
                         .votes = view.votes});
    }
  }
  return !members.empty() && shows(members);
}

Result<void> MemberChange::confirm(std::size_t step, std::string action, const Shows& shows,
                                   const std::function<bool()>& is_late) {
  TRY_ASSIGN(const auto probes,
             cluster::make_probes(controls_.status, controls_.monitor->addresses()));
  const auto earliest_end = Clock::now() + 2 * MissingChange::kShownWithin;
  std::string& evidence = steps_[step].record.evidence;
  for (MissingChange missing(asked_); !is_listed(shows);
       std::this_thread::sleep_for(kChangePause)) {
    const int leader = controls_.monitor->current_leader().leader;
    const auto index = static_cast<std::size_t>(leader);
    const auto status = index < probes.size() ? probes[index]->status(kLeaderLook) : Error{};
    const auto members = status && status->role == cluster::NodeStatus::Role::kLeader
                             ? probes[index]->members(kLeaderLook)
                             : std::vector<cluster::Member>();
    if (!members.empty() && shows(members)) {
      break;
    }
    if (!members.empty() && missing.is_lost(Clock::now(), leader, *status)) {
      evidence = "it was acknowledged, but never made";
      log(cluster::EventCode::kMembersDiffer, leader,
          fmt::format("{} was acknowledged, but the membership of the leader, node{}, does not "
                      "show it",
                      fault_.text, leader));
      is_failure_logged_ = true;
      return Error::unavailable(evidence);
    }
    if (controls_.is_interrupted() || (Clock::now() >= earliest_end && is_late())) {
      evidence = "it was acknowledged, but no leader was seen to have it";
      return Error::unavailable(evidence);
    }
  }
  set_done(step, std::move(action));
  return {};
}

Result<void> MemberChange::carry_out(const Attempt& procedure) {
  const std::jthread sampler([this](const std::stop_token& stop) {
    for (auto before = Clock::now(); !stop.stop_requested();
         std::this_thread::sleep_for(kExposureLook)) {
      const auto since = Clock::now() - std::exchange(before, Clock::now());
      exposed_ += tolerance_of(views()) <= 0 ? since.count() : 0;
    }
  });
  Result<void> done = procedure();
  if (done || steps_.empty()) {
    return done;
  }
  if (!is_failure_logged_ && !controls_.is_interrupted()) {
    log(cluster::EventCode::kChangeAbandoned, node_,
        fmt::format("{} was not completed: {}", fault_.text, done.error()));
  }
  return controls_.is_interrupted() ? Result<void>() : done;
}

Result<std::uint64_t> MemberChange::add() {
  // The number of a fault rises through a run, so no attempt repeats the id of another.
  const std::uint64_t generation = view_of(node_).listed_id.value_or(0) / wire::kIdsPerGeneration +
                                   static_cast<std::uint64_t>(id_);
  const cluster::Joiner joiner{.node = node_,
                               .peer = controls_.peers.at(static_cast<std::size_t>(node_)),
                               .id = wire::member_id(node_, generation)};
  cluster::Admitted member{.id = joiner.id, .members = ""};
  attempt_ = Step::now(controls_.monitor);
  if (controls_.has_learners) {
    TRY(insist("adding the learner", [&](cluster::StatusProbe& probe) -> Result<void> {
      TRY_ASSIGN(member, probe.add_learner(joiner, kChangeTimeout));
      return {};
    }));
  }
  (void)controls_.nodes.act(node_, cluster::NodeControl::Action::kKill);  // It may still run.
  const bool is_first = steps_.empty();
  const std::size_t step = note_request();
  steps_[step].is_event = is_first;
  if (const auto joined = controls_.nodes.act(node_, cluster::NodeControl::Action::kJoin,
                                              fmt::format("{} {}", member.id, member.members));
      !joined) {  // The failure is that of raftperf's supervisor.
    log(cluster::EventCode::kHealingAbandoned, node_,
        fmt::format("{} was not completed: {}", fault_.text, joined.error()));
    is_failure_logged_ = true;
    return joined.failure();
  }
  started_ = Clock::now();
  return member.id;
}

Result<void> MemberChange::confirm_addition(std::size_t step, std::uint64_t id) {
  TRY(confirm(step, "added", std::not_fn(lacks_member(id)), controls_.is_overdue));
  steps_[step].record.healing = true;
  return {};
}

Result<void> MemberChange::await_catch_up() {
  const auto since = Clock::now();
  std::optional<std::uint64_t> goal;
  return repeat("catching up", [&]() -> Result<void> {
    const NodeView leader = view_of(controls_.monitor->current_leader().leader);
    if (!goal && leader.last && leader.asked > since) {
      goal = leader.last->applied_index;
    }
    const NodeView own = view_of(node_);
    if (!own.last || own.asked < since) {
      return Error::unavailable("the new member does not respond");
    }
    return goal && own.last->applied_index >= *goal
               ? Result<void>()
               : Error::unavailable("the new member is behind");
  });
}

Result<void> MemberChange::promote(std::uint64_t id) {
  TRY(controls_.has_learners && !is_taken_anywhere() ? await_catch_up() : Result<void>());
  TRY(insist("promotion",
             [&](cluster::StatusProbe& probe) { return probe.promote(id, kChangeTimeout); }));
  attempt_ = is_taken_anywhere() ? attempt_ : Step::now(controls_.monitor);
  const auto is_voter = [id](std::span<const cluster::Member> members) {
    const auto member = std::ranges::find(members, id, &cluster::Member::id);
    return member != members.end() && !member->is_learner;
  };
  return confirm(note_request(), "promoted", is_voter, controls_.is_overdue);
}

Result<void> MemberChange::admit() {
  const SnapshotWatch snapshots(controls_.snapshots, {node_}, SnapshotWatch::Process::kRestarts);
  TRY_ASSIGN(const std::uint64_t id, add());
  const std::size_t added = steps_.size() - 1;
  const Clock::time_point began = steps_[added].time;
  // Where there are no learners, the promotion adds the member.
  TRY(controls_.has_learners ? confirm_addition(added, id) : Result<void>());
  TRY(promote(id));
  TRY(controls_.has_learners ? Result<void>() : confirm_addition(added, id));
  const record::JoinRecord joined{
      .promoted_s = seconds_since(began),
      .exposed_s = load::seconds(Clock::duration(exposed_.exchange(0)))};
  if (is_taken_anywhere()) {
    const net::Endpoint& address = controls_.snapshots.clients.at(static_cast<std::size_t>(node_));
    TRY_ASSIGN(const auto probes, cluster::make_probes(controls_.status, {address}));
    TRY(repeat("the first read", [&] { return probes.front()->read(kChangeTimeout); }));
  } else if (!controls_.has_learners) {
    TRY(await_catch_up());
  }
  record::FaultRecord& row = steps_[added].record;
  row.catch_up_s = seconds_since(began);
  row.joined = joined;
  const auto installed = snapshots.installed();
  row.returned = installed ? record::ReturnRecord{.snapshots = *installed}
                           : record::ReturnRecord{.snapshots_unknown = installed.error()};
  // The next fault and the checks after the load rely on the monitor.
  return repeat("the new member's status", [this]() -> Result<void> {
    return responds(view_of(node_)) ? Result<void>() : Error::unavailable("no response");
  });
}

void MemberChange::note(std::string action, std::string evidence) {
  set_done(note_request(), std::move(action));
  steps_.back().record.evidence = std::move(evidence);
}

std::size_t MemberChange::note_request() {
  log(cluster::EventCode::kFaultInjected, node_ < 0 ? std::nullopt : std::optional(node_),
      fault_.text);
  steps_.push_back(attempt_);
  steps_.back().record = {.fault = fault_.text,
                          .nodes = node_ < 0 ? std::vector<int>() : std::vector{node_},
                          .evidence = "the membership did not show it",
                          .is_instant = true,
                          .action = "requested",
                          .id = id_,
                          .episode = fault_.episode_number()};
  return steps_.size() - 1;
}

void MemberChange::set_done(std::size_t step, std::string action) {
  record::FaultRecord& row = steps_[step].record;
  row.confirmed = true;
  row.evidence.clear();
  row.action = std::move(action);
}

}  // namespace raftperf::fault
