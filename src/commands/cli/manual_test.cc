// SPDX-License-Identifier: Apache-2.0
#include "cli/manual.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>

#include "record/options.h"

namespace raftperf::cli {
namespace {

using Words = std::vector<std::string>;

class ManualTest : public testing::Test {
 protected:
  [[nodiscard]] Words complete(const std::string& line) const {
    return completions(app_, {.executable = {}, .build = {}, .root = "."}, line);
  }

  Arguments app_{"raftperf", "a test"};
  std::unique_ptr<Command> run_ = make_run_command(app_);
  std::unique_ptr<Command> bench_ = make_bench_command(app_);
  std::unique_ptr<Command> cluster_ = make_cluster_command(app_);
  std::unique_ptr<Command> report_ = make_report_command(app_);
};

TEST_F(ManualTest, TheShellIsToldWhatCanFollow) {
  EXPECT_EQ(complete("raftperf be"), Words{"bench"});
  EXPECT_EQ(complete("raftperf cluster sto"), Words{"stop"});
  EXPECT_EQ(complete("raftperf run libr"), Words{"libraft"});
  EXPECT_EQ(complete("raftperf run --mea"), Words{"--measure"});
  EXPECT_EQ(complete("raftperf run libraft --mode "), (Words{"open", "closed"}));
  EXPECT_EQ(complete("raftperf run libraft --mode=cl"), Words{"closed"});
  EXPECT_EQ(complete("raftperf run libraft --mode closed --du"), Words{"--durability"});
  // Files are for the shell to find.
  EXPECT_EQ(complete("raftperf run --config "), Words{});
  EXPECT_EQ(complete("raftperf report -o "), Words{});
  EXPECT_EQ(complete("raftperf report resul"), Words{});
}

TEST_F(ManualTest, TheManualPageHasEveryOption) {
  const std::string page = manual_page(app_, "1.2");
  for (const record::OptionSpec& spec : record::all_options()) {
    std::string name;
    for (const char c : spec.name) {
      name += c == '-' ? "\\-" : std::string(1, c);
    }
    const std::string entry = fmt::format("\n.TP\n\\fB\\-\\-{}\\fR", name);
    const std::size_t first = page.find(entry);
    ASSERT_NE(first, std::string::npos) << spec.name;
  }
  EXPECT_NE(page.find(".SS raftperf cluster start\n"), std::string::npos);
  EXPECT_NE(page.find("\\fB\\-o,\\-\\-out,\\-\\-output\\fR \\fIFILE\\fR\n"), std::string::npos);
  EXPECT_NE(page.find("As for \\fBrun\\fR: "), std::string::npos);
  EXPECT_NE(page.find(".TP\n130\n"), std::string::npos);
}

}  // namespace
}  // namespace raftperf::cli
