// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <span>

#include "experiment/search/search_plan.h"
#include "experiment/series/context.h"

namespace raftperf::cli {

/// Warns if this machine will make the results of these searches invalid, and fits them to its
/// memory. Takes a few seconds, and does nothing unless one starts its cluster here. REQUIRES: none
/// has started yet.
void warn_of_machine(std::span<experiment::SearchPlan> plans, const experiment::Context& context);

}  // namespace raftperf::cli
