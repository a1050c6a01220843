// SPDX-License-Identifier: Apache-2.0
#include "drivers/wire/wire_probe.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "wire/cpp/client.h"

namespace raftperf::cluster {
namespace {

using Role = NodeStatus::Role;

/// The probe for servers of the wire protocol (wire/SPEC.md).
class WireProbe final : public StatusProbe {
 public:
  WireProbe(net::Endpoint endpoint, std::uint32_t active_groups)
      : endpoint_(std::move(endpoint)), active_groups_(active_groups) {}

  Result<NodeStatus> status(Timeout timeout) override {
    const auto deadline = std::chrono::steady_clock::now() + timeout;
    TRY(ensure_connected(timeout));
    const auto left = std::chrono::ceil<Timeout>(deadline - std::chrono::steady_clock::now());
    TRY_ASSIGN(const wire::Reply reply, client_->status(std::max(left, Timeout{1})));
    TRY(check_ok("status", reply));
    const wire::NodeStatus& status = reply.node_status;
    static_assert(static_cast<int>(Role::kUnavailable) ==
                  static_cast<int>(wire::Role::kUnavailable));
    return NodeStatus{.node = status.node,
                      .role = static_cast<Role>(status.role),  // The same, in the same order.
                      .leader = status.leader,
                      .term = status.term,
                      .commit_index = status.commit_index,
                      .applied_index = status.applied_index,
                      .operation_count = status.operation_count,
                      .checksum = status.checksum,
                      .run_token = status.run_token,
                      .has_ledger = client_->hello().version >= wire::kLedgerVersion,
                      .keeps_ballast = client_->hello().version >= wire::kMembersVersion,
                      .has_sums = active_groups_ > 1};
  }

  Result<void> write(Timeout timeout) override {
    TRY(ensure_connected(timeout));
    TRY_ASSIGN(const wire::Reply reply, client_->append(kWireProbePayload, timeout));
    return check_ok("append", reply);
  }

  Result<void> transfer_leader(int node, Timeout timeout) override {
    TRY(ensure_connected(timeout));
    TRY_ASSIGN(const wire::Reply reply, client_->transfer_leader(node, timeout));
    return check_ok("transfer_leader", reply);
  }

  Result<wire::AppliedWrites> applied_writes(std::uint64_t stream, Timeout timeout) override {
    TRY(ensure_connected(timeout));
    if (client_->hello().version < wire::kLedgerVersion) {
      return Error::unsupported("it speaks version 1 of the wire protocol");
    }
    TRY(active_groups_ > 1 ? ensure_groups(timeout) : Result<void>());
    std::vector<wire::AppliedWrites> lists(active_groups_);
    for (std::uint32_t group = 0; group < active_groups_; ++group) {
      TRY_ASSIGN(lists[group],
                 wire::read_applied_writes([&](std::uint64_t from) -> Result<std::string> {
                   TRY_ASSIGN(wire::Reply reply,
                              group == 0 ? client_->applied_writes(stream, from, timeout)
                                         : client_->group_writes(stream, from, group, timeout));
                   TRY(check_ok("applied_writes", reply));
                   return std::move(reply.page);
                 }));
    }
    return active_groups_ == 1 ? std::move(lists.front()) : wire::merge_groups(lists);
  }

  Result<wire::GroupLeaders> groups(Timeout timeout) override {
    TRY(ensure_groups(timeout));
    TRY_ASSIGN(const wire::Reply reply, client_->groups(timeout));
    TRY(check_ok("groups", reply));
    return wire::GroupLeaders::read(std::as_bytes(std::span(reply.page)));
  }

  Result<void> start_groups(std::uint32_t count, Timeout timeout) override {
    TRY(ensure_groups(timeout));
    TRY_ASSIGN(const wire::Reply reply, client_->start_groups(count, active_groups_, timeout));
    const auto accepted = check_ok("start_groups", reply);
    return accepted ? accepted : accepted.failure().as(ErrorCode::kUnsupported);
  }

