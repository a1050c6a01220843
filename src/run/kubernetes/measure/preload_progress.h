// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <string_view>

#include "measure/room.h"
#include "measure/session_context.h"

namespace raftperf::run {

/// Shows the progress of one part of a preload once a second, and at its end.
class PreloadProgress {
 public:
  PreloadProgress(const SessionContext& context, std::uint64_t total, std::string_view unit)
      : context_(context), total_(total), unit_(unit) {}

  /// An Error if the preload must stop.
  Result<void> add(std::uint64_t count) {
    done_ += count;
    if (const auto now = std::chrono::steady_clock::now();
        now - shown_ >= std::chrono::seconds(1) || done_ == total_) {
      shown_ = now;
      context_.callbacks.step(preload_progress(done_, total_, unit_));
    }
    return context_.load_signals->stopping() ? Error::interrupted("interrupted") : Result<void>();
  }

 private:
  const SessionContext& context_;
  std::uint64_t total_;
  std::string_view unit_;
  std::uint64_t done_ = 0;
  std::chrono::steady_clock::time_point shown_ = std::chrono::steady_clock::now();
};

}  // namespace raftperf::run
