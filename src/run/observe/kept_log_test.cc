// SPDX-License-Identifier: Apache-2.0
#include "observe/kept_log.h"

#include <gtest/gtest.h>

namespace raftperf::observe {
namespace {

using LogLines = std::vector<std::string>;

/// What is kept of the log of these processes.
std::string kept_of(const std::vector<std::string>& processes, std::uint64_t from = 0,
                    LogBudget budget = {}) {
  cluster::LogPiece whole;
  for (const std::string& output : processes) {
    whole.restarts.push_back(whole.text.size());
    whole.text += output;
  }
  whole.restarts.erase(whole.restarts.begin());
  const auto source = [&whole](std::uint64_t offset,
                               std::uint64_t limit) -> Result<cluster::LogPiece> {
    return cluster::LogPiece{whole.text.substr(offset, limit), whole.text.size(), whole.restarts};
  };
  return *keep_log(source, from, budget);
}

TEST(KeptLog, HasOnlyThePartOfThisRun) {
  EXPECT_EQ(kept_of({"earlier\n", "run\nkilled in a li", "again\n"}, 12),
            "killed in a li\n[raftperf: the node was restarted]\nagain\n");
  EXPECT_EQ(kept_of({"earlier\n"}, 8), "");
}

TEST(KeptLog, HasTheStartAndEndOfEachProcessWithinItsBound) {
  std::string chatter;
  while (chatter.size() < 2 * kKeptLogMax) {
    chatter += "a heartbeat was sent\n";
  }
  const std::string log = kept_of(
      {"first start\n" + chatter + "first end\n", "second start\n" + chatter + "second end\n"});
  EXPECT_LT(log.size(), kKeptLogMax + 200);
  EXPECT_GT(log.size(), kKeptLogMax - 200);
  EXPECT_TRUE(log.starts_with("first start\n"));
  EXPECT_NE(log.find("first end\n[raftperf: the node was restarted]\nsecond start\n"),
            std::string::npos);
  EXPECT_NE(log.find("was sent\n[raftperf: 3"), std::string::npos);
  EXPECT_NE(log.find(" bytes omitted]\na heartbeat"), std::string::npos);
  EXPECT_TRUE(log.ends_with("second end\n"));
}

TEST(KeptLog, HasTheLinesAroundAFailureInTheMiddleOfALongLog) {
  std::string chatter;
  while (chatter.size() < 100'000) {
    chatter += "a heartbeat was sent\n";
  }
  const std::string log = kept_of({"start\n" + chatter + "elected\n" + chatter + "end\n"}, 0,
                                  {.bytes = 4000, .focus = chatter.size()});
  EXPECT_LT(log.size(), 4100U);
  EXPECT_TRUE(log.starts_with("start\n") && log.ends_with("end\n"));
  EXPECT_LT(log.find("omitted]"), log.find("sent\nelected\na heartbeat"));
  EXPECT_GT(log.rfind("omitted]"), log.find("sent\nelected\na heartbeat"));
}

TEST(KeptLog, ExplainsACrashByItsCauseAndNotByTheEndOfItsStack) {
  std::string log = "error: peer is slow\npanic: tocommit(9) is out of range\n\n";
  for (int frame = 0; frame < 50; ++frame) {
    log += "frame " + std::to_string(frame) + "\n";
  }
  EXPECT_EQ(explaining_lines(log), (LogLines{"panic: tocommit(9) is out of range", "frame 0",
                                             "frame 1", "frame 2", "frame 3"}));
}

TEST(KeptLog, ExplainsAnExitByTheErrorsOfTheLastProcess) {
  EXPECT_EQ(
      explaining_lines(kept_of({"error: of the first\n", "loading\nE0102 bad snapshot\nbye\n"})),
      LogLines{"E0102 bad snapshot"});
  EXPECT_EQ(explaining_lines("a\nb\nc\nd\n"), (LogLines{"b", "c", "d"}));
  EXPECT_EQ(explaining_lines(kept_of({"error: of the first\n", ""})), LogLines{});
}

TEST(ExplainingLines, NameAFullHeapThoughTheJvmRanOn) {
  std::string log = "starting\njava.lang.OutOfMemoryError: Java heap space\n";
  for (int i = 0; i < 500; ++i) {
    log += "still here\n";
  }
  EXPECT_EQ(explaining_lines(log + "ERROR Exiting JVM with code 0\n"),
            std::vector<std::string>{"java.lang.OutOfMemoryError: Java heap space"});
}

}  // namespace
}  // namespace raftperf::observe
