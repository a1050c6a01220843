// SPDX-License-Identifier: Apache-2.0
#include "load/swap_chains.h"

#include <gtest/gtest.h>

#include <map>

#include "load/hand_driven_for_test.h"

namespace raftperf::load {
namespace {

/// A worker with two chains, and the registers of its cluster.
class Chains : public testing::Test {
 protected:
  Completion apply(const Operation& operation) {
    std::uint64_t& held = registers_[operation.key];
    if (held != operation.expected) {
      return {.reason = Reason::kMismatch, .value = held};
    }
    held = operation.value;
    return {.value = held};
  }

  void serve(int turns) {
    load_.run(turns, [this](const Operation& operation) { return apply(operation); });
  }

  /// Every write in these iterations of the event loop ends with an unknown outcome.
  void fail(int turns, bool applies) {
    load_.run(turns, [&](const Operation& operation) {
      if (applies) {
        apply(operation);
      }
      return Completion{.outcome = Outcome::kUnknown};
    });
  }

  SentChains finish() {
    (void)load_.finish();
    return load_.worker.totals().chains;
  }

  std::map<std::uint64_t, std::uint64_t> registers_{{1, 77}};  ///< An earlier run left that.
  HandDriven load_{{.mode = LoadMode::kClosed,
                    .stripe = {.worker = 1, .workers = 3},
                    .slots = 2,
                    .workload = {.kind = OperationKind::kCompareAndSet},
                    .leader = 0,
                    .numbering = {.stream = 1}}};
};

TEST_F(Chains, HoldThroughWritesOfUnknownOutcome) {
  for (const bool applies : {true, false, true}) {
    serve(10);
    fail(3, applies);
  }
  const SentChains sent = finish();
  EXPECT_EQ(sent.breaks, 0U);
  ASSERT_EQ(sent.ends.size(), 2U);
  for (const ChainEnd& end : sent.ends) {
    EXPECT_TRUE(end.allows(registers_.at(end.key)));
    EXPECT_FALSE(end.allows(0));
  }
}

TEST_F(Chains, BreakAtALossThatUnknownWritesHideFromTheTotals) {
  serve(10);
  const std::uint64_t earlier = registers_.at(4);
  serve(1);
  registers_[4] = earlier;
  fail(5, false);
  serve(10);
  const SentChains sent = finish();
  EXPECT_EQ(sent.breaks, 1U);
  EXPECT_EQ(sent.first_broken_key, 4U);
}

TEST(SwapChains, AWriteThatWasSentTwiceFindsItsOwnValue) {
  SwapChains chains(0, 1, 1);
  chains.swapped(0, 5);
  chains.mismatched(0, 6, 6, {});
  EXPECT_EQ(chains.sent().breaks, 0U);
  EXPECT_FALSE(chains.sent().ends.at(0).allows(5));
}

}  // namespace
}  // namespace raftperf::load
