// SPDX-License-Identifier: Apache-2.0
#include "plan/plan_workers.h"

#include <algorithm>
#include <cmath>

#include "base/units.h"
#include "drivers/protocol.h"

namespace raftperf::run {
namespace {

// The costs were measured over loopback, and a worker that is nearly saturated sends late.
constexpr double kWorkerBusyShare = 0.5;
// A closed loop is assumed to be as fast as across zones without a disk.
constexpr double kFastestResponseS = 0.0005;
constexpr double kWorkersMax = 256;  // What --workers takes.

double cost_s(const Plan& plan) {
  return drivers::protocol_named(plan.protocol).client_cpu_us / 1e6;
}

record::OptionRecord* chosen_workers(Plan& plan) {
  const auto found = std::ranges::find(plan.options, "workers", &record::OptionRecord::name);
  return found != plan.options.end() && found->source == "system" ? &*found : nullptr;
}

}  // namespace

void plan_workers(Options& options, Plan& plan) {
  if (!plan.fleet || options.given("workers")) {
    return;
  }
  RunPlan& load = plan.load;
  const double per_s = load.mode == load::LoadMode::kOpen
                           ? load.schedule.highest_rate().per_second()
                           : load.outstanding / kFastestResponseS;
  const double needed = std::ceil(per_s / load.clients * cost_s(plan) / kWorkerBusyShare);
  // Each worker needs a request to have in flight.
  const double most =
      std::clamp(std::floor(1.0 * load.outstanding / load.clients), 1.0, kWorkersMax);
  load.workers = static_cast<std::uint32_t>(std::clamp(needed, 1.0, most));
  options.set_default("workers", std::to_string(load.workers), "system");
}

void fit_workers(std::uint32_t cores, Plan& plan) {
  if (record::OptionRecord* option = chosen_workers(plan)) {
    // One core is left to the kernel's network stack and to the observer.
    plan.load.workers = std::min(plan.load.workers, std::max(cores, 2U) - 1);
    option->value = std::to_string(plan.load.workers);
  }
}

std::optional<std::uint32_t> vcpus_of(const std::string& instance) {
  const std::string size = instance.substr(std::min(instance.find('.'), instance.size()));
  if (size == ".large" || size == ".xlarge") {
    return size == ".large" ? 2 : 4;
  }
  const std::string_view suffix = "xlarge";
  const auto times =
      size.ends_with(suffix)
          ? parse_digits<std::uint32_t>(size.substr(1, size.size() - suffix.size() - 1))
          : std::nullopt;
  return times ? std::optional(4 * *times) : std::nullopt;
}

std::optional<double> client_limit_per_s(const Plan& plan) {
  if (cost_s(plan) <= 0) {
    return std::nullopt;
  }
  Plan fitted = plan;
  const auto cores = plan.fleet ? vcpus_of(plan.fleet->client.type) : std::nullopt;
  fit_workers(cores.value_or(UINT32_MAX), fitted);
  return 1.0 * plan.load.clients * std::min(fitted.load.workers, cores.value_or(UINT32_MAX)) /
         cost_s(plan);
}

}  // namespace raftperf::run
