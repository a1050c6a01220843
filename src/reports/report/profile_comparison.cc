// SPDX-License-Identifier: Apache-2.0
//
// The part of function_costs.h that compares two sides.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>
#include <set>

#include "base/escape.h"
#include "base/table.h"
#include "report/function_costs.h"
#include "report/terminal.h"

namespace raftperf::report {
namespace {

/// What a function's time must change by to be named.
struct Threshold {
  double standard_errors = 0;
  double ratio = 1;
  double amount = 0;
};
// Hundreds of functions are tested at once, so three standard errors would let some pass by chance.
// The ratio keeps out what a busier machine does to all of them.
constexpr Threshold kCpuThreshold{.standard_errors = 4, .ratio = 1.5, .amount = 0};
// The samples of one wait are not independent, so their error is not known.
constexpr Threshold kWaitingThreshold{.standard_errors = 0, .ratio = 2, .amount = 0.05};

struct FunctionTime {
  double time = 0;
  double variance = 0;  ///< The sampling variance, taking the samples as a Poisson process.
  std::map<std::string, double> by_context;
};

/// The mean of one side's runs.
struct SideTimes {
  std::map<std::string, FunctionTime> functions;
  record::FoldedStacks stacks;

  /// Each sample stands for `sample`.
  void add(const record::FoldedStacks& own, const SamplesByCaller& by_function, double sample) {
    for (const auto& [stack, samples] : own) {
      stacks[stack] += static_cast<std::uint64_t>(
          std::llround(static_cast<double>(samples) * sample / TimeDifference::kSample));
    }
    for (const auto& [function, contexts] : by_function) {
      for (const auto& [context, samples] : contexts) {
        const double time = sample * static_cast<double>(samples);
        functions[function].time += time;
        functions[function].variance += sample * time;
        functions[function].by_context[context] += time;
      }
    }
  }
};

struct ProfiledSide {
  SideTimes cpu;
  SideTimes waiting;
  bool has_waits = true;
};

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
Result<void> add_runs(const std::vector<ProfiledRun>& runs, double weight, ProfiledSide& side) {
  for (const auto& [run, profile] : runs) {
    const double sample_us = weight * profile->interval_us / static_cast<double>(runs.size());
    TRY_ASSIGN(const auto stacks, read_stacks(*run, profile->file));
    side.cpu.add(stacks, self_samples(stacks),
                 sample_us / static_cast<double>(run->record.books.ok));
    side.has_waits =
        side.has_waits && !profile->wall_file.empty() && run->record.window.measure_s > 0;
    if (side.has_waits) {
      TRY_ASSIGN(const auto wall_clock, read_stacks(*run, profile->wall_file));
      const record::FoldedStacks waiting = waiting_stacks(wall_clock);
      side.waiting.add(waiting, waiting_samples(waiting),
                       sample_us / 1e6 / run->record.window.measure_s);
    }
  }
  return {};
}

/// The functions that take more time in `to` than in `from`. Their `a` is that of `from`.
std::vector<FunctionChange> increases(SideTimes from, const SideTimes& to, Threshold threshold) {
  constexpr std::size_t kNamedMax = 5;
  std::vector<FunctionChange> changes;
  for (const auto& [function, after] : to.functions) {
    FunctionTime& before = from.functions[function];
    const double least = std::max(
        threshold.amount, threshold.standard_errors * std::sqrt(before.variance + after.variance));
    if (after.time - before.time > least && after.time > threshold.ratio * before.time) {
      const auto context = std::ranges::max_element(
          after.by_context, {},
          [&before](const auto& each) { return each.second - before.by_context[each.first]; });
      changes.push_back(
          {.function = function, .context = context->first, .a = before.time, .b = after.time});
    }
  }
  std::ranges::stable_sort(changes, {}, [](const FunctionChange& each) { return each.a - each.b; });
  changes.resize(std::min(changes.size(), kNamedMax));
  return changes;
}

TimeDifference difference_of(const SideTimes& a, const SideTimes& b, Threshold threshold) {
  TimeDifference difference{.grew = increases(a, b, threshold),
                            .shrank = increases(b, a, threshold),
                            .a_stacks = a.stacks,
                            .b_stacks = b.stacks};
  for (FunctionChange& change : difference.shrank) {
    std::swap(change.a, change.b);
  }
  for (const auto& [function, each] : a.functions) {
    difference.a += each.time;
  }
  for (const auto& [function, each] : b.functions) {
    difference.b += each.time;
  }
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
  ProfiledSide before;
  ProfiledSide after;
  for (const auto& [of_a, of_b] : pairs) {
    TRY(add_runs(of_a, 1 / static_cast<double>(pairs.size()), before));
    TRY(add_runs(of_b, 1 / static_cast<double>(pairs.size()), after));
  }
  ProfileDifference difference{.role = role,
                               .cpu = difference_of(before.cpu, after.cpu, kCpuThreshold)};
  if (before.has_waits && after.has_waits) {
    difference.waiting = difference_of(before.waiting, after.waiting, kWaitingThreshold);
  }
  return difference;
}

/// `unit` ends the keys of the two times, and `context` is the key of a change's context.
record::Json changes_json(const TimeDifference& difference, const std::string& unit,
                          const char* context) {
  record::Json json{{"a_" + unit, difference.a}, {"b_" + unit, difference.b}};
  for (const auto& [key, changes] :
       {std::pair("grew", &difference.grew), std::pair("shrank", &difference.shrank)}) {
    json[key] = record::Json::array();
    for (const FunctionChange& each : *changes) {
      json[key].push_back({{"function", each.function},
                           {context, each.context},
                           {"a_" + unit, each.a},
                           {"b_" + unit, each.b}});
    }
  }
  return json;
}

std::string changes_text(const TimeDifference& difference, bool is_waiting) {
  const Table table = changes_table(difference, is_waiting);
  return table.rows.empty() ? "no function grew or shrank significantly\n" : to_text(table);
}

}  // namespace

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

Table changes_table(const TimeDifference& difference, bool is_waiting) {
  constexpr std::size_t kNameColumns = 50;
  Table table{
      .columns = {{is_waiting ? "waits that changed" : "self time that changed", Align::kText},
                  {is_waiting ? "A threads" : "A us"},
                  {is_waiting ? "B threads" : "B us"},
                  {"B-A"}}};
  for (const auto* changes : {&difference.grew, &difference.shrank}) {
    for (const FunctionChange& each : *changes) {
      table.rows.push_back(
          {function_text(each.function, is_waiting ? kNameColumns - 6 : kNameColumns),
           fmt::format("{:.2f}", each.a), fmt::format("{:.2f}", each.b),
           fmt::format("{:+.2f}", each.b - each.a)});
      if (!each.context.empty()) {
        table.rows.push_back(
            {(is_waiting ? "  in " : "  from ") + function_text(each.context, kNameColumns)});
      }
    }
  }
  return table;
}

std::string profile_comparison_text(const ProfileComparison& comparison) {
  std::string text;
  for (const ProfileDifference& role : comparison.roles) {
    text += fmt::format("\nCPU profile of the {}: {:.1f} us per operation in A, {:.1f} in B\n{}",
                        printable_text(role.role), role.cpu.a, role.cpu.b,
                        changes_text(role.cpu, false));
    if (role.waiting) {
      text += fmt::format("\nWaits of the {}: {:.2f} threads on average in A, {:.2f} in B\n{}",
                          printable_text(role.role), role.waiting->a, role.waiting->b,
                          changes_text(*role.waiting, true));
    }
  }
  for (const std::string& note : comparison.notes) {
    text += "\n" + wrapped("CPU profiles not compared: " + printable_text(note), 0) + "\n";
  }
  return comparison.roles.empty()
             ? text
             : text + "\n`raftperf report` on both sides draws the differential flame graphs.\n";
}

record::Json profile_comparison_json(const ProfileComparison& comparison) {
  record::Json roles = record::Json::array();
  for (const ProfileDifference& role : comparison.roles) {
    record::Json json{{"role", role.role}};
    json.update(changes_json(role.cpu, "us_per_operation", "caller"));
    json["waiting"] =
        role.waiting ? changes_json(*role.waiting, "threads", "call") : record::Json();
    roles.push_back(std::move(json));
  }
  return {{"roles", std::move(roles)}, {"notes", comparison.notes}};
}

}  // namespace raftperf::report
