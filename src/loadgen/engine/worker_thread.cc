// SPDX-License-Identifier: Apache-2.0
#include "engine/worker_thread.h"

#include <pthread.h>
#include <sched.h>

#include <algorithm>
#include <limits>

#include "engine/thread_times.h"
#include "engine/turn.h"

namespace raftperf::run {
namespace {

void pin(int cpu) noexcept {
  cpu_set_t set;
  CPU_ZERO(&set);
  CPU_SET(static_cast<std::size_t>(cpu), &set);
  ::pthread_setaffinity_np(::pthread_self(), sizeof set, &set);
}

}  // namespace

WorkerThread::WorkerThread(const WorkerThreadOptions& options,
                           const load::ArrivalSchedule* schedule,
                           const drivers::DriverFactory& factory, const Signals& signals)
    : options_(options),
      worker_(std::make_unique<load::Worker>(options.worker, schedule, clock_)),
      signals_(signals),
      thread_([this, &factory] {
        try {
          run(factory);
        } catch (...) {  // out of memory, before it has connected: connected() throws it
          connected_.set_exception(std::current_exception());
        }
      }) {}

WorkerThread::~WorkerThread() {
  if (!start_given_) {
    start_.set_value(std::nullopt);
  }
  join();
}

Result<void> WorkerThread::connected() { return connected_.get_future().get(); }

void WorkerThread::start(load::TimePoint start, SliceGate* gate) {
  gate_ = gate;
  start_given_ = true;
  start_.set_value(start);
}

void WorkerThread::await_end_of_load() { load_ended_.wait(); }

void WorkerThread::join() {
  if (thread_.joinable()) {
    may_disconnect_.count_down();
    thread_.join();
  }
}

void WorkerThread::run(const drivers::DriverFactory& factory) {
  auto driver = factory.create(options_.driver);
  if (!driver) {
    connected_.set_value(driver.failure());
    return;
  }
  load::CompletionSink sink(*worker_);
  auto connected = (*driver)->connect(sink);
  const bool ok = connected.ok();
  report_.transport = (*driver)->transport();
  report_.connections_at_start = report_.transport.connections_live;
  load::Operation sample;
  sample.kind = options_.worker.workload.kind;
  sample.value_size = options_.worker.workload.value_size;
  report_.request_bytes = (*driver)->request_bytes(sample);
  connected_.set_value(std::move(connected));
  if (!ok) {
    return;
  }
  ThreadStopwatch in_window;
  const auto start = start_.get_future().get();
  if (!start) {
    return;
  }
  if (options_.cpu) {
    pin(*options_.cpu);
  }
  worker_->start(*start);
  if (gate_ != nullptr) {
    await_opening(**driver);
  }
  loop(**driver, in_window);
  if (gate_ != nullptr) {
    gate_->leave();
  }
  report_.transport = (*driver)->transport();
  report_.refusal = sink.refusal();
  report_.totals = worker_->totals();
  const IterationTime turns = split_iteration_time(report_.totals->facts.busy, in_window.total());
  report_.totals->facts.busy = turns.busy;
  report_.cpu_wait = turns.cpu_wait;
  report_.overslept = turns.overslept;
  load_ended_.count_down();
  may_disconnect_.wait();
}

void WorkerThread::loop(drivers::Driver& driver, ThreadStopwatch& in_window) {
  options_.pace.can_be_woken = driver.wait_descriptor() >= 0;
  Pacer pacer(options_.pace);
  Pacer::prepare_thread();
  const load::Duration cpu_start = thread_cpu_time();
  std::uint64_t leader_word = 0;
  std::uint64_t member_changes = 0;
  bool stopped = false;
  load::Duration waited{0};
  while (true) {
    const load::Duration looped = worker_->facts().looped;  // Grows only inside the window.
    const load::TimePoint next = turn(*worker_, driver, waited);
    in_window.switch_to(worker_->facts().looped != looped);
    if (worker_->finished()) {
      break;
    }
    if (const std::uint64_t changes = signals_.member_changes(); changes != member_changes) {
      member_changes = changes;
      follow_members(driver);
    }
    if (signals_.stopping() || worker_->is_asked_to_stop() ||
        signals_.leader_word() != leader_word) {
      obey_signals(clock_.now(), leader_word, stopped);
    }
    const int descriptor =
        worker_->answers_may_wait() ? Pacer::kNothingWakes : driver.wait_descriptor();
    if (gate_ == nullptr || clock_.now() < opening_.end) [[likely]] {
      waited = pacer.wait(std::min(next, opening_.end), descriptor, clock_);
    } else {
      waited = end_turn(driver) ? load::Duration{0} : pacer.wait(next, descriptor, clock_);
    }
  }
  in_window.switch_to(false);
  report_.cpu_time = thread_cpu_time() - cpu_start;
  report_.pace = pacer.describe();
}

bool WorkerThread::end_turn(drivers::Driver& driver) {
  worker_->limit_operations(0);
  if (worker_->table().size() > 0 || opening_.is_final()) {
    return false;
  }
  gate_->rest();
  await_opening(driver);
  return true;
}

void WorkerThread::await_opening(drivers::Driver& driver) {
  // A client library sends its keep-alives only when it is polled.
  constexpr load::Duration kPollEvery = std::chrono::milliseconds{100};
  auto next = gate_->await_opening(opening_.number, kPollEvery);
  while (!next) {
    driver.poll();
    next = gate_->await_opening(opening_.number, kPollEvery);
  }
  worker_->resume(next->start, next->rested - opening_.rested);
  worker_->limit_operations(std::numeric_limits<std::uint64_t>::max());
  opening_ = *next;
  if (opening_.is_final()) {
    worker_->stop(opening_.start);
  }
}

void WorkerThread::follow_members(drivers::Driver& driver) {
  const std::vector<net::Endpoint> serving = signals_.members();
  std::vector<net::Endpoint>& known = options_.driver.nodes;
  for (std::uint32_t node = 0; node < std::min(serving.size(), known.size()); ++node) {
    const bool serves = !serving[node].host.empty();
    worker_->told_member(node, serves, clock_.now());
    if (serves && known[node].host.empty()) {
      known[node] = serving[node];
      driver.locate(node, known[node]);
    }
  }
}

void WorkerThread::obey_signals(load::TimePoint now, std::uint64_t& leader_word, bool& stopped) {
  if (signals_.abandoning()) {
    worker_->abandon(now);
  } else if ((signals_.stopping() || worker_->is_asked_to_stop()) && !stopped) {
    stopped = true;
    worker_->stop(now);
  }
  if (const std::uint64_t word = signals_.leader_word(); word != leader_word) {
    leader_word = word;
    worker_->told_leader(Signals::leader_node(word), Signals::leader_term(word), now);
  }
}

}  // namespace raftperf::run
