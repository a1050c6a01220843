// SPDX-License-Identifier: Apache-2.0
#include "plan/plan_check.h"

#include <fmt/format.h>

#include "base/prefixed.h"
#include "check/linearizability.h"
#include "drivers/driver.h"
#include "load/history.h"
#include "plan/plan_write_check.h"

namespace raftperf::run {
namespace {

/// Only the driver knows whether its reads return values.
Result<void> check_history_driver(const RunPlan& load, const drivers::DriverFactory* factory) {
  if (factory == nullptr || !load.records_history()) {
    return {};
  }
  if (!factory->key_value) {
    return Error::invalid("--check: not supported by the {} driver", factory->protocol)
        .advise("omit the option");
  }
  TRY(make_driver(load, *factory));
  return {};
}

/// The plan's load with a history, which is checked against `model`.
Result<RunPlan> with_history(const Options& options, const std::string& model, const Plan& plan) {
  constexpr std::uint32_t kHistoryReadPercent = 50;
  RunPlan load = plan.load;
  if (!load.workload.has_keys() || !plan.servers->profiles.at(plan.profile).has_reads) {
    load.check = HistoryCheck::kNoReads;
    return load;
  }
  if (const auto encodes = load.driver.settings.find("encodes_values");
      encodes != load.driver.settings.end() && encodes->second == "true") {
    return Error::invalid("a history needs reads that return the values as they were sent")
        .advise("use --check writes");
  }
  if (const auto option = key_option(options); !option.empty()) {
    return Error::invalid("the check chooses its own keys").advise("omit --{}", option);
  }
  if (options.has_value("client-hosts")) {
    return Error::invalid("a history is recorded by one client process")
        .advise("use --workers instead of --client-hosts");
  }
  std::uint32_t& reads = load.workload.read_percent;
  if (options.given("check") && !options.has_value("reads")) {
    reads = kHistoryReadPercent;
  } else if (reads == 100 || (reads == 0 && options.given("check"))) {
    return Error::invalid("a history needs reads and writes").advise("use --reads from 1% to 99%");
  }
  TRY(find_checker(plan.plugin_dir));
  load.check =
      model == "linearizable" ? HistoryCheck::kLinearizable : HistoryCheck::kLinearizableWrites;
  return load;
}

bool exceeds_history(const RunPlan& load) {
  const auto timing = timing_of(load.mode, load.schedule);
  return timing && timing->schedule &&
         timing->schedule->first_measured() + timing->schedule->measured() >
             load::History::kEntriesMax;
}

void imply_check(Options& options, const drivers::DriverFactory* factory, Plan& plan) {
  // A mix has a check of its own, and watchers follow the keys of the plain load.
  if (options.text("verify") != "on" || plan.servers->is_floor || options.has_value("mix") ||
      (options.has_value("watchers") && options.count("watchers") > 0)) {
    return;
  }
  const std::string& model = plan.servers->profiles.at(plan.profile).consistency;
  if (can_check_writes(options, plan)) {
    plan.load.check = HistoryCheck::kWrites;
  } else if (const auto load = with_history(options, model, plan);
             load && load->records_history() && check_history_driver(*load, factory) &&
             !exceeds_history(*load)) {
    plan.load = *load;
  } else {
    return;
  }
  plan.load.is_check_implied = true;
  options.set_default("check", plan.load.records_history() ? model : "writes", "system");
}

}  // namespace

std::string_view key_option(const Options& options) {
  for (const std::string_view name : {"workload", "keys", "key-distribution", "key-size"}) {
    if (options.has_value(name)) {
      return name;
    }
  }
  return {};
}

Result<void> plan_check(Options& options, const drivers::DriverFactory* factory, Plan& plan) {
  plan.load.check_timeout = options.duration("check-timeout");
  if (!plan.servers->is_floor) {
    plan.way_to_check = way_to_check_writes(options, plan);
  }
  if (!options.given("check")) {
    options.reset("check");
    if (options.has_value("fault")) {
      imply_check(options, factory, plan);
    }
    options.set_default("check", "off", "default");
    return {};
  }
  const std::string& model = options.text("check");
  const std::string prefix = fmt::format("--check {}: ", model);
  if (model == "writes") {
    TRY(prefixed(prefix, can_check_writes(options, plan)));
    plan.load.check = HistoryCheck::kWrites;
  } else if (model != "off") {
    TRY_ASSIGN(plan.load, prefixed(prefix, with_history(options, model, plan)));
  }
  return check_history_driver(plan.load, factory);
}

}  // namespace raftperf::run
