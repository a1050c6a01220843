// SPDX-License-Identifier: Apache-2.0
#include "machine/phase.h"

#include <unistd.h>

#include <atomic>
#include <future>
#include <thread>

#include "base/cpu_quota.h"
#include "base/machine_cpu.h"
#include "diagnose/stalls.h"
#include "host/pause_detector.h"
#include "machine/synced_log.h"

namespace raftperf::machine {
namespace {

using diagnose::seconds_of;
using std::chrono::steady_clock;

// A multiple of the usual period of a quota, so that each slice has as many of its pauses.
constexpr load::Duration kSlice = std::chrono::milliseconds{200};
constexpr int kSyncingThreads = 3;
// Bounds what is written to a fast disk. A log then lasts for five seconds.
constexpr load::Duration kSyncEvery = std::chrono::microseconds{500};

/// The threads of a strain, which run until it is destroyed or finished.
class Strainers {
 public:
  Strainers() = default;
  Strainers(const Strainers&) = delete;
  Strainers& operator=(const Strainers&) = delete;
  ~Strainers() { stopping_ = true; }

  void start_computing() {
    threads_.push_back(std::async(std::launch::async, [this] { return compute(); }));
  }
  void start_syncing(const std::filesystem::path& directory) {
    threads_.push_back(
        std::async(std::launch::async, [this, directory] { return sync_logs(directory); }));
  }
  Result<void> finish() {
    stopping_ = true;
    for (auto& thread : threads_) {
      TRY(thread.get());
    }
    return {};
  }

  [[nodiscard]] std::uint64_t iterations() const { return iterations_; }
  [[nodiscard]] std::uint64_t syncs() const { return syncs_; }

 private:
  /// System calls, since a Raft server spends much of its time in them.
  Result<void> compute() {
    constexpr int kCallsPerIteration = 2000;  // So that the threads rarely meet at the counter.
    while (!stopping_) {
      for (int i = 0; i < kCallsPerIteration; ++i) {
        (void)::getppid();
      }
      ++iterations_;
    }
    return {};
  }

  Result<void> sync_logs(const std::filesystem::path& directory) {
    while (!stopping_) {
      TRY_ASSIGN(SyncedLog log, SyncedLog::create(directory));
      while (!stopping_ && !log.is_full()) {
        const auto next = steady_clock::now() + kSyncEvery;
        TRY(log.append());
        ++syncs_;
        std::this_thread::sleep_until(next);
      }
    }
    return {};
  }

  std::atomic<bool> stopping_{false};
  std::atomic<std::uint64_t> iterations_{0};
  std::atomic<std::uint64_t> syncs_{0};
  std::vector<std::future<Result<void>>> threads_;  ///< Last, since destroying them waits for them.
};

/// Waits out the phase.
std::vector<double> speeds_of_slices(const Strainers& strainers, const PhaseRequest& request) {
  std::vector<double> speeds;
  load::TimePoint from = steady_clock::now();
  const load::TimePoint end = from + request.length;
  std::uint64_t done = strainers.iterations();
  do {
    std::this_thread::sleep_until(from + kSlice);
    const load::TimePoint to = steady_clock::now();
    const std::uint64_t before = std::exchange(done, strainers.iterations());
    speeds.push_back(static_cast<double>(done - before) / seconds_of(to - from));
    from = to;
  } while (from < end && !(request.interrupted && request.interrupted()));
  return speeds;
}

}  // namespace

Result<Phase> run_phase(const PhaseRequest& request) {
  const bool computes = request.strain == Strain::kCpu || request.strain == Strain::kBoth;
  Strainers strainers;
  for (int i = 0; has_syncs(request.strain) && i < kSyncingThreads; ++i) {
    strainers.start_syncing(request.directory);
  }
  for (std::size_t i = computes ? allowed_cores().size() : 0; i > 0; --i) {
    strainers.start_computing();
  }
  const AllowedCpu cpu_from = allowed_cpu();
  const auto machine_from = machine_cpu();
  const auto quota_from = cpu_quota();
  const load::TimePoint start = steady_clock::now();
  cluster::PauseDetector detector(start, cluster::Stops::kCount);
  Phase phase{.strain = request.strain, .speeds = speeds_of_slices(strainers, request)};
  const std::vector<load::Pause> pauses = detector.finish().pauses;
  phase.length = steady_clock::now() - start;
  phase.syncs_per_s = static_cast<double>(strainers.syncs()) / seconds_of(phase.length);
  phase.steal_share = steal_share(machine_from, machine_cpu());
  const AllowedCpu cpu_to = allowed_cpu();
  phase.throttled_periods = throttled_between(quota_from, cpu_quota()).value_or(0);
  TRY(strainers.finish());
  phase.pauses = diagnose::sum_up_pauses(pauses, {.end = phase.length});
  const double elapsed_s = cpu_to.at_s - cpu_from.at_s;
  phase.own_cores = (cpu_to.own_s - cpu_from.own_s) / elapsed_s;
  if (cpu_to.cores > 0) {
    phase.other_cores =
        std::max(0.0, (cpu_to.programs_s - cpu_from.programs_s) / elapsed_s - phase.own_cores);
  }
  return phase;
}

}  // namespace raftperf::machine
