// SPDX-License-Identifier: Apache-2.0
//
// The part of a cluster that finds out why its start failed.
#include "cluster/failed_start.h"

#include "cluster/cluster.h"
#include "config/server_secrets.h"

namespace raftperf::cluster {

std::optional<FailedStart> Cluster::examine_start(const StartOptions& options, bool is_overdue) {
  constexpr int kLogLinesKept = 2000;
  FailedStart failed;
  bool was_hindered = interrupted_ && interrupted_();
  const std::vector<Result<Json>> all = ask_nodes("jobs", {Json::object()}, nullptr);
  for (int node = 0; node < members(); ++node) {
    const Result<Json>& answer = all[static_cast<std::size_t>(node)];
    Json job = Json::object();
    for (const Json& each : answer ? *answer : Json::array()) {
      const auto spec = job_from_json(each.at("spec"));
      job = spec && spec->name == job_of(node) && spec->run_token == run_token_ ? each : job;
    }
    const NodeExit exit = node_exit_from(job);
    if (job.value("cause", "") == "itself" && !exit.taken_port) {
      failed.exits.push_back({.node = node, .how = job.value("how", ""), .exit = exit});
    } else if (job.value("state", "") != "running") {
      was_hindered = true;
    }
  }
  if (was_hindered) {  // The other nodes may have given up for lack of that one.
    std::erase_if(failed.exits, [](const auto& each) { return !each.exit.is_crash(); });
  }
  if (failed.exits.empty() && (was_hindered || !is_overdue)) {
    return std::nullopt;
  }
  for (const Result<Json>& tail : ask_nodes("tail", {Json{{"lines", kLogLinesKept}}}, nullptr)) {
    failed.logs.push_back(record::server_text(record::without_server_credentials(
        tail ? tail->value("text", "") : "", system_, options.knobs)));
  }
  return failed;
}

}  // namespace raftperf::cluster
