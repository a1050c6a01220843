// SPDX-License-Identifier: Apache-2.0
#include "experiment/slices.h"

#include <fmt/format.h>

#include "base/files.h"
#include "conclude/statements.h"
#include "plan/plan_faults.h"

namespace raftperf::experiment {
namespace {

using namespace std::chrono_literals;

constexpr const char* kMaxPause = "max_pause";
// For each cluster. The connections are new, but the servers are warm.
constexpr load::Duration kSlicedLeadIn = 100ms;
// A cluster runs this much longer in slices than unsliced, since the slices give the ratio.
constexpr load::Duration kSlicedExtra = 1s;

std::string sliced_name(const Unsliced& run) { return run.row.folder + "-slices"; }

run::Plan sliced_plan(run::Plan plan, load::Duration each, std::size_t clusters) {
  plan.load.schedule.warmup = kSlicedLeadIn * clusters;
  plan.load.schedule.measure = each * clusters;
  // A client that spins would go on while its cluster is frozen.
  plan.load.pace = run::Pace::kAuto;
  plan.load.core_of_its_own = false;
  plan.auto_warmup = plan.preflight = false;
  plan.idle_p50.reset();
  plan.hdr_out.reset();
  plan.stub_program.clear();
  return plan;
}

/// None unless every node's CPU time is known.
std::optional<double> busy_cores_of(const record::RunRecord& record, bool with_client) {
  double cores =
      with_client ? record.client.cpu_us_per_operation * record.window.achieved_per_s / 1e6 : 0;
  for (const auto& share : record.cluster.server_cpu_share) {
    if (!share) {
      return std::nullopt;
    }
    cores += *share;
  }
  return cores;
}

analysis::SweepRow row_with_slices(const Unsliced& run, const run::SlicedResult& sliced) {
  const record::RunRecord& record = sliced.session.record;
  analysis::SweepRow row = run.row;
  const bool with_client = row.client_cpu_us.has_value();  // Not one that spins.
  const auto unsliced_cores = busy_cores_of(run.record, with_client);
  const auto cores = busy_cores_of(record, with_client);
  if (unsliced_cores && cores && sliced.ran.count() > 0 && record.cluster.leader_changes == 0) {
    const double share =
        std::chrono::duration<double>(sliced.ran).count() / record.window.measure_s;
    row.busy_cores = unsliced_cores;
    row.sliced_per_s = record.window.achieved_per_s / share;
    row.sliced_busy_cores = *cores / share;
  }
  return row;
}

Result<SliceOutcome> keep_slices(const Unsliced& run, const run::SlicedResult& sliced,
                                 const Context& context, sweep::SweepFolder& folder) {
  const run::SessionResult& result = sliced.session;
  SliceOutcome outcome{.row = run.row};
  if (result.error) {
    outcome.problem = context.signals.stopping() ? "" : result.error->message;
  } else if (context.signals.stopping() ? result.record.safety.status == SafetyStatus::kViolated
                                        : conclude::is_alarming(result.record)) {
    analysis::SweepRow& alarm = outcome.alarm.emplace(analysis::sweep_row(result.record));
    alarm.trial = analysis::kSlicesTrial;
    alarm.folder = result.folder.filename();
    outcome.problem = "it failed in slices";
    TRY(folder.add(alarm));
  } else {
    // Its latencies would be read as those of a run.
    std::error_code code;
    if (std::filesystem::remove_all(result.folder, code); code) {
      return system_error(result.folder, code.value());
    }
    if (!context.signals.stopping()) {
      outcome.row = row_with_slices(run, sliced);
      TRY(folder.add(outcome.row));
    }
  }
  return outcome;
}

}  // namespace

bool is_own_here(const run::Plan& plan) {
  return plan.starts_here() && !run::needs_emulated_network(plan);
}

bool survives_freeze(const run::Plan& plan) {
  // A thaw may start an election. The new leader of a JVM would run code that is not compiled yet,
  // and without a status nobody could wait for it.
  return is_own_here(plan) && !plan.status_protocol.is_untold() &&
         (!runs_on_jvm(*plan.servers) || plan.servers->knobs.contains(kMaxPause));
}

void prepare_for_freeze(run::Plan& plan) {
  if (is_own_here(plan) && plan.servers->knobs.contains(kMaxPause)) {
    plan.start.knobs.emplace(kMaxPause, "86400s");
  }
}

bool can_slice(const run::Plan& plan) {
  return is_own_here(plan) && plan.load.mode == load::LoadMode::kClosed && !plan.client_hosts &&
         plan.faults.schedule.empty();
}

Result<std::vector<SliceOutcome>> add_slices(std::span<const Unsliced> runs, const Context& context,
                                             sweep::SweepFolder& folder) {
  const load::Duration each = runs.front().plan.load.schedule.measure + kSlicedExtra;
  std::vector<run::SlicedPlan> plans;
  for (const Unsliced& run : runs) {
    plans.push_back({.cluster = run.cluster, .plan = sliced_plan(run.plan, each, runs.size())});
    TRY_ASSIGN(plans.back().plan.out, folder.make_room(sliced_name(run)));
  }
  const std::vector<run::SlicedResult> results = context.measurer.measure_in_slices(plans);
  std::vector<SliceOutcome> outcomes;
  for (std::size_t i = 0; i < runs.size(); ++i) {
    TRY_ASSIGN(auto outcome, keep_slices(runs[i], results.at(i), context, folder));
    outcomes.push_back(std::move(outcome));
  }
  return outcomes;
}

}  // namespace raftperf::experiment
