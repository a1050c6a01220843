// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <functional>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "cluster/cluster.h"
#include "drivers/driver.h"
#include "net/socket.h"
#include "validation/bench.h"
#include "validation/peer_tools.h"

namespace raftperf::bench {
namespace {

using namespace std::chrono_literals;
using Milliseconds = std::chrono::duration<double, std::milli>;

constexpr auto kFreeze = 500ms;

/// The tools in turn, so that what the machine does meanwhile hits all alike. Prints medians, where
/// the ratios are to the first tool in the same round, and a chart of one column in Mermaid's
/// language, which Markdown readers draw.
void print_table(const std::vector<Tool>& tools,
                 const std::function<Result<Sample>(const Tool&)>& measure, const char* charted) {
  const Rounds rounds = interleave(tools, measure);
  const auto median = [&rounds](const std::string& tool, const std::string& name, int digits) {
    return rounds.median(tool, name, digits);
  };
  fmt::print("{:<10}{:>9}{:>7}{:>9}{:>7}{:>10}{:>10}{:>11}\n", "", "req/s", "ratio", "cpu us",
             "ratio", "p99 ms", "max ms", "off by ms");
  std::vector<std::string> names;
  std::vector<std::string> bars;
  for (const auto& [name, run] : tools) {
    if (!rounds.samples.contains(name)) {
      fmt::print("{:<10}left out: {}\n", name, rounds.problems.at(name));
      continue;
    }
    fmt::print("{:<10}{:>9}{:>7}{:>9}{:>7}{:>10}{:>10}{:>11}\n", name, median(name, "req/s", 0),
               median(name, "req/s ratio", 2), median(name, "cpu us", 1),
               median(name, "cpu us ratio", 2), median(name, "p99 ms", 2),
               median(name, "max ms", 1), median(name, "off by ms", 3));
    if (std::string bar = median(name, charted, 3); bar != "-") {
      names.push_back(name);
      bars.push_back(std::move(bar));
    }
  }
  fmt::print("\n```mermaid\nxychart-beta\n  x-axis [{}]\n  y-axis \"{}\"\n  bar [{}]\n```\n\n",
             fmt::join(names, ", "), charted, fmt::join(bars, ", "));
}

/// etcd's own benchmark tool, which counts requests and not seconds.
Result<Sample> run_etcd_benchmark(const Load& load) {
  const auto total = load.rate > 0 ? load.rate * static_cast<unsigned>(kMeasure.count()) : 20'000U;
  Sample sample;
  TRY_ASSIGN(const std::string text,
             run_program({"benchmark", "put", "--endpoints=" + to_string(load.server),
                          fmt::format("--clients={}", kConnections), "--conns=4", "--val-size=64",
                          fmt::format("--key-space-size={}", kConnections),
                          fmt::format("--rate={}", load.rate), fmt::format("--total={}", total)},
                         sample));
  sample["requests"] = total;
  sample["req/s"] = number_after(text, "Requests/sec:");
  sample["p99 ms"] = milliseconds_after(text, "99% in");
  sample["max ms"] = milliseconds_after(text, "Slowest:");
  return sample;
}

Result<void> compare_on_etcd() {
  TRY_ASSIGN(const auto system, cluster::find_system(RAFTPERF_SOURCE_DIR, "etcd"));
  TRY_ASSIGN(auto cluster, start_cluster(system, "memory"));
  TRY_ASSIGN(const auto status, cluster.status());
  Load load;
  pid_t leader = -1;
  for (const auto& node : status.nodes) {
    if (node.value("role", "") == "leader") {
      TRY_ASSIGN(load.server, net::parse_endpoint(node.at("client").get<std::string>()));
      leader = node.at("pid");
    }
  }
  const auto& profile = system.profiles.at("native");
  const auto run_ours = [&profile](const Load& given) {
    run::RunPlan plan;
    plan.workload.kind = profile.operation;
    plan.driver.settings = profile.request;
    return run_plan(given, std::move(plan), drivers::kGrpcDriver);
  };
  const std::vector<Tool> tools{{"raftperf", run_ours}, {"benchmark", run_etcd_benchmark}};
  const auto print = [&](const char* charted, std::chrono::milliseconds freeze) {
    print_table(
        tools,
        [&](const Tool& tool) {
          auto sample = run_disturbed(tool, load, leader, freeze);
          if (sample) {
            (*sample)["cpu us"] /= (*sample)["requests"];
          }
          return sample;
        },
        charted);
  };
  fmt::print("puts of 64 bytes by {} clients on 4 connections, as fast as etcd answers\n",
             kConnections);
  print("cpu us", 0ms);
  load.rate = load.in_flight = 1000;  // Room for all that become due in the pause.
  fmt::print("1,000 puts/s, the leader stopped for {} ms meanwhile\n", kFreeze.count());
  print("p99 ms", kFreeze);
  (void)cluster.stop();
  return {};
}

}  // namespace

bool print_http_peers() {
  net::raise_descriptor_limit();
  std::string folder = std::filesystem::temp_directory_path() / "raftperf-peers-XXXXXX";
  if (::mkdtemp(folder.data()) == nullptr) {
    return false;
  }
  std::vector<Tool> tools{{"raftperf", run_raftperf},
                          {"wrk", run_wrk},
                          {"h2load", run_h2load},
                          {"oha", run_oha},
                          {"vegeta", run_vegeta}};
  const auto print = [&tools](const Load& load, std::chrono::milliseconds freeze,
                              const char* charted) {
    print_table(
        tools, [&](const Tool& tool) { return measure_http(tool, load, freeze); }, charted);
  };
  fmt::print("{} connections, {} s, medians of {}; as fast as they can\n", kConnections,
             kMeasure.count(), kRounds);
  print({.folder = folder}, 0ms, "cpu us");
  tools.erase(tools.begin() + 1);  // wrk has no rate.
  fmt::print("20,000 requests/s\n");
  print({.rate = 20'000, .folder = folder}, 0ms, "off by ms");
  // Of N requests those due in the frozen time wait, uniformly, up to all of it.
  fmt::print(
      "2,000 requests/s, the server stopped for {} ms meanwhile: by arithmetic p99 {:.0f} ms, "
      "max {} ms\n",
      kFreeze.count(), Milliseconds(kFreeze).count() - Milliseconds(kMeasure).count() / 100,
      kFreeze.count());
  print({.rate = 2000, .folder = folder, .in_flight = 2000}, kFreeze, "p99 ms");
  std::filesystem::remove_all(folder);
  return true;
}

bool print_etcd_peers() {
  const auto compared = compare_on_etcd();
  if (!compared) {
    fmt::print(stderr, "raftperf-microbench: {}\n", compared.error());
  }
  return compared.ok();
}

}  // namespace raftperf::bench
