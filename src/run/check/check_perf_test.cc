// SPDX-License-Identifier: Apache-2.0
#include "check/check_perf.h"

#include <gtest/gtest.h>

namespace raftperf::run {
namespace {

using namespace std::chrono_literals;

/// Ten seconds at 100/s, in which `slow` of the `ok` requests take `slow_time`.
record::CheckPerfRecord judged(std::uint64_t sent, std::uint64_t ok, std::uint64_t slow = 0,
                               load::Duration slow_time = {}) {
  load::Summary summary(60s);
  summary.offered = load::MicroHertz{100 * load::MicroHertz::kPerHertz};
  summary.window.end = 10s;
  summary.books = {.scheduled = 1000, .sent = sent, .ok = ok};
  summary.completed_in_window = ok;
  for (std::uint64_t i = 0; i < ok; ++i) {
    summary.histograms.service.record(i < slow ? slow_time : 1ms);
  }
  return judge_check_perf("s", summary);
}

TEST(CheckPerf, EachPartOfTheRuleCanFailAlone) {
  EXPECT_TRUE(judged(901, 901, 1, 500ms).passed);
  EXPECT_EQ(judged(1000, 999).detail, "1 errors (none is allowed)");
  EXPECT_EQ(judged(900, 900).detail, "90/s of 100/s (more than 90 % is needed)");
  EXPECT_EQ(judged(1000, 1000, 1, 501ms).detail, "slowest request 501 ms (at most 500 ms)");
  const record::CheckPerfRecord scattered = judged(1000, 1000, 500, 301ms);
  EXPECT_FALSE(scattered.passed);
  EXPECT_EQ(scattered.detail, "deviation 150 ms (at most 100 ms)");
}

}  // namespace
}  // namespace raftperf::run
