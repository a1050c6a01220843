// SPDX-License-Identifier: Apache-2.0
//
// Findings and comparisons as JSON; docs/RECORD_FORMAT.md describes it.
#include <algorithm>
#include <nlohmann/json.hpp>

#include "analysis/comparison.h"
#include "analysis/findings.h"
#include "base/json_text.h"

namespace raftperf::analysis {
namespace {

using record::Json;

Json text_json(const std::string& text) { return text.empty() ? Json(nullptr) : Json(text); }

Json zone_json(const ComfortZone& zone) {
  return {{"p99_over_p50_bound", zone.p99_over_p50_max},
          {"rate_per_s", optional_json(zone.rate_per_s)},
          {"first_failing_per_s", optional_json(zone.first_failing_per_s)},
          {"noise_per_s", zone.noise_per_s}};
}

Json edge_json(const Series& series) {
  if (!series.zone.rate_per_s) {
    return nullptr;
  }
  const Point& edge = series.at(*series.zone.rate_per_s);
  return {{"rate_per_s", edge.offered_per_s},
          {"p50_us", micros_json(edge.p50_ns)},
          {"p99_us", micros_json(edge.p99_ns)},
          {"p99_over_p50", optional_json(edge.p99_over_p50())}};
}

Json first_failing_json(const Series& series) {
  if (!series.zone.first_failing_per_s) {
    return nullptr;
  }
  const Point& point = series.at(*series.zone.first_failing_per_s);
  const std::vector<Failure> failures = point.failures(series.zone.p99_over_p50_max);
  return {{"rate_per_s", point.offered_per_s},
          {"criterion", to_string(failures.front().criterion)},
          {"criteria", to_json(failures)}};
}

Json line_json(const std::optional<Line>& line) {
  if (!line) {
    return nullptr;
  }
  return {{"from_per_s", line->from_per_s},
          {"to_per_s", line->to_per_s},
          {"p50_us_per_1k", line->p50_ns_per_1k / 1000},
          {"p99_us_per_1k", line->p99_ns_per_1k / 1000},
          {"p50_residual_max_us", line->p50_residual_max_ns / 1000},
          {"p99_residual_max_us", line->p99_residual_max_ns / 1000}};
}

Json hysteresis_json(const std::optional<Hysteresis>& hysteresis) {
  if (!hysteresis) {
    return nullptr;
  }
  return {{"comfort_zone_up_per_s", optional_json(hysteresis->zone_up_per_s)},
          {"comfort_zone_down_per_s", optional_json(hysteresis->zone_down_per_s)},
          {"widest_rate_per_s", hysteresis->widest_per_s},
          {"p50_up_us", micros_json(hysteresis->p50_up_ns)},
          {"p50_down_us", micros_json(hysteresis->p50_down_ns)}};
}

Json repeated_json(const std::optional<RepeatedZones>& zones) {
  if (!zones) {
    return nullptr;
  }
  return {{"repeats", zones->repeats},
          {"lowest_per_s", optional_json(zones->lowest_per_s)},
          {"highest_per_s", optional_json(zones->highest_per_s)}};
}

Json points_json(const Series& series) {
  Json points = Json::array();
  for (const Point& point : series.points) {
    points.push_back({{"offered_per_s", point.offered_per_s},
                      {"achieved_per_s", point.achieved_per_s},
                      {"p50_us", micros_json(point.p50_ns)},
                      {"p99_us", micros_json(point.p99_ns)},
                      {"dropped_share", point.dropped_share},
                      {"failed_share", point.failed_share},
                      {"runs", point.runs},
                      {"began_busy", series.began_busy_per_s.contains(point.offered_per_s)},
                      {"overloaded", series.overloaded_per_s.contains(point.offered_per_s)},
                      {"suspect", series.suspect_per_s.contains(point.offered_per_s)},
                      {"comfortable", point.failures(series.zone.p99_over_p50_max).empty()}});
  }
  return points;
}

Json series_json(const Series& series) {
  Json zones = Json::array();
  for (const ComfortZone& zone : series.sensitivity) {
    zones.push_back(zone_json(zone));
  }
  const auto& floor = series.p50_floor_per_s;
  return {{"system", series.conditions.system},
          {"label", series.label},
          {"burst", optional_json(series.conditions.burst)},
          {"profile", text_json(series.conditions.profile)},
          {"durability", text_json(series.conditions.durability)},
          {"placement", text_json(series.conditions.placement)},
          {"nodes", optional_json(series.conditions.nodes)},
          {"cluster", text_json(series.conditions.cluster)},
          {"version", text_json(series.conditions.version)},
          {"machine", text_json(series.conditions.machine)},
          {"build", text_json(series.conditions.build)},
          {"variant", text_json(series.conditions.variant)},
          {"p99_over_p50_bound", series.zone.p99_over_p50_max},
          {"comfort_zones", zones},
          {"edge", edge_json(series)},
          {"first_failing", first_failing_json(series)},
          {"repeated_zones", repeated_json(series.repeated_zones)},
          {"p50_floor_us", floor ? micros_json(series.at(*floor).p50_ns) : Json(nullptr)},
          {"p50_floor_rate_per_s", optional_json(floor)},
          {"knee_per_s", optional_json(series.knee.p50_steepest_per_s)},
          {"knee_signals",
           {{"p50_steepest_from_per_s", optional_json(series.knee.p50_steepest_per_s)},
            {"first_failing_per_s", optional_json(series.zone.first_failing_per_s)},
            {"achieved_short_per_s", optional_json(series.knee.achieved_short_per_s)}}},
          {"repeat", series.hump ? Json{{"from_per_s", series.hump->from_per_s},
                                        {"to_per_s", series.hump->to_per_s}}
                                 : Json(nullptr)},
          {"max_sustained_per_s", optional_json(series.achieved_max_per_s)},
          {"line", line_json(series.line)},
          {"idling_gain_us", micros_json(series.idling_gain_ns)},
          {"p50_spread_us", micros_json(series.p50_spread_ns)},
          {"drops_climb_from_per_s", optional_json(series.drops_climb_from_per_s)},
          {"hysteresis", hysteresis_json(series.hysteresis)},
          {"points", points_json(series)}};
}

}  // namespace

Json to_json(const std::vector<Failure>& failures) {
  Json list = Json::array();
  for (const Failure& failure : failures) {
    list.push_back({{"criterion", to_string(failure.criterion)},
                    {"measured", failure.measured},
                    {"limit", failure.limit}});
    if (!failure.part.empty()) {
      list.back()["part"] = failure.part;
    }
  }
  return list;
}

Json to_json(const Findings& findings) {
  Json list = Json::array();
  for (const Series& series : findings.series) {
    list.push_back(series_json(series));
  }
  return list;
}

namespace {

Json differences_json(const std::vector<Difference>& differences) {
  Json list = Json::array();
  for (const Difference& difference : differences) {
    list.push_back({{"what", difference.what}, {"a", difference.a}, {"b", difference.b}});
  }
  return list;
}

/// Latencies in us, as everywhere outside of the program.
std::string name_of(Metric metric) {
  std::string name(to_string(metric));
  std::replace(name.begin(), name.end(), ' ', '_');
  return name + (is_latency(metric) ? "_us" : metric == Metric::kAchieved ? "_per_s" : "_share");
}

/// `unit` is that of the medians in JSON, in those of `effect`.
Json effect_json(const Effect& effect, double unit) {
  const auto median = [unit](const std::optional<double>& value) {
    return value ? Json(*value / unit) : Json(nullptr);
  };
  const auto end = [&effect](double Shift::Interval::*side) {
    return effect.interval ? Json((*effect.interval).*side) : Json(nullptr);
  };
  return {{"a", median(effect.a)},
          {"b", median(effect.b)},
          {"change", optional_json(effect.change)},
          {"low", end(&Shift::Interval::low)},
          {"high", end(&Shift::Interval::high)},
          {"visible", optional_json(effect.visible)},
          {"confidence_max", effect.confidence_max},
          {"verdict", effect.words()},
          {"standing", to_string(effect.stated)}};
}

Json costs_json(const std::vector<CostEffect>& costs) {
  Json json = Json::object();
  for (const CostEffect& cost : costs) {
    json[std::string(cost.figure->key)] = effect_json(cost.effect, 1);
  }
  return json;
}

Json effects_json(const Effects& effects) {
  Json json = Json::object();
  for (std::size_t i = 0; i < effects.size(); ++i) {
    if (applies(kMetrics[i], effects[i])) {
      json[name_of(kMetrics[i])] = effect_json(effects[i], is_latency(kMetrics[i]) ? 1000 : 1);
    }
  }
  return json;
}

}  // namespace

Json to_json(const Comparison& comparison) {
  Json points = Json::array();
  for (const ComparedPoint& point : comparison.points) {
    Asked asked = point.asked;
    if (point.max_inflight) {
      asked.try_emplace("max_inflight", std::to_string(*point.max_inflight));
    }
    points.push_back({{"asked", asked},
                      {"runs_a", point.runs_a},
                      {"runs_b", point.runs_b},
                      {"effects", effects_json(point.effects)},
                      {"costs", costs_json(point.costs)}});
  }
  return {{"confidence", kConfidence},
          {"unfair", differences_json(comparison.unlike)},
          {"changed", differences_json(comparison.changes)},
          {"points", points},
          {"together", effects_json(comparison.together)},
          {"costs", costs_json(comparison.costs)},
          {"notes", comparison.notes}};
}

}  // namespace raftperf::analysis
