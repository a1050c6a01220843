// SPDX-License-Identifier: Apache-2.0
//
// The plans that `chaos --random` stored with a release still repeat their rounds.
#include <gtest/gtest.h>

#include "base/arguments.h"
#include "plan/plan_for_test.h"

namespace raftperf::run {
namespace {

TEST(StoredPlan, OfARandomRoundKeepsItsFaultsAndKnobs) {
  for (const std::string round : {"a1a605fe/random/2", "bff8721c/random/3"}) {
    Options options;
    const Arguments arguments("run", "");
    options.add_to(arguments);
    ASSERT_FALSE(arguments.parse({"--executable", "/bin/sh"}));
    const auto resolved = options.resolve("tests/releases/" + round + "/repeat.toml");
    ASSERT_TRUE(resolved.ok()) << resolved.error();
    Place place = planning::kHere;
    place.is_dry_run = true;
    // The stored system was a copy of this description.
    const auto planned = make_plan(options, "etcd-raft", place);
    ASSERT_TRUE(planned.ok()) << planned.error();
    EXPECT_EQ(planned->faults.schedule.size(), 5U) << round;
    EXPECT_EQ(planned->start.knobs.at("snapshot_threshold"), "20") << round;
  }
}

}  // namespace
}  // namespace raftperf::run
