// SPDX-License-Identifier: Apache-2.0
//
// The target on its way from the options through the record to every command.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <map>
#include <nlohmann/json.hpp>
#include <random>

#include "analysis/run_verdict.h"
#include "base/json_text.h"
#include "cli/options.h"
#include "record/results_folder.h"
#include "report/report.h"
#include "report/run_conclusion.h"
#include "report/temporary_folder_for_test.h"

namespace raftperf::cli {
namespace {

using analysis::Target;
using record::RunRecord;
/// Latency limits in ms, by the name of a percentile or a part.
using Limits = std::map<std::string, std::int64_t>;

constexpr std::int64_t kMillisecond = 1'000'000;
constexpr std::array kLimitNames{"p95", "p99", "p99.9", "update", "list"};

Options options_with(const Limits& limits, const std::string& workload = "") {
  Options options;
  std::string parts;
  for (const auto& [name, ms] : limits) {
    if (record::find_option(name) != nullptr) {
      EXPECT_TRUE(options.give(name, fmt::format("{}ms", ms)).ok());
    } else {
      parts += fmt::format("{}{}={}ms", parts.empty() ? "" : ",", name, ms);
    }
  }
  EXPECT_TRUE(parts.empty() || options.give("p99-of", parts).ok());
  EXPECT_TRUE(workload.empty() || options.give("workload", workload).ok());
  return options;
}

Target resolved(const Limits& limits, const std::string& workload = "") {
  return run::target_of(options_with(limits, workload)).value();
}

record::LatencyRecord latency(std::int64_t p99_ms) {
  record::LatencyRecord all{.max = 4 * p99_ms * kMillisecond, .count = 1000};
  for (std::size_t i = 0; i < all.quantiles.size(); ++i) {
    all.quantiles.at(i) = p99_ms * kMillisecond * static_cast<std::int64_t>(i + 1) / 4;
  }
  return all;
}

void add_verb(const char* verb, std::int64_t p99_ms, RunRecord& run) {
  run.verbs.push_back({verb, {.books = {.scheduled = 50, .ok = 50}, .response = latency(p99_ms)}});
}

RunRecord carried(std::int64_t p99_ms) {
  RunRecord run{.system = "etcd", .mode = "open"};
  run.window = {.measure_s = 10, .offered_per_s = 100, .achieved_per_s = 100};
  run.books = {.scheduled = 1000, .sent = 1000, .ok = 1000};
  run.response = latency(p99_ms);
  run.rig.status = RigStatus::kValid;
  run.load.status = LoadStatus::kCarried;
  return run;
}

class StoredTarget : public report::FolderTest {
 protected:
  report::Inputs stored(RunRecord run, const Target& target) {
    run.target = target;
    return report::read_inputs({write("run.json", json_text(record::to_json(run)))}).value();
  }

  std::int64_t any_ms() { return std::int64_t{4} << random_() % 12; }
  bool one_in(unsigned count) { return random_() % count == 0; }

  RunRecord any_run() {
    RunRecord run = carried(any_ms());
    for (const char* verb : {"update", "list"}) {
      if (!one_in(3)) {
        add_verb(verb, any_ms(), run);
      }
    }
    if (one_in(4)) {
      run.load.status = LoadStatus::kFaulted;
      run.options.push_back({"fault", "kill-leader@2s", "flag"});
      run.faults.push_back({.fault = "kill-leader@2s", .at_s = 2, .confirmed = true});
      run.undisturbed = latency(any_ms());
    } else if (one_in(4)) {
      run.window.offered_per_s.reset();
      for (const double rate : {100.0, 200.0}) {
        run.steps.push_back({.from_per_s = rate, .to_per_s = rate, .response = latency(any_ms())});
      }
    } else if (one_in(4)) {
      run.mode = "closed";
      run.window.offered_per_s.reset();
    } else if (one_in(4)) {
      run.change = {.quantity = "p50_us", .before = 100, .after = 900};
    }
    return run;
  }

  /// A limit that `target` lacks, or a lower one.
  std::pair<std::string, std::int64_t> any_tighter(const Target& target) {
    const std::size_t i = random_() % kLimitNames.size();
    const auto* part = std::ranges::find(record::kParts, kLimitNames.at(i));
    const auto now =
        part == record::kParts.end()
            ? target.*analysis::kTargetPercentiles.at(i).second
            : target.p99_of_max_ns.at(static_cast<std::size_t>(part - record::kParts.begin()));
    const std::int64_t ms = 16 * any_ms();
    return {kLimitNames.at(i), now ? std::min(ms, *now / kMillisecond) : ms};
  }

  /// Reads the target as `analyze` and `report` do.
  static void expect_agreement(const report::Inputs& inputs, const Limits& given,
                               const conclude::Conclusion& of_run) {
    const Target target = target_for(run::given_target(options_with(given)).value(), inputs.rows);
    const report::Subject subject(inputs, target);
    EXPECT_EQ(report::make_analysis(subject).standfirst, of_run.headline);
    const report::Document page = report::make_report(inputs, target);
    EXPECT_EQ(page.standfirst, of_run.headline);
    EXPECT_EQ(page.status == kInvalid, of_run.status == kInvalid);
    for (const analysis::SystemAnswer& system : subject.answer.systems) {
      EXPECT_EQ(system.rate_per_s.has_value(),
                analysis::judge_run(inputs.runs.front().record, target).is_met());
    }
  }

