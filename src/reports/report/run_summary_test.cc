// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include <sstream>

#include "report/terminal.h"

namespace raftperf::report {
namespace {

record::LatencyRecord latency(std::int64_t us, std::uint64_t count) {
  record::LatencyRecord latency{
      .quantiles = {us * 1000, us * 2000, us * 3000, us * 5000, us * 20'000, us * 50'000},
      .max = us * 60'000,
      .mean = static_cast<double>(us) * 1100,
      .count = count};
  if (count < 100'000) {
    latency.thin = {"p99_99"};
  }
  return latency;
}

record::RunRecord good() {
  record::RunRecord record;
  record.system = "libraft";
  record.driver = "wire";
  record.mode = "open";
  record.profile = "native";
  record.durability = "memory";
  record.request_bytes = 57;
  record.options = {
      {"burst", "1", "default"}, {"arrival", "uniform", "default"}, {"threads", "100", "default"}};
  record.window = {
      .warmup_s = 10, .measure_s = 30, .offered_per_s = 5000, .achieved_per_s = 4999.7};
  record.books = {.scheduled = 150'000, .sent = 150'000, .ok = 150'000};
  record.response = latency(120, 150'000);
  record.service = latency(119, 150'000);
  record.lag = latency(1, 150'000);
  record.little_ratio = 1.001;
  record.in_flight_mean = 0.61;
  record.client = {.workers = 1,
                   .pace = "block, margin 0 us",
                   .busy_share = 0.031,
                   .cpu_us_per_operation = 4.25,
                   .connections_asked = 12,
                   .connections_at_end = 12,
                   .frames_per_send = 1.04};
  record.rig.status = RigStatus::kValid;
  record.load.status = LoadStatus::kCarried;
  record.cluster = {.nodes = {"a", "b", "c"},
                    .leader_at_start = 0,
                    .leader_at_end = 0,
                    .term_at_start = 2,
                    .term_at_end = 2,
                    .placement = "sharing this machine with the client"};
  record.safety = {.status = SafetyStatus::kOk,
                   .detail = "200,000 acknowledged, all of them applied"};
  return record;
}

/// What is printed, after a check that it fits a terminal.
std::string summary(const record::RunRecord& record, Detail detail = Detail::kSummary) {
  const std::string text = run_summary(record, analysis::kDefaultTarget, detail);
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    EXPECT_LE(line.size(), 80U) << line;
    EXPECT_FALSE(line.ends_with(' ')) << "'" << line << "'";
  }
  return text;
}

TEST(RunSummary, OfAGoodRun) {
  EXPECT_EQ(summary(good()),
            R"(libraft sustained 5,000/s: p50 0.12 ms, p99 0.6 ms, within the target of p99 up
to 10 ms. The measurement is VALID.

ms             p50      p90      p95      p99    p99.9   p99.99       max
response     0.120    0.240    0.360    0.600     2.40     6.00      7.20

rate        4,999.7/s of 5,000/s offered   uniform arrivals
            30 s measured after 10 s
failed      none of 150,000
cluster     3 nodes, sharing this machine with the client   durability memory
safety      ok: 200,000 acknowledged, all of them applied
)");
}

TEST(RunSummary, NamesTheVersionMeasured) {
  record::RunRecord record = good();
  record.cluster.version = "0.10.2 (commit 1a2b3c4, modified)";
  EXPECT_NE(summary(record, Detail::kFull)
                .find("term 2\nversion     0.10.2 (commit 1a2b3c4, modified)\n"),
            std::string::npos);
}

TEST(RunSummary, ShowsReadsAndWritesApart) {
  record::RunRecord record = good();
  record.reads = {.books = {.scheduled = 120'000, .sent = 120'000, .ok = 120'000},
                  .response = latency(100, 120'000),
                  .service = {}};
  record.writes = {.books = {.scheduled = 30'000, .sent = 30'000, .ok = 29'997, .rejected = 3},
                   .response = latency(200, 29'997),
                   .service = {}};
  const std::string text = summary(record, Detail::kFull);
  for (const char* part :
       {"- reads      0.100    0.200    0.300    0.500     2.00     5.00      6.00\n",
        "- writes     0.200    0.400    0.600     1.00     4.00     10.0*     12.0\n",
        "* fewer than ten samples beyond it\n",
        "failed      none of 150,000\n            reads: none of 120,000   writes: 0.01 % of "
        "30,000\n"}) {
    EXPECT_NE(text.find(part), std::string::npos) << part << text;
  }
}

TEST(RunSummary, OfAnInvalidRunSaysWhyAndWhatToDo) {
  record::RunRecord record = good();
  record.rig = {
      RigStatus::kInvalid,
      {{"rig_share_p99", 61.25, 50, "%", "try --pace spin, more --workers, or a lower rate"},
       {"turn_gap_p99", 1234.5, 200, "us", "give the client a core of its own"}}};
  const std::string text = summary(record);
  EXPECT_EQ(text.substr(0, text.find("response  ")) + text.substr(text.find("measurement INVALID")),
            R"(This run gives no usable result for libraft. The measurement is INVALID, because
the load generator delayed p99: 61.3 %, limit 50.0 %.
advice      try --pace spin, more --workers, or a lower rate

ms             p50      p90      p95      p99    p99.9   p99.99       max
measurement INVALID
            the load generator delayed p99: 61.3 %, limit 50.0 %
            responses may have been read late: 1,234 us, limit 200 us
)");
}

TEST(RunSummary, GivesOnePieceOfAdviceEvenInFull) {
  record::RunRecord record = good();
  record.rig = {
      RigStatus::kSuspect,
      {{"steal", 12, 10, "%", "use another host"}, {"cap_bound", 9, 1, "%", "raise the limit"}}};
  record.load = {LoadStatus::kOverloaded, {{"dropped", 9, 0.1, "%", "lower the rate"}}};
  const std::string text = summary(record, Detail::kFull);
  EXPECT_NE(text.find("\nadvice      raise the limit\n"), std::string::npos) << text;
  EXPECT_EQ(text.find("lower the rate"), std::string::npos);
  EXPECT_EQ(text.find("another host"), std::string::npos);
}

TEST(RunSummary, StatesAChangeInPlaceOfItsAverage) {
  record::RunRecord record = good();
  record.change = {"p50_us", 200, 4000, 0, 30};
  EXPECT_TRUE(
      summary(record).starts_with("libraft kept up with 5,000/s, but p50 rose from 0.2 ms to 4 ms "
                                  "(20 times)\nbetween 0 s and 30 s;"))
      << summary(record);
  record.mode = "closed";
  record.window.offered_per_s.reset();
  record.change = {"throughput_per_s", 8000, 2000, 15, 15};
  const std::string text = summary(record);
  EXPECT_TRUE(text.starts_with(
      "libraft served 100 clients, but throughput fell from 8,000/s to 2,000/s (-75 %)\nat 15 s;"))
      << text;
  EXPECT_GT(text.find("4,999"), text.find("\n\n"));
}

TEST(RunSummary, OfAnOverloadedRunShowsTheDropped) {
  record::RunRecord record = good();
  record.load = {LoadStatus::kOverloaded,
                 {{"dropped", 20, 0.1, "%", "lower the rate"},
                  {"achieved", 4000, 4950, "/s", "lower the rate"}}};
  record.window.achieved_per_s = 3999.2;
  record.books = {.scheduled = 150'000,
                  .sent = 120'000,
                  .dropped = {29'000, 0, 1'000, 0},
                  .ok = 119'990,
                  .rejected = 2,
                  .unknown = {8, 0, 0}};
  record.counts.redirects = 3;
  record.late_replies = 8;
  record.if_lost_were_infinite = {130'000, 400'000, std::nullopt, std::nullopt, std::nullopt};
  record.cluster.leader_at_end = 2;
  record.cluster.term_at_end = 3;
  EXPECT_EQ(summary(record),
            R"(libraft did not sustain 5,000/s: 3,999/s succeeded and 20.0 % failed (limit 0.10
%); p50 0.12 ms, p99 0.6 ms. The measurement is VALID.
advice      lower the rate

ms             p50      p90      p95      p99    p99.9   p99.99       max
response     0.120    0.240    0.360    0.600     2.40     6.00      7.20
failed=inf   0.130    0.400      inf      inf      inf      inf       inf

rate        3,999.2/s of 5,000/s offered   uniform arrivals
            30 s measured after 10 s
failed      20.0 % of 150,000: 29,000 not sent, in-flight limit; 1,000 not sent,
            no leader; 8 timed out; 2 rejected
load        OVERLOADED
            operations were never sent: 20.0 %, limit 0.10 %
            the offered rate was not achieved: 4,000.0/s, limit 4,950.0/s
cluster     3 nodes, sharing this machine with the client   durability memory
            leader node0, term 2   at the end node2, term 3
safety      ok: 200,000 acknowledged, all of them applied
)");
}

TEST(RunSummary, TellsABusyClientFromOneThatWaited) {
  record::RunRecord record = good();
  record.client.cpu_wait_share = 0.4;
  record.client.overslept_share = 0.25;
  const std::string text = summary(record, Detail::kFull);
  for (const char* part : {"3.10 % busy", "40.0 % waiting for a core", "25.0 % oversleeping"}) {
    EXPECT_NE(text.find(part), std::string::npos) << text;
  }
}

TEST(RunSummary, NamesTheBottleneckOfWhatWasMissed) {
  record::RunRecord record = good();
  record.bottleneck = {
      .code = "thread",
      .detail =
          "thread \"raft\" of node0 (leader) was busy 97 % of the time, which needs a line more"};
  const std::string line =
      "\nbottleneck  thread \"raft\" of node0 (leader) was busy 97 % of the time, which\n"
      "            needs a line more\n";
  EXPECT_EQ(summary(record).find(line), std::string::npos);
  EXPECT_NE(summary(record, Detail::kFull).find(line), std::string::npos);
  record.load.status = LoadStatus::kOverloaded;
  EXPECT_NE(summary(record).find(line), std::string::npos) << summary(record);
  record.load.status = LoadStatus::kCarried;
  record.response = latency(10'000, 150'000);  // slower than the target
  EXPECT_NE(summary(record).find(line), std::string::npos);
  record.load.status = LoadStatus::kFaulted;
  record.bottleneck.reset();
  EXPECT_EQ(summary(record).find("bottleneck"), std::string::npos);
}

TEST(RunSummary, OfAClosedLoop) {
  record::RunRecord record = good();
  record.mode = "closed";
  record.window.offered_per_s.reset();
  record.window.measure_s = 3600;
  record.response = latency(119, 9'000);
  record.lag = {};
  record.service = {};
  EXPECT_EQ(summary(record),
            R"(libraft served 100 clients at 4,999/s: p50 0.12 ms, p99 0.59 ms, within the
target of p99 up to 10 ms. The measurement is VALID.

ms             p50      p90      p95      p99    p99.9   p99.99       max
response     0.119    0.238    0.357    0.595     2.38     5.95*     7.14
            * fewer than ten samples beyond it
            closed loop: pauses are under-represented
rate        4,999.7/s by 100 clients   3,600 s measured after 10 s
failed      none of 150,000
cluster     3 nodes, sharing this machine with the client   durability memory
safety      ok: 200,000 acknowledged, all of them applied
)");
}

record::StepRecord step(double at_s, double from, double to, std::int64_t us) {
  const auto count = static_cast<std::uint64_t>(5 * (from + to));
  return {.at_s = at_s,
          .length_s = 10,
          .from_per_s = from,
          .to_per_s = to,
          .achieved_per_s = (from + to) / 2,
          .books = {.scheduled = count, .sent = count, .ok = count},
          .response = latency(us, count),
          .load = {LoadStatus::kCarried, {}}};
}

TEST(RunSummary, OfALoadThatChangesNamesTheFirstStepThatFailed) {
  record::RunRecord record = good();
  record.window.offered_per_s.reset();
  record.options.push_back({"rate", "1k,5k,10k", "flag"});
  record.steps = {step(0, 1000, 1000, 120), step(10, 5000, 5000, 150),
                  step(20, 10'000, 10'000, 900)};
  const auto first = [&record] {
    const std::string text = summary(record);
    return text.substr(0, text.find("\n\n"));
  };
  EXPECT_EQ(first(),
            "libraft sustained 1,000/s to 10,000/s, always within the target of p99 up to 10"
            "\nms. The measurement is VALID.");
  record.steps[2].response = latency(4000, 100'000);
  EXPECT_EQ(first(),
            "libraft sustained 5,000/s and was slower than the target of p99 up to 10 ms at"
            "\n10,000/s: p50 4 ms, p99 20 ms. The measurement is VALID.");
  record.steps[2].books.ok = 78'000;
  record.steps[2].achieved_per_s = 7800;
  record.steps[2].load.status = record.load.status = LoadStatus::kOverloaded;
  const std::string text = summary(record);
  EXPECT_EQ(text.substr(0, text.find("ms             p50")),
            R"(libraft sustained 5,000/s and failed at 10,000/s: 7,800/s succeeded and 22.0 %
failed; p50 4 ms, p99 20 ms. The measurement is VALID.

from   offered  achieved  failed  p50 ms  p99 ms  result
 0 s   1,000/s   1,000/s    none   0.120   0.600  sustained
10 s   5,000/s   5,000/s    none   0.150   0.750  sustained
20 s  10,000/s   7,800/s  22.0 %    4.00    20.0  failed

)");
  record.steps = {step(0, 1000, 2900.4, 120), step(3, 2900.4, 4800, 5000)};
  EXPECT_NE(first().find("between 2,900/s and 4,800/s"), std::string::npos) << first();
}

TEST(RunSummary, SaysWhetherItWasFastEnough) {
  record::RunRecord record = good();
  const auto with = [&record](std::int64_t p99_ns) {
    const std::string text = run_summary(record, {.p99_max_ns = p99_ns});
    return text.substr(0, text.find("\n\n"));
  };
  EXPECT_NE(with(600'000).find("within"), std::string::npos);
  EXPECT_NE(with(599'999).find("p99 is 0.6 ms (limit 0.6 ms)"), std::string::npos);
  EXPECT_EQ(with(500'000).find("baseline"), std::string::npos);
  record.floor.response = latency(110, 10'000);
  EXPECT_NE(with(500'000).find("baseline"), std::string::npos) << "it is the machine";
}

TEST(RunSummary, WritesWhatAnOperationCostsInDigits) {
  record::RunRecord record = good();
  record.client.cpu_us_per_operation = 1480.4;
  EXPECT_NE(summary(record, Detail::kFull).find("client 1,480 us CPU"), std::string::npos);
}

TEST(RunSummary, WithoutAnyAnswer) {
  record::RunRecord record = good();
  record.response = {};
  record.service = {};
  record.lag = {};
  record.books = {.scheduled = 10, .sent = 10, .unknown = {10, 0, 0}};
  record.little_ratio.reset();
  record.in_flight_mean.reset();
  const std::string text = summary(record);
  EXPECT_EQ(text.find("nan"), std::string::npos);
  EXPECT_NE(summary(record, Detail::kFull).find("Little's ratio -"), std::string::npos);
}

TEST(RunSummary, SaysWhatTheClusterSaidAndWhatElseWasThere) {
  record::RunRecord record = good();
  record.cluster.leader_at_start.reset();
  record.cluster.events = {
      {.at_s = 0, .node = std::nullopt, .code = "also_here", .detail = "3 nodes of openraft"},
      {.at_s = 3.204, .node = std::nullopt, .code = "refuses_all", .detail = "no space"}};
  const std::string text = summary(record);
  EXPECT_NE(text.find("\ndisturbed   also running here: 3 nodes of openraft\n"), std::string::npos);
  EXPECT_NE(text.find("\nrefused     everything from 3.20 s on: \"no space\"\n"),
            std::string::npos);
  EXPECT_NE(text.find("leader unknown\n"), std::string::npos);
}

TEST(RunSummary, StatesTheAutomaticWarmup) {
  record::RunRecord record = good();
  record.auto_warmup = {.status = "settled", .length_s = 4.2};
  EXPECT_NE(summary(record).find("warm-up     automatic, 4.2 s, settled\n"), std::string::npos);
  record.auto_warmup->status = "unsettled";
  EXPECT_NE(summary(record).find("4.2 s, never settled"), std::string::npos);
}

TEST(RunSummary, ShowsNotesOnlyInFull) {
  record::RunRecord record = good();
  record.rig.notes = {{"steal", 2, 1, "%", "use a quieter machine"}};
  EXPECT_EQ(summary(record).find("hypervisor"), std::string::npos);
  EXPECT_NE(summary(record, Detail::kFull).find("hypervisor"), std::string::npos);
}

TEST(RunSummary, HasTheFaultScheduleEvenIfTheHeadlineHasNoResult) {
  record::RunRecord record = good();
  record.rig.status = RigStatus::kInvalid;
  record.options.push_back({"fault", "kill-leader@2s", "flag"});
  EXPECT_NE(summary(record, Detail::kFull).find("schedule    kill-leader@2s\n"), std::string::npos);
}

TEST(RunSummary, FitsATerminalAfterALongPause) {
  record::RunRecord record = good();
  record.rig = {RigStatus::kSuspect, {{"little", 350.3, 1.1, "", "use a dedicated core"}}};
  record.response = record.service = latency(2'000'000, 150'000);
  const std::string text = summary(record, Detail::kFull);
  EXPECT_NE(text.find("350.3, limit\n            1.1\n"), std::string::npos) << text;
  EXPECT_NE(text.find("service      2,000    4,000 "), std::string::npos) << text;
}

TEST(RunSummary, LongTextsAreWrapped) {
  record::RunRecord record = good();
  record.system = "a-system-with-a-long-name";
  record.safety.detail =
      "3 of 1,234,567 operations that the cluster acknowledged were not applied by its leader, "
      "and node2 holds another state than node0 and node1";
  record.cluster.placement = "a placement that takes more words than anybody would want to read";
  EXPECT_TRUE(summary(record).starts_with("a-system-with-a-long-name sustained 5,000/s: "));
}

}  // namespace
}  // namespace raftperf::report
