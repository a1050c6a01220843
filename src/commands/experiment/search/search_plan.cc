// SPDX-License-Identifier: Apache-2.0
#include "experiment/search/search_plan.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>

#include "analysis/in_flight_demand.h"
#include "base/prefixed.h"
#include "base/units.h"
#include "experiment/command_line.h"
#include "experiment/search/in_flight_limit.h"
#include "experiment/systems.h"
#include "kubernetes/plan/plan_model.h"
#include "kubernetes/plan/plan_objects.h"
#include "load/steady_state.h"
#include "measure/frozen_nodes.h"
#include "measure/measurer.h"
#include "plan/admission_limit.h"
#include "plan/load_request.h"
#include "plan/plan_profile.h"

namespace raftperf::experiment {
namespace {

using namespace std::chrono_literals;
using Seconds = std::chrono::duration<double>;

constexpr int kRunsMin = 6;
// The run that checks a rate. A continuous run has room for the longest stall that this one
// forgives.
constexpr auto kCheckLength = 60s;

/// Each rate stands for a number of nodes, up to the one after the workload's colon.
Result<void> plan_in_nodes(SearchPlan& plan) {
  // Time for a compaction, lists and an expiry in turn.
  constexpr std::chrono::seconds kTrialMin{10};
  constexpr double kFirstShare = 1.0 / 16;
  TRY_ASSIGN(const auto load, prefixed("--workload: ", run::kubernetes_load(plan.options)));
  const std::uint64_t nodes = load.nodes.value_or(load::KubernetesModel::kSupportedNodes);
  TRY(prefixed("--workload: ", run::check_object_count(load.model.mix(nodes))));
  // A rate has three digits. It is rounded up, or the search would end just short of those nodes.
  const double per_node = load.model.per_node_per_s();
  SearchOptions& search = plan.search;
  search.highest_per_s = analysis::rounded_rate(static_cast<double>(nodes) * per_node);
  for (double rate = search.highest_per_s;
       std::round(search.highest_per_s / per_node) < static_cast<double>(nodes);) {
    rate *= 1.0005;
    search.highest_per_s = analysis::rounded_rate(rate);
  }
  search.first_per_s = kFirstShare * search.highest_per_s;
  if (!plan.options.given("measure")) {
    search.short_s =
        std::max(search.short_s,
                 Seconds(std::max(kTrialMin, run::shortest_window(search.highest_per_s))).count());
  }
  return plan.options.give("workload", "kubernetes");
}

}  // namespace

load::Duration default_window(load::Duration within) {
  constexpr int kWindowsPerBudget = 120;
  return std::max(std::chrono::floor<std::chrono::seconds>(within / kWindowsPerBudget), 1s);
}

Result<SweepRun> SearchPlan::run_of(const TrialRequest& trial, ClusterState state,
                                    std::span<const analysis::SweepRow> earlier,
                                    const Place& place) const {
  const bool is_open = trial.rate_per_s > 0;
  run::LoadRequest request{.measure = std::chrono::round<load::Duration>(Seconds(trial.measure_s))};
  if (state == ClusterState::kWarm && options.text("warmup") == "auto") {
    request.warmup = run::kLeadIn;
  }
  if (trial.lead_in_s > 0 && (request.warmup || options.text("warmup") != "auto")) {
    request.warmup = std::max(request.warmup ? *request.warmup : options.duration("warmup"),
                              std::chrono::round<load::Duration>(Seconds(trial.lead_in_s)));
  }
  std::string name = is_bench ? "-closed" : fmt::format("-closed-{}", options.count("threads"));
  if (is_open) {
    request.rate_per_s = trial.rate_per_s;
    name = fmt::format("-open-{:.10g}", trial.rate_per_s);
  }
  if (trial.clients > 0) {
    request.clients = trial.clients;
  }
  auto repeat = static_cast<std::uint64_t>(
      1 + std::ranges::count_if(earlier, [&trial](const analysis::SweepRow& row) {
        return row.offered_per_s == trial.rate_per_s;
      }));
  if (trial.round > 0) {
    name = fmt::format("{}-{}", is_open ? name : "", to_string(trial.purpose));
    repeat = trial.round;
  }
  TRY_ASSIGN(auto plan, run::plan_request(request, options, argument, place));
  if (is_open && !options.given("max-inflight")) {
    const double merged = trial.pass > 0 ? Seconds(kCheckLength).count() / trial.measure_s : 1;
    request.in_flight = in_flight_limit(plan, earlier, search.target, std::max(1.0, merged));
    // If the workload does not allow a higher limit, the result names the one that stays.
    if (auto raised = *request.in_flight > plan.load.outstanding
                          ? run::plan_request(request, options, argument, place)
                          : Error{}) {
      plan = *std::move(raised);
    }
  }
  SweepRun run =
      at_point({.system = system, .conditions = system + name, .repeat = repeat}, std::move(plan));
  // The memory and the database file of an earlier size would be taken for this one's.
  run.session.reuses_nodes = !(is_open && run.session.objects.model && run.session.starts_nodes);
  run.session.target = search.target;
  if (is_interleaved) {
    prepare_for_freeze(run.session);
  }
  if (run.session.fleet) {
    // Abandoned nodes end at this limit. It must cover the transfers, which `within` does not.
    constexpr double kAroundTrialS = 30;
    run.session.start.limit = std::chrono::ceil<std::chrono::seconds>(
        (within + load::kWarmupMax) * (1 + kAroundTrialS / std::max(1.0, search.short_s)));
  }
  if ((is_open || trial.round > 0) && !trial.with_baseline) {
    run.session.stub_program.clear();
  }
  return run;
}

std::string SearchPlan::command_of(const run::Plan& session) const {
  // Selecting turns the defaults in which this command differs from `run` into flags.
  Options own = options.select([](const OptionSpec& spec) {
    return spec.scope != OptionSpec::Scope::kOutput && spec.loop != OptionSpec::Loop::kClosed &&
           spec.name != "max-inflight" && spec.name != "port-base";
  });
  if (const auto p99 = search.target.p99_max_ns; p99 && !own.given("p99")) {
    CHECK(own.give("p99", format_duration(load::Duration{*p99})).ok());
  }
  std::string command = "raftperf run " + system_words(session, own);
  for (const char* name : {"nodes", "profile", "durability", "fault"}) {
    if (own.given(name)) {
      command += flag_text(name, own.text(name));
    }
  }
  const load::ScheduleOptions& schedule = session.load.schedule;
  return fmt::format(
      "{} --max-inflight {} --warmup {} --measure {}", command, session.load.outstanding,
      options.text("warmup") == "auto" ? "auto" : format_duration(schedule.warmup),
      format_duration(search.has_fixed_length
                          ? schedule.measure
                          : std::max<load::Duration>(schedule.measure, kCheckLength)));
}

bool SearchPlan::can_lift_limit(const TrialRequest& trial, const SweepRun& run,
                                std::vector<analysis::SweepRow> rows, const Place& place) const {
  const std::uint32_t limit = run.session.load.outstanding;
  // No reference trial is repeated. If the row has another limit, the server accepted no more.
  if (trial.purpose == analysis::Purpose::kReference || rows.back().max_inflight != limit ||
      !analysis::InFlightDemand(rows, search.target)
           .held_back(analysis::judge_trial(rows.back(), search.target))) {
    return false;
  }
  rows.back().trial = to_string(analysis::Purpose::kLimited);
  const auto again = run_of(trial, ClusterState::kWarm, rows, place);
  return again && again->session.load.outstanding > limit;
}

std::string fit_into(run::FreeBytes free, SearchPlan& plan, const Place& place) {
  for (auto& [resource, bytes] : free) {
    bytes -= bytes / 10;  // The nodes take some before their preload is checked.
  }
  SearchOptions& search = plan.search;
  double rate = search.highest_per_s;
  while (search.first_per_s > 0 && rate >= lowest_rate(search)) {
    const auto trial = plan.run_of({.rate_per_s = rate, .measure_s = search.short_s},
                                   ClusterState::kWarm, {}, place);
    if (!trial || !trial->session.starts_here()) {
      break;
    }
    if (run::check_room_here(trial->session, free)) {
      return std::exchange(search.highest_per_s, rate) == rate
                 ? ""
                 : fmt::format(
                       "the search ends at {} nodes, since this machine lacks the memory or disk "
                       "space for more",
                       trial->session.objects.model.value().nodes);
    }
    rate = analysis::rounded_rate(0.97 * rate);
  }
  return "";
}

Result<void> plan_slices(SearchPlan& plan, const Place& place) {
  TRY_ASSIGN(const auto first,
             plan.run_of({.measure_s = plan.search.short_s}, ClusterState::kCold, {}, place));
  // A fleet has room for one cluster.
  plan.stays = !first.session.starts_nodes || first.session.starts_here();
  plan.is_interleaved = !first.session.starts_nodes || survives_freeze(first.session);
  plan.is_sliced = can_be_sliced(first.session);
  return {};
}

namespace {

/// A search prefers the profile in which all systems do alike, unless that cannot serve the load.
Options with_fitting_profile(Options options, const std::string& system, const Place& place) {
  if (const auto found = cluster::find_system(place.root, system)) {
    options.replace("profile", run::choose_profile(options, *found));
  } else if (!options.given("profile")) {
    options.reset("profile");
  }
  return options;
}

}  // namespace

Result<SearchPlan> plan_search(const std::string& system, const Options& options,
                               const SearchGoal& goal, const Place& place) {
  SearchPlan plan{.system = name_of(system, place),
                  .argument = system,
                  .options = with_fitting_profile(options, system, place),
                  .search = {.target = goal.target,
                             .precision = goal.precision,
                             .finds_limit = goal.finds_limit},
                  .within = goal.within};
  const load::Duration window =
      options.given("measure") ? options.duration("measure") : default_window(plan.within);
  plan.search.short_s = Seconds(window).count();
  plan.search.clients_min = options.count(options.given("threads") ? "threads" : "workers");
  plan.search.has_fixed_length = run::is_kubernetes(options) || options.given("fault");
  TRY(run::is_kubernetes(options) ? plan_in_nodes(plan) : Result<void>());
  TrialRequest trial{.measure_s = plan.search.short_s};
  TRY_ASSIGN(const auto closed, plan.run_of(trial, ClusterState::kCold, {}, place));
  constexpr std::uint64_t kManyClients = 16'000;
  if (!options.given("max-inflight") && !has_scarce_slots(closed.session) &&
      closed.session.load.workload.mix.empty() &&
      plan.run_of({.measure_s = trial.measure_s, .clients = kManyClients}, ClusterState::kWarm, {},
                  place)) {
    plan.search.clients_allowed = kManyClients;
  }
  if (const auto admitted = run::admission_limit(closed.session)) {
    // Rounded down to thousands, so that 4,096 clients do not challenge 4,000.
    plan.search.clients_admitted = *admitted - (*admitted > 1000 ? *admitted % 1000 : 0);
  }
  trial.rate_per_s = lowest_rate(plan.search);
  TRY_ASSIGN(const auto open, plan.run_of(trial, ClusterState::kWarm, {}, place));
  TRY(run::check_timed_parts(options, open.session));
  const load::Duration least = kRunsMin * sweep::Timetable().expected(system, closed.length());
  if (plan.within < least) {
    return Error::invalid("--within {}: {} runs alone take more time", format_duration(plan.within),
                          kRunsMin)
        .advise("give at least {}",
                format_duration(std::chrono::ceil<std::chrono::seconds>(least)));
  }
  return plan;
}

}  // namespace raftperf::experiment
