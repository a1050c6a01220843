// SPDX-License-Identifier: Apache-2.0
//
// Where the time of profiled nodes went, and which functions take more or less of it after a
// change.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "analysis/comparison.h"
#include "record/folded_stacks.h"
#include "report/document.h"
#include "report/inputs.h"

namespace raftperf::report {

using SamplesByCaller = std::map<std::string, std::map<std::string, std::uint64_t>>;

/// Self samples by function, and then by its caller (empty if unknown). Time in the kernel, or in
/// code without symbols, counts for the named function that called it.
SamplesByCaller self_samples(const record::FoldedStacks& stacks);

/// The waiting stacks of a wall-clock profile, without their outermost frame.
record::FoldedStacks waiting_stacks(const record::FoldedStacks& wall_clock);

/// Their samples by the function that waits, and then by the call in which it does. Time in a
/// standard library counts for its caller.
SamplesByCaller waiting_samples(const record::FoldedStacks& waiting);

/// `file` is one of a `FlamegraphRecord`.
Result<record::FoldedStacks> read_stacks(const RunInput& run, const std::string& file);

/// At most `columns` long; a longer name loses its beginning.
std::string function_text(const std::string& name, std::size_t columns);

/// The lines of a run's summary on its profiles; empty without `--flamegraph`.
Blocks flamegraph_lines(const record::RunRecord& record);

struct FunctionChange {
  std::string function;
  std::string context;  ///< The caller, or the waiting call, that changed most; empty if unknown.
  double a = 0;
  double b = 0;
};

/// CPU time is in us per operation. Waiting time is in threads, so that a thread which sleeps all
/// the time does not change with the throughput.
struct TimeDifference {
  /// The amount that one sample of `a_stacks` and `b_stacks` stands for.
  static constexpr double kSample = 1e-6;

  double a = 0;  ///< The time of all functions.
  double b = 0;
  // The largest few changes that are beyond chance, the largest first.
  std::vector<FunctionChange> grew{};
  std::vector<FunctionChange> shrank{};
  record::FoldedStacks a_stacks{};
  record::FoldedStacks b_stacks{};
};

struct ProfileDifference {
  std::string role;
  TimeDifference cpu{};
  std::optional<TimeDifference> waiting{};  ///< None unless all runs have a wall-clock profile.
};

struct ProfileComparison {
  std::vector<ProfileDifference> roles;
  std::vector<std::string> notes;  ///< Why profiles were left out.
};

/// Compares the points at which both sides have profiles, each point with the same weight. `a` and
/// `b` hold only the runs of their sides.
ProfileComparison compare_profiles(const std::vector<analysis::ComparedPoint>& points,
                                   const std::vector<RunInput>& a, const std::vector<RunInput>& b);

/// What grew and then what shrank; without rows if nothing did.
Table changes_table(const TimeDifference& difference, bool is_waiting);

/// Empty if no run was profiled; otherwise begins with a blank line.
std::string profile_comparison_text(const ProfileComparison& comparison);
record::Json profile_comparison_json(const ProfileComparison& comparison);

}  // namespace raftperf::report
