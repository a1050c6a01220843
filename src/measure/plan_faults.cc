// SPDX-License-Identifier: Apache-2.0
#include "measure/plan_faults.h"

#include <fmt/format.h>

#include "base/nearest.h"
#include "base/prefixed.h"
#include "drivers/status_probe.h"

namespace raftperf::run {

Result<void> plan_faults(Options& options, const Place& /*place*/, Plan& plan) {
  if (!options.has_value("fault")) {
    return {};
  }
  const std::string& text = options.text("fault");
  TRY_ASSIGN(const auto fault,
             prefixed(fmt::format("--fault {}: ", in_quotes(text)), Fault::parse(text)));
  if (!plan.starts_nodes && !plan.fleet && !plan.running.keepers.any()) {
    return Error{
        "--fault: the nodes of --nodes cannot be stopped: raftperf has not started them on this "
        "machine"};
  }
  if (plan.status_protocol == cluster::kUntoldState) {
    return Error{fmt::format(
        "--fault: {} does not tell which node leads ([leader] find = \"none\")", plan.system)};
  }
  TRY(prefixed(fmt::format("--fault {}: ", text),
               fault.check(plan.load.schedule.measure, plan.nodes())));
  plan.fault = fault;
  return {};
}

}  // namespace raftperf::run
