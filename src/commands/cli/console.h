// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <cstdio>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>

#include "cli/progress_line.h"
#include "experiment/series/context.h"

namespace raftperf::cli {

/// Connects an experiment to the terminal: prints its progress and passes interruptions on.
class Console final : public experiment::Listener {
 public:
  /// What is printed during a run, beside the live line on a terminal.
  enum class Shows : std::uint8_t { kNothing, kProblems, kLongSteps, kEverySecond };

  /// `place` is borrowed. With `lists_steps`, every step keeps a line of its own.
  Console(const Place& place, Output output, Shows shows, bool lists_steps = false);

  /// See ProgressLine::set_up.
  Result<void> set_up(const Options& options) { return progress_.set_up(options); }
  /// The context for real measurements. From now on Ctrl-C ends the experiment, not the process.
  const experiment::Context& start();

  /// Shows what is being done now.
  void step(const std::string& stage, const std::string& text);
  /// Takes the live line away, before the result is printed.
  void finish() { progress_.print(stream_, ""); }

  void notice(const std::string& text) override { progress_.notice(text); }
  run::SessionCallbacks run_started(const run::Plan& plan) override;
  void run_ended() override { progress_.close(); }
  void system_started(const std::string& system, std::size_t position, std::size_t count) override;
  void warmed_up(const record::AutoWarmupRecord& warmup) override;
  void round_started(std::uint64_t round, std::uint64_t count) override;
  void continuous_round_started(std::uint64_t round) override;
  void throughput_measured(const std::vector<analysis::SweepRow>& rows) override;
  void steady_run_started(const std::string& system, const experiment::TrialRequest& run,
                          load::Duration left) override;
  void point_started(const std::string& name, std::size_t position, std::size_t count,
                     load::Duration left) override;
  void point_ended(const record::RunRecord& record) override;

 private:
  std::FILE* stream_;
  Shows shows_;
  bool lists_steps_;
  std::mutex mutex_;  // Guards `noticed_`, which the threads of a run use.
  std::set<std::string> noticed_;
  std::set<std::string> saturated_;  ///< External clusters that the user has been warned about.
  /// The rate per Kubernetes node in the latest run; none with another load.
  std::optional<double> per_node_per_s_;
  ProgressLine progress_;
  run::Signals signals_;
  std::optional<Interrupts> interrupts_;
  std::unique_ptr<run::Measurer> measurer_;
  experiment::Context context_;
};

}  // namespace raftperf::cli
