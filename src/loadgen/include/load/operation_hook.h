// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "load/completion.h"
#include "workload/time.h"

namespace raftperf::load {

/// A hook for workloads whose requests depend on earlier responses. Called on the worker's thread.
class OperationHook {
 public:
  virtual ~OperationHook() = default;

  /// Before each `prepare`: when the slot's operation was due, in which second of the window, and
  /// the time now.
  virtual void scheduled(std::uint32_t /*slot*/, TimePoint /*due*/, std::int64_t /*second*/,
                         TimePoint /*now*/) noexcept {}

  /// May change `key` and `expected`. Called again if an attempt was certainly not applied.
  virtual void prepare(Operation& operation) noexcept = 0;

  /// Called once per operation, prepared or not; one that was never sent is rejected. It cannot
  /// have taken effect before `sent` or, if it succeeded, after `now`.
  virtual void ended(const Completion& completion, TimePoint sent, TimePoint now) noexcept = 0;
};

}  // namespace raftperf::load
