// SPDX-License-Identifier: Apache-2.0
#include "engine/run.h"

#include <fmt/format.h>
#include <sched.h>

#include <algorithm>
#include <memory>
#include <thread>
#include <utility>

namespace raftperf::run {
namespace {

using load::Duration;
using load::TimePoint;

constexpr Duration kSampleLate = std::chrono::milliseconds{20};
constexpr Duration kProgressEvery = std::chrono::seconds{1};
// Time for every worker to learn the common start before it comes.
constexpr load::Duration kStartLead = std::chrono::milliseconds{20};
constexpr Duration kConnectAgainAfter = std::chrono::milliseconds{500};

// What a worker has no slot for it still books, one by one, some 30 ns each. Above this rate
// that takes longer than the run: 1,000,000,000/s for 30 s would end after 20 minutes.
constexpr std::uint64_t kPerWorkerMax = 20'000'000;

std::vector<load::LatencyRecorder*> recorders_of(const std::vector<load::Worker*>& workers) {
  std::vector<load::LatencyRecorder*> recorders;
  recorders.reserve(workers.size());
  for (load::Worker* worker : workers) {
    recorders.push_back(&worker->recorder());
  }
  return recorders;
}

/// With what the workload says of its operations.
drivers::DriverConfig driver_config(const RunPlan& plan) {
  drivers::DriverConfig config = plan.driver;
  config.operation = plan.workload.kind;
  config.reads = plan.workload.read_percent > 0;
  config.value_size = plan.workload.value_size;
  return config;
}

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
                    .leader = plan.leader};
  options.pace = {.pace = plan.pace,
                  .mode = plan.mode,
                  .core_of_its_own = plan.core_of_its_own,
                  .realtime_share = plan.realtime_share};
  options.driver = driver_config(plan);
  options.driver.in_flight_max = slots;
  if (factory.connections == drivers::Connections::kOnePerSlot) {
    options.driver.connections = slots;
  }
  if (!plan.cpus.empty()) {
    options.cpu = plan.cpus[worker % plan.cpus.size()];
  }
  return options;
}

