// SPDX-License-Identifier: Apache-2.0
#include "experiment/explain/explain.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <utility>

#include "base/escape.h"
#include "base/units.h"
#include "conclude/statements.h"
#include "fault/emulated_network.h"
#include "host/namespaces.h"
#include "plan/load_request.h"
#include "plan/plan_load.h"
#include "plan/plan_profile.h"
#include "plan/settings.h"
#include "record/deployments.h"

namespace raftperf::experiment {
namespace {

using analysis::DelayedMedian;
using namespace std::chrono_literals;

// Both lines begin at the deployment `zones`, and that of the round trips ends at `regions`. The
// steps are long enough to stand out from a busy machine, and short of any election timeout.
using DelaySteps = std::array<std::string_view, 3>;
constexpr DelaySteps kIdleSyncSteps{record::kDeployments[0].sync_time, "10ms", "20ms"};
// Under load, batches and timers make the count depend on the delay, so it stays that of real
// disks.
constexpr DelaySteps kLoadedSyncSteps{kIdleSyncSteps.front(), "5ms", "10ms"};
constexpr DelaySteps kRoundTripSteps{record::kDeployments[0].rtt, "15ms",
                                     record::kDeployments[1].rtt};
constexpr double kSlowLeaderDiskMs = 20;
constexpr std::uint64_t kSamplesMin = 5;
constexpr int kIdleSamples = 9;
// The most repeated runs for one system. A hypervisor takes CPU time in spells of several seconds,
// and each run lasts two.
constexpr int kRepeatsMax = 10;

/// The conditions of one run.
struct Delays {
  bool is_loaded = false;
  std::string_view rtt = kRoundTripSteps.front();
  std::string_view sync_time = kIdleSyncSteps.front();
  run::Settings knobs{};
  bool has_slow_leader_disk = false;
  double usual_ms = 0;  ///< The median under load with the shortest delays, once it is known.
};

double milliseconds_of(std::string_view time) {
  return std::chrono::duration<double, std::milli>(parse_duration(std::string(time)).value())
      .count();
}

/// The time between two requests of the idle load. A single client that sent them back to back
/// would also wait for what its previous request left to do, such as the sync of a commit index.
double idle_gap_ms(const Delays& delays) {
  return 20 + 2 * delays.usual_ms + (delays.has_slow_leader_disk ? 4 * kSlowLeaderDiskMs : 0) +
         8 * milliseconds_of(delays.sync_time) + 4 * milliseconds_of(delays.rtt);
}

/// `is_first`: it starts its cluster, and so needs a full warm-up.
Result<run::Plan> plan_delayed(const ExplainPlan& explain, const std::string& system,
                               const Delays& delays, bool is_first, const Place& place) {
  Options options = explain.options;
  const auto found = cluster::find_system(place.root, system);
  if (found && !options.given("profile")) {
    options.replace("profile", "uniform");
    TRY(options.give("profile", run::choose_profile(options, *found)));
  }
  if (explain.why_no_network.empty()) {
    TRY(options.give("deployment", "zones"));
    TRY(options.give("rtt", std::string(delays.rtt)));
  }
  TRY(options.give("sync-time", std::string(delays.sync_time)));
  if (delays.has_slow_leader_disk) {
    TRY(options.give("fault", fmt::format("slow-disk-leader:{:g}ms@0s", kSlowLeaderDiskMs)));
    TRY(options.give("check", "off"));
  }
  if (!delays.knobs.empty()) {
    TRY_ASSIGN(run::Settings knobs, run::parse_settings(options.text("set")));
    knobs.insert(delays.knobs.begin(), delays.knobs.end());
    TRY(options.give("set", run::to_text(knobs)));
  }
  run::LoadRequest request;
  if (delays.is_loaded) {
    TRY_ASSIGN(const auto rate, parse_rate(options.text("rate")));
    request.rate_per_s = static_cast<double>(rate) / 1e6;  // `rate` is in micro-hertz.
  } else {
    const std::chrono::milliseconds gap(std::llround(idle_gap_ms(delays)));
    TRY_ASSIGN(const load::Duration measure, parse_duration(options.text("measure")));
    request.rate_per_s = std::round(1e5 / static_cast<double>(gap.count())) / 100;
    request.measure = std::max<load::Duration>(measure, kIdleSamples * gap);
  }
  if (is_first) {
    run::warm_up_a_jvm(options, system, place);
  } else {
    request.warmup = run::kLeadIn;
  }
  TRY_ASSIGN(run::Plan plan, run::plan_request(request, options, system, place));
  plan.stub_program.clear();  // A constant cost of the client does not change a slope.
  plan.reuses_nodes = true;
  plan.faults.allows_unawaited_syncs = true;
  return plan;
}

/// A caveat about the measurement is left to the check of the fit, since it concerns microseconds.
DelayedMedian median_of(const RunReport& report, const Delays& delays) {
  if (report.outcome != run::RunOutcome::kMeasured || !report.row) {
    return {.problem = report.outcome == run::RunOutcome::kSystemFailed ? "the system failed"
                                                                        : "nothing was measured"};
  }
  const record::RunRecord& record = report.result.record;
  // So short a run can be OVERLOADED merely because its last batch is answered after the window.
  constexpr double kAchievedShareMin = 0.9;
  if (delays.is_loaded &&
      record.window.achieved_per_s < kAchievedShareMin * record.window.offered_per_s.value_or(0)) {
    return {.problem = "it did not keep up with the rate; lower --rate"};
  }
  if (record.cluster.leader_changes > 0 ||
      (record.network && record.cluster.leader_at_start.value_or(0) != 0)) {
    return {.problem = "the leader was not beside the client throughout"};
  }
  if (record.books.ok < kSamplesMin || !report.row->p50_ns) {
    return {.problem = "too few operations completed; raise --measure"};
  }
  const double median_ms = static_cast<double>(*report.row->p50_ns) / 1e6;
  if (!delays.is_loaded && median_ms > idle_gap_ms(delays)) {
    return {.problem = "an operation took so long that the next one overlapped it"};
  }
  return {.median_ms = median_ms};
}

/// A run with CPU steal can double a short median, and still lie near the line of the others.
bool is_disturbed(const RunReport& report) {
  return report.outcome == run::RunOutcome::kMeasured && report.row &&
         report.row->rig_reasons.has("steal");
}

/// Whether a write made a sync says more than the medians do.
void correct_for_first_write(analysis::Explanation& explanation) {
  if (explanation.first_write != record::kMadeNoSync) {
    return;
  }
  for (analysis::WaitCount* syncs : {&explanation.idle.syncs, &explanation.loaded.syncs}) {
    syncs->count = explanation.has_unseen_syncs ? std::nullopt : std::optional(0.0);
    syncs->why_not = explanation.has_unseen_syncs
                         ? "it uses O_SYNC, O_DSYNC or io_uring, whose syncs cannot be delayed"
                         : "";
  }
}

class ExplainStrategy {
 public:
  ExplainStrategy(const ExplainPlan& plan, const Series& series, const cluster::Notice& step)
      : plan_(plan), series_(series), step_(step) {}

