// SPDX-License-Identifier: Apache-2.0
#include "measure/plan_workload.h"

#include <fmt/format.h>

#include <algorithm>

#include "drivers/driver.h"

namespace raftperf::run {
namespace {

using Descriptor = cluster::SystemDescriptor;

/// Refuses --value-size where no request would become longer by it.
Result<void> check_value_size(const Options& options, const Plan& plan,
                              const drivers::DriverFactory& factory) {
  if (!options.given("value-size")) {
    return {};
  }
  const auto driver = make_driver(plan.load, factory);
  if (!driver) {
    return {};  // told by the run, or true of this machine only and not of a fleet's client
  }
  const load::Operation small{.kind = plan.load.workload.kind, .value_size = 64};
  load::Operation large = small;
  large.value_size = 4096;
  return (*driver)->request_bytes(small) != (*driver)->request_bytes(large)
             ? Result<void>()
             : Error{fmt::format("--value-size: the operation of {} in profile {} has no payload; "
                                 "example: --profile uniform --value-size 5000",
                                 plan.system, plan.profile)};
}

/// Refuses reads where there is nothing to read.
Result<void> check_reads(const RunPlan& plan, const Descriptor& system,
                         const std::string& profile) {
  if (plan.workload.read_percent == 0 || system.profiles.at(profile).has_reads) {
    return {};
  }
  const auto other = std::find_if(system.profiles.begin(), system.profiles.end(),
                                  [](const auto& each) { return each.second.has_reads; });
  return Error{fmt::format("--reads: {} has no reads{}", system.name,
                           other == system.profiles.end()
                               ? ""
                               : fmt::format(" in profile {}; example: --profile {} --reads 80%",
                                             profile, other->first))};
}

}  // namespace

Result<void> plan_workload(Options& options, Plan& plan) {
  if (plan.servers) {
    TRY(check_reads(plan.load, *plan.servers, plan.profile));
  }
  const auto driver = drivers::find_driver(plan.protocol, plan.plugin_dir);
  return driver ? check_value_size(options, plan, **driver) : Result<void>();
}

}  // namespace raftperf::run
