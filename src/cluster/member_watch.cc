// SPDX-License-Identifier: Apache-2.0
#include "cluster/member_watch.h"

#include <fmt/format.h>

#include <algorithm>
#include <condition_variable>
#include <mutex>
#include <utility>

#include "cluster/advertised_member.h"

namespace raftperf::cluster {
namespace {

using Membership = NodeView::Membership;

constexpr std::chrono::milliseconds kListTimeout{500};

}  // namespace

MemberWatch::MemberWatch(StatusSource source, Monitor& monitor, EventLog& log,
                         std::chrono::milliseconds interval, Listener listener)
    : source_(std::move(source)),
      monitor_(monitor),
      log_(log),
      listener_(std::move(listener)),
      serving_(monitor.addresses()) {
  look();
  thread_ = std::jthread([this, interval](const std::stop_token& stop) {
    std::mutex mutex;
    std::unique_lock lock(mutex);
    std::condition_variable_any stopped;
    while (!stopped.wait_for(lock, stop, interval, [&stop] { return stop.stop_requested(); })) {
      look();
    }
  });
}

std::vector<Member> MemberWatch::ask_for_list(const std::vector<NodeView>& views) {
  const auto progress = [](const NodeView& view) {
    const bool can_tell = view.contact == NodeView::Contact::kAnswers && view.is_voter();
    return can_tell ? view.last->applied_index : 0;
  };
  const auto furthest = std::ranges::max_element(views, {}, progress);
  if (progress(*furthest) == 0 || progress(*furthest) < listed_at_) {
    return {};
  }
  const auto node = static_cast<std::size_t>(furthest - views.begin());
  if (!probes_.contains(node)) {
    auto made = make_probes(source_, {monitor_.addresses()[node]});
    if (!made) {
      return {};
    }
    probes_[node] = *std::move(made);
  }
  std::vector<Member> members = probes_.at(node).front()->members(kListTimeout);
  listed_at_ = members.empty() ? listed_at_ : progress(*furthest);
  return members;
}

int MemberWatch::find_node(const Member& member, const std::vector<NodeView>& views) {
  std::uint64_t cluster_id = 0;
  for (std::size_t node = 0; node < views.size(); ++node) {
    if (const auto& status = views[node].last) {
      if (status->member_id == member.id) {
        return static_cast<int>(node);
      }
      cluster_id = status->cluster_id;
    }
  }
  if (member.address.empty() || first_voters_.contains(member.id) ||
      (member.is_learner && first_learners_.contains(member.id))) {
    return -1;
  }
  const auto reached = reach_member(member.address, source_, cluster_id);
  if (!reached || reached->member_id != member.id ||
      std::ranges::count(monitor_.addresses(), reached->address) > 0) {
    return -1;  // In the last case, the monitor is about to hear from it.
  }
  const auto added = monitor_.add_node(reached->address);
  return added ? *added : -1;
}

void MemberWatch::look() {
  const std::vector<NodeView> views = monitor_.nodes();
  const bool is_first = listed_at_ == 0;
  const std::vector<Member> members = ask_for_list(views);
  if (members.empty()) {
    return;
  }
  std::erase_if(nodes_, [&](const auto& known) {
    if (std::ranges::count(members, known.first, &Member::id) > 0) {
      return false;
    }
    log_.record(EventCode::kMemberRemoved, known.second, fmt::format("member {:x}", known.first));
    monitor_.set_membership(known.second, Membership::kRemoved);
    return true;
  });
  for (const Member& member : members) {
    if (is_first) {
      (member.is_learner ? first_learners_ : first_voters_).insert(member.id);
    }
    const bool is_known = nodes_.contains(member.id);
    const int node = is_known ? nodes_.at(member.id) : find_node(member, views);
    if (node < 0) {
      continue;
    }
    nodes_[member.id] = node;
    const Membership now = member.is_learner ? Membership::kLearner : Membership::kVoter;
    const bool has_changed = monitor_.set_membership(node, now) != now;
    if (!is_known && !is_first && !first_voters_.contains(member.id)) {
      log_.record({.time = {},
                   .node = node,
                   .code = EventCode::kMemberAdded,
                   .detail = fmt::format("member {:x}{}", member.id,
                                         member.is_learner ? ", a learner" : ""),
                   .is_learner = member.is_learner});
    } else if (is_known && has_changed) {
      log_.record(EventCode::kMemberPromoted, node, fmt::format("member {:x}", member.id));
    }
  }
  Endpoints serving = monitor_.addresses();
  const std::vector<NodeView> latest = monitor_.nodes();
  for (std::size_t node = 0; node < serving.size(); ++node) {
    serving[node] = latest[node].is_voter() ? serving[node] : net::Endpoint();
  }
  if (serving != serving_) {
    listener_(serving_ = std::move(serving));
  }
}

}  // namespace raftperf::cluster
