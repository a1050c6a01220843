// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "cli/command.h"
#include "cli/options.h"
#include "cluster/cluster.h"
#include "host/client_run.h"
#include "host/fleet.h"
#include "measure/session.h"

namespace raftperf::cli {

/// One measurement, every option resolved, wherever its cluster is.
struct Plan : run::SessionOptions {
  std::optional<cluster::SystemDescriptor> servers;  ///< None: the driver needs no cluster.
  bool starts_nodes = false;                         ///< For this run, by `start`.
  cluster::StartOptions start;
  /// The machines of .env: the client's executes `raftperf run` against the nodes.
  std::optional<cluster::Inventory> fleet;
  std::vector<std::string> words;  ///< Arguments of `raftperf run` there, without names of files.

  [[nodiscard]] bool starts_here() const noexcept { return starts_nodes && !fleet; }
  /// How many nodes the cluster has.
  [[nodiscard]] int nodes() const noexcept {
    return starts_here() ? start.nodes : static_cast<int>(plan.driver.nodes.size());
  }
};

/// Does the runs of every command that measures. The connections to a fleet's machines stay open as
/// long as the system stays the same. Used by one thread.
class Measurer {
 public:
  /// Both are borrowed.
  Measurer(const Place& place, run::Signals& signals) : place_(place), signals_(signals) {}
  Measurer(const Measurer&) = delete;
  Measurer& operator=(const Measurer&) = delete;
  ~Measurer() { release(); }

  /// Brings the cluster up unless it runs, measures it, has the record here, and stops what was
  /// started, on whichever machines. Blocks; the signals shorten it, and what was measured until
  /// then is recorded.
  run::SessionResult measure(const Plan& plan, const run::SessionCallbacks& callbacks);

  /// Stops the nodes that a plan with `reuses_nodes` left running, if there are any.
  void release();

 private:
  /// `cluster_` for the plan's system, with its nodes started.
  Result<cluster::RunningNodes> start_nodes(const Plan& plan,
                                            const run::SessionCallbacks& callbacks,
                                            cluster::EventLog* events);
  run::SessionResult measure_here(const Plan& plan, const run::SessionCallbacks& callbacks);
  Result<void> open(const Plan& plan);
  run::SessionResult measure_on_fleet(const Plan& plan, const run::SessionCallbacks& callbacks);
  Result<cluster::ClientRunResult> run_on_fleet(const Plan& plan,
                                                const run::SessionCallbacks& callbacks);
  Result<cluster::ClientRunOptions> describe_run(const Plan& plan,
                                                 const cluster::RunningNodes& running,
                                                 const cluster::Notice& notice);
  [[nodiscard]] cluster::Interrupted interrupted() const {
    return [this] { return signals_.stopping(); };
  }

  const Place& place_;
  run::Signals& signals_;
  std::optional<cluster::Cluster> cluster_;
  std::optional<cluster::RunningNodes> started_;  ///< The nodes that `release` stops.
};

/// Measures once as the options say, and prints the result; the exit status. An Error is a usage
/// mistake.
Result<int> run_once(Options& options, const std::string& system, const Place& place, Output output,
                     report::Detail detail = report::Detail::kSummary);

/// The instants at which operations are due, from a text file: one a line, in seconds since the run
/// began, in rising order; two may be equal. What follows a `#` is a comment. Seconds may have any
/// number of decimals and are rounded to ns. An error names the file and the line.
Result<std::vector<load::Duration>> read_arrivals(const std::filesystem::path& file);

/// The part of a plan that concerns the load alone. The error is a usage mistake.
Result<void> plan_load(Options& options, run::RunPlan& plan);

/// Turns resolved options into a plan, completing defaults that depend on the system or on other
/// options. The error is a usage mistake.
Result<Plan> plan_session(Options& options, const std::string& system, const Place& place);

/// An error says that a system's programs are not on this machine, and what to do about it.
Result<void> check_built(const cluster::SystemDescriptor& system, const Place& place);

/// What `raftperf run SYSTEM WORDS...` would do, for commands that do several.
/// REQUIRES: each word is an option of the table, followed by its value.
Result<Plan> plan_words(const std::string& system, const std::vector<std::string>& words,
                        const Place& place);

}  // namespace raftperf::cli
