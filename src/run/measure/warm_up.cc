// SPDX-License-Identifier: Apache-2.0
#include "measure/warm_up.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cmath>

#include "load/steady_state.h"

namespace raftperf::run {
namespace {

using namespace std::chrono_literals;

constexpr std::uint32_t kClients = 100;
constexpr std::size_t kReportEvery = 10;

/// CPU seconds of all nodes so far.
struct CpuUsed {
  double total = 0;
  double compiler = 0;  ///< The time of HotSpot's "C1 CompilerThread" and "C2 CompilerThread".
};

CpuUsed cpu_used(const cluster::NodeUsages& usages) {
  CpuUsed used;
  for (const auto& node : usages) {
    if (!node) {
      continue;
    }
    used.total += load::seconds(node->cpu);
    for (const cluster::ThreadUsage& thread : node->threads) {
      if (thread.name.find("CompilerThre") != std::string::npos) {
        used.compiler += load::seconds(thread.ran);
      }
    }
  }
  return used;
}

/// The rate at which the run begins; the mean rate of recorded arrivals.
load::MicroHertz own_rate(const load::ScheduleOptions& schedule) {
  if (!schedule.recorded) {
    return schedule.rate;
  }
  const load::Duration length = schedule.warmup + schedule.measure;
  const std::uint64_t due = schedule.recorded->count_before(length);
  const double per_s = static_cast<double>(due) / load::seconds(length);
  return {.count = static_cast<std::uint64_t>(std::ceil(per_s * load::MicroHertz::kPerHertz))};
}

}  // namespace

RunPlan warm_up_step(RunPlan plan, ClusterOwner owner) {
  plan.clients = 1;
  plan.workload.mix.lists_at.reset();
  if (plan.mode == load::LoadMode::kOpen && owner == ClusterOwner::kUser) {
    const load::MicroHertz rate = own_rate(plan.schedule);
    // Long enough for one operation.
    const auto seconds = static_cast<std::int64_t>(std::ceil(1 / rate.per_second()));
    plan.schedule = {.rate = rate, .measure = std::chrono::seconds{seconds}};
    return plan;
  }
  if (plan.mode == load::LoadMode::kOpen) {
    plan.outstanding = std::max(std::min(plan.outstanding, kClients), plan.workers);
  }
  plan.mode = load::LoadMode::kClosed;
  plan.schedule.warmup = 0s;
  plan.schedule.measure = 1s;
  return plan;
}

int warm_up_client(const RunPlan& plan, const Signals& signals,
                   const std::function<Result<RunResult>(const RunPlan&)>& run_step) {
  constexpr int kStepsMax = 15;
  constexpr double kCompilingMaxS = 0.05;  // Compiler CPU time in a step of one second.
  const auto compiled_s = [] {
    return cpu_used({cluster::read_usage({::getpid()}, "/")}).compiler;
  };
  const RunPlan step = warm_up_step(plan, ClusterOwner::kRaftperf);
  int steps = 0;
  for (bool is_compiling = compiled_s() > 0;
       is_compiling && steps < kStepsMax && !signals.stopping(); ++steps) {
    const double before_s = compiled_s();
    const auto result = run_step(step);
    is_compiling =
        result && result->summary.books.ok > 0 && compiled_s() - before_s > kCompilingMaxS;
  }
  return steps;
}

record::AutoWarmupRecord warm_up(RunPlan plan, const cluster::Keepers& keepers,
                                 const Signals& signals, const cluster::Notice& step,
                                 const std::function<void()>& rehearse,
                                 const std::function<Result<RunResult>(const RunPlan&)>& run_step) {
  // Only the nodes that raftperf started have supervisors.
  plan = warm_up_step(plan, keepers.any() ? ClusterOwner::kRaftperf : ClusterOwner::kUser);
  const bool is_open = plan.mode == load::LoadMode::kOpen;
  record::AutoWarmupRecord record{.status = "unsettled"};
  std::vector<load::WarmupSample> samples;
  const auto start = std::chrono::steady_clock::now();
  step(is_open ? fmt::format("warming up at {:g}/s until latency levels off",
                             plan.schedule.rate.per_second())
               : "warming up until throughput and CPU time per operation level off");
  while (record.length_s < load::warmup_limit_s(samples) && !signals.stopping()) {
    const CpuUsed before = cpu_used(cluster::read_usage(keepers).get());
    const auto result = run_step(plan);
    const CpuUsed after = cpu_used(cluster::read_usage(keepers).get());
    record.length_s = load::seconds(std::chrono::steady_clock::now() - start);
    if (!result || result->summary.books.ok == 0) {
      break;  // The run that follows reports the cause.
    }
    load::WarmupSample sample{.achieved_per_s = result->summary.achieved_per_s()};
    if (const double cpu = after.total - before.total; cpu > 0) {
      sample.cpu_us = cpu * 1e6 / static_cast<double>(result->summary.books.ok);
      sample.compiler_share = std::max(0.0, after.compiler - before.compiler) / cpu;
    }
    if (const auto p50 = result->summary.histograms.response.at(load::kP50); p50 && is_open) {
      sample.p50_us = std::chrono::duration<double, std::micro>(*p50).count();
    }
    samples.push_back(sample);
    record.operations += result->summary.books.ok;
    record.achieved_per_s.push_back(sample.achieved_per_s);
    record.cpu_us_per_operation.push_back(sample.cpu_us);
    record.compiler_share.push_back(sample.compiler_share);
    record.unmet = load::unmet_conditions(samples);
    if (record.unmet.empty()) {
      record.status = "settled";
      break;
    }
    if (samples.size() == 1) {
      rehearse();
    }
    if (samples.size() % kReportEvery == 0) {
      step(fmt::format("warming up: {:.0f}/s after {:.0f} s of at most {:.0f} s",
                       sample.achieved_per_s, record.length_s, load::warmup_limit_s(samples)));
    }
  }
  return record;
}

}  // namespace raftperf::run
