// SPDX-License-Identifier: Apache-2.0
#include "cli/machine_warning.h"

#include "base/say.h"
#include "host/directories.h"
#include "machine/survey.h"
#include "report/terminal.h"

namespace raftperf::cli {

void warn_of_machine(std::span<experiment::SearchPlan> plans, const experiment::Context& context) {
  std::optional<machine::Intent> intent;
  for (experiment::SearchPlan& plan : plans) {
    if (const std::string limit = fit_into(cluster::free_bytes_here(), plan, context.place);
        !limit.empty()) {
      context.listener.notice(limit);
    }
    const auto first = plan.run_of({.measure_s = plan.search.short_s},
                                   experiment::ClusterState::kCold, {}, context.place);
    if (const auto p99 = plan.search.target.p99_max_ns;
        p99 && first && first->session.starts_here()) {
      intent = {.syncs = (intent && intent->syncs) || first->session.durability == "fsync",
                .p99_target = load::Duration{*p99}};
    }
  }
  if (const auto warning =
          intent ? machine::forecast(*intent, [&context] { return context.signals.stopping(); })
                 : std::nullopt) {
    say(stderr, "{}\n", report::wrapped("raftperf: warning: " + *warning, 2));
  }
}

}  // namespace raftperf::cli
