// SPDX-License-Identifier: Apache-2.0
#include "kubernetes/report/run_blocks.h"

#include "kubernetes/report/kubernetes_text.h"
#include "kubernetes/report/watch_text.h"

namespace raftperf::report {

Blocks watch_blocks(const record::RunRecord& record) {
  return record.watch ? field("watches", watch_parts(*record.watch)) : Blocks();
}

Blocks model_blocks(const record::RunRecord& record) {
  if (!record.workload || !record.workload->kubernetes) {
    return {};
  }
  const record::KubernetesRecord& model = *record.workload->kubernetes;
  const std::vector<std::string> lines =
      model_lines(model.assumptions, model.per_node_per_s, record.option("nodes").empty());
  return field("model", {lines.front()}) + field("", {lines.back()});
}

}  // namespace raftperf::report
