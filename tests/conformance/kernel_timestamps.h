// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "base/files.h"

namespace raftperf::drivers::conformance {

/// Finds out whether this kernel timestamps received TCP data, without the code under test. The
/// kernel starts doing so some time after the first request; it continues while this object lives.
class KernelTimestamps {
 public:
  KernelTimestamps();
  [[nodiscard]] bool available() const noexcept { return available_; }

 private:
  FileDescriptor receiver_;
  bool available_ = false;
};

}  // namespace raftperf::drivers::conformance
