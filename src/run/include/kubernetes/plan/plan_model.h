// SPDX-License-Identifier: Apache-2.0
//
// The options of `--workload kubernetes`.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>

#include "kubernetes/workload/model.h"
#include "plan/option_values.h"
#include "plan/plan.h"

namespace raftperf::run {

/// The load that `--workload kubernetes` asks for.
struct KubernetesLoad {
  load::KubernetesModel model;
  std::optional<std::uint64_t> nodes;  ///< None unless they follow the colon.
};

// etcd's critical alert on slow requests fires at this p99. Lists get what Kubernetes promises for
// them. It gives no bound for watch events, so they get that of a single object.
inline constexpr const char* kKubernetesP99 = "150ms";
inline constexpr const char* kKubernetesP99Of = "list=30s,watch=1s";

/// The default time budget of `search` and `bench`: each trial preloads its own database.
inline constexpr std::chrono::minutes kKubernetesWithin{30};

/// The shortest window that has enough operations to be judged, even if their number varies.
[[nodiscard]] std::chrono::seconds shortest_window(double rate_per_s);

[[nodiscard]] bool is_kubernetes(const Options& options);
/// REQUIRES: is_kubernetes(options).
Result<KubernetesLoad> kubernetes_load(const Options& options);

/// Sets the defaults that the workload stands for. REQUIRES: is_kubernetes(options).
Result<void> plan_kubernetes(Options& options);

/// The mix, and what happens around it. After the load and the system are planned.
Result<void> plan_kubernetes_mix(const Options& options, Plan& plan);

/// Refuses more objects than the client can remember.
Result<void> check_object_count(const load::Mix& mix);

}  // namespace raftperf::run
