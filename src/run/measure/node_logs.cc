// SPDX-License-Identifier: Apache-2.0
#include "measure/node_logs.h"

#include <fmt/format.h>

#include <algorithm>
#include <csignal>

#include "base/printable.h"
#include "config/server_secrets.h"
#include "measure/failure_check.h"

namespace raftperf::run {
namespace {

void show_log_lines(const SessionContext& context, const record::FailureRecord& failure) {
  for (const std::string& line : lines_explaining(failure, context, 0)) {
    context.callbacks.notice(
        fmt::format("log of node{}: {}", failure.node.value_or(0), cluster::printable(line)));
  }
}

}  // namespace

std::string without_known_credentials(const SessionContext& context, std::string text) {
  // The nodes report what they were started with, also to a fleet's client, which has no system
  // definition.
  if (const cluster::Json& started = context.running.started; started.is_object()) {
    for (const auto& [name, value] : started.value("server_settings", record::ServerSettings())) {
      text = record::redact_echo(std::move(text), name, value);
    }
  }
  for (const auto& [name, value] :
       context.server_settings) {  // Nodes that the user started report nothing.
    text = record::redact_echo(std::move(text), name, value);
  }
  return record::without_credentials(std::move(text), context.plan.load.driver.settings);
}

std::string without_secrets(const SessionContext& context, std::string log) {
  log = without_known_credentials(context, std::move(log));
  std::string redacted;
  // Redacts line by line, so that an unmatched quote hides no more than one line.
  for (std::string_view rest = log; !rest.empty();) {
    const std::string_view line = rest.substr(0, rest.find('\n'));
    redacted.append(record::redact_log_line(line)).append("\n");
    rest.remove_prefix(std::min(rest.size(), line.size() + 1));
  }
  return redacted;
}

Result<std::string> redacted_log(const SessionContext& context, std::size_t node,
                                 std::uint64_t from, observe::LogBudget budget) {
  const auto source = [&](std::uint64_t offset, std::uint64_t limit) {
    return cluster::read_node_log(context.running.keepers, node, offset, limit);
  };
  TRY_ASSIGN(std::string log, observe::keep_log(source, from, budget));
  return without_secrets(context, std::move(log));
}

std::vector<std::string> lines_explaining(const record::FailureRecord& failure,
                                          std::string_view log) {
  // A process cannot log that signal, and its last lines would suggest a cause.
  return failure.signal == SIGKILL ? std::vector<std::string>() : observe::explaining_lines(log);
}

std::vector<std::string> lines_explaining(const record::FailureRecord& failure,
                                          const SessionContext& context, std::uint64_t from) {
  const auto source = [&](std::uint64_t offset, std::uint64_t limit) {
    auto piece = cluster::read_node_log(
        context.running.keepers, static_cast<std::size_t>(failure.node.value_or(0)), offset, limit);
    if (piece && failure.log_range) {
      piece->size = failure.log_range->second;
      piece->restarts.clear();
    }
    return piece;
  };
  const auto log = observe::keep_log(source, failure.log_range ? failure.log_range->first : from);
  return log ? lines_explaining(failure, without_secrets(context, *log))
             : std::vector<std::string>();
}

std::vector<std::string> redacted_logs(const SessionContext& context) {
  std::vector<std::string> logs;
  for (std::size_t node = 0; node < context.running.keepers.nodes.size(); ++node) {
    const auto log = redacted_log(context, node, 0);
    logs.push_back(log ? *log : "[raftperf: " + log.error() + "]\n");
  }
  return logs;
}

std::string explain_with_logs(const SessionContext& context, std::string error,
                              bool may_leader_explain) {
  const auto exits = judge::verdict_of(account_of(context), {}).failures;
  if (exits.empty() && may_leader_explain) {
    show_log_lines(context, {.node = std::max(0, context.load.leader)});
  }
  std::string causes;
  for (const record::FailureRecord& failure : exits) {
    show_log_lines(context, failure);
    causes += failure.detail + "; ";
  }
  return error.insert(0, causes);
}

}  // namespace raftperf::run
