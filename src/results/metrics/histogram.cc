// SPDX-License-Identifier: Apache-2.0
#include "metrics/histogram.h"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <new>

#include "base/check.h"

namespace raftperf::load {
namespace {

constexpr int kSignificantFigures = 3;

}  // namespace

Histogram::Histogram(Duration range_max) {
  hdr_histogram* histogram = nullptr;
  const int code = hdr_init(1, range_max.count(), kSignificantFigures, &histogram);
  if (code == ENOMEM) {
    throw std::bad_alloc();  // as any other container does
  }
  CHECK_EQ(code, 0);
  hdr_.reset(histogram);
  CHECK_EQ(hdr_->sub_bucket_half_count_magnitude, int{kHalfBucketBits});
}

void Histogram::record_extreme(std::int64_t ns) noexcept {
  if (ns > hdr_->highest_trackable_value) {
    ++overflow_;
    overflow_max_ = std::max(overflow_max_, ns);
    return;
  }
  hdr_->max_value = std::max(hdr_->max_value, ns);
  count_value(std::max<std::int64_t>(ns, 0));
}

void Histogram::add(const Histogram& other) noexcept {
  // Same configuration on both sides, so counts are added index by index; hdr_add
  // would go through the values and is some hundred times slower.
  CHECK_EQ(hdr_->counts_len, other.hdr_->counts_len);
  if (other.hdr_->total_count > 0) {
    const std::uint64_t last = index_of(other.hdr_->max_value);
    for (std::uint64_t i = 0; i <= last; ++i) {
      hdr_->counts[i] += other.hdr_->counts[i];
    }
    hdr_->total_count += other.hdr_->total_count;
    hdr_->max_value = std::max(hdr_->max_value, other.hdr_->max_value);
    hdr_->min_value = std::min(hdr_->min_value, other.hdr_->min_value);
    sum_ += other.sum_;
  }
  overflow_ += other.overflow_;
  overflow_max_ = std::max(overflow_max_, other.overflow_max_);
}

std::string Histogram::to_bytes() const {
  std::int32_t first = 0;
  std::int32_t end = empty() ? 0 : hdr_->counts_len;
  while (first < end && hdr_->counts[first] == 0) {
    ++first;
  }
  while (end > first && hdr_->counts[end - 1] == 0) {
    --end;
  }
  const Head head{.sum = sum_,
                  .max = hdr_->max_value,
                  .min = hdr_->min_value,
                  .total = hdr_->total_count,
                  .overflow_max = overflow_max_,
                  .overflow = overflow_,
                  .counts_len = hdr_->counts_len,
                  .first = first,
                  .end = end};
  std::string bytes(reinterpret_cast<const char*>(&head), sizeof head);
  bytes.append(reinterpret_cast<const char*>(hdr_->counts + first),
               sizeof *hdr_->counts * static_cast<std::size_t>(end - first));
  return bytes;
}

void Histogram::add_bytes(std::string_view bytes) noexcept {
  Head head;
  CHECK(bytes.size() >= sizeof head);
  std::memcpy(&head, bytes.data(), sizeof head);
  const char* counts = bytes.data() + sizeof head;
  CHECK(head.total == 0 || head.counts_len == hdr_->counts_len);
  CHECK_EQ(bytes.size() - sizeof head,
           sizeof *hdr_->counts * static_cast<std::size_t>(head.end - head.first));
  for (std::int32_t i = head.first; i < head.end; ++i, counts += sizeof *hdr_->counts) {
    std::int64_t count = 0;
    std::memcpy(&count, counts, sizeof count);
    hdr_->counts[i] += count;
  }
  hdr_->total_count += head.total;
  hdr_->max_value = std::max(hdr_->max_value, head.max);
  hdr_->min_value = std::min(hdr_->min_value, head.min);
  sum_ += head.sum;
  overflow_ += head.overflow;
  overflow_max_ = std::max(overflow_max_, head.overflow_max);
}

void Histogram::reset() noexcept {
  if (hdr_->total_count > 0) {
    hdr_reset(hdr_.get());
  }
  sum_ = 0;
  overflow_ = 0;
  overflow_max_ = 0;
}

std::optional<Duration> Histogram::at(const Quantile& quantile) const noexcept {
  return at_rank(nearest_rank(count(), quantile));
}

std::optional<Duration> Histogram::at_rank(std::uint64_t rank) const noexcept {
  if (rank == 0 || rank > count()) {
    return std::nullopt;
  }
  std::uint64_t seen = 0;
  for (std::int32_t i = 0; i < hdr_->counts_len; ++i) {
    seen += static_cast<std::uint64_t>(hdr_->counts[i]);
    if (seen >= rank) {
      const std::int64_t lowest = hdr_value_at_index(hdr_.get(), i);
      const std::int64_t highest = hdr_next_non_equivalent_value(hdr_.get(), lowest) - 1;
      return Duration{std::min(highest, hdr_->max_value)};
    }
  }
  return std::nullopt;
}

std::optional<Duration> Histogram::max() const noexcept {
  if (overflow_ > 0) {
    return Duration{overflow_max_};
  }
  return empty() ? std::nullopt : std::optional(Duration{hdr_->max_value});
}

std::optional<double> Histogram::mean_ns() const noexcept {
  return empty() ? std::nullopt
                 : std::optional(static_cast<double>(sum_) / static_cast<double>(count()));
}

}  // namespace raftperf::load
