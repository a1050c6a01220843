// SPDX-License-Identifier: Apache-2.0
#include "fault/link_set.h"

#include <gtest/gtest.h>

namespace raftperf::fault {
namespace {

/// The pattern's links in a cluster of four that node 2 leads.
std::string resolved(std::string_view text) {
  const auto pattern = LinkPattern::parse(text);
  return pattern ? links_text(pattern->resolve(2, 4)) : pattern.error();
}

TEST(LinkPattern, NamesNodesByNumberOrRole) {
  EXPECT_EQ(resolved("1-0"), "0-1");
  EXPECT_EQ(resolved("node3-to-0"), "3-to-0");
  EXPECT_EQ(resolved("leader-follower"), "2-3");
  EXPECT_EQ(resolved("follower2-to-follower3"), "0-to-1");
  EXPECT_EQ(resolved("followers-to-leader"), "0-to-2+1-to-2+3-to-2");
  EXPECT_EQ(resolved("followers-followers"), "0-1+0-3+1-3");
  EXPECT_EQ(resolved("0-all+1-to-2+2-to-1"), "0-1+0-2+0-3+1-2");
  EXPECT_EQ(resolved("leader-2"), "");
}

TEST(LinkPattern, KnowsWhatItNeeds) {
  EXPECT_EQ(LinkPattern::parse("0-1+4-to-all")->nodes_min(), 5);
  EXPECT_EQ(LinkPattern::parse("leader-follower3")->nodes_min(), 4);
  EXPECT_EQ(LinkPattern::parse("followers-followers")->nodes_min(), 3);
  EXPECT_FALSE(LinkPattern::parse("0-all")->has_roles());
  EXPECT_TRUE(LinkPattern::parse("0-1+0-followers")->has_roles());
}

TEST(LinkPattern, EachMistakeIsNamed) {
  for (const char* text : {"", "0", "0-1+", "0>1"}) {
    EXPECT_TRUE(resolved(text).starts_with("expected links as A-B")) << text;
  }
  for (const char* text :
       {"0-", "-1", "0-1-2", "0-to-", "0-follower0", "boss-1", "0-99999999999"}) {
    EXPECT_TRUE(resolved(text).starts_with("unknown node")) << text;
  }
  for (const char* text : {"1-node1", "leader-to-leader", "follower-follower1"}) {
    EXPECT_TRUE(resolved(text).ends_with("name two different nodes")) << text;
  }
}

TEST(LinkSet, OnlyTheReceiverDrops) {
  const cluster::Keepers keepers{
      .nodes = {net::Endpoint{"a", 1}, net::Endpoint{"b", 1}, net::Endpoint{"c", 1}, std::nullopt}};
  const std::map<int, std::string> expected{{1, "drop 1000 a c"}};
  EXPECT_EQ(drop_commands({{0, 1}, {2, 1}, {3, 1}, {0, 3}}, 1000, keepers), expected);
}

}  // namespace
}  // namespace raftperf::fault
