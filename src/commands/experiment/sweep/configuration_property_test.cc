// SPDX-License-Identifier: Apache-2.0
//
// Runs of different configurations never share a row and never resume each other. Equal ones always
// do.
#include <gtest/gtest.h>
#include <rapidcheck.h>

#include <functional>
#include <nlohmann/json.hpp>

#include "analysis/comparison.h"
#include "analysis/findings.h"
#include "analysis/median_rows.h"
#include "experiment/sweep/progress.h"
#include "report/equal_configurations.h"

namespace raftperf::sweep {
namespace {

using record::Json;
using record::RunRecord;

using Change = std::function<void(RunRecord&, Json& environment, const std::string& value)>;

Change in_environment(const char* pointer) {
  return [pointer](RunRecord& /*record*/, Json& environment, const std::string& value) {
    environment[Json::json_pointer(pointer)] = value;
  };
}

Change option(const char* name) {
  return [name](RunRecord& record, Json& /*environment*/, const std::string& value) {
    record.options.push_back({name, value, "flag"});
  };
}

/// Each sets one part of the identity to a value, which is a number.
const std::vector<Change>& parts() {
  static const std::vector<Change> all{
      [](auto& record, auto& /*environment*/, auto& value) { record.cluster.version = value; },
      [](auto& record, auto& /*environment*/, auto& value) {
        record.cluster.server_checksum = value;
      },
      [](auto& record, auto& /*environment*/, auto& value) {
        record.cluster.description_checksum = value;
      },
      [](auto& record, auto& /*environment*/, auto& value) { record.profile = value; },
      [](auto& record, auto& /*environment*/, auto& value) { record.durability = value; },
      [](auto& record, auto& /*environment*/, auto& value) { record.cluster.placement = value; },
      [](auto& record, auto& /*environment*/, auto& value) {
        record.cluster.nodes.resize(std::stoul(value));
      },
      in_environment("/settings/cluster/pipeline"),
      in_environment("/fleet/topology"),
      in_environment("/fleet/machines/0/instance"),
      in_environment("/cpu/model"),
      in_environment("/build/compiler"),
      option("rtt"),
      option("sync_time"),
      option("server_flags"),
      option("flamegraph"),
      option("burst"),
      option("value_size"),
      option("max_inflight")};
  return all;
}

RunRecord run_with(const std::vector<int>& values) {
  RunRecord record;
  record.system = "braft";
  record.mode = "open";
  record.window = {.measure_s = 10, .offered_per_s = 100, .achieved_per_s = 100};
  record.books = {.scheduled = 1000, .sent = 1000, .ok = 1000};
  record.response.quantiles.fill(1000);
  record.response.count = 1000;
  record.rig.status = RigStatus::kValid;
  Json environment{{"fleet", {{"machines", {{{"name", "node0"}, {"processor", "x"}}}}}}};
  for (std::size_t i = 0; i < values.size(); ++i) {
    parts()[i](record, environment, std::to_string(values[i]));
  }
  record.environment = std::make_shared<const Json>(std::move(environment));
  return record;
}

/// The rows of both records, as a table stores them.
std::vector<analysis::SweepRow> rows_of(const RunRecord& a, const RunRecord& b) {
  return analysis::read_sweep_csv(
             analysis::sweep_csv({analysis::sweep_row(a), analysis::sweep_row(b)}))
      ->rows;
}

bool resumes(const RunRecord& stored, const RunRecord& planned) {
  const PlannedPoint point{.point = {.system = "braft", .conditions = "braft"},
                           .conditions = analysis::conditions_of(planned)};
  analysis::SweepRow row = analysis::sweep_row(stored);
  row.folder = point.point.name();
  const auto progress = find_progress(
      {point}, [&planned](std::size_t /*point*/) { return planned.options; }, {row},
      [&stored](const std::string& /*name*/) { return Result(stored); });
  return progress && progress->to_do.empty();
}

std::vector<int> any_values() {
  return *rc::gen::container<std::vector<int>>(parts().size(), rc::gen::inRange(1, 9));
}

TEST(SetUp, RunsThatDifferInOnePartStayApart) {
  for (std::size_t part = 0; part < parts().size(); ++part) {
    EXPECT_TRUE(rc::check([part] {
      std::vector<int> values = any_values();
      const RunRecord a = run_with(values);
      values[part] += *rc::gen::inRange(1, 9);
      const RunRecord b = run_with(values);
      const auto rows = rows_of(a, b);
      const auto series = analysis::analyze(rows).series;
      RC_ASSERT(series.size() == 2U);
      RC_ASSERT(series[0].label != series[1].label);
      RC_ASSERT(analysis::median_rows(rows).size() == 2U);
      RC_ASSERT(!resumes(a, b) && !resumes(b, a));
    })) << "part "
        << part;
  }
}

TEST(SetUp, EqualRunsShareARowAndResumeEachOther) {
  EXPECT_TRUE(rc::check([] {
    const RunRecord a = run_with(any_values());
    RunRecord b = a;
    b.options.push_back({"port_base", "7000", "flag"});
    const auto series = analysis::analyze(rows_of(a, b)).series;
    RC_ASSERT(series.size() == 1U);
    RC_ASSERT(series.front().points.front().runs == 2U);
    RC_ASSERT(resumes(a, b));
  }));
}

TEST(SetUp, ADefaultThatWasTypedMakesNoOther) {
  const std::vector<int> values(parts().size(), 4);
  RunRecord base = run_with(values);
  RunRecord typed = base;
  base.options.insert(base.options.end(), {{"timeout", "10s", "default"}, {"set", "", "default"}});
  typed.options.insert(typed.options.end(),
                       {{"timeout", "10s", "flag"}, {"set", "pipeline=4", "flag"}});
  report::Inputs inputs;
  for (const RunRecord& record : {base, typed}) {
    inputs.runs.push_back({.record = record, .row = analysis::sweep_row(record)});
    inputs.rows.push_back(inputs.runs.back().row);
  }
  unify_variants(inputs);
  EXPECT_EQ(analysis::analyze(inputs.rows).series.size(), 1U);
}

TEST(SetUp, LabelsAndComparisonsNameTheKnobThatDiffers) {
  constexpr std::size_t kPipeline = 7;
  std::vector<int> values(parts().size(), 1);
  const RunRecord one = run_with(values);
  values[kPipeline] = 4;
  const auto rows = rows_of(one, run_with(values));
  EXPECT_EQ(analysis::analyze(rows).series.back().label, "braft, pipeline=4");
  const auto compared = analysis::compare({.rows = {rows[0]}}, {.rows = {rows[1]}});
  ASSERT_TRUE(compared.ok()) << compared.error();
  EXPECT_EQ(compared->changes,
            (std::vector<analysis::Difference>{{"knobs", "pipeline=1", "pipeline=4"}}));
  const auto mixed = analysis::compare({.rows = rows}, {.rows = {rows[1]}});
  ASSERT_FALSE(mixed.ok());
  EXPECT_TRUE(mixed.error().starts_with("A mixes two set-ups")) << mixed.error();
}

}  // namespace
}  // namespace raftperf::sweep
