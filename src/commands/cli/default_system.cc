// SPDX-License-Identifier: Apache-2.0
#include "cli/default_system.h"

#include "base/say.h"
#include "config/system_descriptor.h"
#include "plan/plan_placement.h"

namespace raftperf::cli {

std::string default_system(const run::Options& options, const run::Place& place) {
  const auto is_built = [&](const std::string& name) {
    const auto system = cluster::find_system(place.root, name);
    return system && run::availability(*system, options, place).built;
  };
  if (options.has_value("nodes") || is_built("libraft") || !is_built("etcd-raft")) {
    return "libraft";
  }
  say(stderr, "raftperf: note: libraft is not built, so the default system is etcd-raft\n");
  return "etcd-raft";
}

}  // namespace raftperf::cli
