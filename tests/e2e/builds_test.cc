// SPDX-License-Identifier: Apache-2.0
//
// Other builds of a server, extra flags, and the comparisons of both.
#include <fmt/format.h>

#include <cmath>
#include <fstream>

#include "record/sweep_row.h"
#include "tests/e2e/fixture.h"

namespace raftperf::e2e {
namespace {

class Builds : public ToolTest {
 protected:
  /// A build of the stub that prints its arguments and adds these.
  std::string build(const std::string& name, const std::string& flags) {
    std::ofstream(here() / name) << fmt::format(
        "#!/bin/sh\necho \"{} got $*\" >&2\nexec '{}-stub' \"$@\" {}\n", name, RAFTPERF_PROGRAM,
        flags);
    std::filesystem::permissions(here() / name, std::filesystem::perms::owner_all);
    return "./" + name;
  }

  Words one_node() { return {"--cluster-size", "1", "--port-base", port()}; }
  Words brief() {
    return {"--threads", "100", "--warmup", "0", "--measure", "1300ms", "--out", out()};
  }

  /// The stored rows, without the continuous runs that check the time slices of `ab`.
  std::vector<analysis::SweepRow> rows() {
    auto all = analysis::read_sweep_csv(read_file(out() / "sweep.csv")).value().rows;
    std::erase_if(all, [](const analysis::SweepRow& row) { return row.trial == "plain"; });
    return all;
  }

