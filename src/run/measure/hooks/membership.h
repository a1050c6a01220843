// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "cluster/member_watch.h"
#include "measure/session_context.h"

namespace raftperf::run {

/// The load has room for this many new members. Further ones are monitored and verified, not
/// loaded.
inline constexpr std::uint32_t kSpareNodes = 3;

/// Whether the membership may change during the load, in a way that can be followed.
bool may_change_members(const SessionContext& context);

/// Follows the member list during the load, and passes it on to the workers.
class MembershipWatch {
 public:
  /// REQUIRES: the context has a monitor.
  explicit MembershipWatch(const SessionContext& context);

  /// Returns the addresses of all nodes, with those that have joined at the end.
  cluster::Endpoints finish();

 private:
  const SessionContext& context_;
  std::optional<cluster::MemberWatch> watch_;
};

}  // namespace raftperf::run
