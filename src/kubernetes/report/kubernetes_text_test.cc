// SPDX-License-Identifier: Apache-2.0
#include "kubernetes/report/kubernetes_text.h"

#include <gtest/gtest.h>

namespace raftperf::report {
namespace {

TEST(KubernetesText, AnswersInNodes) {
  analysis::SystemAnswer etcd;
  etcd.label = "etcd";
  etcd.per_node_per_s = 0.2;
  etcd.rate_per_s = 381;
  EXPECT_EQ(node_sentences(etcd), "etcd sustains the load of 1,900 Kubernetes nodes or more.");

  etcd.limit = analysis::SystemAnswer::Limit::kSystem;
  etcd.missed_per_s = 480;
  etcd.missed = {{analysis::Criterion::kP99OfPart, 1.5e9, 1e9, "watch"}};
  etcd.watch_stalled = "compaction";
  etcd.capacity.emplace().held = {.rate_per_s = 300};
  etcd.capacity->within_target = {.estimate_per_s = 381, .low_per_s = 320, .high_per_s = 440};
  EXPECT_EQ(node_sentences(etcd),
            "etcd sustains the load of 1,500 Kubernetes nodes (the edge is at 1,600 to 2,200). At "
            "2,400 nodes, watch p99 is 1.5 s; watch events stall while a compaction runs.");

  etcd.rate_per_s.reset();
  etcd.capacity.reset();
  EXPECT_TRUE(
      node_sentences(etcd).starts_with("etcd does not sustain the load of 2,400 Kubernetes"));
}

}  // namespace
}  // namespace raftperf::report
