// SPDX-License-Identifier: Apache-2.0
#include "measure/failed_start.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/files.h"
#include "config/server_secrets.h"
#include "judge/judge.h"
#include "measure/node_logs.h"
#include "measure/session_outputs.h"
#include "measure/session_record.h"
#include "record/results_folder.h"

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

using Failures = std::vector<record::FailureRecord>;

/// `error` has the nodes' logs.
SessionResult record_without_load(const Plan& plan, Failures failures, const SessionError& error) {
  Signals signals;
  const SessionCallbacks callbacks;
  cluster::EventLog events;
  SessionContext context{
      .plan = plan, .signals = signals, .callbacks = callbacks, .events = events};
  context.load.driver.nodes.resize(static_cast<std::size_t>(plan.nodes()));
  SessionResult result;
  result.record.failures = std::move(failures);
  describe_failure_before_load(plan, context, result.record);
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

std::string log_at_stop(const Plan& plan, const cluster::FailedStop& stop, int node) {
  const std::string log =
      record::without_credentials(stop.logs.at(node), plan.load.driver.settings);
  return record::server_text(
      record::without_server_credentials(log, plan.servers.value(), plan.start.knobs));
}

Failures failures_at_stop(const Plan& plan, const cluster::FailedStop& stop, double at_s) {
  Failures failures =
      judge::verdict_of({}, {.load = {.length_s = at_s}, .exits_at_stop = stop.exits}).failures;
  for (record::FailureRecord& failure : failures) {
    failure.log = lines_explaining(failure, log_at_stop(plan, stop, failure.node.value()));
  }
  return failures;
}

Result<void> write_logs_at_stop(const Plan& plan, const cluster::FailedStop& stop,
                                const std::filesystem::path& folder) {
  std::error_code ignored;
  std::filesystem::create_directories(folder / "logs", ignored);
  for (const cluster::NodeEnding& each : stop.exits) {
    TRY(write_file(folder / "logs" / fmt::format("node{}-stop.log", each.node),
                   log_at_stop(plan, stop, each.node)));
  }
  return {};
}

}  // namespace

SessionResult after_failed_start(const Plan& plan, SessionError error,
                                 const cluster::FailedStart& start) {
  error.kind = SessionFailure::kNotStarted;
  for (const std::string& log : start.logs) {
    error.logs.push_back(record::without_credentials(log, plan.load.driver.settings));
  }
  error.exits = judge::verdict_of({}, {.exits_at_start = start.exits}).failures;
  for (record::FailureRecord& failure : error.exits) {
    failure.log = lines_explaining_start(
        failure, error.logs.at(static_cast<std::size_t>(failure.node.value())));
  }
  const bool has_crashed =
      std::ranges::any_of(start.exits, [](const auto& each) { return each.exit.is_crash(); });
  return has_crashed ? record_failed_start(plan, error) : SessionResult{.error = std::move(error)};
}

SessionResult record_failed_start(const Plan& plan, const SessionError& error) {
  CHECK(error.kind == SessionFailure::kNotStarted);
  const judge::Evidence hang{.hang_at_start = error.message.substr(0, error.message.find('\n'))};
  return record_without_load(
      plan, error.exits.empty() ? judge::verdict_of({}, hang).failures : error.exits, error);
}

void add_failed_stop(const Plan& plan, const cluster::FailedStop& stop, SessionResult& result) {
  record::RunRecord& record = result.record;
  const Failures failures = failures_at_stop(plan, stop, record.window.measure_s);
  if (failures.empty()) {
    return;
  }
  std::ranges::copy(failures, std::back_inserter(record.failures));
  const std::string& code = failures.front().code;
  if (std::ranges::count(record.findings, code, &record::FindingRecord::code) == 0) {
    const conclude::Definition definition = conclude::definition_of(code);
    record.findings.push_back({.code = code,
                               .measured = static_cast<double>(failures.size()),
                               .unit = "",
                               .remedy = std::string(advice_for(definition, conclude::kAlways)),
                               .effect = std::string(to_string(definition.effect))});
  }
  for (const auto& written : {record::write_record(result.folder, record),
                              write_logs_at_stop(plan, stop, result.folder)}) {
    result.trouble = written ? result.trouble : written.error();
  }
}

SessionResult record_failed_stop(const Plan& plan, const cluster::FailedStop& stop) {
  SessionResult result = record_without_load(plan, failures_at_stop(plan, stop, 0), {});
  if (result.trouble.empty()) {
    const auto written = write_logs_at_stop(plan, stop, result.folder);
    result.trouble = written ? "" : written.error();
  }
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
