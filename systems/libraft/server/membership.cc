// SPDX-License-Identifier: Apache-2.0
#include "systems/libraft/server/membership.h"

#include <span>

namespace raftperf::libraft {

wire::Members Membership::members() const {
  wire::Members members{.is_uncommitted = raft_.configuration_uncommitted_index != 0};
  for (const raft_server& server : std::span(raft_.configuration.servers, raft_.configuration.n)) {
    (server.role == RAFT_VOTER ? members.voters : members.learners).insert(server.id - 1);
  }
  return members;
}

Result<bool> Membership::change(const wire::Change& change) {
  using Action = wire::Change::Action;
  const bool adds = change.action == Action::kAddVoter;
  if (!adds && change.action != Action::kRemove) {
    return Error{"this server adds or removes one voter at a time"};
  }
  const wire::Members now = members();
  const std::uint64_t member = change.ids.front();
  const bool is_listed = now.all().contains(member);
  if (now.is_uncommitted || request_.data != nullptr) {
    return false;
  }
  if (adds ? now.voters.contains(member) : !is_listed) {
    return true;
  }
  if (!adds && now.voters == std::set{member}) {
    return Error{"no voter would remain"};
  }
  const raft_change_cb ended = [](struct raft_change* request, int) { request->data = nullptr; };
  const std::string address = options_.raft_address(member % wire::kIdsPerGeneration);
  request_.data = this;
  // A server is added as a spare, which the library lets catch up before it becomes a voter.
  const int code = !adds       ? raft_remove(&raft_, &request_, id_of(member), ended)
                   : is_listed ? raft_assign(&raft_, &request_, id_of(member), RAFT_VOTER, ended)
                               : raft_add(&raft_, &request_, id_of(member), address.c_str(), ended);
  if (code != 0) {
    request_.data = nullptr;
    return Error{raft_strerror(code)};
  }
  return false;
}

}  // namespace raftperf::libraft
