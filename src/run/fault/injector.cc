// SPDX-License-Identifier: Apache-2.0
#include "fault/injector.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <system_error>
#include <thread>

#include "base/collections.h"
#include "fault/catch_up.h"
#include "fault/repeat.h"
#include "fault/trigger_watch.h"
#include "judge/account.h"
#include "metrics/window.h"

namespace raftperf::fault {
namespace {

using namespace std::chrono_literals;

constexpr auto kStep = 10ms;
constexpr int kCatchUpsPerPatience = 6;  // After the load, a node gets this part of it.
constexpr auto kSlowHealing = 1s;

// Between the nodes of `Target::kEach`. Failed operations are counted by the second, so each node
// needs one of its own.
constexpr auto kBetweenSlices = 1s;

/// Null unless the fault keeps nodes from the log and lets them return during the load.
std::unique_ptr<SnapshotWatch> watch_snapshots(const Fault& fault, const Effect& effect,
                                               const Controls& controls) {
  const Kind& kind = fault.kind();
  if (!(kind.halts || kind.needs.packet_filter) ||
      !(fault.length || fault.target() == Target::kEach)) {
    return nullptr;
  }
  using Process = SnapshotWatch::Process;
  return std::make_unique<SnapshotWatch>(
      controls.snapshots, effect.injection().nodes,
      kind.needs.durable_log && !kind.may_stop_node ? Process::kRestarts : Process::kStays);
}

record::ReturnRecord return_of(const SnapshotWatch& watch, const record::FaultRecord& healing) {
  const auto installed = watch.installed();
  if (!installed) {
    return {.snapshots_unknown = installed.error()};
  }
  if (*installed == 0 && !healing.catch_up_s) {
    return {.snapshots_unknown = "no catch-up was observed"};  // One may be on its way.
  }
  return {.snapshots = *installed};
}

}  // namespace

Result<void> prepare_faults(const Schedule& schedule, const Controls& controls) {
  if (controls.monitor == nullptr && needs(schedule, &Needs::leader)) {
    return Error::unsupported("the nodes do not report their leader");
  }
  std::set<std::pair<const Kind*, std::string>> prepared;
  for (const Fault& fault : schedule) {
    TRY(check_trigger(fault.trigger, controls));
    if (fault.kind().prepare != nullptr && prepared.emplace(&fault.kind(), fault.argument).second) {
      TRY(fault.kind().prepare(fault, controls));
    }
  }
  return {};
}

Injector::Injector(const Schedule& schedule, Controls controls) : controls_(std::move(controls)) {
  controls_.is_overdue = [this] { return giving_up_.load(); };
  controls_.is_interrupted = [this] { return interrupted_.load(); };
  for (const Fault& fault : schedule) {
    const auto interval = interval_of(fault);
    const auto previous = std::ranges::find_if(entries_, [&](const Entry& other) {
      return interval && other.fault.text == fault.text && other.fault.at == fault.at - *interval;
    });
    Entry& entry = entries_.emplace_back();
    entry.fault = fault;
    entry.previous = previous == entries_.end() ? nullptr : &*previous;
    try {
      entry.done = std::async(std::launch::async, [this, &entry] {
        run(entry);
        entry.finished = true;
      });
    } catch (const std::system_error& error) {
      become(entry, State::kFailedToStart, error.what());
      entry.finished = true;
    }
  }
}

Injector::~Injector() {
  (void)settle([] { return true; });
  giving_up_ = true;
  for (Entry& entry : entries_) {
    if (entry.state == State::kActive && controls_.persistent) {
      (void)heal(entry);
    }
  }
}

void Injector::window_started() {
  const std::scoped_lock lock(mutex_);
  episode_starts_.push_back(Clock::now());
  changed_.notify_all();
  try {
    if (!entries_.empty() && entries_.front().fault.recovers_within) {
      conductor_ = std::async(std::launch::async, [this] { conduct_episodes(); });
    }
  } catch (const std::system_error& error) {
    why_no_episode_ = error.what();
  }
}

void Injector::become(Entry& entry, State state, std::string reason) {
  const std::scoped_lock lock(mutex_);
  entry.state = state;
  entry.reason = std::move(reason);
}

std::size_t Injector::injections_of(const Entry& entry) const {
  if (entry.fault.target() != Target::kEach) {
    return 1;
  }
  const std::vector<cluster::NodeView> views = node_views();
  std::size_t turns = 0;
  for (std::size_t node = 0; node < node_count(); ++node) {
    const bool is_member = node >= views.size() || !views[node].is_removed();
    turns += is_member || contains(entry.visited, static_cast<int>(node)) ? 1U : 0U;
  }
  return turns;
}

Injector::Outcome Injector::settle(const cluster::Interrupted& interrupted,
                                   const std::function<void(const std::string&)>& waiting) {
  {
    const std::scoped_lock lock(mutex_);
    load_over_ = true;
    changed_.notify_all();
  }
  const auto load_end = Clock::now();
  const auto is_active = [this](const Entry& entry) {
    const std::scoped_lock lock(mutex_);
    return entry.state == State::kActive;
  };
  if (conductor_.valid()) {
    conductor_.get();
  }
  Outcome outcome;
  for (Entry& entry : entries_) {
    bool is_told = !waiting;
    while (entry.done.valid() && entry.done.wait_for(kStep) != std::future_status::ready) {
      interrupted_ = interrupted();
      giving_up_ = interrupted_ || has_stalled_ ||
                   Clock::now() >= load_end + controls_.patience / kCatchUpsPerPatience;
      if (!is_told && Clock::now() >= load_end + kSlowHealing && is_active(entry)) {
        is_told = true;
        waiting(entry.fault.text);
      }
    }
    if (entry.fault.episode == 0 || entry.fault.episode < std::ssize(episode_starts_)) {
      report(entry, outcome);
    } else if (&entry == &entries_.back()) {
      outcome.missed.push_back(
          fmt::format("nothing followed episode {}: {}", episode_starts_.size(), why_no_episode_));
    }
  }
  std::ranges::stable_sort(outcome.steps, {}, &Step::time);
  return outcome;
}

void Injector::report(const Entry& entry, Outcome& outcome) const {
  append(outcome.steps, entry.steps);
  if (entry.state != State::kPending && entry.state != State::kFailedToStart) {
    return;
  }
  const judge::Account account = judge::account_of(
      controls_.log.events(), {.nodes = controls_.clients.size(), .were_started = true});
  if (entry.effect && std::ranges::any_of(account.abandoned, [&](const judge::AbandonedStep& step) {
        return step.fault_id == entry.effect->injection().id && !step.was_prevented;
      })) {
    return;  // That failure is the result.
  }
  const bool is_named = entries_.size() > 1 || !entry.steps.empty();
  const std::string progress =
      injections_of(entry) > 1 && !entry.visited.empty()
          ? fmt::format("it reached {} of {} nodes: ", entry.visited.size(), injections_of(entry))
          : "";
  outcome.missed.push_back((is_named ? entry.fault.text + ": " : "") + progress + entry.reason);
}

bool Injector::wait_until(Clock::time_point time) {
  std::unique_lock lock(mutex_);
  return !changed_.wait_until(lock, time, [this] { return load_over_; });
}

bool Injector::await_previous(Entry& entry, Clock::time_point due) {
  for (; wait_until(due); due = Clock::now() + kStep) {
    entry.previous->next_is_due = true;
    if (entry.previous->finished) {
      return true;
    }
    entry.reason = "the previous repetition had not ended; lengthen the interval";
  }
  return false;
}

void Injector::run(Entry& entry) {
  std::unique_lock lock(mutex_);
  const auto episode = static_cast<std::size_t>(entry.fault.episode);
  changed_.wait(lock, [&] { return load_over_ || episode < episode_starts_.size(); });
  const auto begun = load_over_ ? Clock::now() : episode_starts_[episode];
  lock.unlock();
  auto due = begun + entry.fault.at;
  if (entry.previous != nullptr && !await_previous(entry, due)) {
    return;
  }
  auto last_chance = last_chance_of(entry.fault, begun);
  if (entry.fault.trigger != Trigger::kNone) {
    if (!await_trigger(entry, begun)) {
      return;
    }
    due = Clock::now() + entry.fault.after_trigger;
    last_chance = std::max(last_chance, due);
  }
  // A node that does not come back ends the series, as it would for an operator.
  for (bool is_back = true; is_back; due = Clock::now() + kBetweenSlices) {
    is_back = inject_once(entry, due, last_chance);
    if (entry.state != State::kHealed || injections_of(entry) == 1 ||
        entry.visited.size() >= injections_of(entry)) {
      return;
    }
    if (!is_back && (entry.gave_up || has_exited(entry.steps.back()))) {
      return;  // That failure is the result.
    }
    become(entry, State::kPending,
           is_back ? "the run ended first; raise --measure" : "the last one had not caught up");
  }
}

bool Injector::inject_once(Entry& entry, Clock::time_point due, Clock::time_point last_chance) {
  const Fault& fault = entry.fault;
  do {
    if (due > last_chance || !wait_until(due)) {
      return false;
    }
    due = Clock::now() + kStep;
  } while (!claim(entry));
  entry.snapshots = watch_snapshots(fault, *entry.effect, controls_);
  Step step = Step::now(controls_.monitor);
  const auto injected = entry.effect->inject();
  const std::vector<Step>& procedure = entry.effect->steps();
  append(entry.steps, procedure);
  if (!injected) {
    if (procedure.empty()) {
      entry.effect->withdraw();
    }
    become(entry, State::kFailedToStart, injected.error());
    return false;
  }
  if (!procedure.empty()) {
    step = procedure.back();
  } else {
    step.record = entry.effect->injection();
    step.is_event = true;
    entry.steps.push_back(step);
  }
  append(entry.visited, step.record.nodes);
  if (!fault.kind().heals) {
    become(entry, step.record.confirmed ? State::kHealed : State::kFailedToStart,
           step.record.evidence);
    return true;
  }
  const bool in_time =
      wait_until(fault.length ? Clock::now() + *fault.length : Clock::time_point::max());
  return (in_time || entry.effect->heals_after_load()) && heal(entry);
}

bool Injector::is_taken(int node, const Fault& fault) const {
  return std::ranges::any_of(entries_, [&](const Entry& other) {
    if (other.state != State::kActive) {
      return false;
    }
    const Target target = other.fault.target();
    const std::vector<int>& hit = other.effect->targets();
    if (target != Target::kAll && (hit.empty() || hit.back() != node)) {
      return false;
    }
    if (fault.target() == Target::kAll) {
      return fault.kind().halts && other.fault.kind().halts;
    }
    // A second fault of one kind goes to another follower.
    return other.effect->removes_node() || (target != Target::kLeader && target == fault.target() &&
                                            &other.fault.kind() == &fault.kind());
  });
}

bool Injector::claim(Entry& entry) {
  const Fault& fault = entry.fault;
  // Among nodes that never name their leader, a rolling restart ends with node 0.
  const int leader = controls_.monitor != nullptr      ? controls_.monitor->current_leader().leader
                     : fault.target() == Target::kEach ? 0
                                                       : -1;
  entry.reason = leader < 0 && fault.target() != Target::kAll && fault.target() != Target::kNode
                     ? "no leader was known"
                     : "no suitable node was available";
  const auto& keepers = controls_.nodes.keepers().nodes;
  const std::vector<cluster::NodeView> views = node_views();
  // Repetitions stay with one follower until it leads, and so does a fault that it has triggered.
  const bool has_follower = fault.target() == Target::kFollower || fault.target() == Target::kLink;
  const int same = has_follower && entry.previous != nullptr && !entry.previous->visited.empty()
                       ? entry.previous->visited.back()
                   : has_follower ? entry.subject.value_or(leader)
                                  : leader;
  const bool takes_all = fault.target() == Target::kAll || fault.target() == Target::kEach;
  const auto is_free = [&](int node) {
    const auto i = static_cast<std::size_t>(node);
    const bool is_there =
        fault.kind().needs.supervisors
            ? i < keepers.size() && keepers[i]
            : i < views.size() && views[i].contact == cluster::NodeView::Contact::kAnswers;
    const bool takes_learners = node == leader || takes_all || fault.target() == Target::kNode;
    const bool is_member = i >= views.size() ? i < controls_.clients.size()
                           : takes_learners  ? !views[i].is_removed()
                                             : views[i].is_voter();
    return is_there && is_member && (same == leader || node == same) && !is_taken(node, fault);
  };
  const std::scoped_lock lock(mutex_);
  const auto is_under_way = [&](bool Needs::*need) {
    return fault.kind().needs.*need && std::ranges::any_of(entries_, [need](const Entry& other) {
             return other.state == State::kActive && other.fault.kind().needs.*need;
           });
  };
  // Two transfers at once would keep taking leadership from each other's node.
  if (const bool of_members = is_under_way(&Needs::membership);
      of_members || is_under_way(&Needs::leader_transfer)) {
    entry.reason =
        fmt::format("another change of the {} had not ended", of_members ? "members" : "leader");
    return false;
  }
  Targets targets = fault.kind().choose(
      fault,
      {.leader = leader,
       .nodes = static_cast<int>(node_count()),
       .is_free = is_free,
       .removed = static_cast<int>(std::ranges::count_if(views, &cluster::NodeView::is_removed)),
       .done = entry.visited});
  if (!targets) {
    return false;
  }
  if (!planned_) {
    planned_.emplace(controls_.log);
  }
  entry.effect = fault.kind().make(fault, *std::move(targets), controls_);
  entry.state = State::kActive;
  return true;
}

std::vector<cluster::NodeView> Injector::node_views() const {
  return controls_.monitor == nullptr ? std::vector<cluster::NodeView>()
                                      : controls_.monitor->nodes();
}

std::size_t Injector::node_count() const {
  return std::max(controls_.clients.size(),
                  std::min(node_views().size(), controls_.nodes.keepers().nodes.size()));
}

bool Injector::heal(Entry& entry) {
  const std::vector<cluster::NodeView> before = node_views();
  Step step = Step::now(controls_.monitor);
  const auto healed = entry.effect->heal();
  const record::FaultRecord& injection = entry.effect->injection();
  entry.steps.back().record = injection;
  step.record = entry.effect->healing();
  step.record.confirmed = healed.ok();
  if (healed) {
    become(entry, injection.confirmed ? State::kHealed : State::kFailedToStart, injection.evidence);
  } else {
    become(entry, State::kFailedToHeal, healed.error());
    step.record.evidence = healed.error();
    entry.effect->log(cluster::EventCode::kHealingAbandoned, std::nullopt,
                      fmt::format("{} was not completed: {}", entry.fault.text, healed.error()));
  }
  Step& healing = entry.steps.emplace_back(std::move(step));
  entry.is_undone = injections_of(entry) == 1;
  const bool is_back = healed && await_catch_up(entry, before, healing);
  if (healed && entry.snapshots && !interrupted_) {
    healing.record.returned = return_of(*entry.snapshots, healing.record);
  }
  return is_back;
}

bool Injector::has_exited(const Step& healing) const {
  const std::vector<cluster::Event> events = controls_.log.events();
  const auto since = std::ranges::lower_bound(events, healing.time, {}, &cluster::Event::time);
  const judge::Account account =
      judge::account_of({since, events.end()}, {.nodes = node_count(), .were_started = true});
  return std::ranges::any_of(healing.record.nodes, [&account](int node) {
    return node < std::ssize(account.nodes) &&
           account.nodes[static_cast<std::size_t>(node)].process ==
               judge::NodeAccount::Process::kExited;
  });
}

bool Injector::is_overtaken(const Entry& entry) {
  return entry.next_is_due && entry.fault.target() != Target::kEach;
}

bool Injector::await_ports(const Entry& entry, const Step& healing) const {
  for (const int node : healing.record.nodes) {
    while (!net::connect_to(controls_.clients.at(static_cast<std::size_t>(node)), kSlowHealing)) {
      if (giving_up_ || is_overtaken(entry) || has_exited(healing)) {
        return false;
      }
      std::this_thread::sleep_for(kStep);
    }
    controls_.log.record(cluster::EventCode::kReachable, node, "accepts connections again");
  }
  return true;
}

bool Injector::await_catch_up(Entry& entry, const std::vector<cluster::NodeView>& before,
                              Step& healing) const {
  if (controls_.monitor == nullptr || controls_.status.via_proxy) {
    healing.record.catch_up_unknown = "the nodes do not report their own status";
    const bool awaits = controls_.monitor == nullptr ? entry.fault.kind().halts
                                                     : entry.fault.target() == Target::kEach;
    return awaits && await_ports(entry, healing);
  }
  std::vector<int> nodes = healing.record.nodes;
  for (std::size_t node = 0; healing.record.nodes.empty() && node < before.size(); ++node) {
    if (before[node].last) {  // A fault without targets may have hit any node that was up.
      nodes.push_back(static_cast<int>(node));
    }
  }
  CatchUp catch_up(before, nodes, healing.time);
  if (!catch_up.is_observable()) {
    healing.record.catch_up_unknown = "the nodes do not report an applied index";
  }
  // An upgrade is complete only once its node has rejoined, so that gets the time of a recovery.
  const bool must_rejoin = entry.fault.target() == Target::kEach;
  const auto is_over = [&] {
    return interrupted_ ||
           (giving_up_ && (!must_rejoin || Clock::now() >= healing.time + controls_.patience));
  };
  for (; !is_over(); std::this_thread::sleep_for(kStep)) {
    const std::vector<cluster::NodeView> views = node_views();
    for (std::size_t node = before.size(); node < views.size(); ++node) {
      catch_up.include(static_cast<int>(node));
    }
    if (catch_up.is_done(views)) {
      if (catch_up.is_observable()) {
        healing.record.catch_up_s = load::seconds(Clock::now() - healing.time);
      }
      return true;
    }
    if (has_exited(healing) || is_overtaken(entry)) {
      return false;
    }
  }
  if (interrupted_ && catch_up.is_observable()) {
    healing.record.catch_up_unknown = "the run was interrupted";
  }
  if (must_rejoin && !interrupted_) {
    entry.gave_up = true;
    entry.effect->log(cluster::EventCode::kRejoinAbandoned, nodes.front(),
                      fmt::format("node{} did not rejoin within {:g} s of its restart",
                                  nodes.front(), load::seconds(controls_.patience)));
  }
  return false;
}

}  // namespace raftperf::fault
