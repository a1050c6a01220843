// SPDX-License-Identifier: Apache-2.0
#include "tests/e2e/results.h"

#include <gtest/gtest.h>
#include <hdr/hdr_histogram.h>

#include <algorithm>
#include <charconv>
#include <fstream>
#include <sstream>

#include "record/histogram_log.h"
#include "record/results_folder.h"
#include "record/timeline.h"

namespace raftperf::e2e {
namespace {

std::vector<std::string> split(const std::string& line) {
  std::vector<std::string> cells(1);
  for (const char c : line) {
    if (c == ',') {
      cells.emplace_back();
    } else {
      cells.back() += c;
    }
  }
  return cells;
}

void merge(MergedLog& into, const hdr_histogram& histogram) {
  ++into.intervals;
  into.count += histogram.total_count;
  into.max_ns = std::max(into.max_ns, hdr_max(&histogram));
  hdr_iter iter{};
  hdr_iter_recorded_init(&iter, &histogram);
  while (hdr_iter_next(&iter)) {
    into.buckets.emplace_back(iter.value, iter.count);
  }
}

}  // namespace

const std::string& TimelineRow::text(const std::string& column) const {
  static const std::string kNone;
  const auto found = cells.find(column);
  EXPECT_NE(found, cells.end()) << "no column " << column;
  return found == cells.end() ? kNone : found->second;
}

std::int64_t TimelineRow::number(const std::string& column) const {
  const std::string& cell = text(column);
  std::int64_t value = 0;
  const auto [end, code] = std::from_chars(cell.data(), cell.data() + cell.size(), value);
  EXPECT_TRUE(code == std::errc{} && end == cell.data() + cell.size())
      << column << " is '" << cell << "'";
  return value;
}

std::vector<TimelineRow> read_timeline(const std::filesystem::path& path) {
  std::ifstream file(path);
  std::string line;
  EXPECT_TRUE(std::getline(file, line)) << path;
  const std::vector<std::string> header = split(line);
  std::vector<TimelineRow> rows;
  while (std::getline(file, line)) {
    const std::vector<std::string> cells = split(line);
    EXPECT_EQ(cells.size(), header.size()) << line;
    TimelineRow& row = rows.emplace_back();
    for (std::size_t i = 0; i < std::min(cells.size(), header.size()); ++i) {
      row.cells[header[i]] = cells[i];
    }
  }
  return rows;
}

std::vector<TimelineRow> measured(const std::vector<TimelineRow>& rows) {
  std::vector<TimelineRow> result;
  std::copy_if(rows.begin(), rows.end(), std::back_inserter(result),
               [](const TimelineRow& row) { return row.text("phase") == "measurement"; });
  return result;
}

load::Books sum(const std::vector<TimelineRow>& rows) {
  load::Books books;
  const auto count = [](const TimelineRow& row, const std::string& column) {
    return static_cast<std::uint64_t>(row.number(column));
  };
  for (const TimelineRow& row : rows) {
    books.scheduled += count(row, "scheduled");
    books.sent += count(row, "sent");
    for (std::size_t i = 0; i < load::kDropCount; ++i) {
      const std::string name(to_string(static_cast<load::Drop>(i)));
      books.dropped[i] += count(row, "dropped_" + name);
    }
    books.ok += count(row, "ok");
    books.rejected += count(row, "rejected");
    books.unknown[0] += count(row, "unknown");
  }
  return books;
}

std::int64_t MergedLog::count_from(std::int64_t ns) const {
  std::int64_t total = 0;
  for (const auto& [value, times] : buckets) {
    total += value >= ns ? times : 0;
  }
  return total;
}

std::map<std::string, MergedLog> read_histogram_log(const std::filesystem::path& path) {
  std::map<std::string, MergedLog> merged;
  const auto read = record::read_histogram_log(
      path, [&merged](std::string_view tag, const hdr_histogram& values) {
        merge(merged[std::string(tag)], values);
      });
  EXPECT_TRUE(read) << read.error();
  return merged;
}

int expected_status(const record::RunRecord& record) {
  return record.rig.status == RigStatus::kInvalid        ? 1
         : record.load.status == LoadStatus::kOverloaded ? 4
                                                         : 0;
}

int expected_status(const std::vector<analysis::SweepRow>& sweep) {
  return std::ranges::count(sweep, RigStatus::kInvalid, &analysis::SweepRow::rig) > 0 ? 1 : 0;
}

void expect_books_close(const record::RunRecord& record) {
  EXPECT_EQ(record.books.imbalance(record.response.count), "");
  const auto& warmup = record.warmup_books;
  EXPECT_EQ(warmup.imbalance(warmup.ok), "");
}

/// Each write was acknowledged and applied, and nothing else was.
void expect_writes(const record::RunRecord& record) {
  const record::VerificationRecord& verification = record.verification;
  EXPECT_EQ(verification.status, VerificationStatus::kPassed) << verification.detail;
  // ZooKeeper 3.8.0 may keep its last answers back until another write comes (ZOOKEEPER-4537).
  const std::uint64_t kept_back = record.system == "zookeeper-debian" ? verification.unknown : 0;
  EXPECT_EQ(verification.applied, verification.acknowledged + kept_back);
}

void expect_applied(const record::RunRecord& record) {
  expect_writes(record);
  EXPECT_EQ(record.verification.acknowledged, record.books.ok + record.warmup_books.ok);
  const char* words = record.verification.checked_writes ? "on 3 nodes, once and in the same order"
                                                         : "3/3 nodes agree";
  EXPECT_NE(record.verification.detail.find(words), std::string::npos)
      << record.verification.detail;
}

void expect_reads_apart(const record::RunRecord& record) {
  expect_books_close(record);
  ASSERT_TRUE(record.reads && record.writes);
  load::Books sum;
  for (const record::PartRecord& part : {*record.reads, *record.writes}) {
    EXPECT_GT(part.books.ok, 0U);
    EXPECT_EQ(part.books.imbalance(part.response.count), "");
    sum.add(part.books);
  }
  EXPECT_EQ(sum, record.books);
  expect_writes(record);
  EXPECT_EQ(record.verification.acknowledged, record.writes->books.ok);
}

}  // namespace raftperf::e2e
