// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "analysis/margin.h"
#include "cli/command.h"
#include "cli/options.h"
#include "experiment/series/context.h"
#include "experiment/sweep/sweep_run.h"

namespace raftperf::cli {

/// What `sweep`, `chaos` and `ab` share: their options, and how they resume, measure and print a
/// plan.
class SweepFrontEnd {
 public:
  SweepFrontEnd() = default;
  explicit SweepFrontEnd(Options::Filter offered) : options_(offered) {}

  /// Adds the outcome of this check to the conclusion.
  void require(analysis::MarginCheck check) { margin_ = std::move(check); }

  /// Prints a row for each run, where the answer does not sum them up.
  void list_runs() { lists_runs_ = true; }

  /// Adds the options. This object must outlive the parsing.
  void add_to(const Arguments& arguments);
  Options& options() noexcept { return options_; }

  [[nodiscard]] Output output() const noexcept { return output_of(json_, markdown_); }
  [[nodiscard]] bool is_verbose() const noexcept { return verbose_; }

  [[nodiscard]] Place for_planning(Place place) const {
    place.is_dry_run = dry_run_;
    return place;
  }

  /// Measures what --out does not hold yet. Without it, resumes in results/`name` or a directory
  /// with a number after that, or begins a new one. REQUIRES: resolved options.
  [[nodiscard]] Result<int> execute(const experiment::SweepSchedule& plan, const std::string& name,
                                    const Place& place) const;

 private:
  void print_schedule(const experiment::SweepSchedule& plan, const sweep::Progress& progress,
                      const std::filesystem::path& folder, const Place& place) const;
  [[nodiscard]] Result<int> measure(const experiment::SweepSchedule& plan,
                                    sweep::SweepFolder& folder, const analysis::Target& given,
                                    Output output, const experiment::Context& context) const;

  Options options_{
      [](const OptionSpec& spec) { return spec.is_of_many_runs() || spec.name == "hdr-out"; }};
  std::optional<analysis::MarginCheck> margin_;
  bool dry_run_ = false;
  bool json_ = false;
  bool markdown_ = false;
  bool verbose_ = false;
  bool lists_runs_ = false;
};

}  // namespace raftperf::cli
