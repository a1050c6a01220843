// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include "analysis/findings.h"
#include "analysis/rows_for_test.h"
#include "check/validity.h"
#include "report/terminal.h"

namespace raftperf::report {
namespace {

using namespace std::chrono_literals;

/// Steps of 100/s and 900/s. In the second the client was too late for half of the operations.
load::Summary late_in_second_step() {
  load::Summary summary(60s);
  summary.window = {.start = 0s, .end = 2s};
  for (const std::uint64_t rate : {100U, 900U}) {
    load::StepSummary& step = summary.steps.emplace_back(load::LoadStep{}, 60s);
    step.step.rate.from.count = step.step.rate.to.count = rate * load::MicroHertz::kPerHertz;
    step.length_s = 1;
    step.achieved_per_s = static_cast<double>(rate);
    step.books = {.scheduled = rate, .sent = rate, .ok = rate};
    step.histograms.response.record(1ms);
    summary.books.add(step.books);
  }
  summary.steps[1].books.dropped[static_cast<std::size_t>(load::Drop::kRigLate)] = 450;
  return summary;
}

TEST(StepVerdicts, SoundStepsStandAndTheClusterIsNotBlamedForTheRest) {
  const load::Summary summary = late_in_second_step();
  record::RunRecord record;
  record.system = "etcd";
  record.take(summary, judge_rig(summary, {.steal_share = 0.02}), judge_load(summary, {}));
  EXPECT_EQ(record.rig.status, RigStatus::kSuspect);
  EXPECT_EQ(record.rig.notes.at(0).code, "steal");
  EXPECT_EQ(record.steps.at(0).rig.value().status, RigStatus::kValid);
  EXPECT_EQ(record.steps.at(1).rig.value().status, RigStatus::kInvalid);
  EXPECT_EQ(steps_sentence(record, {}), "etcd sustained 100/s and could not be measured at 900/s");
}

TEST(StepVerdicts, NoStepOfAnInvalidRunStands) {
  const load::Summary summary = late_in_second_step();
  load::RigJudgement rig = judge_rig(summary, {.observed = {{"client_lost", 1}}});
  record::RunRecord record;
  record.take(summary, rig, judge_load(summary, {}));
  EXPECT_EQ(record.steps.at(0).rig.value().status, RigStatus::kInvalid);
}

/// Follows a run from its summary to the finding: nothing on the way may take it for a fault of the
/// measurement.
TEST(Findings, ARateAtWhichNothingWasAnsweredIsTheFirstThatFails) {
  load::Summary summary(std::chrono::seconds{60});
  summary.offered = load::MicroHertz{3000 * load::MicroHertz::kPerHertz};
  summary.window.end = std::chrono::seconds{3};
  summary.books = {.scheduled = 9000, .sent = 9000, .unknown = {9000}};
  record::RunRecord record{.system = "x"};
  record.take(summary, judge_rig(summary, {}), judge_load(summary, {}));
  analysis::SweepRow row = analysis::sweep_row(record);
  row.measurement_version.reset();  // like the other rows of the series
  const analysis::Findings findings =
      analysis::analyze({analysis::comfortable(200), analysis::comfortable(400), row});
  ASSERT_EQ(findings.series.size(), 1U);
  const analysis::Series& series = findings.series[0];
  EXPECT_EQ(series.zone.rate_per_s, 400);
  EXPECT_EQ(series.zone.first_failing_per_s, 3000);
}

}  // namespace
}  // namespace raftperf::report
