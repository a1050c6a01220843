// SPDX-License-Identifier: Apache-2.0
//
// How the answer reads; what it is, analysis/answer_test.cc checks.

#include "report/answer.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <sstream>

#include "analysis/rows_for_test.h"
#include "report/printed.h"
#include "report/report.h"
#include "report/sections.h"

namespace raftperf::report {
namespace {

using analysis::SweepRow;

SweepRow measured(const char* system, double rate, std::int64_t p99_ms,
                  std::int64_t floor_p99_ms = 1) {
  SweepRow row = analysis::comfortable(rate);
  row.system = system;
  row.p99_ns = p99_ms * 1'000'000;
  row.floor_p99_ns = floor_p99_ms * 1'000'000;
  row.leader_cpu_us = 11.2;
  row.request_bytes = 40;
  row.durability = "memory";
  row.rig = RigStatus::kValid;
  return row;
}

std::string text_of(const std::vector<SweepRow>& rows) {
  const Inputs inputs{.rows = rows};
  Document document;
  document.sections.push_back(
      {.title = "Summary", .blocks = answer_blocks(Subject(inputs).answer)});
  return text_page(document, Detail::kFull);
}

std::string sentence_of(const std::vector<SweepRow>& rows) {
  return answer_sentence(analysis::answer(rows));
}

TEST(Answer, IsOneSentence) {
  const std::vector<SweepRow> one{measured("libraft", 20'000, 8), measured("libraft", 60'000, 90)};
  EXPECT_EQ(sentence_of(one), "With p99 up to 10 ms libraft sustains 20,000/s.");
  std::vector<SweepRow> several = one;
  several.insert(several.end(), {measured("openraft", 60'000, 2), measured("etcd", 500, 12)});
  EXPECT_EQ(sentence_of(several),
            "With p99 up to 10 ms openraft sustains 60,000/s or more, libraft 20,000/s and etcd "
            "less than 500/s.");
}

TEST(Answer, StatesTheSetUpAndTheLimitationsOfEachRow) {
  std::vector rows{measured("ratis", 2000, 2), measured("raft-rs", 1000, 2)};
  for (SweepRow& row : rows) {
    row.nodes = 3;
    row.protocol = "wire";
  }
  rows[0].snapshot_entries = 100'000;
  rows[0].limitations = "it is slow (here) | it is large (there)";
  rows[1].durability = "no-log";
  const std::string text = answer_text(analysis::answer(rows), report::Format::kMarkdown);
  for (const char* part :
       {"wire | on tmpfs | 100,000 entries |", "wire | none | not stated |",
        "- limitation: ratis: it is slow (here)\n", "- ratis: it is large (there)\n"}) {
    EXPECT_NE(text.find(part), std::string::npos) << part << " in\n" << text;
  }
}

TEST(Answer, DoesNotCallASystemWithoutALogTheHighest) {
  std::vector rows{measured("a", 4000, 2), measured("b", 3000, 2), measured("c", 2000, 2),
                   measured("d", 1000, 2)};
  EXPECT_NE(sentence_of(rows).find("the highest"), std::string::npos);
  rows[0].durability = "no-log";
  EXPECT_EQ(sentence_of(rows).find("the highest"), std::string::npos);
}

TEST(Answer, BlamesTheMachineWhereItIsTheMachine) {
  const std::vector<SweepRow> rows{measured("libraft", 2000, 12, 11)};
  EXPECT_EQ(sentence_of(rows),
            "This machine cannot tell how much libraft sustains with p99 up to 10 ms: the no-op "
            "baseline misses that as well.");
  const std::string text = text_of(rows);
  EXPECT_NE(text.find("limit of one leader core"), std::string::npos) << text;
  EXPECT_NE(text.find("89,000/s"), std::string::npos) << text;
}

TEST(Answer, FitsTheTerminalAndSaysWhatDiffers) {
  SweepRow other = measured("openraft", 60'000, 2);
  other.request_bytes = 193;
  const std::string text = text_of({measured("libraft", 20'000, 8), other});
  EXPECT_NE(text.find("NOT THE SAME payload"), std::string::npos) << text;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    EXPECT_LE(std::count_if(line.begin(), line.end(), [](char c) { return (c & 0xC0) != 0x80; }),
              80)
        << line;
  }
}

TEST(Answer, HasNoColumnsForCpuTimeThatNobodyMeasured) {
  SweepRow row = measured("libraft", 20'000, 8);
  EXPECT_NE(text_of({row}).find("leader us"), std::string::npos);
  row.leader_cpu_us.reset();
  EXPECT_EQ(text_of({row}).find("CPU"), std::string::npos) << text_of({row});
}

TEST(Answer, TheNextCommandMeasuresTheSameCluster) {
  SweepRow row = measured("etcd", 1000, 2);
  row.durability.clear();
  EXPECT_TRUE(next_command(analysis::answer({row}), "results") == "search etcd");
  row.cluster = "10.0.0.1:2379 10.0.0.2:2379";
  EXPECT_TRUE(next_command(analysis::answer({row}), "results") ==
              "search etcd --nodes 10.0.0.1:2379,10.0.0.2:2379");
  row.cluster.clear();
  row.profile = "native";
  row.durability = "memory";
  EXPECT_TRUE(next_command(analysis::answer({row}), "results") ==
              "search etcd --profile native --durability memory");
}

TEST(Answer, ANodeAloneIsNoNodes) {
  SweepRow one = measured("etcd", 1000, 2);
  one.nodes = 1;
  SweepRow three = one;
  three.nodes = 3;
  const std::string sentence = sentence_of({one, three});
  EXPECT_NE(sentence.find("1 node "), std::string::npos) << sentence;
  EXPECT_NE(sentence.find("3 nodes"), std::string::npos) << sentence;
}

}  // namespace
}  // namespace raftperf::report
