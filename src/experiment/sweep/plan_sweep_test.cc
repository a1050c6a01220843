// SPDX-License-Identifier: Apache-2.0
//
// The plans that we commit, held against the tool's own table of options.
#include "experiment/sweep/plan_sweep.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <iterator>

#include "config/system_descriptor.h"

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
    const auto plan = sweep::parse_plan(text, entry.path(), {.systems = systems, .built = systems});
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

}  // namespace
}  // namespace raftperf::experiment
