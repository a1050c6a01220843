// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "diagnose/stalls.h"
#include "diagnose/thread_evidence.h"
#include "record/run_record.h"

namespace raftperf::diagnose {

struct Attribution {
  std::string_view cause = record::cause::kUnexplained;
  std::set<int> nodes{};       ///< The nodes that the evidence is from.
  std::string thread_words{};  ///< As ThreadClue::words; empty if no thread showed anything.
  bool beside_compaction = false;
};

/// Returns one attribution for each stall, from the record's events and the threads of each node.
std::vector<Attribution> attribute(const std::vector<Stall>& stalls,
                                   const std::vector<ThreadEvidence>& threads,
                                   const record::RunRecord& record);

/// The evidence that the stalls of one cause have in common, for a person.
/// REQUIRES: `stalls` is not empty.
std::string evidence_words(const std::vector<const Attribution*>& stalls,
                           const record::RunRecord& record, bool has_samples);

}  // namespace raftperf::diagnose