  /// Whether every run counts, and the machine has left the ratios of the repeats alike and large.
  /// Four logarithms between 2 and twice their least have a 95 % interval far above 0.
  bool was_undisturbed() {
    std::map<std::uint64_t, double> log_ratios;
    for (const analysis::SweepRow& row : rows()) {
      if (row.rig == RigStatus::kInvalid || row.load != LoadStatus::kCarried ||
          row.achieved_per_s.value_or(0) <= 0) {
        return false;
      }
      log_ratios[row.repeat.value()] +=
          (row.variant.starts_with("executable=./new ") ? -1 : 1) * std::log(*row.achieved_per_s);
    }
    const auto [least, most] =
        std::ranges::minmax_element(log_ratios, {}, [](const auto& each) { return each.second; });
    return least->second > 2 && most->second < 2 * least->second;
  }
};

TEST_F(Builds, ASlowBuildFailsTheJob) {
  // The runs of a script are never reused, so the builds are compiled and a launcher slows one.
  for (const char* name : {"old", "new"}) {
    std::filesystem::copy_file(RAFTPERF_PROGRAM "-stub", here() / name);
  }
  std::ofstream(here() / "launch")
      << "#!/bin/sh\ncase $1 in */new) exec \"$@\" --delay 400ms ;; esac\nexec \"$@\"\n";
  std::filesystem::permissions(here() / "launch", std::filesystem::perms::owner_all);
  std::ofstream(here() / "mine.toml") << R"(extends = "static-http"
files = ["{system}/launch"]
start.command = ["{system}/launch", "{executable}", "--protocol", "http",
                 "--listen", "{address.client}", "--run-token", "{run_token}"]
)";
  const Words command =
      Words{"ab", "./mine.toml", "./old", "./new", "--margin", "10%", "--repeats", "4"} +
      one_node() + brief();
  const Ended ended = start(command).wait(2 * kLong);
  SCOPED_TRACE(ended.out + ended.err);
  ASSERT_EQ(rows().size(), 8U);
  for (const analysis::SweepRow& row : rows()) {
    if (row.variant.starts_with("executable=./new ") && row.p50_ns) {
      EXPECT_GE(row.p50_ns, 399 * kMillisecond);
    }
  }
  EXPECT_TRUE(std::ranges::all_of(rows(), [](const auto& row) { return row.turns > 0U; }));
  if (!was_undisturbed()) {
    ASSERT_NE(ended.status, 0);
    GTEST_SKIP() << "the machine disturbed a run, so the verdict is not certain";
  }
  EXPECT_EQ(ended.status, 5);
  EXPECT_NE(ended.out.find("REGRESSION: ./new is more than 10 % worse than ./old"),
            std::string::npos);
  EXPECT_TRUE(has(run(command + Words{"--markdown"}).err, "REGRESSION: ./new is more than 10 %"));
  const Ended again = run(command + Words{"--json"});
  EXPECT_EQ(again.status, 5);
  const auto result = nlohmann::json::parse(again.out);
  EXPECT_EQ(result["margin"]["outcome"], "worse");
  EXPECT_EQ(result["answer"]["settings"][0]["winner"], "./old");
  EXPECT_GT(result["answer"]["pairs"][0]["low"], 1);
  const Ended analysed = run({"analyze", out(), "--json"});
  EXPECT_EQ(analysed.status, 0);
  EXPECT_EQ(nlohmann::json::parse(analysed.out)["answer"], result["answer"]);
  std::ofstream(here() / "new", std::ios::app) << "rebuilt";
  const Ended rebuilt = run(command);
  EXPECT_EQ(rebuilt.status, 2);
  EXPECT_NE(rebuilt.err.find("executable_checksum was"), std::string::npos) << rebuilt.err;
}

TEST_F(Builds, TheSameBuildIsNotReportedWorse) {
  const Ended ended =
      start(Words{"ab", "static-http", build("old", "--delay 20ms"), build("new", "--delay 20ms"),
                  "--margin", "50%", "--repeats", "4", "--json"} +
            one_node() + brief())
          .wait(2 * kLong);
  SCOPED_TRACE(ended.out + ended.err);
  const auto result = nlohmann::json::parse(ended.out);
  ASSERT_NE(result["margin"]["outcome"], "worse");
  if (result["invalid"] != 0) {
    ASSERT_EQ(ended.status, 1);
    GTEST_SKIP() << "the machine made a run INVALID, so the verdict is not certain";
  }
  EXPECT_EQ(result["margin"]["outcome"], "within");
  EXPECT_GE(result["answer"]["turn_check"]["rounds"], 4);
  EXPECT_EQ(ended.status, 0);
}

TEST_F(Builds, ARunWarmsUpABuildThatNeedsJava) {
  std::ofstream(here() / "jvm.toml")
      << "extends = 'static-http'\n[requires.java]\ncommand = 'echo 17'\nminimum = '17'\n";
  Process tool = start(Words{"run", "jvm.toml", "--executable", build("own", "--delay 20ms"),
                             "--measure", "200ms", "--out", out()} +
                       one_node());
  const Ended ended = tool.wait(kLong);
  EXPECT_TRUE(read_record().auto_warmup) << ended.out << ended.err;
}

TEST_F(Builds, AClusterThatStaysPassesItsBuildAndFlagsToTheRecord) {
  std::ofstream(here() / "mine.toml")
      << "extends = 'static-http'\nserver_flags = ['--seed', '7']\n";
  const Ended started = run(Words{"cluster", "start", "mine.toml", "--executable", build("own", ""),
                                  "--server-flags", "--reply 'token=made-up-{node}'"} +
                            one_node());
  ASSERT_EQ(started.status, 0) << started.err;
  const std::string log = run({"cluster", "logs", "mine.toml"}).out;
  EXPECT_NE(log.find("own got --protocol http"), std::string::npos) << log;
  EXPECT_NE(log.find("--seed 7 --reply token="), std::string::npos) << log;
  const Ended other = run({"cluster", "client", "mine.toml", "--executable", build("other", "")});
  EXPECT_EQ(other.status, 2);
  EXPECT_NE(other.err.find("cannot change a cluster that is running"), std::string::npos);
  run(Words{"cluster", "client", "mine.toml"} + brief());
  const std::string variant = analysis::sweep_row(read_record()).variant;
  EXPECT_NE(variant.find("/own server_flags=--reply 'token=[redacted]"), std::string::npos)
      << variant;
  EXPECT_NE(variant.find(" executable_checksum="), std::string::npos) << variant;
  EXPECT_EQ(read_file(out() / "run.json").find("made-up"), std::string::npos);
  EXPECT_EQ(run({"cluster", "stop", "mine.toml"}).status, 0);
}

}  // namespace
}  // namespace raftperf::e2e
