// SPDX-License-Identifier: Apache-2.0
#include "kubernetes/load/leases.h"

#include <algorithm>

namespace raftperf::load {

std::uint64_t Leases::share(TimePoint due) {
  // As Kubernetes' API server: a key loses at most this much of its lifetime.
  const Duration reuse = std::min<Duration>(std::chrono::minutes{1}, ttl_ / 20);
  if (shared_ == 0 || all_[shared_ - 1].keys >= keys_per_lease_ ||
      due - (all_[shared_ - 1].earliest - ttl_) >= reuse) {
    shared_ = add(0, ttl_, due);
  }
  ++all_[shared_ - 1].keys;
  return shared_;
}

std::uint64_t Leases::add(std::uint64_t keys, Duration ttl, TimePoint now) {
  all_.push_back({.ttl = ttl, .earliest = now + ttl, .keys = keys});
  return all_.size();
}

void Leases::confirm(std::uint64_t number, TimePoint now) {
  Lease& lease = all_[number - 1];
  lease.latest = std::min(lease.latest, now + lease.ttl);
}

void Leases::expire_now(std::uint64_t number) { all_[number - 1].earliest = TimePoint(); }

void Leases::end(std::uint64_t number) { all_[number - 1].has_ended = true; }

bool Leases::may_have_expired(std::uint64_t number, TimePoint now) const {
  return number != 0 && now >= all_[number - 1].earliest;
}

Duration Leases::lateness(std::uint64_t number, TimePoint now) const {
  const TimePoint latest = all_[number - 1].latest;
  return latest == kNever ? Duration::min() : now - latest;
}

std::uint64_t Leases::keys_expired(TimePoint now) const {
  std::uint64_t keys = 0;
  for (const Lease& lease : all_) {
    keys += now >= lease.earliest ? lease.keys : 0;
  }
  return keys;
}

std::vector<std::uint64_t> Leases::expiring_before(TimePoint time) const {
  std::vector<std::uint64_t> numbers;
  for (std::size_t i = 0; i < all_.size(); ++i) {
    if (!all_[i].has_ended && all_[i].earliest < time) {
      numbers.push_back(i + 1);
    }
  }
  return numbers;
}

std::uint64_t Leases::confirmed() const {
  return static_cast<std::uint64_t>(
      std::ranges::count_if(all_, [](const Lease& lease) { return lease.latest != kNever; }));
}

}  // namespace raftperf::load
