// SPDX-License-Identifier: Apache-2.0
#include "cli/measure_plan_command.h"

#include <iostream>
#include <iterator>

#include "cli/progress_line.h"
#include "measure/measurer.h"
#include "measure/plan_codec.h"

namespace raftperf::cli {

int measure_plan_main(const Place& place) {
  const std::string bytes{std::istreambuf_iterator<char>(std::cin), {}};
  const auto plan = run::decode_plan(bytes, place);
  if (!plan) {
    return refused(plan.error());
  }
  ProgressLine progress(Output::kJson);
  run::Signals signals;
  const Interrupts interrupts(signals);
  run::SessionCallbacks callbacks = progress.callbacks(*plan);
  if (plan->reuses_nodes) {  // A search reports its own progress, as it does on one machine.
    callbacks.progress = run::SessionCallbacks().progress;
  }
  const auto result = run::make_measurer(place, signals)->measure(*plan, callbacks);
  progress.close();
  return result.error ? refused(result.error->message, exit_status_of(result.error->kind)) : kDone;
}

}  // namespace raftperf::cli
