// SPDX-License-Identifier: Apache-2.0
#include "report/timeline_layers.h"

#include <fmt/format.h>
#include <hdr/hdr_histogram.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <map>
#include <nlohmann/json.hpp>

#include "base/text_input.h"
#include "base/units.h"
#include "kubernetes/report/watch_text.h"
#include "record/csv_lines.h"
#include "report/run_series.h"

namespace raftperf::report {
namespace {

using record::Json;

constexpr double kColumnsMax = 150;
constexpr double kRowsPerDecade = 10;
constexpr double kMarksPerLaneMax = 300;
constexpr std::size_t kLanesMax = 10;
constexpr int kNodesMax = 64;
// A log may give these without a length.
constexpr std::array kMaintenance{record::cause::kSnapshot, record::cause::kCompaction,
                                  record::cause::kDefragmentation,
                                  record::cause::kGarbageCollection};

/// Divides the window into columns of whole seconds.
struct Columns {
  explicit Columns(const record::WindowRecord& window)
      : end_s(window.measure_s), step_s(std::max(1.0, std::ceil(end_s / kColumnsMax))) {}

  [[nodiscard]] bool holds(double at_s) const { return at_s >= 0 && at_s < end_s; }
  [[nodiscard]] double from(double at_s) const { return std::floor(at_s / step_s) * step_s; }
  [[nodiscard]] double to(double from_s) const { return std::min(from_s + step_s, end_s); }

