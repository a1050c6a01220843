// SPDX-License-Identifier: Apache-2.0
#include "observe/profiler.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "observe/goroutine_profiler.h"
#include "observe/jvm_profiler.h"
#include "observe/perf_profiler.h"

namespace raftperf::observe {

std::chrono::nanoseconds sampling_interval(std::chrono::nanoseconds window) {
  constexpr int kSamplesPerCore = 20'000;
  // Not a round number, which would sample in step with a server's timers.
  constexpr std::chrono::nanoseconds kShortest{2'003'000};
  return std::max(kShortest, window / kSamplesPerCore);
}

Result<std::unique_ptr<Profiler>> attach_profiler(const ProfilerOptions& options) {
  if (auto profiler = options.is_wall_clock ? attach_to_goroutines(options) : nullptr) {
    return profiler;
  }
  const auto jvm = std::ranges::find_if(options.processes, is_jvm);
  return jvm == options.processes.end() ? attach_perf(options) : attach_to_jvm(*jvm, options);
}

record::FoldedStacks as_samples(record::FoldedStacks stacks, std::chrono::nanoseconds interval) {
  const auto interval_ns = static_cast<std::uint64_t>(interval.count());
  for (auto& [stack, weight] : stacks) {
    weight = std::max<std::uint64_t>(1, (weight + interval_ns / 2) / interval_ns);
  }
  return stacks;
}

std::string missing_symbols(const record::FoldedStacks& stacks) {
  std::map<std::string_view, std::uint64_t> by_file;
  for (const auto& [stack, samples] : stacks) {
    std::vector<std::string_view> frames = record::frames_of(stack);
    std::erase_if(frames, [](auto frame) { return frame.ends_with(record::kKernelSuffix); });
    if (!frames.empty() && frames.back().starts_with('[') && frames.back().ends_with(']')) {
      by_file[frames.back().substr(1, frames.back().size() - 2)] += samples;
    }
  }
  const auto most = std::ranges::max_element(by_file, {}, [](auto file) { return file.second; });
  const std::uint64_t total = record::total_samples(stacks);
  if (most == by_file.end() || most->second * 3 <= total) {
    return "";
  }
  return fmt::format("{} % of the samples are in {}, which has no symbols; use an unstripped build",
                     100 * most->second / total, most->first);
}

}  // namespace raftperf::observe
