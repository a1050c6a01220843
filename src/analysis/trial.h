// SPDX-License-Identifier: Apache-2.0
//
// One run of a capacity search, judged against a latency target.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "analysis/edge_fit.h"
#include "analysis/target.h"

namespace raftperf::analysis {

/// Why a search ran a trial; the `trial` column of a sweep table.
enum class Purpose : std::uint8_t {
  kStart,      ///< The closed loop that gives the first rate.
  kBracket,    ///< Short: up to saturation, then down to a rate that passes.
  kNarrow,     ///< Short: near the edge.
  kConfirm,    ///< Long: on both sides of the edge.
  kPeak,       ///< Offered more than the system completes, for its maximum throughput.
  kReference,  ///< Long: at a round rate that other systems get too.
  kHold,       ///< Much longer: below the edge, to confirm a rate.
  kLimited,  ///< Any of these that the in-flight limit held back. It is repeated with a higher one.
  kPair,     ///< As long as a hold, but at the edge: to tell two systems apart.
};
std::string_view to_string(Purpose purpose) noexcept;

/// With fewer confirming trials a figure is not confirmed.
inline constexpr int kConfirmingMin = 2;

struct Trial {
  enum class Outcome : std::uint8_t { kPassed, kFailed, kInvalid };

  const SweepRow* row = nullptr;
  double rate_per_s = 0;
  Outcome outcome = Outcome::kInvalid;
  std::vector<Failure> failures{};
  /// A long miss with much more steal time than trials that passed. Set by `decided_trials`.
  bool met_burst = false;

  [[nodiscard]] bool is(Purpose purpose) const { return row->trial == to_string(purpose); }
  /// Long enough to contain several of a system's periodic stalls.
  [[nodiscard]] bool is_held() const { return is(Purpose::kHold) || is(Purpose::kPair); }
  [[nodiscard]] bool is_long() const {
    return is(Purpose::kConfirm) || is(Purpose::kReference) || is_held();
  }
  [[nodiscard]] bool passed() const { return outcome == Outcome::kPassed; }
  [[nodiscard]] double achieved_per_s() const { return row->achieved_per_s.value_or(0); }
  /// The system completed clearly less than it was offered.
  [[nodiscard]] bool saturated() const;
  /// It tells of the maximum throughput rather than of the edge.
  [[nodiscard]] bool is_overload() const { return saturated() && !is_long(); }
  /// Other programs, or other guests of the hypervisor, took enough CPU time to change the result.
  [[nodiscard]] bool disturbed() const;
  /// Disturbed, and no hold that passed. Other passes go too, since keeping only them would bias
  /// the estimate upwards; holds are below the edge, and too long to repeat without need.
  [[nodiscard]] bool is_spoiled() const { return disturbed() && !(is(Purpose::kHold) && passed()); }
  /// The tail of the same load against the no-op server; empty where it was not measured.
  [[nodiscard]] Tail baseline() const;
};

/// Latency counts from the intended start, so a late client can only make a trial look worse. A run
/// that is INVALID for that reason alone still passes or fails; any other decides nothing.
/// `row` must outlive the result.
Trial judge_trial(const SweepRow& row, const Target& target);

/// Whether the run used up the CPUs that its client and its nodes share.
bool saturates_shared_cores(const SweepRow& row);

/// The open-loop rows that passed or failed, in their order. `rows` must outlive the result.
std::vector<Trial> decided_trials(std::span<const SweepRow> rows, const Target& target);

/// The trials that the figures rest on: the decided ones, without the spoiled ones where the rest
/// suffice for their figure.
std::vector<Trial> counted_trials(std::span<const SweepRow> rows, const Target& target);

/// REQUIRES: at least one trial.
EdgeFit fit_edge(std::span<const Trial> trials);

/// To three significant digits. REQUIRES: rate > 0.
double rounded_rate(double rate);

}  // namespace raftperf::analysis
