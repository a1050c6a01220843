// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "metrics/interval.h"
#include "metrics/pause.h"
#include "metrics/rate.h"

namespace raftperf::load {

/// The number of unanswered operations as another thread sampled it, for Little's law.
struct InFlightSamples {
  std::uint64_t count = 0;
  double sum = 0;
  double sum_of_squares = 0;
  double max_in_second_half = 0;  ///< Of the window.

  void add(double value) noexcept;
  /// The same where `offset` is inside the window; else nothing.
  void add_at(Duration offset, Window window, double value) noexcept;
  /// Adds those of another client, taken at the same instants.
  void join(const InFlightSamples& other) noexcept;
  [[nodiscard]] std::optional<double> mean() const noexcept;
  /// Of the mean, samples taken as independent.
  [[nodiscard]] double standard_error() const noexcept;
};

/// So much of what becomes due a cluster must answer to keep up with it.
inline constexpr double kAchievedShareMin = 0.99;

/// Response percentiles of one second. Their scatter is the run's sampling noise.
struct SecondLatency {
  Duration p50{0};
  Duration p99{0};
};

/// The operations that were due in one second of the window.
struct SecondOutcome {
  std::int64_t index = 0;
  std::uint64_t scheduled = 0;
  std::uint64_t failed = 0;     ///< Dropped, rejected or of unknown outcome.
  std::optional<Duration> p99;  ///< Of the successful ones.
  std::optional<Duration> p50{};
};

/// What came of one part of a load that changes.
struct StepSummary {
  StepSummary(const LoadStep& part, Duration range_max) : step(part), histograms(range_max) {}

  LoadStep step;
  double length_s = 0;  ///< Shorter than planned where the window ends within it.
  Books books;          ///< Of what was due in it, as is the next.
  Histograms histograms;
  std::vector<SecondLatency> by_second;
  /// What was answered ok of it, less what the cluster fell behind meanwhile, by `length_s`.
  double achieved_per_s = 0;
};

/// A successful response from another node than the one before, or one that had to wait for the
/// client's own timeout.
struct Resumption {
  Duration at{0};  ///< Since the start of the run.
  int from = kNoNode;
  int to = kNoNode;  ///< The same as `from` if the load did not move.
  /// It came at once when a timeout made the client leave a node or freed a full table. The cluster
  /// may have been able to serve earlier.
  bool after_timeout = false;
};

/// The shortest outage that a load can show, in seconds: shorter gaps are its own rhythm.
double shortest_outage_s(double rate_per_s, std::uint64_t burst) noexcept;

/// What a run did, all workers together: everything that a judgement or a record needs
/// and the load generator itself knows. Percentiles come from these histograms, joined, and from
/// nothing else.
struct Summary {
  explicit Summary(Duration range_max) : histograms(range_max), turn_gap(range_max) {}

  LoadMode mode = LoadMode::kOpen;
  std::optional<MicroHertz> offered;  ///< Open loop with a single rate only.
  std::optional<MicroHertz> busiest;  ///< Recorded arrivals only: their busiest second.
  std::uint64_t burst = 1;
  std::uint32_t slots = 0;  ///< MAX_INFLIGHT, or the chains of a closed loop.
  Window window;
  bool interrupted = false;
  std::uint64_t turns = 0;  ///< 0 for an uninterrupted run. Otherwise all times omit the rests.

