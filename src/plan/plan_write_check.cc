// SPDX-License-Identifier: Apache-2.0
#include "plan/plan_write_check.h"

#include <fmt/format.h>

#include "drivers/protocol.h"
#include "plan/run_keys.h"

namespace raftperf::run {
namespace {

bool can_list_keys(const Plan& plan) {
  drivers::DriverConfig driver = plan.load.driver;
  const std::string& protocol = plan.status_protocol.protocol;
  return plan.load.workload.kind == OperationKind::kSet &&
         (drivers::protocol_named(protocol).counts_by_prefix ||
          driver.settings.contains("list_path")) &&
         !assign_key_prefix(protocol, plan.key_root, driver).empty();
}

}  // namespace

bool carries_identity(const Plan& plan) {
  const load::WorkloadOptions& workload = plan.load.workload;
  const std::uint32_t needed = drivers::protocol_named(plan.protocol).identity_size;
  return !workload.has_keys() && workload.read_percent == 0 && needed > 0 &&
         workload.value_size >= needed;
}

Result<void> plan_write_check(const Options& options, Plan& plan) {
  for (const char* name : {"workload", "mix", "keys", "key-distribution", "key-size"}) {
    if (options.has_value(name)) {
      return Error{fmt::format("the check chooses its own keys; omit --{}", name)};
    }
  }
  if (plan.load.workload.read_percent > 0) {
    return Error{"the check has no reads; omit --reads, or use --check linearizable"};
  }
  if (options.text("verify") != "on" || plan.status_protocol.via_proxy) {
    return Error{"the check reads from each member; omit --verify off and --send-to given"};
  }
  const std::uint32_t needed = drivers::protocol_named(plan.protocol).identity_size;
  if (!plan.load.workload.has_keys() && plan.load.workload.value_size < needed) {
    return Error{fmt::format("a write's identity needs a --value-size of at least {}", needed)};
  }
  if (plan.status_protocol.is_untold() || (!carries_identity(plan) && !can_list_keys(plan))) {
    const bool has_other =
        plan.profile != "uniform" && plan.servers && plan.servers->profiles.contains("uniform");
    return Error{fmt::format(
        "the nodes of {} cannot list their writes in profile {}; {}", plan.system, plan.profile,
        has_other ? "use --profile uniform" : "see \"Every write\" in docs/SAFETY.md")};
  }
  plan.load.check = HistoryCheck::kWrites;
  return {};
}

}  // namespace raftperf::run
