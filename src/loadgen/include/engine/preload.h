// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <functional>

#include "engine/run_plan.h"
#include "engine/signals.h"

namespace raftperf::run {

/// 0 unless the run reads keys that must exist beforehand.
std::uint64_t keys_to_preload(const RunPlan& plan) noexcept;

/// The writes that load `state_bytes`: one for each key, apart from those of any workload.
/// They are appends if the workload sets no values.
RunPlan state_plan(RunPlan plan);

/// Writes these keys and sets `plan.last_values`. Progress and result are those of `visit_keys`.
Result<std::uint64_t> preload(RunPlan& plan, const drivers::DriverFactory& factory,
                              const Signals& signals,
                              const std::function<void(std::uint64_t)>& progress);

}  // namespace raftperf::run
