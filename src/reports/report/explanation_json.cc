// SPDX-License-Identifier: Apache-2.0
//
// The result of `explain` as it is stored.

#include <nlohmann/json.hpp>

#include "base/escape.h"
#include "base/json_input.h"
#include "base/json_text.h"
#include "base/prefixed.h"
#include "base/text_input.h"
#include "report/explanation.h"

namespace raftperf::report {
namespace {

using analysis::Explanation;
using analysis::WaitCount;

record::Json wait_count_json(const WaitCount& waits) {
  record::Json medians = record::Json::array();
  for (const analysis::DelayedMedian& each : waits.medians) {
    medians.push_back({{"delay_ms", each.delay_ms}, {"p50_ms", optional_json(each.median_ms)}});
  }
  return {{"count", optional_json(waits.count)}, {"why_not", waits.why_not}, {"medians", medians}};
}

record::Json waits_json(const analysis::Waits& waits) {
  return {{"round_trips", wait_count_json(waits.round_trips)},
          {"syncs", wait_count_json(waits.syncs)}};
}

// The readers throw where a field is missing or of another type.

template <typename T>
std::optional<T> stored_field(const record::Json& json, const char* key) {
  return json.contains(key) && !json.at(key).is_null() ? std::optional(json.at(key).get<T>())
                                                       : std::nullopt;
}

std::string stored_text(const record::Json& json, const char* key) {
  return printable_text(stored_field<std::string>(json, key).value_or(""));
}

WaitCount stored_count(const record::Json& json) {
  WaitCount waits{.count = stored_field<double>(json, "count"),
                  .why_not = stored_text(json, "why_not")};
  for (const record::Json& each : json.at("medians")) {
    waits.medians.push_back({.delay_ms = each.at("delay_ms").get<double>(),
                             .median_ms = stored_field<double>(each, "p50_ms")});
  }
  return waits;
}

Explanation stored_system(const record::Json& json) {
  const auto waits = [&json](const char* load) {
    return analysis::Waits{stored_count(json.at(load).at("round_trips")),
                           stored_count(json.at(load).at("syncs"))};
  };
  Explanation each{.system = stored_text(json, "system"),
                   .title = stored_text(json, "title"),
                   .idle = waits("idle"),
                   .loaded = waits("loaded"),
                   .undelayed_ms = stored_field<double>(json.at("p50_ms"), "no_delays"),
                   .is_disturbed = json.value("disturbed", false),
                   .first_write = stored_text(json, "first_write"),
                   .has_unseen_syncs = json.value("unseen_syncs", false),
                   .waits_for_leader_disk = stored_field<bool>(json, "waits_for_leader_disk")};
  for (const record::Json& setting : json.value("deciding_settings", record::Json::array())) {
    each.deciding_settings.push_back(printable_text(setting.get<std::string>()));
  }
  if (const record::Json distant = json.value("distant", record::Json()); !distant.is_null()) {
    each.knobs = {.settings = stored_text(distant, "set"),
                  .median_ms = distant.at("p50_ms").get<double>()};
  }
  return each;
}

Explained stored_result(const record::Json& json) {
  Explained explained{.systems = {},
                      .operation = stored_text(json, "operation"),
                      .rate_per_s = json.at("rate_per_s").get<double>(),
                      .why_no_network = stored_text(json, "why_no_network"),
                      .rtt_ms = stored_field<double>(json, "rtt_ms"),
                      .sync_ms = stored_field<double>(json, "sync_time_ms")};
  for (const record::Json& system : json.at("systems")) {
    explained.systems.push_back(stored_system(system));
  }
  for (const record::Json& each : json.value("findings", record::Json::array())) {
    if (const std::string code = stored_text(each, "code");
        conclude::find_definition(code) != nullptr) {
      explained.statements.push_back(conclude::statement(code, stored_text(each, "text")));
    }
  }
  // Release 0.7 stored no findings, so its headline stands for them.
  if (const record::Json& conclusion = json.at("conclusion");
      explained.statements.empty() && conclusion.at("exit_status") != 0) {
    explained.statements.push_back(
        conclude::statement("check_unfinished", stored_text(conclusion, "headline")));
  }
  return explained;
}

}  // namespace

record::Json explanation_json(const Explained& explained) {
  using record::Json;
  const conclude::Conclusion conclusion = conclusion_on(explained);
  Json systems = Json::array();
  for (const Explanation& each : explained.systems) {
    const auto parts = each.parts();
    systems.push_back(
        {{"system", each.system},
         {"title", each.title},
         {"disturbed", each.is_disturbed},
         {"first_write", each.first_write},
         {"unseen_syncs", each.has_unseen_syncs},
         {"waits_for_leader_disk", optional_json(each.waits_for_leader_disk)},
         {"deciding_settings", each.deciding_settings},
         {"idle", waits_json(each.idle)},
         {"loaded", waits_json(each.loaded)},
         {"p50_ms",
          {{"no_delays", optional_json(each.undelayed_ms)},
           {"zones", optional_json(each.zones_ms())},
           {"regions", optional_json(each.regions_ms())},
           {"predicted", explained.rtt_ms || explained.sync_ms
                             ? optional_json(each.predicted_ms(explained.rtt_ms, explained.sync_ms))
                             : Json()}}},
         {"parts_ms", parts ? Json{{"network", parts->network_ms},
                                   {"disk", parts->disk_ms},
                                   {"rest", parts->rest_ms}}
                            : Json()},
         {"distant", each.knobs ? Json{{"set", each.knobs->settings},
                                       {"p50_ms", each.knobs->median_ms},
                                       {"decides", each.knobs_decide()}}
                                : Json()}});
  }
  Json findings = Json::array();
  for (const conclude::Statement& each : explained.statements) {
    findings.push_back({{"code", each.code}, {"text", each.text}});
  }
  return {
      {"conclusion",
       {{"headline", conclusion.headline}, {"exit_status", static_cast<int>(conclusion.status)}}},
      {"operation", explained.operation},
      {"rate_per_s", explained.rate_per_s},
      {"why_no_network", explained.why_no_network},
      {"rtt_ms", optional_json(explained.rtt_ms)},
      {"sync_time_ms", optional_json(explained.sync_ms)},
      {"findings", findings},
      {"systems", systems}};
}

Result<std::optional<Explained>> stored_explanation(std::span<const std::filesystem::path> paths) {
  std::optional<Explained> found;
  for (const std::filesystem::path& path : paths) {
    const std::filesystem::path file =
        path.filename() == "explain.json" ? path : path / "explain.json";
    if (std::error_code ignored; !std::filesystem::exists(file, ignored)) {
      continue;
    }
    if (paths.size() > 1) {
      return Error::invalid(path.string() + " has results of explain")
          .advise("open them alone, or name one of its runs");
    }
    TRY_ASSIGN(const std::string text, read_text_file(file, kJsonLimits));
    TRY_ASSIGN(const record::Json json, prefixed(file.string() + ": ", parse_json_input(text)));
    try {
      found = stored_result(json);
    } catch (const record::Json::exception& error) {
      return Error::invalid("{}: not a result of explain: {}", file.string(), error.what());
    }
  }
  return found;
}

}  // namespace raftperf::report
