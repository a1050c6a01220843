// SPDX-License-Identifier: Apache-2.0
#include "report/function_costs.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>

#include "base/escape.h"
#include "base/numbers.h"

namespace raftperf::report {
namespace {

bool is_in_standard_library(std::string_view frame) {
  constexpr std::array kPrefixes{"std::",     "<std::",   "core::", "java.", "jdk.",
                                 "sun.",      "sync.",    "os.",    "time.", "syscall.",
                                 "internal/", "runtime.", "__"};
  return std::ranges::any_of(kPrefixes,
                             [frame](const char* each) { return frame.starts_with(each); });
}

/// "library 12 %, log 3 %"
std::string components_text(const record::FlamegraphRecord& profile) {
  std::vector<std::string> parts;
  for (const auto& [name, samples] : profile.components) {
    if (profile.samples > 0) {
      parts.push_back(
          fmt::format("{} {:.0f} %", name,
                      100 * static_cast<double>(samples) / static_cast<double>(profile.samples)));
    }
  }
  return printable_text(fmt::to_string(fmt::join(parts, ", ")));
}

}  // namespace

SamplesByCaller self_samples(const record::FoldedStacks& stacks) {
  SamplesByCaller functions;
  for (const auto& [stack, samples] : stacks) {
    std::vector<std::string_view> frames = record::frames_of(stack);
    const std::string_view outermost = frames.front();
    std::erase_if(frames, [](std::string_view frame) {
      // Go makes all system calls through the same few functions.
      const bool is_go_wrapper = frame.find(".Syscall") != std::string_view::npos ||
                                 frame.find(".RawSyscall") != std::string_view::npos;
      return !record::is_named(frame) || frame.ends_with(record::kKernelSuffix) || is_go_wrapper;
    });
    const std::string function(frames.empty() ? outermost : frames.back());
    functions[function][std::string(frames.size() < 2 ? "" : frames[frames.size() - 2])] += samples;
  }
  return functions;
}

record::FoldedStacks waiting_stacks(const record::FoldedStacks& wall_clock) {
  const std::string root = std::string(record::kWaitingFrame) + ";";
  record::FoldedStacks waiting;
  for (const auto& [stack, samples] : wall_clock) {
    if (stack.starts_with(root)) {
      waiting[stack.substr(root.size())] = samples;
    }
  }
  return waiting;
}

SamplesByCaller waiting_samples(const record::FoldedStacks& waiting) {
  SamplesByCaller functions;
  for (const auto& [stack, samples] : waiting) {
    std::vector<std::string_view> frames = record::frames_of(stack);
    const std::string call(frames.back());
    frames.pop_back();
    std::erase_if(frames, [](std::string_view frame) {
      return !record::is_named(frame) || frame.ends_with(record::kKernelSuffix) ||
             is_in_standard_library(frame);
    });
    functions[frames.empty() ? call : std::string(frames.back())][call] += samples;
  }
  return functions;
}

Result<record::FoldedStacks> read_stacks(const RunInput& run, const std::string& file) {
  return record::read_folded_stacks(run.folder / std::filesystem::path(file).filename());
}

std::string function_text(const std::string& name, std::size_t columns) {
  return printable_text(name.size() <= columns ? name
                                               : ".." + name.substr(name.size() + 2 - columns));
}

Blocks flamegraph_lines(const record::RunRecord& record) {
  Blocks text;
  Blocks shares;
  for (const record::FlamegraphRecord& profile : record.flamegraphs) {
    const std::string saved =
        fmt::format("{} samples in {}{}{}", count_text(profile.samples), profile.file,
                    profile.kernel ? "" : ", user space only", profile.note.empty() ? "" : "; ");
    text += field(
        text.empty() ? "flamegraph" : "",
        {printable_text(fmt::format("node{}: {}{}", profile.node,
                                    profile.file.empty() ? "no profile: " : saved, profile.note))});
    if (&profile == &record.flamegraphs.front()) {
      shares = fields(printable_text(profile.role) + " CPU", {components_text(profile)});
      text += fields("", {profile.wall_note.empty()
                              ? ""
                              : printable_text("no wall-clock profile: " + profile.wall_note)});
    }
  }
  return text.empty()
             ? Blocks()
             : shares + text + field("", {"to draw them, run `raftperf report` on the record"});
}

}  // namespace raftperf::report
