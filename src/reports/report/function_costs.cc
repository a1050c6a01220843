// SPDX-License-Identifier: Apache-2.0
#include "report/function_costs.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>
#include <set>

#include "base/escape.h"
#include "base/numbers.h"
#include "base/table.h"
#include "report/terminal.h"

namespace raftperf::report {
namespace {

constexpr std::size_t kGrownMax = 5;
// Hundreds of functions are tested at once, so three would let some pass by chance.
constexpr double kStandardErrors = 4;

/// Self time per operation, in us.
struct FunctionTime {
  double us = 0;
  double variance = 0;  ///< The sampling variance, taking the samples as a Poisson process.
  std::map<std::string, double> by_caller;
};
using FunctionTimes = std::map<std::string, FunctionTime>;

struct ProfiledRun {
  const RunInput* run;
  const record::FlamegraphRecord* profile;
};

/// The runs at a point whose node kept this role throughout.
std::vector<ProfiledRun> profiled_at(const analysis::Asked& point, const std::string& role,
                                     const std::vector<RunInput>& runs) {
  std::vector<ProfiledRun> found;
  for (const RunInput& run : runs) {
    const record::RunRecord& record = run.record;
    const auto profile =
        std::ranges::find(record.flamegraphs, role, &record::FlamegraphRecord::role);
    if (profile != record.flamegraphs.end() && !profile->file.empty() && record.books.ok > 0 &&
        record.faults.empty() && record.cluster.leader_changes == 0 &&
        record.rig.status != RigStatus::kInvalid &&
        std::ranges::includes(analysis::asked_of(run.row), point)) {
      found.push_back({.run = &run, .profile = &*profile});
    }
  }
  return found;
}

/// Adds the mean of the runs, times `weight`.
Result<void> add_runs(const std::vector<ProfiledRun>& runs, double weight, FunctionTimes& times) {
  for (const auto& [run, profile] : runs) {
    TRY_ASSIGN(const auto stacks, read_stacks(*run, *profile));
    const double sample_us = weight * profile->interval_us / static_cast<double>(runs.size()) /
                             static_cast<double>(run->record.books.ok);
    for (const auto& [function, callers] : self_samples(stacks)) {
      FunctionTime& time = times[function];
      for (const auto& [caller, samples] : callers) {
        const double us = sample_us * static_cast<double>(samples);
        time.us += us;
        time.variance += sample_us * us;
        time.by_caller[caller] += us;
      }
    }
  }
  return {};
}

ProfileDifference difference_of(const std::string& role, FunctionTimes a, const FunctionTimes& b) {
  ProfileDifference difference{.role = role};
  for (const auto& [function, time] : a) {
    difference.a_us += time.us;
  }
  for (const auto& [function, after] : b) {
    difference.b_us += after.us;
    FunctionTime& before = a[function];
    if (after.us - before.us > kStandardErrors * std::sqrt(before.variance + after.variance)) {
      const auto caller = std::ranges::max_element(after.by_caller, {}, [&](const auto& each) {
        return each.second - before.by_caller[each.first];
      });
      difference.grew.push_back(
          {.function = function, .caller = caller->first, .a_us = before.us, .b_us = after.us});
    }
  }
  std::ranges::stable_sort(difference.grew, {},
                           [](const FunctionGrowth& each) { return each.a_us - each.b_us; });
  difference.grew.resize(std::min(difference.grew.size(), kGrownMax));
  return difference;
}

Result<ProfileDifference> compare_role(const std::string& role,
                                       const std::vector<analysis::ComparedPoint>& points,
                                       const std::vector<RunInput>& a,
                                       const std::vector<RunInput>& b) {
  std::vector<std::pair<std::vector<ProfiledRun>, std::vector<ProfiledRun>>> pairs;
  std::set<bool> kernel;
  for (const analysis::ComparedPoint& point : points) {
    auto pair = std::pair(profiled_at(point.asked, role, a), profiled_at(point.asked, role, b));
    if (!pair.first.empty() && !pair.second.empty()) {
      kernel.insert({pair.first.front().profile->kernel, pair.second.front().profile->kernel});
      pairs.push_back(std::move(pair));
    }
  }
  if (pairs.empty()) {
    return Error::invalid("both sides need a run with --flamegraph and without a leader change");
  }
  if (kernel.size() > 1) {
    return Error::invalid("only some include the kernel")
        .advise("use the same perf_event_paranoid for both sides");
  }
  FunctionTimes before;
  FunctionTimes after;
  for (const auto& [of_a, of_b] : pairs) {
    TRY(add_runs(of_a, 1 / static_cast<double>(pairs.size()), before));
    TRY(add_runs(of_b, 1 / static_cast<double>(pairs.size()), after));
  }
  return difference_of(role, std::move(before), after);
}

}  // namespace

std::map<std::string, std::map<std::string, std::uint64_t>> self_samples(
    const record::FoldedStacks& stacks) {
  std::map<std::string, std::map<std::string, std::uint64_t>> functions;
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

Result<record::FoldedStacks> read_stacks(const RunInput& run,
                                         const record::FlamegraphRecord& profile) {
  return record::read_folded_stacks(run.folder / std::filesystem::path(profile.file).filename());
}

std::string function_text(const std::string& name, std::size_t columns) {
  return printable_text(name.size() <= columns ? name
                                               : ".." + name.substr(name.size() + 2 - columns));
}

Blocks flamegraph_lines(const record::RunRecord& record) {
  Blocks text;
  for (const record::FlamegraphRecord& profile : record.flamegraphs) {
    const std::string saved =
        fmt::format("{} samples in {}{}{}", count_text(profile.samples), profile.file,
                    profile.kernel ? "" : ", user space only", profile.note.empty() ? "" : "; ");
    text += field(
        text.empty() ? "flamegraph" : "",
        {printable_text(fmt::format("node{}: {}{}", profile.node,
                                    profile.file.empty() ? "no profile: " : saved, profile.note))});
  }
  return text.empty() ? Blocks()
                      : text + field("", {"to draw them, run `raftperf report` on the record"});
}

ProfileComparison compare_profiles(const std::vector<analysis::ComparedPoint>& points,
                                   const std::vector<RunInput>& a, const std::vector<RunInput>& b) {
  std::vector<std::string> roles;
  for (const auto* side : {&a, &b}) {
    for (const RunInput& run : *side) {
      for (const record::FlamegraphRecord& profile : run.record.flamegraphs) {
        if (std::ranges::count(roles, profile.role) == 0) {
          roles.push_back(profile.role);
        }
      }
    }
  }
  ProfileComparison comparison;
  for (const std::string& role : roles) {
    if (auto difference = compare_role(role, points, a, b)) {
      comparison.roles.push_back(*std::move(difference));
    } else if (std::ranges::count(comparison.notes, difference.error()) == 0) {
      comparison.notes.push_back(difference.error());
    }
  }
  return comparison;
}

std::string profile_comparison_text(const ProfileComparison& comparison) {
  constexpr std::size_t kNameColumns = 50;
  std::string text;
  for (const ProfileDifference& role : comparison.roles) {
    text += fmt::format("\nCPU profile of the {}: {:.1f} us per operation in A, {:.1f} in B\n",
                        printable_text(role.role), role.a_us, role.b_us);
    Table table{.columns = {{"self time that grew", Align::kText}, {"A us"}, {"B us"}, {"B-A"}}};
    for (const FunctionGrowth& each : role.grew) {
      table.rows.push_back({function_text(each.function, kNameColumns),
                            fmt::format("{:.2f}", each.a_us), fmt::format("{:.2f}", each.b_us),
                            fmt::format("{:+.2f}", each.b_us - each.a_us)});
      if (!each.caller.empty()) {
        table.rows.push_back({"  from " + function_text(each.caller, kNameColumns)});
      }
    }
    text += role.grew.empty() ? "no function grew beyond sampling error\n" : to_text(table);
  }
  for (const std::string& note : comparison.notes) {
    text += "\n" + wrapped("CPU profiles not compared: " + printable_text(note), 0) + "\n";
  }
  return text;
}

record::Json profile_comparison_json(const ProfileComparison& comparison) {
  record::Json roles = record::Json::array();
  for (const ProfileDifference& role : comparison.roles) {
    record::Json grew = record::Json::array();
    for (const FunctionGrowth& each : role.grew) {
      grew.push_back({{"function", each.function},
                      {"caller", each.caller},
                      {"a_us_per_operation", each.a_us},
                      {"b_us_per_operation", each.b_us}});
    }
    roles.push_back({{"role", role.role},
                     {"a_us_per_operation", role.a_us},
                     {"b_us_per_operation", role.b_us},
                     {"grew", std::move(grew)}});
  }
  return {{"roles", std::move(roles)}, {"notes", comparison.notes}};
}

}  // namespace raftperf::report
