// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <numeric>
#include <string>

#include "cluster/cluster.h"
#include "config/system_descriptor.h"
#include "distributed/clients.h"
#include "drivers/driver.h"
#include "engine/run.h"
#include "stub/stub_process.h"
#include "validation/bench.h"

namespace raftperf::bench {
namespace {

using load::LoadMode;
using run::Pace;

using namespace std::chrono_literals;

constexpr std::uint64_t kHertz = load::MicroHertz::kPerHertz;

struct Row {
  std::string name;
  run::RunPlan plan;
  std::string goal;
  bool null_driver = false;
};

/// What a row is compared by.
struct Measured {
  double per_s = 0;
  double cpu_ns = 0;  ///< Of the client's thread, an operation.
};

Result<drivers::DriverPtr> create_null(const drivers::DriverConfig&) {
  return drivers::DriverPtr(std::make_unique<NullDriver>());
}
constexpr drivers::DriverFactory kNull{.protocol = "null", .create = create_null};

run::RunPlan base_plan(const net::Endpoint& endpoint) {
  run::RunPlan plan;
  plan.schedule = {.warmup = std::chrono::milliseconds{500}, .measure = std::chrono::seconds{2}};
  plan.pace = Pace::kSpin;
  plan.core_of_its_own = true;
  plan.leader = 0;
  plan.driver.nodes = {endpoint};
  return plan;
}

run::RunPlan closed(const net::Endpoint& endpoint, std::uint32_t connections,
                    std::uint32_t outstanding, load::SendStamp stamp) {
  run::RunPlan plan = base_plan(endpoint);
  plan.driver.connections = connections;
  plan.outstanding = outstanding;
  plan.send_stamp = stamp;
  return plan;
}

/// A spinning client's CPU includes its waiting for the server; this one's does not.
run::RunPlan blocking(run::RunPlan plan) {
  plan.pace = Pace::kBlock;
  return plan;
}

run::RunPlan open(const net::Endpoint& endpoint, std::uint64_t rate, Pace pace) {
  run::RunPlan plan = base_plan(endpoint);
  plan.mode = LoadMode::kOpen;
  plan.schedule.rate = {.count = rate * kHertz};
  plan.outstanding = static_cast<std::uint32_t>(std::max<std::uint64_t>(1000, rate / 10));
  plan.pace = pace;
  return plan;
}

std::string microseconds(const load::Histogram& histogram, const load::Quantile& quantile) {
  const auto value = histogram.at(quantile);
  return value ? fmt::format("{:.1f}", static_cast<double>(value->count()) / 1e3) : "-";
}

std::string load_average() {
  std::array<double, 3> loads{};
  return ::getloadavg(loads.data(), 3) > 0 ? fmt::format("{:.2f}", loads[0]) : "unknown";
}

void print_header() {
  fmt::print("{:<33}{:>10}{:>10}{:>8}{:>8}{:>9}{:>9}{:>9}{:>9}  {}\n", "", "op/s", "cpu ns/op",
             "fr/send", "fr/recv", "lag p50", "lag p99", "lat p50", "lat p99", "goal");
}

Result<run::RunResult> execute_on_clients(const run::RunPlan& plan) {
  const run::ClientHosts here{
      .machines = {}, .count = plan.clients, .program = RAFTPERF_BUILD_DIR "/raftperf"};
  TRY_ASSIGN(auto result, run::execute_on(here, plan, "wire", run::Signals{}, {}));
  return std::move(result.run);
}

Measured run_row(const Row& row) {
  const auto result = row.plan.clients > 1
                          ? execute_on_clients(row.plan)
                          : run::execute(row.plan, row.null_driver ? kNull : drivers::kWireDriver,
                                         run::Signals{}, {});
  if (!result) {
    fmt::print("{:<34}{}\n", row.name, result.error());
    return {};
  }
  const load::Summary& summary = result->summary;
  const auto& transport = result->transport;
  const auto ratio = [](std::uint64_t a, std::uint64_t b) {
    return b == 0 ? std::string("-")
                  : fmt::format("{:.1f}", static_cast<double>(a) / static_cast<double>(b));
  };
  const Measured measured{
      .per_s = summary.achieved_per_s(),
      .cpu_ns = static_cast<double>(
                    std::accumulate(result->workers.begin(), result->workers.end(),
                                    std::chrono::nanoseconds{0},
                                    [](auto sum, const auto& each) { return sum + each.cpu_time; })
                        .count()) /
                static_cast<double>(std::max<std::uint64_t>(1, summary.acknowledged))};
  fmt::print("{:<33}{:>10.0f}{:>10.0f}{:>8}{:>8}{:>9}{:>9}{:>9}{:>9}  {}\n", row.name,
             measured.per_s, measured.cpu_ns, ratio(transport.frames_sent, transport.sends),
             ratio(transport.frames_received, transport.receives),
             microseconds(summary.histograms.lag, load::kP50),
             microseconds(summary.histograms.lag, load::kP99),
             microseconds(summary.histograms.response, load::kP50),
             microseconds(summary.histograms.response, load::kP99), row.goal);
  std::fflush(stdout);
  return measured;
}

double median(std::vector<double> values) {
  std::sort(values.begin(), values.end());
  return values[values.size() / 2];
}

/// Rows in turn, several times, so that what the machine does meanwhile hits all alike.
void print_closed_rows(const net::Endpoint& endpoint) {
  using load::SendStamp;
  const std::vector<Row> rows{
      {.name = "closed, 4 connections x 100",
       .plan = closed(endpoint, 4, 400, SendStamp::kOperation),
       .goal = ">= 3 M/s, <= 300 ns"},
      {.name = "  the same, stamp per batch",
       .plan = closed(endpoint, 4, 400, SendStamp::kBatch),
       .goal = ""},
      {.name = "  the same, null driver",
       .plan = closed(endpoint, 4, 400, SendStamp::kOperation),
       .goal = ">= 10 M/s",
       .null_driver = true},
      {.name = "  the same, block",
       .plan = blocking(closed(endpoint, 4, 400, SendStamp::kOperation)),
       .goal = "cpu without waiting: <= 300 ns"},
      {.name = "closed, 4 connections x 1000",
       .plan = closed(endpoint, 4, 4000, SendStamp::kOperation),
       .goal = ""},
      {.name = "closed, 4 connections x 25",
       .plan = closed(endpoint, 4, 100, SendStamp::kOperation),
       .goal = ""},
  };
  std::vector<std::vector<double>> cpu(rows.size());
  for (int round = 0; round < 3; ++round) {
    for (std::size_t i = 0; i < rows.size(); ++i) {
      cpu[i].push_back(run_row(rows[i]).cpu_ns);
    }
  }
  fmt::print("medians of cpu: wire / null path {:.2f}, stamp per operation / per batch {:.2f}\n\n",
             median(cpu[0]) / median(cpu[2]), median(cpu[0]) / median(cpu[1]));
}

void print_open_rows(const net::Endpoint& endpoint) {
  for (const Pace pace : {Pace::kSpin, Pace::kBlock}) {
    for (const std::uint64_t rate : {1'000U, 10'000U, 50'000U, 200'000U, 500'000U, 1'000'000U}) {
      const bool has_goal = pace == Pace::kSpin && rate == 200'000;
      (void)run_row({.name = fmt::format("open, {}, {}/s", to_string(pace), rate),
                     .plan = open(endpoint, rate, pace),
                     .goal = has_goal ? "lag p99 < 25 us on an idle machine" : ""});
    }
  }
}

/// Without its arrival log, which at these rates would fill the disk.
Result<stub::StubProcess> start_stub() {
  return stub::StubProcess::start({"--arrival-log", "/dev/null"});
}

/// Of this process, in MiB.
double resident_mib() {
  std::ifstream status("/proc/self/status");
  for (std::string word; status >> word;) {
    if (word == "VmRSS:") {
      double kib = 0;
      status >> kib;
      return kib / 1024;
    }
  }
  return 0;
}

/// A run of `--pace auto` beside the same run without real-time priority, once for each round.
struct PaceRow {
  std::string name;
  run::RunPlan plan;
  std::vector<double> per_s;
  std::vector<double> ratio;  ///< Of the rates answered, with to without.
  std::vector<double> lag_p99_us;
  std::vector<double> lag_p99_us_without;
};

struct Paced {
  double per_s = 0;
  double lag_p99_us = 0;
};

Paced run_paced(run::RunPlan plan, bool with_realtime) {
  if (!with_realtime) {
    plan.realtime_share = 0;
  }
  const auto result = run::execute(plan, drivers::kWireDriver, run::Signals{}, {});
  if (!result) {
    fmt::print("{}\n", result.error());
    return {};
  }
  const auto lag = result->summary.histograms.lag.at(load::kP99);
  return {.per_s = result->summary.achieved_per_s(),
          .lag_p99_us = lag ? static_cast<double>(lag->count()) / 1e3 : 0};
}

std::vector<PaceRow> pace_rows(const std::string& servers,
                               const std::vector<net::Endpoint>& nodes) {
  std::vector<PaceRow> rows;
  for (const std::uint64_t rate : {5'000U, 50'000U, 200'000U}) {
    for (const std::uint32_t workers : {1U, 2U}) {
      run::RunPlan plan = open(nodes.front(), rate, Pace::kAuto);
      plan.schedule.warmup = 300ms;
      plan.schedule.measure = 1s;
      plan.timeout = plan.drain = 1s;
      plan.workers = workers;
      plan.leader = load::kNoNode;
      plan.driver.nodes = nodes;
      run::share_cores(plan, nodes.size(), std::nullopt);
      PaceRow& row = rows.emplace_back();
      row.name =
          fmt::format("{}, {}/s, {} worker{}", servers, rate, workers, workers == 1 ? "" : "s");
      row.plan = std::move(plan);
    }
  }
  return rows;
}

void print_pace_rows(const std::string& servers, const std::vector<net::Endpoint>& nodes) {
  std::vector<PaceRow> rows = pace_rows(servers, nodes);
  for (int round = 0; round < 3; ++round) {
    for (PaceRow& row : rows) {
      // Each goes first in turn: the first may leave work to the servers.
      const bool first = round % 2 == 0;
      const Paced one = run_paced(row.plan, first);
      const Paced other = run_paced(row.plan, !first);
      const Paced& with = first ? one : other;
      const Paced& without = first ? other : one;
      row.per_s.push_back(with.per_s);
      row.ratio.push_back(with.per_s / std::max(1.0, without.per_s));
      row.lag_p99_us.push_back(with.lag_p99_us);
      row.lag_p99_us_without.push_back(without.lag_p99_us);
    }
  }
  for (const PaceRow& row : rows) {
    fmt::print("{:<34}{:>10.0f}{:>8.2f}{:>12.0f}{:>12.0f}\n", row.name, median(row.per_s),
               median(row.ratio), median(row.lag_p99_us), median(row.lag_p99_us_without));
  }
  std::fflush(stdout);
}

}  // namespace

Result<cluster::Cluster> start_cluster(const cluster::SystemDescriptor& system,
                                       const std::string& durability) {
  const std::filesystem::path build = RAFTPERF_BUILD_DIR;
  TRY_ASSIGN(auto cluster,
             cluster::Cluster::open(system, {.program = build / "raftperf", .build = build},
                                    cluster::Cluster::Purpose::kStart, nullptr));
  TRY(cluster.start({.durability = durability, .is_for_one_run = true}));
  return cluster;
}

bool print_pace_table() {
  const auto system = cluster::find_system(RAFTPERF_SOURCE_DIR, "libraft");
  const auto stub = start_stub();
  for (const std::string& error : {system ? "" : system.error(), stub ? "" : stub.error()}) {
    if (!error.empty()) {
      fmt::print(stderr, "raftperf-microbench: {}\n", error);
      return false;
    }
  }
  fmt::print("{:<34}{:>10}{:>8}{:>12}{:>12}\n", "", "op/s", "ratio", "lag p99 us", "without");
  print_pace_rows("stub", {stub->endpoint()});
  auto cluster = start_cluster(*system, "");
  const auto running = cluster ? cluster->running() : Error{cluster.error()};
  if (!running) {
    fmt::print(stderr, "raftperf-microbench: {}\n", running.error());
    return false;
  }
  print_pace_rows("libraft", running->clients);
  (void)cluster->stop();
  return true;
}

bool print_scale_table() {
  const auto stub = start_stub();
  if (!stub) {
    fmt::print(stderr, "raftperf-microbench: {}\n", stub.error());
    return false;
  }
  fmt::print("to a stub in another process; us where not said; load average {}\n", load_average());
  print_header();
  for (const std::uint64_t rate : {20'000U, 100'000U}) {
    const auto measure = [&](std::uint32_t workers, std::uint32_t clients) {
      Row row{.name = fmt::format("{}/s, {} client{} of {} worker{}", rate, clients,
                                  clients == 1 ? "" : "s", workers, workers == 1 ? "" : "s"),
              .plan = open(stub->endpoint(), rate, Pace::kAuto)};
      row.plan.workers = workers;
      row.plan.clients = clients;
      row.plan.core_of_its_own = false;
      run::share_cores(row.plan, 1, std::nullopt);
      run_row(row);
    };
    for (const std::uint32_t count : {1U, 2U, 4U}) {
      measure(count, 1);
    }
    measure(1, 2);
    measure(1, 4);
  }
  return true;
}

bool print_wire_table() {
  const auto stub = start_stub();
  if (!stub) {
    fmt::print(stderr, "raftperf-microbench: {}\n", stub.error());
    return false;
  }
  fmt::print("\nwire driver, stub in another process; us where not said; load average {}\n",
             load_average());
  print_header();
  print_closed_rows(stub->endpoint());
  print_open_rows(stub->endpoint());
  fmt::print("load average {}\n", load_average());
  return true;
}

bool run_profile_row(const std::string& endpoint) {
  const auto stub = net::parse_endpoint(endpoint);
  if (!stub) {
    fmt::print(stderr, "raftperf-microbench: {}\n", stub.error());
    return false;
  }
  print_header();
  (void)run_row({.name = "closed, 4 connections x 100",
                 .plan = blocking(closed(*stub, 4, 400, load::SendStamp::kOperation)),
                 .goal = ""});
  return true;
}

bool print_memory_table() {
  const auto stub = start_stub();
  if (!stub) {
    fmt::print(stderr, "raftperf-microbench: {}\n", stub.error());
    return false;
  }
  run::RunPlan plan = closed(stub->endpoint(), 4, 400, load::SendStamp::kOperation);
  plan.schedule.measure = std::chrono::seconds{60};
  const double before = resident_mib();
  double after_10_s = 0;
  double last = 0;
  const auto result = run::execute(
      plan, drivers::kWireDriver, run::Signals{}, {.progress = [&](const run::Progress& progress) {
        last = resident_mib();
        if (after_10_s == 0 && progress.elapsed > std::chrono::seconds{10}) {
          after_10_s = last;
        }
      }});
  if (!result) {
    fmt::print(stderr, "raftperf-microbench: {}\n", result.error());
    return false;
  }
  fmt::print("resident MiB: before {:.1f}, after 10 s {:.1f}, after 60 s {:.1f} ({} operations)\n",
             before, after_10_s, last, result->summary.acknowledged);
  return true;
}

}  // namespace raftperf::bench
