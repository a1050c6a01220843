// SPDX-License-Identifier: Apache-2.0
#include "host/pause_detector.h"

#include <fcntl.h>
#include <sched.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdlib>
#include <cstring>
#include <functional>
#include <utility>

#include "base/files.h"
#include "base/machine_cpu.h"

namespace raftperf::cluster {
namespace {

// A wake costs tens of microseconds in a virtual machine. At this distance, every pause that is
// long enough for a stall makes one late by kMachinePauseMin.
constexpr load::Duration kWakeEvery = std::chrono::milliseconds{5};
// Shorter ones cannot be told from the wait for a time slice.
constexpr load::Duration kMachinePauseMin = std::chrono::milliseconds{5};
constexpr std::size_t kWitnessesMax = 4;

void stay_on(std::size_t core) {
  cpu_set_t only;
  CPU_ZERO(&only);
  CPU_SET(core, &only);
  (void)::sched_setaffinity(0, sizeof only, &only);
}

/// How long the thread has waited for a core so far; 0 if the kernel does not say.
load::Duration time_queued(const FileDescriptor& schedstat) {
  std::array<char, 80> text{};
  const bool is_read = ::pread(schedstat.get(), text.data(), text.size() - 1, 0) > 0;
  const char* second = is_read ? std::strchr(text.data(), ' ') : nullptr;
  return load::Duration{second == nullptr ? 0 : std::strtoll(second, nullptr, 10)};
}

/// How often this thread has blocked: once for a sleep, and again for a stop during it.
std::int64_t times_blocked() {
  rusage usage{};
  return ::getrusage(RUSAGE_THREAD, &usage) == 0 ? usage.ru_nvcsw : 0;
}

/// The times in which at least half of the cores were in one of their `gaps`.
std::vector<load::Pause> common_to_half(const std::vector<const load::PauseList*>& gaps) {
  std::vector<std::pair<load::Duration, int>> changes;
  for (const load::PauseList* core : gaps) {
    for (const load::Pause& gap : core->all()) {
      changes.emplace_back(gap.start, 1);
      changes.emplace_back(gap.end, -1);
    }
  }
  std::ranges::sort(changes);
  std::vector<load::Pause> pauses;
  std::optional<load::Duration> since;
  std::ptrdiff_t away = 0;
  for (const auto& [at, change] : changes) {
    away += change;
    if (2 * away >= std::ssize(gaps)) {
      since = since.value_or(at);
    } else if (const auto start = std::exchange(since, std::nullopt);
               start && at - *start >= kMachinePauseMin) {
      pauses.push_back({.start = *start, .end = at});
    }
  }
  return pauses;
}

}  // namespace

PauseDetector::PauseDetector(load::TimePoint origin, Stops stops) {
  const std::vector<std::size_t> allowed = allowed_cores();
  cores_.resize(std::clamp<std::size_t>(allowed.size(), 1, kWitnessesMax));
  for (std::size_t i = 0; i < cores_.size(); ++i) {
    const auto number =
        allowed.empty() ? std::nullopt : std::optional(allowed[i * allowed.size() / cores_.size()]);
    threads_.emplace_back([number, origin, stops, &core = cores_[i]](const std::stop_token& stop) {
      if (number) {
        stay_on(*number);
      }
      watch(stop, origin, stops, core);
    });
  }
}

void PauseDetector::watch(const std::stop_token& stop, load::TimePoint origin, Stops stops,
                          Core& core) {
  const FileDescriptor schedstat(::open("/proc/thread-self/schedstat", O_RDONLY | O_CLOEXEC));
  const bool ignores_stops = stops == Stops::kIgnore;
  load::Duration woke = std::chrono::steady_clock::now() - origin;
  while (!stop.stop_requested()) {
    const load::Duration due = woke + kWakeEvery;
    const load::Duration queued = time_queued(schedstat);
    const std::int64_t blocked = ignores_stops ? times_blocked() : 0;
    std::this_thread::sleep_for(kWakeEvery);
    woke = std::chrono::steady_clock::now() - origin;
    if (woke - due < kMachinePauseMin || (ignores_stops && times_blocked() > blocked + 1)) {
      continue;
    }
    const load::Pause gap{.start = due - kWakeEvery / 2,
                          .end = woke};  // It began during the sleep.
    core.late.add(gap);
    if (2 * (time_queued(schedstat) - queued) < woke - due) {
      core.absent.add(gap);
    }
  }
}

DetectedPauses PauseDetector::finish() {
  for (std::jthread& thread : threads_) {
    thread.request_stop();
  }
  threads_.clear();
  const CpuQuota quota = cpu_quota().value_or(CpuQuota{});
  const bool was_throttled = quota.throttled_periods > throttled_before_;
  std::vector<const load::PauseList*> gaps;
  gaps.reserve(cores_.size());
  for (const Core& core : cores_) {
    // Most kernels count the wait for a new quota as a wait for a core.
    gaps.push_back(was_throttled ? &core.late : &core.absent);
  }
  if (!was_throttled) {
    return {.pauses = common_to_half(gaps)};
  }
  // A quota stops the machine once in a period. The shorter gaps beyond that were such waits.
  std::vector<load::Pause> pauses = common_to_half(gaps);
  std::ranges::sort(pauses, std::greater(), &load::Pause::length);
  pauses.resize(std::min<std::size_t>(pauses.size(), quota.throttled_periods - throttled_before_));
  std::ranges::sort(pauses, {}, &load::Pause::start);
  return {.pauses = std::move(pauses), .quota_cores = quota.cores};
}

}  // namespace raftperf::cluster
