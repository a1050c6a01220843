// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "conclude/conclusion.h"
#include "experiment/search/contestant.h"
#include "experiment/search/search_plan.h"
#include "experiment/series/context.h"
#include "experiment/series/headroom.h"

namespace raftperf::experiment {

/// Runs the trials of one system's capacity search on one cluster. A
/// cluster that it started stops with this object.
class SearchRunner final : public Contestant {
 public:
  /// Everything is borrowed. Runners that exist together need different numbers for their
  /// `cluster`.
  SearchRunner(const SearchPlan& plan, const Context& context, sweep::SweepFolder& folder,
               std::size_t cluster = 0);
  ~SearchRunner() override { release_cluster(); }
  SearchRunner(const SearchRunner&) = delete;
  SearchRunner& operator=(const SearchRunner&) = delete;

  /// Blocks until the search is complete, the time is over, or `status` is no longer kDone.
  void search();

  [[nodiscard]] const std::string& name() const override { return plan_.system; }
  [[nodiscard]] const SearchOptions& options() const override { return plan_.search; }
  [[nodiscard]] const std::vector<analysis::SweepRow>& rows() const override { return rows_; }
  void measure(const TrialRequest& trial) override;
  [[nodiscard]] bool has_ended() const override { return ending_.has_value(); }
  void conclude_search() override;
  [[nodiscard]] load::Duration time_left() const override { return left_; }
  [[nodiscard]] load::Duration cost_of(const TrialRequest& trial) const override;
  [[nodiscard]] bool can_stay() const override { return plan_.stays; }
  [[nodiscard]] bool can_wait() const override { return can_wait_; }
  void wait() override;
  [[nodiscard]] bool takes_short_turns() const override { return plan_.takes_short_turns; }
  std::optional<run::TurnPlan> begin_turns(const TrialRequest& peak) override;
  void end_turns(const run::SessionResult& result, load::Duration took) override;
  void stop_cluster() override;

  /// Why the search ended early, if it did; beside the findings of its rows.
  [[nodiscard]] conclude::Statements statements() const;
  [[nodiscard]] ExitStatus status() const { return conclusion_of(statements()).status; }
  /// Why the search failed, as already reported; empty if it did not.
  [[nodiscard]] const std::string& problem() const noexcept { return problem_; }

 private:
  /// False: it must be repeated. The error says why the cluster could not be measured.
  Result<bool> attempt(const TrialRequest& trial);
  /// Sets `trial_` and `run_`. False: the search has ended instead.
  bool prepare(const TrialRequest& trial);
  /// Takes the result of `run_`. The error says why the cluster could not be measured.
  Result<void> complete(const run::SessionResult& result, load::Duration took);
  void release_cluster();
  void keep(const SweepRun& run, const TrialRequest& trial, const run::SessionResult& result);
  /// Why the cluster is no longer fit for further trials; empty if it is.
  [[nodiscard]] std::string wear(const run::Plan& session, const record::RunRecord& record) const;
  void fail(std::string_view code, const std::string& why);

  const SearchPlan& plan_;
  const Context& context_;
  sweep::SweepFolder& folder_;
  const std::size_t cluster_;
  load::Duration left_;
  load::Duration overhead_{0};  ///< Of all trials on a warm cluster, beyond their windows.
  int warm_trials_ = 0;
  bool can_wait_ = plan_.takes_turns;
  TrialRequest trial_;  ///< The latest, and its run.
  SweepRun run_;
  bool thaws_ = false;      ///< That run follows a freeze.
  bool has_nodes_ = false;  ///< That it started.
  bool is_frozen_ = false;
  bool was_leader_placed_ = false;  ///< The present cluster began with the wanted leader.
  bool is_cluster_new_ = true;      ///< It has had no trial yet.
  int clusters_ = 0;                ///< That have had one.
  Headroom headroom_ = context_.headroom();
  ClusterState state_ = ClusterState::kCold;
  bool warms_again_ = false;    ///< After its first overload: the system is slow to warm up.
  load::Duration idle_p50_{0};  ///< Of a single client before the first trial.
  std::vector<analysis::SweepRow> rows_;
  std::string refusal_;  ///< The cluster's reply, if it refused operations of the last trial.
  std::optional<conclude::Statement> ending_;
  std::string problem_;
};

}  // namespace raftperf::experiment
