// SPDX-License-Identifier: Apache-2.0
//
// One run of a capacity search, judged against a latency target.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "analysis/target.h"

namespace raftperf::analysis {

/// Why a search ran a trial; the `trial` column of a sweep table.
enum class Purpose : std::uint8_t {
  kStart,      ///< The closed loop that gives the first rate.
  kBracket,    ///< An open loop on the way up to saturation.
  kLadder,     ///< Up to release 0.8: a short run at one rate of one pass.
  kPeak,       ///< A closed loop that saturates the system; up to 0.4, an overload in a pass.
  kReference,  ///< A run at a round rate that other systems get too.
  kLimited,  ///< Any of these that the in-flight limit held back. It is repeated with a higher one.
  kClients,  ///< A closed loop that tries a number of clients for the peaks.
  kConfirmation,  ///< Up to release 0.8: a long run at a rate that the ladder proposed.
  kContinuous,    ///< A run that checks the time-sliced rounds, or replaces them; also in `ab`.
  kSteady,        ///< A continuous run near the limit, which is estimated from these.
  kDrift,         ///< A closed loop after them, which shows whether the throughput has changed.
};
std::string_view to_string(Purpose purpose) noexcept;

/// Fewer passes say too little about their variance.
inline constexpr std::size_t kPassesMin = 3;

/// Whether the row is one of the rounds that give the maximum throughput.
bool is_closed_peak(const SweepRow& row);

/// Whether the row has these conditions. A closed peak lacks those that only an open loop has.
bool belongs_to(const SweepRow& row, const Conditions& conditions);

/// What an open and a closed loop can have in common.
Conditions without_loop_options(Conditions conditions);
bool differ_only_in_loop(const Conditions& a, const Conditions& b);

struct Trial {
  enum class Outcome : std::uint8_t { kPassed, kFailed, kInvalid };

  const SweepRow* row = nullptr;
  double rate_per_s = 0;
  Outcome outcome = Outcome::kInvalid;
  std::vector<Failure> failures{};
  /// How far it was from the target, as a multiple of what is allowed: the operations that were
  /// too slow, failed or were not completed, whichever is worst. Above 1 exactly if it failed.
  double excess = 0;
  /// The trials that are left out together: its pass, or only itself in a search without passes.
  /// Set by `counted_trials`.
  std::uint64_t group = 0;

  [[nodiscard]] bool is(Purpose purpose) const { return row->trial == to_string(purpose); }
  /// The number of the trial's pass, from 1; 0 outside the passes.
  [[nodiscard]] std::uint64_t pass() const { return row->pass.value_or(0); }
  [[nodiscard]] bool passed() const { return outcome == Outcome::kPassed; }
  [[nodiscard]] double achieved_per_s() const { return row->achieved_per_s.value_or(0); }
  [[nodiscard]] double measure_s() const { return row->measure_s.value_or(0); }
  /// The system completed clearly less than it was offered, or it is a closed peak.
  [[nodiscard]] bool saturated() const;
  /// Other programs, or other guests of the hypervisor, took enough CPU time to change the result.
  [[nodiscard]] bool disturbed() const;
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

/// The trials that the results are based on.
struct Counted {
  std::vector<Trial> trials;
  /// The number of passes among `trials`. If it is 0, `trials` are all that were decided.
  std::size_t passes = 0;
  std::size_t left_out = 0;   ///< Disturbed passes; where there are no passes, disturbed trials.
  bool is_disturbed = false;  ///< Most were disturbed, so none is left out.
};

/// A pass with a disturbed trial is left out whatever its outcome, since leaving out only misses
/// would raise the results.
Counted counted_trials(std::span<const SweepRow> rows, const Target& target);

/// The closed peaks, each of which counts as a pass. A disturbed one stays, since the other systems
/// of its round met the same disturbance.
Counted counted_peaks(std::span<const SweepRow> rows);

/// Rounds to three significant digits. REQUIRES: rate > 0.
double rounded_rate(double rate);

}  // namespace raftperf::analysis
