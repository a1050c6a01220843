// SPDX-License-Identifier: Apache-2.0
#include "report/capacity_text.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "analysis/rows_for_test.h"
#include "report/answer.h"
#include "report/printed.h"
#include "report/ranking.h"
#include "report/report.h"

namespace raftperf::report {
namespace {

using analysis::Question;
using analysis::SweepRow;

/// Three passes, as release 0.4 made them, of systems with sharp limits at these capacities, and a
/// long run of each.
std::vector<SweepRow> searched(const std::map<std::string, double>& systems) {
  std::vector<SweepRow> rows;
  const auto add = [&](const auto& system, const char* purpose, double rate, std::uint64_t pass) {
    SweepRow row = analysis::comfortable(rate);
    row.system = system.first;
    row.trial = purpose;
    row.pass = pass;
    row.achieved_per_s = std::min(rate, system.second);
    row.leader_cpu_us = 1e5 / rate;
    store_target(analysis::kDefaultTarget, row);
    rows.push_back(row);
  };
  for (std::uint64_t pass = 1; pass <= 3; ++pass) {
    for (const auto& system : systems) {
      add(system, "peak", 1.2 * system.second, pass);
      for (const double share : {1.03, 0.97, 0.9}) {
        add(system, "ladder", std::round(share * system.second), pass);
      }
    }
  }
  for (const auto& system : systems) {
    add(system, "confirmation", std::round(0.97 * system.second), 0);
    rows.back().command = "raftperf run " + system.first;
  }
  for (const auto& system : systems) {
    add(system, "reference", 1000, 0);
  }
  return rows;
}

std::string rank_text(const analysis::SystemAnswer& system) {
  const auto [best, worst] = system.ranks.at(Question::kEdge);
  return best == worst ? std::to_string(best) : fmt::format("{}-{}", best, worst);
}

/// Gives each trial of `system` below its capacity this excess in the first pass and the long run.
void add_stalls(std::vector<SweepRow>& rows, const std::string& system, double excess) {
  for (SweepRow& row : rows) {
    if (row.system == system && (row.pass == 1U || row.trial == "confirmation") &&
        row.achieved_per_s == row.offered_per_s) {
      row.tail_excess = excess;
      row.p99_ns = 50'000'000;
      row.bottleneck_code = "stalls";
      row.stall_cause = "machine";
    }
  }
}

TEST(CapacityText, TheConfirmedRateLeads) {
  const auto answer = analysis::answer(searched({{"a", 10'000}}));
  EXPECT_EQ(answer_sentence(answer),
            "a completes up to 10,000 writes/s. With p99 up to 10 ms a sustains 9,700/s.");
  const auto json = to_json(answer)["systems"][0];
  EXPECT_EQ(json["confirmed_per_s"], 9700);
  EXPECT_EQ(json["confirmed_by"]["runs"], 1);
  EXPECT_EQ(json["confirmed_by"]["command"], "raftperf run a");
  EXPECT_NE(answer_text(answer, Format::kText, Detail::kSummary).find("\nraftperf run a\n"),
            std::string::npos);
  EXPECT_EQ(json["passes"]["counted"], 3);
  EXPECT_NEAR(json["rate_per_s"].get<double>(), 10'000, 200);
  EXPECT_TRUE(json["doubt"].is_null());
  EXPECT_NE(answer_text(answer).find("this machine during this"), std::string::npos);
}

/// Continuous runs of `measure_s` of a system whose p99 crosses 10 ms at 10,000/s.
std::vector<SweepRow> steady_runs(double measure_s) {
  std::vector<SweepRow> rows;
  for (const double rate : {40'000, 9500, 10'500, 9500, 10'500, 9500, 10'500}) {
    SweepRow& row = rows.emplace_back(analysis::comfortable(rate));
    row.system = "a";
    row.trial = rows.size() == 1 ? "bracket" : "steady";
    row.pass = rows.size() - 1;
    row.measure_s = measure_s;
    row.achieved_per_s = std::min(rate, 30'000.0);
    row.tail_excess = rows.size() == 1 ? 100 : std::pow(rate / 10'000, 3);
    row.p99_ns = std::llround(1e7 * *row.tail_excess);
    row.command = "raftperf run a";
    store_target(analysis::kDefaultTarget, row);
  }
  return rows;
}

TEST(CapacityText, ContinuousRunsGiveOneRateAndTheLimitWithItsCause) {
  auto rows = steady_runs(5);
  rows.back().bottleneck_code = rows[2].bottleneck_code = "disk";
  rows.back().bottleneck = "the disk was busy";
  const auto answer = analysis::answer(rows);
  const analysis::Capacity& found = answer.systems.at(0).capacity.value();
  const double rate = found.held.value().rate_per_s;
  EXPECT_NEAR(found.within_target.value().estimate_per_s, 10'000, 200);
  EXPECT_NEAR(rate, 0.85 * found.within_target.value().estimate_per_s, 10);
  EXPECT_EQ(answer_sentence(answer),
            fmt::format("With p99 up to 10 ms a sustains {}/s. That is the rate to plan with.",
                        bare_rate(rate)));
  const std::string text = answer_text(answer, Format::kMarkdown, Detail::kSummary);
  for (const std::string& part :
       {"(90 % confidence interval: " + range_text(found.within_target.value()),
        std::string("in a run near that rate, the disk was busy"),
        fmt::format("raftperf run a --rate {}\n", rate)}) {
    EXPECT_NE(text.find(part), std::string::npos) << part << text;
  }
  EXPECT_EQ(to_json(answer)["systems"][0]["confirmed_by"]["measure_s"], 30);
  EXPECT_EQ(answer.systems[0].curve.size(), 2U);
}

TEST(CapacityText, ASearchHasNoComfortZoneOrKnee) {
  const Inputs inputs{.rows = steady_runs(5)};
  const Subject subject(inputs, analysis::kDefaultTarget);
  for (const Section& section : make_analysis(subject).sections) {
    EXPECT_TRUE(section.id != "comfort" && section.id != "knee") << section.title;
  }
}

TEST(CapacityText, AP99IsQuotedOnlyFromTwentySecondsAtItsRate) {
  EXPECT_EQ(miss_text(analysis::answer(steady_runs(6)).systems.at(0)), "the target is missed");
  EXPECT_TRUE(miss_text(analysis::answer(steady_runs(7)).systems.at(0)).starts_with("p99 is 11."));
}

TEST(CapacityText, AnEdgeThatAnEvictedDatabaseSetIsSuspect) {
  auto rows = searched({{"a", 10'000}});
  for (SweepRow& row : rows) {
    if (row.trial == "ladder" && row.offered_per_s > 10'000) {
      row.rig = RigStatus::kSuspect;
      row.rig_reasons = conclude::Codes("database_evicted");
    }
  }
  EXPECT_EQ(analysis::answer(rows).systems.at(0).doubt,
            "SUSPECT: the machine dropped the database from its page cache");
}

TEST(CapacityText, ADoubtAboutTheThroughputAloneIsShown) {
  auto answer = analysis::answer(searched({{"a", 10'000}}));
  answer.systems.at(0).throughput_doubt = "SUSPECT: cold";
  EXPECT_NE(answer_text(answer).find("a: the throughput is SUSPECT: cold"), std::string::npos);
}

TEST(CapacityText, ALowerBoundBehindTheRunnerUpIsNamedAndNotCalledLevelWithTheFirst) {
  auto answer = analysis::answer(searched({{"a", 40'000}, {"b", 20'000}, {"c", 1500}}));
  analysis::Contrast& a_to_c = answer.pairs.at(1).contrasts.at(Question::kThroughput);
  a_to_c.interval.value().low = 0;
  EXPECT_EQ(throughput_sentence(answer),
            "a completes the most writes: 2.00 times b. That leaves out c, whose throughput is "
            "only a lower bound.");
  a_to_c.change = 1.1;
  EXPECT_TRUE(throughput_sentence(answer).starts_with("In throughput, a and c cannot be told"));
}

TEST(CapacityText, ADoubtAboutTheEdgeDoesNotHideOneAboutTheThroughput) {
  auto answer = analysis::answer(searched({{"a", 40'000}}));
  answer.systems.at(0).doubt = "SUSPECT: scatter";
  answer.systems.at(0).throughput_doubt = "SUSPECT: compiling";
  EXPECT_NE(answer_text(answer, Format::kMarkdown).find("the throughput is SUSPECT: compiling"),
            std::string::npos);
}

TEST(CapacityText, ARateThatOthersShareIsNotCalledTheHighest) {
  std::vector<SweepRow> rows;
  for (const char* system : {"a", "b", "c", "d"}) {
    rows.emplace_back(analysis::comfortable(rows.size() < 3 ? 700 : 500)).system = system;
  }
  EXPECT_TRUE(
      answer_sentence(analysis::answer(rows)).ends_with("700/s or more, like 2 of the 3 others."));
}

TEST(CapacityText, AWideIntervalDoesNotMoveASystemUpTheTable) {
  auto answer = analysis::answer(searched({{"a", 40'000}, {"b", 20'000}, {"c", 10'000}}));
  answer.systems.at(1).ranks.at(Question::kThroughput).best = 3;
  answer.systems.at(2).ranks.at(Question::kThroughput).best = 2;
  EXPECT_EQ(order_by(Question::kThroughput, answer), (std::vector<std::size_t>{0, 1, 2}));
}

TEST(CapacityText, NamesAHighestRateThatWasMeasuredAndNotConfirmed) {
  auto rows = searched({{"a", 10'000}});
  std::erase_if(rows, [](const SweepRow& row) { return row.offered_per_s > 9700; });
  *std::ranges::find(rows, "confirmation", &SweepRow::trial)->offered_per_s = 9000;
  const std::string text = answer_text(analysis::answer(rows));
  EXPECT_NE(text.find("9,700/s, the highest load measured"), std::string::npos) << text;
}

TEST(CapacityText, TheSameTrialsAnswerOtherTargets) {
  auto rows = searched({{"a", 10'000}});
  for (SweepRow& row : rows) {
    row.p99_ns = 7'000'000;
  }
  const Table table = other_targets_table(analysis::answer(rows));
  EXPECT_EQ(table.columns.at(1).title, "p99 up to 5 ms");
  EXPECT_EQ(table.rows.at(0).at(1).text, "< 9,000/s");
  EXPECT_EQ(table.rows.at(0).at(3).text, "10,000/s");
}

TEST(CapacityText, AQuickBenchDoesNotHideTheRatesOfOtherRuns) {
  auto answer = analysis::answer(searched({{"a", 50'000}}));
  answer.systems.at(0).capacity->rounds = 3;
  answer.systems.at(0).capacity->passes = 0;
  EXPECT_EQ(answer_text(answer, Format::kMarkdown).find("within p99"), std::string::npos);
  answer.systems.push_back(analysis::answer(std::vector{analysis::comfortable(700)}).systems.at(0));
  EXPECT_NE(answer_text(answer, Format::kMarkdown).find("| ≥ 700/s |"), std::string::npos);
}

TEST(CapacityText, ASystemWithoutAnEdgeLosesToOneAboveItsThroughput) {
  auto rows = searched({{"a", 50'000}, {"b", 10'000}});
  add_stalls(rows, "b", 20);
  const auto answer = analysis::answer(rows);
  ASSERT_FALSE(answer.systems.at(1).capacity->within_target);
  ASSERT_TRUE(answer.systems.at(1).capacity->lacks_hold);
  EXPECT_EQ(rank_text(answer.systems.at(1)), "2");
}

TEST(CapacityText, TheHeadlineNamesASystemThatAQuestionLeavesOut) {
  auto rows = searched({{"a", 40'000}, {"b", 20'000}, {"c", 10'000}});
  std::erase_if(rows, [](const SweepRow& row) { return row.system == "a" && row.pass == 3U; });
  const std::string headline = answer_sentence(analysis::answer(rows));
  EXPECT_NE(headline.find("b sustains the most"), std::string::npos) << headline;
  EXPECT_NE(headline.find("That leaves out a, which had too few trials."), std::string::npos)
      << headline;
}

TEST(CapacityText, ScatterLeavesNoConfirmedRateButTheThroughputAndTheRatios) {
  auto rows = searched({{"a", 50'000}, {"b", 10'000}});
  add_stalls(rows, "a", 2);
  const auto answer = analysis::answer(rows);
  EXPECT_TRUE(to_json(answer)["systems"][0]["confirmed_per_s"].is_null());
  EXPECT_TRUE(answer.systems[0].doubt.starts_with("SUSPECT: the machine or the client"));
  const std::string range = range_text(answer.systems[0].capacity->within_target.value());
  const std::string text = answer_text(answer, Format::kMarkdown, Detail::kSummary);
  for (const std::string& part :
       {"a sustains the most: " + range + "/s (not confirmed)", range + "/s |",
        std::string("a long run missed the target at 48,500/s")}) {
    EXPECT_NE(text.find(part), std::string::npos) << part << " not in:\n" << text;
  }
  EXPECT_NEAR(answer.contrast(0, 1, Question::kThroughput).change.value(), 5, 0.01);
}

TEST(CapacityText, OnePassThatMissesAtEveryRateDoesNotDecideAnOrder) {
  auto rows = searched({{"a", 50'000}, {"b", 10'000}});
  add_stalls(rows, "a", 50);
  const auto answer = analysis::answer(rows);
  EXPECT_FALSE(answer.systems[0].rank || answer.systems[1].rate_per_s);
  EXPECT_NE(answer.systems[1].doubt, "");
}

TEST(CapacityText, TwoPassesRankNothing) {
  auto rows = searched({{"a", 10'000}});
  std::erase_if(rows, [](const SweepRow& row) { return row.pass == 3U; });
  const auto system = analysis::answer(rows).systems.at(0);
  EXPECT_NE(system.doubt, "");
  EXPECT_FALSE(system.rank);
}

TEST(CapacityText, ASearchOfAnEarlierReleaseSaysThatItsEdgeWasRecomputed) {
  auto rows = searched({{"a", 10'000}});
  std::erase_if(rows, [](const SweepRow& row) { return row.trial == "confirmation"; });
  for (SweepRow& row : rows) {
    row.trial = row.trial == "ladder" ? "confirm" : row.trial;
    row.pass.reset();
    store_target({}, row);
  }
  const auto answer = analysis::answer(rows);
  EXPECT_TRUE(answer_sentence(answer).ends_with("/s (9,700 to 10,000)."));
  EXPECT_EQ(answer.systems[0].doubt, "");
  EXPECT_NE(capacity_caveats(answer).at(0).find("recomputed"), std::string::npos);
}

TEST(CapacityText, OverlappingRangesAreNotRanked) {
  const auto answer = analysis::answer(searched({{"a", 50'000}, {"b", 10'200}, {"c", 10'000}}));
  EXPECT_EQ(answer.systems[0].rank, 1U);
  EXPECT_FALSE(answer.systems[1].rank || answer.systems[2].rank);
  EXPECT_EQ(rank_text(answer.systems[1]), "2-3");
  EXPECT_EQ(answer_sentence(answer),
            "a completes the most writes: 4.90 times b, 5.00 times c. In p50, a, b and c cannot be "
            "told apart. With p99 up to 10 ms, a sustains the most: 48,500/s.");
}

TEST(CapacityText, NoSystemIsAheadOfOneThatWasNotMeasured) {
  const auto with_missing = [](const std::map<std::string, double>& systems) {
    auto answer = analysis::answer(searched(systems));
    answer.add_unmeasured("z", "it is not built");
    return answer_sentence(answer);
  };
  EXPECT_EQ(with_missing({{"a", 50'000}}).find("the most"), std::string::npos);
  EXPECT_TRUE(with_missing({{"a", 50'000}, {"b", 10'000}}).ends_with(" Not compared: z."));
}

TEST(CapacityText, ATieAtTheTopLeavesTheOtherRanksAndOneShortSentence) {
  const auto answer = analysis::answer(searched(
      {{"a", 51'000}, {"b", 50'000}, {"c", 20'000}, {"d", 9000}, {"e", 4000}, {"f", 2000}}));
  EXPECT_EQ(answer.pairs.size(), 15U);
  EXPECT_EQ(rank_text(answer.systems[0]), "1-2");
  for (std::size_t i = 2; i < answer.systems.size(); ++i) {
    EXPECT_EQ(answer.systems[i].rank, i + 1);
  }
  const std::string sentence = answer_sentence(answer);
  EXPECT_TRUE(
      sentence.starts_with("a completes the most writes: from 1.02 times b to 26 times f. "))
      << sentence;
  EXPECT_TRUE(sentence.ends_with(" With p99 up to 10 ms, a and b cannot be told apart."))
      << sentence;
  EXPECT_EQ(pair_table(answer).rows.size(), 3 * (1 + 5U));
}

/// Five rounds at the common rate.
void add_references(std::vector<SweepRow>& rows,
                    const std::map<std::string, std::int64_t>& p50_us) {
  std::erase_if(rows, [](const SweepRow& row) { return row.trial == "reference"; });
  for (std::uint64_t round = 1; round <= 5; ++round) {
    for (const auto& [system, us] : p50_us) {
      SweepRow& row = rows.emplace_back(analysis::comfortable(1000, us));
      row.system = system;
      row.trial = "reference";
      row.repeat = round;
      row.leader_cpu_us = static_cast<double>(us) / 2;
      row.follower_cpu_us = static_cast<double>(us) / 4;
    }
  }
}

TEST(CapacityText, AnswersThatDisagreeComeWithTheirCause) {
  auto rows = searched({{"a", 10'000}, {"b", 20'000}});
  add_references(rows, {{"a", 400}, {"b", 200}});
  for (SweepRow& row : rows) {
    if (row.system == "a" && row.trial == "peak") {
      row.achieved_per_s = 30'000;
      row.offered_per_s = 36'000;
    } else if (row.system == "a") {
      row.bottleneck_code = "stalls";
      row.stalled_share = 0.02;
    }
  }
  const auto answer = analysis::answer(rows);
  EXPECT_EQ(
      answer_sentence(answer),
      "a completes the most writes: 1.50 times b. b has the lowest median latency. a has a higher "
      "one, because "
      "at 1,000/s it takes 150 us more CPU time per operation. With p99 up to 10 ms, b "
      "sustains the most: 19,400/s. a sustains less, because it stalls for 2.00 % of the time.");
  const auto json = to_json(answer);
  EXPECT_EQ(json["systems"][0]["label"], "b");
  EXPECT_EQ(json["systems"][0]["rank"], 1);
  EXPECT_EQ(json["systems"][0]["max_throughput"]["rank_range"]["best"], 2);
  EXPECT_EQ(json["systems"][1]["stalled_share"], 0.02);
  EXPECT_EQ(json["pairs"][0]["p50"]["standing"], "better");
  EXPECT_EQ(std::get<Table>(answer_blocks(answer).front().content).rows.at(0).at(0).text, "a");
}

TEST(CapacityText, WithoutALongRunTheRangeStandsAlone) {
  auto rows = searched({{"a", 10'000}});
  std::erase_if(rows, [](const SweepRow& row) { return row.trial == "confirmation"; });
  const auto answer = analysis::answer(rows);
  EXPECT_TRUE(answer_sentence(answer).ends_with("a sustains 9,700 to 10,000/s (not confirmed)."));
  EXPECT_EQ(answer.systems.at(0).doubt, "");
  EXPECT_EQ(answer_text(answer).find("raftperf run"), std::string::npos);
}

TEST(CapacityText, ASystemDoesNotSustainTheMostIfAnotherHasAHigherConfirmedRate) {
  auto rows = searched({{"a", 20'000}, {"b", 10'000}});
  ASSERT_TRUE(analysis::answer(rows).contrast(0, 1, Question::kEdge).decided());
  *std::ranges::find(rows, "confirmation", &SweepRow::trial)->offered_per_s = 9000;
  EXPECT_TRUE(answer_sentence(analysis::answer(rows))
                  .ends_with("a has the highest estimated limit, but only 9,000/s is confirmed."));
  std::ranges::find(rows, "confirmation", &SweepRow::trial)->p99_ns = 50'000'000;
  EXPECT_EQ(analysis::answer(rows).contrast(0, 1, Question::kEdge).verdict(),
            analysis::Verdict::kUnresolved);
}

TEST(CapacityText, ASystemThatHadToKeepItsDisturbedPassesCannotLoseToOneThatDidNot) {
  auto rows = searched({{"a", 12'000}, {"b", 10'000}});
  for (SweepRow& row : rows) {
    row.steal_percent = row.pass == 1U || (row.system == "b" && row.pass == 2U) ? 5 : 0;
  }
  const auto answer = analysis::answer(rows);
  EXPECT_EQ(answer.systems.at(0).capacity->left_out, 1U);
  EXPECT_FALSE(answer.contrast(0, 1, Question::kEdge).decided());
  EXPECT_FALSE(answer.contrast(0, 1, Question::kThroughput).decided());
}

TEST(CapacityText, InterferenceDoesNotHideThatTheClientWasTheLimit) {
  auto rows = searched({{"a", 50'000}, {"b", 10'000}});
  for (SweepRow& row : rows) {
    row.bottleneck_code = row.system == "b" ? "client" : "";
    row.rig = RigStatus::kSuspect;
    row.rig_reasons = conclude::Codes("rig_share_p99 steal");
  }
  const auto answer = analysis::answer(rows);
  EXPECT_EQ(answer.systems.at(1).capacity->bound, analysis::Bound::kClient);
  EXPECT_FALSE(answer.contrast(0, 1, Question::kEdge).decided());
}

TEST(CapacityText, AnOrderOnSharedCoresIsOneOfCpuCost) {
  auto rows = searched({{"a", 50'000}, {"b", 10'000}});
  for (SweepRow& row : rows) {
    row.placement = "sharing this machine with the client";
    row.bottleneck_code = "cores";
  }
  const auto answer = analysis::answer(rows);
  EXPECT_TRUE(capacity_caveats(answer).at(0).ends_with(
      "limit for a and b. The order may differ on separate machines."));
  EXPECT_EQ(capacity_cells(answer.systems[0]).back().text, "CPUs");
}

TEST(CapacityText, TrialsUnderASecondGiveARoughResult) {
  auto rows = searched({{"a", 10'000}});
  rows.front().measure_s = 0.4;
  EXPECT_TRUE(answer_sentence(analysis::answer(rows)).ends_with(" 9,700/s."));
  add_stalls(rows, "a", 2);
  EXPECT_TRUE(
      answer_sentence(analysis::answer(rows)).ends_with("/s (not confirmed; a rough result)."));
}

TEST(CapacityText, ALowerBoundIsNamedAndLeavesTheRanksAboveItOpen) {
  auto rows = searched({{"a", 50'000}, {"b", 10'000}, {"c", 3000}});
  for (SweepRow& row : rows) {
    row.bottleneck_code = row.system == "b" ? "client" : "";
    row.rig = RigStatus::kSuspect;
    row.rig_reasons = conclude::Codes("rig_share_p99");
  }
  const auto answer = analysis::answer(rows);
  EXPECT_FALSE(answer.systems[0].rank || answer.systems[1].rank);
  EXPECT_EQ(answer.systems[2].rank, 3U);
  EXPECT_TRUE(answer_sentence(answer).ends_with(", a and b cannot be told apart."));
  EXPECT_EQ(capacity_caveats(answer).at(0), "The load generator was the limit for b.");
  const auto pairs = to_json(answer)["pairs"];
  EXPECT_TRUE(pairs[0]["low"].is_null() && pairs[2]["high"].is_null()) << pairs;
}

TEST(CapacityText, TheLimitOfALeaderCoreIncludesSaturatedTrials) {
  auto rows = searched({{"a", 50'000}});
  for (SweepRow& row : rows) {
    row.leader_cpu_us = row.trial == "peak" ? 10 : 40;
  }
  EXPECT_EQ(analysis::answer(rows).systems[0].core_per_s, 100'000);
}

TEST(CapacityText, MissesOnADisturbedMachineAreNotChargedToTheSystem) {
  auto rows = searched({{"a", 50'000}});
  for (SweepRow& row : rows) {
    row.p99_ns = 25'000'000;
    row.rig = RigStatus::kSuspect;
    row.rig_reasons = conclude::Codes("drift steal");
  }
  const auto answer = analysis::answer(rows);
  EXPECT_EQ(answer_sentence(answer),
            "a completes at least 50,000 writes/s. No run gives a sustained rate. CPU time taken "
            "by other programs or virtual machines "
            "was the limit for a.");
  EXPECT_FALSE(answer.systems[0].rank);
  EXPECT_EQ(to_json(answer)["systems"][0]["bound_by"], "interference");
  EXPECT_EQ(answer_text(answer).find("baseline"), std::string::npos);
}

TEST(CapacityText, OneTrialsBottleneckIsQuotedOnlyIfItAgreesWithTheHeadline) {
  for (const bool last_is_typical : {true, false}) {
    auto rows = searched({{"a", 10'000}});
    for (SweepRow& row : rows) {
      row.placement = "sharing this machine with the client";
      row.bottleneck_code = last_is_typical || row.pass < 3U ? "cores" : "none";
      row.bottleneck = row.bottleneck_code;
    }
    const auto answer = analysis::answer(rows);
    EXPECT_NE(answer_text(answer).find("This machine's shared CPUs"), std::string::npos);
    EXPECT_EQ(answer.systems[0].bottleneck, "cores");
  }
}

TEST(CapacityText, TheCommonestBottleneckIsQuotedAlsoAmongNeighbours) {
  for (const std::string usual : {"cores", "disk"}) {
    auto rows = searched({{"a", 10'000}});
    const auto last = std::ranges::max(rows, {}, &SweepRow::pass).pass;
    for (SweepRow& row : rows) {
      row.placement = "sharing this machine with the client";
      row.steal_percent = 5;
      row.bottleneck_code = row.pass < last ? usual : "stalls";
      row.bottleneck = row.bottleneck_code;
    }
    const auto system = to_json(analysis::answer(rows))["systems"][0];
    EXPECT_EQ(system["bound_by"], "interference");
    EXPECT_EQ(system["bottleneck"], usual);
  }
}

TEST(CapacityText, EveryFormHasTheSameFigures) {
  Inputs inputs{.rows = searched({{"a", 50'000}, {"b", 10'000}})};
  inputs.rows.front().auto_warmup = "unsettled";
  const auto answer = analysis::answer(inputs.rows);
  const auto json = to_json(answer)["systems"][0];
  EXPECT_NEAR(json["rate_per_s"].get<double>(), 50'000, 500);
  EXPECT_EQ(json["max_throughput"]["rate_per_s"], 50'000);
  EXPECT_EQ(json["at_common_rate"]["leader_cpu_us"], 100);
  const std::string range = range_text(
      {.low_per_s = json["range_per_s"]["low"], .high_per_s = json["range_per_s"]["high"]});
  for (const std::string& text :
       {answer_text(answer), answer_text(answer, report::Format::kMarkdown),
        text_page(make_report(inputs), Detail::kFull)}) {
    for (const char* part : {range.c_str(), "50,000/s", "at 1,000/s", "settled"}) {
      EXPECT_NE(text.find(part), std::string::npos) << part << " not in:\n" << text;
    }
  }
}

analysis::Answer with_unsettled(const std::string& system) {
  auto rows = searched({{"a", 50'000}, {"b", 10'000}});
  std::ranges::find(rows, system, &SweepRow::system)->auto_warmup = "unsettled";
  return analysis::answer(rows);
}

TEST(CapacityText, ASystemThatWasStillWarmingUpIsSuspectAndCannotLose) {
  const auto answer = with_unsettled("b");
  EXPECT_EQ(answer.systems[0].doubt, "");
  EXPECT_TRUE(answer.systems[1].doubt.starts_with("SUSPECT: the warm-up never settled"));
  EXPECT_FALSE(answer.contrast(0, 1, Question::kEdge).decided());
  EXPECT_FALSE(answer.contrast(0, 1, Question::kThroughput).decided());
  EXPECT_EQ(rank_text(answer.systems[1]), "1-2");
  EXPECT_TRUE(pair_table(answer).rows.at(1).at(1).text.starts_with("at most "));
}

TEST(CapacityText, ASystemThatWasStillWarmingUpCanWin) {
  const auto answer = with_unsettled("a");
  EXPECT_EQ(rank_text(answer.systems[0]), "1");
  EXPECT_NE(answer_text(answer, report::Format::kMarkdown).find("| at least "), std::string::npos);
}

TEST(CapacityText, AViolationOnAnyMachineLeadsTheReport) {
  Inputs inputs{.rows = searched({{"a", 50'000}})};
  inputs.rows.back().safety = SafetyStatus::kViolated;
  inputs.rows.back().machine = "another";
  EXPECT_TRUE(make_report(inputs).standfirst.starts_with("SAFETY VIOLATED: a."));
}

}  // namespace
}  // namespace raftperf::report
