// SPDX-License-Identifier: Apache-2.0
#include "observe/node_meter.h"

#include <algorithm>
#include <limits>

#include "drivers/http/metrics_probe.h"
#include "host/keeper_client.h"

namespace raftperf::observe {
namespace {

using namespace std::chrono_literals;

constexpr std::chrono::milliseconds kTimeout = 2s;
// The client closes its connections when the window ends, and their counters go with them.
constexpr std::chrono::nanoseconds kTrafficLead = 500ms;
// The first readings take this long at most, and fit into the lead-in of a short trial.
constexpr std::chrono::nanoseconds kLeadBeforeWindow = 250ms;
// A reading walks the kernel's whole table of sockets, which can take 10 ms. Those of all nodes at
// once would occupy every core of a small machine, and stall the cluster.
constexpr std::chrono::nanoseconds kTrafficStagger = 25ms;
constexpr std::chrono::nanoseconds kScrapeGapMin = 200ms;
// A scrape takes a server milliseconds of CPU time. Those of all nodes at once, every second, would
// delay more than 1 % of the operations where the nodes share cores.
constexpr std::chrono::nanoseconds kScrapeStagger = 20ms;
constexpr double kIdleScrapeGapS = 9.5;
constexpr std::size_t kRowsMax = 60;  // Nobody takes them while the observer is blocked.

}  // namespace

NodeMeter::NodeMeter(NodeMeterOptions options)
    : options_(std::move(options)), readings_{.metrics = MetricsHistory(options_.node)} {
  if (options_.supervisor || options_.metrics_address) {
    thread_ = std::thread([this] { run(); });
  }
}

NodeMeter::~NodeMeter() { finish(); }

void NodeMeter::window_starts_in(std::chrono::nanoseconds time) {
  const std::lock_guard lock(mutex_);
  start_ = start_.value_or(now() + time);
  changed_.notify_one();
}

void NodeMeter::window_ended() {
  const std::lock_guard lock(mutex_);
  if (!std::exchange(ended_, true)) {
    ended_at_ = now();
  }
  changed_.notify_one();
}

bool NodeMeter::awaits(std::int64_t second) const {
  const std::lock_guard lock(mutex_);
  return options_.scrapes_in_window() && second >= done_below_;
}

record::NodeSecond NodeMeter::take(std::int64_t second) {
  const std::lock_guard lock(mutex_);
  record::NodeSecond row = rows_[second];
  rows_.erase(rows_.begin(), rows_.upper_bound(second));
  return row;
}

const NodeReadings& NodeMeter::finish() {
  window_ended();
  if (thread_.joinable()) {
    finishing_.count_down();
    thread_.join();
  }
  const std::lock_guard lock(mutex_);
  done_below_ = std::numeric_limits<std::int64_t>::max();
  return readings_;
}

bool NodeMeter::wait_until(Clock::time_point time) {
  std::unique_lock lock(mutex_);
  // The clock stands still between the run's time slices, so a wait can end too early.
  for (std::chrono::nanoseconds least{0}; !ended_ && now() < time; least = 20ms) {
    changed_.wait_for(lock, std::max(time - now(), least));
  }
  return !ended_;
}

void NodeMeter::run() {
  std::optional<drivers::HttpClient> client;
  if (options_.metrics_address) {
    client.emplace(*options_.metrics_address, options_.access);
  }
  std::unique_lock lock(mutex_);
  changed_.wait(lock, [this] { return start_ || ended_; });
  if (!start_) {
    return;
  }
  const Clock::time_point start = *start_;
  lock.unlock();
  const Clock::time_point never = start + options_.window + 24h;
  const Clock::time_point last_scrape = start + options_.window - kScrapeGapMin;
  const auto own_turn = std::min(options_.node * kTrafficStagger, options_.window / 4);
  Clock::time_point traffic_at =
      options_.is_told_of_drain
          ? never
          : start + options_.window - std::min(kTrafficLead, options_.window / 5) - own_turn;
  const Clock::time_point first_scrape = start + options_.node * kScrapeStagger;
  const Clock::time_point first_readings = std::max(now(), start - kLeadBeforeWindow) + own_turn;
  Clock::time_point scrape_at = client ? first_readings : never;
  bool scraped_to_end = false;
  (void)wait_until(first_readings);
  readings_.traffic_at_start = read_traffic();
  while (wait_until(std::min(traffic_at, scrape_at))) {
    if (now() >= traffic_at) {
      readings_.traffic_at_end = read_traffic();
      traffic_at = never;
    } else if (client) {
      scrape_if_due(*client, start);
      const Clock::time_point next = first_scrape + ((now() - first_scrape) / 1s + 1) * 1s;
      scrape_at = options_.scrapes_in_window() && next < last_scrape ? next : never;
      // After a timeout the node would only time out again, and the run would wait for that.
      scraped_to_end = !readings_.scrape_error.empty() && !wait_until(now());
    }
  }
  if (options_.supervisor && options_.is_told_of_drain) {
    finishing_.wait();
    const Clock::duration without_load = now() - ended_at_;
    readings_.traffic_at_end = read_traffic();
    if (readings_.traffic_at_end) {
      readings_.traffic_at_end->at -= without_load;
    }
  } else if (traffic_at != never) {
    readings_.traffic_at_end = read_traffic();
  }
  if (client && !scraped_to_end) {
    scrape(*client, start);
  }
}

std::optional<cluster::NodeTraffic> NodeMeter::read_traffic() const {
  if (!options_.supervisor) {
    return std::nullopt;
  }
  const auto text = cluster::ask_keeper(*options_.supervisor, "traffic", kTimeout);
  auto traffic = text ? cluster::parse_traffic(*text) : std::nullopt;
  if (traffic) {
    traffic->at = options_.clock->at(traffic->at);
  }
  return traffic;
}

void NodeMeter::scrape_if_due(drivers::HttpClient& client, Clock::time_point start) {
  const double now_s = std::chrono::duration<double>(now() - start).count();
  if (serves_load_ || !scraped_at_s_ || now_s - *scraped_at_s_ >= kIdleScrapeGapS) {
    scrape(client, start);
    return;
  }
  const std::lock_guard lock(mutex_);
  done_below_ = static_cast<std::int64_t>(now_s);
}

void NodeMeter::scrape(drivers::HttpClient& client, Clock::time_point start) {
  const auto page = drivers::scrape(client, options_.metrics.path, kTimeout);
  const double at_s = std::chrono::duration<double>(now() - start).count();
  if (options_.supervisor) {
    client.disconnect();  // Or the pages would count as the node's traffic.
  }
  std::optional<record::NodeSecond> row;
  if (page) {
    MetricsSample sample = read_sample(*page, options_.metrics, at_s);
    if (options_.supervisor) {
      sample.process_start.reset();  // It moves with the clock; the supervisor knows of restarts.
    }
    row = readings_.metrics.add(sample);
  } else {
    readings_.scrape_error = page.error();
  }
  const double from_s = std::max(std::exchange(scraped_at_s_, at_s).value_or(0), at_s - 1);
  const auto second = static_cast<std::int64_t>((from_s + at_s) / 2);
  const std::lock_guard lock(mutex_);
  if (row && options_.scrapes_in_window() && rows_.size() < kRowsMax) {
    rows_[second] = *row;
  }
  done_below_ = static_cast<std::int64_t>(at_s);
}

}  // namespace raftperf::observe
