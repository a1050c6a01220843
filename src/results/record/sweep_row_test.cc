// SPDX-License-Identifier: Apache-2.0
#include "record/sweep_row.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <limits>

#include "record/cost.h"

namespace raftperf::analysis {
namespace {

record::RunRecord open_run() {
  record::RunRecord record;
  record.system = "libraft";
  record.mode = "open";
  record.options = {{"mode", "open", "flag"},          {"rate", "20k", "flag"},
                    {"burst", "10", "flag"},           {"threads", "100", "default"},
                    {"max_inflight", "2k", "default"}, {"durability", "memory", "flag"}};
  record.window = {.measure_s = 30, .offered_per_s = 20000, .achieved_per_s = 19990.5};
  record.books.scheduled = 600'000;
  record.books.dropped = {1, 2, 3, 4};
  record.books.unknown = {5, 6, 7, 8};
  record.response = {.quantiles = {1, 2, 6, 3, 4, 5}, .count = 9, .thin = {"p99_9", "p99_99"}};
  record.service = {.quantiles = {10, 20, 25, 30, 40, 50}, .count = 9};
  record.rig = {.status = RigStatus::kSuspect, .reasons = {{.code = "steal"}, {.code = "little"}}};
  return record;
}

TEST(SweepRow, HasTheResponseAndWhatWasOffered) {
  const SweepRow row = sweep_row(open_run());
  EXPECT_EQ(row.offered_per_s, 20000);
  EXPECT_EQ(row.p50_ns, 1);
  EXPECT_EQ(row.p99_ns, 3);
  EXPECT_EQ(row.service_p99_ns, 30);
  EXPECT_EQ(row.dropped, 10U);
  EXPECT_EQ(row.dropped_no_leader, 3U);
  EXPECT_EQ(row.unknown, 26U);
  EXPECT_EQ(row.burst, 10U);
  EXPECT_EQ(row.max_inflight, 2000U);
  EXPECT_EQ(row.outstanding, std::nullopt);
  EXPECT_EQ(row.thin, "p99_9 p99_99");
  EXPECT_EQ(row.rig_reasons.cell(), "steal little");
}

TEST(SweepRow, HasTheStealTimeOfAReasonOrANote) {
  record::RunRecord record;
  EXPECT_FALSE(sweep_row(record).steal_percent);
  record.rig.notes = {{.code = "steal", .measured = 4}};
  EXPECT_EQ(sweep_row(record).steal_percent, 4);
  record.rig = {.status = RigStatus::kSuspect, .reasons = {{.code = "steal", .measured = 12}}};
  EXPECT_EQ(sweep_row(record).steal_percent, 12);
}

TEST(SweepRow, HasReadsAndWritesApart) {
  record::RunRecord record = open_run();
  EXPECT_EQ(sweep_row(record).reads_ok, std::nullopt) << "all are writes";
  record.reads = {.books = {.scheduled = 8, .ok = 7}, .response = record.service, .service = {}};
  record.writes = {.books = {.scheduled = 2, .ok = 1}, .response = record.response, .service = {}};
  const SweepRow row = sweep_row(record);
  EXPECT_EQ(row.reads_scheduled, 8U);
  EXPECT_EQ(row.reads_ok, 7U);
  EXPECT_EQ(row.reads_p99_ns, 30);
  EXPECT_EQ(row.writes_ok, 1U);
  EXPECT_EQ(row.writes_p50_ns, 1);
}

TEST(SweepRow, HasWhatAnOperationCost) {
  record::RunRecord record = open_run();
  record.client.cpu_us_per_operation = 7.5;
  record.cluster.leader_at_start = 1;
  record.cluster.server_cpu_share = {0.2, 0.5, std::nullopt, 0.1};
  record.window.achieved_per_s = 20'000;
  record.cost = record::derive_cost(record);
  const SweepRow row = sweep_row(record);
  EXPECT_DOUBLE_EQ(*row.leader_cpu_us, 25);
  EXPECT_DOUBLE_EQ(*row.follower_cpu_us, 7.5) << "the mean of two";
  EXPECT_EQ(row.client_cpu_us, 7.5);
  record.client.pace = "spin";
  record.cluster.leader_changes = 1;
  record.cost = record::derive_cost(record);
  EXPECT_EQ(sweep_row(record).client_cpu_us, std::nullopt);
  EXPECT_EQ(sweep_row(record).leader_cpu_us, std::nullopt) << "who led for how long?";
}

TEST(SweepRow, HasTheCostOfLeaderAndFollowersAndLeavesTheUnknownEmpty) {
  record::RunRecord record = open_run();
  record.cost = {{.role = "follower",
                  .disk_bytes_per_operation = 100,
                  .resident_start_bytes = 10,
                  .resident_end_bytes = 50,
                  .compactions = 1,
                  .response = record::MemberLatencyRecord{.count = 5, .p99 = 900}},
                 {.role = "leader",
                  .disk_bytes_per_operation = 500,
                  .entries_per_sync = 4,
                  .resident_start_bytes = 90,
                  .resident_end_bytes = 20,
                  .compactions = 2,
                  .response = record::MemberLatencyRecord{.count = 5, .p99 = 300}},
                 {.role = "follower", .disk_bytes_per_operation = 300}};
  const SweepRow row = sweep_row(record);
  EXPECT_EQ(row.leader_disk_bytes, 500);
  EXPECT_EQ(row.follower_disk_bytes, 200);
  EXPECT_EQ(row.leader_entries_per_sync, 4);
  EXPECT_EQ(row.follower_entries_per_sync, std::nullopt);
  EXPECT_EQ(row.follower_resident_bytes, 50U) << "of the one that is known";
  EXPECT_EQ(row.resident_growth_bytes, 40);
  EXPECT_EQ(row.compactions, 3U);
  EXPECT_EQ(row.defragmentations, std::nullopt);
  EXPECT_EQ(row.fastest_member_p99_ns, 300);
  EXPECT_EQ(row.slowest_member_p99_ns, 900);
}

TEST(SweepRow, AClosedLoopHasNoRate) {
  record::RunRecord record = open_run();
  record.mode = "closed";
  record.window.offered_per_s.reset();
  const SweepRow row = sweep_row(record);
  EXPECT_EQ(row.offered_per_s, std::nullopt);
  EXPECT_EQ(row.p50_ns, 1);
  EXPECT_EQ(row.outstanding, 100U);
  EXPECT_EQ(row.burst, std::nullopt);
  EXPECT_EQ(row.max_inflight, std::nullopt);
}

TEST(SweepRow, VariantIsWhatWasChosenAndHasNoColumn) {
  record::RunRecord record = open_run();
  EXPECT_EQ(sweep_row(record).variant, "");
  record.options.push_back({"value_size", "1k", "environment"});
  record.options.push_back({"set", "pipeline=4", "file"});
  record.options.push_back({"leader", "node0", "system"});
  EXPECT_EQ(sweep_row(record).variant, "value_size=1k set=pipeline=4");
}

constexpr std::string_view kHeader =
    "system,offered_per_s,achieved_per_s,p50_us,p99_us,dropped,measure_s,burst\n";

SweepRow small_row() {
  SweepRow row{{.system = "braft", .burst = 10}};
  row.offered_per_s = 10000;
  row.achieved_per_s = 9997;
  row.p50_ns = 620'000;
  row.p99_ns = 918'000;
  row.dropped = 10;
  row.measure_s = 30;
  return row;
}

std::vector<SweepRow> rows_of(const std::string& text) {
  const auto table = read_sweep_csv(text);
  EXPECT_TRUE(table.ok()) << (table.ok() ? "" : table.error());
  return table.ok() ? table->rows : std::vector<SweepRow>();
}

std::string error_of(const std::string& text) {
  const auto table = read_sweep_csv(text);
  return table.ok() ? "no error" : table.error();
}

TEST(SweepCsv, ReadsThePublishedColumns) {
  const auto rows = rows_of(std::string(kHeader) + "braft,10000,9997,620,918,10,30,10\n");
  EXPECT_EQ(rows, std::vector{small_row()});
}

TEST(SweepCsv, WhatIsWrittenIsReadBack) {
  SweepRow full = small_row();
  full.system = "a \"b\", c\r\nd";
  full.offered_per_s = 0.1;
  full.achieved_per_s = 123456.789012;
  full.p50_ns = 1'198'079;
  full.p99_ns = std::numeric_limits<std::int32_t>::max();
  full.dropped = std::numeric_limits<std::uint64_t>::max();
  full.variant = "set=a=1,b=2";
  full.slower_than = {{20'000, 0.5}, {3'000'000, 0.0000123}};
  full.p99_of.at(record::kListPart) = 1'234'567;
  full.target_p99_of.at(record::kWatchPart) = 1'000'000'000;
  full.rig = RigStatus::kSuspect;
  full.rig_reasons = conclude::Codes("steal turn_gap");
  full.lag_p50_ns = 0;
  full.folder = "results/ä";
  const SweepRow empty{{.system = "x"}};
  EXPECT_EQ(rows_of(sweep_csv_header() + sweep_csv_line(full) + sweep_csv_line(empty)),
            (std::vector{full, empty}));
}

TEST(SweepCsv, WhatSpreadsheetsDoToAFileChangesNothing) {  // C79
  const std::string text =
      "\xEF\xBB\xBF\"mine\",burst,measure_s,dropped,p99_us,p50_us,achieved_per_s,offered_per_s,"
      "system\r\n\r\n\"x,\"\"y\",\"10\",30,10,918.0, 620 ,9997,1e4,\"braft\"\r\n\r\n";
  EXPECT_EQ(rows_of(text), std::vector{small_row()});
}

/// As Windows saves "Unicode text": every character two bytes, the lower one first.
std::string utf16(const std::string& ascii) {
  std::string text = "\xFF\xFE";
  for (const char c : ascii) {
    text += c;
    text += '\0';
  }
  return text;
}

TEST(SweepCsv, OtherEncodingsAndSeparatorsChangeNothing) {
  const std::string text = std::string(kHeader) + "braft,10000,9997,620,918,10,30,10\n";
  EXPECT_EQ(rows_of(utf16(text)), std::vector{small_row()});
  EXPECT_EQ(read_sweep_csv(utf16(text).substr(2)).code(), ErrorCode::kInvalid) << "without a mark";
  std::string big_endian = utf16(text);
  for (std::size_t i = 0; i < big_endian.size(); i += 2) {
    std::swap(big_endian[i], big_endian[i + 1]);
  }
  EXPECT_EQ(rows_of(big_endian), std::vector{small_row()});
  for (const char separator : {';', '\t'}) {
    std::string other = text;
    std::replace(other.begin(), other.end(), ',', separator);
    EXPECT_EQ(rows_of(other), std::vector{small_row()});
  }
  EXPECT_EQ(
      rows_of(utf16("system,offered_per_s,achieved_per_s,p50_us,p99_us,dropped,measure_s,burst"
                    "\n") +
              std::string("x\0,\0", 4))
          .size(),
      0U)
      << "a torn last line";
}

TEST(SweepCsv, WhatPeopleAddToATableChangesNothing) {
  const std::string header(kHeader);
  const std::string row = "braft,10000,9997,620,918,10,30,10\n";
  for (const std::string& text : {"sep=,\n" + header + row, header + "  \n" + row + ",,,,,,,\n",
                                  header + " braft ,10000,9997,620,918,10.0,30,10\n",
                                  "System,OFFERED_PER_S" + header.substr(20) + row}) {
    EXPECT_EQ(rows_of(text), std::vector{small_row()}) << text;
  }
  EXPECT_EQ(error_of(header + "caf\xE9,1,1,1,1,1,1,1\n"),
            "line 2: unknown text encoding; save the file as UTF-8");
}

TEST(SweepCsv, CommasInNumbersAreReadWhereTheyHaveOneMeaning) {
  const std::string german =
      "system;offered_per_s;achieved_per_s;p50_us;p99_us;dropped;measure_s;burst\n";
  const auto decimal = rows_of(german + "braft;10000;9.997,5;309,251;1198,079;10;30;10\n");
  ASSERT_EQ(decimal.size(), 1U);
  EXPECT_EQ(decimal[0].achieved_per_s, 9997.5);
  EXPECT_EQ(decimal[0].p50_ns, 309'251);
  EXPECT_EQ(decimal[0].p99_ns, 1'198'079);
  const auto thousands =
      rows_of(std::string(kHeader) + "braft,\"1,000,000\",\"9,997\",620.5,918,10,30,10\n");
  ASSERT_EQ(thousands.size(), 1U);
  EXPECT_EQ(thousands[0].offered_per_s, 1e6);
  EXPECT_EQ(thousands[0].achieved_per_s, 9997);
  EXPECT_EQ(thousands[0].p50_ns, 620'500);
  EXPECT_EQ(error_of(german + "braft;10000;9997;309,251;918;10;30;10\n"),
            "line 2: p50_us: '309,251' can be read in two ways; write it like 1234.5");
  EXPECT_EQ(error_of(german + "braft;10.000;9997;309,5;918;10;30;10\n"),
            "line 2: offered_per_s: '10.000' can be read in two ways; write it like 1234.5");
}

TEST(SweepCsv, WhatIsNoTableIsNamed) {
  EXPECT_EQ(error_of("       Value     Percentile TotalCount 1/(1-Percentile)\n\n"),
            "a percentile table of HdrHistogram (.hgrm), which lacks the run's conditions; pass "
            "the run's directory instead");
  EXPECT_NE(error_of("PK\x03\x04").find("save the sheet as CSV"), std::string::npos);
}

TEST(SweepCsv, AnAbsentCellIsNotZero) {
  const auto rows = rows_of(std::string(kHeader) + "braft,,,,,,,\n");
  EXPECT_EQ(rows, std::vector{SweepRow{{.system = "braft"}}});
}

TEST(SweepCsv, NoPrefixOfAFileGivesAnotherNumber) {  // C81
  SweepRow second = small_row();
  second.offered_per_s = 25000;
  second.folder = "results/1234";
  const std::string text =
      sweep_csv_header() + sweep_csv_line(small_row()) + sweep_csv_line(second);
  const std::size_t header = sweep_csv_header().size();
  for (std::size_t cut = header; cut < text.size(); ++cut) {
    const auto table = read_sweep_csv(text.substr(0, cut));
    ASSERT_TRUE(table.ok());
    const std::size_t first_end = header + sweep_csv_line(small_row()).size();
    // A row that lacks only its newline is complete.
    std::vector<SweepRow> expected{small_row(), second};
    expected.resize(cut + 1 < first_end ? 0 : cut + 1 < text.size() ? 1 : 2);
    EXPECT_EQ(table->rows, expected) << cut;
    EXPECT_EQ(table->torn, text[cut - 1] != '\n' && text[cut] != '\n') << cut;
  }
}

TEST(SweepCsv, EachMistakeIsNamedWithItsLine) {
  const std::string header(kHeader);
  EXPECT_EQ(error_of(""), "no complete header line");
  EXPECT_EQ(error_of("system,offered"),
            "column offered_per_s is missing in line 1, which starts with 'system'");
  EXPECT_EQ(error_of("system,offered_per_s,achieved_per_s,p50_us,dropped,measure_s,burst\n"),
            "column p99_us is missing in line 1, which starts with 'system'");
  EXPECT_EQ(error_of("p50_us," + header), "column p50_us appears twice");
  EXPECT_EQ(error_of(header + "\nbraft,1,1,1,1,1,1\n"), "line 3: 7 cells, but the header has 8");
  EXPECT_EQ(error_of(header + "braft,1,1,fast,1,1,1,1\n"),
            "line 2: p50_us: 'fast' is not a valid number for this column");
  EXPECT_EQ(error_of(header + ",1,1,1,1,1,1,1\n"), "line 2: system is empty");
  EXPECT_EQ(error_of(header + "\"braft,1,1,1,1,1,1,1\nbraft,1,1,1,1,1,1,1\n"),
            "line 2: unterminated quote");
}

TEST(SweepCsv, NumbersThatNoSweepHasAreRefused) {
  for (const char* cell : {"-1", "nan", "inf", "1e999", "1 00", "0x10", "1;2", "1.2.3", "1e300"}) {
    EXPECT_NE(error_of(std::string(kHeader) + "braft,1,1," + cell + ",1,1,1,1\n"), "no error")
        << cell;
  }
  EXPECT_NE(error_of(std::string(kHeader) + "braft,1,1,1,1,1.5,1,1\n"), "no error");
}

TEST(SweepCsv, SubtotalsAndTotalsAreNoRuns) {
  const std::string runs = std::string(kHeader) + "etcd,5000,5000,521,900,0,30,1\n" +
                           "etcd,10000,10000,673,1500,0,30,1\n";
  for (const char* start : {"etcd Total,15000", "Total etcd,15000", "etcd Ergebnis,15000",
                            "Grand Total,15000", "grand_total,15000", ",10000 Total", ",15000"}) {
    const auto table = read_sweep_csv(runs + start + ",15000,1194,2400,0,60,2\n");
    ASSERT_TRUE(table.ok()) << start << ": " << table.error();
    EXPECT_EQ(table->rows.size(), 2U) << start;
    EXPECT_EQ(table->skipped.size(), 1U) << start;
  }
  EXPECT_EQ(error_of(runs + ",20000,1,1,1,0,30,1\n"), "line 4: system is empty");
  EXPECT_EQ(rows_of(runs + "total-order,15000,1,1,1,0,30,1\n").size(), 3U);
}

TEST(SweepCsv, DigitsMayBeGroupedBySpaces) {
  for (const std::string mark : {" ", "\u00A0", "\u202F", "'"}) {
    EXPECT_EQ(rows_of(std::string(kHeader) + "braft,10" + mark + "000,9" + mark +
                      "997.0,620,918,10,30,10\n"),
              std::vector{small_row()});
  }
  EXPECT_EQ(error_of(std::string(kHeader) + "braft,10\u202F00,1,1,1,1,1,1\n"),
            "line 2: offered_per_s: '10<U+202F>00' is not a valid number for this column");
}

TEST(WithVersion, TakesTheNumberOrCommitFromAnyFormOfAVersion) {
  for (const auto& [version, title] : {std::pair("0.22.1 (cowsql fork)", "k3 0.22.1, fsync"),
                                       {"k3 3.7.5", "k3 3.7.5, fsync"},
                                       {"HEAD ab0017f of 2024-10-25", "k3 ab0017f, fsync"},
                                       {"as installed", "k3, fsync"},
                                       {"", "k3, fsync"}}) {
    EXPECT_EQ(with_version("k3, fsync", {.system = "k3", .version = version}), title);
  }
  EXPECT_EQ(with_version("a, 1.2", {.system = "a", .version = "1.2"}), "a, 1.2");
}

}  // namespace
}  // namespace raftperf::analysis
