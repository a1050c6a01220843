// SPDX-License-Identifier: Apache-2.0
#include "cluster/member_watch.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <condition_variable>
#include <mutex>
#include <utility>

#include "cluster/advertised_member.h"
#include "cluster/member_lists.h"

namespace raftperf::cluster {
namespace {

constexpr std::chrono::milliseconds kListTimeout{500};

/// In some libraries, a leader that becomes a learner goes on leading.
bool takes_part(const NodeView& view) {
  return view.is_voter() ||
         (!view.is_removed() && view.last && view.last->role == NodeStatus::Role::kLeader);
}

/// The node's applied index; 0 if it cannot report the membership.
std::uint64_t progress(const NodeView& view) {
  const bool can_tell = view.contact == NodeView::Contact::kAnswers && takes_part(view);
  return can_tell ? view.last->applied_index : 0;
}

}  // namespace

std::size_t node_to_list_members(std::span<const NodeView> views) {
  // A follower that was asked a moment later seems to be ahead, and its list may be wrong.
  if (const auto leader = static_cast<std::size_t>(decide_leader(views).leader);
      leader < views.size() && progress(views[leader]) > 0) {
    return leader;
  }
  return static_cast<std::size_t>(std::ranges::max_element(views, {}, progress) - views.begin());
}

MemberWatch::MemberWatch(StatusSource source, const Endpoints& spares, Monitor& monitor,
                         EventLog& log, std::chrono::milliseconds interval, Listener listener)
    : source_(std::move(source)),
      planned_(monitor.addresses()),
      monitor_(monitor),
      log_(log),
      listener_(std::move(listener)),
      serving_(monitor.addresses()) {
  planned_.insert(planned_.end(), spares.begin(), spares.end());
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
  const std::size_t node = node_to_list_members(views);
  const std::uint64_t applied = progress(views[node]);
  if (applied == 0 || applied < listed_at_) {
    return {};
  }
  if (!probes_.contains(node)) {
    auto made = make_probes(source_, {monitor_.addresses()[node]});
    if (!made) {
      return {};
    }
    probes_[node] = *std::move(made);
  }
  std::vector<Member> members = probes_.at(node).front()->members(kListTimeout);
  listed_at_ = members.empty() ? listed_at_ : applied;
  return members;
}

int MemberWatch::find_node(const Member& member, const std::vector<NodeView>& views) {
  if (member.node >= 0) {
    for (auto next = monitor_.addresses().size(); std::cmp_less_equal(next, member.node); ++next) {
      if (next >= planned_.size() || !monitor_.add_node(planned_[next])) {
        return -1;
      }
      monitor_.set_removed(static_cast<int>(next));  // Until it is listed.
    }
    return member.node;
  }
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

void MemberWatch::note_member(int node, const Member& member, bool is_new) {
  const NodeView before = monitor_.set_member(node, member);
  is_new = is_new || before.is_removed();
  const Votes votes = member.is_learner ? kNoVote : member.votes;
  const Votes earlier = before.is_voter() ? before.votes : kNoVote;
  if (!is_new && (votes == earlier || !before.listed_id)) {
    return;
  }
  constexpr std::array kStandings{", a learner", ", an incoming voter", ", an outgoing voter", ""};
  log_.record(
      {.time = {},
       .node = node,
       .code = is_new                    ? EventCode::kMemberAdded
               : (votes & ~earlier) != 0 ? EventCode::kMemberPromoted
                                         : EventCode::kMemberDemoted,
       .detail = fmt::format("member {}{}", id_text(member.id, source_), kStandings.at(votes)),
       .votes = votes});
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
    log_.record(EventCode::kMemberRemoved, known.second, "member " + id_text(known.first, source_));
    monitor_.set_removed(known.second);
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
    note_member(node, member, !is_known && !is_first && !first_voters_.contains(member.id));
  }
  Endpoints serving = monitor_.addresses();
  const std::vector<NodeView> latest = monitor_.nodes();
  for (std::size_t node = 0; node < serving.size(); ++node) {
    serving[node] = takes_part(latest[node]) ? serving[node] : net::Endpoint();
  }
  if (serving != serving_) {
    listener_(serving_ = std::move(serving));
  }
}

}  // namespace raftperf::cluster
