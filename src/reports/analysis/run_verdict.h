// SPDX-License-Identifier: Apache-2.0
//
// Whether one run meets a target. Every command takes that from here.
#pragma once

#include <string_view>
#include <vector>

#include "analysis/target.h"

namespace raftperf::analysis {

struct RunVerdict {
  Target checked;  ///< The target without the limits of parts that the run did not time.
  /// With faults, percentiles are those apart from them; with steps, those of the first step that
  /// misses. Parts are timed over the whole run.
  std::vector<Failure> missed{};
  std::vector<std::string_view> unmeasured{};  ///< See `Tail::unmeasured`.
  bool has_responses = true;                   ///< Percentiles need responses.
  /// The time after the last fault, if p99 should have returned to the target in it and did not.
  std::optional<double> unrecovered_s{};

  [[nodiscard]] bool is_slow() const { return !missed.empty() || !has_responses || unrecovered_s; }
  [[nodiscard]] bool is_met() const { return !is_slow() && unmeasured.empty(); }
};

RunVerdict judge_run(const record::RunRecord& record, const Target& target);

}  // namespace raftperf::analysis
