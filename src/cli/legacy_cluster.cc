// SPDX-License-Identifier: Apache-2.0
#include "cli/legacy_cluster.h"

#include <fmt/format.h>

#include <cstdlib>
#include <nlohmann/json.hpp>

#include "base/files.h"
#include "base/reply_text.h"
#include "base/units.h"
#include "host/directories.h"
#include "host/process.h"

namespace raftperf::cli {
namespace {

namespace fs = std::filesystem;

constexpr std::chrono::seconds kGrace{5};

nlohmann::json read_json(const fs::path& file) {
  const auto text = read_file(file);
  return text ? nlohmann::json::parse(*text, nullptr, false) : nlohmann::json();
}

std::string text_of(const nlohmann::json& json, const char* key) {
  return json.contains(key) && json[key].is_string() ? json[key].get<std::string>() : "";
}

}  // namespace

std::optional<LegacyCluster> LegacyCluster::find(const std::string& system) {
  const auto current = cluster::state_directory();
  if (!current) {
    return std::nullopt;
  }
  // The default directory did not end in the host name.
  const char* chosen = std::getenv("RAFTPERF_STATE_DIR");
  const fs::path root = chosen != nullptr && *chosen != '\0' ? *current : current->parent_path();
  LegacyCluster found{.state = root / "clusters" / system};
  found.data = text_of(read_json(found.state / "cluster.json"), "data_root");
  for (const fs::path& file : entries_of(found.state)) {
    if (file.extension() != ".json" || !file.filename().string().starts_with("node")) {
      continue;
    }
    const nlohmann::json json = read_json(file);
    const cluster::ProcessIdentity node{
        .pid = static_cast<pid_t>(cluster::whole_number(json, "pid").value_or(0)),
        .start_time = cluster::whole_number(json, "start_time").value_or(0),
        .run_token = parse_digits<std::uint64_t>(text_of(json, "run_token")).value_or(0)};
    if (node.pid > 1 && cluster::is_running(node)) {
      found.nodes.push_back(node);
    }
  }
  return found.nodes.empty() ? std::nullopt : std::optional(std::move(found));
}

Result<void> LegacyCluster::stop() const {
  for (const cluster::ProcessIdentity& node : nodes) {
    const auto process = cluster::Process::open(node);
    if (process && cluster::stop_group(*process, kGrace) == cluster::StopOutcome::kStillAlive) {
      return Error{fmt::format("pid {} is still running after SIGKILL", node.pid)};
    }
  }
  // Only a directory named after the run token was created for this cluster.
  if (data.string().ends_with(cluster::token_text(nodes.front().run_token))) {
    TRY(cluster::remove_tree(data));
  }
  return cluster::remove_tree(state);
}

}  // namespace raftperf::cli
