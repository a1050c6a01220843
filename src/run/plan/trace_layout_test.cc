// SPDX-License-Identifier: Apache-2.0
//
// A known load, written in many layouts and units.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <array>
#include <ctime>
#include <random>

#include "base/files.h"
#include "base/temporary_directory.h"
#include "base/text_encoding.h"
#include "plan/arrival_file.h"

namespace raftperf::run {
namespace {

/// Two series of eight rows, with the options that describe them.
class WrittenLoad {
 public:
  explicit WrittenLoad(unsigned seed) : random_(seed) {
    for (int row = 0; row < kRows; ++row) {
      rates_.push_back({pick({10, 30, 250, 1200}), pick({0, 20, 400})});
      before.push_back(before.back() +
                       static_cast<std::uint64_t>(step_s_ * (rates_.back()[0] + rates_.back()[1])));
    }
    write();
  }

  std::string text;
  TraceForm form;
  std::vector<std::uint64_t> before{0};
  bool has_one_reading = false;

 private:
  using Meaning = TraceForm::Meaning;
  enum class Shape : std::uint8_t { kSum, kColumns, kRowsOfSeries };
  static constexpr int kRows = 8;

  template <typename T>
  T pick(std::initializer_list<T> values) {
    return *(values.begin() + random_() % values.size());
  }

  [[nodiscard]] std::string time_of(int row) const {
    const std::time_t time = 1'772'445'600 + row * step_s_;
    std::tm parts{};
    std::array<char, 64> date{};
    (void)std::strftime(date.data(), date.size(), dates_, ::gmtime_r(&time, &parts));
    return *dates_ == '\0' ? std::to_string(step_s_ * row * 1000) : date.data();
  }

  /// The sum of the series from `first` to `last` in this row.
  [[nodiscard]] std::string value_of(int row, std::size_t first, std::size_t last) const {
    long value = meaning_ == Meaning::kCounter ? 5000 : 0;
    const bool is_counter = meaning_ == Meaning::kCounter;
    for (int i = is_counter ? 0 : row; i < row + (is_counter ? 0 : 1); ++i) {
      for (std::size_t each = first; each <= last; ++each) {
        value += rates_.at(static_cast<std::size_t>(i)).at(each) *
                 (meaning_ == Meaning::kRates ? per_s_ : step_s_);
      }
    }
    return std::to_string(value);
  }

  void add_line(const std::vector<std::string>& cells) {
    std::string line;
    for (const std::string& cell : cells) {
      const bool is_quoted = quotes_ || cell.find(separator_) != std::string::npos;
      line +=
          fmt::format("{0}{1}{2}{1}", line.empty() ? "" : separator_, is_quoted ? "\"" : "", cell);
    }
    text += line + line_end_ + pick({"", "", "", line_end_});
  }

  void write() {
    const char* name = meaning_ == Meaning::kCounts    ? pick({"count", "requests", "value"})
                       : meaning_ == Meaning::kCounter ? pick({"puts_total", "requests"})
                       : per_s_ == 1                   ? pick({"QPS", "Requests/s", "throughput"})
                       : per_s_ == 60                  ? pick({"rpm", "Requests Per Minute"})
                                                       : pick({"requests/5min", "ops per 5 min"});
    const std::string time = *dates_ == '\0' ? "time_ms" : pick({"Time", "TIMESTAMP", "when"});
    has_one_reading = shape_ == Shape::kSum && (ascii_lower(name) == "qps" || *name == 'R');
    form = {.meaning = meaning_,
            .column = shape_ == Shape::kColumns ? std::string(name) + ",other" : name,
            .series = shape_ == Shape::kRowsOfSeries ? "series" : ""};
    if (meaning_ == Meaning::kRates) {
      form.unit = std::chrono::seconds(per_s_);
    }
    text = pick({"", "Load of the shop\n\n"});
    using Row = std::vector<std::string>;
    add_line(shape_ == Shape::kSum       ? Row{time, name}
             : shape_ == Shape::kColumns ? Row{time, name, "other"}
                                         : Row{"Series", time, name});
    for (int row = 0; row < kRows + (meaning_ == Meaning::kCounter ? 1 : 0); ++row) {
      if (shape_ == Shape::kRowsOfSeries) {
        add_line({"put", time_of(row), value_of(row, 0, 0)});
        add_line({"get", time_of(row), value_of(row, 1, 1)});
      } else {
        add_line(shape_ == Shape::kSum
                     ? Row{time_of(row), value_of(row, 0, 1)}
                     : Row{time_of(row), value_of(row, 0, 0), value_of(row, 1, 1)});
      }
    }
  }

  std::mt19937 random_;
  Meaning meaning_ = pick({Meaning::kRates, Meaning::kRates, Meaning::kCounts, Meaning::kCounter});
  Shape shape_ = pick({Shape::kSum, Shape::kSum, Shape::kColumns, Shape::kRowsOfSeries});
  long step_s_ = pick({1, 15, 300});
  long per_s_ = pick({1, 60, 300});
  const char* separator_ = pick({",", ";", "\t", "|"});
  const char* line_end_ = pick({"\n", "\r\n"});
  bool quotes_ = pick({false, true});
  const char* dates_ = pick({"", "%s", "%s000", "%Y-%m-%dT%H:%M:%SZ", "%d.%m.%Y %H:%M:%S",
                             "%m/%d/%Y %I:%M:%S %p", "%d/%m/%y %H:%M:%S", "%b %d, %Y %H:%M:%S"});
  std::vector<std::array<long, 2>> rates_;
};

TEST(TraceLayouts, AKnownLoadIsReplayedCorrectlyOrRefusedWithTheOptionsThatDescribeIt) {
  const auto folder = TemporaryDirectory::create("raftperf-layouts").value();
  const std::filesystem::path file = folder.path() / "trace.csv";
  int read_unaided = 0;
  for (unsigned seed = 0; seed < 2000; ++seed) {
    const WrittenLoad load(seed);
    ASSERT_TRUE(write_file(file, load.text).ok());
    const auto described = read_arrivals(file, 1, load.form);
    ASSERT_TRUE(described.ok()) << load.text << described.error();
    ASSERT_EQ(described->due.before(), load.before) << load.text;
    const auto unaided = read_arrivals(file);
    ASSERT_EQ(unaided.ok(), load.has_one_reading)
        << load.text << (unaided ? unaided->reading : unaided.error());
    ASSERT_TRUE(unaided ? unaided->due.before() == load.before
                        : unaided.error().find("--arrival-") != std::string::npos)
        << load.text;
    read_unaided += unaided ? 1 : 0;
  }
  EXPECT_GT(read_unaided, 100);
}

}  // namespace
}  // namespace raftperf::run
