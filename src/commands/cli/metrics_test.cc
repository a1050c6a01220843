// SPDX-License-Identifier: Apache-2.0
#include "cli/metrics.h"

#include <gtest/gtest.h>
#include <httplib.h>

#include <nlohmann/json.hpp>

#include "cli/progress_line.h"

namespace raftperf::cli {
namespace {

using namespace std::chrono_literals;

/// A second in which these were answered ok, and one more failed for each reason named.
class Second {
 public:
  explicit Second(std::initializer_list<load::Duration> responses) : interval_(20s) {
    for (const load::Duration response : responses) {
      interval_.histograms.response.record(response);
    }
    interval_.books.scheduled = interval_.books.ok = responses.size();
  }

  Second& dropped(load::Drop reason) {
    ++interval_.books.scheduled;
    ++interval_.books.dropped[static_cast<std::size_t>(reason)];
    return *this;
  }
  Second& rejected(load::Reason reason) {
    ++interval_.books.scheduled;
    ++interval_.books.rejected;
    ++interval_.counts.rejected_by[static_cast<std::size_t>(reason)];
    return *this;
  }

  void give_to(Metrics& metrics) const { metrics.add({.interval = interval_}); }
  [[nodiscard]] const load::Interval& interval() const { return interval_; }

 private:
  load::Interval interval_;
};

/// The value of the sample with this name and these labels.
std::string value_of(const Metrics& metrics, const std::string& sample) {
  const std::string text = "\n" + metrics.text();
  const std::size_t start = text.find("\nraftperf_" + sample + " ");
  if (start == std::string::npos) {
    return "no such sample in" + text;
  }
  const std::size_t value = start + sample.size() + std::string_view("\nraftperf_ ").size();
  return text.substr(value, text.find('\n', value) - value);
}

TEST(Metrics, BucketsHoldEverythingUpToTheirBound) {
  Metrics metrics;
  Second({500ns, 1us, 9'900us, 10'100us, 30s}).give_to(metrics);  // the last is out of range
  const auto up_to = [&](const std::string& bound) {
    return value_of(metrics, "response_seconds_bucket{le=\"" + bound + "\"}");
  };
  EXPECT_EQ(up_to("1e-06"), "2");
  EXPECT_EQ(up_to("0.007"), "2");
  EXPECT_EQ(up_to("0.01"), "3");
  EXPECT_EQ(up_to("0.015"), "4");
  EXPECT_EQ(up_to("7e-05"), "2");
  EXPECT_EQ(up_to("0.07"), "4");
  EXPECT_EQ(up_to("10"), "4");
  EXPECT_EQ(up_to("+Inf"), "5");
  EXPECT_EQ(value_of(metrics, "response_seconds_count"), "5");
  EXPECT_EQ(value_of(metrics, "lag_seconds_count"), "0");
}

TEST(Metrics, CountersGoOnFromRunToRun) {
  Metrics metrics;
  run::Plan session;
  session.system = "first";
  metrics.begin(session);
  Second({1ms, 1ms})
      .dropped(load::Drop::kInflightCap)
      .rejected(load::Reason::kBusy)
      .give_to(metrics);
  metrics.update({.phase = load::Phase::kMeasurement, .in_flight = 7, .leader = 2, .term = 5});
  EXPECT_EQ(value_of(metrics, R"(run_phase{phase="measurement"})"), "1");
  EXPECT_EQ(value_of(metrics, "in_flight_operations"), "7");
  EXPECT_EQ(value_of(metrics, "leader_node"), "2");
  EXPECT_EQ(value_of(metrics, "leader_term"), "5");
  metrics.end();
  EXPECT_EQ(value_of(metrics, R"(run_phase{phase="measurement"})"), "0");
  EXPECT_EQ(value_of(metrics, "in_flight_operations"), "0");
  EXPECT_EQ(value_of(metrics, "leader_node"), "-1");

  session.system = "a \"second\" \\one";
  metrics.begin(session);
  Second({1ms}).rejected(load::Reason::kBusy).give_to(metrics);
  EXPECT_EQ(value_of(metrics, R"(operations_total{outcome="ok"})"), "3");
  EXPECT_EQ(value_of(metrics, R"(operations_total{outcome="rejected",reason="busy"})"), "2");
  EXPECT_EQ(value_of(metrics, R"(operations_total{outcome="dropped",reason="inflight_cap"})"), "1");
  EXPECT_EQ(value_of(metrics, R"(operations_total{outcome="unknown",reason="timeout"})"), "0");
  EXPECT_NE(metrics.text().find(R"(run_info{system="a \"second\" \\one",)"), std::string::npos);
}

TEST(Metrics, AreServedUntilTheyEnd) {
  net::Endpoint endpoint;
  {
    Metrics metrics;
    const auto served = metrics.serve("127.0.0.1:0");
    ASSERT_TRUE(served.ok()) << served.error();
    endpoint = *served;
    httplib::Client client(endpoint.host, endpoint.port);
    for (int i = 0; i < 2; ++i) {
      const auto reply = client.Get("/metrics");
      ASSERT_TRUE(reply) << to_string(reply.error());
      EXPECT_EQ(reply->status, 200);
      EXPECT_EQ(reply->body, metrics.text());
      EXPECT_EQ(reply->get_header_value("Content-Type"),
                "text/plain; version=0.0.4; charset=utf-8");
    }
    const auto taken = Metrics().serve(to_string(endpoint));
    ASSERT_FALSE(taken.ok());
    EXPECT_NE(taken.error().find(to_string(endpoint)), std::string::npos) << taken.error();
  }
  EXPECT_TRUE(Metrics().serve(to_string(endpoint)).ok()) << "the port is free again";
}

TEST(ProgressAsJson, HasErrorsByReasonAndNullForWhatIsNotKnown) {
  Second second({1ms});
  second.rejected(load::Reason::kBusy);
  const run::Progress progress{.elapsed = 1500ms,
                               .qps = 1,
                               .latency_us = 1000,
                               .p50 = 1ms,
                               .books = second.interval().books,
                               .counts = second.interval().counts,
                               .left = 2s};
  const std::string line = json_line(progress);
  EXPECT_EQ(line.find('\n'), std::string::npos);
  const auto json = nlohmann::json::parse(line);
  EXPECT_EQ(json["elapsed_s"], 1.5);
  EXPECT_EQ(json["phase"], "warmup");
  EXPECT_EQ(json["mean_ns"], 1e6);
  EXPECT_EQ(json["p50_ns"], 1'000'000);
  EXPECT_EQ(json["p99_ns"], nullptr);
  EXPECT_EQ(json["leader"], nullptr);
  EXPECT_EQ(json["ok"], 1);
  EXPECT_EQ(json["failed"], 1);
  EXPECT_EQ(json["failed_by"]["rejected"]["busy"], 1);
  EXPECT_EQ(json["failed_by"]["unknown"]["timeout"], 0);
}

TEST(Metrics, HasEachKindOfAMixAndTheLagOfWatches) {
  Metrics metrics;
  EXPECT_EQ(metrics.text().find("watch_lag"), std::string::npos);
  load::Interval interval(20s, load::Reads::kNone, std::array{load::Verb::kList});
  load::Tally& lists = interval.by_verb.at(load::Verb::kList);
  lists.histograms.response.record(2s);
  lists.books = {.scheduled = 3, .ok = 1};
  metrics.add({.interval = interval});
  metrics.add_watch_lag(lists.histograms.response);
  EXPECT_EQ(value_of(metrics, R"(kind_response_seconds_bucket{kind="list",le="1.5"})"), "0");
  EXPECT_EQ(value_of(metrics, R"(kind_response_seconds_bucket{kind="list",le="3"})"), "1");
  EXPECT_EQ(value_of(metrics, R"(kind_failures_total{kind="list"})"), "2");
  EXPECT_EQ(value_of(metrics, "watch_lag_seconds_count"), "1");
}

}  // namespace
}  // namespace raftperf::cli
