// SPDX-License-Identifier: Apache-2.0
//
// Properties of what a sweep reads, writes and schedules. The seed is fixed; to explore, set
// RC_PARAMS="seed=2 max_success=10000".
#include <gtest/gtest.h>
#include <rapidcheck.h>

#include <cstdlib>

#include "base/escape.h"
#include "base/json_input.h"
#include "base/json_text.h"
#include "base/text_input.h"
#include "base/units.h"
#include "config/toml_reader.h"
#include "record/csv_lines.h"
#include "report/printed.h"
#include "report/report.h"
#include "workload/arrival_schedule.h"

namespace raftperf {
namespace {

using analysis::SweepRow;

void check(void (*property)()) {
  ::setenv("RC_PARAMS", "seed=1", 0);
  EXPECT_TRUE(rc::check([property] { property(); }));
}

template <typename T = std::uint64_t>
T between(std::uint64_t low, std::uint64_t high) {
  return static_cast<T>(*rc::gen::resize(rc::kNominalSize, rc::gen::inRange(low, high + 1)));
}

std::string one_of(const std::vector<const char*>& choices) {
  return choices[between(0, choices.size() - 1)];
}

/// Text made of the characters that mean something in one of the formats.
std::string awkward_text() {
  constexpr std::string_view kCharacters = "a1 ,;\t\n\"'=+-@|<>`*_\\[]{}.:&";
  std::string text;
  for (auto left = between(0, 12); left > 0; --left) {
    text += kCharacters[between(0, kCharacters.size() - 1)];
  }
  return std::string(strip_blanks(text)) + "z";
}

/// The same ASCII text with other line ends or in another encoding.
std::string saved(const std::string& text) {
  const std::string line_end = one_of({"\n", "\r\n"});
  const std::string mark = one_of({"", "\xEF\xBB\xBF", "\xFF\xFE", "\xFE\xFF"});
  std::string bytes = mark;
  for (const char original : text) {
    for (const char c : original == '\n' ? line_end : std::string(1, original)) {
      bytes.append(mark == "\xFE\xFF" ? 1 : 0, '\0')
          .append(1, c)
          .append(mark == "\xFF\xFE" ? 1 : 0, '\0');
    }
  }
  return bytes;
}

SweepRow any_row() {
  SweepRow row{{.system = "etcd", .burst = between(1, 100)}};
  row.offered_per_s = between<double>(1, 10'000'000) / 7;
  row.p50_ns = between<std::int64_t>(0, 1'000'000'000'000);
  row.dropped = between(0, UINT64_MAX - 1);
  row.measure_s = 0.5;
  row.safety = static_cast<SafetyStatus>(between(0, 3));
  return row;
}

TEST(Property, RowsRoundTripAndHoldNoFormula) {
  check([] {
    SweepRow row = any_row();
    row.system = awkward_text();
    row.version = awkward_text();
    const std::string text = analysis::sweep_csv_header() + sweep_csv_line(row);
    const auto table = analysis::read_sweep_csv(text);
    RC_ASSERT(table.ok());
    RC_ASSERT(table->rows == std::vector{row});
    analysis::CsvLines lines(text);
    while (const auto line = lines.next()) {
      for (const std::string& cell : line->cells) {
        RC_ASSERT(cell.find_first_of("=+-@") != 0U);
      }
    }
  });
}

TEST(Property, ATableReadsTheSameHoweverItIsSaved) {
  check([] {
    const std::vector rows{any_row(), any_row()};
    std::string text = one_of({"", "Values, Monday\n\n"}) + analysis::sweep_csv_header() +
                       sweep_csv_line(rows[0]) + sweep_csv_line(rows[1]);
    const std::string marks = one_of({",.", ";.", ";,", "\t.", "\t,"});
    std::replace(text.begin(), text.end(), ',', marks[0]);
    std::replace(text.begin(), text.end(), '.', marks[1]);
    text.resize(text.size() - between(0, 1));
    const auto table = analysis::read_sweep_csv(saved(text));
    RC_ASSERT(table.ok());
    RC_ASSERT(table->rows == rows);
  });
}

TEST(Property, RecordsRoundTripHoweverTheyAreSaved) {
  check([] {
    record::RunRecord run;
    run.system = awkward_text();
    run.safety.detail = awkward_text();
    run.books.ok = between(0, UINT64_MAX - 1);
    run.window.achieved_per_s = between<double>(0, 10'000'000) / 7;
    const std::string text = json_text(to_json(run));
    const auto json = parse_json_input(*decode_text(saved(text), kJsonLimits));
    RC_ASSERT(json.ok());
    RC_ASSERT(json_text(to_json(*record::from_json(*json))) == text);
  });
}

TEST(Property, OnlyRealNestingCountsTowardsTheLimit) {
  check([] {
    const std::string text = json_text(record::Json(awkward_text() + std::string(70, '[')));
    const auto depth = between(kNestingMax - 2, kNestingMax + 2);
    const std::string nested = std::string(depth, '[') + text + std::string(depth, ']');
    std::string key = "a";
    for (std::size_t i = 1; i < depth; ++i) {
      key += one_of({".a", ".'='", ".\"x\"", ".\"#\\\"\""});
    }
    const bool allowed = depth <= kNestingMax;
    RC_ASSERT(parse_json_input(nested).ok() == allowed);
    RC_ASSERT(parse_toml(saved("# it's [\na = " + nested), "x").ok() == allowed);
    RC_ASSERT(parse_toml(saved("b = '''x''''\n" + key + " = " + text), "x").ok() == allowed);
  });
}

TEST(Property, RatesAndDurationsRoundTrip) {
  check([] {
    const auto rate = between(1'000'000, 1'000'000'000'000);
    RC_ASSERT(*parse_rate(format_rate(rate)) == rate);
    const std::chrono::nanoseconds time(between<std::int64_t>(0, 86'400'000'000'000));
    RC_ASSERT(parse_duration(format_duration(time))->count() == time.count());
  });
}

TEST(Property, MarkdownUnescapesToTheTextAndHasNoBareSyntax) {
  check([] {
    const std::string text = awkward_text();
    const std::string escaped = markdown_text(text);
    std::string shown;
    for (std::size_t i = 0; i < escaped.size(); ++i) {
      RC_ASSERT(escaped.find_first_of("\n|<>`*[]&", i) != i);
      shown += escaped[i] == '\\' ? escaped[++i] : escaped[i];
    }
    RC_ASSERT(shown == printable_text(text));
  });
}

TEST(Property, AReportOnExtremeNumbersHasNoNan) {
  check([] {
    std::string csv =
        "system,burst,dropped,scheduled,ok,offered_per_s,achieved_per_s,p50_us,p99_us,measure_s,"
        "leader_cpu_us\n";
    for (auto rows = between(1, 6); rows > 0; --rows) {
      csv += one_of({"a,1", "a,1", "a,2"});
      for (int i = 0; i < 9; ++i) {
        csv += "," + one_of({"", "0", "1", "100", "100", "1e6", i < 3 ? "0" : "1e-3"});
      }
      csv += '\n';
    }
    RC_LOG(csv);
    const report::Inputs inputs{.rows = analysis::read_sweep_csv(csv)->rows};
    const std::string text = text_page(report::make_report(inputs), report::Detail::kFull);
    for (const char* word : {"nan", "inf ", "inf\n", "inf/"}) {
      RC_ASSERT(text.find(word) == std::string::npos);
    }
  });
}

std::multimap<std::uint64_t, std::int64_t> offsets(const load::ArrivalSchedule& schedule,
                                                   std::uint32_t workers) {
  std::multimap<std::uint64_t, std::int64_t> all;
  for (std::uint32_t worker = 0; worker < workers; ++worker) {
    for (load::ScheduleCursor cursor(schedule, {worker, workers}); !cursor.done();
         cursor.advance()) {
      all.emplace(cursor.k(), cursor.offset().count());
    }
  }
  return all;
}

TEST(Property, AScheduleIsOrderedAndIndependentOfTheWorkers) {
  check([] {
    load::ScheduleOptions options{.burst = between(1, 10),
                                  .arrival = between<load::ArrivalPattern>(0, 1),
                                  .seed = between(1, 1000),
                                  .measure = std::chrono::seconds(2)};
    const auto first = between(100, 300);
    const std::string change = one_of({"", "..400", ",400"});
    options.offer(*parse_rates(std::to_string(first) + change));
    const auto schedule = load::ArrivalSchedule::create(options);
    RC_ASSERT(schedule.ok());
    const auto all = offsets(*schedule, 1);
    RC_ASSERT(offsets(*schedule, between<std::uint32_t>(2, 7)) == all);
    RC_ASSERT(all.size() == all.rbegin()->first + 1);
    std::int64_t previous = 0;
    for (const auto& operation : all) {
      RC_ASSERT(operation.second >= previous);
      previous = operation.second;
    }
    RC_ASSERT(previous < options.measure.count());
    if (options.arrival == load::ArrivalPattern::kUniform) {
      const auto expected = first + (change.empty() ? first : 400);
      RC_ASSERT(all.size() > expected - options.burst);
      RC_ASSERT(all.size() < expected + options.burst);
    }
  });
}

}  // namespace
}  // namespace raftperf
