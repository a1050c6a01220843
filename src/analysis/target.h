// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "record/part_latencies.h"
#include "record/sweep_row.h"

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

/// What somebody wants of the latencies, beside the load being carried. It is no part of a
/// measurement: the same runs can be held against any target.
struct Target {
  std::optional<std::int64_t> p95_max_ns;
  std::optional<std::int64_t> p99_max_ns;
  std::optional<std::int64_t> p99_9_max_ns;
  std::optional<double> p99_over_p50_max;
  record::PartLatencies p99_of_max_ns{};

  friend bool operator==(const Target&, const Target&) = default;
};

/// The percentiles that a target can limit, by their names.
inline constexpr std::array kTargetPercentiles{std::pair{"p95", &Target::p95_max_ns},
                                               std::pair{"p99", &Target::p99_max_ns},
                                               std::pair{"p99.9", &Target::p99_9_max_ns}};

/// Where nobody chose another.
inline constexpr Target kDefaultTarget{.p99_max_ns = 10'000'000};

/// Notes in a trial's row which target its search had.
void store_target(const Target& target, SweepRow& row);
/// The target of the searches among `rows`; none if there is none, or if they differ.
std::optional<Target> stored_target(std::span<const SweepRow> rows);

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
};

/// That of a run.
Tail tail_of(const SweepRow& row);
/// That of one part of a load that changes.
Tail tail_of(const record::StepRecord& step);

}  // namespace raftperf::analysis
