// SPDX-License-Identifier: Apache-2.0
//
// The plans that we commit, held against the tool's own table of options.
#include "experiment/sweep/plan_sweep.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <iterator>

#include "config/system_descriptor.h"
#include "experiment/simulation_for_test.h"

namespace raftperf::experiment {
namespace {

namespace fs = std::filesystem;

TEST(CommittedPlans, AreWithoutMistakes) {
  const auto catalogue = cluster::SystemCatalogue::scan(".");
  ASSERT_TRUE(catalogue.ok()) << catalogue.error();
  const std::vector<std::string>& systems = catalogue->names;
  int plans = 0;
  for (const auto& entry : fs::directory_iterator("sweep")) {
    if (entry.path().extension() != ".toml") {
      continue;
    }
    ++plans;
    std::ifstream stream(entry.path());
    const std::string text{std::istreambuf_iterator<char>(stream), {}};
    const auto base = [](const std::string& name) {
      return Result(
          sweep::PlanText{.file = name, .text = name.empty() ? "" : *read_file("sweep/" + name)});
    };
    const auto plan =
        sweep::parse_plan(text, entry.path(), {.systems = systems, .built = systems, .base = base});
    ASSERT_TRUE(plan.ok()) << plan.error();
    const auto points = sweep::points_in_order(*plan, 1);
    ASSERT_TRUE(points.ok()) << points.error();
    EXPECT_GT(points->size(), 1U) << entry.path();
  }
  EXPECT_GE(plans, 5);
}

TEST(PlanSweep, SaysWhatIsWrongWithASystemThatIsThere) {
  const fs::path root = fs::path(testing::TempDir()) / "raftperf-plan-sweep";
  fs::create_directories(root / "systems/broken");
  std::ofstream(root / "systems/broken/system.toml") << "name = ";
  std::ofstream(root / "plan.toml") << "systems = [\"broken\"]\nthreads = [1, 2]\n";
  Options flags;
  const Arguments arguments("test", "");
  flags.add_to(arguments);
  ASSERT_TRUE(flags.resolve("").ok());
  const auto runs =
      plan_sweep(root / "plan.toml", {}, flags, {.executable = {}, .build = root, .root = root});
  fs::remove_all(root);
  ASSERT_FALSE(runs.ok());
  EXPECT_NE(runs.error().find("systems/broken/system.toml:1:"), std::string::npos) << runs.error();
}

class PlannedSweep : public ExperimentTest {
 protected:
  PlannedSweep() {
    for (const char* program : {"etcd", "raftperf-openraft-server"}) {
      fs::permissions(write(program, ""), fs::perms::owner_all);
    }
  }

  run::Plan first_of(const std::string& text, const std::vector<std::string>& systems) {
    return plan_sweep(write("plan.toml", text), systems, options_, place_).value().at(0).session;
  }

  std::uint32_t in_flight(const std::string& system, const std::string& more) {
    const run::Plan plan =
        first_of(fmt::format("systems = ['{}']\nrate = 500\n{}", system, more), {});
    EXPECT_EQ(std::ranges::find(plan.options, "max_inflight", &record::OptionRecord::name)->value,
              std::to_string(plan.load.outstanding));
    return plan.load.outstanding;
  }
};

TEST_F(PlannedSweep, TheDurabilityDependsOnlyOnTheSystemsThatAreNamed) {
  const std::string built = "systems = 'built'\n";
  EXPECT_EQ(first_of(built, {"etcd"}).durability, "fsync");
  const std::string mine = write("mine.toml", "extends = 'etcd'\nname = 'mine'\n");
  EXPECT_EQ(first_of(built, {"etcd", mine}).durability, "fsync");
  EXPECT_EQ(first_of(built + "[libraft]\ndurability = 'fsync'\n", {"etcd", "openraft"}).durability,
            "memory");
  EXPECT_EQ(first_of("systems = ['etcd', 'libraft']\n", {"etcd"}).durability, "memory");
}

TEST_F(PlannedSweep, OperationsCanWaitThroughAnOutage) {
  const std::string fault = "fault = 'kill-leader@2s'\n";
  EXPECT_EQ(in_flight("libraft", fault), 5000U);
  EXPECT_EQ(in_flight("etcd", fault + "timeout = '10s'"), 10'000U);
  EXPECT_EQ(in_flight("libraft", fault + "max_inflight = 20"), 20U);
  EXPECT_EQ(in_flight("libraft", ""), 1000U);
  EXPECT_EQ(in_flight("openraft", fault), 400U);
}

TEST_F(PlannedSweep, ConsulIsLimitedByTheConnectionsThatItsServersAccept) {
  const std::string fault = "fault = 'kill-leader@2s'\nexecutable = '/bin/sh'\n";
  EXPECT_EQ(in_flight("consul", fault), 1000U);
  EXPECT_EQ(in_flight("consul", fault + "set = 'connection_limit=200'"), 150U);
  EXPECT_EQ(in_flight("consul", "nodes = '127.0.0.1:9100'"), 150U);
}

TEST_F(PlannedSweep, AJvmKeepsTheDefaultWarmUpOfAPlan) {
  place_.is_dry_run = true;
  const run::Plan plan = first_of("systems = ['ratis']\non = 'fleet'\n", {});
  EXPECT_FALSE(plan.auto_warmup);
  EXPECT_EQ(plan.load.schedule.warmup, 10s);
}

}  // namespace
}  // namespace raftperf::experiment
