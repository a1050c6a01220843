// SPDX-License-Identifier: Apache-2.0
#include "report/run_details.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <sstream>

#include "report/answer.h"
#include "report/outage_text.h"
#include "report/terminal.h"

namespace raftperf::report {
namespace {

record::RunRecord plain() {
  record::RunRecord record;
  record.system = "etcd";
  record.mode = "open";
  record.window = {.measure_s = 10, .offered_per_s = 500, .achieved_per_s = 500};
  record.books = {.scheduled = 5000, .sent = 5000, .ok = 5000};
  record.response.quantiles.fill(1'000'000);
  record.response.count = 5000;
  return record;
}

TEST(FaultTable, SaysWhatOrdinaryRequestsMetAndThatElectionsAreUnknown) {
  record::RunRecord record = plain();
  record.faults = {{.fault = "kill-node:1@3s+5s", .at_s = 3, .nodes = {1}, .confirmed = true}};
  record.faults[0].before = {.p50_us = 2400};
  record.faults[0].during = {.p50_us = 63'000, .failed_share = 0.07, .worst_failed_share = 0.35};
  record.faults[0].knows_elections = false;
  const Table table = fault_table(record);
  EXPECT_EQ(table.rows.at(1).at(4).text, "-");
  EXPECT_EQ(table.rows.at(2).at(0).text,
            "  p50 2.4 ms before, 63 ms during; failed: none before, 7.00 % during");
  EXPECT_EQ(fault_phase_text(record),
            ", p50 rose from 2.4 ms to 63 ms during the fault, up to 35.0 % failed in one second");
}

record::RunRecord partitioned() {
  record::RunRecord record = plain();
  record.workload = {.operation = "set",
                     .read_percent = 80,
                     .keys = 1000,
                     .key_distribution = "zipfian",
                     .key_size = 32,
                     .value_size = 64,
                     .preloaded = 1000,
                     .send_to = "all"};
  record.reads = {.books = {.scheduled = 4000, .sent = 4000, .ok = 4000}};
  record.counts.misses = 12;
  record.network = {.mechanism = "relay",
                    .links = {{0, 1, 400, 450}, {0, 2, 30'000, 30'100}, {1, 2, 30'000, 30'200}},
                    .relay = record::RelayRecord{.cpu_share = 0.25, .lateness_p99_us = 80}};
  record.faults = {{.fault = "isolate-leader@2s+4s",
                    .at_s = 2,
                    .nodes = {0},
                    .confirmed = true,
                    .outage_s = 1.25,
                    .recovery_s = 2,
                    .elections = 1,
                    .failed = 600},
                   {.fault = "isolate-leader@2s+4s",
                    .healing = true,
                    .at_s = 6,
                    .nodes = {0},
                    .confirmed = true,
                    .recovery_s = 1,
                    .elections = 2,
                    .catch_up_s = 0.5}};
  record.linearizability = {.status = SafetyStatus::kViolated,
                            .operations = 5000,
                            .keys = 20,
                            .check_s = 0.1,
                            .witness = {"write 2", "read 1"},
                            .visualization = "linearizability.html"};
  return record;
}

void expect_summary(const record::RunRecord& record, std::initializer_list<const char*> parts) {
  const auto stored = record::from_json(record::to_json(record));
  ASSERT_TRUE(stored.ok()) << stored.error();
  const std::string text = run_summary(*stored, analysis::kDefaultTarget, Detail::kFull);
  for (const char* part : parts) {
    EXPECT_NE(text.find(part), std::string::npos) << part << "\n" << text;
  }
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    EXPECT_LE(line.size() - (line.find_first_of("≥≤") == std::string::npos ? 0 : 2), 80U) << line;
  }
}

TEST(RunDetails, SurviveTheRecordAndAppearInTheSummary) {
  expect_summary(partitioned(), {"set, 80 % reads", "1,000 keys of 32 B, zipfian",
                                 "sent to all nodes", "12 of 4,000 reads found no key (0.30 %)",
                                 "nodes 0-1: 0.45 ms measured, 0.4 ms requested",
                                 "nodes 0-2, 1-2: 30.10 to 30.20 ms measured, 30 ms requested",
                                 "relay: 25.0 % of a core, lateness p99 0.08 ms", R"(
fault       at, s  outage, s  recovery, s  elections  failed  catch-up, s
isolate-leader (node0)
  injected   2.00       1.25          2.0          1     600            -
  healed     6.00       none          1.0          2       0         0.50
)",
                                 R"(
history     5,000 operations on 20 keys checked in 0.10 s
            write 2
            read 1
            see linearizability.html)"});
}

TEST(RunDetails, GiveEachNodeOfARollingRestartItsRows) {
  record::RunRecord record = partitioned();
  for (record::FaultRecord& step : record.faults) {
    step.fault = "rolling-restart@2s";
    step.action = "stopped";
    step.evidence = "exited";
  }
  record.faults.back().nodes = {2};
  expect_summary(record, {"rolling-restart (node0)\n  stopped ",
                          "\n    exited\nrolling-restart (node2)\n  stopped "});
}

TEST(RunDetails, ReachTheSweepTable) {
  const auto table = analysis::read_sweep_csv(analysis::sweep_csv_header() +
                                              sweep_csv_line(analysis::sweep_row(partitioned())));
  ASSERT_TRUE(table.ok()) << table.error();
  const analysis::SweepRow& row = table->rows.at(0);
  EXPECT_EQ(row.read_misses, 12U);
  EXPECT_EQ(row.rtt_us, 30'200);
  EXPECT_EQ(row.fault_outage_s, 1.25);
  EXPECT_EQ(row.recovery_s, 2);
  EXPECT_EQ(row.elections, 3U);
  EXPECT_EQ(row.catch_up_s, 0.5);
}

TEST(RunDetails, AnUnfinishedOutageIsALowerBound) {
  record::RunRecord record = partitioned();
  record.faults.back() = {.fault = "restart-all@6s",
                          .at_s = 6,
                          .evidence = "no reply",
                          .outage_s = 4,
                          .outage_open = true};
  expect_summary(record, {"≥ 4.00   no service", "NOT CONFIRMED: no reply"});
  const analysis::SweepRow row = analysis::sweep_row(record);
  EXPECT_EQ(row.recovery, "unavailable");
  EXPECT_EQ(row.recovery_s, std::nullopt);
  EXPECT_EQ(row.faults_unconfirmed, 1U);
}

TEST(RunDetails, AnUnknownCatchUpIsNotOneThatWasNotReached) {
  record::RunRecord record = partitioned();
  record.faults.back().catch_up_s.reset();
  expect_summary(record, {" 0  not reached\n"});
  EXPECT_EQ(analysis::sweep_row(record).catch_up, "not_reached");
  record.faults.back().catch_up_unknown = "the nodes do not report an applied index";
  expect_summary(record, {" 0            -\n  catch-up is unknown: the nodes do not report"});
  EXPECT_EQ(analysis::sweep_row(record).catch_up, "unknown");
}

TEST(RunDetails, ARowAddsUpTheTimesWithoutASpareVoter) {
  record::RunRecord record = partitioned();
  EXPECT_EQ(analysis::sweep_row(record).exposed_s, std::nullopt);
  record.faults.front().joined = {.exposed_s = 0.5};
  record.faults.back().joined = {.exposed_s = 2};
  EXPECT_EQ(analysis::sweep_row(record).exposed_s, 2.5);
}

TEST(RunDetails, AReturnSaysWhetherItNeededASnapshot) {
  record::RunRecord record = partitioned();
  record.faults.back().returned = {.snapshots = 1, .p99_us = 35'700, .p99_before_us = 1'250};
  expect_summary(record, {"snapshot: 1 installed; p99 meanwhile 35.7 ms, before 1.25 ms\n"});
  EXPECT_EQ(analysis::sweep_row(record).snapshots, 1U);
  EXPECT_EQ(analysis::sweep_row(record).catch_up_p99_us, 35'700);
  record.faults.back().returned = {.snapshots = 0};
  expect_summary(record, {"snapshot: not needed\n"});
  record.faults.back().returned = {.snapshots_unknown = "no catch-up was observed"};
  expect_summary(record, {"snapshot: - (no catch-up was observed)\n"});
  EXPECT_EQ(analysis::sweep_row(record).snapshots, std::nullopt);
}

TEST(RunDetails, AnOutageThatTheTimeoutEndedIsAnUpperBound) {
  record::RunRecord record = partitioned();
  record.faults.front().outage_ended_by_timeout = true;
  expect_summary(record, {"≤ 1.25", "--timeout ended the outage"});
  EXPECT_EQ(analysis::sweep_row(record).outage_ended_by, "timeout");
}

TEST(RunDetails, NoOutageIsClaimedOnlyWhereOneWouldHaveShown) {
  record::RunRecord record = partitioned();
  record.window.offered_per_s = 5;
  expect_summary(record, {"healed     6.00     < 2.00"});
  record.window.outage = {.at_s = 2, .length_s = 8};
  record.faults.front().outage_open = true;
  record.faults.back().recovery_s.reset();
  expect_summary(record, {"healed     6.00    ongoing   no service"});
}

TEST(RunDetails, AHighLatencyHidesShorterOutages) {
  record::RunRecord record = partitioned();
  record.window.outage.reset();
  record.response.quantiles.fill(800'000'000);
  expect_summary(record, {"healed     6.00     < 1.60"});
}

TEST(RunDetails, AnOlderRecordDoesNotClaimZeroMisses) {
  record::RunRecord record = plain();
  record.reads = partitioned().reads;
  EXPECT_EQ(misses_text(record), "");
  EXPECT_EQ(analysis::sweep_row(record).read_misses, std::nullopt);
}

TEST(RunDetails, AnotherWorkloadOrRoundTripIsAnotherSeries) {
  const auto with = [](const std::string& option) {
    record::RunRecord other = plain();
    other.options = {{.name = option, .value = "7", .source = "flag"}};
    return analysis::answer({analysis::sweep_row(plain()), analysis::sweep_row(other)});
  };
  for (const std::string option :
       {"keys", "key_size", "key_distribution", "workload", "reads", "send_to", "check", "rtt"}) {
    EXPECT_EQ(with(option).systems.size(), 2U) << option;
    EXPECT_NE(
        answer_text(with(option))
            .find(option == "rtt" ? "NOT THE SAME emulated round trip" : "NOT THE SAME workload"),
        std::string::npos)
        << option;
  }
  for (const char* option : {"cacert", "cert", "key", "user", "password_file", "check_timeout"}) {
    EXPECT_EQ(with(option).systems.size(), 1U) << option;
  }
}

record::RunRecord replaced(std::size_t members) {
  record::RunRecord record = plain();
  record.cluster.nodes.resize(members);
  const auto step = [](const char* action, double at_s) {
    return record::FaultRecord{.fault = "replace-leader@6s",
                               .at_s = at_s,
                               .nodes = {0},
                               .confirmed = true,
                               .action = action};
  };
  record.faults = {step("removed", 6), step("added", 9), step("promoted", 12)};
  record.faults[1].healing = true;
  record.faults[1].recovery_s = 0;
  record.faults[1].joined = {.promoted_s = 3, .exposed_s = 6};
  record.cluster.events = {{.at_s = 11.5, .node = 0, .code = "member_added"},
                           {.at_s = 11.7, .node = 1, .code = "member_added"}};
  return record;
}

TEST(RunDetails, AStepAfterTheLoadHasNoFigures) {
  expect_summary(replaced(3), {"promoted  12.00          -            -          0       -"});
  EXPECT_EQ(analysis::sweep_row(replaced(3)).recovery, "recovered");
}

TEST(RunDetails, APlannedChangeOfTheMembersHasOneTime) {
  const std::string text = run_summary(replaced(3), analysis::kDefaultTarget);
  EXPECT_EQ(text.find("node0 was added"), std::string::npos) << text;
  EXPECT_NE(text.find("node1 was added by 11.7 s"), std::string::npos) << text;
}

TEST(RunDetails, TwoMembersNeverTolerateAFailure) {
  expect_summary(replaced(2), {"a cluster of two"});
  expect_summary(replaced(3), {"tolerated for 6.00 s"});
}

TEST(RunDetails, TlsIsTheChangeOfAComparison) {
  const auto with = [](const char* settings) {
    record::RunRecord record = plain();
    record.environment = std::make_shared<const record::Json>(
        record::Json{{"settings", {{"driver", record::Json::parse(settings)}}}});
    return analysis::Side{.rows = {analysis::sweep_row(record)}};
  };
  for (const auto& [settings, word] :
       {std::pair(R"({"tls_ca": "system"})", "on"),
        {R"({"tls_ca": "ca.crt", "tls_cert": "a.crt"})", "mutual"}}) {
    const auto compared = analysis::compare(with(R"({"tls_ca": ""})"), with(settings));
    ASSERT_TRUE(compared.ok()) << compared.error();
    EXPECT_NE(comparison_text(*compared).find(std::string("tls: off in A, ") + word + " in B"),
              std::string::npos);
  }
}

}  // namespace

}  // namespace raftperf::report
