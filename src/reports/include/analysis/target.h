// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "record/part_latencies.h"
#include "record/sweep_row.h"
#include "record/target.h"

namespace raftperf::analysis {

/// Why a rate does not pass, in the order in which it is judged. The first three are the codes
/// of an OVERLOADED run, with its limits (load/judgement.h); the others are limits of a target.
enum class Criterion : std::uint8_t {
  kAchieved,
  kDropped,
  kFailed,
  kCatchUp,  ///< Of a search with a follower away: it did not catch up under the load.
  kP99OverP50,
  kP95,
  kP99,
  kP999,
  kP99OfPart,
};

/// "achieved", "dropped", "failed", "catch_up", "p99_over_p50", "p95", "p99", "p99_9", "p99_of".
std::string_view to_string(Criterion criterion) noexcept;

struct Failure {
  Criterion criterion;
  double measured = 0;  ///< A share of the scheduled operations, p99/p50, or ns.
  double limit = 0;
  std::string_view part{};  ///< Of kP99OfPart: one of `record::kParts`.
};

/// The target that all of `rows` with one have; none if there is none, or if they differ.
std::optional<Target> stored_target(std::span<const SweepRow> rows);

/// What `rows` are judged by: their stored target, or else the default, with the limits of `given`
/// in place of its own. None if their targets still differ then.
std::optional<Target> common_target(std::span<const SweepRow> rows, const Target& given);
/// For rows without a common target: the strictest of their limits, so that no run is judged more
/// leniently than when it was measured.
Target strictest_target(std::span<const SweepRow> rows, const Target& given);

/// Percentiles that a target can limit.
struct Tail {
  std::optional<std::int64_t> p95_ns;
  std::optional<std::int64_t> p99_ns;
  std::optional<std::int64_t> p99_9_ns;
  record::PartLatencies p99_of_ns{};

  /// Which limits are exceeded; a percentile that is not known exceeds none.
  [[nodiscard]] std::vector<Failure> beyond(const Target& target) const;
  /// Whether all percentiles that the target limits are known.
  [[nodiscard]] bool answers(const Target& target) const noexcept;
  /// The parts for which the user gave a limit, and of which nothing was timed.
  [[nodiscard]] std::vector<std::string_view> unmeasured(const Target& target) const;
};

/// "no list was timed", of the result of `Tail::unmeasured`.
std::string untimed_text(const std::vector<std::string_view>& parts);

/// That of a run.
Tail tail_of(const SweepRow& row);
/// That of one part of a load that changes.
Tail tail_of(const record::StepRecord& step);

}  // namespace raftperf::analysis
