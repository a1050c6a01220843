// SPDX-License-Identifier: Apache-2.0
//
// The only caller of the measurer in an experiment. It stores every outcome, repeats runs, and
// freezes, inspects and stops clusters.
#pragma once

#include <map>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "experiment/series/series.h"

namespace raftperf::experiment {

class Runner {
 public:
  explicit Runner(Series& series) : series_(series), context_(series.context_) {}
  ~Runner();
  Runner(const Runner&) = delete;
  Runner& operator=(const Runner&) = delete;

  /// Blocks.
  void carry_out(Order order);
  /// Awaits the jobs, and inspects and stops the clusters that are still up.
  void finish();

 private:
  /// A request whose outcome is still open.
  struct Pending {
    RunRequest request;
    RunReport* report = nullptr;
    bool follows_freeze = false;
  };
  /// A start at which nodes exited or hung.
  struct FailedStart {
    RunRequest request;
    run::SessionError error;
  };
  struct Job {
    RunRequest request;
    int attempt = 1;
    std::chrono::steady_clock::time_point begun{};
  };
  struct Tally {
    int failures = 0;
    int misses_in_a_row = 0;  ///< Optional runs without a cluster.
  };

  // runner.cc: measuring and repeating.
  void measure(std::vector<RunRequest> requests);
  /// Leaves in `pending` those that need another attempt.
  void attempt(std::vector<Pending>& pending, int number);
  std::vector<run::SessionResult> call_measurer(std::span<const Pending> pending);
  /// Why the run needs another attempt; empty if this one is the last.
  [[nodiscard]] static std::string reason_to_repeat(const Pending& run, int attempt, bool is_alone);
  void settle(const RunRequest& request, RunReport& report);
  void note_miss(const RunRequest& request, const run::SessionError& error);
  void note_findings(const RunRequest& request, RunReport& report);
  void give_up(const RunRequest& request, Ending::Reason reason, const std::string& why);

  // runner_jobs.cc: runs side by side.
  void begin_job(Job job);
  /// Adds to `Series::last` if a job has ended for good.
  void await_job(load::Duration at_most);
  void await_all_jobs();

  // runner_clusters.cc: the clusters.
  void freeze_others(std::span<const Pending> pending);
  void note_cluster(const Pending& run);
  [[nodiscard]] bool are_others_up(std::size_t cluster) const;
  void stop(const std::vector<std::size_t>& clusters);
  void inspect(std::size_t cluster);
  cluster::FailedStop release(std::size_t cluster);

  // runner_records.cc: what is kept.
  /// Says where the run writes. False if nothing can be written there.
  bool make_room(RunRequest& request);
  /// Returns the run's row; none if the run cannot be stored.
  std::optional<analysis::SweepRow> store(const RunRequest& request,
                                          const run::SessionResult& result);
  /// A request that records a failure which is no result of `request` itself.
  [[nodiscard]] static RunRequest beside(RunRequest request, std::string_view suffix);
  /// Takes the result of each attempt, and turns a failed start into a failure of the system as
  /// soon as its configuration is known to be able to start.
  void judge_start(const RunRequest& request, run::SessionResult& result);
  /// Handles a cluster that did not start beside another, and may start alone.
  void set_failed_start_aside(const RunRequest& request, const run::SessionError& error);
  void discard(const std::filesystem::path& folder);

  Series& series_;
  const Context& context_;
  /// The last request on each cluster; holds exactly the clusters that are up.
  std::map<std::size_t, RunRequest> last_on_cluster_;
  std::map<std::string, Tally> tallies_;    ///< One for each system.
  std::set<analysis::Conditions> started_;  ///< The configurations that have served a run.
  /// The first failed start of each configuration that is not in `started_`.
  std::map<analysis::Conditions, FailedStart> failed_starts_;
  std::map<std::size_t, Job> jobs_;  ///< The running jobs.
  std::size_t jobs_begun_ = 0;
  std::optional<std::size_t> shown_job_;       ///< The listener follows one at a time.
  std::set<std::filesystem::path> discarded_;  ///< Directories of failures.
};

}  // namespace raftperf::experiment