  // NOLINTNEXTLINE(cert-msc32-c,cert-msc51-cpp,bugprone-random-generator-seed): it must repeat
  std::mt19937 random_{66};
};

TEST_F(StoredTarget, ATighterOneNeverPassesWhatFailedAndAllCommandsAgree) {
  std::map<ExitStatus, int> statuses;
  for (int round = 0; round < 60; ++round) {
    const RunRecord run = any_run();
    const std::string workload = one_in(2) ? "kubernetes:100" : "";
    Limits limits;
    bool has_failed = false;
    for (int tightening = 0; tightening < 4; ++tightening) {
      const Target before = resolved(limits, workload);
      const auto [name, ms] = any_tighter(before);
      limits[name] = ms;
      const Target target = resolved(limits, workload);
      const conclude::Conclusion now = report::run_conclusion(run, target);
      SCOPED_TRACE(fmt::format("round {}, {}={}ms: {}", round, name, ms, now.headline));
      has_failed = has_failed || report::run_conclusion(run, before).status != kDone;
      EXPECT_FALSE(has_failed && now.status == kDone);
      EXPECT_EQ(now.status == kSlow || now.status == kInvalid,
                now.headline.find("(limit ") != std::string::npos ||
                    now.headline.find("slower than the target") != std::string::npos ||
                    now.headline.find("was not checked") != std::string::npos);
      ++statuses[now.status];
      expect_agreement(stored(run, target), {}, now);
      expect_agreement(stored(run, before), {{name, ms}}, now);
    }
  }
  for (const ExitStatus status : {kDone, kSlow, kInvalid}) {
    EXPECT_GT(statuses[status], 10) << status;
  }
}

TEST_F(StoredTarget, AnOptionLeavesTheOtherLimitsOfTheWorkload) {
  const Target own = resolved({}, "kubernetes:100");
  Target expected = own;
  expected.p99_of_max_ns[record::kListPart] = 5000 * kMillisecond;
  EXPECT_EQ(resolved({{"list", 5000}}, "kubernetes:100"), expected);
  expected = own;
  expected.p99_max_ns = 7 * kMillisecond;
  EXPECT_EQ(resolved({{"p99", 7}}, "kubernetes:100"), expected);
  EXPECT_EQ(report::run_conclusion(carried(1960), resolved({{"p95", 5000}}, "kubernetes")).status,
            kSlow);
}

TEST_F(StoredTarget, OnlyALimitThatTheUserGaveNeedsSamples) {
  const auto asked = report::run_conclusion(carried(4), resolved({{"list", 1}}));
  EXPECT_EQ(asked.status, kInvalid);
  EXPECT_EQ(asked.headline,
            "The target was not checked: no list was timed. etcd sustained 100/s: p50 1 ms, p99 4 "
            "ms. The measurement is VALID.");
  const auto implied = report::run_conclusion(carried(4), resolved({}, "kubernetes"));
  EXPECT_EQ(implied.status, kDone);
  EXPECT_EQ(implied.headline.find("list"), std::string::npos) << implied.headline;
}

TEST_F(StoredTarget, AnOlderRecordHasThatOfItsOptions) {
  const auto row = analysis::sweep_row(
      record::read_record("tests/releases/739149b8/kubernetes/run.json").value());
  EXPECT_EQ(target_for({}, {&row, 1}).p99_max_ns, 1000 * kMillisecond);
}

TEST_F(StoredTarget, DifferentOnesGiveTheStrictestLimits) {
  std::vector<analysis::SweepRow> rows(2);
  store_target(resolved({{"p99", 6}, {"p95", 2}}), rows[0]);
  store_target(resolved({{"p99", 5}}), rows[1]);
  EXPECT_EQ(target_for({}, rows), resolved({{"p99", 5}, {"p95", 2}}));
}

TEST_F(StoredTarget, ATableKeepsItAndOlderRowsHaveTheDefault) {
  RunRecord run = carried(14);
  const analysis::SweepRow old = analysis::sweep_row(run);
  EXPECT_TRUE(target_for({}, {&old, 1}).is_default());
  run.target = resolved({}, "kubernetes:100");
  std::string text = analysis::sweep_csv_header() + sweep_csv_line(analysis::sweep_row(run));
  const Target own = *run.target;
  run.target = resolved({});
  text += sweep_csv_line(analysis::sweep_row(run)) + sweep_csv_line(old);
  EXPECT_EQ(target_for({}, analysis::read_sweep_csv(text).value().rows), own);
  run.target = resolved({{"p99", 10}});
  text += sweep_csv_line(analysis::sweep_row(run));
  EXPECT_EQ(analysis::common_target(analysis::read_sweep_csv(text).value().rows, {}), std::nullopt);
}

}  // namespace
}  // namespace raftperf::cli
