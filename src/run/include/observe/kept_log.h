// SPDX-License-Identifier: Apache-2.0
//
// The part of a node's log that is stored with a run.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "host/node_log.h"

namespace raftperf::observe {

/// Bytes per node and run, apart from the lines that mark gaps and restarts.
inline constexpr std::uint64_t kKeptLogMax = 256U << 10U;

inline constexpr std::uint64_t kFailedLogMax = 4U << 20U;  ///< The limit in a run that failed.

struct LogBudget {
  std::uint64_t bytes = kKeptLogMax;
  std::optional<std::uint64_t> focus{};  ///< An offset; the lines around it get half of the bytes.
};

/// As `cluster::read_node_log`, for one node.
using LogSource =
    std::function<Result<cluster::LogPiece>(std::uint64_t offset, std::uint64_t limit)>;

/// The log from `from` on, not redacted. If it is too long, the result has whole lines from the
/// start and the end of each process, and from around the focus.
Result<std::string> keep_log(const LogSource& source, std::uint64_t from, LogBudget budget = {});

/// The few lines that best explain why the last process in a kept log has failed.
std::vector<std::string> explaining_lines(std::string_view log);

/// What of those lines tells one cause from another: the report of a crash, or else the last line.
/// Words with digits, such as times and indices, are left out.
std::string summary_of(const std::vector<std::string>& explaining);

/// The summary that most explaining lines of a node that is still running share; empty if there is
/// none.
std::string complaint_of(const std::vector<std::string>& explaining);

}  // namespace raftperf::observe
