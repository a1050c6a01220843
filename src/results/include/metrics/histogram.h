// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <hdr/hdr_histogram.h>

#include <array>
#include <bit>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "metrics/window.h"

namespace raftperf::load {

/// A percentile as an exact fraction, so that its rank needs no floating point.
struct Quantile {
  std::string_view name;   ///< As a person writes it: "p99.9".
  std::string_view field;  ///< As the record writes it: "p99_9".
  std::uint64_t numerator;
  std::uint64_t denominator;
};

inline constexpr std::array<Quantile, 6> kQuantiles{{{"p50", "p50", 50, 100},
                                                     {"p90", "p90", 90, 100},
                                                     {"p95", "p95", 95, 100},
                                                     {"p99", "p99", 99, 100},
                                                     {"p99.9", "p99_9", 999, 1000},
                                                     {"p99.99", "p99_99", 9999, 10000}}};
inline constexpr const Quantile& kP50 = kQuantiles[0];
inline constexpr const Quantile& kP99 = kQuantiles[3];

/// Nearest rank: ceil(count * quantile), at least 1 (Hyndman and Fan 1996, type 1).
[[nodiscard]] constexpr std::uint64_t nearest_rank(std::uint64_t count,
                                                   const Quantile& quantile) noexcept {
  __extension__ using Wide = unsigned __int128;
  const Wide product = static_cast<Wide>(count) * quantile.numerator;
  const auto rank =
      static_cast<std::uint64_t>((product + quantile.denominator - 1) / quantile.denominator);
  return rank == 0 ? 1 : rank;
}

/// Fewer than ten samples lie beyond the percentile: it says little.
[[nodiscard]] constexpr bool is_thin(std::uint64_t count, const Quantile& quantile) noexcept {
  const std::uint64_t beyond = quantile.denominator - quantile.numerator;
  return quantile.numerator * 2 > quantile.denominator &&
         count < (10 * quantile.denominator + beyond - 1) / beyond;
}

/// Durations in ns, in an HdrHistogram of 3 significant digits. A value above the
/// range is counted as overflow and in no percentile. One writer; not thread-safe.
class Histogram {
 public:
  explicit Histogram(Duration range_max);

  /// A negative duration is a bug of the caller and is booked as 0.
  void record(Duration value) noexcept {
    // Unsigned, so that one comparison finds a new maximum, an overflow and a negative value.
    if (static_cast<std::uint64_t>(value.count()) > static_cast<std::uint64_t>(hdr_->max_value))
        [[unlikely]] {
      record_extreme(value.count());
    } else {
      count_value(value.count());
    }
  }

  void add(const Histogram& other) noexcept;
  void reset() noexcept;

  /// For another process of this program, which adds it to a histogram of the same range.
  [[nodiscard]] std::string to_bytes() const;
  void add_bytes(std::string_view bytes) noexcept;

  [[nodiscard]] std::uint64_t count() const noexcept {
    return static_cast<std::uint64_t>(hdr_->total_count);
  }
  [[nodiscard]] std::uint64_t overflow() const noexcept { return overflow_; }
  [[nodiscard]] bool empty() const noexcept { return count() == 0; }

  // Empty for an empty histogram: it has no percentile.
  [[nodiscard]] std::optional<Duration> at(const Quantile& quantile) const noexcept;
  [[nodiscard]] std::optional<Duration> at_rank(std::uint64_t rank) const noexcept;
  [[nodiscard]] std::optional<Duration> max() const noexcept;    ///< Exact.
  [[nodiscard]] std::optional<double> mean_ns() const noexcept;  ///< Exact.

  /// For writers of histogram logs.
  [[nodiscard]] hdr_histogram* hdr() const noexcept { return hdr_.get(); }
  [[nodiscard]] Duration range_max() const noexcept {
    return Duration{hdr_->highest_trackable_value};
  }

 private:
  struct Close {
    void operator()(hdr_histogram* histogram) const noexcept { hdr_close(histogram); }
  };
  /// What `to_bytes` writes before the counts, of which it leaves out the zeros at both ends.
  struct Head {
    std::int64_t sum, max, min, total, overflow_max;
    std::uint64_t overflow;
    std::int32_t counts_len, first, end;
  };

  static constexpr unsigned kHalfBucketBits = 10;  ///< Follows from 3 significant digits.

  /// The index that hdr_record_value computes (counts_index_for in hdr_histogram.c), written out:
  /// the call takes several times as long. histogram_test compares the two over the whole range.
  [[nodiscard]] static std::uint64_t index_of(std::int64_t ns) noexcept {
    const auto bits = static_cast<std::uint64_t>(ns);
    // x ^ 63 is 63 - x here, in the form that compiles to a single bit scan.
    const auto bucket =
        static_cast<unsigned>(std::countl_zero((bits >> kHalfBucketBits) | 1U) ^ 63);
    return (bucket << kHalfBucketBits) + (bits >> bucket);
  }

  /// REQUIRES: 0 <= ns <= the maximum so far.
  void count_value(std::int64_t ns) noexcept {
    hdr_histogram& cells = *hdr_;
    ++cells.counts[index_of(ns)];
    ++cells.total_count;
    sum_ += ns;
    if (ns < cells.min_value && ns != 0) {
      cells.min_value = ns;
    }
  }
  [[gnu::cold]] void record_extreme(std::int64_t ns) noexcept;

  std::unique_ptr<hdr_histogram, Close> hdr_;
  std::int64_t sum_ = 0;
  std::uint64_t overflow_ = 0;
  std::int64_t overflow_max_ = 0;
};

}  // namespace raftperf::load
