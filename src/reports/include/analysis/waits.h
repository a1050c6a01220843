// SPDX-License-Identifier: Apache-2.0
//
// How many round trips and syncs an operation waits for, from how its median latency grows with a
// delay that is added to each of them. No I/O.
#pragma once

#include <optional>
#include <string>
#include <vector>

namespace raftperf::analysis {

/// The median latency with one added delay.
struct DelayedMedian {
  double delay_ms = 0;
  std::optional<double> median_ms{};
  std::string problem{};  ///< Why there is no median, as a clause.
};

/// How often an operation waits for one kind of delay.
struct WaitCount {
  std::optional<double> count{};
  std::string why_not{};  ///< A clause; empty if there is a count.
  std::vector<DelayedMedian> medians{};

  /// The nearest whole number, if the count is close to one.
  [[nodiscard]] std::optional<int> whole() const;
};

/// The slope of the medians, if they lie on a line that can show a wait. REQUIRES: at least three,
/// by rising delay.
WaitCount count_waits(std::vector<DelayedMedian> medians);

struct Waits {
  WaitCount round_trips{};
  WaitCount syncs{};
};

/// A median latency by what it is spent on. The parts add up to it.
struct LatencyParts {
  double network_ms = 0;
  double disk_ms = 0;
  double rest_ms = 0;
};

/// Other values of a system's knobs, with the longest round trip.
struct KnobTrial {
  std::string settings;  ///< "pipeline=64"
  double median_ms = 0;
};

/// What the operations of one system wait for.
struct Explanation {
  std::string system;
  std::string title{};  ///< The system's name with its version.
  Waits idle{};
  Waits loaded{};
  std::optional<double> undelayed_ms{};  ///< The median under load without any delay.
  std::optional<KnobTrial> knobs{};
  std::vector<std::string> deciding_settings{};  ///< Copied from the run's record.
  bool is_disturbed = false;      ///< A median is from a run in which the hypervisor took CPU time.
  std::string first_write{};      ///< See `record::SyncTimeRecord::first_write`.
  bool has_unseen_syncs = false;  ///< A node has used O_SYNC, O_DSYNC or io_uring.
  std::optional<bool> waits_for_leader_disk{};  ///< None if it was not, or could not be, told.

  // The medians under load in the deployments, which are the ends of the line of round trips.
  [[nodiscard]] std::optional<double> zones_ms() const;
  [[nodiscard]] std::optional<double> regions_ms() const;
  /// The parts of the median under load with the shortest delays. None unless each delay has its
  /// count.
  [[nodiscard]] std::optional<LatencyParts> parts() const;
  /// The median under load with other delays, along the lines that were measured.
  [[nodiscard]] std::optional<double> predicted_ms(std::optional<double> rtt_ms,
                                                   std::optional<double> sync_ms) const;
  /// Whether load makes an operation wait longer for the network than its round trips explain.
  [[nodiscard]] bool queues_for_network() const;
  /// Whether `knobs` lowered the median across regions by a quarter.
  [[nodiscard]] bool knobs_decide() const;
};

}  // namespace raftperf::analysis