  Strategy explain_all() {
    for (const std::string& system : plan_.systems) {
      argument_ = system;
      repeats_ = 0;
      explanations_.push_back({.system = name_of(system, series_.place())});
      co_yield explain(explanations_.back());
      co_yield to_stop(0);
    }
  }

  [[nodiscard]] ExplainOutcome outcome() const {
    ExplainOutcome outcome;
    std::vector<analysis::SweepRow> failed;
    for (const run::SessionResult& each : series_.failures()) {
      failed.emplace_back(analysis::sweep_row(each.record)).folder = each.folder;
    }
    conclude::Statements statements = conclude::statements_of(failed);
    for (const analysis::Explanation& each : explanations_) {
      if (const Ending* ending = series_.ending_of(each.system);
          ending != nullptr && ending->reason != Ending::Reason::kKeepsFailing) {
        statements.push_back(conclude::statement(
            "no_cluster",
            printable_text(fmt::format("{} could not be measured: {}", each.system, ending->why))));
      } else if (!series_.is_over() && !each.idle.syncs.count && !each.idle.round_trips.count) {
        statements.push_back(conclude::statement("check_unfinished"));
      }
      if (!each.title.empty()) {
        outcome.systems.push_back(each);
      }
    }
    if (series_.is_over()) {
      statements.push_back(
          series_.is_interrupted()
              ? conclude::statement("command_interrupted", "The command was interrupted")
              : conclude::statement("not_written", series_.problem()));
    }
    outcome.statements = series_.completed(std::move(statements));
    return outcome;
  }

