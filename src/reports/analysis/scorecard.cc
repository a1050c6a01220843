// SPDX-License-Identifier: Apache-2.0
#include "analysis/scorecard.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <nlohmann/json.hpp>
#include <set>

#include "analysis/comparison.h"
#include "analysis/findings.h"
#include "base/collections.h"
#include "base/json_text.h"
#include "base/units.h"
#include "metrics/outage_bound.h"
#include "record/fault_record.h"
#include "record/options.h"

namespace raftperf::analysis {
namespace {

using record::Json;
using Rows = std::vector<const SweepRow*>;

bool had_fault(const SweepRow* row) {
  // A node that does not restart leaves the fault's removal unconfirmed, yet the fault took effect.
  return row->load == LoadStatus::kFaulted &&
         (row->faults_unconfirmed.value_or(0) == 0 || !row->failure.empty());
}

std::string load_text(const SweepRow& row) {
  return row.mode == "closed" ? fmt::format("{} clients", row.outstanding.value_or(0))
                              : value_of(asked_of(row), "rate") + "/s";
}

/// The row's conditions without the fault, which the scorecard names anyway.
Conditions conditions_beside_fault(const SweepRow& row) {
  Conditions conditions = row.conditions();
  if (!row.has_fault_event()) {
    const std::size_t at = conditions.variant.rfind("fault=" + row.fault);
    conditions.variant.resize(at == 0 ? 0 : at - 1);
  }
  return conditions;
}

std::string joined(std::vector<std::string> parts) {
  std::erase(parts, "");
  return fmt::format("{}", fmt::join(parts, ", "));
}

std::optional<Spread> spread_of(const std::vector<double>& values) {
  if (values.empty()) {
    return std::nullopt;
  }
  const auto [low, high] = std::minmax_element(values.begin(), values.end());
  return Spread{.median = median(values), .min = *low, .max = *high};
}

std::optional<std::uint64_t> total(const Rows& rows,
                                   std::optional<std::uint64_t> SweepRow::*count) {
  std::optional<std::uint64_t> sum;
  for (const SweepRow* row : rows) {
    if (!(row->*count)) {
      return std::nullopt;
    }
    sum = sum.value_or(0) + *(row->*count);
  }
  return sum;
}

/// While no leader is known, a drop at the limit is booked as `no_leader`. So is an operation that
/// waited for a leader until its timeout, but each slot can hold only one of those per timeout.
std::uint64_t dropped_at_limit_without_leader(const SweepRow& row) {
  const Asked asked = asked_of(row);
  const std::string given = value_of(asked, "timeout");
  const auto timeout =
      parse_duration(given.empty() ? record::find_option("timeout")->standard : given);
  if (value_of(asked, "no_leader") == "drop" || !timeout || !row.max_inflight) {
    return 0;
  }
  const double timeout_s = load::seconds(*timeout);
  const auto slots = static_cast<double>(*row.max_inflight);
  if (row.offered_per_s && slots >= 2 * timeout_s * *row.offered_per_s) {
    return 0;  // Every operation ends before the limit is reached.
  }
  const double timed_out = slots * std::floor(row.outage_s.value_or(0) / timeout_s);
  const auto dropped = static_cast<double>(row.dropped_no_leader.value_or(0));
  return static_cast<std::uint64_t>(std::max(0.0, dropped - timed_out));
}

const char* ending_of(const SweepRow& row) {
  const auto& [recovered, over_target, overloaded, no_service] = kEndings;
  return row.recovery == "recovered"     ? recovered
         : row.recovery == "unavailable" ? no_service
         : row.backlog == "remains"      ? overloaded
                                         : over_target;
}

/// The load of `run`, as a share of what a closed loop without faults achieved in the same table.
std::optional<double> share_of_throughput(const SweepRow& run, const std::vector<SweepRow>& rows) {
  const auto closed = std::ranges::find_if(rows, [&run](const SweepRow& row) {
    return row.mode == "closed" && row.fault.empty() && row.trial.empty() &&
           row.system == run.system && row.version == run.version && row.profile == run.profile &&
           row.durability == run.durability && row.achieved_per_s > 0;
  });
  return closed != rows.end() && run.offered_per_s
             ? std::optional(*run.offered_per_s / *closed->achieved_per_s)
             : std::nullopt;
}

void take_timings(const Rows& faulted, FaultScore& score) {
  std::vector<double> outages;
  std::vector<double> recoveries;
  std::vector<double> backlogs;
  std::vector<double> catch_ups;
  std::vector<double> catch_up_p99s;
  std::vector<double> exposures;
  for (const SweepRow* row : faulted) {
    if (row->rig == RigStatus::kInvalid) {
      ++score.invalid;
      continue;
    }
    score.suspect += row->rig == RigStatus::kSuspect ? 1U : 0U;
    // Older rows have only the longest outage of the whole run.
    outages.push_back(row->fault_outage_s.value_or(row->outage_s.value_or(0)));
    score.outage_open = score.outage_open || row->recovery == "unavailable";
    if (!row->recovery.empty()) {
      ++score.endings[ending_of(*row)];
    }
    if (row->recovery_s) {
      recoveries.push_back(*row->recovery_s);
    } else if (!row->recovery.empty()) {
      ++score.not_recovered;
    }
    if (row->backlog_s) {
      backlogs.push_back(*row->backlog_s);
    }
    score.backlog_remains += row->backlog == "remains" ? 1U : 0U;
    score.ended_by_timeout += row->outage_ended_by == "timeout" ? 1U : 0U;
    if (outages.back() == 0) {
      score.shortest_outage_s =
          std::max(score.shortest_outage_s,
                   load::outage_bound_s(row->offered_per_s, row->burst.value_or(1), row->p50_ns));
    }
    if (row->recovery == "degraded" &&
        row->deciding_settings.size() > score.deciding_settings.size()) {
      score.deciding_settings = row->deciding_settings;
    }
    score.not_caught_up += row->catch_up == "not_reached" ? 1U : 0U;
    score.catch_up_unknown += row->catch_up == "unknown" ? 1U : 0U;
    score.with_snapshot += row->snapshots.value_or(0) > 0 ? 1U : 0U;
    score.stopped_on_disk += row->disk_reaction == record::kStoppedOnDisk ? 1U : 0U;
    score.kept_running += row->disk_reaction == record::kKeptRunning ? 1U : 0U;
    if (!row->fault_outcome.empty()) {
      ++score.outcomes[row->fault_outcome];
    }
    if (row->catch_up_s) {
      catch_ups.push_back(*row->catch_up_s);
    }
    if (row->catch_up_p99_us) {
      catch_up_p99s.push_back(*row->catch_up_p99_us);
    }
    if (row->exposed_s) {
      exposures.push_back(*row->exposed_s);
    }
  }
  score.catch_up_p99_us = spread_of(catch_up_p99s);
  score.exposed_s = spread_of(exposures);
  score.outage_s = spread_of(outages);
  score.recovery_s = spread_of(recoveries);
  score.backlog_s = spread_of(backlogs);
  if (catch_ups.size() == outages.size()) {
    score.catch_up_s = spread_of(catch_ups);
  }
}

/// A violation counts in any run, but only runs with the fault can show that it was survived.
void take_safety(const Rows& all, const Rows& faulted, FaultScore& score) {
  const auto violated = std::ranges::find_if(all, &SweepRow::is_violation);
  const auto questionable = std::ranges::find_if(
      faulted, [](const SweepRow* row) { return row->safety != SafetyStatus::kOk; });
  if (violated == all.end() && faulted.empty()) {
    return;
  }
  const SweepRow* worst = violated != all.end()           ? *violated
                          : questionable != faulted.end() ? *questionable
                                                          : faulted.front();
  score.safety = worst->safety;
  score.safety_detail = worst->safety_detail;
  score.not_checked = worst->not_checked;
  auto lost =
      sum_of<std::uint64_t>(all, [&](const SweepRow* row) { return row->missing.value_or(0); });
  if (lost > 0) {
    score.missing = lost;
  } else if (score.safety == SafetyStatus::kOk || score.safety == SafetyStatus::kNone) {
    score.missing = total(faulted, &SweepRow::missing);
  }
}

FaultScore score_of(const Rows& repeats) {
  const SweepRow& first = *repeats.front();
  Rows faulted = repeats;
  std::erase_if(faulted, [](const SweepRow* row) { return !had_fault(row); });
  FaultScore score{
      .system = first.system,
      .fault = first.fault,
      .conditions = joined({load_text(first), first.profile, first.durability,
                            conditions_beside_fault(first).variant}),
      .runs = repeats.size(),
      .without_fault = repeats.size() - faulted.size(),
      .elections = total(faulted, &SweepRow::elections),
      .unknown = total(faulted, &SweepRow::unknown),
      .version = first.version,
      .measure_s = std::ranges::min(repeats, {}, &SweepRow::measure_s)->measure_s.value_or(0)};
  for (const SweepRow* row : faulted) {
    score.dropped_at_limit += row->dropped_inflight_cap.value_or(0) +
                              row->dropped_rig_late.value_or(0) +
                              dropped_at_limit_without_leader(*row);
  }
  const auto scheduled = total(faulted, &SweepRow::scheduled);
  if (const auto ok = total(faulted, &SweepRow::ok); scheduled && ok) {
    score.failed = *scheduled - std::min(*scheduled, *ok + score.dropped_at_limit);
  }
  for (const SweepRow* row : repeats) {
    if (!row->failure.empty() && score.failures++ == 0) {
      score.failure = row->failure;
    }
  }
  take_timings(faulted, score);
  take_safety(repeats, faulted, score);
  return score;
}

Json spread_json(const std::optional<Spread>& spread) {
  return spread ? Json{{"median", spread->median}, {"min", spread->min}, {"max", spread->max}}
                : Json(nullptr);
}

}  // namespace

Scorecard scorecard(const std::vector<SweepRow>& rows) {
  using Variants = std::map<std::pair<Conditions, std::string>, Rows>;
  std::map<std::pair<std::string, std::string>, Variants> groups;
  for (const SweepRow& row : rows) {
    // A table that raftperf did not write may name a fault, and have no outcome of it.
    const bool has_outcome = row.load != LoadStatus::kNone || row.measure_s || row.is_alarming();
    if (!row.fault.empty() && row.trial.empty() && has_outcome && !row.is_only_for_drift()) {
      groups[{row.fault, row.system}][{conditions_beside_fault(row), load_text(row)}].push_back(
          &row);
    }
  }
  Scorecard card;
  for (const auto& [names, variants] : groups) {
    std::vector<Conditions> others;
    std::set<std::string> loads;
    for (const auto& [key, repeats] : variants) {
      if (others.empty() || others.back() != key.first) {
        others.push_back(key.first);
      }
      loads.insert(key.second);
    }
    const std::vector<std::string> labels = all_apart(others);
    for (const auto& [key, repeats] : variants) {
      const auto at = std::ranges::lower_bound(others, key.first) - others.begin();
      card.push_back(score_of(repeats));
      card.back().share_of_throughput = share_of_throughput(*repeats.front(), rows);
      card.back().label = joined(
          {names.second, loads.size() > 1 ? key.second : "", labels[static_cast<std::size_t>(at)]});
    }
  }
  return card;
}

Json to_json(const Scorecard& card) {
  Json list = Json::array();
  for (const FaultScore& score : card) {
    list.push_back(
        {{"system", score.system},
         {"label", score.label},
         {"fault", score.fault},
         {"conditions", score.conditions},
         {"runs", score.runs},
         {"without_fault", score.without_fault},
         {"invalid", score.invalid},
         {"suspect", score.suspect},
         {"failures", score.failures},
         {"failure", score.failure},
         {"outage_open", score.outage_open},
         {"not_recovered", score.not_recovered},
         {"outage_s", spread_json(score.outage_s)},
         {"outage_bound_s", score.shortest_outage_s},
         {"recovery_s", spread_json(score.recovery_s)},
         {"backlog_s", spread_json(score.backlog_s)},
         {"backlog_remains", score.backlog_remains},
         {"catch_up_s", spread_json(score.catch_up_s)},
         {"catch_up_p99_us", spread_json(score.catch_up_p99_us)},
         {"exposed_s", spread_json(score.exposed_s)},
         {"not_caught_up", score.not_caught_up},
         {"catch_up_unknown", score.catch_up_unknown},
         {"deciding_settings", score.deciding_settings},
         {"not_checked", score.not_checked},
         {"with_snapshot", score.with_snapshot},
         {"stopped_on_disk", score.stopped_on_disk},
         {"kept_running", score.kept_running},
         {"outcomes", score.outcomes},
         {"ended_by_timeout", score.ended_by_timeout},
         {"elections", optional_json(score.elections)},
         {"failed", optional_json(score.failed)},
         {"dropped_at_limit", score.dropped_at_limit},
         {"unknown", optional_json(score.unknown)},
         {"missing", optional_json(score.missing)},
         {"safety", score.safety == SafetyStatus::kNone ? Json(nullptr)
                                                        : Json(raftperf::to_string(score.safety))},
         {"safety_detail", score.safety_detail},
         {"endings", score.endings},
         {"title", score.title()},
         {"measure_s", score.measure_s}});
  }
  return list;
}

}  // namespace raftperf::analysis
