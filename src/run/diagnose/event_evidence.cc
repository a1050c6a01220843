// SPDX-License-Identifier: Apache-2.0
#include "diagnose/event_evidence.h"

#include <algorithm>
#include <limits>

#include "base/collections.h"
#include "diagnose/chance.h"
#include "diagnose/stalls.h"

namespace raftperf::diagnose {
namespace {

constexpr double kClockErrorS = 0.005;
constexpr double kAfterInstantS = 0.1;  // A log line often marks the beginning of the work.
constexpr double kMonitorDelayS = 0.3;  // The monitor asks for the leader ten times a second.
constexpr double kRareCoverage = 0.25;
constexpr double kChanceOfEveryMax = 0.4;
constexpr double kChanceOfSomeMax = 0.005;

bool reports(const record::EventRecord& event, std::string_view cause) {
  return event.code == cause || (cause == record::cause::kElection &&
                                 (event.code == "leader_changed" || event.code == "term_changed"));
}

Span reach_of(const record::EventRecord& event, std::string_view cause) {
  if (event.code != cause) {
    return {event.at_s - kMonitorDelayS, event.at_s};
  }
  const double error_s = kClockErrorS + event.uncertainty_s.value_or(0);
  return {event.at_s - error_s, event.at_s + event.length_s.value_or(kAfterInstantS) + error_s};
}

double longest_of(std::span<const Span> spans) {
  return spans.empty() ? 0 : std::ranges::max(spans, {}, &Span::length).length();
}

}  // namespace

EventEvidence::EventEvidence(std::string_view cause, const std::vector<record::EventRecord>& events,
                             const std::vector<Span>& stalls, double window_s)
    : cause_(cause), stalls_(stalls), window_s_(window_s) {
  const bool is_election = cause == record::cause::kElection;
  std::map<int, std::vector<const record::EventRecord*>> by_node;
  std::vector<Span> anywhere;
  for (const record::EventRecord& event : events) {
    const Span reach = reach_of(event, cause);
    if (reports(event, cause) && reach.to >= 0 && reach.from < window_s) {
      by_node[is_election ? kWholeCluster : event.node.value_or(kWholeCluster)].push_back(&event);
      anywhere.push_back(reach);
    }
  }
  // An election needs no test: no cluster serves without a leader.
  const double length_min_s = is_election ? 0 : shortest_coinciding(Spans(std::move(anywhere)));
  for (const auto& [node, own] : by_node) {
    OnNode on = on_node(own);
    on.length_min_s = std::min(length_min_s, shortest_coinciding(on.reach));
    nodes_.emplace(node, std::move(on));
  }
}

EventEvidence::OnNode EventEvidence::on_node(
    const std::vector<const record::EventRecord*>& events) const {
  std::vector<Span> timed;
  std::vector<Span> reach;
  for (const record::EventRecord* event : events) {
    reach.push_back(reach_of(*event, cause_));
    if (event->length_s && event->uncertainty_s.value_or(0) <= *event->length_s / 4) {
      timed.push_back({event->at_s, event->at_s + *event->length_s});
    }
  }
  OnNode on{.timed = Spans(std::move(timed)), .reach = Spans(std::move(reach))};
  on.lasted_s.resize(on.reach.all().size());
  for (const record::EventRecord* event : events) {
    const Span* own = on.reach.touching(reach_of(*event, cause_)).data();
    on.lasted_s[static_cast<std::size_t>(own - on.reach.all().data())] +=
        event->length_s.value_or(std::numeric_limits<double>::infinity());
    if (event->length_s) {
      on.measured.emplace_back(reach_of(*event, cause_), *event->length_s);
    }
  }
  auto outside_s = sum_of<double>(
      on.timed.all(), [&](const auto& span) { return span.length() - stalls_.overlap(span); });
  on.is_rare = outside_s <= kRareCoverage * (window_s_ - stalls_.overlap({0, window_s_}));
  return on;
}

// Many short stalls meet any event by chance, and must not hide that long ones do so more often.
double EventEvidence::shortest_coinciding(const Spans& reach) const {
  const double longest_s = longest_of(stalls_.all());
  double length_s = seconds_of(load::kStallMin) / 2;
  while (length_s <= longest_s && !coincides_with_stalls_from(length_s, reach)) {
    length_s *= 2;
  }
  return length_s;
}

bool EventEvidence::coincides_with_stalls_from(double length_s, const Spans& reach) const {
  std::vector<Span> long_enough = stalls_.all();
  std::erase_if(long_enough, [length_s](const Span& stall) { return stall.length() < length_s; });
  const Spans stalls(long_enough);
  Coincidences seen;
  double reach_s = 0;
  for (const Span& span : reach.all()) {
    ++seen.tries;
    seen.hits += stalls.touching(span).empty() ? 0U : 1U;
    reach_s += span.length();
  }
  if (seen.hits == 0) {
    return false;
  }
  // An event meets a stall if it begins inside it, or up to its own length before.
  for (Span& stall : long_enough) {
    stall.from -= reach_s / static_cast<double>(seen.tries);
  }
  const double each = Spans(std::move(long_enough)).overlap({-window_s_, window_s_}) / window_s_;
  return chance_of(seen, each) <= (seen.hits == seen.tries ? kChanceOfEveryMax : kChanceOfSomeMax);
}

// A node answers nothing during a defragmentation, and commits nothing during a sync, so the length
// of one is evidence even where its time is coarse. Clients may leave a node before it is done.
bool EventEvidence::is_stopped_by(const OnNode& on, Span stall) const {
  const bool may_outlast = cause_ == record::cause::kDefragmentation;
  if (!may_outlast && cause_ != record::cause::kDiskSync) {
    return false;
  }
  return std::ranges::any_of(on.measured, [&](const std::pair<Span, double>& event) {
    const auto& [reach, length_s] = event;
    const double overlap_s = std::min(reach.to, stall.to) - std::max(reach.from, stall.from);
    return 2 * overlap_s >= stall.length() && 2 * length_s >= stall.length() &&
           (may_outlast || length_s <= 2 * stall.length()) &&
           3 * stall.length() >= longest_of(stalls_.touching(reach));
  });
}

// A compaction runs between the requests, so whatever stalls them prolongs it too. It accounts for
// a stall only if another compaction had one of a similar length.
bool EventEvidence::recurs_with(const OnNode& on, Span stall) const {
  return std::ranges::any_of(on.reach.all(), [&](const Span& reach) {
    return std::ranges::any_of(stalls_.touching(reach), [stall](const Span& other) {
      return other.from != stall.from && 3 * other.length() >= stall.length();
    });
  });
}

EventFit EventEvidence::fit(Span stall) const {
  EventFit fit;
  bool recurs = cause_ != record::cause::kCompaction;
  for (const auto& [node, on] : nodes_) {
    recurs = recurs || recurs_with(on, stall);
    if (is_stopped_by(on, stall)) {
      fit.exact.insert(node);
    }
    if (on.is_rare && 2 * on.timed.overlap(stall) >= stall.length() &&
        longest_of(on.timed.touching(stall)) <= 3 * stall.length()) {
      fit.exact.insert(node);
    }
    for (const Span& reach : on.reach.touching(stall)) {
      // A short event does not explain a long stall, nor any event the small stalls beside its own.
      const double lasted_s = on.lasted_s[static_cast<std::size_t>(&reach - on.reach.all().data())];
      if (stall.length() >= on.length_min_s && 2 * lasted_s >= stall.length() &&
          3 * stall.length() >= longest_of(stalls_.touching(reach))) {
        fit.coincident.insert(node);
        if (lasted_s <= 2 * stall.length()) {
          fit.exact.insert(node);
        }
      }
    }
  }
  return recurs ? fit : EventFit{.is_unproven = !fit.exact.empty() || !fit.coincident.empty()};
}

}  // namespace raftperf::diagnose
