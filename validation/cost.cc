// SPDX-License-Identifier: Apache-2.0
//
// The tables of "Cost of measuring" in docs/VALIDATION.md, which also has the method.
#include <fmt/format.h>
#include <sched.h>

#include <cmath>
#include <cstdlib>
#include <list>
#include <optional>
#include <thread>

#include "engine/run.h"
#include "host/pause_detector.h"
#include "host/process.h"
#include "stub/stub_process.h"
#include "validation/bench.h"
#include "validation/peer_tools.h"

namespace raftperf::bench {
namespace {

using namespace std::chrono_literals;

constexpr unsigned kBurst = 8;

struct Protocol {
  const drivers::DriverFactory& driver;
  load::OperationKind operation;
  std::map<std::string, std::string> settings;
  unsigned open_rate;
};

/// Keeps this thread, and what it starts, off one core until destruction.
class ReservedCore {
 public:
  ReservedCore() {
    if (::sched_getaffinity(0, sizeof allowed_, &allowed_) != 0 || CPU_COUNT(&allowed_) < 2) {
      return;
    }
    std::size_t last = CPU_SETSIZE - 1;
    while (!CPU_ISSET(last, &allowed_)) {
      --last;
    }
    cpu_set_t others = allowed_;
    CPU_CLR(last, &others);
    (void)::sched_setaffinity(0, sizeof others, &others);
    cpus_.push_back(static_cast<int>(last));
  }
  ReservedCore(const ReservedCore&) = delete;
  ReservedCore& operator=(const ReservedCore&) = delete;
  ~ReservedCore() { (void)::sched_setaffinity(0, sizeof allowed_, &allowed_); }

  /// Empty on a single core.
  [[nodiscard]] const std::vector<int>& cpus() const { return cpus_; }

