// SPDX-License-Identifier: Apache-2.0
#include "engine/thread_times.h"

#include <fcntl.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <cstring>

#include "engine/clock.h"

namespace raftperf::run {
namespace {

/// The file holds the time on a core, the time in the run queue, and a count.
load::Duration read_cpu_wait(int schedstat) noexcept {
  std::array<char, 96> text{};
  const char* second = ::pread(schedstat, text.data(), text.size() - 1, 0) > 0
                           ? std::strchr(text.data(), ' ')
                           : nullptr;
  return load::Duration(second == nullptr ? 0 : std::strtoll(second, nullptr, 10));
}

}  // namespace

ThreadStopwatch::ThreadStopwatch()
    : schedstat_(::open("/proc/thread-self/schedstat", O_RDONLY | O_CLOEXEC)) {}

void ThreadStopwatch::toggle() noexcept {
  const ThreadTimes now{.ran = thread_cpu_time(), .cpu_wait = read_cpu_wait(schedstat_.get())};
  if (runs_) {
    total_.ran += now.ran - started_.ran;
    total_.cpu_wait += now.cpu_wait - started_.cpu_wait;
  }
  started_ = now;
  runs_ = !runs_;
}

IterationTime split_iteration_time(load::Duration iterations, const ThreadTimes& times) noexcept {
  const load::Duration busy = std::min(iterations, times.ran);
  const load::Duration cpu_wait = std::clamp(times.cpu_wait, load::Duration{0}, iterations - busy);
  return {.busy = busy, .cpu_wait = cpu_wait, .overslept = iterations - busy - cpu_wait};
}

}  // namespace raftperf::run
