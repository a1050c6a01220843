// SPDX-License-Identifier: Apache-2.0
#include "engine/run.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <thread>
#include <utility>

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
                    .send_to = plan.send_to};
  if (plan.history != nullptr) {
    options.worker.reads_on_every_node = true;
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
  return Error{fmt::format("{} of {} connections could be made{}{}", total.connections_live,
                           total.connections_asked, total.trouble.empty() ? "" : ": ",
                           total.trouble)};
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
      return Error{all.error()};
    }
    std::this_thread::sleep_for(kConnectAgainAfter);
  }
}

}  // namespace

Result<RunResult> execute(const RunPlan& plan, const drivers::DriverFactory& factory,
                          const Signals& signals, const ObserverCallbacks& callbacks) {
  TRY(check(plan));
  TRY_ASSIGN(const Timing timing, timing_of(plan.mode, plan.schedule));
  TRY_ASSIGN(const Threads threads, connect_workers(plan, timing, factory, signals));
  std::vector<load::Worker*> workers;
  for (const auto& thread : threads) {
    workers.push_back(&thread->worker());
  }
  MonotonicClock clock;
  const load::TimePoint start =
      callbacks.agree_on_start ? callbacks.agree_on_start() : clock.now() + kStartLead;
  const auto start_utc = std::chrono::system_clock::now() + (start - clock.now());
  Observer observer(workers, timing.window, start, signals, callbacks);
  for (const auto& thread : threads) {
    thread->start(start);
  }
  for (const auto& thread : threads) {
    thread->join();
  }
  load::SummaryBuilder seconds = observer.finish();
  std::vector<WorkerReport> reports;
  for (const auto& thread : threads) {
    reports.push_back(std::move(thread->report()));
  }
  RunResult result = sum_up(std::move(seconds), std::move(reports), start);
  result.summary.in_flight = observer.in_flight();
  result.summary.interrupted = signals.stopping();
  result.window_start_utc =
      start_utc +
      std::chrono::duration_cast<std::chrono::system_clock::duration>(timing.window.start);
  return result;
}

}  // namespace raftperf::run
