// SPDX-License-Identifier: Apache-2.0
#pragma once

namespace raftperf {

/// Of the tool; `kExitMeanings` says what each one means.
enum ExitStatus : int {
  kDone = 0,
  kInvalid = 1,
  kUsage = 2,
  kNoCluster = 3,
  kOverloaded = 4,
  kSlow = 5,
  kInterrupted = 130,
};

}  // namespace raftperf
