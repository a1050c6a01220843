// SPDX-License-Identifier: Apache-2.0
//
// The document on the published data has the numbers that were published with it.
#include "report/study.h"

#include <gtest/gtest.h>

#include "analysis/comparison.h"
#include "analysis/median_rows.h"
#include "analysis/rows_for_test.h"
#include "report/closed_loop.h"
#include "report/figure_names.h"
#include "report/markdown_page.h"
#include "report/sections.h"

namespace raftperf::report {
namespace {

using analysis::comfortable;
using analysis::SweepRow;

Experiment published() {
  return {"published", read_inputs({"sweep/published"}).value(), analysis::kDefaultTarget};
}

std::string page_of(const std::vector<Experiment>& experiments, double bound = 3) {
  Document study = make_study(experiments, bound);
  name_figures(study);
  return markdown_page(study, "my charts");
}

void expect_lines(const std::string& page, const std::vector<std::string>& lines) {
  for (const std::string& line : lines) {
    EXPECT_PRED_FORMAT2(::testing::IsSubstring, line, page);
  }
}

/// Two rates of braft, as raftperf would have measured them.
std::vector<SweepRow> own_rows() {
  std::vector<SweepRow> rows{comfortable(10'000), comfortable(25'000)};
  for (SweepRow& row : rows) {
    static_cast<analysis::Conditions&>(row) = {.system = "braft",
                                               .burst = 10,
                                               .durability = "no-log",
                                               .machine = "mine",
                                               .variant = "set=pipeline=4",
                                               .measurement_version = record::kMeasurementVersion};
  }
  return rows;
}

TEST(Study, HasThePublishedCurves) {
  expect_lines(
      page_of({published()}),
      {"| aeron | 400,000/s | 537 | 705 | 1.3 | 473 | 50,000/s | 460,000/s | 626,508/s |",
       "| braft | 150,000/s | 1,404 | 3,154 | 2.2 | 620 | 10,000/s | 160,000/s | 175,323/s |",
       "| openraft | 85,000/s | 1,387 | 4,014 | 2.9 | 864 | 10,000/s |",
       "| 160,000/s | 159,898/s | 2,340 | 7,111 | 3.04 |", "| openraft | 2 × p50 | 30,000/s |",
       "| 3.5 to 6 × p50 | 160,000/s |", "(my%20charts/published-system-braft.svg)",
       "(my%20charts/published-latency.svg)"});
}

TEST(Study, HasThePublishedExperimentsBesideTheCurves) {
  expect_lines(
      page_of({published()}),
      {"| aeron, 100 clients | 186,755/s | 534 | 659 | 1,005 | 3,241 |",
       "| braft, 28 clients | 745 | 35,473.0/s | 804 | 35,451.0/s | +7.9 % | 1.00 | 38.0 |",
       "| openraft, 28 clients | 986 | 27,949.0/s | 1,005 | 27,926.0/s | +1.9 % |",
       "| aeron, 28 clients | 491 | 56,840.0/s | 559 | 56,839.0/s | +13.8 % |",
       "| braft | open loop | 1,000.0/s | - | 614,000 | 2.00 |", "| aeron | closed loop | 45.0/s |",
       "| aeron at 100,000/s, burst 1 | - | 2,613 | 13,901 |", "cap 500 | - | 1,487 |",
       "| braft at 100,000/s, burst 10 | - | 1,210 |"});
}

TEST(Study, HeedsTheBound) {
  expect_lines(page_of({published()}, 2), {"| braft | 140,000/s | 1,052 | 1,799 |"});
}

TEST(Study, ShadesTheComfortZoneAndMarksTheKnee) {
  const Inputs inputs = read_inputs({"sweep/published/sweep.csv"}).value();
  const auto figures = std::get<Figures>(latency_section(Subject(inputs)).blocks.back().content);
  const Figure& braft = *std::ranges::find(figures, "braft", &Figure::about);
  EXPECT_EQ(braft.data["shaded"]["to"], 150'000);
  EXPECT_EQ(braft.data["knee"], 160'000);
}

TEST(Study, GivesASystemTheSameColourInEveryReport) {
  const Inputs all = published().inputs;
  const Inputs alone{.rows = own_rows()};
  EXPECT_EQ(Subject(all).colour_of("braft"), Subject(alone).colour_of("braft"));
}

TEST(Study, SetsNewRunsBesideThePublishedOnes) {
  const Experiment own{"<mine>", {.rows = own_rows()}, analysis::kDefaultTarget};
  const Document study = make_study({own, published()}, 3);
  const Figure& both = std::get<Figures>(study.sections.at(0).blocks.at(0).content).at(0);
  EXPECT_EQ(both.data["series"].size(), 2U);
  EXPECT_TRUE(both.caption.starts_with("UNFAIR: ")) << both.caption;
  EXPECT_EQ(page_of({own}).find("<mine>"), std::string::npos);

  const auto compared =
      analysis::compare({.rows = analysis::published_rows()}, {.rows = own_rows()});
  ASSERT_TRUE(compared.ok()) << compared.error();
  EXPECT_EQ(compared->points.size(), 2U);
  EXPECT_EQ(std::ranges::count(compared->unlike,
                               analysis::Difference{"durability", "not known", "no-log"}),
            1);
}

TEST(Study, GivesTheCheckOfDriftNoPartInAFigure) {
  std::vector<SweepRow> rows{comfortable(1000, 500), comfortable(2000, 600),
                             comfortable(1000, 900)};
  rows.back().drift_check = 1;
  EXPECT_EQ(analysis::analyze(rows).series.at(0).at(1000).p50_ns, 500'000);
  EXPECT_EQ(analysis::answer(rows).systems.at(0).at.runs, 1U);
  EXPECT_EQ(analysis::median_rows(rows).at(0).p50_ns, 500'000);
}

TEST(Study, SumsUpClosedLoops) {
  const auto rows = read_inputs({"sweep/published/closed.csv"})->rows;
  EXPECT_EQ(closed_table(rows).rows.size(), 3U);
  expect_lines(closed_sentence(rows), {"aeron", "186,755/s"});
}

}  // namespace
}  // namespace raftperf::report
