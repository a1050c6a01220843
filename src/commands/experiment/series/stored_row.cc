// SPDX-License-Identifier: Apache-2.0
#include "experiment/series/stored_row.h"

#include <algorithm>

#include "analysis/trial.h"
#include "experiment/series/tail_excess.h"

namespace raftperf::experiment {
namespace {

/// A system definition need not declare a JVM, whose compiler then shows in an automatic warm-up.
bool is_of_jvm(const run::Plan& plan, const record::RunRecord& record) {
  return (plan.servers && runs_on_jvm(*plan.servers)) ||
         (record.auto_warmup && std::ranges::any_of(record.auto_warmup->compiler_share,
                                                    [](double share) { return share > 0; }));
}

}  // namespace

analysis::SweepRow row_of(const RunRequest& request, const run::SessionResult& result) {
  analysis::SweepRow row = analysis::sweep_row(result.record);
  row.trial = request.trial ? request.trial(row) : "";
  row.repeat = request.repeat;
  row.direction = request.direction;
  row.folder = request.name;
  row.drift_check = request.checks_drift ? std::optional<std::uint64_t>(1) : std::nullopt;
  row.resting_cores = result.resting_cores;
  if (row.trial.empty()) {
    return row;
  }
  row.command = request.command;
  row.runtime = is_of_jvm(request.plan, result.record) ? analysis::kJvmRuntime : "";
  const analysis::Target& target = request.plan.target;
  row.make_fault_a_condition();
  if (target != analysis::Target()) {
    store_target(target, row);
  }
  row.pass = request.pass;
  measure_tail(result.folder / "run.hlog", target, row);
  if (const analysis::Trial judged = analysis::judge_trial(row, target);
      judged.outcome != analysis::Trial::Outcome::kInvalid) {
    row.excess = judged.excess;
  }
  return row;
}

}  // namespace raftperf::experiment