void add(drivers::TransportStats& to, const drivers::TransportStats& from) noexcept {
  to.connections_asked += from.connections_asked;
  to.connections_live += from.connections_live;
  to.frames_sent += from.frames_sent;
  to.sends += from.sends;
  to.frames_received += from.frames_received;
  to.receives += from.receives;
  to.protocol_errors += from.protocol_errors;
  if (to.runtime.empty()) {
    to.runtime = from.runtime;  // of the process, not of a worker
  }
  if (to.trouble.empty()) {
    to.trouble = from.trouble;
  }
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
Result<Threads> connect_workers(const RunPlan& plan, const Timing& timing,
                                const drivers::DriverFactory& factory, const Signals& signals) {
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

RunResult sum_up(load::SummaryBuilder seconds, std::vector<WorkerReport> workers,
                 load::TimePoint start) {
  std::vector<const load::WorkerTotals*> totals;
  totals.reserve(workers.size());
  for (const WorkerReport& worker : workers) {
    totals.push_back(&*worker.totals);
  }
  RunResult result{.summary = std::move(seconds).finish(totals), .workers = std::move(workers)};
  result.start = start;
  bool refusal_lasts = true;
  for (const WorkerReport& report : result.workers) {
    add(result.transport, report.transport);
    result.connections_at_start += report.connections_at_start;
    result.request_bytes = report.request_bytes;
    result.pace = report.pace;
    refusal_lasts = refusal_lasts && report.refusal.lasts;
    if (!report.refusal.words.empty() && report.refusal.since > result.refusal.since) {
      result.refusal = report.refusal;
    }
  }
  result.refusal.lasts = refusal_lasts;
  return result;
}

void Progress::add(const load::Interval& interval, load::Window window) {
  if (!interval.histograms.response.empty()) {
    p50 = interval.histograms.response.at(load::kP50);
    p99 = interval.histograms.response.at(load::kP99);
  }
  books.add(interval.books);
  counts.add(interval.counts);
  // The first second of the warm-up and the last one of the window may be shorter.
  const load::Window bounds = load::interval_bounds(interval.index, window);
  const Duration length = std::min(bounds.end, window.end) - std::max(bounds.start, Duration{0});
  if (length > Duration{0}) {
    offered_per_s = static_cast<double>(interval.books.scheduled) /
                    std::chrono::duration<double>(length).count();
  }
}

Observer::Observer(std::vector<load::Worker*> workers, load::Window window, TimePoint start,
                   const Signals& signals, ObserverCallbacks callbacks)
    : workers_(std::move(workers)),
      window_(window),
      start_(start),
      signals_(signals),
      callbacks_(std::move(callbacks)),
      builder_(workers_.front()->schedule(), window, workers_.front()->recorder().range_max()),
      merger_(recorders_of(workers_), [this](const load::Interval& interval) { emit(interval); }),
      idle_(kProgressEvery),
      next_second_(workers_.front()->recorder().completions_first()),
      progress_at_(start + kProgressEvery),
      thread_([this] { run(); }) {}

Observer::~Observer() {
  ending_ = true;
  if (thread_.joinable()) {
    thread_.join();
  }
}

void Observer::run() {
  MonotonicClock clock;
  // Sampling instants are fixed beforehand: sampling when the thread happens to wake
  // would see the system at its convenience.
  for (std::uint64_t i = 0; !ending_.load(); ++i) {
    const TimePoint next = start_ + load::sample_offset(i);
    std::this_thread::sleep_until(next);
    const TimePoint now = clock.now();
    if (now - next > kSampleLate) {
      continue;  // this process did not run: one sample for all that time, not many
    }
    sample(now);
    merger_.collect();
    if (now >= progress_at_) {
      report_progress(now);
    }
  }
}

void Observer::sample(TimePoint now) {
  const Duration offset = now - start_;
  report_window(offset);
  callbacks_.sampled();
  double unanswered = 0;
  for (load::Worker* worker : workers_) {
    unanswered += worker->in_flight();
  }
  in_flight_.add_at(offset, window_, unanswered);
  Second& second = seconds_[load::interval_index(offset, window_)];
  second.in_flight.add(unanswered);
  second.leader_word = signals_.leader_word();
}

void Observer::report_window(Duration offset) {
  if (!window_started_ && offset >= window_.start) {
    window_started_ = true;
    callbacks_.window_started();
  }
  if (!window_ended_ && offset >= window_.end) {
    window_ended_ = true;
    callbacks_.window_ended();
  }
}

void Observer::report_progress(TimePoint now) {
  std::uint64_t completed = 0;
  std::uint64_t latency_ns = 0;
  std::uint64_t in_flight = 0;
  for (load::Worker* worker : workers_) {
    completed += worker->completed();
    latency_ns += worker->latency_sum_ns();
    in_flight += worker->in_flight();
  }
  const double seconds = std::chrono::duration<double>(now - progress_at_ + kProgressEvery).count();
  const std::uint64_t done = completed - progress_completed_;
  const Duration offset = now - start_;
  Progress progress = latest_;
  progress.elapsed = offset;
  progress.in_flight = in_flight;
  progress.leader = Signals::leader_node(signals_.leader_word());
  progress.term = Signals::leader_term(signals_.leader_word());
  progress.left = std::max(window_.end - offset, Duration{0});
  progress.phase = offset < window_.start ? load::Phase::kWarmup
                   : offset < window_.end ? load::Phase::kMeasurement
                                          : load::Phase::kDrain;
  progress.qps = static_cast<double>(done) / seconds;
  if (done > 0) {
    progress.latency_us =
        static_cast<double>(latency_ns - progress_latency_ns_) / static_cast<double>(done) / 1e3;
  }
  progress_completed_ = completed;
  progress_latency_ns_ = latency_ns;
  progress_at_ = now + kProgressEvery;
  callbacks_.progress(progress);
}

std::uint64_t Observer::ok_in_second(std::int64_t index) const {
  std::uint64_t total = 0;
  for (load::Worker* worker : workers_) {
    const load::LatencyRecorder& recorder = worker->recorder();
    const auto at = static_cast<std::size_t>(index - recorder.completions_first());
    if (at < recorder.completions().size()) {
      total += recorder.completions()[at].load(std::memory_order_relaxed);
    }
  }
  return total;
}

void Observer::emit(const load::Interval& interval) {
  builder_.add(interval);
  latest_.add(interval, window_);
  report_idle_seconds_before(interval.index);
  report_second(interval);
}

void Observer::report_idle_seconds_before(std::int64_t index) {
  while (next_second_ < index) {
    idle_.reset(next_second_);
    if (next_second_ * load::kIntervalLength >= window_.end - window_.start) {
      idle_.phase = load::Phase::kDrain;
    }
    report_second(idle_);
  }
}

void Observer::report_second(const load::Interval& interval) {
  next_second_ = interval.index + 1;
  SecondReport report{.interval = interval,
                      .ok_by_completion = ok_in_second(interval.index),
                      .in_flight_mean = std::nullopt};
  if (const auto second = seconds_.find(interval.index); second != seconds_.end()) {
    report.in_flight_mean = second->second.in_flight.mean();
    report.leader = Signals::leader_node(second->second.leader_word);
    report.term = Signals::leader_term(second->second.leader_word);
  }
  seconds_.erase(seconds_.begin(), seconds_.upper_bound(interval.index));
  callbacks_.second(report);
}

load::SummaryBuilder Observer::finish() {
  ending_ = true;
  thread_.join();
  // The thread may not have run in the last moments, so nothing here depends on its samples.
  const Duration end = MonotonicClock().now() - start_;
  report_window(end);
  if (!window_ended_) {
    callbacks_.window_ended();
  }
  merger_.collect();
  report_idle_seconds_before(load::interval_index(end, window_) + 1);
  return std::move(builder_);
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
    return Error{fmt::format("{} {} cannot be shared by {} workers", plan.outstanding,
                             plan.mode == load::LoadMode::kClosed ? "threads" : "slots in flight",
                             workers)};
  }
  if (plan.mode == load::LoadMode::kOpen && plan.schedule.burst > plan.outstanding / workers) {
    return Error{fmt::format(
        "a burst of {} is above the in-flight cap of {} per worker: every burst would overflow "
        "the cap",
        plan.schedule.burst, plan.outstanding / workers)};
  }
  const std::uint64_t rate = plan.schedule.highest_rate().count / load::MicroHertz::kPerHertz;
  if (plan.mode == load::LoadMode::kOpen && rate > kPerWorkerMax * workers) {
    return Error{fmt::format("a rate of {}/s is more than {} can count: {}/s each", rate,
                             workers == 1 ? "one worker" : "these workers", kPerWorkerMax)};
  }
  if (plan.outstanding / workers >= load::OperationId::kSlotsMax) {
    return Error{fmt::format("at most {} in flight per worker", load::OperationId::kSlotsMax - 1)};
  }
  return {};
}

Result<drivers::DriverPtr> make_driver(const RunPlan& plan, const drivers::DriverFactory& factory) {
  drivers::DriverConfig config = driver_config(plan);
  config.nodes = {{.host = "127.0.0.1", .port = 1}};
  return factory.create(config);
}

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
