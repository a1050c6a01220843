// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <vector>

#include "load/operation_hook.h"

namespace raftperf::load {

/// What the next compare-and-set on each key must expect, by key number. Shared by all workers.
struct LastValues {
  explicit LastValues(std::uint64_t keys) : by_key(keys) {}

  std::vector<std::atomic<std::uint64_t>> by_key;
};

/// Makes one worker's compare-and-sets read and update `values`.
std::shared_ptr<OperationHook> track_last_values(std::shared_ptr<LastValues> values,
                                                 std::uint32_t slots);

}  // namespace raftperf::load
