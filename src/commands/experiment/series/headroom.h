// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "record/run_record.h"

namespace raftperf::experiment {

/// What is left of the resources that a long-lived cluster uses up.
struct Headroom {
  static constexpr const char* kMemory = "memory";
  static constexpr const char* kSharedMemory = "space in /dev/shm";

  /// The free bytes by resource, without the resources that cannot be read.
  std::map<std::string, std::uint64_t> free_bytes;

  /// The headroom on this machine.
  static Headroom read();
  /// The headroom on the nodes' machines before the run; empty if the run was not on a fleet.
  static Headroom of_fleet(const record::RunRecord& record);

  /// A resource of which less than half of `before` is left, and not plenty; otherwise empty.
  [[nodiscard]] std::string depleted_since(const Headroom& before) const;
};

}  // namespace raftperf::experiment
