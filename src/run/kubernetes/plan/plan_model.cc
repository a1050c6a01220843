// SPDX-License-Identifier: Apache-2.0
#include "kubernetes/plan/plan_model.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <string>

#include "base/numbers.h"
#include "base/units.h"
#include "plan/plan_preset.h"

namespace raftperf::run {
namespace {

constexpr std::uint64_t kModelNodesMax = 100'000;
constexpr std::uint64_t kClosedLoopNodes = 100;
constexpr std::uint64_t kObjectsMax = 20'000'000;  // The client remembers each.
constexpr double kJudgedOperationsMin = 100;

std::string time_text(load::Duration time) {
  const auto minutes = std::chrono::floor<std::chrono::minutes>(time);
  return minutes == time ? fmt::format("{} min", minutes.count())
                         : report::seconds_text(std::round(10 * load::seconds(time)) / 10);
}

/// The first round of lists lies in any run, in the middle of a short one.
void plan_lists(const load::KubernetesModel& model, const load::ScheduleOptions& schedule,
                load::Mix& mix) {
  const double rate = schedule.rate.per_second();
  const load::Duration every = model.list_every / model.api_servers;
  mix.lists_at = static_cast<std::uint64_t>(
      rate * load::seconds(schedule.warmup + std::min(schedule.measure / 2, every)));
  mix.lists_every = std::max<std::uint64_t>(
      mix.groups.size(), static_cast<std::uint64_t>(rate * load::seconds(every)));
}

void plan_history(const Options& options, Plan& plan) {
  constexpr load::Duration kInterval = load::KubernetesModel::kCompactionInterval;
  const load::ScheduleOptions& schedule = plan.load.schedule;
  ObjectsPlan& objects = plan.objects;
  const load::Duration every =
      options.has_value("compact-every") ? options.duration("compact-every") : kInterval;
  // A closed loop has no rate to give its length, and a cluster of the user would keep it.
  if (plan.load.mode == load::LoadMode::kOpen) {
    objects.history = options.has_value("preload-history") ? options.duration("preload-history")
                      : plan.is_external                   ? load::Duration{0}
                                                           : 2 * every;
  }
  plan.load.workload.mix.history_operations =
      schedule.rate.per_second() * load::seconds(objects.history);
  if (!plan.is_external) {
    const bool is_as_real =
        objects.history > load::Duration{0} || options.has_value("compact-every");
    objects.compact_every = is_as_real ? every : std::min(every, schedule.measure / 3);
  }
}

std::string assumptions_of(const load::KubernetesModel& model, const Plan& plan) {
  const ObjectsPlan& objects = plan.objects;
  return fmt::format(
      "{:g} pods per node, of {} B and replaced every {}; {} API server{}{}; {}; {}",
      model.pods_per_node, report::count_text(model.pod_bytes), time_text(model.pod_lifetime),
      model.api_servers, model.api_servers == 1 ? "" : "s",
      plan.load.workload.mix.lists_at ? ", each listing every " + time_text(model.list_every) : "",
      objects.history > load::Duration{0} ? time_text(objects.history) + " of history"
                                          : "no history",
      plan.is_external ? "raftperf does not compact this cluster"
                       : "compaction every " + time_text(objects.compact_every));
}

}  // namespace

std::chrono::seconds shortest_window(double rate_per_s) {
  return std::chrono::ceil<std::chrono::seconds>(
      std::chrono::duration<double>(1.5 * kJudgedOperationsMin / rate_per_s));
}

Result<void> check_object_count(const load::Mix& mix) {
  return mix.objects() > kObjectsMax
             ? Error::invalid("it has more than {} objects", report::count_text(kObjectsMax))
             : Result<void>();
}

bool is_kubernetes(const Options& options) { return workload_name(options) == "kubernetes"; }

Result<KubernetesLoad> kubernetes_load(const Options& options) {
  KubernetesLoad load;
  if (const auto argument = workload_argument(options)) {
    const auto nodes = parse_count(*argument);
    if (!nodes || *nodes < 1 || *nodes > kModelNodesMax) {
      return Error::invalid("from 1 to {} nodes", kModelNodesMax).advise("example: kubernetes:500");
    }
    load.nodes = *nodes;
  }
  if (options.has_value("pods-per-node")) {
    load.model.pods_per_node = static_cast<double>(options.count("pods-per-node"));
  }
  if (options.has_value("pod-lifetime")) {
    load.model.pod_lifetime = options.duration("pod-lifetime");
  }
  if (options.given("value-size")) {
    load.model.pod_bytes = static_cast<std::uint32_t>(options.count("value-size"));
  }
  if (options.has_value("api-servers")) {
    load.model.api_servers = static_cast<std::uint32_t>(options.count("api-servers"));
  }
  if (options.has_value("list-every")) {
    load.model.list_every = options.duration("list-every");
  }
  TRY(check_object_count(load.model.mix(load.nodes.value_or(1))));
  return load;
}

Result<void> plan_kubernetes(Options& options) {
  TRY_ASSIGN(const KubernetesLoad load, kubernetes_load(options));
  const bool has_other_load = options.given("rate") || options.given("threads");
  if (load.nodes && has_other_load) {
    return Error::invalid("the number of nodes sets the rate")
        .advise("omit it, or --rate and --threads");
  }
  if (!load.nodes && !has_other_load && !options.has_value("mode")) {
    options.set_default("mode", "closed", "default");
  }
  if (load.nodes) {
    const double rate = static_cast<double>(*load.nodes) * load.model.per_node_per_s();
    options.set_default("rate", fmt::format("{:.{}f}", rate, rate < 10 ? 3 : 1), "system");
    if (options.duration("measure") < shortest_window(rate)) {
      options.set_default("measure", format_duration(shortest_window(rate)), "system");
    }
  }
  options.set_default("p99", kKubernetesP99, "system");
  options.set_default("timeout", "30s", "system");
  options.set_default("value-size", std::to_string(load.model.pod_bytes), "system");
  return {};
}

Result<void> plan_kubernetes_mix(const Options& options, Plan& plan) {
  TRY_ASSIGN(const KubernetesLoad chosen, kubernetes_load(options));
  const load::KubernetesModel& model = chosen.model;
  const load::ScheduleOptions& schedule = plan.load.schedule;
  const bool is_open = plan.load.mode == load::LoadMode::kOpen;
  if (is_open && schedule.is_changing()) {
    return Error::invalid("a cluster of one size has one rate")
        .advise("compare sizes with `raftperf search`");
  }
  const double rate = schedule.rate.per_second();
  if (const double count = rate * load::seconds(schedule.measure);
      is_open && count < kJudgedOperationsMin) {
    return Error::invalid("{:.0f} operations are too few to be judged", std::floor(count))
        .advise("use --measure {}", format_duration(shortest_window(rate)));
  }
  const std::uint64_t nodes = chosen.nodes.value_or(
      is_open ? static_cast<std::uint64_t>(std::max(1.0, std::round(rate / model.per_node_per_s())))
              : kClosedLoopNodes);
  plan.load.workload.mix = model.mix(nodes);
  if (is_open) {
    plan_lists(model, schedule, plan.load.workload.mix);
  }
  plan_history(options, plan);
  plan.objects.model = {.nodes = nodes,
                        .per_node_per_s = model.per_node_per_s(),
                        .assumptions = assumptions_of(model, plan)};
  return {};
}

}  // namespace raftperf::run
