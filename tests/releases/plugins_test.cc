// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include "drivers/driver.h"

namespace raftperf::drivers {
namespace {

Result<DriverPtr> create(const std::string& release, DriverConfig config) {
  TRY_ASSIGN(const DriverFactory* factory, find_driver(release, RAFTPERF_TEST_PLUGINS));
  config.nodes = {{.host = "127.0.0.1", .port = 1}};  // Never connected to.
  return factory->create(config);
}

TEST(ReleasedPlugins, LoadAndCreateADriver) {
  for (const char* release : {"050dc33", "b0910d5"}) {
    const auto driver = create(release, {.value_size = 100});
    ASSERT_TRUE(driver.ok()) << driver.error();
    EXPECT_EQ((*driver)->name(), release);
    EXPECT_EQ((*driver)->request_bytes({}), 108U);
    EXPECT_FALSE(create(release, {.connections = 0}).ok());
  }
}

TEST(ReleasedPlugins, OfTheFirstReleaseKeepTheirOwnOperationsAndSettings) {
  EXPECT_TRUE(
      create("050dc33", {.operation = load::OperationKind::kSet, .settings = {{"own", "1"}}}).ok());
}

TEST(ReleasedPlugins, OfTheFirstReleaseRefuseReads) {
  const auto driver = create("050dc33", {.reads = true});
  ASSERT_FALSE(driver.ok());
  EXPECT_EQ(driver.error(), "the 050dc33 driver has no reads; omit --reads");
}

}  // namespace
}  // namespace raftperf::drivers
