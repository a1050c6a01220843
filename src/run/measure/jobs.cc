// SPDX-License-Identifier: Apache-2.0
#include "measure/jobs.h"

#include <new>
#include <system_error>
#include <utility>

#include "base/exhaustion.h"

namespace raftperf::run {
namespace {

SessionResult without_cluster(const std::string& why) {
  return {.error = SessionError{SessionFailure::kCluster, why}};
}

}  // namespace

void Jobs::begin(std::size_t number, const std::function<SessionResult()>& measure) {
  const auto run = [this, number, measure] {
    try {
      end(number, measure());
    } catch (const std::system_error& error) {
      end(number, without_cluster(no_thread_text(error)));
    } catch (const std::bad_alloc&) {
      end(number, without_cluster(kNoMemoryText));
    }
  };
  try {
    threads_.emplace(number, run);
  } catch (const std::system_error& error) {
    end(number, without_cluster(no_thread_text(error)));
  }
}

void Jobs::end(std::size_t number, SessionResult result) {
  const std::scoped_lock lock(mutex_);
  ended_.push_back({number, std::move(result)});
  changed_.notify_one();
}

std::optional<EndedJob> Jobs::await(load::Duration at_most) {
  std::unique_lock lock(mutex_);
  if (!changed_.wait_for(lock, at_most, [this] { return !ended_.empty(); })) {
    return std::nullopt;
  }
  EndedJob job = std::move(ended_.front());
  ended_.pop_front();
  lock.unlock();
  threads_.erase(job.number);
  return job;
}

}  // namespace raftperf::run
