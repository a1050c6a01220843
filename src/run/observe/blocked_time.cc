// SPDX-License-Identifier: Apache-2.0
#include "observe/blocked_time.h"

#include <cmath>
#include <map>
#include <optional>
#include <sstream>

#include "observe/perf_script.h"

namespace raftperf::observe {
namespace {

struct SwitchedThread {
  std::optional<double> blocked_at_s;  ///< Set while it is off the CPU by its own choice.
  std::string stack;                   ///< The current switch has it, if that was sampled.
  double period = 0;                   ///< The switches that this sample stands for.
  double blocked_s = 0;
  double sampled_s = 0;
  std::map<std::string, double> sampled_by_stack;

  void resume(double at_s) {
    if (blocked_at_s) {
      const double length_s = at_s - *blocked_at_s;
      blocked_s += length_s;
      if (!stack.empty()) {
        sampled_s += period * length_s;
        sampled_by_stack[stack] += period * length_s;
      }
    }
    blocked_at_s.reset();
    stack.clear();
  }
};

}  // namespace

record::FoldedStacks fold_blocked_time(std::istream& script, std::chrono::nanoseconds window) {
  std::map<int, SwitchedThread> threads;
  std::optional<double> first_s;
  double last_s = 0;
  std::istringstream words;
  // A line is "TID TIME: PERIOD", or "TID TIME: PERF_RECORD_SWITCH" with IN, OUT or OUT preempt.
  read_perf_script(script, [&](const std::string& line, const std::string& stack) {
    int id = 0;
    double at_s = 0;
    words.clear();
    words.str(line);
    if (!(words >> id >> at_s) || words.get() != ':') {
      return;
    }
    first_s = first_s.value_or(at_s);
    last_s = at_s;
    SwitchedThread& thread = threads[id];
    if (line.find("SWITCH IN") != std::string::npos) {
      thread.resume(at_s);
    } else if (line.find("SWITCH OUT") != std::string::npos) {
      thread.blocked_at_s =
          line.find("preempt") == std::string::npos ? std::optional(at_s) : std::nullopt;
    } else if (words >> thread.period) {
      thread.stack = stack;
    }
  });
  const double recorded_s = last_s - first_s.value_or(last_s);
  const double ns_per_s =
      window.count() > 0 && recorded_s > 0 ? static_cast<double>(window.count()) / recorded_s : 1e9;
  record::FoldedStacks stacks;
  for (auto& [id, thread] : threads) {
    thread.resume(last_s);
    for (const auto& [stack, sampled_s] : thread.sampled_by_stack) {
      if (sampled_s > 0) {
        stacks[stack] += static_cast<std::uint64_t>(
            std::llround(ns_per_s * thread.blocked_s * sampled_s / thread.sampled_s));
      }
    }
  }
  return stacks;
}

}  // namespace raftperf::observe
