// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <bitset>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "record/part_latencies.h"

namespace raftperf::analysis {

/// What somebody wants of the latencies, beside the load being carried. A run records the one that
/// it was given, but its measurement can be held against any other.
struct Target {
  /// The percentiles, and then `record::kParts`.
  static constexpr std::size_t kFirstPart = 3;
  static constexpr std::size_t kLimits = kFirstPart + record::kParts.size();

  std::optional<std::int64_t> p95_max_ns;
  std::optional<std::int64_t> p99_max_ns;
  std::optional<std::int64_t> p99_9_max_ns;
  std::optional<double> p99_over_p50_max;
  record::PartLatencies p99_of_max_ns{};
  /// The limits that the user gave. Any other is the workload's, or the default.
  std::bitset<kLimits> given{};

  /// Whether nobody chose it. Such a target fails no run.
  [[nodiscard]] bool is_default() const;
  [[nodiscard]] bool gives_p99() const { return given[1]; }
  [[nodiscard]] bool gives_part(std::size_t part) const { return given[kFirstPart + part]; }
  /// Each limit that `other` was given replaces the same one here, and any replaces the default.
  [[nodiscard]] Target with(const Target& other) const;

  /// `given` as text: "p99 list".
  [[nodiscard]] std::string given_names() const;
  /// Reads that text, and ignores a name without a limit.
  void mark_given(std::string_view names);
  /// Counts every limit as given.
  void mark_all_given();

  /// Compares the limits, whoever gave them.
  friend bool operator==(const Target& a, const Target& b);
};

/// The percentiles that a target can limit, by their names.
inline constexpr std::array kTargetPercentiles{std::pair{"p95", &Target::p95_max_ns},
                                               std::pair{"p99", &Target::p99_max_ns},
                                               std::pair{"p99.9", &Target::p99_9_max_ns}};

/// Where neither the user nor the workload has a limit.
inline constexpr Target kDefaultTarget{.p99_max_ns = 10'000'000};

}  // namespace raftperf::analysis
