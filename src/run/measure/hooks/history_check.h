// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>

#include "measure/hooks/hook.h"

namespace raftperf::run {

struct HistoryResults {
  record::CheckRecord check{};
  std::optional<record::LinearizabilityRecord>
      linearizability{};  ///< None if the profile has no reads.
  FindingList findings{};
};

/// An empty history for `--check linearizable`.
std::shared_ptr<load::History> new_history();

/// Completes and checks the history of the context's load. Blocks.
HistoryResults check_recorded_history(const SessionContext& context, const RunResult& result);

}  // namespace raftperf::run
