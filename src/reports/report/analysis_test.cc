// SPDX-License-Identifier: Apache-2.0
//
// What `raftperf analyze` prints.
#include <gtest/gtest.h>

#include <algorithm>
#include <regex>
#include <sstream>

#include "analysis/rows_for_test.h"
#include "report/printed.h"
#include "report/report.h"

namespace raftperf::report {
namespace {

using analysis::SweepRow;

std::string text_of(std::vector<SweepRow> rows, double bound = analysis::kP99OverP50Max) {
  const Inputs inputs{.rows = std::move(rows)};
  return text_page(make_analysis(Subject(inputs, analysis::kDefaultTarget, bound)), Detail::kFull);
}

/// Characters, not bytes.
std::size_t width(const std::string& line) {
  return static_cast<std::size_t>(
      std::count_if(line.begin(), line.end(), [](char c) { return (c & 0xC0) != 0x80; }));
}

void expect_lines(const std::string& text, std::initializer_list<const char*> lines) {
  for (const char* line : lines) {
    EXPECT_NE(text.find(line), std::string::npos) << line << "\n" << text;
  }
}

TEST(Analysis, NamesTheRatesToRepeatInPlaceOfAKneeThatDoesNotLast) {
  std::vector<SweepRow> rows;
  for (const double rate : {1000, 2000, 3000, 4000, 5000}) {
    SweepRow& row = rows.emplace_back(analysis::comfortable(rate));
    row.p99_ns = rate == 2000 || rate == 3000 ? 10 * *row.p50_ns : row.p99_ns;
  }
  const std::string text = std::regex_replace(text_of(rows), std::regex("\\s+"), " ");
  expect_lines(
      text,
      {"no knee, because the 2 highest rates are comfortable again; repeat 2,000/s to 3,000/s."});
  EXPECT_EQ(text.find("signs of saturation"), std::string::npos) << text;
}

TEST(Analysis, ShowsTheThroughputOfAClosedLoopWithoutPercentiles) {
  SweepRow row = analysis::comfortable(600);
  row.mode = "closed";
  row.outstanding = 1;
  row.p50_ns = row.p99_ns = std::nullopt;
  const std::string text = text_of({row});
  EXPECT_TRUE(text.starts_with("The closed loop completes 600.0/s: x, 1 client.")) << text;
}

TEST(Analysis, SaysThePublishedZonesFirstAndWithinEightyColumns) {
  const std::string text = text_of(analysis::published_rows());
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    EXPECT_LE(width(line), 80U) << line;
  }
  EXPECT_TRUE(text.starts_with("With p99 up to 10 ms aeron sustains ")) << text;
  expect_lines(text, {"\naeron             400,000/s            537            705     626,508/s\n",
                      "\nbraft             150,000/s          1,404          3,154     175,323/s\n",
                      "\nopenraft           85,000/s          1,387          4,014     127,701/s\n",
                      "\n- braft: at 160,000/s p99 is 3.04 times p50.\n"});
}

TEST(Analysis, SaysWhatHangsOnTheBound) {
  expect_lines(text_of(analysis::published_rows(), 2.2),
               {"The bound of 2.2 times p50 is a convention.",
                "\nbraft     2 to 2.2 × p50          140,000/s\n",
                "\n          2.5 to 3 × p50          150,000/s\n"});
}

TEST(Analysis, SaysWhenThereIsNoZoneOrNoEdge) {
  SweepRow failing = analysis::comfortable(1000);
  failing.dropped = 30'000;
  expect_lines(text_of({failing}), {"\nx                    none              -              -",
                                    "\n- x: at 1,000/s 100.0 % was never sent.\n"});
  expect_lines(text_of({analysis::comfortable(1000)}),
               {"\n- x: no rate failed; the zone ends above what was measured.\n"});
}

TEST(Analysis, SaysWhatDiffersOnTheWayDown) {
  std::vector<SweepRow> rows;
  for (const char* direction : {"up", "down"}) {
    for (const double rate : {1000.0, 2000.0}) {
      rows.push_back(analysis::comfortable(rate, *direction == 'u' ? 500 : 700));
      rows.back().direction = direction;
    }
  }
  expect_lines(text_of(rows), {" With rising", " 500 µs and", " 700 µs.\n"});
}

TEST(Analysis, ColumnsStayApartWhateverTheValues) {
  SweepRow slow = analysis::comfortable(1'000'000);
  slow.p50_ns = 140'509'000'000;
  slow.p99_ns = 1'022'362'000'000;
  expect_lines(text_of({slow}), {"  140,509,000  1,022,362,000  "});
}

TEST(Analysis, NothingToSayIsNothing) { EXPECT_EQ(text_of({}), ""); }

}  // namespace
}  // namespace raftperf::report
