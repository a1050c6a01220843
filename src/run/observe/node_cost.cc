// SPDX-License-Identifier: Apache-2.0
#include "observe/node_cost.h"

#include <algorithm>

#include "metrics/window.h"
#include "record/cost.h"

namespace raftperf::observe {
namespace {

using record::per_operation;

constexpr const char* kRestarted = "the node was down or restarted";
constexpr const char* kNotOurs = "raftperf did not start the node";
constexpr const char* kNotPublished = "the node does not publish it";
// Connections that close may be control traffic, which carries little.
constexpr std::uint64_t kClosedBytesMin = 4096;
constexpr double kClosedShareMax = 0.1;

using load::seconds;

/// Why each group of metrics is unknown, if it is.
struct Reasons {
  std::string cpu;
  std::string disk;
  std::string network;
  std::string packets;
  std::string sync;
  std::string memory;
};

/// Returns the reason for any metric that it leaves absent.
std::string take_metrics(const NodeEvidence& evidence, const record::WindowRecord& window,
                         record::NodeCostRecord& cost) {
  const MetricsHistory& history = evidence.readings.metrics;
  const auto change = history.change();
  if (!evidence.not_scraped.empty()) {
    return evidence.not_scraped;
  }
  if (history.restarted()) {
    return kRestarted;
  }
  if (!change || !history.first() || change->at_s < window.measure_s / 2) {
    const std::string& error = evidence.readings.scrape_error;
    return "its metrics could not be read" + (error.empty() ? " in time" : ": " + error);
  }
  cost.sync_mean_us = change->sync_mean_us();
  cost.sync_p99_us = p99_us(change->syncs_up_to_s);
  cost.commit_p99_us = p99_us(change->commits_up_to_s);
  cost.database_bytes = change->database_bytes;
  cost.quota_bytes = change->quota_bytes;
  if (const auto slowest = change->slowest_syncs()) {
    cost.slowest_syncs = {.count = static_cast<std::uint64_t>(slowest->count),
                          .over_us = slowest->over_s * 1e6};
  }
  if (change->syncs && change->syncs->count > 0 && change->entries) {
    cost.entries_per_sync = *change->entries / change->syncs->count;
  }
  if (change->compactions) {
    cost.compactions = static_cast<std::uint64_t>(change->compactions->count);
  }
  if (change->defragmentations) {
    cost.defragmentations = static_cast<std::uint64_t>(change->defragmentations->count) +
                            (change->defragmenting ? 1 : 0);
  }
  if (evidence.supervised) {
    return kNotPublished;
  }
  if (change->cpu_s) {
    cost.cpu_us_per_operation = per_operation(*change->cpu_s * 1e6 / change->at_s, window);
  }
  if (change->network_bytes) {
    cost.network_bytes_per_operation = per_operation(*change->network_bytes / change->at_s, window);
  }
  cost.resident_start_bytes = history.first()->resident_bytes;
  cost.resident_end_bytes = change->resident_bytes;
  return kNotPublished;
}

/// False if the node did not run throughout.
bool take_usage(const NodeEvidence& evidence, const record::WindowRecord& window,
                record::NodeCostRecord& cost) {
  const auto& from = evidence.usage_at_start;
  const auto& to = evidence.usage_at_end;
  if (!from || !to || from->process != to->process || to->at <= from->at) {
    return false;
  }
  if (to->counts_disk && to->disk_written >= from->disk_written) {
    cost.disk_bytes_per_operation = per_operation(
        static_cast<double>(to->disk_written - from->disk_written) / seconds(to->at - from->at),
        window);
  }
  if (from->disk_read && to->disk_read >= from->disk_read) {
    cost.disk_read_bytes = to->disk_read.value_or(0) - from->disk_read.value_or(0);
  }
  cost.resident_start_bytes = from->resident;
  cost.resident_end_bytes = to->resident;
  return true;
}

/// Returns why the traffic metrics are absent, if they are.
std::string take_traffic(const NodeEvidence& evidence, const record::WindowRecord& window,
                         record::NodeCostRecord& cost) {
  const auto& from = evidence.readings.traffic_at_start;
  const auto& to = evidence.readings.traffic_at_end;
  if (!from || !to || to->at <= from->at) {
    return "its supervisor did not report it";
  }
  std::string problem;
  if (!from->tcp || !to->tcp) {
    problem = "the kernel does not report its sockets";
  } else if (std::ranges::count(from->listening, evidence.client_port) == 0) {
    problem = "it does not use TCP, and shares its network device";
  } else if (const std::uint64_t closed = to->closed_bytes - from->closed_bytes;
             closed > kClosedBytesMin &&
             static_cast<double>(closed) >
                 kClosedShareMax * static_cast<double>(from->tcp->bytes - from->closed_bytes)) {
    problem = "its connections closed in the window";
  }
  const auto& before = problem.empty() ? from->tcp : from->devices;
  const auto& after = problem.empty() ? to->tcp : to->devices;
  if (!before || !after) {
    return problem;
  }
  const auto each = [&](std::uint64_t earlier, std::uint64_t later) -> std::optional<double> {
    const double per_s = static_cast<double>(later - earlier) / seconds(to->at - from->at);
    return later >= earlier ? per_operation(per_s, window) : std::nullopt;
  };
  cost.network_bytes_per_operation = each(before->bytes, after->bytes);
  cost.packets_per_operation = each(before->packets, after->packets);
  return "a counter wrapped around";
}

Reasons take_all(const NodeEvidence& evidence, const record::WindowRecord& window,
                 record::NodeCostRecord& cost) {
  const std::string metrics = take_metrics(evidence, window, cost);
  const auto change = evidence.readings.metrics.change();
  const std::string sync =
      metrics == kNotPublished && change && change->syncs && change->syncs->count == 0
          ? "the node did not sync"
          : metrics;
  if (!evidence.supervised) {
    const std::string other = evidence.not_scraped.empty() ? metrics : kNotOurs;
    return {other, kNotOurs, other, kNotOurs, sync, other};
  }
  if (!take_usage(evidence, window, cost)) {
    cost.entries_per_sync = cost.sync_mean_us = std::nullopt;
    cost.sync_p99_us = cost.commit_p99_us = std::nullopt;
    cost.compactions = cost.defragmentations = std::nullopt;
    return {kRestarted, kRestarted, kRestarted, kRestarted, kRestarted, kRestarted};
  }
  const std::string network = take_traffic(evidence, window, cost);
  const std::string kernel = "the kernel does not report it";
  return {kernel, kernel, network, network, sync, kernel};
}

}  // namespace

void complete_cost(const NodeEvidence& evidence, const record::WindowRecord& window,
                   record::NodeCostRecord& cost) {
  Reasons reasons = take_all(evidence, window, cost);
  cost.resident_peak_bytes =
      std::max({evidence.resident_peak_bytes, cost.resident_start_bytes, cost.resident_end_bytes});
  if (window.achieved_per_s <= 0) {
    reasons.cpu = reasons.disk = reasons.network = reasons.packets = "no operation succeeded";
  }
  const auto explain = [&](bool known, const char* figures, const std::string& reason) {
    if (!known) {
      cost.unknown.push_back({.figures = figures, .reason = reason});
    }
  };
  explain(cost.cpu_us_per_operation.has_value(), "cpu", reasons.cpu);
  explain(cost.disk_bytes_per_operation.has_value(), "disk", reasons.disk);
  explain(cost.network_bytes_per_operation.has_value(), "network", reasons.network);
  explain(cost.packets_per_operation.has_value(), "packets", reasons.packets);
  explain(cost.entries_per_sync && cost.sync_mean_us, "sync", reasons.sync);
  explain(cost.resident_end_bytes.has_value(), "memory", reasons.memory);
}

}  // namespace raftperf::observe
