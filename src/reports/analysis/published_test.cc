// SPDX-License-Identifier: Apache-2.0
//
// The published sweep against the figures that were published with it, worked out by others
// and by hand; and the same rows disturbed, against what follows by another argument.
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <random>
#include <regex>

#include "analysis/findings.h"
#include "analysis/rows_for_test.h"

namespace raftperf::analysis {
namespace {

using Rates = std::vector<double>;

const Series& find(const Findings& findings, const std::string& system) {
  for (const Series& series : findings.series) {
    if (series.conditions.system == system) {
      return series;
    }
  }
  throw std::runtime_error("no " + system);
}

const Series& published(const std::string& system) {
  static const Findings findings = analyze(published_rows());
  return find(findings, system);
}

TEST(Published, ComfortZonesByBound) {
  const std::map<std::string, Rates> expected{{"braft", {140e3, 150e3, 150e3, 160e3, 160e3}},
                                              {"openraft", {30e3, 60e3, 85e3, 85e3, 85e3}},
                                              {"aeron", {400e3, 400e3, 400e3, 400e3, 400e3}}};
  const Rates bounds{2.0, 2.5, 3.0, 3.5, 6.0};
  for (const auto& [system, zones] : expected) {
    for (std::size_t i = 0; i < bounds.size(); ++i) {
      const auto& sensitivity = published(system).sensitivity;
      const auto zone =
          std::find_if(sensitivity.begin(), sensitivity.end(),
                       [&](const ComfortZone& each) { return each.p99_over_p50_max == bounds[i]; });
      ASSERT_NE(zone, sensitivity.end());
      EXPECT_EQ(zone->rate_per_s, zones[i]) << system << " at " << bounds[i];
    }
  }
}

TEST(Published, FirstFailingRateAndItsCriterion) {
  struct Expected {
    double rate;
    Criterion criterion;
    double measured;
  };
  const std::map<std::string, Expected> expected{
      {"braft", {160e3, Criterion::kP99OverP50, 7111.0 / 2340}},
      {"openraft", {92e3, Criterion::kDropped, 4211 / (92e3 * 30)}},
      {"aeron", {460e3, Criterion::kDropped, 56328 / (460e3 * 30)}}};
  for (const auto& [system, first] : expected) {
    const Series& series = published(system);
    ASSERT_EQ(series.zone.first_failing_per_s, first.rate) << system;
    const auto failures = series.at(first.rate).failures(kP99OverP50Max);
    ASSERT_EQ(failures.size(), 1U) << system;
    EXPECT_EQ(failures[0].criterion, first.criterion) << system;
    EXPECT_DOUBLE_EQ(failures[0].measured, first.measured) << system;
  }
  EXPECT_EQ(published("aeron").zone.noise_per_s, Rates{290e3});
  EXPECT_EQ(published("braft").zone.noise_per_s, Rates{});
}

TEST(Published, FloorsAndHighestRates) {
  const auto floor = [](const std::string& system) {
    const Series& series = published(system);
    return std::pair(*series.at(*series.p50_floor_per_s).p50_ns / 1000, *series.p50_floor_per_s);
  };
  EXPECT_EQ(floor("aeron"), std::pair(std::int64_t{473}, 50e3));
  EXPECT_EQ(floor("braft"), std::pair(std::int64_t{620}, 10e3));
  EXPECT_EQ(floor("openraft"), std::pair(std::int64_t{864}, 10e3));
  EXPECT_EQ(published("aeron").achieved_max_per_s, 626508);
  EXPECT_EQ(published("braft").achieved_max_per_s, 175323);
  EXPECT_EQ(published("openraft").achieved_max_per_s, 127701);
}

TEST(Published, KneesWithinOneStepOfThoseReadByEye) {
  EXPECT_EQ(published("aeron").knee.p50_steepest_per_s, 460e3);
  EXPECT_EQ(published("braft").knee.p50_steepest_per_s, 160e3);
  EXPECT_EQ(published("openraft").knee.p50_steepest_per_s, 120e3);  // by eye 110,000
  EXPECT_EQ(published("aeron").knee.achieved_short_per_s, 580e3);
  EXPECT_EQ(published("braft").knee.achieved_short_per_s, 175e3);
  EXPECT_EQ(published("openraft").knee.achieved_short_per_s, 110e3);
}

TEST(Published, WhatHoldsInsideTheZone) {
  const Series& openraft = published("openraft");
  ASSERT_TRUE(openraft.line);
  EXPECT_EQ(std::lround(openraft.line->p50_ns_per_1k / 1000), 7);
  EXPECT_EQ(std::lround(openraft.line->p99_ns_per_1k / 1000), 38);
  EXPECT_EQ(std::lround(openraft.line->p50_residual_max_ns / 1000), 75);
  EXPECT_EQ(std::lround(openraft.line->p99_residual_max_ns / 1000), 314);
  EXPECT_EQ(openraft.idling_gain_ns, 523'000);
  EXPECT_EQ(published("braft").idling_gain_ns, 784'000);
  EXPECT_EQ(published("aeron").p50_spread_ns, 68'000);
}

TEST(Published, WhereDropsClimbAndStayClimbing) {
  EXPECT_EQ(published("aeron").drops_climb_from_per_s, 580e3);
  EXPECT_EQ(published("braft").drops_climb_from_per_s, 150e3);
  EXPECT_EQ(published("openraft").drops_climb_from_per_s, 40e3);
}

TEST(Published, OrderOfRowsDoesNotMatter) {
  std::vector<SweepRow> rows = published_rows();
  std::mt19937 generator(1);
  const auto by_system = [](const Findings& findings) {
    std::map<std::string, std::string> text;
    for (const auto& series : to_json(findings)) {
      text[series["system"]] = series.dump();
    }
    return text;
  };
  const auto expected = by_system(analyze(rows));
  for (int i = 0; i < 100; ++i) {
    std::shuffle(rows.begin(), rows.end(), generator);
    EXPECT_EQ(by_system(analyze(rows)), expected);
  }
}

/// The rows of the published sweep with which a disturbance starts, and how each does under
/// the default bound: P passes, F fails. Read off the published tables.
const std::map<std::string, std::string> kVerdicts{
    {"aeron", "PPPPPPPFPPPFFFF"}, {"braft", "PPPPPPPPFFF"}, {"openraft", "PPPPPPPPPPFFFFFF"}};

/// The comfort zone as a grammar: passing rates, between them at most single failing ones.
std::size_t zone_length(const std::string& verdicts) {
  std::smatch match;
  std::regex_search(verdicts, match, std::regex("^(P+(F(?=P))?)*"));
  return static_cast<std::size_t>(match.length());
}

void expect_zone(const std::vector<SweepRow>& rows, const std::string& verdicts,
                 const std::string& what) {
  const Findings findings = analyze(rows);
  ASSERT_EQ(findings.series.size(), 1U);
  const std::size_t length = zone_length(verdicts);
  const ComfortZone& zone = findings.series[0].zone;
  EXPECT_EQ(zone.rate_per_s, length == 0 ? std::nullopt : rows[length - 1].offered_per_s) << what;
  EXPECT_EQ(zone.first_failing_per_s,
            length == rows.size() ? std::nullopt : rows[length].offered_per_s)
      << what;
  const auto noise =
      std::count(verdicts.begin(), verdicts.begin() + static_cast<std::ptrdiff_t>(length), 'F');
  EXPECT_EQ(zone.noise_per_s.size(), static_cast<std::size_t>(noise)) << what;
}

std::vector<SweepRow> published_rows_of(const std::string& system) {
  std::vector<SweepRow> rows = published_rows();
  rows.erase(std::remove_if(rows.begin(), rows.end(),
                            [&](const SweepRow& row) { return row.system != system; }),
             rows.end());
  return rows;
}

TEST(Published, OneCellMovedOverEachLimit) {
  using Change = void (*)(SweepRow&);
  const std::map<std::string, Change> changes{
      {"achieved 98.9 %", [](SweepRow& row) { row.achieved_per_s = 0.989 * *row.offered_per_s; }},
      {"dropped 0.1 %",
       [](SweepRow& row) {
         row.dropped = static_cast<std::uint64_t>(*row.offered_per_s * *row.measure_s / 1000);
       }},
      {"p99 over 3 x p50", [](SweepRow& row) { row.p99_ns = 3 * *row.p50_ns + 1; }}};
  for (const auto& [system, verdicts] : kVerdicts) {
    const std::vector<SweepRow> rows = published_rows_of(system);
    expect_zone(rows, verdicts, system);
    for (std::size_t i = 0; i < rows.size(); ++i) {
      for (const auto& [name, change] : changes) {
        std::vector<SweepRow> disturbed = rows;
        change(disturbed[i]);
        std::string expected = verdicts;
        expected[i] = 'F';
        expect_zone(disturbed, expected, system + " row " + std::to_string(i) + ": " + name);
      }
    }
  }
}

TEST(Published, OneCellMovedUpToEachLimit) {
  for (const auto& [system, verdicts] : kVerdicts) {
    std::vector<SweepRow> rows = published_rows_of(system);
    for (SweepRow& row : rows) {
      row.achieved_per_s = 0.99 * *row.offered_per_s;
      row.dropped = static_cast<std::uint64_t>(*row.offered_per_s * *row.measure_s / 1000) - 1;
      row.p99_ns = 3 * *row.p50_ns;
    }
    expect_zone(rows, std::string(rows.size(), 'P'), system);
  }
}

TEST(Published, OneRowRemoved) {
  for (const auto& [system, verdicts] : kVerdicts) {
    for (std::size_t i = 0; i < verdicts.size(); ++i) {
      std::vector<SweepRow> rows = published_rows_of(system);
      rows.erase(rows.begin() + static_cast<std::ptrdiff_t>(i));
      expect_zone(rows, std::string(verdicts).erase(i, 1), system + " " + std::to_string(i));
    }
  }
}

}  // namespace
}  // namespace raftperf::analysis
