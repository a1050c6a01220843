// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <vector>

#include "kubernetes/workload/mix.h"
#include "workload/time.h"

namespace raftperf::load {

/// The leases of a mix, numbered from 1, and when each expires. The client does not know the
/// instant of a grant, only that it lies between two of its own. 0 stands for no lease. Not
/// thread-safe.
class Leases {
 public:
  explicit Leases(const Mix& mix) : ttl_(mix.lease_ttl), keys_per_lease_(mix.keys_per_lease) {}

  /// The lease for one more key, which is granted after `due` if it is new.
  std::uint64_t share(TimePoint due);
  /// A lease of its own for `keys` keys, which is granted after `now`.
  std::uint64_t add(std::uint64_t keys, Duration ttl, TimePoint now);
  /// Notes that the lease was granted by `now`.
  void confirm(std::uint64_t number, TimePoint now);
  /// Notes that the lease may expire at any time, as when it is about to be revoked.
  void expire_now(std::uint64_t number);
  /// Notes that the lease is gone. REQUIRES: it may have expired.
  void end(std::uint64_t number);

  [[nodiscard]] bool may_have_expired(std::uint64_t number, TimePoint now) const;
  /// The time since the lease should have expired; negative before that.
  [[nodiscard]] Duration lateness(std::uint64_t number, TimePoint now) const;
  /// An upper bound on the number of keys that have expired.
  [[nodiscard]] std::uint64_t keys_expired(TimePoint now) const;
  /// The leases that have not ended, and may expire before `time`.
  [[nodiscard]] std::vector<std::uint64_t> expiring_before(TimePoint time) const;
  [[nodiscard]] std::uint64_t confirmed() const;

 private:
  struct Lease {
    Duration ttl{0};
    TimePoint earliest{};       ///< The earliest time at which it may expire.
    TimePoint latest = kNever;  ///< When it should have expired; known once it is confirmed.
    std::uint64_t keys = 0;     ///< The count includes keys whose creation failed.
    bool has_ended = false;
  };

  Duration ttl_;
  std::uint64_t keys_per_lease_;
  std::vector<Lease> all_;
  std::uint64_t shared_ = 0;  ///< The lease that takes new keys.
};

}  // namespace raftperf::load
