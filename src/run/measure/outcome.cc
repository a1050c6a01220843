// SPDX-License-Identifier: Apache-2.0
#include "measure/outcome.h"

#include "record/sweep_row.h"

namespace raftperf::run {

RunOutcome outcome_of(const SessionResult& result, bool is_interrupted) {
  if (result.error) {
    return is_interrupted                                 ? RunOutcome::kInterrupted
           : result.error->kind == SessionFailure::kUsage ? RunOutcome::kWrongUsage
                                                          : RunOutcome::kEnvironmentFailed;
  }
  if (analysis::sweep_row(result.record).is_alarming()) {
    return RunOutcome::kSystemFailed;
  }
  // What remains in `failures` is a fault that was not healed, of which the user must learn.
  return is_interrupted && result.record.failures.empty() ? RunOutcome::kInterrupted
                                                          : RunOutcome::kMeasured;
}

}  // namespace raftperf::run
