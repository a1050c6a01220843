// SPDX-License-Identifier: Apache-2.0
//
// The client's half of the check of every write: a number for each, and how each ended.
#pragma once

#include <cstdint>
#include <limits>
#include <vector>

#include "base/number_runs.h"
#include "load/completion.h"
#include "workload/time.h"

namespace raftperf::load {

/// A power of ten, so that a write's number shows its worker.
inline constexpr std::uint64_t kNumbersPerWorker = 100'000'000'000;

struct WriteNumbering {
  std::uint64_t stream = 0;  ///< 0: the writes have no identity.
  std::uint64_t first = 0;   ///< The first number of the load's first worker.
  bool keeps_keys = false;   ///< Otherwise a write's number is also its key.
};

/// The writes of one worker. Those that are neither unknown nor refused were acknowledged.
struct SentWrites {
  struct Mark {
    std::uint64_t number = 0;
    Duration at{0};  ///< When it was first handed to the driver, since the start of the load.
  };

  struct KeyMix {
    std::uint64_t number = 0;
    std::uint64_t mix = 0;
  };

  NumberRun numbers{};
  NumberSet unknown{};
  NumberSet refused{};
  std::vector<Mark> marks{};  ///< An ascending sample, which includes the first write.
  // What the keys add to a replica's checksum (`wire::mix_put_key`), where writes keep their keys.
  std::uint64_t acknowledged_key_mixes = 0;  ///< The sum.
  std::vector<KeyMix> unknown_key_mixes{};

  /// The time of the nearest earlier mark. REQUIRES: one of `numbers`.
  [[nodiscard]] Duration time_of(std::uint64_t number) const;
};

/// Numbers a worker's writes consecutively as they are sent. Its memory grows only with the
/// failed writes.
class WriteNumberer {
 public:
  WriteNumberer(WriteNumbering numbering, std::uint32_t worker, std::uint32_t slots);

  /// Gives operation number `k` its identity. A further attempt gets the same one.
  void identify(Operation& operation, std::uint64_t k, Duration now) {
    Numbered& held = slots_[operation.id.slot()];
    if (held.k != k) {
      held = {.k = k, .number = numbers_.end++};
      if (keeps_keys_) {
        add_key(held, operation.key);
      }
      if (now >= next_mark_) [[unlikely]] {
        mark(held.number, now);
      }
    }
    operation.stream = stream_;
    operation.value = held.number;
    operation.key = keeps_keys_ ? operation.key : held.number;
  }

  /// Operation number `k` has ended without success, whether or not it had an identity.
  void failed(std::uint32_t slot, std::uint64_t k, Outcome outcome, Reason reason);

  /// REQUIRES: every operation has ended.
  [[nodiscard]] SentWrites sent() const;

 private:
  struct Numbered {
    std::uint64_t k = std::numeric_limits<std::uint64_t>::max();
    std::uint64_t number = 0;
    std::uint64_t key_mix = 0;
  };

  void add_key(Numbered& held, std::uint64_t key) noexcept;
  void mark(std::uint64_t number, Duration now);

  std::uint64_t stream_;
  bool keeps_keys_;
  NumberRun numbers_;
  std::vector<Numbered> slots_;
  NumberRuns unknown_;
  NumberRuns refused_;
  std::uint64_t key_mixes_ = 0;  ///< The sum for all writes that have not failed.
  std::vector<SentWrites::KeyMix> unknown_key_mixes_;
  std::vector<SentWrites::Mark> marks_;
  Duration mark_interval_ = std::chrono::milliseconds{5};
  Duration next_mark_ = Duration::min();
};

}  // namespace raftperf::load
