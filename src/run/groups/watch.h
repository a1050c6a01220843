// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <functional>
#include <thread>
#include <vector>

#include "drivers/status_probe.h"
#include "groups/leaders.h"

namespace raftperf::groups {

/// What the nodes say of their groups at one moment.
struct Census {
  Leaders leaders{};        ///< The agreed ones.
  std::size_t started = 0;  ///< The fewest groups that a node runs; 0 if one did not answer.
  std::size_t started_anywhere = 0;  ///< The most that a node runs.
  bool awaits_quiescence = false;
};

/// Asks all nodes at once, about their first `count` groups. Blocks for a second or so at most.
Census take_census(const cluster::Probes& probes, std::size_t count);

/// Follows what each node believes, on a thread of its own, so that a silent node delays no other.
class Watch {
 public:
  using Clock = std::chrono::steady_clock;
  static constexpr std::chrono::milliseconds kInterval{50};

  explicit Watch(cluster::Probes probes);

  /// Ends the watch. `seconds_of` converts its times.
  History finish(std::size_t count, const std::function<double(Clock::time_point)>& seconds_of);

 private:
  void follow(const std::stop_token& stop, std::size_t node);

  cluster::Probes probes_;
  /// Each thread's own changes of belief, until it has ended.
  std::vector<std::vector<std::pair<Clock::time_point, Leaders>>> changes_;
  std::vector<std::jthread> threads_;
};

}  // namespace raftperf::groups
