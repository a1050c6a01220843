// SPDX-License-Identifier: Apache-2.0
#include "plan/plan_system.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "plan/plan_for_test.h"
#include "plan/settings.h"

namespace raftperf::run {
namespace {

using namespace planning;

TEST(PlanSession, RefusesWhatTheSimulatedServerWouldIgnore) {
  for (const OptionSpec& spec : record::all_options()) {
    if (spec.scope != OptionSpec::Scope::kLoad && spec.concerns_run() && spec.name != "set") {
      const std::string flag = fmt::format("--{}", spec.name);
      EXPECT_EQ(error_of("sim", {flag, std::string(spec.type.example)}),
                flag + ": needs a cluster, but sim is a simulated server");
    }
  }
}

TEST(PlanSession, LeavesOutConnectionsWhereTheyMeanNothing) {
  EXPECT_EQ(recorded("libraft", "connections"), "4 by default");
  EXPECT_EQ(recorded("static-http", "connections"), " by system");
  EXPECT_EQ(error_of("static-http", {"--connections", "8"}),
            "--connections: the http driver has as many as operations may be in flight");
}

TEST(PlanSession, ReadsNodesAndLeaderInFull) {
  for (const char* text : {"host", "host:", ":1", "a:1,", "a:0", "a:70000", "a:1,,b:2"}) {
    const std::string error = error_of("libraft", {"--nodes", text});
    EXPECT_TRUE(error.starts_with("--nodes: ")) << error;
    EXPECT_NE(error.find("example"), std::string::npos) << error;
  }
  for (const char* text : {"node", "node-1", "nodex", "Any", "leader", "node1"}) {
    EXPECT_EQ(error_of("libraft", {"--leader", text}),
              fmt::format("--leader '{}': any, or one of node0 to node0; example: node0", text));
  }
}

// A leader that cannot be moved is still expected where the user wants it.
TEST(PlanSession, ExpectsTheLeaderWhereItWasAskedFor) {
  EXPECT_EQ(plan("libraft", {})->leader_wanted, std::nullopt);
  EXPECT_EQ(plan("aeron", {"--leader", "node0"})->leader_wanted, 0);
  EXPECT_EQ(plan("aeron", {"--leader", "any"})->leader_wanted, std::nullopt);
  EXPECT_EQ(plan("static-http", {})->leader_wanted, std::nullopt);
}

// Before anything is started: the build folder of these tests has no server to start.
TEST(PlanSession, ChecksEveryKnobOfEverySystem) {
  const auto refusal = [](const std::string& system, const std::string& set) {
    const auto planned = plan_words(system, {"--set", set}, kHere);
    return planned ? "" : planned.error();
  };
  const auto catalogue = cluster::SystemCatalogue::scan(".");
  ASSERT_TRUE(catalogue.ok()) << catalogue.error();
  EXPECT_TRUE(catalogue->broken.empty());
  std::size_t knobs = 0;
  for (const cluster::SystemDescriptor& system : catalogue->systems) {
    for (const auto& [name, knob] : system.knobs) {
      ++knobs;
      const bool is_text = knob.range.kind == ValueType::Kind::kText;
      for (const std::string& value :
           is_text ? Words{} : Words{"", "neither", "-7", "99999999999999999999"}) {
        const std::string error = refusal(system.name, name + "=" + value);
        EXPECT_TRUE(error.starts_with(fmt::format("--set: {}: '{}'", name, value)))
            << system.name << " " << name << "=" << value << ": " << error;
      }
    }
  }
  EXPECT_GT(knobs, 40U);
  EXPECT_EQ(refusal("braft", "pipeline=0"),
            "--set: pipeline: '0': a whole number from 1 to 1024; example: 4");
  EXPECT_EQ(
      refusal("libraft", "heartbeat=2s"),
      "--set: heartbeat '2s': must be less than election_timeout, and election_timeout is 1s");
  EXPECT_NE(refusal("openraft", "heartbeat=500ms").find("election_timeout/2"), std::string::npos);
}

TEST(PlanSettings, AeronsWindowGrowsOnAFleetAndReachesTheDriver) {
  Place place = kHere;
  place.env = "no-such-env";
  place.is_dry_run = true;
  const auto on_fleet = plan_words("aeron", {"--on", "fleet"}, place);
  const auto chosen = plan_words("aeron", {"--on", "fleet", "--set", "window=1MiB"}, place);
  EXPECT_EQ(plan("aeron", {})->load.driver.settings.at("window"), "128KiB");
  EXPECT_EQ(on_fleet->load.driver.settings.at("window"), "2MiB");
  EXPECT_EQ(on_fleet->start.knobs.at("window"), "2MiB");
  EXPECT_EQ(chosen->load.driver.settings.at("window"), "1MiB");

  Options options;
  const cluster::RunningNodes running{
      .clients = on_fleet->load.driver.nodes,
      .started = {{"durability", "memory"}, {"knobs", on_fleet->start.knobs}}};
  ASSERT_TRUE(measure_started(options, *on_fleet->servers, running).ok());
  EXPECT_EQ(options.text("set"), "window=2MiB");
}

}  // namespace

}  // namespace raftperf::run
