// SPDX-License-Identifier: Apache-2.0
//
// Time slices in real time. The limits follow from the order of events, so they hold on a busy
// machine.
#include "engine/sliced_load.h"

#include <gtest/gtest.h>

#include <thread>

namespace raftperf::run {
namespace {

using namespace std::chrono_literals;

class LoadInTurnsTest : public ::testing::Test {
 protected:
  void connect(const std::string& latency, load::Duration measure) {
    RunPlan plan{.schedule = {.warmup = 0s, .measure = measure},
                 .outstanding = 10,
                 .workers = 2,
                 .timeout = 60s,
                 .leader = 0};
    plan.driver.nodes = {{.host = "sim", .port = 1}};
    plan.driver.settings = {{"service_time", latency}};
    load_ = std::make_unique<SlicedLoad>(plan, signals_, clock_);
    ASSERT_TRUE(load_->connect(drivers::kSimDriver, {}).ok());
  }

  Signals signals_;
  LoadedClock clock_;
  std::unique_ptr<SlicedLoad> load_;
};

TEST_F(LoadInTurnsTest, CountsAllRepliesOverTheTimeOfItsTurns) {
  connect("2ms", 700ms);
  load::Duration in_slices{0};
  std::uint64_t turns = 0;
  do {
    const auto start = std::chrono::steady_clock::now();
    load_->run_slice();
    in_slices += std::chrono::steady_clock::now() - start;
    ++turns;
    std::this_thread::sleep_for(150ms);
  } while (!load_->is_complete());
  const load::Duration loaded = load_->loaded();
  const load::Summary summary = load_->finish().summary;
  EXPECT_EQ(summary.turns, turns);
  EXPECT_EQ(summary.window.end, loaded);
  EXPECT_GE(loaded, 700ms);
  EXPECT_LE(loaded, in_slices);
  EXPECT_EQ(summary.imbalance, "");
  EXPECT_EQ(summary.books.ok, summary.books.scheduled);
  EXPECT_EQ(summary.completed_in_window, summary.books.ok);
  EXPECT_LE(summary.under_way, 10 * loaded) << "no operation is in flight during a rest";
}

TEST_F(LoadInTurnsTest, ASlowClusterGetsTurnsOfTenLatencies) {
  connect("50ms", 60s);
  load_->run_slice();
  const load::Duration first = load_->loaded();
  load_->run_slice();
  EXPECT_GE(load_->loaded() - first, 500ms);
}

TEST_F(LoadInTurnsTest, ATurnLastsAtLeastAsLongAsAsked) {
  connect("1ms", 60s);
  load_->run_slice(kSliceAfterThaw);
  EXPECT_GE(load_->loaded(), kSliceAfterThaw);
}

TEST_F(LoadInTurnsTest, TheWindowLastsUntilTheLastReply) {
  connect("600ms", 100ms);
  load_->run_slice();
  ASSERT_TRUE(load_->is_complete());
  const load::Summary summary = load_->finish().summary;
  EXPECT_GE(summary.window.end, 600ms);
  EXPECT_EQ(summary.completed_in_window, 10U);
}

TEST_F(LoadInTurnsTest, ASignalDuringARestEndsIt) {
  connect("1ms", 60s);
  load_->run_slice();
  signals_.stop();
  while (!load_->is_complete()) {
    load_->run_slice();
  }
  const load::Summary summary = load_->finish().summary;
  EXPECT_TRUE(summary.interrupted);
  EXPECT_LE(summary.turns, 3U);
}

}  // namespace
}  // namespace raftperf::run
