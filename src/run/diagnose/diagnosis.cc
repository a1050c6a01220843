// SPDX-License-Identifier: Apache-2.0
#include "diagnose/diagnosis.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <utility>

#include "base/collections.h"
#include "diagnose/bottleneck.h"
#include "diagnose/causes.h"
#include "diagnose/period.h"

namespace raftperf::diagnose {
namespace {

double total_s(const std::vector<Stall>& stalls) {
  return sum_of<double>(stalls, [&](const auto& stall) { return stall.length_s(); });
}

/// Sets the median length and the periods. REQUIRES: there is a stall.
template <typename Record>
void describe_rhythm(const std::vector<Stall>& stalls, const load::Summary& summary, Record& into) {
  const auto answered = static_cast<double>(summary.completed_in_window);
  std::vector<Span> times;
  std::vector<Span> counts;
  std::vector<double> lengths_ms;
  for (const Stall& stall : stalls) {
    times.push_back({stall.from_s, stall.to_s});
    lengths_ms.push_back(1e3 * stall.length_s());
    if (const auto before = stall.answered_before) {
      counts.push_back({*before, *before + stall.length_s() * answered / summary.measure_s()});
    }
  }
  std::ranges::sort(lengths_ms);
  std::ranges::sort(counts, {}, &Span::from);
  into.length_ms = lengths_ms[lengths_ms.size() / 2];
  into.period_s = find_period(times, {0, summary.measure_s()});
  into.period_operations = find_period(counts, {0, answered});
}

std::vector<record::CauseRecord> causes_of(const std::vector<Stall>& stalls,
                                           const std::vector<Attribution>& attributions,
                                           const load::Summary& summary,
                                           const record::RunRecord& record, bool has_samples) {
  std::map<std::string_view, std::pair<std::vector<Stall>, std::vector<const Attribution*>>> groups;
  for (std::size_t i = 0; i < stalls.size(); ++i) {
    auto& [own, evidence] = groups[attributions[i].cause];
    own.push_back(stalls[i]);
    evidence.push_back(&attributions[i]);
  }
  std::vector<record::CauseRecord> causes;
  causes.reserve(groups.size());
  for (const auto& [cause, group] : groups) {
    causes.push_back({.cause = std::string(cause),
                      .share = total_s(group.first) / total_s(stalls),
                      .detail = evidence_words(group.second, record, has_samples),
                      .count = group.first.size()});
    describe_rhythm(group.first, summary, causes.back());
  }
  std::ranges::stable_sort(causes, std::greater(), &record::CauseRecord::share);
  return causes;
}

std::vector<record::StallRecord> list_of(const std::vector<Stall>& stalls,
                                         const std::vector<Attribution>& attributions) {
  std::vector<record::StallRecord> list;
  list.reserve(stalls.size());
  for (std::size_t i = 0; i < stalls.size(); ++i) {
    list.push_back({.at_s = std::round(1e4 * stalls[i].from_s) / 1e4,
                    .length_ms = std::round(1e4 * stalls[i].length_s()) / 10,
                    .operations = stalls[i].operations,
                    .cause = std::string(attributions[i].cause)});
  }
  std::ranges::stable_sort(list, std::greater(), &record::StallRecord::length_ms);
  list.resize(std::min(list.size(), kListedStallsMax));
  std::ranges::sort(list, {}, &record::StallRecord::at_s);
  return list;
}

record::StallsRecord stalls_record(const std::vector<Stall>& stalls,
                                   const std::vector<ThreadEvidence>& threads,
                                   const load::Summary& summary, const record::RunRecord& record) {
  record::StallsRecord result{.count = stalls.size()};
  if (const double window_s = record.window.measure_s; window_s > 0) {
    double stalled_s = 0;
    for (const Stall& stall : stalls) {
      const double inside_s = std::min(stall.to_s, window_s) - std::max(stall.from_s, 0.0);
      stalled_s += stall.is_foreign ? 0 : std::max(inside_s, 0.0);
    }
    result.time_share = stalled_s / window_s;
  }
  if (stalls.empty()) {
    return result;
  }
  const std::vector<Attribution> attributions = attribute(stalls, threads, record);
  const bool has_samples = !std::ranges::all_of(threads, &ThreadEvidence::empty);
  result.causes = causes_of(stalls, attributions, summary, record, has_samples);
  result.list = list_of(stalls, attributions);
  describe_rhythm(stalls, summary, result);
  // One cause alone gives the period without the noise of the others.
  const auto periodic = std::ranges::find_if(result.causes, [](const record::CauseRecord& cause) {
    return cause.period_s || cause.period_operations;
  });
  if (periodic != result.causes.end()) {
    result.period_s = periodic->period_s;
    result.period_operations = periodic->period_operations;
  }
  if (const auto effect = tail_effect(summary, stalls)) {
    result.tail_share = effect->share;
    if (const auto p99 = effect->p99_without) {
      result.p99_without_ns = p99->count();
    }
  }
  return result;
}

/// Selects the events near a stall, and then the longest.
std::vector<record::EventRecord> most_telling(std::vector<record::EventRecord> events,
                                              const Spans& stalls) {
  constexpr double kNearS = 0.1;
  std::ranges::stable_sort(events, std::greater(), [&stalls](const record::EventRecord& event) {
    const double length_s = event.length_s.value_or(0);
    return std::pair(!stalls.touching({event.at_s, event.at_s + length_s + kNearS}).empty(),
                     length_s);
  });
  events.resize(std::min(events.size(), kLogEventsMax));
  return events;
}

}  // namespace

void explain(const load::Summary& summary, const load::Surroundings& surroundings,
             const Observations& observations, record::RunRecord& record) {
  // The latency of an overloaded open loop is its backlog, which makes no pause ordinary.
  const bool has_backlog =
      summary.mode == load::LoadMode::kOpen && record.load.status == LoadStatus::kOverloaded;
  const std::vector<Stall> stalls =
      find_stalls(summary, surroundings.machines, has_backlog ? std::nullopt : record.change);
  std::vector<Span> times;
  times.reserve(stalls.size());
  for (const Stall& stall : stalls) {
    times.push_back({stall.from_s, stall.to_s});
  }
  const Spans stalled(std::move(times));
  std::vector<ThreadEvidence> threads;
  SteadyEvidence steady{.round_trip = observations.round_trip, .window = observations.window};
  for (std::size_t node = 0; node < record.cluster.nodes.size(); ++node) {
    threads.emplace_back(observations.samples, static_cast<int>(node), observations.window_start,
                         stalled);
    steady.sync_shares.push_back(threads.back().sync_share());
  }
  // The baseline of an event needs all of its kind, also those that the record does not keep.
  std::vector<record::EventRecord>& events = record.cluster.events;
  const std::size_t others = events.size();
  append(events, observations.log_events);
  record.stalls = stalls_record(stalls, threads, summary, record);
  events.resize(others);
  append(events, most_telling(observations.log_events, stalled));
  record.bottleneck = find_bottleneck(summary, surroundings, record, steady);
}

}  // namespace raftperf::diagnose
