// SPDX-License-Identifier: Apache-2.0
#include "experiment/series/tail_excess.h"

#include <gtest/gtest.h>

#include "analysis/latency_tail.h"
#include "record/histogram_log.h"
#include "report/temporary_folder_for_test.h"

namespace raftperf::experiment {
namespace {

using namespace std::chrono_literals;

class TailExcess : public report::FolderTest {};

TEST_F(TailExcess, IsTheShareOverTheLimitAsAMultipleOfTheAllowedShare) {
  const std::filesystem::path file = folder() / "run.hlog";
  analysis::SweepRow row;
  row.p50_ns = 1'000'000;
  row.max_ns = 50'000'000;
  measure_tail(file, analysis::kDefaultTarget, row);
  EXPECT_FALSE(row.tail_excess);

  // Among 1,000 responses, 20 take 15 ms and 5 take 50 ms.
  load::Histogram first(1s);
  load::Histogram second(1s);
  for (int i = 0; i < 500; ++i) {
    first.record(i < 20 ? 15ms : 1ms);
    second.record(i < 5 ? 50ms : 1ms);
  }
  auto log = record::HistogramLog::create(file, {}).value();
  ASSERT_TRUE(log.write("response", 0s, 1s, first));
  ASSERT_TRUE(log.write("service", 0s, 1s, first));
  ASSERT_TRUE(log.write("response", 1s, 1s, second));

  const auto excess = [&](const analysis::Target& target) {
    measure_tail(file, target, row);
    return row.tail_excess.value_or(-1);
  };
  EXPECT_NEAR(excess(analysis::kDefaultTarget), 2.5, 1e-9);
  EXPECT_NEAR(excess({.p99_max_ns = 20'000'000}), 0.5, 1e-9);
  EXPECT_NEAR(excess({.p95_max_ns = 10'000'000, .p99_9_max_ns = 20'000'000}), 5, 1e-9);
  EXPECT_NEAR(excess({.p99_over_p50_max = 3}), 2.5, 1e-9);
  EXPECT_EQ(excess({.p99_max_ns = 100'000'000}), 0);
  EXPECT_TRUE(record::shares_text(row.slower_than).ends_with(" 20000=0.005 30000=0.005"));
  EXPECT_NEAR(analysis::LatencyTail(row).share_slower(5e6), 0.025, 1e-9);
}

}  // namespace
}  // namespace raftperf::experiment
