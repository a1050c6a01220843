// SPDX-License-Identifier: Apache-2.0
//
// Runs raftperf and other load generators on the same load, and collects comparable metrics.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <filesystem>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "base/result.h"
#include "engine/run_plan.h"
#include "net/socket.h"

namespace raftperf::bench {

inline constexpr int kRounds = 5;
inline constexpr unsigned kConnections = 100;
inline constexpr std::chrono::seconds kMeasure{4};

/// What a tool is asked to do.
struct Load {
  net::Endpoint server;
  unsigned rate = 0;             ///< Requests per second; 0: a closed loop on `kConnections`.
  std::filesystem::path folder;  ///< The directory for the tool's files.
  std::chrono::seconds length = kMeasure;
  unsigned in_flight = kConnections;  ///< raftperf's limit.
  unsigned burst = 1;                 ///< raftperf's --burst.

  [[nodiscard]] std::string url() const { return "http://" + to_string(server) + "/"; }
};

/// The metrics that one run reported, by name.
using Sample = std::map<std::string, double>;

struct Tool {
  std::string name;
  std::function<Result<Sample>(const Load&)> run;
};

struct Rounds {
  /// The values of all rounds, by tool and then by metric.
  std::map<std::string, std::map<std::string, std::vector<double>>> samples;
  std::map<std::string, std::string> problems;  ///< Error messages, by tool.

  /// The median of a metric as text; "-" if the tool did not report it.
  [[nodiscard]] std::string median(const std::string& tool, const std::string& number,
                                   int digits) const;
};

/// Measures the tools in turn, `kRounds` times. Adds "METRIC ratio" for each metric, relative to
/// the first tool in the same round.
Rounds interleave(const std::vector<Tool>& tools,
                  const std::function<Result<Sample>(const Tool&)>& measure);

// In these samples, "cpu us" is the total of the run.
Result<Sample> run_wrk(const Load& load);
Result<Sample> run_vegeta(const Load& load);
Result<Sample> run_oha(const Load& load);
Result<Sample> run_h2load(const Load& load);
Result<Sample> run_raftperf(const Load& load);
Result<Sample> run_plan(const Load& load, run::RunPlan plan, const drivers::DriverFactory& driver);
/// Only the system calls of an HTTP client: it parses, times and records nothing.
Result<Sample> run_minimal_client(const Load& load);
Result<Sample> run_disturbed(const Tool& tool, const Load& load, pid_t server,
                             std::chrono::milliseconds freeze);

/// Runs a tool against a new stub. "cpu us" is per request that the stub logged.
Result<Sample> measure_http(const Tool& tool, Load load, std::chrono::milliseconds freeze);

/// User and system time; `whose` is getrusage's argument.
double cpu_us_so_far(int whose);
Result<std::string> run_program(const std::vector<std::string>& arguments, Sample& sample);
double number_after(const std::string& text, const std::string& mark, char** unit = nullptr);
double milliseconds_after(const std::string& text, const std::string& mark);

}  // namespace raftperf::bench
