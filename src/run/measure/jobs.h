// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <condition_variable>
#include <deque>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <thread>

#include "measure/measurer.h"

namespace raftperf::run {

/// Measurements that run side by side, each on a thread of its own. One thread calls it.
class Jobs {
 public:
  void begin(std::size_t number, const std::function<SessionResult()>& measure);
  std::optional<EndedJob> await(load::Duration at_most);
  [[nodiscard]] bool is_empty() const { return threads_.empty(); }

 private:
  void end(std::size_t number, SessionResult result);

  std::mutex mutex_;
  std::condition_variable changed_;
  std::deque<EndedJob> ended_;                   // GUARDED_BY mutex_
  std::map<std::size_t, std::jthread> threads_;  ///< Last, since they use the other members.
};

}  // namespace raftperf::run
