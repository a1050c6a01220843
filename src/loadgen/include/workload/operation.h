// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>

#include "base/operation_kind.h"
#include "metrics/verb.h"

namespace raftperf::load {

using raftperf::OperationKind;

/// Names one attempt of one operation on its worker: the slot it occupies and how
/// often that slot has been used. Drivers carry `bits` as a correlation id.
class OperationId {
 public:
  static constexpr unsigned kSlotBits = 22;
  static constexpr std::uint32_t kSlotsMax = 1U << kSlotBits;

  OperationId() = default;
  explicit constexpr OperationId(std::uint64_t bits) noexcept : bits_(bits) {}
  constexpr OperationId(std::uint32_t slot, std::uint64_t generation) noexcept
      : bits_((generation << kSlotBits) | slot) {}

  [[nodiscard]] constexpr std::uint64_t bits() const noexcept { return bits_; }
  [[nodiscard]] constexpr std::uint32_t slot() const noexcept {
    return static_cast<std::uint32_t>(bits_ & (kSlotsMax - 1));
  }
  friend constexpr bool operator==(OperationId, OperationId) noexcept = default;

 private:
  std::uint64_t bits_ = 0;
};

/// What a driver is asked to send. Valid until `submit` returns.
struct Operation {
  OperationId id;
  OperationKind kind = OperationKind::kAppend;
  Verb verb = Verb::kProfile;    ///< Any other only for a driver that was given groups.
  std::uint16_t group = 0;       ///< Index into `DriverConfig::groups`.
  std::uint32_t node = 0;        ///< Index of the node to send it to.
  std::uint32_t lane = 0;        ///< Operations of one lane belong on one connection.
  std::uint32_t value_size = 0;  ///< Bytes of the payload, where the kind has one.
  std::uint64_t key = 0;
  std::uint64_t expected = 0;
  std::uint64_t value = 0;  ///< The new value, or the seed of the payload.
  /// Unless it is 0, this and `value` identify the write (wire/SPEC.md section 7).
  std::uint64_t stream = 0;
};

/// Writes the operation's payload: `out.size()` bytes that depend on nothing but
/// `operation.value`, so that a reader can recompute them. An identity replaces the first 16.
void write_payload(const Operation& operation, std::span<std::byte> out) noexcept;

/// The `Operation::value` from which `write_payload` made these bytes, for a write of `size` bytes
/// without an identity. Any other bytes give a number that no write has. A driver needs it only
/// with `DriverConfig::read_values`. REQUIRES: `size` is at least 8.
[[nodiscard]] std::uint64_t seed_of_payload(std::span<const std::byte> value,
                                            std::size_t size) noexcept;

}  // namespace raftperf::load
