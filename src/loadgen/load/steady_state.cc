// SPDX-License-Identifier: Apache-2.0
#include "load/steady_state.h"

#include <algorithm>
#include <vector>

namespace raftperf::load {
namespace {

constexpr std::size_t kSpanMin = 3;
constexpr double kGainMax = 1.03;
constexpr double kKeptMin = 0.95;  // A smaller loss of throughput does not make a run SUSPECT.
constexpr double kCompilerShareMax = 0.03;
constexpr double kLimitS = std::chrono::duration<double>(kWarmupMaxWithoutJit).count();
constexpr double kJitLimitS = std::chrono::duration<double>(kWarmupMax).count();

template <typename Value>
double median(std::span<const WarmupSample> samples, Value value) {
  std::vector<double> values;
  for (const WarmupSample& sample : samples) {
    values.push_back(value(sample));
  }
  std::sort(values.begin(), values.end());
  return values[values.size() / 2];
}

}  // namespace

std::vector<std::string> unmet_conditions(std::span<const WarmupSample> samples) {
  // The spans grow with the warm-up: a system that has improved for long improves slowly.
  const std::size_t span = std::max(kSpanMin, samples.size() / 4);
  if (samples.size() < 2 * span) {
    return {"duration"};
  }
  const auto last = samples.last(span);
  const auto before = samples.last(2 * span).first(span);
  const auto rate = [](const WarmupSample& each) { return each.achieved_per_s; };
  const auto cost = [](const WarmupSample& each) { return each.cpu_us.value_or(0); };
  const auto compiler = [](const WarmupSample& each) { return each.compiler_share; };
  const auto latency = [](const WarmupSample& each) { return each.p50_us.value_or(0); };
  std::vector<std::string> unmet;
  const auto require = [&unmet](const char* name, bool holds) {
    if (!holds) {
      unmet.emplace_back(name);
    }
  };
  require("throughput", median(last, rate) <= kGainMax * median(before, rate) &&
                            median(last, rate) >= kKeptMin * median(before, rate));
  require("latency", median(before, latency) <= kGainMax * median(last, latency));
  require("cpu", median(before, cost) <= kGainMax * median(last, cost));
  require("compiler", median(last, compiler) <= kCompilerShareMax);
  return unmet;
}

double warmup_limit_s(std::span<const WarmupSample> samples) {
  const auto compiles = [](const WarmupSample& each) { return each.compiler_share > 0; };
  return std::any_of(samples.begin(), samples.end(), compiles) ? kJitLimitS : kLimitS;
}

}  // namespace raftperf::load
