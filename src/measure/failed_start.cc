// SPDX-License-Identifier: Apache-2.0
#include "measure/failed_start.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/files.h"
#include "config/secrets.h"
#include "fault/failures.h"
#include "measure/node_logs.h"
#include "measure/session_outputs.h"
#include "measure/session_record.h"

namespace raftperf::run {
namespace {

/// A program that rejects its arguments says why in its first line, and then prints its help.
std::vector<std::string> lines_explaining_start(const record::FailureRecord& failure,
                                                const std::string& log) {
  constexpr std::size_t kWidthMax = 400;
  std::vector<std::string> lines = lines_explaining(failure, log);
  const std::string first = log.substr(0, std::min(log.find('\n'), kWidthMax));
  if (failure.exit_status && !first.empty() && std::ranges::count(lines, first) == 0) {
    lines.insert(lines.begin(), first);
  }
  return lines;
}

}  // namespace

SessionResult after_failed_start(const Plan& plan, SessionError error,
                                 const cluster::FailedStart& start) {
  error.kind = SessionFailure::kNotStarted;
  for (const std::string& log : start.logs) {
    error.logs.push_back(record::without_credentials(log, plan.load.driver.settings));
  }
  bool has_crashed = false;
  for (const auto& [node, how, exit] : start.exits) {
    record::FailureRecord failure{
        .code = "node_exited",
        .node = node,
        .detail = fmt::format("node{} {} at its start", node, fault::manner_of_exit(how)),
        .exit_status = exit.status,
        .signal = exit.signal};
    failure.log = lines_explaining_start(failure, error.logs.at(static_cast<std::size_t>(node)));
    // A crash comes first, since the other nodes may have given up because of it.
    const bool leads = exit.is_crash() && !std::exchange(has_crashed, true);
    error.exits.insert(leads ? error.exits.begin() : error.exits.end(), std::move(failure));
  }
  return has_crashed ? record_failed_start(plan, error) : SessionResult{.error = std::move(error)};
}

SessionResult record_failed_start(const Plan& plan, const SessionError& error) {
  CHECK(error.kind == SessionFailure::kNotStarted);
  Signals signals;
  const SessionCallbacks callbacks;
  SessionState state{.plan = plan, .signals = signals, .callbacks = callbacks, .load = plan.load};
  state.load.driver.nodes.resize(static_cast<std::size_t>(plan.nodes()));
  state.record.failures = error.exits;
  if (error.exits.empty()) {
    state.record.failures.push_back({.code = "start_failed",
                                     .detail = "the cluster hung at its start: " +
                                               error.message.substr(0, error.message.find('\n'))});
  }
  describe_failure_before_load(state);
  SessionResult result{.record = std::move(state.record)};
  auto outputs = SessionOutputs::create(plan, callbacks.notice);
  if (!outputs) {
    result.trouble = outputs.error();
    return result;
  }
  const auto written = write_logs(error, outputs->folder());
  result.folder = outputs->finish(result.record);
  result.trouble = written ? outputs->trouble() : written.error();
  return result;
}

Result<void> write_logs(const SessionError& error, const std::filesystem::path& folder) {
  for (std::size_t node = 0; node < error.logs.size(); ++node) {
    std::error_code ignored;
    std::filesystem::create_directories(folder / "logs", ignored);
    TRY(write_file(folder / "logs" / fmt::format("node{}.log", node), error.logs[node]));
  }
  return {};
}

}  // namespace raftperf::run
