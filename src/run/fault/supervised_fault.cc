// SPDX-License-Identifier: Apache-2.0
#include "fault/supervised_fault.h"

#include <fmt/format.h>

#include "base/units.h"
#include "host/host.h"

namespace raftperf::fault {
namespace {

constexpr std::chrono::seconds kTimeout{30};

}  // namespace

Result<SupervisedFault> SupervisedFault::apply(const cluster::Keepers& keepers,
                                               const std::map<int, std::string>& commands) {
  SupervisedFault fault;
  for (const auto& [node, command] : commands) {
    const auto& keeper = keepers.nodes.at(static_cast<std::size_t>(node));
    if (!keeper) {
      return Error::unsupported("node{} has no supervisor", node);
    }
    fault.parts_.push_back({.node = node, .keeper = *keeper});
  }
  TRY(cluster::first_error(cluster::at_once(commands.size(), [&](std::size_t i) {
    return send(fault.parts_[i], keepers.word, commands.at(fault.parts_[i].node));
  })));
  return fault;
}

Result<void> SupervisedFault::send(Part& part, const std::string& token,
                                   const std::string& command) {
  TRY_ASSIGN(part.connection, net::connect_to(part.keeper, kTimeout));
  TRY_ASSIGN(const auto response,
             cluster::ask_keeper(part.keeper, part.connection,
                                 fmt::format("fault {} {}", token, command), kTimeout));
  return response == cluster::kKeeperDone ? Result<void>()
                                          : Error::unavailable("node{}: {}", part.node, response);
}

Result<SupervisedFault> SupervisedFault::apply_to_all(const cluster::Keepers& keepers,
                                                      const std::string& command) {
  std::map<int, std::string> commands;
  for (std::size_t i = 0; i < keepers.nodes.size(); ++i) {
    if (keepers.nodes[i]) {
      commands[static_cast<int>(i)] = command;
    }
  }
  return apply(keepers, commands);
}

Result<std::vector<int>> SupervisedFault::nodes_that_synced() const {
  std::vector<int> nodes;
  for (const Part& part : parts_) {
    TRY_ASSIGN(const auto count,
               cluster::ask_keeper(part.keeper, part.connection, "count", kTimeout));
    if (parse_digits<std::uint64_t>(count).value_or(0) > 0) {
      nodes.push_back(part.node);
    }
  }
  return nodes;
}

Result<std::uint64_t> SupervisedFault::undo() {
  TRY_ASSIGN(const auto counts, undo_each());
  std::uint64_t affected = 0;
  for (const auto& [node, count] : counts) {
    affected += count;
  }
  return affected;
}

Result<std::map<int, std::uint64_t>> SupervisedFault::undo_each() {
  const std::vector<Part> parts = std::exchange(parts_, {});
  const auto responses = cluster::at_once(parts.size(), [&](std::size_t i) {
    return cluster::ask_keeper(parts[i].keeper, parts[i].connection, "undo", kTimeout);
  });
  std::map<int, std::uint64_t> affected;
  for (std::size_t i = 0; i < parts.size(); ++i) {
    TRY(responses[i]);
    const auto count = parse_digits<std::uint64_t>(*responses[i]);
    if (!count) {
      return Error::unavailable("node{}: {}", parts[i].node, *responses[i]);
    }
    affected[parts[i].node] = *count;
  }
  return affected;
}

std::string data_directory_of(const cluster::Keepers& keepers, std::size_t node) {
  constexpr std::chrono::seconds kAnswersWithin{2};
  if (node >= keepers.nodes.size() || !keepers.nodes[node]) {
    return "";
  }
  const auto path = cluster::ask_keeper(
      *keepers.nodes[node], fmt::format("fault {} locate-data", keepers.word), kAnswersWithin);
  return path && path->starts_with('/') ? *path : "";
}

}  // namespace raftperf::fault
