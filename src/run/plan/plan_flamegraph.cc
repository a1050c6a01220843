// SPDX-License-Identifier: Apache-2.0
#include "plan/plan_flamegraph.h"

#include "base/prefixed.h"
#include "observe/jvm_profiler.h"
#include "observe/perf_profiler.h"

namespace raftperf::run {

Result<void> plan_flamegraph(const Options& options, Plan& plan) {
  plan.flamegraph = options.text("flamegraph") == "on";
  if (!plan.flamegraph) {
    return {};
  }
  if (!plan.servers || !plan.starts_here()) {
    return Error::invalid("--flamegraph applies to a local cluster")
        .advise("omit it, or --nodes and --on fleet");
  }
  // A JVM that the system definition does not show is recognised once its nodes run.
  return prefixed("--flamegraph: ", runs_on_jvm(*plan.servers)
                                        ? observe::check_jvm_profiler(plan.plugin_dir)
                                        : observe::check_perf());
}

}  // namespace raftperf::run
