// SPDX-License-Identifier: Apache-2.0
//
// The options of `--workload kubernetes`.
#pragma once

#include <cstdint>
#include <optional>

#include "kubernetes/workload/model.h"
#include "plan/option_values.h"

namespace raftperf::run {

/// Of `--workload kubernetes`.
struct KubernetesLoad {
  load::KubernetesModel model;
  std::optional<std::uint64_t> nodes;  ///< None unless they follow the colon.
};

// The API latencies that Kubernetes promises. It gives no bound for watch events, so they get that
// of a single object.
inline constexpr const char* kKubernetesP99 = "1s";
inline constexpr const char* kKubernetesP99Of = "list=30s,watch=1s";

[[nodiscard]] bool is_kubernetes(const Options& options);
/// REQUIRES: is_kubernetes(options).
Result<KubernetesLoad> kubernetes_load(const Options& options);

/// Sets the defaults that the workload stands for. REQUIRES: is_kubernetes(options).
Result<void> plan_kubernetes(Options& options);

}  // namespace raftperf::run
