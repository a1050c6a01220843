// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <set>
#include <string_view>
#include <vector>

#include "diagnose/spans.h"
#include "record/run_record.h"

namespace raftperf::diagnose {

/// How well events of one kind fit a stall.
struct EventFit {
  std::set<int> exact;       ///< Nodes on which they fill or meet it, and last about as long.
  std::set<int> coincident;  ///< Nodes on which one is near it, more often than by chance.
  bool is_unproven = false;  ///< One fits, but may only have been delayed by the stall.
};

/// Stands for the node of an event that names none.
inline constexpr int kWholeCluster = -1;

/// The events of one cause, compared with the stalls of their run.
class EventEvidence {
 public:
  EventEvidence(std::string_view cause, const std::vector<record::EventRecord>& events,
                const std::vector<Span>& stalls, double window_s);

  [[nodiscard]] EventFit fit(Span stall) const;

 private:
  struct OnNode {
    Spans timed;  ///< The events whose start and length are known.
    Spans reach;  ///< Where a stall that one of them causes may lie.
    /// For each reach, how long its events lasted together; infinite if that is unknown.
    std::vector<double> lasted_s{};
    bool is_rare = false;     ///< The timed ones cover little of the time outside stalls.
    double length_min_s = 0;  ///< Shorter stalls meet these events no more often than by chance.
    std::vector<std::pair<Span, double>>
        measured{};  ///< The reach and length of each that has one.
  };

  [[nodiscard]] OnNode on_node(const std::vector<const record::EventRecord*>& events) const;
  [[nodiscard]] double shortest_coinciding(const Spans& reach) const;
  [[nodiscard]] bool coincides_with_stalls_from(double length_s, const Spans& reach) const;
  [[nodiscard]] bool is_stopped_by(const OnNode& on, Span stall) const;
  [[nodiscard]] bool recurs_with(const OnNode& on, Span stall) const;

  std::string_view cause_;
  Spans stalls_;
  double window_s_;
  std::map<int, OnNode> nodes_;
};

}  // namespace raftperf::diagnose