 private:
  Strategy explain(analysis::Explanation& explanation) {
    co_yield measure_lines(true, explanation.loaded);  // First, so that it warms the servers up.
    co_yield measure_lines(false, explanation.idle);
    correct_for_first_write(explanation);
    if (explanation.idle.syncs.whole() > 0 && plan_.options.count("cluster-size") > 2) {
      co_yield measure({.has_slow_leader_disk = true});
      if (const auto usual_ms = explanation.idle.syncs.medians.front().median_ms;
          usual_ms && last_.median_ms) {
        explanation.waits_for_leader_disk = *last_.median_ms - *usual_ms > kSlowLeaderDiskMs / 2;
      }
    }
    const Delays none{.is_loaded = true, .rtt = "0", .sync_time = "0"};
    if (series_.cluster(0).is_up) {  // A network that is created without delays cannot get any.
      co_yield measure(none);
      explanation.undelayed_ms = last_.median_ms;
    }
    Delays distant{.is_loaded = true, .rtt = kRoundTripSteps.back()};
    distant.knobs = untried_knobs();
    if (explanation.queues_for_network() && !distant.knobs.empty()) {
      co_yield to_stop(0);
      co_yield measure(distant);
      if (last_.median_ms) {
        explanation.knobs = {.settings = run::to_text(distant.knobs),
                             .median_ms = *last_.median_ms};
      }
    }
  }

  Strategy measure_lines(bool is_loaded, analysis::Waits& waits) {
    std::vector<DelayedMedian> by_sync;
    for (const std::string_view sync_time : is_loaded ? kLoadedSyncSteps : kIdleSyncSteps) {
      const Delays delays{.is_loaded = is_loaded, .sync_time = sync_time};
      co_yield measure(delays);
      by_sync.emplace_back(last_).delay_ms = milliseconds_of(sync_time);
    }
    waits.syncs = analysis::count_waits(by_sync);
    if (!plan_.why_no_network.empty()) {
      co_return;
    }
    std::vector<DelayedMedian> by_round_trip;
    last_ = by_sync.front();
    for (const std::string_view rtt : kRoundTripSteps) {
      const Delays delays{.is_loaded = is_loaded, .rtt = rtt};
      if (!by_round_trip.empty()) {
        co_yield measure(delays);
      }
      by_round_trip.emplace_back(last_).delay_ms = milliseconds_of(rtt);
    }
    waits.round_trips = analysis::count_waits(by_round_trip);
  }

  /// Sets `last_`. Whether a run is repeated never depends on its median.
  Strategy measure(Delays delays) {
    std::string suffix;
    co_yield measure_once(delays, suffix);
    while (last_.median_ms && is_disturbed(series_.last().front())) {
      if (repeats_ == kRepeatsMax) {
        explanations_.back().is_disturbed = true;
        break;
      }
      suffix = fmt::format("-repeat-{}", ++repeats_);
      co_yield measure_once(delays, suffix);
    }
  }

