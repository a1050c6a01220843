// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace raftperf::record {

/// Response latency, in ns, of the operations that one member answered ok.
struct MemberLatencyRecord {
  std::uint64_t count = 0;
  std::optional<std::int64_t> p50;
  std::optional<std::int64_t> p99;
  std::optional<std::int64_t> max;
};

/// The highest bucket of a node's own histogram of log syncs that was used in the window.
struct SlowestSyncsRecord {
  std::uint64_t count = 0;
  double over_us = 0;  ///< The bucket's lower bound.
};

/// Why a group of metrics is absent.
struct UnknownCostRecord {
  std::string figures;  ///< cpu, disk, network, packets, sync or memory.
  std::string reason;   ///< A clause: "the node restarted in the window".
};

/// What one node used in the window. An operation is one that the cluster answered ok, whichever
/// node it was sent to. An absent metric is unknown.
struct NodeCostRecord {
  std::string role;  ///< leader or follower; empty if unknown, or if the leader changed.
  std::optional<double> cpu_us_per_operation;
  std::optional<double> disk_bytes_per_operation;     ///< Bytes written: an upper bound.
  std::optional<double> network_bytes_per_operation;  ///< Sent and received.
  std::optional<double> packets_per_operation;        ///< Sent and received.
  std::optional<double> entries_per_sync;             ///< Entries per sync of the Raft log.
  std::optional<double> sync_mean_us;
  std::optional<std::uint64_t> resident_start_bytes;
  std::optional<std::uint64_t> resident_end_bytes;
  std::optional<std::uint64_t> compactions;
  std::optional<std::uint64_t> defragmentations;
  std::optional<MemberLatencyRecord> response;  ///< Only with `--send-to all`.
  std::vector<UnknownCostRecord> unknown;
  std::optional<SlowestSyncsRecord> slowest_syncs{};
  std::optional<double> sync_p99_us{};  ///< The p99 of log syncs, by the node's own histogram.
  /// The p99 of database commits, by the node's own histogram.
  std::optional<double> commit_p99_us{};
  std::optional<std::uint64_t> resident_peak_bytes{};  ///< The highest reading, one a second.
  std::optional<std::uint64_t> disk_read_bytes{};
  std::optional<std::uint64_t> database_bytes{};  ///< At the end.
  std::optional<std::uint64_t> quota_bytes{};

  [[nodiscard]] std::optional<double> resident_growth_bytes() const {
    if (!resident_start_bytes || !resident_end_bytes) {
      return std::nullopt;
    }
    return static_cast<double>(*resident_end_bytes) - static_cast<double>(*resident_start_bytes);
  }
};

}  // namespace raftperf::record
