// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>

#include "metrics/interval.h"
#include "metrics/judgement.h"
#include "metrics/summary.h"
#include "record/growing_file.h"

namespace raftperf::record {

/// One row of timeline.csv. Empty cells were not measured.
struct TimelineRow {
  std::int64_t second = 0;  ///< Since the start of the window; negative in the warm-up.
  load::Phase phase = load::Phase::kWarmup;
  const load::Interval* interval = nullptr;  ///< By intended start.
  std::uint64_t ok_by_completion = 0;
  std::optional<double> in_flight_mean;
  std::optional<int> leader;
  std::optional<std::uint64_t> term;
};

/// timeline.csv: one row a second, each ending in a newline, so that a torn last row is recognised.
class Timeline {
 public:
  static Result<Timeline> create(const std::filesystem::path& path);
  Result<void> write(const TimelineRow& row);

 private:
  explicit Timeline(GrowingFile file) : file_(std::move(file)) {}

  GrowingFile file_;
};

/// One row of nodes.csv. Empty cells were not measured.
struct NodeSecond {
  std::optional<load::NodeActivity> activity{};  ///< From the node's supervisor.
  std::optional<double> cpu_share{};             ///< As the server publishes it, without one.
  std::optional<std::uint64_t> resident_bytes{};
  std::optional<double> syncs_per_s{};
  std::optional<double> sync_mean_us{};
};

/// nodes.csv: what each node did in each second of the window; one row for both.
class NodeTimeline {
 public:
  static Result<NodeTimeline> create(const std::filesystem::path& path);
  Result<void> write(std::int64_t second, std::size_t node, const NodeSecond& row);

 private:
  explicit NodeTimeline(GrowingFile file) : file_(std::move(file)) {}

  GrowingFile file_;
};

}  // namespace raftperf::record
