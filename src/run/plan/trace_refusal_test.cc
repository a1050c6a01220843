// SPDX-License-Identifier: Apache-2.0
//
// Does what each refusal says, as a user would, and checks the load that results.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <array>
#include <regex>

#include "base/files.h"
#include "base/temporary_directory.h"
#include "plan/arrival_file.h"
#include "plan/plan_for_test.h"

namespace raftperf::run {
namespace {

using namespace std::chrono_literals;
using planning::Words;

/// Six rows, ten seconds apart, whose rates make 9,000 operations. `{0}` is a Unix time, `{1}` the
/// rate, `{2}` the operations of the row, `{3}` the rate per minute and `{4}` an offset.
std::string sampled(const std::string& header, const std::string& row) {
  std::string text = header;
  int second = 0;
  for (const int rate : {100, 200, 300, 150, 100, 50}) {
    text += fmt::format(fmt::runtime(row + "\n"), 1'800'000'000 + second, rate, rate * 10,
                        rate * 60, second);
    second += 10;
  }
  return text;
}

/// Four requests in each of the seconds, with a row for each of their metrics.
std::string k6_output(std::initializer_list<int> seconds, int requests = 4) {
  std::string text = "metric_name,timestamp,metric_value,check,method,status,url\n";
  for (const int second : seconds) {
    const int time = 1'800'000'000 + second;
    text += fmt::format("vus,{0},2.000000,,,,\nvus_max,{0},2.000000,,,,\n", time);
    for (int i = 0; i < requests; ++i) {
      text += fmt::format(
          "data_sent,{0},90.000000,,,,\nhttp_reqs,{0},1.000000,,PUT,200,/{1}\n"
          "http_req_duration,{0},2.500000,,PUT,200,/{1}\n",
          time, i % 2);
    }
  }
  return text;
}

/// Sixty samples, of which a third are reads.
std::string jmeter_output() {
  std::string text = "timeStamp,elapsed,label,responseCode,responseMessage,success\n";
  for (std::int64_t i = 0; i < 60; ++i) {
    text += fmt::format("{},{},{},200,\"OK, done\",true\n", 1'800'000'000'000 + 37 * (i ^ 1),
                        3 + i % 7, i % 3 == 0 ? "Read key" : "Write key");
  }
  return text;
}

/// Three nodes that are scraped at different times.
std::string scrapes(const std::array<const char*, 3>& nodes, bool is_counter) {
  std::string text = "timestamp,instance,value\n";
  for (int scrape = 0; scrape < (is_counter ? 7 : 6); ++scrape) {
    for (std::size_t node = 0; node < nodes.size(); ++node) {
      text += fmt::format("{}.{}25,{},{}\n", 1'800'000'000 + 10 * scrape + 3 * std::int64_t(node),
                          node, nodes.at(node), is_counter ? 7000 + 500 * scrape : 50);
    }
  }
  return text;
}

/// 100/s for 120 s, of which another node serves the middle.
std::string moving_leader() {
  std::string text = "timestamp,instance,value\n";
  for (int row = 0; row < 12; ++row) {
    text += fmt::format("{},{},100\n", 1'800'000'000 + 10 * row, row < 4 || row > 6 ? "a" : "b");
  }
  return text;
}

struct Example {
  std::string text;
  Words intent;  ///< Which of the offered options the user takes, in turn.
  std::uint64_t operations;
};

std::vector<Example> exports() {
  const std::string rates = "--arrival-as rates";
  const std::string requests = "--arrival-where metric_name=http_reqs";
  const std::string values = "--arrival-column metric_value";
  const std::string instances = "--arrival-series instance";
  return {
      {k6_output({0, 1, 2}), {requests, "--arrival-as times"}, 12},
      {k6_output({0, 1, 2}), {requests, "--arrival-as counts", values}, 12},
      {k6_output({0, 1, 2}, 400), {requests, "--arrival-as times"}, 1200},
      {k6_output({0, 1, 2, 9}),
       {requests, "--arrival-as counts", values, "--arrival-missing zero"},
       16},
      {jmeter_output(), {"--arrival-as times"}, 60},
      {scrapes({"a:1", "b:1", "c:1"}, true), {"--arrival-as counter", instances}, 9000},
      {scrapes({"a:1", "b:1", "c:1"}, false), {rates, instances}, 9000},
      {scrapes({"a:1", "b:1", "c:1"}, false), {"--arrival-as counts", instances}, 900},
      {scrapes({"1", "2", "3"}, false), {rates, "--arrival-column value", instances}, 9000},
      {scrapes({"a 1", "b 1", "c 1"}, false), {rates, "--arrival-where instance=b 1"}, 3000},
      {moving_leader(), {rates, instances, "--arrival-missing zero"}, 12'000},
      {moving_leader(), {rates, "--arrival-series none"}, 12'000},
      {sampled("Time,Metric,Value\n", "{0},Value #A,{1}\n{0},Value #B,{1}"),
       {"--arrival-series Metric", rates},
       18'000},
      {sampled("time,node,op,value\n", "{0},a,put,{1}\n{0},a,get,0\n{0},b,put,{1}\n{0},b,get,0"),
       {rates, "--arrival-series node", "--arrival-series node,op"},
       18'000},
      {sampled("Time,a,b\n", "{0},{1},") + "1800000060,,7\n",
       {rates, "--arrival-column a,b", "--arrival-unit s", "--arrival-missing zero"},
       9070}};
}

std::vector<Example> punctuated() {
  const std::string rates = "--arrival-as rates";
  return {
      {sampled("", "{0},{1}"), {rates}, 9000},
      {sampled("", "{0},{1}"), {"--arrival-as times", "--arrival-column 1"}, 6},
      {sampled("", "{4},{1}"), {rates, "--arrival-time 1"}, 9000},
      {sampled("Load\n", "{0},{1}"), {rates}, 9000},
      {sampled("Requests\n", "POINT\t{2}.0\t{0}\tCount"), {"--arrival-as counts"}, 9000},
      {sampled("Time,puts\n", "{0},{1}/s"), {rates}, 9000},
      {sampled("Time,shop\n", "{0},{3} req/min"), {rates}, 9000},
      {sampled("Time;puts\n", "{0};{1}'000"), {rates}, 9'000'000},
      {sampled("Time;puts\n", "{0};{1}\u00A0000"), {rates}, 9'000'000},
      {sampled("Time,# of requests per minute\n", "{0},{3}"), {rates, "--arrival-unit min"}, 9000},
      {sampled("# per minute,Time\n", "{3},{0}"), {rates, "--arrival-unit min"}, 9000},
      {sampled("\"# per minute\",\"Time\"\n", "{3},{0}"), {rates, "--arrival-unit min"}, 9000},
      {sampled("Time,Value #A,Value #B\n", "{0},{1},7"),
       {rates, "--arrival-column Value #A", "--arrival-unit s"},
       9000},
      {sampled("puts,op\n", "{1},put"), {rates, "--arrival-time none"}, 900},
      {sampled("when,puts\n", "{4}000,{1}"),
       {rates, "--arrival-time when", "--arrival-time when:ms"},
       9000},
      {sampled("id,op\n", "{4},put"), {"--arrival-as times", "--arrival-unit ms"}, 6},
      {sampled("", "{1}"), {"--arrival-as counts"}, 900}};
}

class TraceAdvice : public testing::Test {
 protected:
  /// Plans a run, with the options split as a shell would pass them.
  [[nodiscard]] Result<Plan> plan_with(const Words& options) const {
    Words words{"--arrival", file_.string()};
    for (const std::string& option : options) {
      words.push_back(option.substr(0, option.find(' ')));
      words.push_back(option.substr(option.find(' ') + 1));
    }
    testing::internal::CaptureStderr();
    auto plan = planning::plan("sim", words);
    testing::internal::GetCapturedStderr();
    return plan;
  }

  struct Offer {
    std::string option;
    std::string arrivals;  ///< Empty unless the refusal states them.
  };

  static std::vector<Offer> offers_in(const std::string& error) {
    static const std::regex offer(
        R"((--arrival-[a-z]+|--speed) (?:'([^']*)'|([^ ]*[^ ,.]))(?: \(([0-9,]+) arrival)?)");
    std::vector<Offer> offers;
    for (std::sregex_iterator each(error.begin(), error.end(), offer), end; each != end; ++each) {
      std::string arrivals = each->str(4);
      std::erase(arrivals, ',');
      offers.push_back({each->str(1) + " " + each->str(2) + each->str(3), arrivals});
    }
    return offers;
  }

  /// Follows every option that is offered, to the end.
  void expect_no_dead_end(const Words& options, const std::string& promised = "") const {
    const auto plan = plan_with(options);
    SCOPED_TRACE(options.empty() ? "" : options.back());
    if (plan) {
      EXPECT_TRUE(promised.empty() ||
                  promised == std::to_string(plan->load.schedule.recorded->size()));
      return;
    }
    const std::vector<Offer> offers = offers_in(plan.error());
    ASSERT_FALSE(offers.empty()) << plan.error();
    const bool is_too_long = offers.front().option.starts_with("--speed");
    ASSERT_TRUE(promised.empty() || is_too_long) << plan.error();
    for (const Offer& offer : offers) {
      ASSERT_EQ(std::ranges::count(options, offer.option), 0) << plan.error();
      Words more = options;
      more.push_back(offer.option);
      expect_no_dead_end(more, is_too_long ? promised : offer.arrivals);
    }
  }

  void expect_advice_leads_to_load(const Example& example) const {
    SCOPED_TRACE(example.text.substr(0, 200));
    ASSERT_TRUE(write_file(file_, example.text).ok());
    Words options;
    for (const std::string& option : example.intent) {
      const auto plan = plan_with(options);
      ASSERT_FALSE(plan.ok()) << "read without " << option;
      ASSERT_EQ(std::ranges::count(offers_in(plan.error()), option, &Offer::option), 1)
          << option << " is not in: " << plan.error();
      options.push_back(option);
    }
    const auto plan = plan_with(options);
    ASSERT_TRUE(plan.ok()) << plan.error();
    EXPECT_EQ(plan->load.schedule.recorded->size(), example.operations);
    if (example.text.size() < 10'000) {
      expect_no_dead_end({});
    }
  }

  [[nodiscard]] Result<Arrivals> read(const std::string& text, const TraceForm& form = {}) const {
    EXPECT_TRUE(write_file(file_, text).ok());
    return read_arrivals(file_, 1, form);
  }

  TemporaryDirectory folder_ = TemporaryDirectory::create("raftperf-advice").value();
  std::filesystem::path file_ = folder_.path() / "trace.csv";
};

TEST_F(TraceAdvice, LeadsToTheLoadOfAnExport) {
  for (const Example& example : exports()) {
    expect_advice_leads_to_load(example);
  }
}

TEST_F(TraceAdvice, LeadsToTheLoadWhateverThePunctuation) {
  for (const Example& example : punctuated()) {
    expect_advice_leads_to_load(example);
  }
}

TEST_F(TraceAdvice, NamesTheCauseIfNoOptionHelps) {
  for (const auto& [text, cause] :
       {std::pair(sampled("", "{0} {1}"), ":1: '1800000000 100' has spaces between its columns"),
        {sampled("time qps\n", "{0} {1}"), ":2: '1800000000 100' has spaces between its columns"},
        {"{\"values\": [[1800000000, \"100\"]]}", ": it is JSON"},
        {"#N/A,1\n" + sampled("", "{0},{1}"), ":1: '#N/A' is not a time"},
        {"time,qps\n12:00:00,100\n12:00:10,200\n", ":2: '12:00:00' has no date"},
        {"time,qps\n0,1\n1,1\n1,2\n", ":4: its time repeats that of line 3"},
        {"time,qps\r0,1\r1,1\r\n", ": its lines end with CR"}}) {
    const std::string error = read(text).error();
    EXPECT_TRUE(error.starts_with(file_.string() + cause)) << error;
    EXPECT_TRUE(offers_in(error).empty()) << error;
  }
}

TEST_F(TraceAdvice, AColumnThatBeginsLateIsNotPassedOver) {
  std::string text = "time,puts,gets\n";
  for (int second = 0; second < 300; ++second) {
    text += fmt::format(fmt::runtime(second < 250 ? "{},10,\n" : "{},,20\n"), second);
  }
  expect_advice_leads_to_load(
      {text, {"--arrival-as rates", "--arrival-column puts,gets", "--arrival-missing zero"}, 3500});
}

TEST_F(TraceAdvice, AMisspeltColumnIsNamedBeforeAnyOptionIsOffered) {
  EXPECT_TRUE(read(moving_leader(), {.series = "instanec"})
                  .error()
                  .ends_with("no column is called 'instanec'; did you mean 'instance'?"));
}

TEST_F(TraceAdvice, SaysWhyAMeaningIsNotOffered) {
  const std::string error = read(sampled("time,value\n", "{0},{1}") + "1800000060,n/a\n").error();
  EXPECT_NE(error.find("pass --arrival-as times (7 arrivals). For 'rates', line 8: 'n/a' is not"),
            std::string::npos)
      << error;
}

TEST_F(TraceAdvice, RequestsOfOneSecondAreNoBurst) {
  using Meaning = TraceForm::Meaning;
  for (const TraceForm& form :
       {TraceForm{.meaning = Meaning::kTimes, .where = "METRIC_NAME=HTTP_REQS"},
        TraceForm{.meaning = Meaning::kCounts,
        .column = "metric_value",
        .where = "metric_name=http_reqs",
        .missing = TraceForm::Missing::kZero}}) {
    const load::Recording due = read(k6_output({0, 1, 5}), form).value().due;
    ASSERT_EQ(due.size(), 12U);
    EXPECT_EQ(due.at(1), 250ms);
    EXPECT_EQ(due.at(7), 1750ms);
    EXPECT_EQ(due.at(8), 5s);
  }
}

TEST_F(TraceAdvice, AFilterTakesSeveralValuesAndNamesThoseThatExist) {
  TraceForm form{.meaning = TraceForm::Meaning::kTimes, .where = "label=Read key"};
  EXPECT_EQ(read(jmeter_output(), form).value().due.size(), 20U);
  form.where = "3=Read key,Write key";
  EXPECT_EQ(read(jmeter_output(), form).value().due.size(), 60U);
  form.where = "label=Read";
  EXPECT_EQ(read(jmeter_output(), form).error(),
            file_.string() +
                ": no row has 'Read' in column 'label'; pass --arrival-where 'label=Read key' (20 "
                "arrivals) or --arrival-where 'label=Write key' (40 arrivals)");
}

}  // namespace
}  // namespace raftperf::run
