// SPDX-License-Identifier: Apache-2.0
#include "base/table.h"

#include <gtest/gtest.h>

namespace raftperf {
namespace {

TEST(Table, HasABlankBetweenColumnsWhateverTheValues) {
  const Table table{
      .columns = {{"system", Align::kText}, {"p50, µs"}, {"p99, µs"}, {"", Align::kText}},
      .rows = {{"a", "140,509", "1,022,362", "fails"},
               {"b", "18,446,744,073,709,551,615", "-", ""}}};
  EXPECT_EQ(to_text(table),
            "system                     p50, µs    p99, µs\n"
            "a                          140,509  1,022,362  fails\n"
            "b       18,446,744,073,709,551,615          -\n");
}

TEST(Table, AHeadingTakesNoColumn) {
  const Table table{.columns = {{"", Align::kText}, {"A"}},
                    .rows = {{"1,000/s: 5 and 5 runs"}, {"p50", "1"}, {"2,000/s"}, {"p50", "2"}}};
  EXPECT_EQ(to_text(table), "     A\n1,000/s: 5 and 5 runs\np50  1\n2,000/s\np50  2\n");
}

TEST(Table, RowsStandUnderTitlesThatWerePrintedBefore) {
  Table table{.columns = {{"system", Align::kText, 8}, {"rate", Align::kNumber, 9}}, .rows = {}};
  EXPECT_EQ(to_text(table), "system         rate\n");
  table.rows = {{"a", "1,000/s"}};
  EXPECT_EQ(rows_text(table), "a           1,000/s\n");
}

TEST(Table, ALongLabelGetsALineOfItsOwnWhereTheTerminalEnds) {
  const std::string label(60, 'x');
  const Table wide{.columns = {{"", Align::kText}, {"rate", Align::kNumber, 30}},
                   .rows = {{label, "1"}, {"short", "2"}}};
  EXPECT_EQ(to_text(wide), std::string(33, ' ') + "rate\n" + label + "\n" + std::string(36, ' ') +
                               "1\nshort" + std::string(31, ' ') + "2\n");
  const Table narrow{.columns = {{"", Align::kText}, {"rate"}}, .rows = {{label, "1"}}};
  EXPECT_EQ(to_text(narrow), std::string(62, ' ') + "rate\n" + label + "     1\n");
}

}  // namespace
}  // namespace raftperf
