// SPDX-License-Identifier: Apache-2.0
#include "report/value_text.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "report/report.h"

namespace raftperf::report {
namespace {

/// Three repeats of three batch sizes, of which the smallest fails.
Inputs batch_sweep(double per_s_of_64) {
  Inputs inputs;
  for (std::uint64_t repeat = 1; repeat <= 3; ++repeat) {
    for (const auto& [batch, per_s] : {std::pair(1, 900.0), {8, 4000}, {64, per_s_of_64}}) {
      analysis::SweepRow row{{.system = "x", .variant = fmt::format("set=batch_max={}", batch)}};
      row.mode = "closed";
      row.outstanding = 200;
      row.repeat = repeat;
      row.achieved_per_s = per_s * (1 + 0.1 * static_cast<double>(repeat));
      row.p50_ns = 25'000'000;
      row.p99_ns = 50'000'000;
      row.scheduled = 1000;
      row.ok = batch == 1 ? 600 : 1000;
      row.rejected = 1000 - *row.ok;
      row.dropped = row.unknown = 0;
      inputs.rows.push_back(row);
    }
  }
  return inputs;
}

TEST(ValueText, AClosedLoopSweepEndsWithOneTableAndAWinner) {
  const Inputs inputs = batch_sweep(8000);
  EXPECT_EQ(printed(make_summary(inputs.rows, analysis::answer(inputs.rows))),
            R"(For x, batch_max=64 is best, with 2.00 times the throughput of batch_max=8 (2.00
to 2.00).

x             verdict   ok/s            vs. first  p50 ms  p99 ms  failed
batch_max=64  -        9,600                    -    25.0    50.0       0
batch_max=8   worse    4,800  0.50 (0.50 to 0.50)    25.0    50.0       0
batch_max=1   worse    1,080  0.11 (0.11 to 0.11)    25.0    50.0  40.0 %

- overall throughput and median latencies of 3 repeats at 200 clients; ratios
  are paired by repeat, with 95 % confidence
- batch_max=1: overloaded, or operations failed, in 3 of 3 runs
)");
}

TEST(ValueText, TheAnalysisAndThePageOpenWithTheSameVerdict) {
  const Inputs inputs = batch_sweep(4010);
  for (const Document& document :
       {make_analysis(Subject(inputs)), make_report(inputs, analysis::kDefaultTarget)}) {
    EXPECT_EQ(document.standfirst, "For x, batch_max=64 and batch_max=8 are equal within 5 %.");
    EXPECT_EQ(document.sections.at(0).id, "values");
  }
}

}  // namespace
}  // namespace raftperf::report
