// SPDX-License-Identifier: Apache-2.0
//
// The values of --workload: each stands for defaults of other options.
#pragma once

#include <cstdint>
#include <optional>

#include "plan/option_values.h"
#include "workload/kubernetes.h"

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

/// The size of `--workload check-perf:SIZE`; empty for any other workload.
[[nodiscard]] std::string check_perf_size(const Options& options);

/// Validates --workload and sets the defaults that it stands for. Before the load is planned.
Result<void> plan_preset(Options& options);

}  // namespace raftperf::run
