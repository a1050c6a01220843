// SPDX-License-Identifier: Apache-2.0
//
// The default output for stored results. RAFTPERF_REWRITE_GOLDEN=1 rewrites tests/golden/*.txt.
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <sstream>

#include "base/files.h"
#include "report/report.h"

namespace raftperf::report {
namespace {

/// `lines_added` are those that the command prints below: where its files are, and what is next.
void expect_golden(std::filesystem::path input, int lines_added) {
  const auto inputs = read_inputs({input});
  ASSERT_TRUE(inputs.ok()) << inputs.error();
  const std::string text = is_single_run(*inputs)
                               ? run_summary(inputs->runs.front().record, analysis::kDefaultTarget)
                               : printed(make_summary(inputs->rows, analysis::answer(inputs->rows)),
                                         Format::kText, Detail::kSummary);
  input.replace_extension("txt");
  if (std::getenv("RAFTPERF_REWRITE_GOLDEN") != nullptr) {
    ASSERT_TRUE(write_file(input, text).ok());
  }
  EXPECT_EQ(text, read_file(input).value());
  EXPECT_LE(std::ranges::count(text, '\n') + lines_added, 24);
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    EXPECT_LE(std::ranges::count_if(line, [](unsigned char byte) { return byte >> 6 != 2; }), 80)
        << line;
  }
}

TEST(Golden, Run) { expect_golden("tests/golden/run.json", 1); }
TEST(Golden, Bench) { expect_golden("tests/golden/bench.csv", 2); }
TEST(Golden, Ab) { expect_golden("tests/golden/ab.csv", 1); }
TEST(Golden, Chaos) { expect_golden("tests/golden/chaos.csv", 1); }

}  // namespace
}  // namespace raftperf::report
