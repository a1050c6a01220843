// SPDX-License-Identifier: Apache-2.0
#include "fault/outage_events.h"

#include <fmt/format.h>

#include <algorithm>

namespace raftperf::fault {
namespace {

/// A leader under which the load went on has only left status requests waiting.
bool kept_serving(const cluster::Silence& silence, load::Window span,
                  const load::Summary& summary) {
  const auto within = [span](load::Window other) {
    return other.start < span.end && span.start < other.end;
  };
  return silence.was_leader &&
         std::ranges::none_of(summary.pauses,
                              [&](const load::Pause& each) {
                                return each.end - each.unserved().start >= load::kOutageMin &&
                                       within(each.unserved());
                              }) &&
         std::ranges::none_of(summary.resumptions, [&](const load::Resumption& each) {
           return within({each.at, each.at});
         });
}

std::string silence_clause(const cluster::Silence& silence, load::Window span,
                           const load::Summary& summary) {
  const load::Window window = summary.window;
  const auto time = [window](load::Duration at) {
    return fmt::format("{:.1f} s", load::seconds(at - window.start));
  };
  return fmt::format("node{}{} {} from {} to {}", silence.node,
                     silence.was_leader ? " (leader)" : "",
                     kept_serving(silence, span, summary) ? "did not report its status"
                     : silence.refused                    ? "was unreachable"
                                                          : "was silent",
                     span.start < window.start ? "the start" : time(span.start),
                     span.end < window.end ? time(span.end) : "the end");
}

}  // namespace

std::vector<record::EventRecord> outage_events(const load::Summary& summary,
                                               std::chrono::steady_clock::time_point start,
                                               std::span<const cluster::Silence> silences,
                                               std::span<const record::FaultRecord> faults) {
  const load::Window window = summary.window;
  const auto is_planned = [&](load::Duration at) {
    return !faults.empty() && faults.front().at_s <= load::seconds(at - window.start);
  };
  std::vector<record::EventRecord> events;
  for (const cluster::Silence& silence : silences) {
    const load::Window span{silence.from - start,
                            silence.until ? *silence.until - start : window.end};
    if (span.start < window.end && span.end > window.start) {
      events.push_back({.at_s = load::seconds(span.start - window.start),
                        .node = silence.node,
                        .code = "silent",
                        .detail = silence_clause(silence, span, summary),
                        .planned = is_planned(span.end),
                        .length_s = load::seconds(span.end - span.start)});
    }
  }
  int serving = load::kNoNode;
  for (const load::Resumption& each : summary.resumptions) {
    // Every worker reports the same move.
    if (each.from == each.to || each.from == load::kNoNode || each.to == serving) {
      continue;
    }
    serving = each.to;
    if (window.contains(each.at)) {
      const double at_s = load::seconds(each.at - window.start);
      events.push_back(
          {.at_s = at_s,
           .node = each.to,
           .code = "load_moved",
           .detail = fmt::format("the load moved to node{} at {:.1f} s", each.to, at_s),
           .planned = is_planned(each.at)});
    }
  }
  std::ranges::stable_sort(events, {}, &record::EventRecord::at_s);
  return events;
}

}  // namespace raftperf::fault
