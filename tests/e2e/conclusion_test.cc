// SPDX-License-Identifier: Apache-2.0
//
// The headline, the advice and the exit status, as a user meets them.
#include <csignal>
#include <fstream>
#include <thread>

#include "tests/e2e/fixture.h"

namespace raftperf::e2e {
namespace {

class Conclusion : public ToolTest {
 protected:
  /// The first paragraph after the progress lines, as one line.
  static std::string lead_of(const std::string& out) {
    const std::size_t progress = out.rfind(" at qps=");
    const std::size_t start =
        out.find_first_not_of('\n', progress == std::string::npos ? 0 : out.find('\n', progress));
    std::string lead = out.substr(start, out.find("\n\n", start) - start);
    std::replace(lead.begin(), lead.end(), '\n', ' ');
    return lead;
  }
};

TEST_F(Conclusion, ACheckThatTimesOutFailsTheRunAndItsAnalysis) {
  // Writes of unknown outcome give the checker far more than a millisecond of work.
  const auto stub = start_stub({"--hold-every", "31", "--drop-every", "37"});
  const Ended ended = run(run_against(
      to_string(stub.endpoint()),
      {"--check", "linearizable", "--check-timeout", "1ms", "--rate", "20000", "--burst", "8",
       "--warmup", "0", "--measure", "1s", "--timeout", "1s", "--max-inflight", "20000"}));
  EXPECT_EQ(ended.status, 1) << ended.out;
  EXPECT_TRUE(lead_of(ended.out).starts_with("The check of libraft did not finish")) << ended.out;
  EXPECT_NE(ended.out.find("\nadvice      raise --check-timeout"), std::string::npos);
  EXPECT_EQ(run({"analyze", out()}).status, 1);
}

TEST_F(Conclusion, EveryCommandJudgesARunByItsOwnTarget) {
  const Ended ended = run({"run", "sim", "--threads", "20", "--set", "service_time=20ms", "--p95",
                           "3ms", "--warmup", "0", "--measure", "1s", "--out", out(), "--json"});
  const auto printed = nlohmann::json::parse(ended.out);
  EXPECT_EQ(printed["target"]["met"], false);
  EXPECT_EQ(nlohmann::json::parse(run({"analyze", out(), "--json"}).out)["run"],
            (nlohmann::json{{"target", printed["target"]}, {"conclusion", printed["conclusion"]}}));
  for (const char* command : {"analyze", "report"}) {
    const std::string lead = lead_of(run({command, out()}).out);
    EXPECT_TRUE(lead.starts_with(printed["conclusion"]["headline"].get<std::string>())) << lead;
  }
  const auto looser = nlohmann::json::parse(run({"analyze", out(), "--p95", "1m", "--json"}).out);
  EXPECT_EQ(looser["run"]["target"]["met"], true);
}

TEST_F(Conclusion, AnInterruptedRunSaysSoInEveryOutput) {
  Process tool =
      start({"run", "sim", "--rate", "200", "--warmup", "0", "--measure", "120s", "--out", out()});
  ASSERT_TRUE(tool.says(" s at qps=", 60s)) << tool.err();
  tool.send_signal(SIGINT);
  const Ended ended = tool.wait(kLong);
  EXPECT_EQ(ended.status, 130);
  const auto page = here() / "page.html";
  for (const std::string& text :
       {ended.out, run({"analyze", out()}).out, run({"analyze", out(), "--markdown"}).out,
        run({"report", out(), "-o", page}).out}) {
    EXPECT_NE(lead_of(text).find(" was interrupted after "), std::string::npos) << text;
    EXPECT_NE(lead_of(text).find(" of 120 s"), std::string::npos) << text;
  }
  EXPECT_NE(run({"analyze", out(), "--json"}).out.find(" was interrupted "), std::string::npos);
  EXPECT_NE(read_file(page).find(" was interrupted after "), std::string::npos);
}

TEST_F(Conclusion, AViolationOutranksTheInterruptionOfASweep) {
  const auto stub = start_stub({"--ack-without-apply-every", "10"});
  std::ofstream(here() / "plan.toml") << "systems = ['libraft']\nrepeats = 20\nrate = 300\n"
                                         "warmup = '0s'\nmeasure = '500ms'\n";
  Process tool =
      start({"sweep", "plan.toml", "--nodes", to_string(stub.endpoint()), "--out", out()});
  ASSERT_TRUE(eventually([&] { return tool.out().find("[2/") != std::string::npos; }, kLong));
  tool.send_signal(SIGINT);
  const Ended ended = tool.wait(kLong);
  EXPECT_EQ(ended.status, 1) << ended.out;
  EXPECT_NE(ended.out.find("SAFETY VIOLATED"), std::string::npos) << ended.out;
  EXPECT_NE(ended.out.find("interrupted"), std::string::npos) << ended.out;
}

TEST_F(Conclusion, ADeclineIsTheHeadlineInPlaceOfTheAverage) {
  // Ten clients and 100 ms give 100/s until the server freezes for good.
  const auto stub = start_stub({"--delay", "100ms", "--freeze", "4s:5s"});
  const Ended ended = run(run_against(
      to_string(stub.endpoint()), {"--threads", "10", "--warmup", "0", "--measure", "8s",
                                   "--timeout", "10s", "--preflight", "off", "--verify", "off"}));
  const auto change = read_record().change;
  const auto seconds = measured(read_timeline(out() / "timeline.csv"));
  ASSERT_EQ(seconds.size(), 8U) << ended.out;
  const auto served = [](const TimelineRow& row) { return row.number("ok_by_completion") > 50; };
  if (!std::all_of(seconds.begin(), seconds.begin() + 4, served) || served(seconds[4])) {
    ASSERT_TRUE(!change || change->after < change->before) << ended.out;
    GTEST_SKIP() << "a pause of the machine blurred the two levels, or moved the step";
  }
  ASSERT_TRUE(change) << ended.out;
  EXPECT_LE(change->before, 100);
  EXPECT_EQ(change->after, 0);
  EXPECT_NEAR(change->from_s, 4, 1);
  EXPECT_EQ(change->from_s, change->to_s);
}

}  // namespace
}  // namespace raftperf::e2e
