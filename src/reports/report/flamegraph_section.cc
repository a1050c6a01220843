// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>
#include <span>

#include "base/collections.h"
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
  std::optional<std::uint64_t> of_a{};  ///< In a differential graph: the part of them that is A's.
};

/// Appends a `Frame` of page/flame_graph.js for each callee of the frame that these sorted stacks
/// share.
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
    std::uint64_t of_a = 0;
    for (; last != stacks.end() && last->frames[depth] == first->frames[depth]; ++last) {
      samples += last->samples;
      of_a += last->of_a.value_or(0);
    }
    if (samples >= least) {
      frames.push_back({parent, first->frames[depth], samples});
      if (first->of_a) {
        frames.back().push_back(of_a);
      }
      add_callees({first, last}, depth + 1, least, frames);
    }
    first = last;
  }
}

/// With `a`, it is the differential graph from that to `folded`.
Json frames_json(const record::FoldedStacks& folded, const record::FoldedStacks* a = nullptr) {
  std::vector<Stack> stacks;
  for (const auto& [stack, samples] : folded) {
    stacks.push_back({.frames = record::frames_of(stack),
                      .samples = samples,
                      .of_a = a == nullptr ? std::nullopt : std::optional<std::uint64_t>(0)});
  }
  std::uint64_t total = record::total_samples(folded);
  Json frames = Json::array();
  frames.push_back({nullptr, "all", total});
  if (a != nullptr) {
    for (const auto& [stack, samples] : *a) {
      stacks.push_back({.frames = record::frames_of(stack), .samples = samples, .of_a = samples});
    }
    total += record::total_samples(*a);
    frames.back() = {nullptr, "all", total, record::total_samples(*a)};
  }
  std::ranges::sort(stacks, {}, &Stack::frames);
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
                          : read_stacks(run, profile.file);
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

/// The threads that run or wait, and then those that are idle, which would dwarf them.
void add_wall_clock(const RunInput& run, const FlamegraphRecord& profile, const std::string& title,
                    const std::string& fold, Section& section) {
  const auto stacks = profile.wall_file.empty() ? Error{} : read_stacks(run, profile.wall_file);
  if (!stacks || run.record.window.measure_s <= 0) {
    return;
  }
  for (const bool is_idle : {false, true}) {
    record::FoldedStacks part = *stacks;
    std::erase_if(part, [is_idle](const auto& each) {
      return each.first.starts_with(record::kIdleFrame) != is_idle;
    });
    const std::string own_title = title + (is_idle ? ", idle threads" : ", wall-clock time");
    if (!part.empty()) {
      section.add(
          Figures{
              {.title = own_title,
               .caption = fmt::format(
                   "Threads that {}, by {}.",
                   is_idle ? "await work" : "run, or wait for a sleep, a lock or a disk",
                   profile.wall_tool),
               .kind = "flamegraph",
               .data = {{"sample_us", 0},
                        {"sample_threads", profile.interval_us / 1e6 / run.record.window.measure_s},
                        {"frames", frames_json(part)}}}},
          is_idle && fold.empty() ? own_title : fold);
    }
  }
}

void add_difference(const TimeDifference& difference, bool is_waiting, const std::string& role,
                    const std::string& fold, Section& section) {
  if (difference.a + difference.b <= 0) {
    return;
  }
  const Json data{{"sample_us", is_waiting ? 0 : TimeDifference::kSample},
                  {"sample_threads", is_waiting ? TimeDifference::kSample : 0},
                  {"frames", frames_json(difference.b_stacks, &difference.a_stacks)}};
  section.add(
      Figures{{.title = fmt::format("{} of the {}, from A to B", is_waiting ? "Waits" : "CPU time",
                                    role),
               .caption = "Red grew and blue shrank. Width is the time of both sides together.",
               .kind = "flamegraph",
               .data = data,
               .about = fmt::format("{} {} difference", role, is_waiting ? "waits" : "cpu")}},
      fold);
  if (Table table = changes_table(difference, is_waiting); !table.rows.empty()) {
    section.add(std::move(table), fold);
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

Section profile_changes_section(const Subject& subject) {
  Section section{.title = "What changed in the profiles", .id = "profile-changes"};
  std::vector<std::vector<RunInput>> sides;
  for (const RunInput& run : subject.inputs.runs) {
    if (run.record.flamegraphs.empty()) {
      continue;
    }
    const auto same = std::ranges::find_if(sides, [&run](const auto& side) {
      return side.front().row.conditions() == run.row.conditions();
    });
    (same == sides.end() ? sides.emplace_back() : *same).push_back(run);
  }
  if (sides.size() != 2 || sides[0].front().row.system != sides[1].front().row.system) {
    return section;
  }
  const auto side_of = [](const std::vector<RunInput>& runs) {
    return analysis::Side{.rows = to_vector<analysis::SweepRow>(runs, &RunInput::row), .only = ""};
  };
  const auto compared = analysis::compare(side_of(sides[0]), side_of(sides[1]));
  const ProfileComparison profiles =
      compared ? compare_profiles(compared->points, sides[0], sides[1]) : ProfileComparison();
  for (const ProfileDifference& role : profiles.roles) {
    if (section.blocks.empty()) {
      section.add(
          fmt::format("A is the configuration of {}, which was measured first, and B that of {}.",
                      sides[0].front().folder.string(), sides[1].front().folder.string()));
    }
    const std::string fold = &role == profiles.roles.data() ? "" : "The " + role.role;
    if (role.waiting) {
      add_difference(*role.waiting, true, role.role, fold, section);
    }
    add_difference(role.cpu, false, role.role, fold, section);
  }
  return section;
}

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
      add_wall_clock(*run, profile, title, is_first ? "" : title, section);
    }
  }
  return section;
}

}  // namespace raftperf::report
