// SPDX-License-Identifier: Apache-2.0
#include "experiment/series/stored_row.h"

#include "analysis/trial.h"
#include "experiment/series/tail_excess.h"

namespace raftperf::experiment {

analysis::SweepRow row_of(const RunRequest& request, const run::SessionResult& result) {
  analysis::SweepRow row = analysis::sweep_row(result.record);
  row.trial = request.trial ? request.trial(row) : "";
  row.repeat = request.repeat;
  row.direction = request.direction;
  row.folder = request.name;
  if (row.trial.empty()) {
    return row;
  }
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
