// SPDX-License-Identifier: Apache-2.0
//
// The faults that change the members.
#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <sstream>

#include "fault/kinds/member_change.h"

namespace raftperf::fault {
namespace {

constexpr std::string_view kWithTransfer = "transfer";
constexpr std::chrono::seconds kHandoverPatience{10};

/// With a target it replaces that node on its machine; without one it adds the next spare node.
class Replacement final : public MemberChange {
 public:
  using MemberChange::MemberChange;

  Result<void> inject() override {
    node_ = targets_.empty() ? static_cast<int>(views().size()) : targets_[0];
    if (node_ >= std::ssize(controls_.peers)) {
      return Error::unavailable("no spare node is left");
    }
    if (!targets_.empty() && cluster::count_voters(views()) < 2) {
      return Error::unavailable("it was the only voter");
    }
    return carry_out([this]() -> Result<void> {
      TRY(fault_.argument == kWithTransfer ? hand_over() : Result<void>());
      TRY(targets_.empty() ? Result<void>() : remove());
      return admit();
    });
  }

  [[nodiscard]] bool removes_node() const override { return true; }

 private:
  Result<void> hand_over() {
    TRY_ASSIGN(const int successor, other_voter());
    TRY_ASSIGN(auto probe,
               cluster::ClusterProbe::create(controls_.status, controls_.monitor->addresses()));
    attempt_ = Step::now(controls_.monitor);
    controls_.log.record(cluster::EventCode::kTransfer, successor, fault_.text);
    TRY(probe.transfer_leader(successor, kHandoverPatience));
    TRY(repeat("the transfer", [&]() -> Result<void> {
      const bool is_seen = controls_.monitor->current_leader().leader == successor;
      return is_seen ? Result<void>() : Error::unavailable("the new leader did not respond");
    }));
    note("transferred", fmt::format("node{} leads", successor));
    return {};
  }

  Result<void> remove() {
    TRY_ASSIGN(const std::uint64_t id, id_of(node_));
    TRY(insist("the removal", [&](cluster::StatusProbe& probe) {
      return probe.remove_member(id, kChangeTimeout);
    }));
    const std::size_t step = note_request();
    steps_[step].is_event = true;
    TRY(confirm(step, "removed", lacks_member(id), controls_.is_overdue));
    return repeat("the removal", [&]() -> Result<void> {
      return view_of(node_).is_removed() ? Result<void>()
                                         : Error::unavailable("the member is still listed");
    });
  }
};

class Removal final : public MemberChange {
 public:
  using MemberChange::MemberChange;

  Result<void> inject() override {
    node_ = targets_.front();
    if (cluster::count_voters(views()) < 2) {
      return Error::unavailable("it was the only voter");
    }
    TRY_ASSIGN(const std::uint64_t id, id_of(node_));
    return request_once(
        "removed",
        [&](cluster::StatusProbe& probe) { return probe.remove_member(id, kChangeTimeout); },
        lacks_member(id));
  }
};

/// "0+2" as {0, 2}; empty if it is no such list.
std::set<int> nodes_in(const std::string& list) {
  constexpr int kNodesMax = 64;
  std::set<int> nodes;
  std::istringstream words(list + "+");
  for (std::string word; std::getline(words, word, '+');) {
    const int node = Fault{.argument = word}.node();
    if (node < 0 || node >= kNodesMax || !nodes.insert(node).second) {
      return {};
    }
  }
  return nodes;
}

class NewVoters final : public MemberChange {
 public:
  using MemberChange::MemberChange;

  Result<void> inject() override {
    const std::set<int> wanted = nodes_in(fault_.argument);
    std::vector<std::uint64_t> ids;
    for (const int node : wanted) {
      if (view_of(node).is_removed()) {
        return Error::unavailable("node{} was no member", node)
            .advise("put restore-members before it");
      }
      TRY_ASSIGN(ids.emplace_back(), id_of(node));
    }
    const auto are_voters = [&ids](std::span<const cluster::Member> members) {
      const auto is_wanted_voter = [&ids](const cluster::Member& member) {
        return !member.is_learner && member.votes == cluster::kBothVotes &&
               std::ranges::count(ids, member.id) > 0;
      };
      return std::ranges::count_if(members, is_wanted_voter) == std::ssize(ids) &&
             std::ranges::count(members, false, &cluster::Member::is_learner) == std::ssize(ids);
    };
    if (is_listed(are_voters)) {
      return Error::unavailable("those were the voters already");
    }
    return request_once(
        "changed",
        [&](cluster::StatusProbe& probe) { return probe.set_voters(ids, kChangeTimeout); },
        are_voters);
  }
};

class Restoration final : public MemberChange {
 public:
  using MemberChange::MemberChange;

  Result<void> inject() override {
    attempt_ = Step::now(controls_.monitor);
    TRY(carry_out([this] { return restore(); }));
    if (steps_.empty()) {
      node_ = -1;
      note(std::string(record::kNothingToDo), "all nodes were voters");
    }
    return {};
  }

 private:
  Result<void> restore() {
    for (node_ = 0; node_ < std::ssize(controls_.clients); ++node_) {
      const cluster::NodeView view = view_of(node_);
      if (view.is_removed()) {
        TRY(admit());
      } else if (!view.is_voter() || view.votes != cluster::kBothVotes) {
        TRY(promote(view.listed_id.value_or(0)));
        TRY(repeat("promotion", [this]() -> Result<void> {
          return view_of(node_).is_voter() ? Result<void>()
                                           : Error::unavailable("it is not listed as a voter");
        }));
      }
    }
    return {};
  }
};

Result<void> parse_replacement(Fault& fault) {
  return fault.argument.empty() || fault.argument == kWithTransfer
             ? Result<void>()
             : Error::invalid("only `transfer` may follow the colon");
}

Result<void> check_removal(const Fault& /*fault*/, int nodes) {
  return nodes > 1 ? Result<void>()
                   : Error::invalid("the only member cannot be removed").advise("use add-learner");
}

Result<void> parse_voters(Fault& fault) {
  return nodes_in(fault.argument).empty()
             ? Error::invalid("expected different nodes after ':', joined by '+'")
             : Result<void>();
}

Result<void> check_voters(const Fault& fault, int nodes) {
  const int last = *nodes_in(fault.argument).rbegin();
  if (nodes == 1) {
    return Error::invalid("a cluster of one node has no other voters")
        .advise("raise --cluster-size");
  }
  return last < nodes ? Result<void>()
                      : Error::invalid("there is no node{}", last).advise("raise --cluster-size");
}

constexpr std::string_view kChanges = "membership changes";

}  // namespace

extern const Kind kReplacement{.needs = {.membership = true},
                               .heals = false,
                               .tests = kChanges,
                               .parse = parse_replacement,
                               .check = check_removal,
                               .make = make_effect<Replacement>};
extern const Kind kNewMember{.needs = {.membership = true, .spare_node = true},
                             .heals = false,
                             .make = make_effect<Replacement>};
extern const Kind kRemoval{.needs = {.membership = true},
                           .heals = false,
                           .tests = kChanges,
                           .check = check_removal,
                           .make = make_effect<Removal>};
extern const Kind kNewVoters{.needs = {.membership = true, .joint_change = true},
                             .heals = false,
                             .tests = "joint changes",
                             .parse = parse_voters,
                             .check = check_voters,
                             .make = make_effect<NewVoters>};
extern const Kind kRestoration{
    .needs = {.membership = true}, .heals = false, .make = make_effect<Restoration>};

}  // namespace raftperf::fault
