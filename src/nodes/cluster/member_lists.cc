// SPDX-License-Identifier: Apache-2.0
#include "cluster/member_lists.h"

#include <fmt/format.h>

#include <array>
#include <map>
#include <thread>

#include "drivers/protocol.h"

namespace raftperf::cluster {
namespace {

constexpr std::chrono::milliseconds kListWithin{500};
constexpr std::chrono::milliseconds kListLook{20};
// A node may show a change a little later than the index at which it has applied it.
constexpr std::chrono::seconds kAgreeWithin{2};

/// Empty if the node has no committed list.
std::string list_text(StatusProbe& probe, const StatusSource& source) {
  constexpr std::array kStandings{" (learner)", " (incoming)", " (outgoing)", ""};
  std::map<std::uint64_t, std::string> by_id;
  for (const Member& member : probe.members(kListWithin)) {
    by_id[member.id] =
        id_text(member.id, source) + kStandings.at(member.is_learner ? kNoVote : member.votes);
  }
  std::string text;
  for (const auto& [id, entry] : by_id) {
    text.append(text.empty() ? "" : ", ").append(entry);
  }
  return text;
}

}  // namespace

std::string id_text(std::uint64_t member, const StatusSource& source) {
  return drivers::protocol_named(source.protocol).member_control ==
                 drivers::MemberControl::kAnywhere
             ? fmt::format("{:x}", member)
             : std::to_string(member);
}

bool compare_member_lists(const StatusSource& source, const Monitor& monitor, EventLog& log) {
  using Clock = std::chrono::steady_clock;
  const auto probes = make_probes(source, monitor.addresses());
  std::string agreed;
  Clock::time_point agreed_at;
  std::optional<std::uint64_t> goal;  // The leader's applied index, some time after `agreed_at`.
  std::map<std::size_t, Clock::time_point> differs_since;
  for (const auto end = Clock::now() + 2 * kAgreeWithin; probes && Clock::now() < end;
       std::this_thread::sleep_for(kListLook)) {
    const std::vector<NodeView> views = monitor.nodes();
    const auto leader = static_cast<std::size_t>(decide_leader(views).leader);
    if (leader >= probes->size()) {
      return true;  // Other rules judge a cluster without a leader.
    }
    if (std::string list = list_text(*(*probes)[leader], source); list != agreed || list.empty()) {
      agreed = std::move(list);
      agreed_at = Clock::now();
      goal.reset();
      differs_since.clear();
    } else if (!goal && views[leader].last && views[leader].asked > agreed_at) {
      goal = views[leader].last->applied_index;
    }
    bool is_open = agreed.empty();
    for (std::size_t node = 0; node < probes->size() && !agreed.empty(); ++node) {
      const NodeView& view = views[node];
      const bool counts = !view.is_removed() && view.contact == NodeView::Contact::kAnswers;
      const std::string own = counts ? list_text(*(*probes)[node], source) : agreed;
      is_open = is_open || own != agreed;
      if (own == agreed || own.empty() || !goal || view.last->applied_index < *goal) {
        differs_since.erase(node);
      } else if (Clock::now() >=
                 differs_since.try_emplace(node, Clock::now()).first->second + kAgreeWithin) {
        log.record(EventCode::kMembersDiffer, static_cast<int>(node),
                   fmt::format("node{} and its leader have applied the same log, but node{} has "
                               "the members {}, and node{} has {}",
                               node, node, own, leader, agreed));
        return false;
      }
    }
    if (!is_open) {
      break;
    }
  }
  return true;
}

}  // namespace raftperf::cluster
