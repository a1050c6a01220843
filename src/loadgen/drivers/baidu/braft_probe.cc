// SPDX-License-Identifier: Apache-2.0
#include "drivers/baidu/braft_probe.h"

#include <fmt/format.h>

#include "base/reply_text.h"
#include "drivers/http/http_probe.h"

namespace raftperf::cluster {

using Role = NodeStatus::Role;

Result<NodeStatus> parse_braft_page(std::string_view text) {
  const std::string_view state = value_after(text, "\nstate: ");
  if (state.empty()) {
    return Error::bad_response("/raft_stat names no state: {}", beginning_of(text));
  }
  NodeStatus status{.term = number_after(text, "\nterm: "),
                    .applied_index = number_after(text, "known_applied_index: ")};
  if (state == "LEADER" || state == "TRANSFERRING") {
    status.role = Role::kLeader;
  } else if (state == "FOLLOWER" || state == "CANDIDATE") {
    status.role = state == "FOLLOWER" ? Role::kFollower : Role::kCandidate;
  }
  return status;
}

Result<Probes> make_braft_probes(const StatusSource& source, const Endpoints& endpoints) {
  return make_page_probes(source, endpoints,
                          {.path = "/raft_stat?console=1", .parse = parse_braft_page});
}

}  // namespace raftperf::cluster
