// SPDX-License-Identifier: Apache-2.0
//
// What a search says when its trials confirm no rate, by the cause of their spread.
#include <gtest/gtest.h>

#include "analysis/rows_for_test.h"
#include "report/answer.h"
#include "report/capacity_text.h"

namespace raftperf::report {
namespace {

/// Eight passes, as a table of release 0.5 stores them. A stall with this evidence hits two trials
/// at 5,000/s, three at 10,000/s and all at 20,000/s, and then a long run at 5,000/s.
std::vector<analysis::SweepRow> stalling_search(const std::string& evidence) {
  std::string table = analysis::sweep_csv_header();
  for (std::uint64_t pass = 1; pass <= 8; ++pass) {
    for (const auto& [rate, stalled] : {std::pair(5000.0, 2U), {10'000.0, 3U}, {20'000.0, 8U}}) {
      analysis::SweepRow row = analysis::comfortable(rate);
      row.system = "a";
      row.trial = "ladder";
      row.pass = pass;
      row.rig = RigStatus::kValid;
      row.tail_excess = 0;
      store_target(analysis::kDefaultTarget, row);
      if (pass <= stalled) {
        row.tail_excess = 3;
        row.p99_ns = 30'000'000;
        row.bottleneck_code = "stalls";
        row.bottleneck = "it stalls once, for 30 ms (" + evidence + ")";
      }
      table += analysis::sweep_csv_line(row);
    }
  }
  auto rows = analysis::read_sweep_csv(table).value().rows;
  analysis::SweepRow long_run = rows.front();
  long_run.trial = "confirmation";
  long_run.pass = 0;
  rows.push_back(long_run);
  return rows;
}

TEST(RateAsRange, OwnStallsAreAResultWithTheirCauseAndItsAdvice) {
  const auto answer =
      analysis::answer(stalling_search("node0, main thread blocked in io_destroy, at a snapshot"));
  const analysis::RateRange range = answer.systems.at(0).capacity->within_target.value();
  EXPECT_LT(range.low_per_s, range.high_per_s);
  const conclude::Conclusion conclusion = answer_conclusion(answer);
  EXPECT_EQ(conclusion.headline,
            "With p99 up to 10 ms a sustains " + range_text(range) +
                "/s (not confirmed). The rate varies because the cluster stalls at snapshots.");
  EXPECT_TRUE(conclusion.advice.starts_with("take snapshots less often")) << conclusion.advice;
  EXPECT_EQ(conclusion.status, kDone);
  const std::string text = answer_text(answer, Format::kMarkdown);
  EXPECT_NE(text.find(range_text(range) + "/s |"), std::string::npos) << text;
  for (const char* apology : {"SUSPECT", "quieter"}) {
    EXPECT_EQ(text.find(apology), std::string::npos) << text;
  }
  EXPECT_TRUE(to_json(answer)["systems"][0]["confirmed_per_s"].is_null());
}

TEST(RateAsRange, EachKindOfOwnStallIsNamedAndNoOtherIsGuessed) {
  for (const auto& [evidence, finding] :
       {std::pair("node0, in a garbage collection pause", "stall_garbage_collection"),
        {"node0, main thread blocked in fdatasync, during a compaction", "stall_compaction"},
        {"node0, main thread computing", "stall_busy"},
        {"node0, main thread blocked in io_destroy", "stall_blocked"},
        {"unexplained: the nodes' threads were not sampled", "search_scatter"}}) {
    const auto system = to_json(analysis::answer(stalling_search(evidence)))["systems"][0];
    EXPECT_EQ(system["varies_by"], finding);
    EXPECT_TRUE(system["doubt"].is_null()) << evidence;
  }
}

TEST(RateAsRange, StallsOfTheMachineStaySuspect) {
  for (const char* evidence : {"the machine stood still", "node0, main thread waiting for a CPU",
                               "node0, main thread blocked in fdatasync"}) {
    const auto answer = analysis::answer(stalling_search(evidence));
    EXPECT_TRUE(answer.systems.at(0).doubt.starts_with("SUSPECT")) << evidence;
    EXPECT_TRUE(answer_sentence(answer).ends_with("(not confirmed).")) << evidence;
    EXPECT_NE(answer_conclusion(answer).advice.find("quieter machine"), std::string::npos);
  }
}

TEST(RateAsRange, OwnStallsDoNotExcuseADisturbedOrUnfinishedSearch) {
  auto disturbed = stalling_search("node0, at a snapshot");
  auto unfinished = disturbed;
  for (analysis::SweepRow& row : disturbed) {
    row.rig = RigStatus::kSuspect;
    row.rig_reasons.add("steal");
  }
  EXPECT_TRUE(analysis::answer(disturbed).systems.at(0).doubts.has("search_no_hold"));
  std::erase_if(unfinished, [](const auto& row) { return row.pass != 1U && row.pass != 8U; });
  EXPECT_TRUE(analysis::answer(unfinished).systems.at(0).doubts.has("search_unconfirmed"));
}

TEST(RateAsRange, AComparisonSaysWhoseRateVaries) {
  auto rows = stalling_search("node0, at a snapshot");
  for (analysis::SweepRow row : stalling_search("node0, in a garbage collection pause")) {
    row.system = "b";
    rows.push_back(row);
  }
  const auto answer = analysis::answer(rows);
  const std::string text = answer_text(answer, Format::kMarkdown);
  for (const char* line : {"a: the rate varies because the cluster stalls at snapshots",
                           "b: the rate varies because the cluster stalls in garbage collection"}) {
    EXPECT_NE(text.find(line), std::string::npos) << text;
  }
  EXPECT_EQ(answer_conclusion(answer).advice, "");
}

}  // namespace
}  // namespace raftperf::report