 private:
  cpu_set_t allowed_{};
  std::vector<int> cpus_;
};

/// A whole number with thousands separators.
std::string grouped(std::string digits) {
  for (std::size_t end = digits.size(); end > 3; end -= 3) {
    digits.insert(end - 3, ",");
  }
  return digits;
}

Result<void> require_all(const Rounds& rounds) {
  if (rounds.problems.empty()) {
    return {};
  }
  return Error{rounds.problems.begin()->first + ": " + rounds.problems.begin()->second};
}

Result<Sample> run_in_bursts(Load load) {
  load.burst = kBurst;
  return run_raftperf(load);
}

Result<void> print_http_rows(const Load& load) {
  std::vector<Tool> tools{load.rate > 0 ? Tool{"h2load", run_h2load} : Tool{"wrk", run_wrk},
                          {"raftperf", run_raftperf},
                          {"system calls only", run_minimal_client}};
  if (load.rate > 0) {
    tools.push_back({fmt::format("raftperf `--burst {}`", kBurst), run_in_bursts});
  }
  const Rounds rounds =
      interleave(tools, [&load](const Tool& tool) { return measure_http(tool, load, 0ms); });
  TRY(require_all(rounds));
  std::string label = load.rate > 0 ? grouped(std::to_string(load.rate)) + "/s" : "closed loop";
  for (const Tool& tool : tools) {
    const auto median = [&](const char* number, int digits) {
      return rounds.median(tool.name, number, digits);
    };
    fmt::print("| {} | {} | {} | {} | {} | {} | {} |\n", label, tool.name,
               grouped(median("req/s", 0)), median("cpu us", 1), median("cpu us ratio", 2),
               median("off by ms", 3), median("off by ms ratio", 3));
    label.clear();
  }
  return {};
}

Result<void> print_http_table(const std::filesystem::path& folder) {
  fmt::print(
      "| HTTP load | client | requests/s | CPU per request, us | ratio | send error p99, ms "
      "| ratio |\n| --- | --- | ---: | ---: | ---: | ---: | ---: |\n");
  for (const unsigned rate : {0U, 2000U, 20'000U}) {
    TRY(print_http_rows({.rate = rate, .folder = folder, .length = 2s}));
  }
  return {};
}

/// A closed loop (`rate` 0) blocks, so that its CPU time excludes waiting. An open loop spins.
Result<Sample> run_protocol(const Protocol& protocol, unsigned rate) {
  const bool is_http = &protocol.driver == &drivers::kHttpDriver;
  std::vector<std::string> arguments{"--arrival-log", "/dev/null"};
  if (is_http) {
    arguments.insert(arguments.end(), {"--protocol", "http"});
  }
  const ReservedCore core;
  TRY_ASSIGN(const auto server, stub::StubProcess::start(arguments));
  run::RunPlan plan;
  plan.cpus = core.cpus();
  plan.schedule.warmup = rate > 0 ? 300ms : 0ms;
  plan.workload.kind = protocol.operation;
  plan.driver.settings = protocol.settings;
  plan.driver.connections = rate > 0 ? 1 : 4;
  plan.pace = rate > 0 ? run::Pace::kSpin : run::Pace::kBlock;
  const Load load{.server = server.endpoint(),
                  .rate = rate,
                  .length = 1s,
                  .in_flight = rate > 0 && !is_http ? rate / 10 : 400};
  TRY_ASSIGN(Sample sample, run_plan(load, std::move(plan), protocol.driver));
  sample["cpu us"] /= sample["requests"];
  return sample;
}

Result<void> print_protocol_table() {
  using Kind = load::OperationKind;
  const std::vector<Protocol> protocols{
      {drivers::kWireDriver, Kind::kAppend, {}, 2'000'000},
      {drivers::kBaiduDriver, Kind::kAppend, {}, 1'000'000},
      {drivers::kGrpcDriver, Kind::kSet, grpc_put_settings(), 100'000},
      {drivers::kHttpDriver, Kind::kSet, {{"path", "/{key}"}, {"body", "{value}"}}, 50'000}};
  std::vector<Tool> tools;
  for (const Protocol& each : protocols) {
    const std::string name = each.driver.protocol;
    tools.push_back({name, [&each](const Load&) { return run_protocol(each, 0); }});
    tools.push_back(
        {name + " open", [&each](const Load&) { return run_protocol(each, each.open_rate); }});
  }
  const Rounds rounds = interleave(tools, [](const Tool& tool) { return tool.run({}); });
  TRY(require_all(rounds));
  fmt::print(
      "| protocol | closed loop, operations/s | CPU per operation, us | open loop, offered/s "
      "| achieved/s | lag p99, us |\n| --- | ---: | ---: | ---: | ---: | ---: |\n");
  for (const Protocol& each : protocols) {
    const std::string name = each.driver.protocol;
    fmt::print("| {} | {} | {} | {} | {} | {} |\n", name, grouped(rounds.median(name, "req/s", 0)),
               rounds.median(name, "cpu us", 2), grouped(std::to_string(each.open_rate)),
               grouped(rounds.median(name + " open", "req/s", 0)),
               rounds.median(name + " open", "lag p99 us", 0));
  }
  return {};
}

/// Runs one closed loop with and without pause detectors, in short runs of alternating order. The
/// machine's changes of speed would hide the cost of one detector, so several run at once.
Result<void> print_witness_table() {
  constexpr int kWitnesses = 10;
  constexpr int kBlocks = 50;
  constexpr int kPairsPerBlock = 10;
  run::RunPlan plan;
  std::optional<ReservedCore> core(std::in_place);
  TRY_ASSIGN(const auto server, stub::StubProcess::start({}));
  plan.cpus = core->cpus();
  core.reset();  // The pause detector watches the worker's core too.
  plan.schedule.warmup = 10ms;
  plan.schedule.measure = 50ms;
  plan.workload.kind = load::OperationKind::kAppend;
  plan.pace = run::Pace::kSpin;
  plan.outstanding = 400;
  plan.leader = 0;
  plan.driver.nodes = {server.endpoint()};
  double sum = 0;
  double sum_of_squares = 0;
  for (int block = 0; block < kBlocks; ++block) {
    double with = 0;
    double without = 0;
    for (int i = 0; i < 2 * kPairsPerBlock; ++i) {
      const bool is_watched = i % 4 == 1 || i % 4 == 2;
      std::list<cluster::PauseDetector> witnesses;
      while (is_watched && witnesses.size() < kWitnesses) {
        witnesses.emplace_back(load::TimePoint{}, cluster::Stops::kIgnore);
        std::this_thread::sleep_for(400us);  // Wakes at one instant would share their interrupt.
      }
      TRY_ASSIGN(const auto result, run::execute(plan, drivers::kWireDriver, run::Signals{}, {}));
      (is_watched ? with : without) += result.summary.achieved_per_s();
    }
    if (with == 0 || without == 0) {
      return Error{"the stub answered nothing"};
    }
    sum += std::log(with / without);
    sum_of_squares += std::pow(std::log(with / without), 2);
  }
  const double mean = sum / kBlocks;
  const double error = 2 * std::sqrt((sum_of_squares / kBlocks - mean * mean) / (kBlocks - 1));
  fmt::print("| throughput, with / without | ratio (two standard errors) |\n| --- | ---: |\n");
  for (const auto& [label, part] : {std::pair(fmt::format("{} witnesses", kWitnesses), 1.0),
                                    std::pair(std::string("each of them"), 1.0 / kWitnesses)}) {
    fmt::print("| {} | {:.3f} ({:.3f} to {:.3f}) |\n", label, std::exp(part * mean),
               std::exp(part * (mean - error)), std::exp(part * (mean + error)));
  }
  return {};
}

Result<void> print_tables(const std::string& only) {
  if (only == "witness") {
    return print_witness_table();
  }
  if (!only.empty() && only != "http" && only != "protocols") {
    return Error{fmt::format("unknown table '{}'; use http, protocols or witness", only)};
  }
  if (only != "http") {
    TRY(print_protocol_table());
    fmt::print("\n");
  }
  if (only == "protocols") {
    return {};
  }
  if (!cluster::output_of({"sh", "-c", "command -v wrk && command -v h2load"})) {
    return Error{"wrk or h2load is missing; run: sudo apt-get install wrk nghttp2-client"};
  }
  std::string folder = std::filesystem::temp_directory_path() / "raftperf-cost-XXXXXX";
  if (::mkdtemp(folder.data()) == nullptr) {
    return system_error(folder);
  }
  auto printed = print_http_table(folder);
  std::filesystem::remove_all(folder);
  return printed;
}

}  // namespace

bool print_cost_tables(const std::string& only) {
  const auto printed = print_tables(only);
  if (!printed) {
    fmt::print(stderr, "raftperf-microbench: {}\n", printed.error());
  }
  return printed.ok();
}

}  // namespace raftperf::bench
