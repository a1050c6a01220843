// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace raftperf::record {

/// In a failed run's directory: the nodes' log lines around the failure, in time order.
inline constexpr const char* kMergedLogFile = "logs/merged.log";

/// Operations that take part in a violation, in seconds since the start of the window.
struct OperationSpan {
  double from_s = 0;
  double to_s = 0;
  std::optional<int> node{};  ///< The node that responded, if that is known.
  std::string text{};
};

/// What a failed run has kept of one node, beside its log.
struct EvidenceRecord {
  int node = 0;
  std::string stack{};      ///< A file in the run's directory; empty if there is none.
  std::string directory{};  ///< Its private files, on its machine; empty if there are none.
  std::uint64_t data_bytes = 0;
  bool has_core = false;
  std::vector<std::string> left_out{};
};

struct RunRecord;

/// When the run's most serious failure happened, since the start of the window. That is the end of
/// the window if only a check after it can tell.
double failure_time_s(const RunRecord& record);

}  // namespace raftperf::record
