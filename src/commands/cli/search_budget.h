// SPDX-License-Identifier: Apache-2.0
//
// The options that `bench` and `search` share.
#pragma once

#include <string>

#include "cli/options.h"
#include "experiment/search/search_plan.h"

namespace raftperf::cli {

/// The two flags in which `bench` and `search` differ.
struct SearchBudget {
  std::string within;
  double precision_percent = 0;
  Argument within_option{nullptr};  ///< Set by `add_to`.

  /// Adds them and `options`, with the defaults of a search. Both objects must outlive the parsing.
  void add_to(const Arguments& arguments, Options& options);

  /// The error is a usage mistake. REQUIRES: resolved options.
  [[nodiscard]] Result<experiment::SearchGoal> goal(const Options& options) const;
};

/// A folder without runs, where `out_of` says. An error names --out.
Result<sweep::SweepFolder> new_folder(const Options& options, const std::string& what);

}  // namespace raftperf::cli
