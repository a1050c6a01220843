// SPDX-License-Identifier: Apache-2.0
#include "kubernetes/load/watch_lag.h"

#include <algorithm>

namespace raftperf::load {
namespace {

constexpr std::size_t kGapsMax = 1000;
constexpr int kUsualLagsPerStall = 10;

}  // namespace

void WatchLag::record(const LoggedWrite& write, std::uint32_t member, TimePoint arrival,
                      TimePoint previous) {
  const Duration lag = std::clamp(arrival - write.due, Duration{0}, total_.range_max());
  recent_.record(lag);
  if (write.second < 0) {
    return;
  }
  total_.record(lag);
  if (write.second >= first_open_) {
    open_.try_emplace({write.second, member}, total_.range_max()).first->second.record(lag);
  }
  if (const TimePoint from = std::max(write.due, previous); arrival - from >= gap_min_) {
    add_gap(from, arrival);
  }
}

void WatchLag::take_recent(const std::function<void(const Histogram&)>& take) {
  take(recent_);
  recent_.reset();
}

void WatchLag::add_gap(TimePoint from, TimePoint to) {
  for (auto next = gaps_.upper_bound(to); next != gaps_.begin() && std::prev(next)->second >= from;
       next = gaps_.erase(std::prev(next))) {
    from = std::min(from, std::prev(next)->first);
    to = std::max(to, std::prev(next)->second);
  }
  gaps_.emplace(from, to);
  if (gaps_.size() > kGapsMax) {
    gap_min_ *= 2;
    std::erase_if(gaps_, [this](const auto& gap) { return gap.second - gap.first < gap_min_; });
  }
}

void WatchLag::close_before(std::int64_t second) {
  first_open_ = std::max(first_open_, second);
  for (; !open_.empty() && open_.begin()->first.first < second; open_.erase(open_.begin())) {
    const auto& [place, lags] = *open_.begin();
    closed_.push_back({.second = place.first,
                       .member = place.second,
                       .events = lags.count(),
                       .p50 = lags.at(kP50).value_or(Duration{0}),
                       .p99 = lags.at(kP99).value_or(Duration{0}),
                       .max = lags.max().value_or(Duration{0})});
  }
}

std::vector<WatchLag::Stall> WatchLag::stalls() const {
  // The best second's, because a long stall raises the median of the whole run.
  Duration usual = total_.at(kP50).value_or(Duration{0});
  for (const Second& second : closed_) {
    usual = std::min(usual, second.p50);
  }
  std::vector<Stall> found;
  for (const auto& [from, to] : gaps_) {
    if (to - from >= kUsualLagsPerStall * usual) {
      found.push_back({from, to});
    }
  }
  return found;
}

}  // namespace raftperf::load
