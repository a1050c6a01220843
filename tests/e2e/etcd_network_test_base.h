// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "host/process.h"
#include "tests/e2e/fixture.h"
#include "tests/e2e/namespaces.h"

namespace raftperf::e2e {

/// The fixture of tests that run etcd on an emulated network.
class EtcdNetworkTest : public ToolTest {
 protected:
  void SetUp() override {
    if (!cluster::find_program("etcd")) {
      GTEST_SKIP() << "needs etcd";
    }
    if (!can_emulate_network()) {
      GTEST_SKIP() << kNeedsNamespaces;
    }
  }
};

}  // namespace raftperf::e2e
