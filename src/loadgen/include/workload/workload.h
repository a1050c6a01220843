// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>

#include "base/random.h"
#include "kubernetes/workload/mix.h"
#include "workload/key_space.h"
#include "workload/operation.h"

namespace raftperf::load {

struct WorkloadOptions {
  OperationKind kind = OperationKind::kAppend;  ///< The kind of all operations but reads.
  std::uint32_t read_percent = 0;               ///< So many of a hundred read, on average.
  std::uint32_t value_size = 64;                ///< Bytes of an append, set or echo.
  std::uint64_t key_first = 0;                  ///< The first key; the run's keys follow it.
  std::uint64_t salt = 0;                       ///< Makes the values of two runs differ.
  std::uint64_t keys = 0;                       ///< Size of the key space; 0: one key per slot.
  std::uint32_t key_size = 0;                   ///< 0: the driver's default.
  KeyDistribution distribution = KeyDistribution::kUniform;
  Mix mix{};  ///< Unless it is empty, it replaces all above but the salt.

  [[nodiscard]] bool has_keys() const noexcept {
    return kind == OperationKind::kSet || kind == OperationKind::kCompareAndSet;
  }
};

/// Without a key space, an open loop cycles through this many slots and their keys.
inline constexpr std::uint32_t kOpenLoopChains = 1000;

/// Kind, value and key are functions of the operation's number k. Without a key space the key is
/// the slot, which has one operation in flight at a time: its compare-and-sets form a serial chain.
class Workload {
 public:
  explicit Workload(const WorkloadOptions& options) : options_(options) {
    if (options.keys > 0) {
      keys_.emplace(options.keys, options.distribution, options.salt);
    }
  }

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

  /// Operation number `k` in `global_slot`. The caller sets id, node and lane.
  [[nodiscard]] Operation operation(std::uint64_t k, std::uint64_t global_slot,
                                    std::uint64_t last_known) const noexcept {
    Operation operation;
    fill(operation, k, global_slot, last_known);
    return operation;
  }

  /// Like `operation`, but in place, which saves a copy.
  void fill(Operation& operation, std::uint64_t k, std::uint64_t global_slot,
            std::uint64_t last_known) const noexcept {
    operation.kind = is_read(k) ? OperationKind::kGet : options_.kind;
    operation.value_size = options_.value_size;
    operation.key = options_.key_first + (keys_ ? keys_->key(k) : global_slot);
    operation.expected = last_known;
    operation.value = value(k);
  }

  /// Makes a filled operation that of the mix. A hook chooses its key.
  void mix_into(Operation& operation, std::uint64_t k) const noexcept {
    const Share share = options_.mix.share_of(k);
    operation.kind = load::is_read(share.verb) ? OperationKind::kGet : OperationKind::kSet;
    operation.verb = share.verb;
    operation.group = share.group;
    operation.value_size = options_.mix.groups[share.group].value_size;
  }

  [[nodiscard]] const WorkloadOptions& options() const noexcept { return options_; }

 private:
  WorkloadOptions options_;
  std::optional<KeySpace> keys_;
};

}  // namespace raftperf::load
