// SPDX-License-Identifier: Apache-2.0
//
// The runs of one command. Only the runner changes a series; a strategy reads it.
#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "conclude/conclusion.h"
#include "experiment/series/context.h"
#include "experiment/series/order.h"
#include "experiment/sweep/folder.h"

namespace raftperf::experiment {

/// Bounds the attempts at one run, the runs in a row without a cluster, and the failures after
/// which a system gets no further cluster.
inline constexpr int kTriesMax = 3;

/// What became of a `RunRequest`.
struct RunReport {
  run::RunOutcome outcome = run::RunOutcome::kInterrupted;
  run::SessionResult result{};
  std::optional<analysis::SweepRow> row{};  ///< Set if the run was stored.
  /// The time of its last attempt. Interleaved runs each get an equal share.
  load::Duration took{0};
  load::Duration wasted{0};    ///< The time of the earlier attempts.
  bool spent_cluster = false;  ///< It left its cluster unfit, which was therefore stopped.
  std::string job{};           ///< The request's name, if it was one of `Order::jobs`.
};

/// Why a system gets no further runs.
struct Ending {
  enum class Reason : std::uint8_t { kNoCluster, kUsage, kNoMoreLoad, kKeepsFailing };

  Reason reason = Reason::kNoCluster;
  std::string why;
};

struct ClusterCondition {
  bool is_up = false;  ///< True only for a cluster that raftperf started.
  bool is_frozen = false;
  bool failed_after_freeze = false;  ///< No cluster of this number is frozen again.
};

class Series {
 public:
  /// Each run gets a directory and a row in `table`. Both arguments are borrowed.
  Series(const Context& context, sweep::SweepFolder& table)
      : context_(context), directory_(table.path()), table_(&table) {}
  /// Each run gets a directory, also for the logs of a cluster that could not be measured.
  Series(const Context& context, std::filesystem::path directory)
      : context_(context), directory_(std::move(directory)) {}
  Series(const Series&) = delete;
  Series& operator=(const Series&) = delete;

  /// Carries out the strategy's orders until it ends or the series `is_over`, and then stops all
  /// clusters. The strategy sees the result of each order that was carried out. Blocks.
  void run(Strategy strategy);

  [[nodiscard]] const run::Place& place() const { return context_.place; }
  [[nodiscard]] Listener& listener() const { return context_.listener; }
  [[nodiscard]] std::chrono::steady_clock::time_point now() const { return context_.now(); }
  [[nodiscard]] Headroom headroom() const { return context_.headroom(); }
  [[nodiscard]] AllowedCpu cpu() const { return context_.cpu(); }

  /// A report for each run of the last order that had any. Once `run` has returned, it also covers
  /// the jobs whose end the strategy did not wait for.
  [[nodiscard]] const std::vector<RunReport>& last() const { return last_; }
  /// The table, with the rows of earlier sessions. REQUIRES: there is one.
  [[nodiscard]] const std::vector<analysis::SweepRow>& rows() const { return table_->rows(); }
  /// Every run in which a system failed, also those that the runner made to record a failure.
  [[nodiscard]] const std::vector<run::SessionResult>& failures() const { return failures_; }
  [[nodiscard]] ClusterCondition cluster(std::size_t number) const;
  /// Null while the system can be measured.
  [[nodiscard]] const Ending* ending_of(const std::string& system) const;

  [[nodiscard]] bool is_interrupted() const { return context_.signals.stopping(); }
  /// Why no system can be measured any more; empty if they can.
  [[nodiscard]] const std::string& problem() const { return problem_; }
  [[nodiscard]] bool is_over() const { return is_interrupted() || !problem_.empty(); }

  /// Adds what the command's own statements lack of failures and missing runs, with a text only if
  /// no stored row has it. A conclusion from the result therefore cannot have exit status 0 after
  /// either.
  [[nodiscard]] conclude::Statements completed(conclude::Statements own) const;

 private:
  friend class Runner;

  const Context& context_;
  const std::filesystem::path directory_;
  sweep::SweepFolder* const table_ = nullptr;
  std::vector<RunReport> last_;
  std::vector<run::SessionResult> failures_;
  std::map<std::size_t, ClusterCondition> clusters_;
  std::map<std::string, Ending> endings_;
  std::string problem_;
  conclude::Statements unrecorded_;  ///< What no stored row says.
  /// Nodes exited or hung with a configuration that has never started.
  bool has_failed_start_ = false;
};

}  // namespace raftperf::experiment
