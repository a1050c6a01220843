// SPDX-License-Identifier: Apache-2.0
#include "kubernetes/plan/plan_model.h"

#include <fmt/format.h>

#include <string>

#include "base/units.h"
#include "plan/plan_preset.h"

namespace raftperf::run {
namespace {

constexpr std::uint64_t kModelNodesMax = 100'000;

}  // namespace

bool is_kubernetes(const Options& options) { return workload_name(options) == "kubernetes"; }

Result<KubernetesLoad> kubernetes_load(const Options& options) {
  KubernetesLoad load;
  if (const auto argument = workload_argument(options)) {
    const auto nodes = parse_count(*argument);
    if (!nodes || *nodes < 1 || *nodes > kModelNodesMax) {
      return Error{fmt::format("from 1 to {} nodes; example: kubernetes:500", kModelNodesMax)};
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
  return load;
}

Result<void> plan_kubernetes(Options& options) {
  TRY_ASSIGN(const KubernetesLoad load, kubernetes_load(options));
  const bool has_other_load = options.given("rate") || options.given("threads");
  if (load.nodes && has_other_load) {
    return Error{"the number of nodes sets the rate; omit it, or --rate and --threads"};
  }
  if (!load.nodes && !has_other_load && !options.has_value("mode")) {
    options.set_default("mode", "closed", "default");
  }
  if (load.nodes) {
    const double rate = static_cast<double>(*load.nodes) * load.model.per_node_per_s();
    options.set_default("rate", fmt::format("{:.{}f}", rate, rate < 10 ? 3 : 1), "system");
  }
  options.set_default("p99", kKubernetesP99, "system");
  options.set_default("timeout", "30s", "system");
  options.set_default("value-size", std::to_string(load.model.pod_bytes), "system");
  return {};
}

}  // namespace raftperf::run
