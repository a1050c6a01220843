// SPDX-License-Identifier: Apache-2.0
#include "host/node_exit.h"

#include <array>
#include <nlohmann/json.hpp>
#include <utility>

namespace raftperf::cluster {
namespace {

constexpr std::array kExitMembers{std::pair("exit_status", &NodeExit::status),
                                  std::pair("signal", &NodeExit::signal),
                                  std::pair("taken_port", &NodeExit::taken_port)};

}  // namespace

nlohmann::json to_json(const NodeExit& exit) {
  nlohmann::json json = nlohmann::json::object();
  for (const auto& [name, member] : kExitMembers) {
    if (exit.*member) {
      json[name] = *(exit.*member);
    }
  }
  return json;
}

NodeExit node_exit_from(const nlohmann::json& json) {
  NodeExit exit;
  for (const auto& [name, member] : kExitMembers) {
    if (const auto found = json.find(name); found != json.end() && found->is_number_integer()) {
      exit.*member = found->get<int>();
    }
  }
  return exit;
}

}  // namespace raftperf::cluster
