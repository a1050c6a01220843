// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>

#include "kubernetes/load/objects.h"

namespace raftperf::run {

/// What the module's hooks of one session share.
struct ObjectsState {
  std::shared_ptr<load::Objects> objects;   ///< Of a mix, once they are preloaded.
  std::atomic<std::uint64_t> compacted{0};  ///< The revision of our latest compaction.
  std::uint64_t first_compaction = 0;  ///< Where it ends in the preloaded history; 0 without one.
};

using SharedObjects = std::shared_ptr<ObjectsState>;

}  // namespace raftperf::run
