// SPDX-License-Identifier: Apache-2.0
#include "plan/plan_write_check.h"

#include <fmt/format.h>

#include <algorithm>

#include "drivers/protocol.h"
#include "plan/run_keys.h"
#include "wire/cpp/ledger.h"

namespace raftperf::run {
namespace {

/// The part of a plan that its profile decides.
struct ProfileRequests {
  std::string protocol;
  OperationKind kind;
  drivers::SettingMap settings;
};

ProfileRequests requests_of(const ClientPlan& plan) {
  return {plan.protocol, plan.load.workload.kind, plan.load.driver.settings};
}

/// What these requests allow with the most suitable options.
WriteProof best_proof(const ProfileRequests& requests, const ClientPlan& plan) {
  const drivers::Protocol& protocol = drivers::protocol_named(requests.protocol);
  if (requests.kind == OperationKind::kCompareAndSet) {
    return protocol.has_registers ? WriteProof::kChains : WriteProof::kNone;
  }
  if (requests.kind == OperationKind::kSet && !has_ledger(requests.protocol, requests.settings)) {
    drivers::DriverConfig driver;
    driver.settings = requests.settings;
    const bool is_listed =
        drivers::protocol_named(plan.status_protocol.protocol).counts_by_prefix ||
        driver.settings.contains("list_path");
    const std::string source = key_source(plan.status_protocol, requests.protocol).protocol;
    return is_listed && !assign_key_prefix(source, plan.key_root, driver).empty()
               ? WriteProof::kKeys
               : WriteProof::kNone;
  }
  return has_ledger(requests.protocol, requests.settings) && !plan.status_protocol.is_unreported()
             ? WriteProof::kLedger
             : WriteProof::kNone;
}

/// Another profile whose writes can be checked; empty if there is none.
std::string checkable_profile(const Plan& plan) {
  if (!plan.servers) {
    return "";
  }
  for (const auto& [name, profile] : plan.servers->profiles) {
    const bool is_replaced = !profile.started_protocol.empty() && plan.starts_nodes;
    const ProfileRequests requests{is_replaced ? profile.started_protocol : plan.protocol,
                                   profile.operation, profile.request};
    if (name != plan.profile && best_proof(requests, plan) != WriteProof::kNone) {
      return name;
    }
  }
  return "";
}

/// What the system definition lacks for the check.
std::string missing_for_lists(const Plan& plan) {
  if (const std::string other = checkable_profile(plan); !other.empty()) {
    return "use --profile " + other;
  }
  if (plan.protocol != "http") {
    return plan.status_protocol.is_unreported()
               ? "its description needs another leader.find than \"none\""
               : "see \"Every write\" in docs/SAFETY.md";
  }
  return !plan.load.driver.settings.contains("list_path") ? "its description has no http.list_path"
         : plan.load.workload.kind != OperationKind::kSet
             ? "the profile needs operation = \"set\""
             : "its http.path or http.body needs {prefix}";
}

/// Whether the load has reads that rule out the check. Servers of puts leave reads out of their
/// totals.
bool has_hindering_reads(const ClientPlan& plan) {
  const std::uint32_t reads = plan.load.workload.read_percent;
  return reads == 100 || (reads > 0 && !has_puts(plan));
}

/// The option that keeps a run from having the check; empty if none does.
std::string hindering_option(const Options& options, const Plan& plan) {
  const WriteProof proof = best_proof(requests_of(plan), plan);
  for (const std::string_view name : {"workload", "mix", "keys", "key-distribution", "key-size"}) {
    const bool is_harmless =
        proof == WriteProof::kLedger &&
        (name.starts_with("key") ||
         (has_puts(plan) && plan.load.workload.read_percent < 100 && name == "workload"));
    if (options.has_value(name) && !is_harmless) {
      return fmt::format("--{}", name);
    }
  }
  return has_hindering_reads(plan)        ? "--reads"
         : options.text("verify") != "on" ? "--verify off"
         : plan.status_protocol.via_proxy ? "--send-to given"
                                          : "";
}

}  // namespace

bool has_ledger(const std::string& protocol, const drivers::SettingMap& requests) {
  const drivers::Protocol& known = drivers::protocol_named(protocol);
  const auto found = requests.find("ledger");
  return known.is_templated() ? found != requests.end() && found->second == "true"
                              : known.identity_size > 0;
}

bool has_puts(const ClientPlan& plan) {
  const drivers::Protocol& protocol = drivers::protocol_named(plan.protocol);
  return plan.load.workload.kind == OperationKind::kSet && !protocol.is_templated() &&
         protocol.identity_size > 0;
}

std::uint32_t identity_size(const ClientPlan& plan) {
  return has_puts(plan) ? wire::kIdentitySize
                        : drivers::protocol_named(plan.protocol).identity_size;
}

WriteProof write_proof(const ClientPlan& plan) {
  const load::WorkloadOptions& workload = plan.load.workload;
  const WriteProof proof = best_proof(requests_of(plan), plan);
  const bool is_short = workload.value_size < identity_size(plan);
  const bool is_ruled_out = has_hindering_reads(plan) || !workload.mix.empty() ||
                            plan.load.records_history() ||
                            (proof == WriteProof::kLedger && is_short) ||
                            (proof == WriteProof::kChains && workload.keys > 0);
  return is_ruled_out ? WriteProof::kNone : proof;
}

Result<void> can_check_writes(const Options& options, const Plan& plan) {
  if (const std::string option = hindering_option(options, plan);
      has_puts(plan) && plan.load.workload.read_percent == 100) {
    return Error::invalid("the load has no writes").advise("lower the share of reads");
  } else if (option == "--reads") {
    return Error::invalid("the check has no reads")
        .advise("omit --reads, or use --check linearizable");
  } else if (option == "--verify off" || option == "--send-to given") {
    return Error::invalid("the check reads from each member")
        .advise("omit --verify off and --send-to given");
  } else if (!option.empty()) {
    return Error::invalid("the check chooses its own keys").advise("omit " + option);
  }
  if (best_proof(requests_of(plan), plan) == WriteProof::kNone) {
    return Error::invalid("the nodes of {} cannot list their writes in profile {}", plan.system,
                          plan.profile)
        .advise(missing_for_lists(plan));
  }
  if (write_proof(plan) == WriteProof::kNone) {
    return Error::invalid("a write's identity needs a --value-size of at least {}",
                          identity_size(plan));
  }
  return {};
}

std::string way_to_check_writes(const Options& options, const Plan& plan) {
  const WriteProof proof = best_proof(requests_of(plan), plan);
  if (const std::string option = hindering_option(options, plan);
      proof != WriteProof::kNone && !option.empty()) {
    return "every write can be checked without " + option;
  }
  if (proof == WriteProof::kKeys) {
    return "--check writes checks every write";
  }
  if (proof == WriteProof::kLedger && write_proof(plan) == WriteProof::kNone) {
    return "every write can be checked with a larger --value-size";
  }
  if (const std::string other = checkable_profile(plan); !other.empty()) {
    return fmt::format("--profile {} can check every write", other);
  }
  return plan.protocol == "http" && proof == WriteProof::kNone
             ? "a description with an http.list_path can check every write"
             : "servers that list their writes can be checked";
}

}  // namespace raftperf::run