  Result<void> spread_groups(Timeout timeout) override {
    TRY(ensure_groups(timeout));
    TRY_ASSIGN(const wire::Reply reply, client_->spread_groups(timeout));
    return check_ok("spread_groups", reply);
  }

  Result<std::uint64_t> delay_apply(std::chrono::nanoseconds delay, Timeout timeout) override {
    TRY(ensure_connected(timeout));
    if (client_->hello().version < wire::kStoreVersion) {
      return Error::unsupported("it does not speak version 4 of the wire protocol");
    }
    TRY_ASSIGN(const wire::Reply reply, client_->delay_apply(delay, timeout));
    TRY(check_ok("delay_apply", reply));
    return reply.value;
  }

  std::vector<Member> members(Timeout timeout) override {
    const auto reply = ensure_changeable(timeout) ? client_->members(timeout) : Error{};
    std::vector<Member> all;
    if (!reply || reply->members.is_uncommitted) {
      return all;
    }
    const wire::Members& list = reply->members;
    for (const std::uint64_t id : list.all()) {
      const auto votes = static_cast<Votes>(kIncoming * list.voters.count(id) +
                                            kOutgoing * list.outgoing.count(id));
      all.push_back({.id = id,
                     .address = "",
                     .is_learner = votes == kNoVote,
                     .votes = list.outgoing.empty() ? kBothVotes : votes,
                     .node = wire::node_of_member(id)});
    }
    return all;
  }

  Result<Admitted> add_learner(const Joiner& joiner, Timeout timeout) override {
    TRY(change({Action::kAddLearner, {joiner.id}}, timeout));
    return Admitted{.id = joiner.id, .members = ""};
  }

  Result<void> promote(std::uint64_t id, Timeout timeout) override {
    return change({Action::kAddVoter, {id}}, timeout);
  }

  Result<void> remove_member(std::uint64_t id, Timeout timeout) override {
    return change({Action::kRemove, {id}}, timeout);
  }

  Result<void> set_voters(const std::vector<std::uint64_t>& ids, Timeout timeout) override {
    return change({Action::kSetVoters, ids}, timeout);
  }

 private:
  using Action = wire::Change::Action;

  Result<void> ensure_changeable(Timeout timeout) {
    TRY(ensure_connected(timeout));
    return client_->hello().version >= wire::kMembersVersion
               ? Result<void>()
               : Error::unsupported("it does not speak version 3 of the wire protocol");
  }

  Result<void> ensure_groups(Timeout timeout) {
    TRY(ensure_connected(timeout));
    return client_->hello().version >= wire::kGroupsVersion
               ? Result<void>()
               : Error::unsupported("it does not speak version 5 of the wire protocol");
  }

  Result<void> change(const wire::Change& change, Timeout timeout) {
    TRY(ensure_changeable(timeout));
    TRY_ASSIGN(const wire::Reply reply, client_->change_members(change, timeout));
    return check_ok("change_members", reply);
  }

  Result<void> ensure_connected(Timeout timeout) {
    if (!client_ || !client_->is_open()) {
      client_.reset();
      TRY_ASSIGN(wire::Client connected, wire::Client::connect(endpoint_, timeout));
      client_.emplace(std::move(connected));
    }
    return {};
  }

  /// A refusal as one line: "127.0.0.1:8301: append was answered not_leader".
  [[nodiscard]] Result<void> check_ok(std::string_view request, const wire::Reply& reply) const {
    if (reply.status == wire::Status::kOk) {
      return {};
    }
    return Error::bad_response("{}: {} returned {}{}{}", net::to_string(endpoint_), request,
                               wire::to_string(reply.status), reply.error_text.empty() ? "" : ": ",
                               reply.error_text);
  }

  net::Endpoint endpoint_;
  std::uint32_t active_groups_;
  std::optional<wire::Client> client_;
};

}  // namespace

Result<Probes> make_wire_probes(const StatusSource& source, const Endpoints& endpoints) {
  return make_each<WireProbe>(endpoints, source.active_groups);
}

}  // namespace raftperf::cluster
