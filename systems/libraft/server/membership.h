// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>

#include "base/result.h"
#include "systems/libraft/server/options.h"
#include "systems/libraft/server/raft_c.h"
#include "wire/cpp/members.h"

namespace raftperf::libraft {

/// libraft's ids are those of the members plus 1, and 0 stands for nobody.
inline raft_id id_of(std::uint64_t member) noexcept { return member + 1; }
inline std::int32_t node_of(raft_id id) noexcept {
  return id == 0 ? -1 : wire::node_of_member(id - 1);
}

/// Shows and changes a node's configuration. Both arguments are borrowed.
class Membership {
 public:
  Membership(raft& node, const Options& options) : raft_(node), options_(options) {}

  /// A server that does not vote counts as a learner.
  [[nodiscard]] wire::Members members() const;
  /// Takes the next step, and returns whether the result is committed. REQUIRES: the node leads.
  Result<bool> change(const wire::Change& change);

 private:
  raft& raft_;
  const Options& options_;
  struct raft_change request_ {};  ///< `data` is set while the library holds the request.
};

}  // namespace raftperf::libraft
