// SPDX-License-Identifier: Apache-2.0
#include "cluster/monitor.h"

#include <fmt/format.h>

#include <algorithm>
#include <system_error>
#include <thread>
#include <utility>

namespace raftperf::cluster {
namespace {

using Clock = std::chrono::steady_clock;
using Contact = NodeView::Contact;

}  // namespace

Result<std::unique_ptr<Monitor>> Monitor::start(const StatusSource& source,
                                                const std::vector<net::Endpoint>& nodes,
                                                EventLog& log, const Options& options) {
  TRY_ASSIGN(auto probes, make_probes(source, nodes));
  return std::unique_ptr<Monitor>(new Monitor(source, nodes, std::move(probes), log, options));
}

Monitor::Monitor(StatusSource source, Endpoints addresses, Probes probes, EventLog& log,
                 const Options& options)
    : options_(options),
      source_(std::move(source)),
      log_(log),
      probes_(std::move(probes)),
      addresses_(std::move(addresses)),
      views_(probes_.size()) {
  try {
    for (std::size_t node = 0; node < probes_.size(); ++node) {
      threads_.emplace_back([this, node, &probe = *probes_[node]] { watch_node(node, probe); });
    }
  } catch (const std::system_error&) {  // no thread is left on this machine
    stop();
    throw;
  }
}

Monitor::~Monitor() { stop(); }

void Monitor::stop() {
  {
    const std::scoped_lock lock(mutex_);
    stopping_ = true;
  }
  changed_.notify_all();
  for (std::thread& thread : threads_) {
    thread.join();
  }
}

void Monitor::set_interval(std::chrono::milliseconds interval) {
  const std::scoped_lock lock(mutex_);
  options_.interval = interval;
  calm_interval_ = {};
  changed_.notify_all();
}

void Monitor::set_calm_interval(std::chrono::milliseconds interval) {
  const std::scoped_lock lock(mutex_);
  calm_interval_ = interval;
}

void Monitor::pause() {
  const std::scoped_lock lock(mutex_);
  watches_from_ = Clock::time_point::max();
}

void Monitor::resume() {
  const std::scoped_lock lock(mutex_);
  watches_from_ = Clock::now();
  changed_.notify_all();
}

std::chrono::milliseconds Monitor::interval() const {
  const auto leader = static_cast<std::size_t>(published_.leader);
  const bool is_calm = leader < views_.size() && views_[leader].contact == Contact::kAnswers;
  return is_calm ? std::max(calm_interval_, options_.interval) : options_.interval;
}

LeaderView Monitor::current_leader() const {
  const std::scoped_lock lock(mutex_);
  return published_;
}

Monitor::Subscription::Subscription(Monitor& monitor,
                                    std::function<void(const LeaderView&)> listener)
    : monitor_(monitor) {
  const std::scoped_lock lock(monitor_.mutex_);
  listener(monitor_.published_);
  monitor_.listener_ = std::move(listener);
}

Monitor::Subscription::~Subscription() {
  const std::scoped_lock lock(monitor_.mutex_);
  monitor_.listener_ = nullptr;
}

std::uint64_t Monitor::leader_changes() const {
  const std::scoped_lock lock(mutex_);
  return changes_.count();
}

std::uint64_t Monitor::elections() const {
  const std::scoped_lock lock(mutex_);
  return changes_.count_with_unseen();
}

std::vector<NodeView> Monitor::nodes() const {
  const std::scoped_lock lock(mutex_);
  return views_;
}

Endpoints Monitor::addresses() const {
  const std::scoped_lock lock(mutex_);
  return addresses_;
}

Result<int> Monitor::add_node(const net::Endpoint& address) {
  TRY_ASSIGN(Probes made, make_probes(source_, {address}));
  StatusProbe& probe = *probes_.emplace_back(std::move(made.front()));
  const std::scoped_lock lock(mutex_);
  const std::size_t node = views_.size();
  addresses_.push_back(address);
  views_.push_back({.last = {}, .membership = NodeView::Membership::kLearner});
  threads_.emplace_back([this, node, &probe] { watch_node(node, probe); });
  return static_cast<int>(node);
}

void Monitor::set_removed(int node) {
  const std::scoped_lock lock(mutex_);
  const auto index = static_cast<std::size_t>(node);
  views_.at(index).membership = NodeView::Membership::kRemoved;
  if (Silence* silence = lasting_silence(index)) {
    silence->until = Clock::now();
    if (*silence->until - silence->from < kRemovalNoticedWithin) {
      silences_.erase(silences_.begin() + (silence - silences_.data()));
    }
  }
}

NodeView Monitor::set_member(int node, const Member& member) {
  const std::scoped_lock lock(mutex_);
  NodeView& view = views_.at(static_cast<std::size_t>(node));
  NodeView before = view;
  view.membership =
      member.is_learner ? NodeView::Membership::kLearner : NodeView::Membership::kVoter;
  view.listed_id = member.id;
  view.votes = member.votes;
  return before;
}

Silence* Monitor::lasting_silence(std::size_t node) {
  const auto found =
      std::find_if(silences_.rbegin(), silences_.rend(),
                   [node](const Silence& each) { return each.node == static_cast<int>(node); });
  return found == silences_.rend() || found->until ? nullptr : &*found;
}

std::vector<Silence> Monitor::silences() const {
  const std::scoped_lock lock(mutex_);
  return silences_;
}

std::vector<RoleHistory::Entry> Monitor::role_history() const {
  const std::scoped_lock lock(mutex_);
  return roles_.entries();
}

std::optional<LeaderView> Monitor::wait_for_leader(std::chrono::milliseconds timeout) const {
  std::unique_lock lock(mutex_);
  const bool there =
      changed_.wait_until(lock, Clock::now() + timeout, [this] { return published_.leader >= 0; });
  return there ? std::optional<LeaderView>(published_) : std::nullopt;
}

void Monitor::watch_node(std::size_t node, StatusProbe& probe) {
  auto due = Clock::now();
  while (true) {
    std::string problem;
    const auto asked = Clock::now();
    const NodeView fresh = ask(probe, options_.timeout, problem);
    note(node, asked, fresh, problem);
    std::unique_lock lock(mutex_);
    // A slow answer skips turns rather than being made up for by a burst.
    const auto previous = due;
    const auto answered = Clock::now();
    do {
      due = std::max(previous + interval(), answered);
    } while (!stopping_ && changed_.wait_until(lock, due) == std::cv_status::no_timeout);
    changed_.wait(lock, [this] { return stopping_ || watches_from_ <= Clock::now(); });
    if (stopping_) {
      return;
    }
    due = Clock::now() - due > interval() ? Clock::now() : due;
  }
}

void Monitor::note_contact(std::size_t node, Clock::time_point asked, const NodeView& fresh,
                           const std::string& problem) {
  const bool answers = fresh.contact == Contact::kAnswers;
  if (Silence* silence = lasting_silence(node)) {
    // A process that dies slowly is silent until it has closed its port.
    silence->refused = silence->refused || fresh.contact == Contact::kGone;
    if (answers) {
      log_.record(EventCode::kReachable, static_cast<int>(node), "responds again");
      silence->until = Clock::now();
    }
  } else if (!answers && !views_[node].is_removed()) {
    changed_.notify_all();  // The others may be waiting for the calm interval.
    log_.record(EventCode::kNotReachable, static_cast<int>(node), problem);
    silences_.push_back({.node = static_cast<int>(node),
                         .was_leader = published_.leader == static_cast<int>(node),
                         .refused = fresh.contact == Contact::kGone,
                         .from = asked});
  }
}

void Monitor::note(std::size_t node, Clock::time_point asked, const NodeView& fresh,
                   const std::string& problem) {
  const std::scoped_lock lock(mutex_);
  if (asked < watches_from_) {
    return;
  }
  note_contact(node, asked, fresh, problem);
  NodeView& view = views_[node];
  view.contact = fresh.contact;
  if (fresh.last) {
    view.last = fresh.last;
    view.asked = fresh.asked;
    view.answered = fresh.answered;
  }
  if (fresh.last && fresh.last->leader_id != 0) {  // A probe does not know the nodes that joined.
    const auto leading = std::ranges::find_if(views_, [&fresh](const NodeView& each) {
      return each.last && each.last->member_id == fresh.last->leader_id;
    });
    view.last->node = static_cast<int>(node);
    view.last->leader = static_cast<int>(leading - views_.begin());
  }
  roles_.add(static_cast<int>(node), fresh.contact == Contact::kSilent ? asked : Clock::now(),
             view);
  // Else the first leader would be whichever claimant responds first, and the true one a change.
  if (std::ranges::count(views_, Contact::kUnknown, &NodeView::contact) == 0) {
    publish(decide_leader(views_));
  }
}

void Monitor::publish(const LeaderView& view) {
  if (view == published_) {
    return;
  }
  if (view.leader >= 0) {
    if (last_leader_) {
      changes_.add(*last_leader_, view);
    }
    if (last_leader_ && last_leader_->leader != view.leader) {
      log_.record(EventCode::kLeaderChanged, view.leader,
                  fmt::format("node {} -> node {}", last_leader_->leader, view.leader));
    }
    if (last_leader_ && last_leader_->term != view.term) {
      log_.record(EventCode::kTermChanged, view.leader,
                  fmt::format("term {} -> {}", last_leader_->term, view.term));
    }
    last_leader_ = view;
  } else if (published_.leader >= 0) {
    log_.record(EventCode::kLeaderLost, published_.leader,
                fmt::format("no leader is known; the highest term is {}", view.term));
  }
  published_ = view;
  if (listener_) {
    listener_(view);
  }
  changed_.notify_all();
}

}  // namespace raftperf::cluster
