// SPDX-License-Identifier: Apache-2.0
//
// How many clients saturate a system. Batches grow with the clients, so all systems get the same
// number, unless another one wins against it in alternating trials.
#pragma once

#include <cstdint>
#include <optional>
#include <span>

#include "experiment/search/capacity_search.h"

namespace raftperf::experiment {

struct ClientChoice {
  std::uint64_t best = 0;                 ///< The best number of clients so far.
  std::optional<std::uint64_t> to_try{};  ///< The clients of the next trial; none: `best` is final.
};

/// `rows` are all of the system's trials so far. REQUIRES: `saturating_trial` has no more.
ClientChoice choose_clients(std::span<const analysis::SweepRow> rows, const SearchOptions& options);

}  // namespace raftperf::experiment
