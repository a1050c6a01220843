// SPDX-License-Identifier: Apache-2.0
//
// Workers, observer, cluster monitor and fault injector run together under ThreadSanitizer.
#include "tests/e2e/fixture.h"

namespace raftperf::e2e {
namespace {

using Races = LibraftTest;

TEST_F(Races, NoneInARunWithFaults) {
  const Ended ended = run(
      run_libraft({"--rate", "200", "--workers", "2", "--warmup", "500ms", "--measure", "6s",
                   "--timeout", "2s", "--fault", "stop-follower@500ms+500ms,kill-leader@2s+1s"}));
  SCOPED_TRACE(ended.err);
  EXPECT_EQ(ended.err.find("ThreadSanitizer"), std::string::npos);
  const auto record = read_record();
  EXPECT_EQ(record.load.status, LoadStatus::kFaulted);
  EXPECT_EQ(record.books.scheduled, 1200U);
  expect_books_close(record);
}

}  // namespace
}  // namespace raftperf::e2e
