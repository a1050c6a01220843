// SPDX-License-Identifier: Apache-2.0
#include "engine/run_plan.h"

#include <fmt/format.h>
#include <sched.h>

#include <algorithm>
#include <limits>

#include "drivers/driver.h"
#include "load/history.h"

namespace raftperf::run {
namespace {

// What a worker has no slot for it still books, one by one, some 30 ns each. Above this rate
// that takes longer than the run: 1,000,000,000/s for 30 s would end after 20 minutes.
constexpr std::uint64_t kPerWorkerMax = 20'000'000;

}  // namespace

drivers::DriverConfig driver_config(const RunPlan& plan) {
  drivers::DriverConfig config = plan.driver;
  config.operation = plan.workload.kind;
  config.reads = plan.workload.read_percent > 0;
  config.value_size = plan.workload.value_size;
  config.key_size = plan.workload.key_size;
  config.key_max = plan.workload.key_first + plan.key_count() - 1;
  if (plan.history != nullptr) {
    config.key_max = plan.history->first_key() + std::numeric_limits<std::uint32_t>::max();
  }
  if (plan.numbering.stream != 0) {
    config.key_max = plan.numbering.first + plan.all_workers() * load::kNumbersPerWorker;
  }
  config.read_values = plan.records_history();
  for (const load::Group& group : plan.workload.mix.groups) {
    config.groups.push_back(group.name);
  }
  config.page_size = plan.workload.mix.page_size;
  config.page_bytes_max = plan.workload.mix.page_bytes_max;
  config.lease_ttl = plan.workload.mix.lease_ttl;
  return config;
}

void share_cores(RunPlan& plan, std::uint64_t servers_here, std::optional<double> quota) {
  cpu_set_t set;
  CPU_ZERO(&set);
  if (::sched_getaffinity(0, sizeof set, &set) != 0) {
    return;
  }
  const int cores = CPU_COUNT(&set);
  // One more than servers and workers, for everything else that runs.
  const std::uint64_t threads = servers_here + plan.workers + 1;
  // Whoever spins under a quota uses it up, and is stopped for the rest of each period.
  plan.core_of_its_own = !quota && static_cast<std::uint64_t>(cores) >= threads;
  plan.realtime_share =
      std::min(quota.value_or(cores), static_cast<double>(cores)) / static_cast<double>(threads);
  for (int cpu = CPU_SETSIZE - 1; plan.core_of_its_own && cpu >= 0; --cpu) {
    if (CPU_ISSET(static_cast<std::size_t>(cpu), &set) && plan.cpus.size() < plan.workers) {
      plan.cpus.push_back(cpu);
    }
  }
}

Result<Timing> timing_of(load::LoadMode mode, const load::ScheduleOptions& schedule) {
  if (mode == load::LoadMode::kClosed) {
    return Timing{.window = {.start = schedule.warmup, .end = schedule.warmup + schedule.measure}};
  }
  TRY_ASSIGN(auto arrivals, load::ArrivalSchedule::create(schedule));
  return Timing{.schedule = arrivals, .window = arrivals.window()};
}

Result<void> check(const RunPlan& plan) {
  TRY(timing_of(plan.mode, plan.schedule));
  const std::uint32_t workers = plan.all_workers();
  if (plan.outstanding < workers) {
    return Error::invalid("{} {} cannot be shared by {} workers", plan.outstanding,
                          plan.mode == load::LoadMode::kClosed ? "threads" : "slots in flight",
                          workers);
  }
  if (plan.mode == load::LoadMode::kOpen && plan.schedule.burst > plan.outstanding / workers) {
    return Error::invalid(
        "a burst of {} is above the in-flight cap of {} per worker: every burst would overflow "
        "the cap",
        plan.schedule.burst, plan.outstanding / workers);
  }
  const std::uint64_t rate = plan.schedule.highest_rate().count / load::MicroHertz::kPerHertz;
  if (plan.mode == load::LoadMode::kOpen && rate > kPerWorkerMax * workers) {
    return Error::invalid("a rate of {}/s is more than {} can count: {}/s each", rate,
                          workers == 1 ? "one worker" : "these workers", kPerWorkerMax);
  }
  if (plan.outstanding / workers >= load::OperationId::kSlotsMax) {
    return Error::invalid("at most {} in flight per worker", load::OperationId::kSlotsMax - 1);
  }
  return {};
}

Result<drivers::DriverPtr> make_driver(const RunPlan& plan, const drivers::DriverFactory& factory) {
  drivers::DriverConfig config = driver_config(plan);
  config.nodes = {{.host = "127.0.0.1", .port = 1}};
  return factory.create(config);
}

}  // namespace raftperf::run
