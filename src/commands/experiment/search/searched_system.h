// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <vector>

#include "experiment/search/capacity_search.h"

namespace raftperf::experiment {

/// One system of a joint search: its cluster, its trials so far and its time.
class SearchedSystem {
 public:
  SearchedSystem() = default;
  virtual ~SearchedSystem() = default;
  SearchedSystem(const SearchedSystem&) = delete;
  SearchedSystem& operator=(const SearchedSystem&) = delete;

  [[nodiscard]] virtual const std::string& name() const = 0;
  [[nodiscard]] virtual const SearchOptions& options() const = 0;
  [[nodiscard]] virtual const std::vector<analysis::SweepRow>& rows() const = 0;

  /// Whether a failure or an interruption has ended its search.
  [[nodiscard]] virtual bool has_ended() const = 0;
  /// Ends its search with a failure if it has no result.
  virtual void conclude_search() = 0;

  /// What is left of its budget, which only its own trials use up; negative if it has borrowed
  /// time.
  [[nodiscard]] virtual load::Duration time_left() const = 0;
  /// What a trial is expected to take.
  [[nodiscard]] virtual load::Duration cost_of(const TrialRequest& trial) const = 0;

  /// Whether the cluster can stay up while another is measured, be it idle or frozen.
  [[nodiscard]] virtual bool can_stay() const = 0;
  /// Whether it can be frozen meanwhile, so that it does not disturb another's latency.
  [[nodiscard]] virtual bool can_wait() const = 0;

  /// Whether its peaks can alternate with those of others in time slices.
  [[nodiscard]] virtual bool is_sliced() const = 0;
};

}  // namespace raftperf::experiment