  Strategy measure_once(Delays delays, std::string suffix) {
    analysis::Explanation& explanation = explanations_.back();
    delays.usual_ms = explanation.predicted_ms({}, {}).value_or(0);
    const auto planned =
        plan_delayed(plan_, argument_, delays, !series_.cluster(0).is_up, series_.place());
    const auto on_new = plan_delayed(plan_, argument_, delays, true, series_.place());
    if (!planned || !on_new) {  // The system definition or the program has changed meanwhile.
      last_ = {.problem = planned ? on_new.error() : planned.error()};
      co_return;
    }
    const bool has_network = plan_.why_no_network.empty();
    RunRequest request{
        .plan = *planned,
        .name = fmt::format("{}-{}{}-sync-{}{}{}", explanation.system,
                            delays.is_loaded ? "loaded" : "idle",
                            has_network ? fmt::format("-rtt-{}", delays.rtt) : "", delays.sync_time,
                            delays.has_slow_leader_disk ? "-slow-leader"
                            : delays.knobs.empty()      ? ""
                                                        : "-distant",
                            suffix),
        .on_new_cluster = [plan = *on_new] { return plan; }};
    if (series_.ending_of(request.plan.system) == nullptr) {
      step_(request.name);
    }
    co_yield to_measure(std::move(request));
    const RunReport& report = series_.last().front();
    last_ = median_of(report, delays);
    if (const auto& syncs = report.result.record.sync_time) {
      explanation.first_write =
          syncs->first_write.empty() ? explanation.first_write : syncs->first_write;
      explanation.has_unseen_syncs = explanation.has_unseen_syncs || syncs->has_unseen_syncs;
    }
    if (report.row && explanation.title.empty()) {
      explanation.title =
          printable_text(analysis::with_version(explanation.system, report.row->conditions()));
      explanation.deciding_settings = report.result.record.cluster.deciding_settings;
    }
  }

  /// The knobs in the system definition's `distant` that the user has not set.
  [[nodiscard]] run::Settings untried_knobs() const {
    const auto described = cluster::find_system(series_.place().root, argument_);
    run::Settings knobs = described ? described->distant : run::Settings();
    const run::Settings given = run::parse_settings(plan_.options.text("set")).value();
    for (const auto& [name, value] : given) {
      knobs.erase(name);
    }
    return knobs;
  }

  const ExplainPlan& plan_;
  const Series& series_;
  const cluster::Notice& step_;
  /// The name or path of the system being measured, which is the last of `explanations_`.
  std::string argument_;
  std::vector<analysis::Explanation> explanations_;
  int repeats_ = 0;
  DelayedMedian last_;
};

}  // namespace

Result<ExplainPlan> plan_explain(const std::vector<std::string>& systems, const Options& options,
                                 const Place& place) {
  (void)cluster::acquire_namespace_privilege();
  ExplainPlan plan{.options = options};
  plan.options.reset("rtt");  // It only asks for a prediction.
  plan.options.reset("sync-time");
  TRY_ASSIGN(plan.systems, distinct_systems(systems, place));
  if (const auto able = fault::EmulatedNetwork::check(); !able) {
    plan.why_no_network = able.error();
  }
  for (const std::string& system : plan.systems) {
    TRY_ASSIGN(const auto described, cluster::find_system(place.root, system));
    if (is_service(described)) {
      return Error::invalid("{} describes a running service", system)
          .advise("to delay its syncs it needs [start] and no `nodes`");
    }
    TRY(plan_delayed(plan, system, {}, false, place));
    TRY(plan_delayed(plan, system, {.is_loaded = true, .knobs = described.distant}, true, place));
  }
  return plan;
}

ExplainOutcome run_explain(const ExplainPlan& plan, const std::filesystem::path& out,
                           const Context& context, const cluster::Notice& step) {
  Series series(context, out);
  ExplainStrategy strategy(plan, series, step);
  series.run(strategy.explain_all());
  return strategy.outcome();
}

}  // namespace raftperf::experiment