  double end_s;
  double step_s;
};

struct Span {
  double at_s;
  double length_s;
  std::string text;
};

Json marks_json(std::vector<Span> spans, double window_s) {
  std::ranges::stable_sort(spans, {}, &Span::at_s);
  Json marks = Json::array();
  for (auto first = spans.begin(); first != spans.end();) {
    auto last = first;
    auto longest = first;
    double end_s = 0;
    for (; last != spans.end() && last->at_s <= first->at_s + window_s / kMarksPerLaneMax; ++last) {
      longest = last->length_s > longest->length_s ? last : longest;
      end_s = std::max(end_s, last->at_s + last->length_s);
    }
    marks.push_back({{"t", std::max(0.0, first->at_s)},
                     {"end", std::min(end_s, window_s)},
                     {"count", last - first},
                     {"longest", std::round(1e6 * longest->length_s)},
                     {"text", longest->text}});
    first = last;
  }
  return marks;
}

struct Resource {
  const char* column;
  const char* title;
  const char* unit;
};
constexpr std::array kResources{Resource{"p99_us", "watch lag, p99", "us"},
                                Resource{"cpu_share", "CPU, of one core", "%"},
                                Resource{"disk_written_per_s", "dirtied on disk", "B/s"},
                                Resource{"sync_mean_us", "mean sync time", "us"},
                                Resource{"resident_bytes", "resident memory", "B"}};

/// The highest value by node, and by the start of a column.
using NodeValues = std::map<int, std::map<double, double>>;

void read_resources(std::string_view csv, const Columns& columns,
                    std::array<NodeValues, kResources.size()>& resources) {
  analysis::CsvLines lines(csv);
  const std::vector<std::string> header = lines.next().value_or(analysis::CsvLine()).cells;
  while (const auto line = lines.next()) {
    const auto number = [&header, &cells = line->cells](std::string_view name) {
      const auto i = static_cast<std::size_t>(std::ranges::find(header, name) - header.begin());
      const bool is_there = i < std::min(header.size(), cells.size());
      const double value = is_there ? parse_digits<double>(cells[i]).value_or(-1) : -1;
      return std::isfinite(value) ? value : -1;
    };
    const double second = number("second");
    const double node = number("node");
    if (!columns.holds(second) || node < 0 || node >= kNodesMax) {
      continue;
    }
    for (std::size_t i = 0; i < kResources.size(); ++i) {
      if (const double value = number(kResources.at(i).column); value >= 0) {
        double& highest = resources.at(i)[static_cast<int>(node)][columns.from(second)];
        highest = std::max(highest, value);
      }
    }
  }
}

}  // namespace

std::string_view response_tag(const record::RunRecord& record) {
  // Up to measurement version 2 the log of a closed loop had no other tag.
  return record.mode == "closed" && record.measurement_version < 3 ? "service" : "response";
}

Json heat_json(const RunInput& run) {
  const Columns columns(run.record.window);
  std::map<std::pair<double, int>, std::int64_t> counts;
  const auto add = [&](double at_s, const hdr_histogram& histogram) {
    if (!columns.holds(at_s)) {
      return;
    }
    const double from_s = columns.from(at_s);
    for_each_count(histogram, [&](std::int64_t value, std::int64_t count) {
      const auto ns = static_cast<double>(hdr_median_equivalent_value(&histogram, value));
      counts[{from_s, static_cast<int>(kRowsPerDecade * std::log10(std::max(1.0, ns / 1e3)))}] +=
          count;
    });
  };
  // A damaged log still shows what precedes the damage.
  (void)read_intervals(run.folder / "run.hlog", response_tag(run.record), add);
  const auto edge_us = [](int row) {
    return std::round(100 * std::pow(10, row / kRowsPerDecade)) / 100;
  };
  Json cells = Json::array();
  for (const auto& [place, count] : counts) {
    cells.push_back({place.first, columns.to(place.first), edge_us(place.second),
                     edge_us(place.second + 1), count});
  }
  return cells;
}

std::string cause_text(std::string code) {
  std::ranges::replace(code, '_', ' ');
  return code.starts_with("cpu") ? "CPU" + code.substr(3) : code;
}

Json lanes_json(const record::RunRecord& record) {
  std::map<std::string, std::vector<Span>> stalls;
  for (const record::StallRecord& stall : record.stalls.value_or(record::StallsRecord()).list) {
    stalls["stall: " + cause_text(stall.cause)].push_back(
        {stall.at_s, stall.length_ms / 1e3, fmt::format("{} operations waited", stall.operations)});
  }
  std::map<std::string, std::vector<Span>> events;
  for (const auto& stall : record.watch.value_or(record::WatchRecord()).stalls) {
    events["watch stall"].push_back({stall.at_s, stall.length_s, during_text(stall.during)});
  }
  for (const record::EventRecord& event : record.cluster.events) {
    const double length_s = event.length_s.value_or(0);
    if ((event.length_s || std::ranges::count(kMaintenance, event.code) > 0 ||
         event.code.starts_with("member_")) &&
        event.at_s + length_s >= 0 && event.at_s <= record.window.measure_s) {
      const std::string node = event.node ? fmt::format("node{} ", *event.node) : "";
      events[cause_text(event.code)].push_back({event.at_s, length_s, node + event.detail});
    }
  }
  Json lanes = Json::array();
  for (const auto* kind : {&stalls, &events}) {
    for (const auto& [label, spans] : *kind) {
      if (lanes.size() < kLanesMax) {
        lanes.push_back({{"label", label},
                         {"stall", kind == &stalls},
                         {"marks", marks_json(spans, std::max(0.0, record.window.measure_s))}});
      }
    }
  }
  return lanes;
}

Json resources_json(const RunInput& run) {
  const Columns columns(run.record.window);
  std::array<NodeValues, kResources.size()> resources;
  for (const char* file : {"watch.csv", "nodes.csv"}) {
    const auto csv = read_text_file(run.folder / file, {.bytes = 256 * kMebibyte});
    read_resources(csv ? std::string_view(*csv) : "", columns, resources);
  }
  Json panels = Json::array();
  for (std::size_t i = 0; i < kResources.size(); ++i) {
    Json lines = Json::array();
    bool is_used = false;
    for (const auto& [node, values] : resources.at(i)) {
      Json points = Json::array();
      for (const auto& [from_s, value] : values) {
        points.push_back({(from_s + columns.to(from_s)) / 2, value});
        is_used = is_used || value > 0;
      }
      lines.push_back({{"node", node}, {"points", std::move(points)}});
    }
    if (is_used) {
      const Resource& resource = kResources.at(i);
      panels.push_back({{"title", resource.title}, {"unit", resource.unit}, {"lines", lines}});
    }
  }
  return panels;
}

}  // namespace raftperf::report
