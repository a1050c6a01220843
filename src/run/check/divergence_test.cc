// SPDX-License-Identifier: Apache-2.0
#include "check/divergence.h"

#include <gtest/gtest.h>

namespace raftperf::run {
namespace {

cluster::NodeView replica(std::uint64_t checksum, std::uint64_t revision) {
  return {.contact = cluster::NodeView::Contact::kAnswers,
          .last = cluster::NodeStatus{
              .operation_count = 9, .checksum = checksum, .revision = revision}};
}

TEST(Divergence, NamesTheMemberAndSinceWhenItDiffers) {
  const std::vector alike{replica(1, 21), replica(1, 21), replica(1, 21)};
  const std::vector ahead{replica(1, 21), replica(1, 21), replica(1, 26)};
  const std::vector after{replica(7, 30), replica(7, 30), replica(8, 35)};
  EXPECT_EQ(find_divergence(ahead, after).nodes, std::vector{2});
  EXPECT_EQ(
      find_divergence(ahead, after).words,
      "node2 differs from the majority; node2 is 5 revisions ahead, as it was before the run");
  EXPECT_TRUE(find_divergence(alike, after).words.ends_with("5 revisions ahead"));
}

TEST(Divergence, NamesNobodyWithoutAMajority) {
  const Divergence found = find_divergence({}, {replica(1, 0), replica(2, 0), replica(3, 0)});
  EXPECT_TRUE(found.nodes.empty());
  EXPECT_EQ(found.words, "no majority agrees");
}

}  // namespace
}  // namespace raftperf::run
