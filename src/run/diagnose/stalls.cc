// SPDX-License-Identifier: Apache-2.0
#include "diagnose/stalls.h"

#include <algorithm>
#include <cmath>

namespace raftperf::diagnose {
namespace {

// A server that commits in batches is silent for up to twice its usual latency.
constexpr int kUsualLatenciesInStall = 4;

/// Fast reads must not make every write look like a stall.
load::Duration usual_wait(const load::Summary& summary) {
  const load::Duration usual = summary.usual_latency().value_or(load::Duration{0});
  if (!summary.parts) {
    return usual;
  }
  return std::max({usual, summary.parts->writes.histograms.response.at(load::kP50).value_or(usual),
                   summary.parts->reads.histograms.response.at(load::kP50).value_or(usual)});
}

/// The shortest stall before and after a change of level.
class StallThresholds {
 public:
  StallThresholds(const load::Summary& summary, const std::optional<load::Change>& change)
      : change_(change.value_or(load::Change())) {
    const std::span seconds(summary.by_second);
    const auto up_to = [&](double at_s) {
      return std::min(seconds.size(), static_cast<std::size_t>(std::max(0.0, at_s)));
    };
    const load::Duration usual = usual_wait(summary);
    before_s_ = threshold_s(seconds.first(change ? up_to(change->from_s) : 0), usual);
    after_s_ = threshold_s(seconds.subspan(change ? up_to(change->to_s) : seconds.size()), usual);
  }

  [[nodiscard]] double at(double at_s) const {
    constexpr double kUncertaintyS = 1;  // A change is dated to the second.
    return at_s < change_.from_s - kUncertaintyS ? before_s_
           : at_s > change_.to_s + kUncertaintyS ? after_s_
                                                 : std::max(before_s_, after_s_);
  }

 private:
  static double threshold_s(std::span<const load::SecondLatency> seconds, load::Duration usual) {
    std::vector<load::SecondLatency> sorted(seconds.begin(), seconds.end());
    std::ranges::sort(sorted, {}, &load::SecondLatency::p50);
    return seconds_of(stall_threshold(
        sorted.empty() ? usual : std::max(usual, sorted[(sorted.size() - 1) / 2].p50)));
  }

  load::Change change_;
  double before_s_ = 0;
  double after_s_ = 0;
};

/// Between two of its pauses the client sends what is due. If that gets no response either, the
/// cluster stands still too, so only a single pause can account for a wait.
double longest_overlap(const Spans& client, Span wait) {
  double longest_s = 0;
  for (const Span& pause : client.touching(wait)) {
    longest_s = std::max(longest_s, std::min(pause.to, wait.to) - std::max(pause.from, wait.from));
  }
  return longest_s;
}

/// The pauses that are not the system's.
class ForeignPauses {
 public:
  ForeignPauses(const load::Summary& summary, std::span<const load::WatchedMachine> machines)
      : client_(spans_of(summary.client_pauses, summary.window)) {
    for (const load::WatchedMachine& machine : machines) {
      machines_.emplace_back(&machine, spans_of(machine.pauses, summary.window));
    }
  }

  struct Cover {
    double length_s = 0;
    const load::WatchedMachine* machine = nullptr;
  };

  [[nodiscard]] const Spans& client() const noexcept { return client_; }

  /// The one that covers most of `wait`. A client that stood still with its machine is not at
  /// fault.
  [[nodiscard]] Cover cover_of(Span wait) const {
    Cover cover;
    for (const auto& [machine, pauses] : machines_) {
      if (const double length_s = longest_overlap(pauses, wait); length_s > cover.length_s) {
        cover = {.length_s = length_s, .machine = machine};
      }
    }
    const double client_s = longest_overlap(client_, wait);
    return {.length_s = std::max(client_s, cover.length_s),
            .machine = 2 * cover.length_s >= client_s ? cover.machine : nullptr};
  }

