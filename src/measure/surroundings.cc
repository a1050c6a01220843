// SPDX-License-Identifier: Apache-2.0
#include "measure/surroundings.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <thread>

#include "net/socket.h"
#include "stub/stub_process.h"

namespace raftperf::run {
namespace {

using namespace std::chrono_literals;

// More are outstanding in an open loop only when a system is slow, which a stub is not.
constexpr std::uint32_t kOutstandingMax = 1000;
// Long enough to meet what a busy machine does to a tail, and short beside a run.
constexpr std::chrono::milliseconds kFloorWarmup{200};
constexpr std::chrono::milliseconds kFloorMeasure{2000};

/// A short run whose result is only a number; none if it was interrupted or nothing was ok.
std::optional<load::Summary> measure_briefly(const RunPlan& plan,
                                             const drivers::DriverFactory& factory,
                                             const Signals& signals) {
  // The first interruption ends it: nobody waits for the answers of a stub.
  Signals own;
  const ObserverCallbacks pass_on{.sampled = [&] {
    if (signals.stopping()) {
      own.abandon();
    }
  }};
  auto result = execute(plan, factory, own, pass_on);
  // Of a protocol whose replies the stub does not know nothing is ok.
  return result && !own.stopping() && result->summary.books.ok > 0
             ? std::optional(std::move(result->summary))
             : std::nullopt;
}

std::optional<load::Summary> closed_loop(RunPlan plan, std::uint32_t outstanding,
                                         const drivers::DriverFactory& factory,
                                         const Signals& signals) {
  plan.mode = load::LoadMode::kClosed;
  plan.outstanding = outstanding;
  plan.workers = 1;
  plan.schedule.warmup = 50ms;
  plan.schedule.measure = 250ms;
  return measure_briefly(plan, factory, signals);
}

/// The kernel begins to stamp a moment after it was asked to, and pauses after a step of the
/// clock.
std::string dated_by(const load::Histograms& histograms) {
  const std::uint64_t dated = histograms.read_delay.count();
  const std::uint64_t all = histograms.response.count();
  return dated == 0    ? "worker"
         : dated < all ? fmt::format("kernel, {} of {} by the worker", all - dated, all)
                       : "kernel";
}

}  // namespace

std::optional<load::NodeActivity> activity_between(const std::optional<cluster::NodeUsage>& from,
                                                   const std::optional<cluster::NodeUsage>& to) {
  if (!from || !to || to->at <= from->at || to->cpu < from->cpu) {
    return std::nullopt;
  }
  const double seconds = std::chrono::duration<double>(to->at - from->at).count();
  const auto share = [seconds](std::chrono::duration<double> time) {
    return time.count() / seconds;
  };
  const auto per_s = [seconds](std::uint64_t before, std::uint64_t after) {
    return static_cast<double>(after - std::min(before, after)) / seconds;
  };
  load::NodeActivity activity{.cpu_share = share(to->cpu - from->cpu)};
  for (const cluster::ThreadUsage& thread : to->threads) {
    const auto earlier = std::ranges::find_if(from->threads, [&](const auto& each) {
      return each.id == thread.id && each.ran <= thread.ran && each.waited <= thread.waited;
    });
    const bool is_new = earlier == from->threads.end();
    // Threads are read a moment after the clock.
    const double ran = std::min(1.0, share(is_new ? thread.ran : thread.ran - earlier->ran));
    const double waited =
        std::min(1 - ran, share(is_new ? thread.waited : thread.waited - earlier->waited));
    // HotSpot's "C1 CompilerThread0" and "C2 CompilerThread0", cut to 15 characters.
    if (thread.name.find("CompilerThre") != std::string::npos) {
      activity.compiler_share += ran;
    }
    if (ran + waited > activity.thread_share + activity.thread_waiting_share) {
      activity.thread = thread.name;
      activity.thread_share = ran;
      activity.thread_waiting_share = waited;
    }
  }
  activity.disk_written_per_s = per_s(from->disk_written, to->disk_written);
  if (const auto busy = busy_share(from->machine, to->machine)) {
    activity.machine_busy_share = *busy + steal_share(from->machine, to->machine).value_or(0);
  }
  if (from->disk_waited && to->disk_waited) {
    activity.disk_wait_share = std::min(1.0, share(*to->disk_waited - *from->disk_waited));
  }
  if (from->network && to->network) {
    activity.sent_per_s = per_s(from->network->sent, to->network->sent);
    activity.received_per_s = per_s(from->network->received, to->network->received);
  }
  return activity;
}

namespace {

NodeActivities activities_between(const cluster::NodeUsages& from, const cluster::NodeUsages& to) {
  NodeActivities activities;
  for (std::size_t i = 0; i < std::min(from.size(), to.size()); ++i) {
    activities.push_back(activity_between(from[i], to[i]));
  }
  return activities;
}

}  // namespace

std::optional<double> neighbour_share_between(const AllowedCpu& from, const AllowedCpu& to,
                                              const cluster::NodeUsages& nodes_from,
                                              const cluster::NodeUsages& nodes_to) {
  constexpr double kLengthMinS = 0.5;
  constexpr double kSameClockS = 2;
  const double length_s = to.at_s - from.at_s;
  if (from.cores == 0 || from.cores != to.cores || length_s < kLengthMinS) {
    return std::nullopt;
  }
  double cores = (to.programs_s - from.programs_s - (to.own_s - from.own_s)) / length_s;
  bool any_here = false;
  const NodeActivities nodes = activities_between(nodes_from, nodes_to);
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    if (!nodes[i]) {
      return std::nullopt;
    }
    // Not by address: a node in a network namespace has its own, but shares this kernel's clock.
    if (std::abs(std::chrono::duration<double>(nodes_to[i]->at).count() - to.at_s) < kSameClockS) {
      any_here = true;
      cores -= nodes[i]->cpu_share;
    }
  }
  return any_here ? std::optional(std::clamp(cores / to.cores, 0.0, 1.0)) : std::nullopt;
}

