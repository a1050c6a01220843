// SPDX-License-Identifier: Apache-2.0
#include "plan/plan_write_check.h"

#include <fmt/format.h>

#include "drivers/protocol.h"
#include "plan/run_keys.h"

namespace raftperf::run {
namespace {

bool can_list_keys(const Plan& plan) {
  drivers::DriverConfig driver = plan.load.driver;
  const std::string protocol = key_source(plan.status_protocol, plan.protocol).protocol;
  return plan.load.workload.kind == OperationKind::kSet &&
         (drivers::protocol_named(plan.status_protocol.protocol).counts_by_prefix ||
          driver.settings.contains("list_path")) &&
         !assign_key_prefix(protocol, plan.key_root, driver).empty();
}

/// What the description lacks for the check.
std::string missing_for_lists(const Plan& plan) {
  if (plan.profile != "uniform" && plan.servers && plan.servers->profiles.contains("uniform")) {
    return "use --profile uniform";
  }
  if (plan.protocol != "http") {
    return plan.status_protocol.is_untold()
               ? "its description needs another leader.find than \"none\""
               : "see \"Every write\" in docs/SAFETY.md";
  }
  return !plan.load.driver.settings.contains("list_path") ? "its description has no http.list_path"
         : plan.load.workload.kind != OperationKind::kSet
             ? "the profile needs operation = \"set\""
             : "its http.path or http.body needs {prefix}";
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
  if (!can_list_keys(plan) && (plan.status_protocol.is_untold() || !carries_identity(plan))) {
    return Error{fmt::format("the nodes of {} cannot list their writes in profile {}; {}",
                             plan.system, plan.profile, missing_for_lists(plan))};
  }
  plan.load.check = HistoryCheck::kWrites;
  return {};
}

}  // namespace raftperf::run
