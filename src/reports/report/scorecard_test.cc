// SPDX-License-Identifier: Apache-2.0
#include "report/scorecard.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <sstream>

namespace raftperf::report {
namespace {

std::string scorecard_text(const analysis::Scorecard& card, Format format = Format::kText) {
  return printed(scorecard_blocks(card, format), format, Detail::kSummary);
}

/// Each line has the system, then the given columns.
analysis::Scorecard card_of(const std::string& columns, const std::vector<std::string>& lines) {
  std::string csv =
      "offered_per_s,achieved_per_s,p50_us,p99_us,dropped,measure_s,burst,system," + columns + "\n";
  for (const std::string& line : lines) {
    csv += "500,480,400,800,0,10,1," + line + "\n";
  }
  const auto table = analysis::read_sweep_csv(csv);
  EXPECT_TRUE(table.ok()) << table.error();
  return analysis::scorecard(table->rows);
}

TEST(Scorecard, AnOutageThatOutlastsTheWindowIsNoRecovery) {
  const std::string text =
      scorecard_text(card_of("rig,load,fault,fault_outcome,fault_outage_s,recovery",
                             {"one,VALID,FAULTED,chained@1s,recovers,1.74,unavailable"}));
  EXPECT_NE(text.find("one     down ≥ 1.7 s\n"), std::string::npos) << text;
}

TEST(Scorecard, AnOverloadedRunGivesABoundInsteadOfNoOutage) {
  const auto table = analysis::read_sweep_csv(
      "offered_per_s,achieved_per_s,p50_us,p99_us,dropped,measure_s,burst,system,rig,load,fault\n"
      "500,330,800000,2500000,0,10,1,one,VALID,FAULTED,stop-leader@2s+3s\n"
      "500,500,400,800,0,10,1,one,VALID,FAULTED,stop-leader@2s+3s\n");
  ASSERT_TRUE(table.ok()) << table.error();
  const auto card = analysis::scorecard(table->rows);
  EXPECT_NE(to_text(scorecard_table(card)).find("< 1.60"), std::string::npos);
  EXPECT_EQ(scorecard_sentence(card), "No measured fault caused an outage of 1.60 s or more.");
  EXPECT_DOUBLE_EQ(analysis::to_json(card).at(0).at("outage_bound_s").get<double>(), 1.6);
}

TEST(Scorecard, PartialPartitionsAreATableOfSystemsByScenario) {
  const std::string columns = "rig,load,fault,fault_outcome,fault_outage_s,elections";
  const auto card = card_of(columns, {"one,VALID,FAULTED,chained@1s,stable,0,0",
                                      "one,VALID,FAULTED,quorum-loss@1s,recovers,3.04,1",
                                      "one,VALID,FAULTED,isolate-follower@0+3s/5s,recovers,1,2",
                                      "one,VALID,FAULTED,isolate-follower@0+3s,recovers,1,1",
                                      "two,INVALID,FAULTED,chained@1s,stable,0,0",
                                      "two,VALID,FAULTED,quorum-loss@1s,recovers,3,1",
                                      "two,VALID,FAULTED,quorum-loss@1s,stays_down,9,0"});
  const std::string text = scorecard_text(card);
  EXPECT_NE(text.find("system  chained  quorum loss     flapping\n"
                      "one     stable   recovers 3.0 s  recovers 1.0 s\n"
                      "two     INVALID  stays down      -\n\n"
                      "- one, flapping: 2 elections\n"
                      "- two, quorum loss: recovers in 1 of 2 runs; stays down in 1 of 2 runs\n"),
            std::string::npos)
      << text;
  EXPECT_NE(scorecard_text(card, report::Format::kMarkdown).find("| stays down |"),
            std::string::npos);
  const auto other = card_of(columns, {"one,VALID,FAULTED,kill-leader@1s,recovers,1,1"});
  EXPECT_EQ(scorecard_text(other).find("Partial partitions"), std::string::npos);
}

TEST(Scorecard, AFailureOfTheSystemIsMarkedAndExplainedFirst) {
  const auto card =
      card_of("rig,load,fault,faults_unconfirmed,fault_outage_s,recovery,recovery_s,failure",
              {"one,VALID,FAULTED,restart-all@2s+1s,0,1.5,recovered,2,",
               "one,VALID,FAULTED,restart-all@2s+1s,1,1.5,recovered,2,node1 exited"});
  EXPECT_EQ(card.at(0).without_fault, 0U);
  EXPECT_NE(to_text(scorecard_table(card)).find("FAILED"), std::string::npos);
  EXPECT_EQ(scorecard_notes(card).front(),
            "one, restart-all@2s+1s: FAILED in 1 of 2 runs: node1 exited");
}

TEST(Scorecard, TimesOutagesOfOlderTables) {
  const auto card = card_of(
      "rig,load,unknown,fault,outage_s,missing",
      {"one,VALID,FAULTED,3,kill-leader@2s,1.5,0", "one,SUSPECT,FAULTED,4,kill-leader@2s,1.2,0",
       "one,VALID,FAULTED,5,kill-leader@2s,1.9,0", "one,INVALID,FAULTED,5,kill-leader@2s,9,0",
       "one,VALID,FAULTED,0,kill-follower@2s,,", "two,VALID,FAULTED,0,kill-leader@2s,0.25,2",
       "two,VALID,CARRIED,0,,,0"});
  EXPECT_EQ("\n" + to_text(scorecard_table(card)), R"(
system    runs         outage, s  recovery, s  failed/run  safety
kill-follower@2s
  one        1              none            -           -  -
kill-leader@2s
  one   3 of 4  1.50 (1.20-1.90)            -           -  -
  two        1              0.25            -           -  violated
)");
  EXPECT_EQ(card.at(0).missing, std::nullopt);
  EXPECT_EQ(card.at(1).unknown, 17U);
  EXPECT_EQ(card.at(1).missing, 0U);
  EXPECT_EQ(card.at(2).missing, 2U);
  EXPECT_EQ(scorecard_sentence(card),
            "The longest median outage was 1.50 s: one with kill-leader@2s.");
}

TEST(Scorecard, AnOutageOfFewRunsIsNotGivenAsAMedianOfZero) {
  const auto card = card_of("rig,load,fault,outage_s",
                            {"a,VALID,FAULTED,f,", "a,VALID,FAULTED,f,", "a,VALID,FAULTED,f,0.25"});
  EXPECT_EQ(scorecard_sentence(card),
            "Most runs had no outage. The longest outage was 0.25 s: a with f.");
}

TEST(Scorecard, WhatTheInFlightLimitDroppedIsNoFailureOfTheSystem) {
  const auto card = card_of("rig,load,fault,scheduled,ok,dropped_inflight_cap,dropped_rig_late",
                            {"limited,VALID,FAULTED,kill-leader@2s,5000,4390,590,10",
                             "limited,VALID,FAULTED,kill-leader@2s,5000,4590,400,0",
                             "other,VALID,FAULTED,kill-leader@2s,5000,4990,0,0"});
  const auto json = analysis::to_json(card);
  EXPECT_EQ(json.at(0).at("failed"), 20);
  EXPECT_EQ(json.at(0).at("dropped_at_limit"), 1000);
  const std::string text = to_text(scorecard_table(card));
  EXPECT_NE(text.find(" ≥ 10  -\n"), std::string::npos) << text;
  EXPECT_NE(text.find("   10  -\n"), std::string::npos) << text;
  EXPECT_EQ(scorecard_notes(card).at(1),
            "limited, kill-leader@2s: the in-flight limit dropped 500 operations per run, which do "
            "not count as failed");
}

TEST(Scorecard, ADropWithoutALeaderCountsUnlessTheLimitCausedIt) {
  const auto failed = [](const std::string& limit_outage_and_variant) {
    return card_of("rig,load,fault,scheduled,ok,dropped_no_leader,max_inflight,outage_s,variant",
                   {"one,VALID,FAULTED,kill-leader@2s,5000,4000,1000," + limit_outage_and_variant})
        .at(0)
        .failed;
  };
  EXPECT_EQ(failed("400,2.8,"), 0U);
  EXPECT_EQ(failed("400,2.8,timeout=2s"), 400U);
  EXPECT_EQ(failed("400,2.8,no_leader=drop"), 1000U);
  EXPECT_EQ(failed("5000,7,"), 1000U);
}

TEST(Scorecard, SaysWhenTheBacklogCleared) {
  const auto card = card_of("rig,load,fault,recovery,backlog,backlog_s",
                            {"one,VALID,FAULTED,kill-leader@2s,degraded,cleared,3.5",
                             "one,VALID,FAULTED,kill-leader@2s,degraded,remains,"});
  EXPECT_EQ(scorecard_notes(card).at(1),
            "one, kill-leader@2s: over target in 1 of 2 runs; overloaded in 1 of 2 runs; where the "
            "backlog cleared, it did so after 3.5 s");
}

TEST(Scorecard, ShowsTheFailedOperationsOfAMeanRun) {
  const auto card =
      card_of("load,fault,scheduled,ok",
              {"a,FAULTED,f,5000,4990", "a,FAULTED,f,5000,4979", "b,FAULTED,f,5000,5000"});
  const Table table = scorecard_table(card);
  EXPECT_EQ(table.rows.at(1).at(4).text, "16");
  EXPECT_EQ(table.rows.at(2).at(4).text, "0");
}

TEST(Scorecard, ARunWithoutItsFaultSurvivedNothing) {
  const auto card = card_of("rig,load,fault,faults_unconfirmed,safety",
                            {"a,INVALID,CARRIED,f,,ok", "b,VALID,FAULTED,f,1,ok"});
  ASSERT_EQ(card.size(), 2U);
  for (const analysis::FaultScore& score : card) {
    EXPECT_EQ(score.without_fault, 1U);
    EXPECT_FALSE(score.outage_s);
    EXPECT_EQ(score.safety, SafetyStatus::kNone);
  }
}

TEST(Scorecard, KeepsBoundsAndUnknownsApartFromFigures) {
  const auto card = card_of("load,fault,fault_outage_s,outage_ended_by,catch_up,catch_up_s",
                            {"a,FAULTED,f,5.02,timeout,unknown,", "b,FAULTED,f,1,,not_reached,",
                             "c,FAULTED,f,1,,reached,4.3"});
  const Table details = scorecard_details(card);
  EXPECT_EQ(details.rows.at(0)[4].text, "-");
  EXPECT_EQ(details.rows.at(1)[4].text, "not reached");
  EXPECT_EQ(details.rows.at(2)[4].text, "4.30");
  const std::string text = scorecard_text(card);
  for (const char* part :
       {"≤ 5.02", "a, f: --timeout ended the outage", "b, f: a node was still behind"}) {
    EXPECT_NE(text.find(part), std::string::npos) << text;
  }
  EXPECT_EQ(scorecard_sentence(card), "The longest outage was at most 5.02 s: a with f.");
}

TEST(Scorecard, SafetyIsTheWorstOfAllRuns) {
  const auto card =
      card_of("rig,load,fault,safety,missing",
              {"a,VALID,FAULTED,f,ok,0", "a,INVALID,CARRIED,f,violated,0", "b,VALID,FAULTED,f,ok,0",
               "b,VALID,FAULTED,f,undecided,0", "c,VALID,FAULTED,f,ok,0"});
  EXPECT_EQ(card.at(0).safety, SafetyStatus::kViolated);
  EXPECT_EQ(card.at(1).safety, SafetyStatus::kUndecided);
  EXPECT_EQ(card.at(1).missing, std::nullopt);
  EXPECT_EQ(card.at(2).safety, SafetyStatus::kOk);
}

TEST(Scorecard, ARunThatNeverRecoversIsNotHiddenByTheMedian) {
  const auto card = card_of(
      "load,fault,fault_outage_s,recovery,recovery_s",
      {"a,FAULTED,f,1,recovered,2", "a,FAULTED,f,2,recovered,3", "a,FAULTED,f,8,unavailable,"});
  const auto row = scorecard_table(card).rows.at(0);
  EXPECT_EQ(row[2].text, "≥ 2.00 (1.00-8.00)");
  EXPECT_EQ(row[3].text, "mixed");
  EXPECT_TRUE(scorecard_notes(card).at(1).ends_with("no service in 1 of 3 runs"));
  const record::Json json = to_json(card).at(0);
  EXPECT_EQ(json["outage_s"].dump(), R"({"median":2.0,"min":1.0,"max":8.0})");
  EXPECT_EQ(json["recovery_s"]["median"], 2.5);
  EXPECT_EQ(json["not_recovered"], 1);
}

TEST(Scorecard, KeepsConditionsApart) {
  const auto card = card_of("load,fault,variant", {"a,FAULTED,f,rtt=2ms", "a,FAULTED,f,rtt=30ms"});
  EXPECT_EQ(card.at(0).label, "a, rtt=2ms");
  EXPECT_EQ(card.at(1).label, "a, rtt=30ms");
  EXPECT_EQ(scorecard_notes(card_of("fault,profile,durability", {"a,f,serializable,fsync"})).at(0),
            "a: 500/s, serializable, fsync, for 10 s");
}

TEST(Scorecard, FitsEightyColumnsAndEscapesMarkdown) {
  const std::string line =
      "hashicorp|raft,FAULTED,\"slow-disk-follower:10ms@2s+4s,isolate-follower@12s+4s,isolate-"
      "leader@22s+4s,restart-all@32s+1s\",12.5,degraded,undecided";
  const auto card = card_of("load,fault,outage_s,recovery,safety", {line, line});
  std::istringstream text(scorecard_text(card));
  EXPECT_NE(text.str().find("restart-all@32s+1s"), std::string::npos);
  for (std::string row; std::getline(text, row);) {
    EXPECT_LE(row.size(), 80U) << row;
  }
  EXPECT_NE(scorecard_text(card, report::Format::kMarkdown).find("| hashicorp\\|raft | 2 | 12.50 "),
            std::string::npos)
      << scorecard_text(card, report::Format::kMarkdown);
  EXPECT_EQ(
      scorecard_text({}) + scorecard_text({}, report::Format::kMarkdown) + scorecard_sentence({}),
      "");
}

TEST(Scorecard, NamesOurSettingOnlyBesideRunsThatMissedTheTarget) {
  for (const std::string ending : {"degraded", "recovered"}) {
    const auto card = card_of("rig,load,fault,fault_outage_s,deciding_settings,recovery",
                              {"one,VALID,FAULTED,kill-leader@1s,2,pending_max=9," + ending});
    EXPECT_EQ(analysis::to_json(card).at(0).at("deciding_settings"),
              ending == "degraded" ? "pending_max=9" : "");
    EXPECT_EQ(scorecard_notes(card).at(1).ends_with("pending_max=9"), ending == "degraded");
  }
}

TEST(Scorecard, SaysWhatANewMemberCost) {
  const std::string columns =
      "rig,load,fault,fault_outage_s,catch_up,catch_up_s,catch_up_p99_us,exposed_s";
  const std::string run = "one,VALID,FAULTED,replace-follower@1s,0,reached,";
  const auto card =
      card_of(columns, {run + "1,9000,1.5", run + "2,12000,2.5", run + "4,90000,4.5"});
  EXPECT_EQ(scorecard_notes(card).at(1),
            "one, replace-follower@1s: catching up took 2.00 s; p99 meanwhile was 12 ms; no "
            "further failure could be tolerated for 2.50 s");
  EXPECT_EQ(analysis::to_json(card).at(0).at("exposed_s").at("max"), 4.5);

  const auto restart = card_of(columns, {"one,VALID,FAULTED,kill-follower@1s+1s,0,reached,1,900,"});
  EXPECT_TRUE(analysis::to_json(restart).at(0).at("exposed_s").is_null());
  EXPECT_EQ(scorecard_text(restart).find("catching up"), std::string::npos);
}

TEST(Scorecard, CountsItsRunsByHowTheyEnded) {
  const std::string run = "one,1.2,VALID,FAULTED,kill-leader@1s,2,";
  const auto card = card_of("version,rig,load,fault,fault_outage_s,recovery,recovery_s,backlog",
                            {run + "recovered,3,cleared", run + "degraded,,remains",
                             run + "degraded,,remains", run + "unavailable,,remains"});
  EXPECT_EQ(analysis::to_json(card).at(0).at("endings").dump(),
            R"({"no service":1,"overloaded":2,"recovered":1})");
  EXPECT_EQ(scorecard_notes(card).at(0), "one: 500/s, for 10 s");
  EXPECT_EQ(scorecard_notes(card).at(1),
            "one, kill-leader@1s: recovered in 1 of 4 runs, after 3.0 s; overloaded in 2 of 4 "
            "runs; no service in 1 of 4 runs");
  EXPECT_TRUE(to_text(scorecard_table(card)).starts_with("one 1.2 "));
}

}  // namespace

}  // namespace raftperf::report
