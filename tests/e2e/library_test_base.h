// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <string>

#include "tests/e2e/fixture.h"

namespace raftperf::e2e {

/// A test for each of some shipped systems, which is skipped where that is not built.
class LibraryTest : public ToolTest, public ::testing::WithParamInterface<std::string> {
 protected:
  void SetUp() override {
    if (const std::string remedy = remedy_for(GetParam()); !remedy.empty()) {
      GTEST_SKIP() << remedy;
    }
  }
};

inline std::string name_of_system(const ::testing::TestParamInfo<std::string>& system) {
  std::string name = system.param;
  std::ranges::replace(name, '-', '_');
  return name;
}

}  // namespace raftperf::e2e
