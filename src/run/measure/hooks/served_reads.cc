// SPDX-License-Identifier: Apache-2.0
#include "measure/hooks/served_reads.h"

#include <algorithm>
#include <nlohmann/json.hpp>

namespace raftperf::run {

std::string read_mode_of(const SessionContext& context) {
  const cluster::Json& started = context.running.started;
  return context.load.workload.read_percent > 0 && started.is_object() && started.contains("knobs")
             ? started.at("knobs").value(record::kReadModeKnob, "")
             : "";
}

std::vector<load::Finding> serving_findings(const SessionContext& context,
                                            const load::Summary& summary) {
  std::vector<load::Finding> findings;
  const auto serving = std::ranges::count_if(
      summary.response_by_node, [](const load::Histogram& each) { return each.count() > 0; });
  if (context.load.send_to == load::SendTo::kAll && summary.response_by_node.size() > 1 &&
      serving == 1 && summary.counts.redirects > 0) {
    findings.push_back({"followers_redirected", 1});
  }
  if (read_mode_of(context) == "lease") {
    findings.push_back({"lease_reads", 1});
  }
  return findings;
}

}  // namespace raftperf::run
