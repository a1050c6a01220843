// SPDX-License-Identifier: Apache-2.0
#include "measure/descriptor_limit.h"

#include <sys/resource.h>

#include <algorithm>

namespace raftperf::run {

Result<void> check_descriptor_limit(const ClientPlan& options,
                                    const drivers::DriverFactory& factory) {
  rlimit limit{};
  // Several clients have limits of their own.
  if (options.client_hosts || factory.connections == drivers::Connections::kOwn ||
      ::getrlimit(RLIMIT_NOFILE, &limit) != 0) {
    return {};
  }
  const RunPlan& plan = options.load;
  const bool per_slot = factory.connections == drivers::Connections::kOnePerSlot;
  const std::uint64_t needed =
      std::max<std::uint64_t>(plan.driver.nodes.size(), options.servers_here) *
      (per_slot ? plan.outstanding : plan.driver.connections * plan.workers);
  if (needed < limit.rlim_cur) {
    return {};
  }
  return Error::invalid("a total of {} connections exceeds the limit of {} open files", needed,
                        limit.rlim_cur)
      .advise("lower {} or raise `ulimit -n`", !per_slot ? "--connections"
                                               : plan.mode == load::LoadMode::kClosed
                                                   ? "--threads"
                                                   : "--max-inflight");
}

}  // namespace raftperf::run
