// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace raftperf {
class TomlReader;
}

namespace raftperf::cluster {

/// `[metrics]` of a system definition: the Prometheus metrics that a node publishes. A name is
/// empty if the node does not publish that metric.
struct MetricsSource {
  std::string path;           ///< Empty: the system definition has no such table.
  int port_offset = 0;        ///< The metrics port minus the client port.
  bool started_only = false;  ///< Nodes that raftperf did not start are not asked.
  // Histograms or summaries of durations; the name ends in the unit.
  std::string syncs;
  std::string compactions;
  std::string defragmentations;
  // Counters and gauges.
  std::string entries;
  std::string defragmenting;
  std::string cpu_seconds;
  std::string resident_bytes;
  std::vector<std::string> network_bytes;  ///< Added up.
  std::string snapshots_installed;         ///< Snapshots received from a leader.
  // Metrics of the database behind the log.
  std::string commits{};  ///< A histogram of durations.
  std::string database_bytes{};
  std::string quota_bytes{};
};

/// The seconds in one unit of a duration metric, by the end of its name; 0 if that names none.
double seconds_per_unit(const std::string& name);

MetricsSource read_metrics(TomlReader& top, const std::map<std::string, std::uint16_t>& ports);

}  // namespace raftperf::cluster
