// SPDX-License-Identifier: Apache-2.0
#include "observe/pause_witness.h"

#include <sched.h>
#include <unistd.h>

#include <algorithm>
#include <optional>

namespace raftperf::observe {
namespace {

constexpr load::Duration kWakeEvery = std::chrono::milliseconds{1};
constexpr std::size_t kWitnessesMax = 4;

void stay_on(std::size_t core) {
  cpu_set_t only;
  CPU_ZERO(&only);
  CPU_SET(core, &only);
  (void)::sched_setaffinity(0, sizeof only, &only);
}

void note_late_wakes(const std::stop_token& stop, load::TimePoint origin, load::PauseList& late) {
  load::Duration woke = std::chrono::steady_clock::now() - origin;
  while (!stop.stop_requested()) {
    const load::Duration due = woke + kWakeEvery;
    std::this_thread::sleep_for(kWakeEvery);
    woke = std::chrono::steady_clock::now() - origin;
    if (woke - due >= kMachinePauseMin) {
      late.add({.start = due, .end = woke});
    }
  }
}

}  // namespace

std::vector<std::size_t> allowed_cores() {
  std::vector<std::size_t> cores;
  cpu_set_t allowed;
  if (::sched_getaffinity(::getpid(), sizeof allowed, &allowed) == 0) {
    for (std::size_t core = 0; core < CPU_SETSIZE; ++core) {
      if (CPU_ISSET(core, &allowed)) {
        cores.push_back(core);
      }
    }
  }
  return cores;
}

PauseWitness::PauseWitness(load::TimePoint origin) {
  const std::vector<std::size_t> cores = allowed_cores();
  late_.resize(std::clamp<std::size_t>(cores.size(), 1, kWitnessesMax));
  for (std::size_t i = 0; i < late_.size(); ++i) {
    const auto core =
        cores.empty() ? std::nullopt : std::optional(cores[i * cores.size() / late_.size()]);
    threads_.emplace_back([core, origin, &late = late_[i]](const std::stop_token& stop) {
      if (core) {
        stay_on(*core);
      }
      note_late_wakes(stop, origin, late);
    });
  }
}

std::vector<load::Pause> PauseWitness::finish() {
  threads_.clear();
  std::vector<std::vector<load::Pause>> by_thread;
  by_thread.reserve(late_.size());
  for (const load::PauseList& late : late_) {
    by_thread.push_back(late.all());
  }
  return load::common_pauses(by_thread, kMachinePauseMin);
}

}  // namespace raftperf::observe
