// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "base/number_runs.h"
#include "base/result.h"

namespace raftperf::wire {

/// The upper half of every stream's id.
inline constexpr std::uint64_t kStreamTag = 0x31575052;
/// The size of the stream's id and the write's number, with which a payload begins.
inline constexpr std::uint32_t kIdentitySize = 16;
inline constexpr std::uint64_t kWriteNumberEnd = std::uint64_t{1} << 62U;
inline constexpr std::uint64_t kStreamsKept = 4;
inline constexpr std::uint64_t kRunsPerPage = 4096;

/// The number of a write whose payload has an identity.
std::optional<std::uint64_t> write_number(std::span<const std::byte> payload) noexcept;

/// Records which identified writes a replica has applied, and in what order (SPEC.md section 7).
/// Not thread-safe.
class Ledger {
 public:
  /// Ignores a payload without an identity. `mix` is what the append adds to the checksum.
  void record(std::span<const std::byte> payload, std::uint64_t mix);

  /// Later numbers are listed as SPEC.md section 12 says. No snapshot holds this.
  void set_active_groups(std::uint32_t count) noexcept { active_groups_ = count; }

  /// The reply to the body of a request of kind applied_writes.
  [[nodiscard]] std::vector<std::uint64_t> page(std::span<const std::byte> request) const;

  /// The ledger's part of a snapshot, which is empty until a write has had an identity.
  [[nodiscard]] std::vector<std::uint64_t> save() const;
  static Result<Ledger> restore(std::span<const std::byte> saved);

 private:
  struct Stream {
    std::uint64_t id = 0;
    std::uint64_t chain = 0;
    std::uint64_t write_count = 0;
    NumberRuns numbers{};

    void put(std::vector<std::uint64_t>& words, std::uint64_t from, std::uint64_t limit) const;
  };

  std::uint64_t active_groups_ = 1;
  std::uint64_t streams_begun_ = 0;
  std::vector<Stream> streams_;  ///< The newest first.
};

}  // namespace raftperf::wire
