// SPDX-License-Identifier: Apache-2.0
#include "plan/plan_preset.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string>
#include <string_view>

#include "base/collections.h"
#include "base/nearest.h"
#include "base/prefixed.h"
#include "base/units.h"
#include "kubernetes/plan/plan_model.h"

namespace raftperf::run {
namespace {

constexpr std::array kWorkloads{"ycsb-a", "ycsb-b", "ycsb-c", "kubernetes", "check-perf"};

/// As in etcdctl's check.go.
struct CheckPerfLoad {
  std::string_view size;
  int rate;
  int clients;
};
constexpr std::array<CheckPerfLoad, 4> kCheckPerfLoads{
    {{"s", 150, 50}, {"m", 1000, 200}, {"l", 8000, 500}, {"xl", 15000, 1000}}};

Result<void> plan_check_perf(Options& options) {
  const auto* const found =
      std::ranges::find(kCheckPerfLoads, check_perf_size(options), &CheckPerfLoad::size);
  if (found == kCheckPerfLoads.end()) {
    return Error::invalid("the size is s, m, l or xl").advise("example: check-perf:m");
  }
  for (const char* name : {"rate", "threads", "mode", "value-size", "key-size", "reads"}) {
    if (options.given(name)) {
      return Error::invalid("it is a fixed load for `raftperf run`, and takes no --{}", name);
    }
  }
  constexpr int kLengthS = 60;
  for (const auto& [name, value] : {std::pair("rate", found->rate),
                                    {"max-inflight", found->clients},
                                    {"keys", found->rate * kLengthS},
                                    {"key-size", 256},
                                    {"value-size", 1024}}) {
    options.set_default(name, std::to_string(value), "system");
  }
  options.set_default("key-distribution", "sequential", "system");
  options.set_default("warmup", "0s", "system");
  options.set_default("measure", fmt::format("{}s", kLengthS), "system");
  return {};
}

}  // namespace

std::string workload_name(const Options& options) {
  const std::string& text = options.text("workload");
  return text.substr(0, text.find(':'));
}

std::optional<std::string> workload_argument(const Options& options) {
  const std::string& text = options.text("workload");
  const std::size_t colon = text.find(':');
  return colon == std::string::npos ? std::nullopt : std::optional(text.substr(colon + 1));
}

std::string check_perf_size(const Options& options) {
  return workload_name(options) == "check-perf" ? workload_argument(options).value_or("s") : "";
}

Result<void> plan_preset(Options& options) {
  const std::string name = workload_name(options);
  const std::string prefix = fmt::format("--workload {}: ", in_quotes(options.text("workload")));
  if (is_kubernetes(options) || name == "check-perf") {
    return prefixed(prefix,
                    is_kubernetes(options) ? plan_kubernetes(options) : plan_check_perf(options));
  }
  if (options.has_value("workload") && !contains(kWorkloads, options.text("workload"))) {
    const std::string meant = did_you_mean(name, kWorkloads);
    return Error::invalid(
        "{}one of ycsb-a, ycsb-b, ycsb-c, kubernetes[:NODES], check-perf[:SIZE]{}", prefix,
        meant.empty() ? "; describe another load with --reads, --key-distribution and "
                        "--value-size, or on etcd with --mix get=95,create=5"
                      : meant);
  }
  return {};
}

}  // namespace raftperf::run
