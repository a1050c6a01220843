// SPDX-License-Identifier: Apache-2.0
#include "cluster/election_count.h"

#include <gtest/gtest.h>

#include <vector>

namespace raftperf::cluster {
namespace {

std::uint64_t elections_in(const std::vector<LeaderView>& leaders) {
  ElectionCount elections;
  for (std::size_t i = 1; i < leaders.size(); ++i) {
    elections.add(leaders[i - 1], leaders[i]);
  }
  return elections.count();
}

TEST(ElectionCount, ALeaderAndItsTermThatAreSeenApartAreOneElection) {
  EXPECT_EQ(elections_in({{0, 3}, {1, 3}, {1, 4}}), 1U);
  EXPECT_EQ(elections_in({{0, 3}, {0, 4}, {1, 4}}), 1U);
  EXPECT_EQ(elections_in({{0, 3}, {1, 3}, {1, 4}, {1, 5}, {2, 6}, {2, 6}}), 3U);
  EXPECT_EQ(elections_in({{0, 0}, {1, 0}, {0, 0}}), 2U) << "the system tells no term";
}

TEST(ElectionCount, EveryTermIsAnElectionAlthoughItsLeaderWasNotSeen) {
  ElectionCount elections;
  elections.add({0, 3}, {1, 6});
  EXPECT_EQ(elections.count(), 1U);
  EXPECT_EQ(elections.count_with_unseen(), 3U);
}

}  // namespace
}  // namespace raftperf::cluster
