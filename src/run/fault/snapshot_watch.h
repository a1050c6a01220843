// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "config/metrics_source.h"
#include "drivers/status_source.h"
#include "host/keeper_client.h"

namespace raftperf::fault {

/// How nodes report a snapshot that they received from a leader. The log is preferred.
struct SnapshotSource {
  std::string log_pattern{};
  cluster::Keepers keepers{};
  cluster::MetricsSource metrics{};
  std::vector<net::Endpoint> clients{};
  cluster::StatusSource access{};
};

/// Counts the snapshots that some nodes install from its construction on. The calls block.
class SnapshotWatch {
 public:
  enum class Process : std::uint8_t { kStays, kRestarts };

  /// `source` is borrowed.
  SnapshotWatch(const SnapshotSource& source, const std::vector<int>& nodes, Process process);

  /// The Error says why the number is unknown.
  [[nodiscard]] Result<std::uint64_t> installed() const;

 private:
  struct Mark {
    std::size_t node = 0;
    Result<std::uint64_t> position;  ///< The size of its log, or the value of its counter.
  };

  [[nodiscard]] Result<std::uint64_t> position(std::size_t node) const;
  [[nodiscard]] Result<std::uint64_t> matches_since(const Mark& mark, std::uint64_t end) const;

  const SnapshotSource& source_;
  std::vector<Mark> marks_;
};

}  // namespace raftperf::fault
