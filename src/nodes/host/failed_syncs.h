// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstdint>
#include <map>
#include <utility>

namespace raftperf::cluster {

/// Recognises a program that syncs a file again after a failure, without having written to it
/// since. Linux may have dropped the data, so the second sync proves nothing.
class FailedSyncs {
 public:
  /// How long a failure must be held back, so that any write after it changes the file's time.
  static std::chrono::nanoseconds delay();

  void note_failure(pid_t thread, int descriptor);
  /// Whether a sync that is let through only repeats a failed one. Forgets that file's failure.
  bool is_retry(pid_t thread, int descriptor);

 private:
  std::map<std::pair<dev_t, ino_t>, std::int64_t> written_ns_;
};

}  // namespace raftperf::cluster
