// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>

#include "base/random.h"
#include "workload/operation.h"

namespace raftperf::load {

struct WorkloadOptions {
  OperationKind kind = OperationKind::kAppend;  ///< Of all operations that do not read.
  std::uint32_t read_percent = 0;               ///< So many of a hundred read, on average.
  std::uint32_t value_size = 64;                ///< Bytes of an append, set or echo.
  std::uint64_t key_first = 0;                  ///< Key of slot 0; the run's keys follow it.
  std::uint64_t salt = 0;                       ///< Makes the values of two runs differ.
};

/// What to ask: kind = f(k), value = f(k), key = slot. A slot has one operation in flight at a
/// time, so compare-and-sets on its key form a serial chain. Slots are used again soon, so nearly
/// all reads find a key that was written.
class Workload {
 public:
  explicit Workload(const WorkloadOptions& options) noexcept : options_(options) {}

  /// The value that operation number `k` writes; never 0, which a key that was never
  /// written has.
  [[nodiscard]] std::uint64_t value(std::uint64_t k) const noexcept {
    const std::uint64_t x = scramble(k + options_.salt);
    return x == 0 ? 1 : x;
  }

  /// Whether operation number `k` reads. It depends on nothing else, so reads are the same ones
  /// for any number of workers.
  [[nodiscard]] bool is_read(std::uint64_t k) const noexcept {
    return options_.read_percent > 0 && value(k) % 100 < options_.read_percent;
  }

  /// Operation number `k` on the key of `global_slot`. The caller sets id, node and lane.
  [[nodiscard]] Operation operation(std::uint64_t k, std::uint64_t global_slot,
                                    std::uint64_t last_known) const noexcept {
    Operation operation;
    operation.kind = is_read(k) ? OperationKind::kGet : options_.kind;
    operation.value_size = options_.value_size;
    operation.key = options_.key_first + global_slot;
    operation.expected = last_known;
    operation.value = value(k);
    return operation;
  }

  [[nodiscard]] const WorkloadOptions& options() const noexcept { return options_; }

 private:
  WorkloadOptions options_;
};

}  // namespace raftperf::load
