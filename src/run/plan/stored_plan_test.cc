// SPDX-License-Identifier: Apache-2.0
//
// The plans that `chaos --random` stored with a release still repeat their rounds.
#include <gtest/gtest.h>

#include "base/arguments.h"
#include "base/temporary_directory.h"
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
    // The stored system was a copy of this system definition.
    const auto planned = make_plan(options, "etcd-raft", place);
    ASSERT_TRUE(planned.ok()) << planned.error();
    EXPECT_EQ(planned->faults.schedule.size(), 5U) << round;
    EXPECT_EQ(planned->start.knobs.at("snapshot_threshold"), "20") << round;
  }
}

TEST(StoredPlan, OfTheLastReleaseOpens) {
  Options options;
  const Arguments arguments("run", "");
  options.add_to(arguments);
  ASSERT_TRUE(options.resolve("tests/releases/9505dbab/random/1/repeat.toml").ok());
  ASSERT_TRUE(options.give("executable", "/bin/sh").ok());
  ASSERT_TRUE(options.give("set", "election_timeout=100ms").ok());  // Without the planted defect.
  ASSERT_TRUE(options.give("check", "off").ok());                   // The checker may not be built.
  Place place = planning::kHere;
  place.is_dry_run = true;
  const auto planned = make_plan(options, "examples/kv/kv.toml", place);
  ASSERT_TRUE(planned.ok()) << planned.error();
  EXPECT_GE(planned->faults.schedule.size(), 6U);
}

TEST(StoredPlan, MayJoinAListWithSemicolonsButAFlagMayNot) {
  const auto directory = TemporaryDirectory::create("raftperf-stored-plan");
  const std::string system = directory->path() / "mine.toml";
  const std::string stored = directory->path() / "repeat.toml";
  ASSERT_TRUE(write_file(system,
                         "extends = 'etcd-raft'\nexecutable = '/bin/sh'\n"
                         "knobs.flags = { flag = '--flags', default = '', unit = 'list' }\n"
                         "knobs.label = { flag = '--label', default = '' }\n"));
  ASSERT_TRUE(write_file(stored, "set = 'flags=a=1;b=2,label=x;y'\n"));
  Options options;
  const Arguments arguments("run", "");
  options.add_to(arguments);
  ASSERT_TRUE(options.resolve(stored).ok());
  const auto planned = make_plan(options, system, planning::kHere);
  ASSERT_TRUE(planned.ok()) << planned.error();
  const auto knobs = cluster::resolve_knobs(*planned->servers, planned->start.knobs).value();
  EXPECT_EQ(knobs.at("flags"), "a=1,b=2");
  EXPECT_EQ(knobs.at("label"), "x;y");

  ASSERT_TRUE(options.give("set", "flags=a=1;b=2").ok());
  const auto typed = make_plan(options, system, planning::kHere);
  ASSERT_FALSE(typed.ok());
  EXPECT_TRUE(typed.error().ends_with("join them with '+'")) << typed.error();
}

}  // namespace
}  // namespace raftperf::run
