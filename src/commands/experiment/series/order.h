// SPDX-License-Identifier: Apache-2.0
//
// What a strategy asks of the runner.
#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "base/generator.h"
#include "plan/plan.h"
#include "record/sweep_row.h"

namespace raftperf::experiment {

/// What it means for the series if a run gets no cluster.
enum class Need : std::uint8_t {
  kEssential,  ///< It is tried again, and then its system is given up.
  kOptional,   ///< The series goes on without it, unless that keeps happening.
  /// Like kEssential, but if other clusters are up, the strategy may ask for it again without them.
  kBesideOthers,
};

/// One run of a series.
struct RunRequest {
  run::Plan plan;    ///< The runner sets where its results go.
  std::string name;  ///< The name of its directory.
  Need need = Need::kEssential;
  /// Clusters that are up together need different numbers. One stays up if the plan `reuses_nodes`.
  std::size_t cluster = 0;
  bool may_freeze = false;  ///< The cluster may be frozen while others are measured.
  /// Replaces `plan` if the runner has to start that cluster again, as to restore a full warm-up.
  std::function<run::Plan()> on_new_cluster{};
  bool may_not_fit = false;   ///< A refusal is a result, after which the system is not given up.
  std::string repeat_file{};  ///< Stored as repeat.toml beside a failure.

  // Columns of its row.
  std::uint64_t repeat = 1;
  std::string direction{};
  bool checks_drift = false;
  std::uint64_t pass = 0;
  std::string command{};
  /// Returns the purpose of a trial of a search, or of a continuous run of `ab`. It is given the
  /// run's row, since the purpose can depend on the result.
  std::function<std::string(const analysis::SweepRow&)> trial{};
};

/// The runner carries out the members in this order.
struct Order {
  /// Directories of earlier runs that the result does not need. The runner refuses to remove the
  /// only evidence of a failure.
  std::vector<std::filesystem::path> discard{};
  std::vector<std::size_t> stop{};  ///< The clusters to stop.
  /// Clusters that may be frozen for these runs, although their last request did not allow it.
  std::vector<std::size_t> may_freeze{};
  /// Several runs are interleaved in time slices.
  /// REQUIRES: then each `can_be_sliced` and `reuses_nodes`.
  std::vector<RunRequest> runs{};
  /// Jobs run side by side, also with those of earlier orders. REQUIRES: no plan `reuses_nodes`.
  std::vector<RunRequest> jobs{};
  /// The longest that the runner waits for a job to end. `Series::last` then has that job.
  std::optional<load::Duration> awaits_job{};
};

/// A command's method: it reads the results so far in its `Series`, and yields the next order.
/// It starts, stores and judges nothing itself.
using Strategy = Generator<Order>;

inline Order to_measure(RunRequest request) {
  Order order;
  order.runs.push_back(std::move(request));
  return order;
}

inline Order to_stop(std::size_t cluster) { return {.stop = {cluster}}; }

}  // namespace raftperf::experiment