void NodeWatch::window_started() {
  cpu_at_start_ = allowed_cpu();
  next_ = std::chrono::steady_clock::now() + 1s;
  ask();
}

void NodeWatch::sampled() {
  if (const auto now = std::chrono::steady_clock::now(); next_ && now >= *next_) {
    const auto seconds = 1 + (now - *next_) / 1s;  // More than one if this process did not run.
    *next_ += seconds * 1s;
    second_ += seconds;
    if (under_way_.empty()) {
      ask();
    }
  }
  if (!under_way_.empty() && under_way_.front().usages.wait_for(0s) == std::future_status::ready) {
    take_first();
  }
}

void NodeWatch::window_ended() {
  if (next_) {
    cpu_at_end_ = allowed_cpu();
    next_.reset();
    ++second_;
    ask();
  }
}

NodeActivities NodeWatch::whole() {
  while (!under_way_.empty()) {
    take_first();
  }
  return activities_between(first_, last_);
}

void NodeWatch::ask() {
  under_way_.push_back({.second = second_, .usages = cluster::read_usage(keepers_)});
}

void NodeWatch::take_first() {
  const std::int64_t second = under_way_.front().second;
  cluster::NodeUsages usages = under_way_.front().usages.get();
  under_way_.pop_front();
  if (second < 0) {
    first_ = usages;
  } else {
    report_(second, activities_between(last_, usages));
  }
  last_ = std::move(usages);
}

Bystanders::Bystanders(const std::vector<net::Endpoint>& measured) {
  for (cluster::RunningNodes& nodes : cluster::find_clusters_here()) {
    const bool is_measured = std::ranges::any_of(nodes.clients, [&](const net::Endpoint& client) {
      return std::ranges::any_of(measured, [&](const net::Endpoint& node) {
        return node.port == client.port && net::is_this_machine(node);
      });
    });
    if (!is_measured) {
      all_.push_back({.nodes = std::move(nodes), .readings = {}});
    }
  }
}

void Bystanders::read_usage() {
  for (Bystander& each : all_) {
    each.readings.push_back(cluster::read_usage(each.nodes.keepers));
  }
}

std::vector<std::string> Bystanders::describe() {
  std::vector<std::string> lines;
  for (Bystander& each : all_) {
    double cores = 0;
    if (each.readings.size() == 2) {
      const auto from = each.readings.front().get();
      for (const auto& node : activities_between(from, each.readings.back().get())) {
        cores += node.value_or(load::NodeActivity{}).cpu_share;
      }
    }
    const std::size_t count = each.nodes.clients.size();
    const std::string system = each.nodes.started.value("system", "");
    lines.push_back(fmt::format(
        "{} of {} since {}, which took {:.2f} cores; end it with `raftperf cluster stop {}`",
        count == 1 ? "a node" : fmt::format("{} nodes", count), system,
        each.nodes.started.value("started_utc", ""), cores, system));
  }
  return lines;
}

