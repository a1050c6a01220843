// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>
#include <span>

#include "base/numbers.h"
#include "report/function_costs.h"
#include "report/sections.h"

namespace raftperf::report {
namespace {

using record::FlamegraphRecord;
using record::Json;

// The graph leaves narrower and deeper frames to their callers; the file has them.
constexpr std::uint64_t kFramesAcrossMax = 400;
constexpr std::size_t kDepthMax = 64;
constexpr std::size_t kFunctionsListed = 8;
constexpr std::size_t kRunsMax = 12;

struct Stack {
  std::vector<std::string_view> frames;
  std::uint64_t samples;
};

/// Appends [parent, name, samples] for each callee of the frame that these sorted stacks share.
void add_callees(std::span<const Stack> stacks, std::size_t depth, std::uint64_t least,
                 Json& frames) {
  const std::size_t parent = frames.size() - 1;
  for (auto first = stacks.begin(); first != stacks.end() && depth < kDepthMax;) {
    if (first->frames.size() <= depth) {
      ++first;
      continue;
    }
    auto last = first;
    std::uint64_t samples = 0;
    for (; last != stacks.end() && last->frames[depth] == first->frames[depth]; ++last) {
      samples += last->samples;
    }
    if (samples >= least) {
      frames.push_back({parent, first->frames[depth], samples});
      add_callees({first, last}, depth + 1, least, frames);
    }
    first = last;
  }
}

Json frames_json(const record::FoldedStacks& folded) {
  std::vector<Stack> stacks;
  for (const auto& [stack, samples] : folded) {
    stacks.push_back({.frames = record::frames_of(stack), .samples = samples});
  }
  std::ranges::sort(stacks, {}, &Stack::frames);
  const std::uint64_t total = record::total_samples(folded);
  Json frames = Json::array();
  frames.push_back({nullptr, "all", total});
  add_callees(stacks, 0, total / kFramesAcrossMax + 1, frames);
  return frames;
}

Table functions_table(const record::FoldedStacks& stacks, double sample_us,
                      const std::string& title) {
  std::vector<std::pair<std::uint64_t, std::string>> functions;
  for (const auto& [function, callers] : self_samples(stacks)) {
    functions.emplace_back(record::total_samples(callers), function);
  }
  std::ranges::stable_sort(functions, std::greater(), [](const auto& each) { return each.first; });
  functions.resize(std::min(functions.size(), kFunctionsListed));
  Table table{.columns = {{title, Align::kText}, {"self time"}, {"µs per op"}}};
  const auto total = static_cast<double>(record::total_samples(stacks));
  for (const auto& [count, function] : functions) {
    const auto samples = static_cast<double>(count);
    table.rows.push_back({function_text(function, 54), percent_text(samples / total),
                          sample_us > 0 ? fmt::format("{:.2f}", samples * sample_us) : "-"});
  }
  return table;
}

/// Behind `fold`, unless that is empty.
void add_profile(const RunInput& run, const FlamegraphRecord& profile, const std::string& title,
                 const std::string& fold, Section& section) {
  const auto stacks = profile.file.empty()
                          ? Result<record::FoldedStacks>(Error::invalid(profile.note))
                          : read_stacks(run, profile);
  const std::uint64_t total = stacks ? record::total_samples(*stacks) : 0;
  if (total == 0) {
    section.add(Notes{{fmt::format("{}: no profile: {}.", title,
                                   stacks ? "too little CPU time for a sample" : stacks.error())}});
    return;
  }
  const std::uint64_t ok = run.record.books.ok;
  const double sample_us = ok > 0 ? profile.interval_us / static_cast<double>(ok) : 0;
  const std::string caption = fmt::format(
      "{} samples by {}{}.{}", count_text(total), profile.tool,
      profile.kernel ? "" : ", in user space only (kernel.perf_event_paranoid=1 adds the kernel)",
      profile.note.empty() ? "" : " " + profile.note + ".");
  section.add(Figures{{.title = title,
                       .caption = caption,
                       .kind = "flamegraph",
                       .data = {{"sample_us", sample_us}, {"frames", frames_json(*stacks)}}}},
              fold);
  if (fold.empty()) {
    section.add(functions_table(*stacks, sample_us, "function, on the " + profile.role));
  }
}

/// One run of each system in turn, from the highest throughput down.
std::vector<const RunInput*> profiled_runs(const std::vector<RunInput>& all) {
  std::vector<std::pair<int, const RunInput*>> ranked;
  for (const RunInput& run : all) {
    if (!run.record.flamegraphs.empty()) {
      ranked.emplace_back(0, &run);
    }
  }
  std::ranges::stable_sort(
      ranked, {}, [](const auto& each) { return -each.second->record.window.achieved_per_s; });
  std::map<std::string, int> before;
  for (auto& [rank, run] : ranked) {
    rank = before[run->record.system]++;
  }
  std::ranges::stable_sort(ranked, {}, [](const auto& each) { return each.first; });
  std::vector<const RunInput*> runs;
  for (std::size_t i = 0; i < std::min(ranked.size(), kRunsMax); ++i) {
    runs.push_back(ranked[i].second);
  }
  return runs;
}

}  // namespace

Section flamegraphs_section(const Subject& subject) {
  Section section{.title = "Flame graphs", .id = "flamegraphs"};
  const std::vector<const RunInput*> runs = profiled_runs(subject.inputs.runs);
  if (runs.empty()) {
    return section;
  }
  section.add(
      Paragraph("Width is CPU time, and callers are above their callees. Blue is the kernel; grey "
                "has no symbols. Click a frame to zoom in, and the top row to zoom out."));
  for (const RunInput* run : runs) {
    for (const FlamegraphRecord& profile : run->record.flamegraphs) {
      const std::string title = fmt::format(
          "{} at {}: {} (node{})", run->record.system,
          offered_text(std::round(run->record.window.achieved_per_s)), profile.role, profile.node);
      const bool is_first = &profile == runs.front()->record.flamegraphs.data();
      add_profile(*run, profile, title, is_first ? "" : title, section);
    }
  }
  return section;
}

}  // namespace raftperf::report
