// SPDX-License-Identifier: Apache-2.0
//
// The in-flight limit of a search's trials, unless the user chose one.
#pragma once

#include <cstdint>
#include <span>

#include "analysis/target.h"
#include "plan/plan.h"

namespace raftperf::experiment {

/// Whether requests in flight cost the server connections, or the system definition limits them.
bool has_scarce_slots(const run::Plan& plan);

/// The limit for the trial that `plan` describes with the default of `run`; never below that.
/// Connections cost the server something, so a limit on them grows only with each `limited` trial
/// among the `earlier` ones. So does a limit from the system definition. The trial is judged
/// together with others, `merged` in all, so it may contain a longer stall.
std::uint64_t in_flight_limit(const run::Plan& plan, std::span<const analysis::SweepRow> earlier,
                              const analysis::Target& target, double merged);

}  // namespace raftperf::experiment