record::FloorRecord measure_floor(const RunPlan& plan, const drivers::DriverFactory& factory,
                                  const std::filesystem::path& stub_program,
                                  const std::vector<std::string>& stub_arguments,
                                  const Signals& signals) {
  record::FloorRecord floor;
  auto stub = stub::StubProcess::start(stub_program, stub_arguments);
  if (!stub) {
    return floor;
  }
  RunPlan null_plan = plan;
  null_plan.driver.nodes = {stub->endpoint()};
  // The stub knows neither TLS nor users.
  for (const char* access :
       {"tls_ca", "tls_cert", "tls_key", "tls_server_name", "user", "password_file"}) {
    null_plan.driver.settings.erase(access);
  }
  null_plan.leader = 0;
  // Many outstanding first: a client library in a virtual machine is slow until it was used.
  const std::uint32_t outstanding = std::min(plan.outstanding, kOutstandingMax);
  if (const auto full = closed_loop(null_plan, outstanding, factory, signals)) {
    floor.rate_max_per_s = full->achieved_per_s();
  }
  if (const auto single = closed_loop(null_plan, 1, factory, signals)) {
    if (const auto p50 = single->histograms.service.at(load::kP50)) {
      floor.service_p50_ns = p50->count();
    }
  }
  if (plan.mode == load::LoadMode::kOpen) {
    null_plan.schedule.warmup = std::min<load::Duration>(plan.schedule.warmup, kFloorWarmup);
    null_plan.schedule.measure = std::min<load::Duration>(plan.schedule.measure, kFloorMeasure);
    // Of a load that changes the server gets the highest rate: what it can do there it can do
    // below.
    null_plan.schedule.rate = null_plan.schedule.highest_rate();
    null_plan.schedule.changes.clear();
    null_plan.schedule.recorded.reset();
    if (const auto same = measure_briefly(null_plan, factory, signals)) {
      floor.response = record::summarize(same->histograms.response);
    }
  }
  (void)stub->stop();  // with SIGTERM: one that keeps buffers in shared memory removes them
  return floor;
}

load::Duration wait_until_idle(RunPlan plan, const drivers::DriverFactory& factory,
                               load::Duration first_p50, const Signals& signals) {
  constexpr auto kWaitMax = 30s;
  // Operations of a lone client are alike in all runs, whatever these send.
  plan.workload.value_size = load::WorkloadOptions().value_size;
  plan.workload.read_percent = 0;
  plan.timeout = std::min<load::Duration>(plan.timeout, 5s);
  plan.drain = plan.timeout;
  constexpr std::uint64_t kKeysMax = 1U << 24U;  // more than a run has
  plan.workload.key_first += kKeysMax;
  const auto deadline = std::chrono::steady_clock::now() + kWaitMax;
  while (true) {
    const auto alone = closed_loop(plan, 1, factory, signals);
    const auto p50 = alone ? alone->histograms.response.at(load::kP50) : std::nullopt;
    // Nothing was answered in time: it takes at least that long.
    const load::Duration now = p50.value_or(plan.timeout);
    if (first_p50.count() == 0 || record::is_idle(now.count(), first_p50.count()) ||
        signals.stopping() || std::chrono::steady_clock::now() >= deadline) {
      return now;
    }
    std::this_thread::sleep_for(100ms);
  }
}

void describe(const RunResult& result, record::ClientRecord& client) {
  client.workers = static_cast<std::uint32_t>(result.workers.size());
  client.pace = result.pace;
  load::Duration cpu_time{0};
  for (const WorkerReport& worker : result.workers) {
    cpu_time += worker.cpu_time;
  }
  const std::uint64_t operations = result.summary.warmup_books.sent + result.summary.books.sent;
  if (operations > 0) {
    client.cpu_us_per_operation = std::chrono::duration<double, std::micro>(cpu_time).count() /
                                  static_cast<double>(operations);
  }
  const drivers::TransportStats& transport = result.transport;
  client.connections_asked = transport.connections_asked;
  client.connections_at_start = result.connections_at_start;
  client.connections_at_end = transport.connections_live;
  client.protocol_errors = transport.protocol_errors;
  client.answers_dated_by = dated_by(result.summary.histograms);
  if (transport.sends > 0) {
    client.frames_per_send =
        static_cast<double>(transport.frames_sent) / static_cast<double>(transport.sends);
  }
  if (transport.receives > 0) {
    client.frames_per_receive =
        static_cast<double>(transport.frames_received) / static_cast<double>(transport.receives);
  }
}

}  // namespace raftperf::run
