// SPDX-License-Identifier: Apache-2.0
#include "engine/run.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <thread>
#include <utility>

#include "engine/execution.h"
#include "engine/worker_thread.h"
#include "load/history.h"
#include "load/last_values.h"

namespace raftperf::run {
namespace {

// Time for every worker to learn the common start before it comes.
constexpr load::Duration kStartLead = std::chrono::milliseconds{20};
constexpr load::Duration kConnectAgainAfter = std::chrono::milliseconds{500};

WorkerThreadOptions options_of(const RunPlan& plan, load::Window window, std::uint32_t worker,
                               const drivers::DriverFactory& factory) {
  WorkerThreadOptions options;
  // In turns, so that no client has all that is due at one time.
  const load::Stripe stripe{.worker = worker * plan.clients + plan.client,
                            .workers = plan.all_workers()};
  const std::uint32_t slots = plan.outstanding / stripe.workers +
                              (stripe.worker < plan.outstanding % stripe.workers ? 1 : 0);
  options.worker = {.mode = plan.mode,
                    .stripe = stripe,
                    .slots = slots,
                    .window = window,
                    .workload = plan.workload,
                    .timeout = plan.timeout,
                    .drain = plan.drain,
                    .no_leader = plan.no_leader,
                    .send_stamp = plan.send_stamp,
                    .nodes = static_cast<std::uint32_t>(plan.driver.nodes.size()),
                    .leader = plan.leader,
                    .send_to = plan.send_to,
                    .numbering = plan.numbering};
  if (plan.history != nullptr) {
    options.worker.reads_on_every_node = !plan.is_check_implied;
    options.worker.hook =
        plan.history->add_worker(slots, load::History::kEntriesMax / plan.workers);
  } else if (plan.last_values != nullptr) {
    options.worker.hook = load::track_last_values(plan.last_values, slots);
  }
  if (plan.add_hook) {
    plan.add_hook(options.worker);
  }
  options.pace = {.pace = plan.pace,
                  .mode = plan.mode,
                  .core_of_its_own = plan.core_of_its_own,
                  .realtime_share = plan.realtime_share};
  options.driver = driver_config(plan);
  options.driver.in_flight_max = slots;
  if (factory.follows_members) {
    options.worker.spare_nodes = plan.spare_nodes;
    options.worker.nodes += plan.spare_nodes;
    options.driver.nodes.resize(options.worker.nodes);
  }
  if (factory.connections == drivers::Connections::kOnePerSlot) {
    options.driver.connections = slots;
    options.worker.connection_per_slot = true;
  }
  if (!plan.cpus.empty()) {
    options.cpu = plan.cpus[worker % plan.cpus.size()];
  }
  return options;
}

using Threads = std::vector<std::unique_ptr<WorkerThread>>;

Result<void> wait_connected(Threads& threads) {
  Result<void> first_error;
  for (auto& thread : threads) {
    if (auto connected = thread->connected(); !connected && first_error.ok()) {
      first_error = std::move(connected);
    }
  }
  return first_error;
}

/// With fewer connections than asked a result would carry a label that is not true. A
/// driver reports what it has; to refuse is here, so that it is the same for all.
Result<void> require_all_connections(const Threads& threads, const RunPlan& plan) {
  drivers::TransportStats total;
  for (const auto& thread : threads) {
    add(total, thread->report().transport);
  }
  const std::uint64_t nodes = std::max<std::uint64_t>(1, plan.driver.nodes.size());
  if (total.connections_live * nodes >= total.connections_asked * (nodes - plan.nodes_down)) {
    return {};
  }
  return Error::unavailable("{} of {} connections could be made{}{}", total.connections_live,
                            total.connections_asked, total.trouble.empty() ? "" : ": ",
                            total.trouble);
}

/// Workers that have all their connections. A server that has only just started may drop some, so
/// there is a second attempt.
Result<Threads> connect_workers(RunPlan plan, const Timing& timing,
                                const drivers::DriverFactory& factory, const Signals& signals) {
  if (plan.workload.kind == OperationKind::kCompareAndSet && plan.workload.keys > 0 &&
      plan.workload.read_percent < 100 && plan.last_values == nullptr) {
    plan.last_values = std::make_shared<load::LastValues>(plan.workload.keys);
  }
  for (bool is_last = false;; is_last = true) {
    Threads threads;
    for (std::uint32_t worker = 0; worker < plan.workers; ++worker) {
      threads.push_back(std::make_unique<WorkerThread>(
          options_of(plan, timing.window, worker, factory),
          timing.schedule ? &*timing.schedule : nullptr, factory, signals));
    }
    TRY(wait_connected(threads));
    const auto all = require_all_connections(threads, plan);
    if (all) {
      return threads;
    }
    if (is_last) {
      return all.failure();
    }
    std::this_thread::sleep_for(kConnectAgainAfter);
  }
}

}  // namespace

Result<void> Execution::connect(const RunPlan& plan, const drivers::DriverFactory& factory) {
  TRY(check(plan));
  TRY_ASSIGN(timing_, timing_of(plan.mode, plan.schedule));
  TRY_ASSIGN(threads_, connect_workers(plan, timing_, factory, signals_));
  return {};
}

void Execution::start(load::TimePoint start, const ObserverCallbacks& callbacks, SliceGate* gate) {
  std::vector<load::Worker*> workers;
  workers.reserve(threads_.size());
  for (const auto& thread : threads_) {
    workers.push_back(&thread->worker());
  }
  start_ = start;
  start_utc_ = std::chrono::system_clock::now() + (start - MonotonicClock().now());
  observer_ = std::make_unique<Observer>(workers, timing_.window, start, signals_, callbacks, gate);
  for (const auto& thread : threads_) {
    thread->start(start, gate);
  }
}

load::Duration Execution::mean_latency() const {
  std::uint64_t completed = 0;
  std::uint64_t latency_ns = 0;
  for (const auto& thread : threads_) {
    completed += thread->worker().completed();
    latency_ns += thread->worker().latency_sum_ns();
  }
  return load::Duration{latency_ns / std::max<std::uint64_t>(1, completed)};
}

RunResult Execution::finish() {
  for (const auto& thread : threads_) {
    thread->await_end_of_load();
  }
  load::SummaryBuilder seconds = observer_->finish();
  std::vector<WorkerReport> reports;
  reports.reserve(threads_.size());
  for (const auto& thread : threads_) {
    thread->join();
    reports.push_back(std::move(thread->report()));
  }
  RunResult result = sum_up(std::move(seconds), std::move(reports), start_);
  result.summary.in_flight = observer_->in_flight();
  result.summary.interrupted = signals_.stopping();
  result.window_start_utc =
      start_utc_ +
      std::chrono::duration_cast<std::chrono::system_clock::duration>(timing_.window.start);
  return result;
}

Result<RunResult> execute(const RunPlan& plan, const drivers::DriverFactory& factory,
                          const Signals& signals, const ObserverCallbacks& callbacks) {
  Execution execution(signals);
  TRY(execution.connect(plan, factory));
  execution.start(
      callbacks.agree_on_start ? callbacks.agree_on_start() : MonotonicClock().now() + kStartLead,
      callbacks, nullptr);
  return execution.finish();
}

}  // namespace raftperf::run
