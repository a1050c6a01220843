// SPDX-License-Identifier: Apache-2.0
#include "plan/plan_workload.h"

#include <fmt/format.h>

#include <algorithm>

#include "drivers/driver.h"
#include "drivers/protocol.h"
#include "plan/plan_check.h"
#include "plan/run_keys.h"

namespace raftperf::run {
namespace {

using Descriptor = cluster::SystemDescriptor;

constexpr std::uint64_t kDefaultKeys = 1000;
// Servers that keep their state in memory copy all of it into each snapshot.
constexpr std::uint64_t kDefaultBytesMax = 16U << 20U;

/// Refuses --value-size where no request would become longer by it.
Result<void> check_value_size(const Options& options, const Plan& plan,
                              const drivers::DriverFactory& factory) {
  return !options.given("value-size") || has_payload(plan.load, factory)
             ? Result<void>()
             : Error::invalid("--value-size: the operation of {} in profile {} has no payload",
                              plan.system, plan.profile)
                   .advise("example: --profile {} --value-size 5000",
                           plan.servers->profiles.contains("kv") ? "kv" : "uniform");
}

/// Refuses reads where there is nothing to read.
Result<void> check_reads(const RunPlan& plan, const Descriptor& system, const std::string& profile,
                         std::string_view option) {
  if (plan.workload.read_percent == 0 || system.profiles.at(profile).has_reads) {
    return {};
  }
  const auto other = std::find_if(system.profiles.begin(), system.profiles.end(),
                                  [](const auto& each) { return each.second.has_reads; });
  return Error::invalid("--{}: {} has no reads{}", option, system.name,
                        other == system.profiles.end()
                            ? ""
                            : fmt::format(" in profile {}; example: --profile {} --reads 80%",
                                          profile, other->first));
}

Result<void> plan_mix(const Options& options, load::WorkloadOptions& workload) {
  const std::string& mix = options.text("workload");
  if (!mix.starts_with("ycsb-")) {
    return {};
  }
  if (options.has_value("reads")) {
    return Error::invalid("--reads: --workload {} sets the share of reads", mix)
        .advise("omit one of them");
  }
  workload.read_percent = mix == "ycsb-a" ? 50 : mix == "ycsb-b" ? 95 : 100;
  workload.distribution = load::KeyDistribution::kZipfian;
  return {};
}

Result<void> plan_key_space(const Options& options, bool takes_any_key, Plan& plan) {
  using load::KeyDistribution;
  load::WorkloadOptions& workload = plan.load.workload;
  if (const auto option = key_option(options); !option.empty() && !workload.has_keys()) {
    return Error::invalid("--{}: profile {} of {} has no keys", option, plan.profile, plan.system)
        .advise("omit the option or choose another profile");
  }
  if (options.has_value("key-size")) {
    workload.key_size = static_cast<std::uint32_t>(options.count("key-size"));
  }
  for (const auto each :
       {KeyDistribution::kUniform, KeyDistribution::kZipfian, KeyDistribution::kSequential}) {
    if (to_string(each) == options.text("key-distribution")) {
      workload.distribution = each;
    }
  }
  if (options.has_value("keys")) {
    workload.keys = options.count("keys");
  } else if (options.has_value("workload") || options.has_value("key-distribution") ||
             (workload.kind == OperationKind::kSet && takes_any_key)) {
    workload.keys = std::clamp<std::uint64_t>(
        kDefaultBytesMax / (workload.value_size + workload.key_size), 1, kDefaultKeys);
  }
  return {};
}

/// Only the driver knows which key sizes it can send.
Result<void> check_key_size(const RunPlan& plan, const drivers::DriverFactory& factory) {
  if (plan.workload.key_size == 0) {
    return {};
  }
  if (!factory.key_value) {
    return Error::invalid("--key-size: not supported by the {} driver", factory.protocol)
        .advise("omit the option");
  }
  TRY(make_driver(plan, factory));
  return {};
}

Result<void> plan_state(const Options& options, const drivers::DriverFactory& factory, Plan& plan) {
  plan.load.state_bytes = options.has_value("state-size") ? options.count("state-size") : 0;
  if (plan.load.state_bytes == 0) {
    return {};
  }
  const auto keeps_ballast = [](const std::string& protocol) {
    return drivers::protocol_named(protocol).ballast_tag != 0;
  };
  const bool sets = plan.load.workload.kind == OperationKind::kSet && factory.key_value;
  if (!sets && !keeps_ballast(plan.protocol)) {
    const auto& profiles = plan.servers->profiles;
    const auto other = std::ranges::find_if(profiles, [&](const auto& each) {
      return (each.second.operation == OperationKind::kSet && factory.key_value) ||
             (plan.starts_nodes && keeps_ballast(each.second.started_protocol));
    });
    return Error::invalid(
        other == profiles.end()
            ? fmt::format("--state-size: {} stores no values", plan.system)
            : fmt::format("--state-size: profile {} stores no values; use --profile {}",
                          plan.profile, other->first));
  }
  // The kits hold a snapshot in one buffer, and some libraries send it in one message.
  constexpr std::uint64_t kBallastMax = std::uint64_t{500} << 20U;
  if (!sets && plan.load.state_bytes > kBallastMax) {
    return Error::invalid("--state-size: at most {}MiB for {}", kBallastMax >> 20U, plan.system);
  }
  drivers::DriverConfig driver = plan.load.driver;
  const std::string source = key_source(plan.status_protocol, plan.protocol).protocol;
  if (plan.is_external && (!can_delete_keys(source, driver) ||
                           assign_key_prefix(source, plan.key_root, driver).empty())) {
    return Error::invalid("--state-size: raftperf could not delete it from {} afterwards",
                          plan.system)
        .advise("omit --nodes");
  }
  return {};
}

}  // namespace

bool has_payload(const RunPlan& plan, const drivers::DriverFactory& factory) {
  const auto driver = make_driver(plan, factory);
  if (!driver) {
    return true;  // told by the run, or true of this machine only and not of a fleet's client
  }
  const load::Operation small{.kind = plan.workload.kind, .value_size = 64};
  load::Operation large = small;
  large.value_size = 4096;
  return (*driver)->request_bytes(small) != (*driver)->request_bytes(large);
}

Result<void> plan_workload(Options& options, Plan& plan) {
  if (!plan.servers) {
    options.set_default("check", "off", "default");
    return {};
  }
  // A missing driver is reported by the run.
  const auto driver = drivers::find_driver(plan.protocol, plan.plugin_dir);
  TRY(plan_mix(options, plan.load.workload));
  TRY(check_reads(plan.load, *plan.servers, plan.profile,
                  options.has_value("workload") ? "workload" : "reads"));
  TRY(plan_key_space(options, !driver || (*driver)->key_value, plan));
  TRY(plan_check(options, driver ? *driver : nullptr, plan));
  if (!driver) {
    return {};
  }
  TRY(check_key_size(plan.load, **driver));
  TRY(plan_state(options, **driver, plan));
  return check_value_size(options, plan, **driver);
}

}  // namespace raftperf::run
