// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string_view>
#include <vector>

#include "config/metrics_source.h"
#include "record/run_record.h"
#include "record/timeline.h"

namespace raftperf::observe {

/// How often something happened, and how long it took in all.
struct Timed {
  double count = 0;
  double seconds = 0;
};

struct SyncBucket {
  double count = 0;
  double over_s = 0;
  double each_s = 0;  ///< An estimate of their mean.
};

/// A node's metrics at one scrape, or their change between two. Absent is not published.
struct MetricsSample {
  double at_s = 0;  ///< Since the start of the window; of a change, its length.
  std::optional<Timed> syncs{};
  std::optional<Timed> compactions{};
  std::optional<Timed> defragmentations{};
  std::optional<double> entries{};
  std::optional<double> cpu_s{};
  std::optional<double> network_bytes{};
  // Gauges. A change has their later value.
  std::optional<std::uint64_t> resident_bytes{};
  std::optional<double> process_start{};
  bool defragmenting = false;
  std::map<double, double> syncs_up_to_s{};  ///< Cumulative counts, by upper bound.
  std::map<double, double> commits_up_to_s{};
  std::optional<std::uint64_t> database_bytes{};  ///< A gauge.
  std::optional<std::uint64_t> quota_bytes{};     ///< A gauge.

  /// The mean sync time in a change between two samples; nothing without a sync.
  [[nodiscard]] std::optional<double> sync_mean_us() const;
  /// The highest bucket with a sync in a change between two samples. Nothing without a histogram.
  [[nodiscard]] std::optional<SyncBucket> slowest_syncs() const;
};

/// The p99 as Prometheus' `histogram_quantile` interpolates it. Nothing without a count.
std::optional<double> p99_us(const std::map<double, double>& counts_up_to_s);

MetricsSample read_sample(std::string_view page, const cluster::MetricsSource& source, double at_s);

/// What one node's metrics showed in a window. Its size is bounded.
class MetricsHistory {
 public:
  static constexpr std::size_t kEventsMax = 200;  ///< Beyond that the shortest are dropped.

  explicit MetricsHistory(int node) : node_(node) {}

  /// Samples come in time order. Returns the cells of nodes.csv since the previous one.
  std::optional<record::NodeSecond> add(const MetricsSample& sample);

  [[nodiscard]] const std::optional<MetricsSample>& first() const { return first_; }
  /// The change from the first sample to the last; nothing with fewer than two, or across a
  /// restart.
  [[nodiscard]] std::optional<MetricsSample> change() const;
  [[nodiscard]] bool restarted() const { return restarted_; }

  /// Compactions, defragmentations and slow syncs, with one that is still running. Metrics give
  /// their length, but their time only to within the interval between two scrapes.
  [[nodiscard]] std::vector<record::EventRecord> events() const;

 private:
  struct Span {
    double from_s = 0;
    double to_s = 0;
  };

  void add_event(std::string_view code, Timed timed, Span ended, std::optional<Span> started);

  int node_;
  std::optional<MetricsSample> first_;
  std::optional<MetricsSample> last_;
  bool restarted_ = false;
  std::optional<Span> defragmenting_since_;  ///< When the running one started.
  std::vector<record::EventRecord> events_;
};

}  // namespace raftperf::observe
