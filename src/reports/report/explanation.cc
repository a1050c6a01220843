// SPDX-License-Identifier: Apache-2.0
#include "report/explanation.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "base/numbers.h"
#include "record/fault_record.h"
#include "report/answer.h"
#include "report/printed.h"

namespace raftperf::report {
namespace {

using analysis::Explanation;
using analysis::WaitCount;

/// An operation on an idle cluster waits for a whole number of round trips and syncs, unless timers
/// in the servers interfere.
std::string idle_count_text(const WaitCount& waits) {
  return waits.whole() ? std::to_string(*waits.whole())
         : waits.count ? fmt::format("{:.1f}", *waits.count)
                       : "-";
}

std::string loaded_count_text(const WaitCount& waits) {
  return waits.count ? fmt::format("{:.1f}", *waits.count) : "-";
}

std::string milliseconds_text(std::optional<double> ms) {
  return ms ? fmt::format("{:.1f}", *ms) : "-";
}

/// "2 syncs" or "an unknown number of syncs"; empty if no count was tried.
std::string counted_waits(const WaitCount& waits, std::string_view noun) {
  if (!waits.count) {
    return waits.why_not.empty() ? "" : fmt::format("an unknown number of {}s", noun);
  }
  return fmt::format("{} {}{}", idle_count_text(waits), noun, waits.whole() == 1 ? "" : "s");
}

std::string waits_sentence(const Explained& explained) {
  constexpr std::size_t kNamedMax = 3;
  std::vector<std::pair<std::string, std::vector<std::string>>> groups;
  for (const Explanation& each : explained.systems) {
    std::vector<std::string> waits{
        counted_waits(each.idle.round_trips, "round trip"),
        (each.has_unseen_syncs && each.idle.syncs.count ? "at least " : "") +
            counted_waits(each.idle.syncs, "sync")};
    std::erase(waits, "");
    const std::string text = listed(waits);
    const auto same =
        std::ranges::find(groups, text, [](const auto& group) { return group.first; });
    if (each.idle.round_trips.count || each.idle.syncs.count) {
      (same == groups.end() ? groups.emplace_back(text, std::vector<std::string>()) : *same)
          .second.push_back(each.title);
    }
  }
  std::string text;
  for (const auto& [waits, titles] : groups) {
    text += fmt::format(
        "{}{} in {}",
        text.empty()                     ? ""
        : &waits == &groups.back().first ? ", and for "
                                         : ", for ",
        waits,
        titles.size() > kNamedMax ? fmt::format("{} systems", titles.size()) : listed(titles));
  }
  return !text.empty() ? fmt::format("A {} waits for {}.", explained.operation, text)
         : explained.systems.empty()
             ? ""
             : fmt::format("What a {} waits for could not be counted.", explained.operation);
}

/// Empty unless the user has named delays.
std::string prediction_sentence(const Explained& explained) {
  std::vector<std::string> delays;
  for (const auto& [name, ms] :
       {std::pair("round trips", explained.rtt_ms), {"syncs", explained.sync_ms}}) {
    if (ms) {
      delays.push_back(fmt::format("{} of {:g} ms", name, *ms));
    }
  }
  std::vector<std::string> medians;
  for (const Explanation& each : explained.systems) {
    const auto ms = each.predicted_ms(explained.rtt_ms, explained.sync_ms);
    medians.push_back((ms ? fmt::format("about {:.1f} ms", *ms) : "unknown") +
                      (explained.systems.size() > 1 ? " in " + each.system : ""));
  }
  return delays.empty() || medians.empty()
             ? ""
             : fmt::format(" With {}, p50 at {} would be {}.", listed(delays),
                           offered_text(explained.rate_per_s), listed(medians));
}

/// Empty unless a write is known not to wait for its sync.
std::string loss_sentence(const Explained& explained) {
  std::vector<std::string> systems;
  for (const Explanation& each : explained.systems) {
    if (explained.operation == "write" && !each.has_unseen_syncs &&
        (each.first_write == record::kMadeNoSync ||
         each.first_write == record::kAnsweredBeforeSync)) {
      systems.push_back(each.system);
    }
  }
  return systems.empty()
             ? ""
             : fmt::format(" {} can lose acknowledged writes at a power loss.", listed(systems));
}

Table waits_table(const Explained& explained) {
  Table table{.columns = {{"system", Align::kText},
                          {"idle: trips"},
                          {"syncs"},
                          {"loaded: trips"},
                          {"syncs"},
                          {"rest ms"},
                          {"p50 ms"}}};
  for (const Explanation& each : explained.systems) {
    const auto parts = each.parts();
    const auto& line = each.loaded.syncs.medians;
    table.rows.push_back({{each.system, Tone::kStrong},
                          idle_count_text(each.idle.round_trips),
                          idle_count_text(each.idle.syncs),
                          loaded_count_text(each.loaded.round_trips),
                          loaded_count_text(each.loaded.syncs),
                          milliseconds_text(parts ? std::optional(parts->rest_ms) : std::nullopt),
                          milliseconds_text(line.empty() ? std::nullopt : line.front().median_ms)});
  }
  return table;
}

std::vector<std::string> notes_on(const Explanation& each) {
  std::vector<std::string> notes;
  for (const auto& [name, waits] : {std::pair("round trips when idle", &each.idle.round_trips),
                                    {"syncs when idle", &each.idle.syncs},
                                    {"round trips under load", &each.loaded.round_trips},
                                    {"syncs under load", &each.loaded.syncs}}) {
    if (!waits->why_not.empty()) {
      notes.push_back(fmt::format("{} has no count of {}: {}", each.system, name, waits->why_not));
    }
  }
  if (each.is_disturbed) {
    notes.push_back(each.system +
                    ": the hypervisor kept taking CPU time, so these figures are rough; repeat "
                    "the command");
  }
  if (each.knobs_decide()) {
    notes.push_back(fmt::format("{}: --set {} lowers p50 across regions from {} to {} ms",
                                each.system, each.knobs->settings,
                                milliseconds_text(each.regions_ms()),
                                milliseconds_text(each.knobs->median_ms)));
  }
  if (each.has_unseen_syncs && each.idle.syncs.count) {
    notes.push_back(each.system +
                    " also uses O_SYNC, O_DSYNC or io_uring, whose syncs are not counted");
  }
  if (each.waits_for_leader_disk) {
    notes.push_back(each.system +
                    (*each.waits_for_leader_disk
                         ? " waits for the leader's own disk, so one slow disk can slow every write"
                         : " waits for any majority of the disks, so one slow disk costs little"));
  }
  for (const std::string& setting : each.deciding_settings) {
    notes.push_back(fmt::format("{}: {}", each.system, setting));
  }
  return notes;
}

Blocks waits_blocks(const Explained& explained) {
  const bool has_network = explained.why_no_network.empty();
  Notes notes{
      {fmt::format("idle: lone requests; loaded: {}; trips: round trips",
                   offered_text(explained.rate_per_s)),
       fmt::format(
           "p50: under that load, {}syncs of 1 ms; rest: the part of it that those waits leave",
           has_network ? "in zones, with round trips of 0.4 ms and " : "with ")}};
  if (!has_network) {
    notes.lines.push_back("round trips were not counted: " + explained.why_no_network);
  }
  for (const Explanation& each : explained.systems) {
    std::ranges::move(notes_on(each), std::back_inserter(notes.lines));
  }
  return {{waits_table(explained)}, {std::move(notes)}};
}

Figures waits_charts(const Explained& explained) {
  constexpr std::size_t kSeriesColours = 12;  // As many as page.css defines.
  record::Json bars = record::Json::array();
  record::Json lines = record::Json::array();
  std::vector<std::string> without_bar;
  std::string undivided;
  for (const Explanation& each : explained.systems) {
    if (const auto parts = each.parts()) {
      bars.push_back({{"label", each.system},
                      {"network", 1e3 * parts->network_ms},
                      {"disk", 1e3 * parts->disk_ms},
                      {"rest", 1e3 * parts->rest_ms}});
    } else if (const auto whole_ms = each.predicted_ms({}, {})) {
      bars.push_back({{"label", each.system}, {"undivided", 1e3 * *whole_ms}});
      const WaitCount& missing =
          each.loaded.syncs.count ? each.loaded.round_trips : each.loaded.syncs;
      undivided +=
          fmt::format(" The bar of {} is not divided, because {}.", each.system, missing.why_not);
    } else {
      without_bar.push_back(each.system);
    }
    record::Json points = record::Json::array();
    for (const auto& [name, ms] : {std::pair("no delays", each.undelayed_ms),
                                   {"zones", each.zones_ms()},
                                   {"regions", each.regions_ms()}}) {
      if (ms) {
        points.push_back({{"deployment", name}, {"p50", 1e3 * *ms}});
      }
    }
    if (points.size() > 1) {
      lines.push_back(
          {{"label", each.system},
           {"colour", fmt::format("var(--series-{})", 1 + lines.size() % kSeriesColours)},
           {"points", points}});
    }
  }
  const std::string load = fmt::format("Median latency at {}", offered_text(explained.rate_per_s));
  Figures figures;
  if (!bars.empty()) {
    figures.push_back(
        {.title = fmt::format("What a {} waits for", explained.operation),
         .caption =
             load +
             (explained.why_no_network.empty() ? ", with round trips of 0.4 ms and" : ", with") +
             " syncs of 1 ms." + undivided +
             (without_bar.empty()
                  ? ""
                  : " The median of " + listed(without_bar) + " could not be measured."),
         .kind = "waits",
         .data = {{"rows", bars}}});
  }
  if (!lines.empty()) {
    figures.push_back(
        {.title = "Latency by deployment",
         .caption = load + ". Zones are 0.4 ms apart and regions 30 ms, with syncs of 1 ms in "
                           "both. Where two lines cross, the order of their systems changes.",
         .kind = "deployments",
         .data = {{"series", lines}}});
  }
  return figures;
}

}  // namespace

conclude::Conclusion conclusion_on(const Explained& explained) {
  return conclusion_of(explained.statements, waits_sentence(explained) + loss_sentence(explained) +
                                                 prediction_sentence(explained));
}

Document explanation_document(const Explained& explained) {
  const conclude::Conclusion conclusion = conclusion_on(explained);
  std::vector<Section> sections;
  if (!explained.systems.empty()) {
    sections.push_back({.id = "waits", .blocks = waits_blocks(explained)});
    for (Figure& figure : waits_charts(explained)) {
      sections.back().add(Figures{std::move(figure)});
    }
  }
  Document document = concluding(conclusion, std::move(sections));
  document.title = fmt::format("What a {} waits for", explained.operation);
  document.status = conclusion.status;
  return document;
}

}  // namespace raftperf::report
