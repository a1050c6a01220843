// SPDX-License-Identifier: Apache-2.0
//
// How a run ends. Every decision about a run depends on these types, and none on a message.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "record/run_record.h"

namespace raftperf::run {

enum class RunOutcome : std::uint8_t {
  kMeasured,           ///< There is a record, which may be INVALID.
  kSystemFailed,       ///< There is a record, with a failure of the system or a safety violation.
  kEnvironmentFailed,  ///< There was no cluster that could be measured.
  kWrongUsage,
  kInterrupted,
};

/// Why a session has no record.
enum class SessionFailure {
  kUsage,
  kCluster,   ///< It could not be started or reached; another attempt may succeed.
  kRefused,   ///< It refuses the workload; it gets no other attempt.
  kNoLedger,  ///< Its servers cannot list their writes, which the requested check needs.
  /// Its nodes exited or hung at their start. That is a failure of the system if the same
  /// configuration starts at another time, and otherwise a mistake in the configuration.
  kNotStarted,
};

struct SessionError {
  SessionFailure kind;
  std::string message;
  /// The nodes' exits for kNotStarted; empty if the nodes hung.
  std::vector<record::FailureRecord> exits{};
  std::vector<std::string> logs{};  ///< Each node's redacted log; empty if unavailable.
  std::string
      problem{};  ///< The message without its advice; set only by a session of this process.
};

struct SessionResult {
  std::optional<SessionError> error;  ///< If set, nothing was measured.
  record::RunRecord record;
  std::filesystem::path folder;
  std::string trouble;  ///< Why a file in `folder` is missing or cut short; empty: all are whole.
  std::optional<double> resting_cores{};  ///< `SweepRow::resting_cores`; set by the measurer.
};

/// An interruption never hides a failure that the run has recorded.
RunOutcome outcome_of(const SessionResult& result, bool is_interrupted);

}  // namespace raftperf::run
