// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace raftperf::cluster {

/// Traffic sent and received together.
struct TrafficCount {
  std::uint64_t bytes = 0;
  std::uint64_t packets = 0;
};

/// What a node has sent and received. Only the difference of two readings means something.
struct NodeTraffic {
  std::chrono::nanoseconds at{0};  ///< CLOCK_MONOTONIC there.
  /// Payload and segments of its own connections, each as far as a reading has seen it. None if the
  /// kernel does not report them.
  std::optional<TrafficCount> tcp;
  std::uint64_t closed_bytes = 0;        ///< The part of `tcp` whose connections have closed.
  std::vector<std::uint16_t> listening;  ///< Its TCP ports.
  /// The traffic of the devices of the node's machine or namespace, with headers; none if the node
  /// is reached over loopback.
  std::optional<TrafficCount> devices;
};

/// Reads a node's TCP counters through sock_diag, which needs no privilege. Must be in the node's
/// network namespace. A reading visits every socket there: milliseconds on a large machine.
class TrafficMeter {
 public:
  /// REQUIRES: `processes` is not empty.
  NodeTraffic read(const std::vector<pid_t>& processes);

 private:
  std::map<std::uint64_t, TrafficCount> open_;  ///< Each socket's count as last seen, by its inode.
  TrafficCount closed_;
};

/// A reading as one line, and back; nothing if it is none.
std::string to_text(const NodeTraffic& traffic);
std::optional<NodeTraffic> parse_traffic(const std::string& text);

}  // namespace raftperf::cluster
