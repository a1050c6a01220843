// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <latch>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <thread>

#include "drivers/status_source.h"
#include "engine/loaded_clock.h"
#include "host/traffic.h"
#include "net/socket.h"
#include "observe/server_metrics.h"

namespace raftperf::drivers {
class HttpClient;
}

namespace raftperf::observe {

struct NodeMeterOptions {
  int node = 0;
  std::chrono::nanoseconds window{0};  ///< The planned length of the window.
  std::optional<net::Endpoint> supervisor{};
  std::optional<net::Endpoint> metrics_address{};  ///< None: the node is not scraped.
  cluster::MetricsSource metrics{};
  cluster::StatusSource access{};                        ///< TLS settings and headers.
  const run::LoadedClock* clock = &run::kUninterrupted;  ///< Dates every reading.
  /// `finish` is called while the connections of the load are still open. Otherwise the last
  /// reading of the traffic must fall within the window.
  bool is_told_of_drain = false;

  /// Otherwise it is scraped at both ends of the window only.
  [[nodiscard]] bool scrapes_in_window() const {
    return metrics_address &&
           (!supervisor || !metrics.compactions.empty() || !metrics.defragmentations.empty());
  }
};

struct NodeReadings {
  std::optional<cluster::NodeTraffic> traffic_at_start{};
  std::optional<cluster::NodeTraffic> traffic_at_end{};
  MetricsHistory metrics{0};
  std::string scrape_error{};  ///< The latest.
};

/// Reads one node's traffic and metrics during the window, on a thread of its own, so that a node
/// that does not respond delays nothing else. Only `finish` and the destructor wait, for seconds at
/// most.
class NodeMeter {
 public:
  explicit NodeMeter(NodeMeterOptions options);
  ~NodeMeter();
  NodeMeter(const NodeMeter&) = delete;
  NodeMeter& operator=(const NodeMeter&) = delete;

  /// The load runs, and its window starts in `time`. Without this call, the first readings fall
  /// into the window, where they delay requests.
  void window_starts_in(std::chrono::nanoseconds time);
  void window_started() { window_starts_in({}); }
  void window_ended();
  /// Only the stalls of a node that serves the load need its events dated to the second.
  void set_serves_load(bool serves) { serves_load_ = serves; }

  /// Whether a scrape that covers this second of the window may still come.
  [[nodiscard]] bool awaits(std::int64_t second) const;
  /// What the metrics add to that second's row. Forgets it, and all earlier ones.
  record::NodeSecond take(std::int64_t second);

  const NodeReadings& finish();

 private:
  using Clock = std::chrono::steady_clock;

  [[nodiscard]] Clock::time_point now() const { return options_.clock->now(); }
  void run();
  /// False if the window ended first.
  bool wait_until(Clock::time_point time);
  [[nodiscard]] std::optional<cluster::NodeTraffic> read_traffic() const;
  void scrape_if_due(drivers::HttpClient& client, Clock::time_point start);
  void scrape(drivers::HttpClient& client, Clock::time_point start);

  const NodeMeterOptions options_;
  NodeReadings readings_;  ///< The thread's, until it has ended.
  std::optional<double> scraped_at_s_;
  std::atomic<bool> serves_load_{true};
  mutable std::mutex mutex_;
  std::condition_variable changed_;
  std::optional<Clock::time_point> start_;           // GUARDED_BY mutex_
  bool ended_ = false;                               // GUARDED_BY mutex_
  std::int64_t done_below_ = 0;                      // GUARDED_BY mutex_
  std::map<std::int64_t, record::NodeSecond> rows_;  // GUARDED_BY mutex_
  Clock::time_point ended_at_;                       ///< Constant once `ended_` is set.
  std::latch finishing_{1};
  std::thread thread_;
};

}  // namespace raftperf::observe
