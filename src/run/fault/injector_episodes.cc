// SPDX-License-Identifier: Apache-2.0
//
// The part of the injector that ends an episode, and begins the next once the cluster serves again.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "base/collections.h"
#include "cluster/member_lists.h"
#include "fault/injector.h"
#include "fault/trigger_watch.h"
#include "judge/account.h"
#include "metrics/window.h"

namespace raftperf::fault {
namespace {

constexpr std::chrono::milliseconds kEpisodeLook{10};

/// The account's times count from now. During a membership change, raftperf ends a node's process
/// before it starts the new member there, and a member may exit before its removal is noticed.
bool is_a_node_down(const judge::Account& account, bool is_changing) {
  const double noticed_s = -load::seconds(cluster::kRemovalNoticedWithin);
  for (int number = 0; number < std::ssize(account.nodes); ++number) {
    const judge::NodeAccount& node = account.nodes[static_cast<std::size_t>(number)];
    const bool may_be_leaving =
        node.process == judge::NodeAccount::Process::kEnded ||
        std::ranges::any_of(account.exits, [&](const judge::ExitAccount& exit) {
          return exit.node == number && exit.at_s > noticed_s;
        });
    if (node.role != judge::NodeAccount::Role::kNoMember && !node.should_answer() &&
        !(is_changing && may_be_leaving)) {
      return true;
    }
  }
  return false;
}

}  // namespace

void Injector::conduct_episodes() {
  for (int episode = 0;; ++episode) {
    const auto first =
        std::ranges::find(entries_, episode, [](const Entry& each) { return each.fault.episode; });
    if (first != entries_.end() && !first->fault.recovers_within) {
      return;  // These faults have the rest of the window.
    }
    if (first == entries_.end() || !await_healing(episode) || !await_recovery(first->fault)) {
      ends_load_ = true;
      return;
    }
    const std::scoped_lock lock(mutex_);
    episode_starts_.push_back(Clock::now());
    changed_.notify_all();
  }
}

Injector::Clock::time_point Injector::last_chance_of(const Fault& fault,
                                                     Clock::time_point begun) const {
  if (!fault.recovers_within || fault.target() == Target::kEach) {
    return Clock::time_point::max();
  }
  std::chrono::nanoseconds span{0};
  for (const Entry& entry : entries_) {
    if (const Fault& other = entry.fault; other.episode == fault.episode) {
      span = std::max(span, other.at + other.length.value_or(std::chrono::nanoseconds{0}));
    }
  }
  return begun + span + *fault.recovers_within;
}

bool Injector::await_trigger(Entry& entry, Clock::time_point begun) {
  const Fault& fault = entry.fault;
  const std::chrono::milliseconds between_looks{fault.trigger == Trigger::kSnapshot ? 20 : 2};
  const TriggerWatch watch(fault.trigger, controls_, begun);
  const auto may_cause_it = [&](const Entry& other) {
    return other.fault.episode == fault.episode && other.fault.trigger == Trigger::kNone &&
           !other.finished;
  };
  entry.reason = fmt::format("its event, {}, did not happen", to_string(fault.trigger));
  // An episode ends without the event, once its other faults have ended or the wait is too long.
  for (bool is_last_look = false; !is_last_look && wait_until(Clock::now() + between_looks);) {
    is_last_look = Clock::now() > last_chance_of(fault, begun) ||
                   (fault.recovers_within && std::ranges::none_of(entries_, may_cause_it));
    entry.subject = watch.look();
    if (entry.subject) {
      entry.reason = "the run ended first";
      return true;
    }
  }
  return false;
}

bool Injector::is_changing_members(const Entry& entry) {
  const std::scoped_lock lock(mutex_);
  return entry.fault.kind().needs.membership && entry.state == State::kActive && !entry.finished;
}

bool Injector::await_healing(int episode) {
  const auto is_under_way = [this, episode](const Entry& entry) {
    return entry.fault.episode == episode && !entry.is_undone && !entry.finished &&
           !is_changing_members(entry);
  };
  while (std::ranges::any_of(entries_, is_under_way)) {
    if (!wait_until(Clock::now() + kEpisodeLook)) {
      return false;
    }
  }
  return true;
}

bool Injector::do_nodes_answer(Clock::time_point since) const {
  return std::ranges::all_of(node_views(), [since](const cluster::NodeView& view) {
    return view.is_removed() ||
           (view.contact == cluster::NodeView::Contact::kAnswers && view.asked > since);
  });
}

std::uint64_t Injector::applied_operations() const {
  std::uint64_t most = 0;
  for (const cluster::NodeView& view : node_views()) {
    most = std::max(most, view.last ? view.last->operation_count.value_or(0) : 0);
  }
  return most;
}

void Injector::report_stall(const Fault& of_episode, Clock::duration length) {
  std::vector<std::string_view> names;
  for (const Entry& entry : entries_) {
    if (entry.fault.episode == of_episode.episode && !contains(names, entry.fault.name)) {
      names.push_back(entry.fault.name);
    }
  }
  controls_.log.record(
      cluster::EventCode::kServiceAbandoned, std::nullopt,
      fmt::format("the cluster acknowledged no write for {:.1f} s after the end of episode {} ({})",
                  load::seconds(length), of_episode.episode_number(), fmt::join(names, ", ")));
}

bool Injector::await_recovery(const Fault& of_episode) {
  auto healed = Clock::now();
  const auto is_catching_up = [&of_episode](const Entry& entry) {
    return entry.fault.episode == of_episode.episode && !entry.finished;
  };
  const auto changes_members = [](const Entry& entry) {
    return entry.fault.kind().needs.membership;
  };
  std::uint64_t applied_halfway = 0;
  // The limit runs only once the nodes are up, since a start has its own.
  for (auto complete = healed; wait_until(Clock::now() + kEpisodeLook);) {
    const auto now = Clock::now();
    // A membership change may take long, but only while the cluster serves.
    const bool is_changing = std::ranges::any_of(
        entries_, [this](const Entry& entry) { return is_changing_members(entry); });
    if (is_changing && served_at_.load() > healed) {
      healed = complete = now;
    }
    const judge::Account account = judge::account_of(
        controls_.log.events(),
        {.nodes = controls_.clients.size(), .window_start = now, .were_started = true});
    if (!account.abandoned.empty() || is_a_node_down(account, is_changing)) {
      why_no_episode_ = "a node was down";
      return false;
    }
    const bool is_starting = controls_.monitor == nullptr
                                 ? contains(account.nodes, judge::NodeAccount::Process::kRestarting,
                                            &judge::NodeAccount::process)
                                 : !do_nodes_answer(healed);
    const bool serves = served_at_.load() > healed;
    if (serves && !is_starting && std::ranges::none_of(entries_, is_catching_up)) {
      why_no_episode_ = "the nodes disagreed on the members";
      return std::ranges::none_of(entries_, changes_members) ||
             cluster::compare_member_lists(controls_.status, *controls_.monitor, controls_.log);
    }
    complete = is_starting && now < healed + controls_.patience ? now : complete;
    if (now < complete + *of_episode.recovers_within / 2) {
      applied_halfway = applied_operations();
    }
    if (now < complete + *of_episode.recovers_within) {
      continue;
    }
    // A backlog can make every reply too late, although the cluster commits.
    has_stalled_ = !serves && applied_operations() <= applied_halfway;
    why_no_episode_ = serves         ? "a node had not caught up"
                      : has_stalled_ ? "the cluster had stalled"
                                     : "the cluster was overloaded";
    if (has_stalled_) {
      report_stall(of_episode, now - healed);
    }
    return false;
  }
  return false;
}

}  // namespace raftperf::fault
