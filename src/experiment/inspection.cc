// SPDX-License-Identifier: Apache-2.0
#include "experiment/inspection.h"

#include "measure/frozen_nodes.h"

namespace raftperf::experiment {

Result<void> inspect_after(SweepRun last, const Context& context, sweep::SweepFolder& folder) {
  // Other clusters never wait, and their supervisors may be out of reach from here.
  if (!is_own_here(last.session) || context.signals.stopping() ||
      !context.measurer.is_impaired(last.session)) {
    return {};
  }
  // A session finds the exit before it sends any load, and keeps the nodes' logs.
  sweep::Point& point = last.planned.point;
  point.conditions.append("-").append(analysis::kInspectionTrial);
  last.session.hdr_out.reset();
  TRY_ASSIGN(last.session.out, folder.make_room(point.name()));
  const run::SessionResult result = context.measure(last.session);
  if (result.error) {
    return Error{result.error->message};
  }
  TRY(store_row(point, result, folder, analysis::kInspectionTrial, last.session.target));
  return {};
}

}  // namespace raftperf::experiment
