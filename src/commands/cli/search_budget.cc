// SPDX-License-Identifier: Apache-2.0
#include "cli/search_budget.h"

#include "base/prefixed.h"
#include "base/units.h"
#include "kubernetes/plan/plan_model.h"

namespace raftperf::cli {

void SearchBudget::add_to(const Arguments& arguments, Options& options) {
  arguments.add_option("--precision", precision_percent, "width of the interval at which to stop")
      .type_name("PERCENT")
      .capture_default_str();
  within_option =
      arguments.add_option("--within", within, "time per system; scales the default --measure")
          .type_name("TIME")
          .capture_default_str();
  options.replace("profile", "uniform");  // or the systems' operations would not be alike
  options.replace("warmup", "auto");
  options.replace("measure",
                  format_duration(experiment::default_window(parse_duration(within).value())));
  options.add_to(arguments);
}

Result<experiment::SearchGoal> SearchBudget::goal(const Options& options) const {
  // Written so that a NaN is refused.
  if (!(precision_percent >= 1 && precision_percent <= 50)) {
    return Error::invalid("--precision {}: from 1 to 50 per cent", precision_percent)
        .advise("example: 5");
  }
  experiment::SearchGoal read{.precision = precision_percent / 100};
  TRY_ASSIGN(read.within, prefixed("--within ", parse_duration(within)));
  if (!within_option.given() && run::is_kubernetes(options)) {
    read.within = run::kKubernetesWithin;
  }
  TRY_ASSIGN(read.target, target_of(options));
  return read;
}

Result<sweep::SweepFolder> new_folder(const Options& options, const std::string& what) {
  TRY_ASSIGN(auto folder, prefixed("--out ", sweep::SweepFolder::open(out_of(options, what))));
  if (!folder.rows().empty()) {
    return Error::conflict("--out {}: already contains runs", folder.path().string())
        .advise("use a new directory");
  }
  return folder;
}

}  // namespace raftperf::cli
