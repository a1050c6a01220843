// SPDX-License-Identifier: Apache-2.0
//
// Where the CPU time of profiled nodes went, and which functions take more of it after a change.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "analysis/comparison.h"
#include "record/folded_stacks.h"
#include "report/document.h"
#include "report/inputs.h"

namespace raftperf::report {

/// Self samples by function, and then by its caller (empty if unknown). Time in the kernel, or in
/// code without symbols, counts for the named function that called it.
std::map<std::string, std::map<std::string, std::uint64_t>> self_samples(
    const record::FoldedStacks& stacks);

/// REQUIRES: the profile has a file.
Result<record::FoldedStacks> read_stacks(const RunInput& run,
                                         const record::FlamegraphRecord& profile);

/// At most `columns` long; a longer name loses its beginning.
std::string function_text(const std::string& name, std::size_t columns);

/// The lines of a run's summary on its profiles; empty without `--flamegraph`.
Blocks flamegraph_lines(const record::RunRecord& record);

/// Self time in us per operation.
struct FunctionGrowth {
  std::string function;
  std::string caller;  ///< The one under which it grew most; empty if unknown.
  double a_us = 0;
  double b_us = 0;
};

struct ProfileDifference {
  std::string role;
  double a_us = 0;  ///< The self time of all functions, per operation.
  double b_us = 0;
  std::vector<FunctionGrowth> grew;  ///< The largest few beyond sampling error, largest first.
};

struct ProfileComparison {
  std::vector<ProfileDifference> roles;
  std::vector<std::string> notes;  ///< Why profiles were left out.
};

/// Compares the points at which both sides have profiles, each point with the same weight. `a` and
/// `b` hold only the runs of their sides.
ProfileComparison compare_profiles(const std::vector<analysis::ComparedPoint>& points,
                                   const std::vector<RunInput>& a, const std::vector<RunInput>& b);

/// Empty if no run was profiled; otherwise begins with a blank line.
std::string profile_comparison_text(const ProfileComparison& comparison);
record::Json profile_comparison_json(const ProfileComparison& comparison);

}  // namespace raftperf::report