 private:
  Spans client_;
  std::vector<std::pair<const load::WatchedMachine*, Spans>> machines_;
};

/// A closed loop that pauses finds its responses waiting, so no operation waits for the cluster.
void add_pauses_of_closed_loop(const load::Summary& summary, const ForeignPauses& foreign,
                               const StallThresholds& thresholds, std::vector<Stall>& stalls) {
  std::vector<Span> times;
  times.reserve(stalls.size());
  for (const Stall& stall : stalls) {
    times.push_back({stall.from_s, stall.to_s});
  }
  const Spans found(std::move(times));
  for (const Span& pause : foreign.client().all()) {
    if (pause.length() >= thresholds.at(pause.from) && found.touching(pause).empty()) {
      stalls.push_back({.from_s = pause.from,
                        .to_s = pause.to,
                        .operations = summary.slots,
                        .is_foreign = true,
                        .machine = foreign.cover_of(pause).machine});
    }
  }
  std::ranges::sort(stalls, {}, &Stall::from_s);
}

/// Whether operations that waited in `earlier` were still unanswered when `later` began.
bool finds_backlog(const Stall& later, const Stall& earlier) {
  const bool follows_at_once = 4 * (later.from_s - earlier.to_s) < earlier.length_s();
  return follows_at_once || (later.answered_before && earlier.answered_before &&
                             *later.answered_before - *earlier.answered_before <
                                 static_cast<double>(earlier.operations));
}

/// The longest delay in each stall. If one finds the backlog of another, their delays add up.
std::vector<double> longest_delays_s(const std::vector<Stall>& stalls) {
  std::vector<double> delays_s;
  delays_s.reserve(stalls.size());
  const Stall* previous = nullptr;
  for (const Stall& stall : stalls) {
    const bool follows = previous != nullptr && finds_backlog(stall, *previous);
    delays_s.push_back(stall.length_s() + (follows ? delays_s.back() : 0));
    previous = &stall;
  }
  return delays_s;
}

}  // namespace

load::Duration stall_threshold(load::Duration usual) {
  return std::max(load::kStallMin, kUsualLatenciesInStall * usual);
}

Spans spans_of(std::span<const load::Pause> pauses, load::Window window) {
  std::vector<Span> spans;
  spans.reserve(pauses.size());
  for (const load::Pause& pause : pauses) {
    // A little shorter, so that it stays apart from a pause after the event loop's next iteration.
    spans.push_back({seconds_of(pause.start - window.start),
                     seconds_of(pause.end - window.start - std::chrono::microseconds{1})});
  }
  return Spans(std::move(spans));
}

std::vector<Stall> find_stalls(const load::Summary& summary,
                               std::span<const load::WatchedMachine> machines,
                               const std::optional<load::Change>& change) {
  const auto at = [&summary](load::Duration offset) {
    return seconds_of(offset - summary.window.start);
  };
  const ForeignPauses foreign(summary, machines);
  const StallThresholds thresholds(summary, change);
  std::vector<Stall> stalls;
  for (const load::Pause& pause : summary.pauses) {
    const Span wait{at(pause.waiting_from), at(pause.end)};
    const ForeignPauses::Cover cover = foreign.cover_of(wait);
    const bool is_foreign = 2 * cover.length_s >= wait.length();
    // Twice, because a pause that begins in a planned sleep is seen only from the sleep's end.
    if (wait.length() - (is_foreign ? 0 : 2 * cover.length_s) < thresholds.at(wait.from)) {
      continue;
    }
    Stall stall{.from_s = wait.from,
                .to_s = wait.to,
                .operations = pause.delayed,
                .is_foreign = is_foreign,
                .machine = is_foreign ? cover.machine : nullptr};
    if (pause.answered_before > 0) {
      stall.answered_before =
          static_cast<double>(pause.answered_before) - static_cast<double>(summary.warmup_books.ok);
    }
    stalls.push_back(stall);
  }
  if (summary.mode == load::LoadMode::kClosed) {
    add_pauses_of_closed_loop(summary, foreign, thresholds, stalls);
  }
  return stalls;
}

std::optional<TailEffect> tail_effect(const load::Summary& summary,
                                      const std::vector<Stall>& stalls) {
  const load::Histogram& response = summary.histograms.response;
  const auto p99 = response.at(load::kP99);
  if (!p99) {
    return std::nullopt;
  }
  const double usual_s = seconds_of(response.at(load::kP50).value_or(*p99));
  const std::vector<double> delays_s = longest_delays_s(stalls);
  const auto delayed_to = [&](load::Duration latency) {
    std::uint64_t count = 0;
    for (std::size_t i = 0; i < stalls.size(); ++i) {
      // The factor allows for the histogram's resolution and for the first responses after a stall.
      count += 1.25 * (delays_s[i] + usual_s) >= seconds_of(latency) ? stalls[i].operations : 0;
    }
    return count;
  };
  const std::uint64_t tail =
      response.count() - load::nearest_rank(response.count(), load::kP99) + 1;
  TailEffect effect{
      .share = std::min(1.0, static_cast<double>(delayed_to(*p99)) / static_cast<double>(tail)),
      .p99_without = p99};
  // As p99 falls, shorter stalls reach it too.
  for (std::uint64_t removed = 0;
       effect.p99_without && delayed_to(*effect.p99_without) > removed;) {
    removed = delayed_to(*effect.p99_without);
    effect.p99_without =
        removed < response.count()
            ? response.at_rank(load::nearest_rank(response.count() - removed, load::kP99))
            : std::nullopt;
  }
  return effect;
}

load::Duration latency_without(const std::vector<Stall>& stalls, const load::Histogram& response,
                               const load::Quantile& quantile, load::LoadMode mode) {
  const double usual_s = seconds_of(response.at(load::kP50).value_or(load::Duration{0}));
  const std::vector<double> delays_s = longest_delays_s(stalls);
  const auto delayed_beyond = [&](load::Duration latency) {
    double count = 0;
    for (std::size_t i = 0; i < stalls.size(); ++i) {
      const double spare = std::clamp(1 - (seconds_of(latency) - usual_s) / delays_s[i], 0.0, 1.0);
      // A quarter more for the histogram's resolution, and for the first responses after it.
      const bool reaches = 1.25 * (delays_s[i] + usual_s) >= seconds_of(latency);
      count += static_cast<double>(stalls[i].operations) *
               (mode == load::LoadMode::kOpen ? spare : static_cast<double>(reaches));
    }
    return std::min(response.count() - 1, static_cast<std::uint64_t>(std::llround(count)));
  };
  // As the percentile falls, more of the delayed operations lie beyond it.
  for (std::uint64_t removed = 0;;) {
    const load::Duration latency =
        response.at_rank(load::nearest_rank(response.count() - removed, quantile))
            .value_or(load::Duration{0});
    const std::uint64_t beyond = delayed_beyond(latency);
    if (beyond <= removed) {
      return latency;
    }
    removed = beyond;
  }
}

}  // namespace raftperf::diagnose
