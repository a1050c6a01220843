// SPDX-License-Identifier: Apache-2.0
//
// The logs of a session's nodes, as they may be stored or shown.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "measure/session_context.h"
#include "observe/kept_log.h"

namespace raftperf::run {

/// Removes the credentials of the driver and of the servers from a text that may quote them.
std::string without_known_credentials(const SessionContext& context, std::string text);

/// Whole lines of a log, without credentials.
std::string without_secrets(const SessionContext& context, std::string log);

/// What `observe::keep_log` keeps from the offset `from` on, without credentials.
Result<std::string> redacted_log(const SessionContext& context, std::size_t node,
                                 std::uint64_t from, observe::LogBudget budget = {});

/// The `redacted_log` of each node, from the start of its log.
std::vector<std::string> redacted_logs(const SessionContext& context);

/// The lines of its node's log that explain a failure; none where the log cannot.
std::vector<std::string> lines_explaining(const record::FailureRecord& failure,
                                          std::string_view log);

/// The lines that explain a failure, from the process that died, even if its node has been
/// restarted since. Any other failure gets those of the latest process from the offset `from` on.
std::vector<std::string> lines_explaining(const record::FailureRecord& failure,
                                          const SessionContext& context, std::uint64_t from);

/// Explains an error that leaves no record, and so no logs: returns it with the nodes that have
/// exited, and shows the relevant log lines as notices.
std::string explain_with_logs(const SessionContext& context, std::string error,
                              bool may_leader_explain);

}  // namespace raftperf::run
