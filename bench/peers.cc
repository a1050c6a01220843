// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/resource.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <functional>
#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <thread>
#include <vector>

#include "base/files.h"
#include "bench/bench.h"
#include "cluster/cluster.h"
#include "drivers/driver.h"
#include "engine/run.h"
#include "host/process.h"
#include "net/socket.h"
#include "stub/logs.h"
#include "stub/stub_process.h"

namespace raftperf::bench {
namespace {

using namespace std::chrono_literals;
using Seconds = std::chrono::duration<double>;
using Milliseconds = std::chrono::duration<double, std::milli>;

constexpr int kRounds = 5;
constexpr unsigned kConnections = 100;
constexpr auto kMeasure = 4s;
constexpr auto kFreeze = 500ms;

/// What a tool is asked to do.
struct Load {
  net::Endpoint server;
  unsigned rate = 0;             ///< Requests a second; 0: as many as `kConnections` can.
  std::filesystem::path folder;  ///< For files of the tool.

  [[nodiscard]] std::string url() const { return fmt::format("http://{}/", to_string(server)); }
};

/// One run of one tool. What a tool does not say is missing.
using Sample = std::map<std::string, double>;

struct Tool {
  std::string name;
  std::function<Result<Sample>(const Load&)> run;
};

double cpu_us_so_far(int whose) {
  rusage usage{};
  (void)::getrusage(whose, &usage);
  return static_cast<double>(usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) * 1e6 +
         static_cast<double>(usage.ru_utime.tv_usec + usage.ru_stime.tv_usec);
}

/// Runs a program, notes its processor time, and returns what it printed.
Result<std::string> run_program(const std::vector<std::string>& arguments, Sample& sample) {
  const double before = cpu_us_so_far(RUSAGE_CHILDREN);
  auto text = cluster::output_of(arguments);
  sample["cpu us"] = cpu_us_so_far(RUSAGE_CHILDREN) - before;
  return text;
}

double number_after(const std::string& text, const std::string& mark, char** unit = nullptr) {
  const std::size_t at = text.find(mark);
  return at == std::string::npos ? 0 : std::strtod(text.c_str() + at + mark.size(), unit);
}

/// A time like wrk's "1.23ms" that follows `mark`, in ms.
double milliseconds_after(const std::string& text, const std::string& mark) {
  char* unit = nullptr;
  const double value = number_after(text, mark, &unit);
  return unit == nullptr || *unit == 'm' ? value : *unit == 'u' ? value / 1000 : value * 1000;
}

/// It has no rate.
Result<Sample> run_wrk(const Load& load) {
  Sample sample;
  TRY_ASSIGN(const std::string text,
             run_program({"wrk", "-t1", fmt::format("-c{}", kConnections),
                          fmt::format("-d{}s", kMeasure.count()), "--latency", load.url()},
                         sample));
  // "Latency" is followed by mean, standard deviation and maximum.
  const std::size_t latency = text.find("    Latency ");
  const std::size_t deviation = text.find("s ", latency == std::string::npos ? 0 : latency);
  const std::string longest = text.substr(text.find("s ", deviation + 2) + 1);
  sample["p99 ms"] = milliseconds_after(text, "\n     99%");
  sample["max ms"] = milliseconds_after(longest, "");
  return sample;
}

/// At a rate it makes as many workers as it wants.
Result<Sample> run_vegeta(const Load& load) {
  const std::string targets = load.folder / "targets";
  std::ofstream(targets) << "GET " << load.url() << "\n";
  std::vector<std::string> attack{"vegeta",
                                  "attack",
                                  "-targets=" + targets,
                                  fmt::format("-rate={}", load.rate),
                                  fmt::format("-duration={}s", kMeasure.count()),
                                  "-output=" + std::string(load.folder / "results")};
  if (load.rate == 0) {
    attack.push_back(fmt::format("-max-workers={}", kConnections));
  }
  Sample sample;
  TRY(run_program(attack, sample));
  TRY_ASSIGN(const std::string text,
             cluster::output_of({"vegeta", "report", "-type=json", load.folder / "results"}));
  const auto latencies = nlohmann::json::parse(text).at("latencies");
  sample["p99 ms"] = latencies.at("99th").get<double>() / 1e6;
  sample["max ms"] = latencies.at("max").get<double>() / 1e6;
  return sample;
}

Result<Sample> run_oha(const Load& load) {
  std::vector<std::string> arguments{"oha", "--no-tui", "--output-format=json",
                                     fmt::format("-z{}s", kMeasure.count()),
                                     fmt::format("-c{}", kConnections)};
  if (load.rate > 0) {
    arguments.insert(arguments.end(), {fmt::format("-q{}", load.rate), "--latency-correction"});
  }
  arguments.push_back(load.url());
  Sample sample;
  TRY_ASSIGN(const std::string text, run_program(arguments, sample));
  const auto json = nlohmann::json::parse(text);
  sample["p99 ms"] = json.at("latencyPercentiles").at("p99").get<double>() * 1e3;
  sample["max ms"] = json.at("summary").at("slowest").get<double>() * 1e3;
  return sample;
}

/// Its percentiles are in its log only, which costs it time: at a rate alone.
Result<Sample> run_h2load(const Load& load) {
  const std::string log = load.folder / "h2load";
  std::vector<std::string> arguments{"h2load", "--h1", "-t1", fmt::format("-c{}", kConnections),
                                     fmt::format("-D{}", kMeasure.count())};
  if (load.rate > 0) {
    arguments.insert(arguments.end(),
                     {fmt::format("--rps={}", load.rate / kConnections), "--log-file=" + log});
  }
  arguments.push_back(load.url());
  Sample sample;
  TRY(run_program(arguments, sample));
  std::vector<double> took;
  std::ifstream lines(log);
  for (double start = 0, status = 0, us = 0; lines >> start >> status >> us;) {
    took.push_back(us / 1000);
  }
  std::filesystem::remove(log);
  if (!took.empty()) {
    std::sort(took.begin(), took.end());
    sample["p99 ms"] = took[took.size() * 99 / 100];
    sample["max ms"] = took.back();
  }
  return sample;
}

/// The load generator in this process. `plan` has the server's kind and what is asked of it.
Result<Sample> run_plan(const Load& load, run::RunPlan plan, const drivers::DriverFactory& driver) {
  plan.schedule = {.warmup = 0s, .measure = kMeasure};
  plan.outstanding = kConnections;
  if (load.rate > 0) {
    plan.mode = load::LoadMode::kOpen;
    plan.schedule.rate = {.count = load.rate * load::MicroHertz::kPerHertz};
    plan.outstanding = std::min(load.rate, 4000U);  // As many as become due in the frozen time.
  }
  plan.leader = 0;
  plan.driver.nodes = {load.server};
  const double before = cpu_us_so_far(RUSAGE_SELF);
  TRY_ASSIGN(const auto result, run::execute(plan, driver, run::Signals{}, {}));
  const auto& response = result.summary.histograms.response;
  return Sample{{"cpu us", cpu_us_so_far(RUSAGE_SELF) - before},
                {"requests", static_cast<double>(result.summary.books.ok)},
                {"req/s", result.summary.achieved_per_s()},
                {"p99 ms", Milliseconds(response.at(load::kP99).value_or(0ns)).count()},
                {"max ms", Milliseconds(response.max().value_or(0ns)).count()}};
}

Result<Sample> run_raftperf(const Load& load) {
  run::RunPlan plan;
  plan.workload.kind = load::OperationKind::kEcho;
  run::share_cores(plan, 1, std::nullopt);  // as `raftperf run` does
  plan.driver.settings = {{"method", "GET"}, {"path", "/"}};
  return run_plan(load, std::move(plan), drivers::kHttpDriver);
}

/// Runs a tool while `server` stands still for a moment in the middle.
Result<Sample> run_disturbed(const Tool& tool, const Load& load, pid_t server,
                             std::chrono::milliseconds freeze) {
  std::thread disturbance([&] {
    if (freeze > 0ms) {
      std::this_thread::sleep_for(kMeasure / 2);
      (void)::kill(server, SIGSTOP);
      std::this_thread::sleep_for(freeze);
      (void)::kill(server, SIGCONT);
    }
  });
  auto sample = tool.run(load);
  disturbance.join();
  return sample;
}

/// How far from its place in an even row of `rate` a second 99 % of the requests arrived, in ms. A
/// delay that all share is no error, so the middle one counts as punctual.
double schedule_error_ms(const std::vector<stub::Arrival>& arrivals, unsigned rate) {
  std::vector<double> late;
  for (std::size_t i = 0; i < arrivals.size(); ++i) {
    late.push_back(static_cast<double>(arrivals[i].ns - arrivals[0].ns) / 1e6 -
                   static_cast<double>(i) * 1e3 / rate);
  }
  const auto at = [&late](std::size_t percent) {
    const auto nth = late.begin() + static_cast<std::ptrdiff_t>(late.size() * percent / 100);
    std::nth_element(late.begin(), nth, late.end());
    return *nth;
  };
  const double middle = at(50);
  for (double& each : late) {
    each = std::abs(each - middle);
  }
  return at(99);
}

/// Runs a tool against a server of its own, whose log says what arrived, and when.
Result<Sample> measure_http(const Tool& tool, Load load, std::chrono::milliseconds freeze) {
  TRY_ASSIGN(auto server, stub::StubProcess::start({"--protocol", "http"}));
  load.server = server.endpoint();
  auto sample = run_disturbed(tool, load, server.pid(), freeze);
  (void)server.counters();  // Has the log written.
  TRY_ASSIGN(const auto arrivals, stub::read_arrival_log(server.arrival_log()));
  if (!sample || arrivals.size() < 2) {
    return sample ? Error{"no request arrived"} : Error{sample.error()};
  }
  const auto requests = static_cast<double>(arrivals.size());
  (*sample)["req/s"] = requests / Seconds(kMeasure).count();
  (*sample)["cpu us"] /= requests;
  if (load.rate > 0 && freeze == 0ms) {
    (*sample)["off by ms"] = schedule_error_ms(arrivals, load.rate);
  }
  return sample;
}

/// The tools in turn, so that what the machine does meanwhile hits all alike. Prints medians, where
/// the ratios are to the first tool in the same round, and a chart of one column in Mermaid's
/// language, which Markdown readers draw.
void print_table(const std::vector<Tool>& tools,
                 const std::function<Result<Sample>(const Tool&)>& measure, const char* charted) {
  std::map<std::string, std::map<std::string, std::vector<double>>> samples;
  std::map<std::string, std::string> problems;
  for (int round = 0; round < kRounds; ++round) {
    Sample first;
    for (const Tool& tool : tools) {
      auto sample = measure(tool);
      if (!sample) {
        problems[tool.name] = sample.error();
        continue;
      }
      first = first.empty() ? *sample : first;
      for (const char* compared : {"req/s", "cpu us"}) {
        (*sample)[std::string(compared) + " ratio"] = (*sample)[compared] / first[compared];
      }
      for (const auto& [name, value] : *sample) {
        samples[tool.name][name].push_back(value);
      }
    }
  }
  const auto median = [&samples](const std::string& tool, const std::string& name, int digits) {
    std::vector<double>& values = samples[tool][name];
    std::sort(values.begin(), values.end());
    return values.empty() ? "-" : fmt::format("{:.{}f}", values[values.size() / 2], digits);
  };
  fmt::print("{:<10}{:>9}{:>7}{:>9}{:>7}{:>10}{:>10}{:>11}\n", "", "req/s", "ratio", "cpu us",
             "ratio", "p99 ms", "max ms", "off by ms");
  std::vector<std::string> names;
  std::vector<std::string> bars;
  for (const auto& [name, run] : tools) {
    if (samples[name].empty()) {
      fmt::print("{:<10}left out: {}\n", name, problems[name]);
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
  load.rate = 1000;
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
  print({.rate = 2000, .folder = folder}, kFreeze, "p99 ms");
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
