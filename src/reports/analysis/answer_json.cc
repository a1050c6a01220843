// SPDX-License-Identifier: Apache-2.0
//
// The capacity result and its target as JSON; docs/RECORD_FORMAT.md describes it.
#include <cmath>
#include <nlohmann/json.hpp>

#include "analysis/findings.h"
#include "base/enum_name.h"
#include "base/json_text.h"

namespace raftperf::analysis {
namespace {

using record::Json;

Json text_json(const std::string& text) { return text.empty() ? Json(nullptr) : Json(text); }

Json range_json(const std::optional<RateRange>& range) {
  return range ? Json{{"low", range->low_per_s}, {"high", range->high_per_s}} : Json(nullptr);
}

Json bound_json(Bound bound) {
  return enum_name(
      bound, {"system", "cores", "client", "baseline", "interference", "untried", "in_flight"});
}

Json ranks_json(const SystemAnswer& system, Question question) {
  const auto found = system.ranks.find(question);
  return found == system.ranks.end()
             ? Json(nullptr)
             : Json{{"best", found->second.best}, {"worst", found->second.worst}};
}

Json throughput_json(const SystemAnswer& system, const Capacity& capacity) {
  return capacity.throughput
             ? Json{{"rate_per_s", capacity.throughput->estimate_per_s},
                    {"range_per_s", range_json(capacity.throughput)},
                    {"bound_by", bound_json(capacity.throughput_bound)},
                    {"degrades", capacity.degrades},
                    {"rounds", capacity.rounds},
                    {"clients", optional_json(capacity.clients)},
                    {"failed_share",
                     capacity.rounds > 0 ? Json(capacity.failed_share) : Json(nullptr)},
                    {"rank_range", ranks_json(system, Question::kThroughput)},
                    {"doubt", text_json(system.throughput_doubt)}}
             : Json(nullptr);
}

Json common_json(const SystemAnswer& system) {
  const std::optional<Point>& point = system.common;
  if (!point) {
    return nullptr;
  }
  Json json{{"rate_per_s", point->offered_per_s},
            {"p50_us", micros_json(point->p50_ns)},
            {"p99_us", micros_json(point->p99_ns)},
            {"client_cpu_us", optional_json(point->client_cpu_us)},
            {"rank_range", ranks_json(system, Question::kLatency)}};
  for (std::size_t i = 0; i < kCostMetrics.size(); ++i) {
    json[std::string(kCostMetrics[i].key)] = optional_json(point->costs[i]);
  }
  return json;
}

Json curve_json(const SystemAnswer& system) {
  const auto micros = [](double ns) {
    return micros_json(std::optional<std::int64_t>(std::llround(ns)));
  };
  Json curve = Json::array();
  for (const MergedRate& each : system.curve) {
    curve.push_back(
        {{"rate_per_s", each.rate_per_s},
         {"passes", each.passes},
         {"measure_s", each.measure_s},
         {"p50_us", micros(each.p50_ns)},
         {"p99_us", micros(each.p99.estimate_ns)},
         {"p99_range_us", {{"low", micros(each.p99.low_ns)}, {"high", micros(each.p99.high_ns)}}}});
  }
  return curve;
}

Json other_targets_json(const SystemAnswer& system) {
  Json others = Json::array();
  for (const auto& [target, capacity] : system.other_targets) {
    const auto& estimated_limit = capacity.within_target;
    others.push_back(
        {{"target", to_json(target)},
         {"rate_per_s", estimated_limit ? Json(estimated_limit->estimate_per_s) : Json(nullptr)},
         {"range_per_s", range_json(estimated_limit)}});
  }
  return others;
}

Json confirmation_json(const HeldRate& held) {
  return {{"runs", held.runs},
          {"measure_s", held.measure_s},
          {"max_inflight", optional_json(held.max_inflight)},
          {"spans_snapshot", optional_json(held.spans_snapshot)},
          {"folder", text_json(held.folder)},
          {"command", text_json(held.command)}};
}

Json system_json(const SystemAnswer& system) {
  const Capacity capacity = system.capacity.value_or(Capacity{});
  const auto& held = capacity.held;
  return {{"system", system.conditions.system},
          {"label", system.label},
          {"rate_per_s", optional_json(system.rate_per_s)},
          {"confirmed_per_s", held ? Json(held->rate_per_s) : Json(nullptr)},
          {"confirmed_by", held ? confirmation_json(*held) : Json(nullptr)},
          {"refuted_per_s", capacity.refuted_per_s},
          {"range_per_s", range_json(capacity.within_target)},
          {"varies_by", text_json(system.varies_by)},
          {"rank", optional_json(system.rank)},
          {"rank_range", ranks_json(system, Question::kEdge)},
          {"stalled_share", optional_json(system.stalled_share)},
          {"throughput_drift", optional_json(system.drift)},
          {"rough", capacity.rough},
          {"recomputed", capacity.recomputed},
          {"passes", capacity.passes > 0
                         ? Json{{"counted", capacity.passes}, {"left_out", capacity.left_out}}
                         : Json(nullptr)},
          {"curve", curve_json(system)},
          {"other_targets", other_targets_json(system)},
          {"bound_by", system.capacity ? bound_json(capacity.bound) : Json(nullptr)},
          {"in_flight_limit", optional_json(capacity.in_flight_limit)},
          {"max_throughput", throughput_json(system, capacity)},
          {"at_common_rate", common_json(system)},
          {"warmup_unsettled", system.unsettled},
          {"failed_runs", system.failed_runs},
          {"limited_by", enum_name(system.limit, {"system", "range", "machine", "not_measured"})},
          {"missed_per_s", optional_json(system.missed_per_s)},
          {"missed", to_json(system.missed)},
          {"bottleneck", system.bottleneck.empty() ? Json(nullptr) : Json(system.bottleneck)},
          {"missed_below_per_s", system.missed_below_per_s},
          {"at_per_s", system.at.runs > 0 ? Json(system.at.offered_per_s) : Json(nullptr)},
          {"runs", system.at.runs},
          {"p50_us", micros_json(system.at.p50_ns)},
          {"p95_us", micros_json(system.at.p95_ns)},
          {"p99_us", micros_json(system.at.p99_ns)},
          {"p99_9_us", micros_json(system.at.p99_9_ns)},
          {"leader_cpu_us", optional_json(system.at.leader_cpu_us)},
          {"follower_cpu_us", optional_json(system.at.follower_cpu_us)},
          {"client_cpu_us", optional_json(system.at.client_cpu_us)},
          {"core_per_s", optional_json(system.core_per_s)},
          {"durability", text_json(system.conditions.durability)},
          {"protocol", text_json(system.row.protocol)},
          {"snapshot_entries", optional_json(system.row.snapshot_entries)},
          {"limitations", text_json(system.row.limitations)},
          {"deciding_settings", text_json(system.row.deciding_settings)},
          {"title", system.title()},
          {"request_bytes", optional_json(system.row.request_bytes)},
          {"payload_bytes", optional_json(system.row.payload_bytes)},
          {"doubt", text_json(system.doubt)}};
}

Json pairs_json(const Answer& answer) {
  Json pairs = Json::array();
  for (const SystemPair& pair : answer.pairs) {
    Json json{{"a", answer.systems[pair.a].label}, {"b", answer.systems[pair.b].label}};
    json.update(to_json(pair.contrasts.at(Question::kEdge)));
    json["max_throughput"] = to_json(pair.contrasts.at(Question::kThroughput));
    json["p50"] = to_json(pair.contrasts.at(Question::kLatency));
    json["interleaved"] = pair.interleaved;
    pairs.push_back(std::move(json));
  }
  return pairs;
}

}  // namespace

Json to_json(const Contrast& contrast) {
  const auto number = [](double value) {
    return value > 0 && std::isfinite(value) ? Json(value) : Json(nullptr);
  };
  const Shift::Interval interval = contrast.interval.value_or(Shift::Interval{});
  return {{"ratio", number(contrast.change.value_or(0))},
          {"low", number(interval.low)},
          {"high", number(interval.high)},
          {"decided", contrast.decided()},
          {"standing", to_string(contrast.verdict())},
          {"basis",
           contrast.change ? Json(enum_name(contrast.basis, {"apart", "rounds"})) : Json(nullptr)}};
}

Json to_json(const Target& target) {
  return {{"p95_us", micros_json(target.p95_max_ns)},
          {"p99_us", micros_json(target.p99_max_ns)},
          {"p99_9_us", micros_json(target.p99_9_max_ns)},
          {"p99_over_p50", optional_json(target.p99_over_p50_max)},
          {"p99_of", record::to_text(target.p99_of_max_ns)}};
}

Json to_json(const Answer& answer) {
  Json systems = Json::array();
  for (const SystemAnswer& system : answer.systems) {
    systems.push_back(system_json(system));
  }
  Json findings = Json::array();
  for (const conclude::Statement& each : answer.statements) {
    findings.push_back(
        {{"code", each.code}, {"effect", to_string(each.effect)}, {"text", each.text}});
  }
  return {{"safety_violations", answer.violations},
          {"findings", findings},
          {"measurement_versions", answer.measurement_versions},
          {"target", to_json(answer.target)},
          {"unlike", answer.unlike},
          {"systems", systems},
          {"pairs", pairs_json(answer)},
          {"turn_check", to_json(answer.slice_check)},
          {"rising_rounds", answer.rising_rounds}};
}

}  // namespace raftperf::analysis
