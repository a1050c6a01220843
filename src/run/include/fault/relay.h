// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "base/files.h"
#include "metrics/histogram.h"
#include "record/fault_record.h"

namespace raftperf::fault {

/// Forwards IPv4 frames between pairs of interfaces after a delay, in order, on one thread. It
/// stands in for netem. Thread-safe once started.
class Relay {
 public:
  ~Relay();

  /// Joins two interfaces of the calling thread's network namespace and returns the pair's number.
  /// REQUIRES: not started.
  Result<std::size_t> join(const std::string& first, const std::string& second);
  Result<void> start();

  void set_delay(std::size_t pair, std::chrono::nanoseconds one_way);

  /// The work since the previous call. REQUIRES: started.
  record::RelayRecord take_statistics();

 private:
  using Clock = std::chrono::steady_clock;
  struct Frame {
    Clock::time_point due;
    std::string bytes;
  };
  struct Port {
    FileDescriptor socket;
    std::chrono::nanoseconds delay{0};
    std::deque<Frame> received;
  };

  void run();
  void receive(Port& port, std::vector<char>& buffer);
  /// Returns when the next frame is due.
  Clock::time_point send_due();

  std::mutex mutex_;        // Guards everything down to `cpu_s_`.
  std::deque<Port> ports_;  ///< Port i forwards to port i ^ 1.
  std::size_t queued_bytes_ = 0;
  std::uint64_t dropped_ = 0;
  load::Histogram lateness_{std::chrono::hours(1)};
  Clock::time_point since_ = Clock::now();
  double cpu_s_ = 0;
  FileDescriptor stopping_;
  std::thread thread_;
};

}  // namespace raftperf::fault
