// SPDX-License-Identifier: Apache-2.0
#include "check/verification.h"

#include <gtest/gtest.h>

namespace raftperf::run {
namespace {

using cluster::NodeView;

NodeView at(std::uint64_t count) {
  cluster::NodeStatus status;
  status.operation_count = count;
  return {.contact = NodeView::Contact::kAnswers, .last = status};
}

TEST(Verification, NeedsEveryRunningReplicaAndAMajority) {
  const NodeView gone{.contact = NodeView::Contact::kGone, .last = {}};
  const NodeView silent{.contact = NodeView::Contact::kSilent, .last = {}};
  EXPECT_EQ(unconfirmed_replicas({at(9), at(9), at(9)}, 9, 3), "");
  EXPECT_EQ(unconfirmed_replicas({gone, at(9), at(9)}, 9, 3), "");
  EXPECT_EQ(unconfirmed_replicas({at(9), at(9), at(8)}, 9, 3),
            "node2 is running but has not converged");
  EXPECT_EQ(unconfirmed_replicas({at(9), silent, at(9)}, 9, 3),
            "node1 did not report its state in time");
  EXPECT_EQ(unconfirmed_replicas({at(9), gone, gone}, 9, 3), "no majority confirmed the writes");
}

}  // namespace
}  // namespace raftperf::run