  Books books;  ///< Of the measurement.
  Books warmup_books;
  Counts counts;
  Histograms histograms;
  std::optional<ReadsAndWrites> parts;  ///< Of the measurement. None without reads.
  std::map<Verb, Tally> by_verb;        ///< Of the measurement. Empty without a mix.
  /// The parts of a load that changes, as far as the run got; empty for any other.
  std::vector<StepSummary> steps;
  /// By the node that answered. Only with SendTo::kAll.
  std::vector<Histogram> response_by_node;
  Histogram turn_gap;
  std::string imbalance;  ///< Why the books do not close; empty if they do.
  std::uint64_t completed_in_window = 0;
  std::uint64_t completed_in_second_half = 0;  ///< Of the window, as is the next.
  std::uint64_t due_in_second_half = 0;
  std::optional<Duration> p50_warmup;  ///< Of the response.
  std::optional<Duration> p50_first_third;
  std::optional<Duration> p50_last_third;
  std::vector<SecondLatency> by_second;  ///< In order; only seconds with an ok response.
  std::vector<SecondOutcome> timeline;   ///< In order; only seconds in which something was due.
  std::vector<Pause> pauses;             ///< Of all workers at once, from kStallMin on, in order.
  std::vector<Pause> client_pauses;      ///< Some worker did not run. They may overlap.
  std::vector<Resumption> resumptions;   ///< Of all workers, in order.

  std::uint64_t late_replies = 0;
  std::uint64_t silent_timeouts = 0;  ///< See `WorkerFacts`.
  std::uint64_t bad_stamps = 0;
  std::uint64_t uncertain_arrivals = 0;  ///< See WorkerFacts, as for the next.
  Duration arrival_error_max{0};
  std::uint64_t acknowledged = 0;  ///< Writes answered ok, whole run, warm-up included.
  std::uint64_t unknown = 0;       ///< Writes, whole run.
  std::uint64_t refused = 0;  ///< Operations of the whole run that were rejected with an error.
  std::uint64_t unanswered_at_window_start = 0;
  std::uint64_t unsent_at_window_start = 0;
  double busy_share = 0;       ///< CPU time of the busiest worker, without that of idle turns.
  double cpu_wait_share = 0;   ///< That worker had something to do, but no core.
  double overslept_share = 0;  ///< It had something to do, but woke late or was paused.
  Duration paused{0};          ///< Inside the window, of the worker that was stopped for longest.
  Duration under_way{0};       ///< Inside the window, of all operations added up.
  InFlightSamples in_flight;

  [[nodiscard]] double measure_s() const noexcept;
  /// Ok answers inside the window / its length. In an open loop answers that came after it
  /// count as well, as far as the cluster kept up: docs/MEASUREMENT.md, "Achieved rate".
  [[nodiscard]] double achieved_per_s() const noexcept;
  /// The lowest median of the run and its parts, since a pause raises the others.
  [[nodiscard]] std::optional<Duration> usual_latency() const noexcept;
  /// The longest time in which operations waited or failed and none succeeded, where neither the
  /// load's own rhythm nor the usual latency explains it.
  [[nodiscard]] std::optional<Window> outage() const noexcept;
  /// All such pauses, in order.
  [[nodiscard]] std::vector<Window> outages() const;
  /// Whether the client's timeout ended an outage, so that its length is only an upper bound.
  [[nodiscard]] bool ended_by_timeout(Window outage) const noexcept;
  /// Unanswered operations: sampled, or else what the latencies say.
  [[nodiscard]] std::optional<double> in_flight_mean() const noexcept;
  /// Operations under way as the latencies say / as they were counted; 1 when the load
  /// generator measured what it thinks it did.
  [[nodiscard]] std::optional<double> little_ratio() const noexcept;
  /// The load generator's share of the latency at a percentile: 1 - service / response, but no more
  /// than lag / response. The rest is time in which driver or cluster held it, without a leader
  /// say.
  [[nodiscard]] std::optional<double> rig_share(const Quantile& quantile) const noexcept;
  /// The percentile of the response with every operation that was not
  /// answered ok counted as infinitely slow; none if it is infinite or nothing was due.
  [[nodiscard]] std::optional<Duration> at_if_lost_were_infinite(
      const Quantile& quantile) const noexcept;
};

/// Summary::rig_share for any part of a run.
[[nodiscard]] std::optional<double> rig_share_of(const Histograms& histograms,
                                                 const Quantile& quantile) noexcept;

}  // namespace raftperf::load
