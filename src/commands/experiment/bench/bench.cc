// SPDX-License-Identifier: Apache-2.0
#include "experiment/bench/bench.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "analysis/capacity.h"
#include "analysis/findings.h"
#include "experiment/search/strategy.h"
#include "plan/plan_placement.h"

namespace raftperf::experiment {

using namespace std::chrono_literals;

Problems remove_missing(std::vector<std::string>& systems, const Options& options,
                        const Place& place) {
  Problems missing;
  const std::vector<std::string> all = systems;
  for (const std::string& name : all) {
    const auto system = cluster::find_system(place.root, name);
    // Not found: `sim`, or a mistake that the plan names.
    if (!system || is_service(*system) ||
        options_for(name, all, options, place).has_value("nodes")) {
      continue;
    }
    if (const auto available = run::availability(*system, options, place); !available.built) {
      missing[system->name] = available.remedy;
      std::erase(systems, name);
    }
  }
  return missing;
}

load::Duration default_bench_time(const Options& options, std::size_t systems) {
  // The default makes room for longer trials and a fixed warm-up.
  const load::Duration extra = options.text("warmup") == "auto" ? 0s : options.duration("warmup");
  // One system takes two minutes, including its self-test. A comparison has more runs for the
  // throughput.
  const int windows = systems > 1 ? 180 : 110;
  return windows * std::max<load::Duration>(options.duration("measure"), 1s) + 25 * extra;
}

Result<std::vector<SearchPlan>> plan_bench(const std::vector<std::string>& systems,
                                           const Options& options, const SearchGoal& goal,
                                           const Place& place) {
  TRY_ASSIGN(const auto distinct, distinct_systems(systems, place));
  const std::string durability = distinct.size() > 1 ? common_durability(distinct, place) : "";
  std::vector<SearchPlan> plans;
  std::set<std::string> protocols_at_nodes;
  for (const std::string& system : distinct) {
    Options own = options_for(system, distinct, options, place);
    const auto found = cluster::find_system(place.root, system);
    if (found && !is_service(*found) && !own.given("durability") && !own.has_value("nodes")) {
      own.replace("durability", durability);
    }
    if (found && own.has_value("nodes") && protocols_at_nodes.insert(found->protocol).second &&
        protocols_at_nodes.size() > 1) {
      return Error::invalid("--nodes names one cluster, but the systems use different protocols")
          .advise("set `nodes` in each description instead");
    }
    TRY_ASSIGN(auto plan, plan_search(system, own, goal, place));
    plan.is_bench = true;
    TRY(distinct.size() > 1 ? plan_slices(plan, place) : Result<void>());
    plans.push_back(std::move(plan));
  }
  return plans;
}

conclude::Statements run_bench(const std::vector<SearchPlan>& plans, const Context& context,
                               sweep::SweepFolder& folder, Problems& problems) {
  conclude::Statements statements;
  if (!problems.empty()) {
    statements.push_back(conclude::statement(
        "no_cluster", fmt::format("{} could not be measured", problems.begin()->first)));
  }
  Series series(context, folder);
  SearchStrategy strategy(plans, series,
                          static_cast<std::uint64_t>(context.now().time_since_epoch().count()));
  series.run(strategy.bench());
  const auto& systems = strategy.concluded();
  for (std::size_t i = 0; i < plans.size(); ++i) {
    const SystemSearch& system = systems[i];
    if (!system.problem().empty()) {
      problems[plans[i].system] = system.problem();
      statements.push_back(system.ending().value());
    } else if (const auto found = analysis::capacity_of(system.rows(), plans[i].search.target);
               plans[i].search.finds_limit && !system.has_ended() && !context.signals.stopping() &&
               !found.within_target && is_lower_bound(found.bound)) {
      // The headline names the limit.
      problems[plans[i].system] = "no usable figure: the machine or the client was the limit";
      statements.push_back(conclude::statement("no_figure"));
    }
  }
  if (context.signals.stopping()) {
    statements.push_back(conclude::statement(
        "command_interrupted", "The benchmark was interrupted, so its figures are incomplete"));
  }
  return series.completed(std::move(statements));
}

}  // namespace raftperf::experiment
