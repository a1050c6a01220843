// SPDX-License-Identifier: Apache-2.0
//
// One system's part in a search: the runs that its trials become, its rows and its time.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "experiment/search/search_plan.h"
#include "experiment/search/searched_system.h"
#include "experiment/series/series.h"

namespace raftperf::experiment {

class SystemSearch final : public SearchedSystem {
 public:
  /// Both are borrowed. Searches of one series need different numbers for their `cluster`.
  SystemSearch(const SearchPlan& plan, const Series& series, std::size_t cluster);

  [[nodiscard]] const std::string& name() const override { return plan_.system; }
  [[nodiscard]] const SearchOptions& options() const override { return plan_.search; }
  [[nodiscard]] const std::vector<analysis::SweepRow>& rows() const override { return rows_; }
  [[nodiscard]] bool has_ended() const override { return ending_.has_value(); }
  void conclude_search() override;
  [[nodiscard]] load::Duration time_left() const override { return left_; }
  [[nodiscard]] load::Duration cost_of(const TrialRequest& trial) const override;
  [[nodiscard]] bool can_stay() const override { return plan_.stays; }
  [[nodiscard]] bool can_wait() const override {
    return plan_.is_interleaved && !series_.cluster(cluster_).failed_after_freeze;
  }
  [[nodiscard]] bool is_sliced() const override { return plan_.is_sliced; }

  /// Adds the trial's run to the order. False if the search has ended instead.
  bool request(const TrialRequest& trial, Order& order);
  /// Takes the result of that run. Returns whether its cluster is worn, and must be stopped.
  bool take(const RunReport& report);
  /// Prepares for a new cluster, after the worn one has stopped.
  void start_afresh();

  /// Why the search ended early, if it did; beside the findings of its rows.
  [[nodiscard]] const std::optional<conclude::Statement>& ending() const { return ending_; }
  /// Why the search failed, as already reported; empty if it did not.
  [[nodiscard]] const std::string& problem() const noexcept { return problem_; }

 private:
  void take_row(const analysis::SweepRow& row, const record::RunRecord& record);
  /// Why the cluster is no longer fit for further trials; empty if it is.
  [[nodiscard]] std::string wear(const RunReport& report) const;
  void fail(std::string_view code, const std::string& why);

  const SearchPlan& plan_;
  const Series& series_;
  const std::size_t cluster_;
  load::Duration left_;
  /// The total time that the trials on a warm cluster took beyond their windows.
  load::Duration overhead_{0};
  int warm_trials_ = 0;
  TrialRequest trial_;              ///< The latest trial.
  SweepRun run_;                    ///< The run of `trial_`.
  bool was_leader_placed_ = false;  ///< The present cluster began with the wanted leader.
  bool is_cluster_new_ = true;      ///< The present cluster has had no trial yet.
  int clusters_ = 0;                ///< The clusters that have had a trial.
  Headroom headroom_ = series_.headroom();
  ClusterState state_ = ClusterState::kCold;
  bool is_slow_to_warm_ = false;
  bool warms_again_ = false;    ///< The cluster warms up again after its first overload.
  load::Duration idle_p50_{0};  ///< A single client's p50 before the first trial.
  std::vector<analysis::SweepRow> rows_;
  std::string refusal_;  ///< The cluster's reply, if it refused operations of the last trial.
  std::optional<conclude::Statement> ending_;
  std::string problem_;
};

}  // namespace raftperf::experiment
