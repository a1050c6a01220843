// SPDX-License-Identifier: Apache-2.0
//
// Options that commands read themselves, because no plan contains them.
#pragma once

#include <chrono>
#include <filesystem>
#include <span>
#include <string>

#include "analysis/target.h"
#include "plan/option_values.h"
#include "plan/plan_target.h"

namespace raftperf::cli {

using record::OptionSpec;
using run::Options;

/// The value of `--limit`, in whole seconds; `otherwise` if that was not given.
Result<std::chrono::seconds> read_limit(const std::string& text, std::chrono::seconds otherwise);

struct PercentRange {
  std::uint32_t min = 0;
  std::uint32_t max = 100;
};

/// A percentage as a share of 1; none for an empty text.
Result<std::optional<double>> read_share(const std::string& text, PercentRange range = {});

/// Picks the options that say what results are held against.
bool is_target(const OptionSpec& spec);

/// `--bound`, which ends a comfort zone.
void add_bound(const Arguments& arguments, double& p99_over_p50_max);
Result<void> check_bound(double p99_over_p50_max);

/// Flushes standard output. A reader that has closed its pipe wanted no more, and loses nothing.
bool is_output_lost();

/// UTC-`what`.
std::string dated_name(const std::string& what);

/// Where results go: what --out names, or results/UTC-`what`, which no other command gets.
std::string out_of(const Options& options, const std::string& what);

/// For `--out`. An error if it cannot be made, or holds anything.
Result<void> make_empty_directory(const std::filesystem::path& path);

/// Resolves the options, and returns the limits among them that the user gave.
Result<analysis::Target> read_given_target(Options& options);

/// The target for stored results: theirs, with the `given` limits in place of its own. Warns if
/// they have no common one.
analysis::Target target_for(const analysis::Target& given,
                            std::span<const analysis::SweepRow> rows);

}  // namespace raftperf::cli
