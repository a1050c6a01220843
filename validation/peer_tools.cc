// SPDX-License-Identifier: Apache-2.0
#include "validation/peer_tools.h"

#include <fmt/format.h>
#include <sys/resource.h>

#include <algorithm>
#include <csignal>
#include <cstdlib>
#include <fstream>
#include <nlohmann/json.hpp>
#include <thread>

#include "engine/run.h"
#include "host/process.h"
#include "stub/logs.h"
#include "stub/stub_process.h"

namespace raftperf::bench {
namespace {

using namespace std::chrono_literals;
using Seconds = std::chrono::duration<double>;
using Milliseconds = std::chrono::duration<double, std::milli>;

/// How far from its place in an even row of `rate` a second 99 % of the requests arrived, in ms. A
/// delay that all share is no error, so the middle one counts as punctual.
double schedule_error_ms(const std::vector<stub::Arrival>& arrivals, unsigned rate) {
  std::vector<double> late;
  late.reserve(arrivals.size());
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

}  // namespace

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

double number_after(const std::string& text, const std::string& mark, char** unit) {
  const std::size_t at = text.find(mark);
  return at == std::string::npos ? 0 : std::strtod(text.c_str() + at + mark.size(), unit);
}

/// A time like wrk's "1.23ms" that follows `mark`, in ms.
double milliseconds_after(const std::string& text, const std::string& mark) {
  char* unit = nullptr;
  const double value = number_after(text, mark, &unit);
  return unit == nullptr || *unit == 'm' ? value : *unit == 'u' ? value / 1000 : value * 1000;
}

/// wrk cannot run at a fixed rate.
Result<Sample> run_wrk(const Load& load) {
  Sample sample;
  TRY_ASSIGN(const std::string text,
             run_program({"wrk", "-t1", fmt::format("-c{}", kConnections),
                          fmt::format("-d{}s", load.length.count()), "--latency", load.url()},
                         sample));
  // "Latency" is followed by mean, standard deviation and maximum.
  const std::size_t latency = text.find("    Latency ");
  const std::size_t deviation = text.find("s ", latency == std::string::npos ? 0 : latency);
  const std::string longest = text.substr(text.find("s ", deviation + 2) + 1);
  sample["p99 ms"] = milliseconds_after(text, "\n     99%");
  sample["max ms"] = milliseconds_after(longest, "");
  return sample;
}

/// At a fixed rate, vegeta makes as many workers as it wants.
Result<Sample> run_vegeta(const Load& load) {
  const std::string targets = load.folder / "targets";
  std::ofstream(targets) << "GET " << load.url() << "\n";
  std::vector<std::string> attack{"vegeta",
                                  "attack",
                                  "-targets=" + targets,
                                  fmt::format("-rate={}", load.rate),
                                  fmt::format("-duration={}s", load.length.count()),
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
                                     fmt::format("-z{}s", load.length.count()),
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

/// h2load has percentiles only in its log, which costs it time, so only a run at a fixed rate
/// writes one.
Result<Sample> run_h2load(const Load& load) {
  const std::string log = load.folder / "h2load";
  std::vector<std::string> arguments{"h2load", "--h1", "-t1", fmt::format("-c{}", kConnections),
                                     fmt::format("-D{}", load.length.count())};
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
  plan.schedule.measure = load.length;
  plan.outstanding = load.in_flight;
  if (load.rate > 0) {
    plan.mode = load::LoadMode::kOpen;
    plan.schedule.rate = {.count = load.rate * load::MicroHertz::kPerHertz};
    plan.schedule.burst = load.burst;
  }
  plan.leader = 0;
  plan.driver.nodes = {load.server};
  const double before = cpu_us_so_far(RUSAGE_SELF);
  TRY_ASSIGN(const auto result, run::execute(plan, driver, run::Signals{}, {}));
  const auto& response = result.summary.histograms.response;
  const auto lag = result.summary.histograms.lag.at(load::kP99).value_or(0ns);
  return Sample{{"cpu us", cpu_us_so_far(RUSAGE_SELF) - before},
                {"requests", static_cast<double>(result.summary.books.ok)},
                {"req/s", result.summary.achieved_per_s()},
                {"lag p99 us", 1000 * Milliseconds(lag).count()},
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
      std::this_thread::sleep_for(load.length / 2);
      (void)::kill(server, SIGSTOP);
      std::this_thread::sleep_for(freeze);
      (void)::kill(server, SIGCONT);
    }
  });
  auto sample = tool.run(load);
  disturbance.join();
  return sample;
}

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
  (*sample)["req/s"] = requests / Seconds(load.length).count();
  (*sample)["cpu us"] /= requests;
  if (load.rate > 0 && freeze == 0ms) {
    (*sample)["off by ms"] = schedule_error_ms(arrivals, load.rate);
  }
  return sample;
}

Rounds interleave(const std::vector<Tool>& tools,
                  const std::function<Result<Sample>(const Tool&)>& measure) {
  Rounds rounds;
  for (int round = 0; round < kRounds; ++round) {
    Sample first;
    for (const Tool& tool : tools) {
      const auto sample = measure(tool);
      if (!sample) {
        rounds.problems[tool.name] = sample.error();
        continue;
      }
      first = first.empty() ? *sample : first;
      for (const auto& [number, value] : *sample) {
        rounds.samples[tool.name][number].push_back(value);
        if (first[number] > 0) {
          rounds.samples[tool.name][number + " ratio"].push_back(value / first[number]);
        }
      }
    }
  }
  return rounds;
}

std::string Rounds::median(const std::string& tool, const std::string& number, int digits) const {
  if (!samples.contains(tool) || !samples.at(tool).contains(number)) {
    return "-";
  }
  std::vector<double> values = samples.at(tool).at(number);
  std::sort(values.begin(), values.end());
  return fmt::format("{:.{}f}", values[values.size() / 2], digits);
}

}  // namespace raftperf::bench
