// SPDX-License-Identifier: Apache-2.0
#include "events/node_exit.h"

#include <fmt/format.h>

#include <array>
#include <csignal>
#include <nlohmann/json.hpp>
#include <utility>

namespace raftperf::cluster {
namespace {

constexpr std::array kExitMembers{std::pair("exit_status", &NodeExit::status),
                                  std::pair("signal", &NodeExit::signal),
                                  std::pair("taken_port", &NodeExit::taken_port)};

}  // namespace

std::optional<int> NodeExit::fatal_signal() const noexcept {
  constexpr int kShellsSignalBase = 128;
  constexpr int kSignalMax = 64;
  const int behind_shell = status.value_or(0) - kShellsSignalBase;
  return behind_shell > 0 && behind_shell <= kSignalMax ? behind_shell : signal;
}

bool NodeExit::may_be_deliberate() const noexcept {
  const int fatal = fatal_signal().value_or(0);
  return (status || signal) && fatal != SIGSEGV && fatal != SIGBUS && fatal != SIGILL &&
         fatal != SIGFPE && fatal != SIGKILL;
}

bool NodeExit::is_crash() const noexcept {
  constexpr int kRustPanic = 101;
  return fatal_signal() || status == kRustPanic;
}

bool NodeExit::is_crash_after_sigterm() const noexcept {
  const std::optional<int> number = fatal_signal();
  return number ? number != SIGTERM && number != SIGKILL : status > 1;
}

bool NodeExit::is_crash_at_stop() const noexcept {
  constexpr int kGoPanic = 2;
  return is_crash_after_sigterm() && fatal_signal() != SIGINT && (is_crash() || status == kGoPanic);
}

std::string manner_of_exit(std::string_view detail) {
  constexpr std::array<std::pair<int, std::string_view>, 13> kSignals{{{SIGHUP, "HUP"},
                                                                       {SIGINT, "INT"},
                                                                       {SIGQUIT, "QUIT"},
                                                                       {SIGILL, "ILL"},
                                                                       {SIGTRAP, "TRAP"},
                                                                       {SIGABRT, "ABRT"},
                                                                       {SIGBUS, "BUS"},
                                                                       {SIGFPE, "FPE"},
                                                                       {SIGKILL, "KILL"},
                                                                       {SIGSEGV, "SEGV"},
                                                                       {SIGPIPE, "PIPE"},
                                                                       {SIGTERM, "TERM"},
                                                                       {SIGXFSZ, "XFSZ"}}};
  if (detail.starts_with("pid ")) {
    detail.remove_prefix(detail.find(' ', 4) + 1);
  }
  for (const auto& [number, name] : kSignals) {
    if (detail.starts_with(fmt::format("was killed by signal {} ", number))) {
      return fmt::format("was killed by SIG{}", name);
    }
  }
  return std::string(detail);
}

nlohmann::json to_json(const NodeExit& exit) {
  nlohmann::json json = nlohmann::json::object();
  for (const auto& [name, member] : kExitMembers) {
    if (exit.*member) {
      json[name] = *(exit.*member);
    }
  }
  if (exit.log_range) {
    json["log_range"] = *exit.log_range;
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
  if (const auto found = json.find("log_range");
      found != json.end() && found->is_array() && found->size() == 2 &&
      found->front().is_number_unsigned() && found->back().is_number_unsigned()) {
    exit.log_range = found->get<std::pair<std::uint64_t, std::uint64_t>>();
  }
  return exit;
}

}  // namespace raftperf::cluster
