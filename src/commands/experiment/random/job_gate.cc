// SPDX-License-Identifier: Apache-2.0
#include "experiment/random/job_gate.h"

#include <algorithm>
#include <cmath>

#include "base/cpu_quota.h"

namespace raftperf::experiment {
namespace {

// Busier cores would make the nodes miss their heartbeats.
constexpr double kBusyShareMax = 0.8;
constexpr double kReadEveryS = 0.4;  // A new round shows most of its cost within this time.
constexpr std::uint64_t kJobsPerCore = 8;
// What five nodes need for their preallocated logs, and for their heaps if they are JVMs.
constexpr std::uint64_t kLogBytes = std::uint64_t{768} << 20U;
constexpr std::uint64_t kHeapBytes = std::uint64_t{4} << 30U;

std::size_t jobs_borne(int cores, bool runs_on_jvm, const Headroom& headroom) {
  auto jobs = kJobsPerCore * static_cast<std::uint64_t>(cores);
  if (const auto quota = cpu_quota()) {  // The machine's idle cores then say nothing.
    jobs = std::min(jobs, static_cast<std::uint64_t>(std::ceil(2 * quota->cores)));
  }
  for (const auto& [resource, needed] :
       {std::pair(Headroom::kMemory, kLogBytes + (runs_on_jvm ? kHeapBytes : kLogBytes / 2)),
        std::pair(Headroom::kSharedMemory, kLogBytes)}) {
    if (const auto free = headroom.free_bytes.find(resource); free != headroom.free_bytes.end()) {
      jobs = std::min(jobs, free->second / needed);
    }
  }
  return jobs;
}

}  // namespace

JobGate::JobGate(std::size_t jobs, bool runs_on_jvm, const Series& series)
    : series_(series),
      is_fixed_(jobs > 0),
      reading_(series.cpu()),
      jobs_max_(is_fixed_ ? jobs : jobs_borne(reading_.cores, runs_on_jvm, series.headroom())) {}

bool JobGate::admits(std::size_t running) {
  if (is_fixed_ || running == 0 || running >= jobs_max_) {
    return running == 0 || running < jobs_max_;
  }
  if (const AllowedCpu now = series_.cpu(); now.at_s >= reading_.at_s + kReadEveryS) {
    spare_cores_ = kBusyShareMax * now.cores -
                   (now.programs_s - reading_.programs_s) / (now.at_s - reading_.at_s);
    reading_ = now;
  }
  return spare_cores_-- > 0;
}

}  // namespace raftperf::experiment
