// SPDX-License-Identifier: Apache-2.0
//
// The data of page/node_lanes.js. Times are seconds since the start of the window.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <nlohmann/json.hpp>

#include "base/json_text.h"
#include "base/numbers.h"
#include "record/roles.h"
#include "report/failure_section.h"

namespace raftperf::report {
namespace {

struct TimeSpan {
  double from_s = 0;
  double to_s = 0;

  [[nodiscard]] bool overlaps(double from, double to) const { return from <= to_s && to >= from_s; }
};

struct FaultBand {
  TimeSpan span;
  std::string name;
  std::vector<int> nodes;
};

std::vector<FaultBand> fault_bands(const record::RunRecord& record, double end_s) {
  std::vector<FaultBand> bands;
  for (auto step = record.faults.begin(); step != record.faults.end(); ++step) {
    if (step->healing) {
      continue;
    }
    const auto removal = std::find_if(step, record.faults.end(), [&step](const auto& later) {
      return later.healing && later.fault == step->fault && later.id == step->id;
    });
    const double lasts_to = removal == record.faults.end() ? end_s : removal->at_s;
    bands.push_back({.span = {step->at_s, step->is_instant ? step->at_s : lasts_to},
                     .name = step->fault.substr(0, step->fault.rfind('@')),
                     .nodes = step->nodes});
  }
  return bands;
}

/// The operations of a violation, and the failures.
std::vector<record::OperationSpan> failure_marks(const record::RunRecord& record) {
  std::vector<record::OperationSpan> marks;
  for (const record::WriteViolationRecord& violation : record.verification.violations) {
    for (record::OperationSpan span : violation.spans) {
      span.text = violation.spans.size() > 1
                      ? violation.kind + " writes"
                      : fmt::format("{} {} write{}", count_text(violation.count), violation.kind,
                                    violation.count == 1 ? "" : "s");
      marks.push_back(std::move(span));
    }
  }
  if (const auto& history = record.linearizability;
      history && history->status == SafetyStatus::kViolated) {
    marks.insert(marks.end(), history->spans.begin(), history->spans.end());
  }
  for (const record::FailureRecord& failure : record.failures) {
    marks.push_back({.from_s = failure.at_s,
                     .to_s = failure.at_s,
                     .node = failure.node,
                     .text = failure.detail});
  }
  return marks;
}

/// One node's roles as {from, to, role, term}, and its index as [time, index].
record::Json node_lane(const std::vector<record::RoleRow>& rows, TimeSpan shown,
                       std::uint64_t record::RoleRow::*index) {
  constexpr double kPointsMax = 500;
  record::Json roles = record::Json::array();
  record::Json points = record::Json::array();
  const record::RoleRow* previous = nullptr;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const record::RoleRow& row = rows[i];
    const double from = std::max(row.at_s, shown.from_s);
    const double to = std::min(i + 1 < rows.size() ? rows[i + 1].at_s : HUGE_VAL, shown.to_s);
    if (from > to) {
      continue;
    }
    const bool is_change =
        previous == nullptr || previous->role != row.role || previous->term != row.term;
    if (is_change) {
      roles.push_back({{"from", from}, {"role", row.role}, {"term", row.term}});
    }
    roles.back()["to"] = to;
    if (is_change || to == shown.to_s ||
        to - points.back()[0].get<double>() >= (shown.to_s - shown.from_s) / kPointsMax) {
      points.push_back({from, row.*index});
    }
    previous = &row;
  }
  return {{"node", rows.front().node}, {"roles", roles}, {"points", points}};
}

record::Json lanes_data(const record::RunRecord& record, const std::vector<record::RoleRow>& rows,
                        const std::vector<FaultBand>& bands, TimeSpan shown) {
  const bool has_commit =
      std::ranges::any_of(rows, [](const record::RoleRow& row) { return row.commit_index > 0; });
  std::map<int, std::vector<record::RoleRow>> by_node;
  for (std::size_t node = 0; rows.empty() && node < record.cluster.nodes.size(); ++node) {
    by_node[static_cast<int>(node)] = {
        {.at_s = HUGE_VAL, .node = static_cast<int>(node), .role = ""}};
  }
  for (const record::RoleRow& row : rows) {
    by_node[row.node].push_back(row);
  }
  record::Json data{{"from", shown.from_s},
                    {"to", shown.to_s},
                    {"index", has_commit ? "commit index" : "applied index"},
                    {"lanes", record::Json::array()},
                    {"faults", record::Json::array()},
                    {"marks", record::Json::array()}};
  for (const auto& [node, own] : by_node) {
    data["lanes"].push_back(node_lane(
        own, shown, has_commit ? &record::RoleRow::commit_index : &record::RoleRow::applied_index));
  }
  for (const auto& [span, name, nodes] : bands) {
    if (shown.overlaps(span.from_s, span.to_s)) {
      data["faults"].push_back(
          {{"from", span.from_s}, {"to", span.to_s}, {"text", name}, {"nodes", nodes}});
    }
  }
  for (const record::OperationSpan& mark : failure_marks(record)) {
    if (shown.overlaps(mark.from_s, mark.to_s)) {
      data["marks"].push_back({{"from", mark.from_s},
                               {"to", mark.to_s},
                               {"text", mark.text},
                               {"node", optional_json(mark.node)}});
    }
  }
  return data;
}

/// The failure with the faults that led to it, and with those that follow it closely.
TimeSpan around_failure(double failure_s, const std::vector<FaultBand>& bands, TimeSpan whole) {
  constexpr double kMarginS = 1;
  constexpr double kReachS = 5;
  const TimeSpan close{failure_s - kMarginS, failure_s + kMarginS};
  TimeSpan shown = close;
  for (const FaultBand& band : bands) {
    if (close.overlaps(band.span.from_s, band.span.to_s)) {
      shown.from_s = std::min(shown.from_s, band.span.from_s - (kMarginS / 2));
      shown.to_s = std::max(shown.to_s, band.span.to_s + kMarginS);
    }
  }
  return {std::max({shown.from_s, failure_s - kReachS, whole.from_s}),
          std::min({shown.to_s, failure_s + kReachS, whole.to_s})};
}

}  // namespace

Blocks lane_figures(const RunInput& run) {
  const auto rows = record::read_roles(run.folder / record::kRolesFile);
  if (!rows) {
    return {};
  }
  const record::RunRecord& record = run.record;
  const double failure_s = record::failure_time_s(record);
  constexpr double kAirS = 0.25;
  TimeSpan whole{std::min(0.0, failure_s - kAirS),
                 std::max(record.window.measure_s, failure_s + kAirS)};
  for (const record::OperationSpan& mark : failure_marks(record)) {
    whole.to_s = std::max(whole.to_s, mark.to_s + kAirS);
  }
  const std::vector<FaultBand> bands = fault_bands(record, whole.to_s);
  const auto figure = [&](const char* title, const char* caption, TimeSpan shown) -> Block {
    return {Figures{{.title = title,
                     .caption = caption,
                     .kind = "lanes",
                     .data = lanes_data(record, *rows, bands, shown)}}};
  };
  constexpr const char* kCaption =
      "A bar is the role and term that a node reported, and the line below it is the node's "
      "progress in the log. Faults are purple, and what failed is red.";
  const TimeSpan close = around_failure(failure_s, bands, whole);
  if (2 * (close.to_s - close.from_s) > whole.to_s - whole.from_s) {
    return {figure("What each node did", kCaption, whole)};
  }
  return {figure("What each node did around the failure", kCaption, close),
          figure("The whole run", "", whole)};
}

}  // namespace raftperf::report
