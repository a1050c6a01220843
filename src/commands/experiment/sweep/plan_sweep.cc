// SPDX-License-Identifier: Apache-2.0
#include "experiment/sweep/plan_sweep.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>

#include "base/nearest.h"
#include "base/prefixed.h"
#include "base/text_input.h"
#include "base/units.h"
#include "config/server_secrets.h"
#include "plan/admission_limit.h"
#include "plan/make_plan.h"
#include "plan/plan_faults.h"
#include "plan/plan_placement.h"
#include "plan/plan_system.h"

namespace raftperf::experiment {
namespace {

using run::kSim;

/// A plan of the user's; else one of those that come with the tool, as sweep/local.toml.
Result<std::string> read_text(const std::string& file, const std::filesystem::path& root) {
  std::error_code ignored;
  const bool is_own = std::filesystem::exists(file, ignored);
  auto text = read_text_file(is_own ? std::filesystem::path(file) : root / file);
  return text || is_own
             ? std::move(text)
             : Error::not_found("{}: no such file", file).advise("example: sweep/local.toml");
}

/// What else happens to be built must not change how the wanted systems are measured. If one of
/// them is not built, the whole list stays for the error.
void narrow_to(const std::vector<std::string>& wanted, std::vector<std::string>& built,
               const Place& place) {
  std::set<std::string> names;
  for (const std::string& system : wanted) {
    names.insert(name_of(system, place));
  }
  const auto is_built = [&built](const std::string& name) {
    return std::ranges::count(built, name) > 0;
  };
  if (!names.empty() && std::ranges::all_of(names, is_built)) {
    std::erase_if(built, [&names](const std::string& name) { return !names.contains(name); });
  }
}

/// The plan that `file` extends: the one that the user chose, or else the one that it names.
Result<sweep::PlanText> base_of(const std::string& file, const std::string& named,
                                const std::string& chosen, const Place& place) {
  if (chosen.empty() && named.empty()) {
    return sweep::PlanText();
  }
  const std::string base =
      chosen.empty() ? (std::filesystem::path(file).parent_path() / named).string() : chosen;
  TRY_ASSIGN(std::string text, read_text(base, place.root));
  return sweep::PlanText{.file = base, .text = std::move(text)};
}

Result<sweep::Plan> read_plan(const std::string& file, const std::vector<std::string>& wanted,
                              const Options& flags, const Place& place, const std::string& base) {
  TRY_ASSIGN(const auto text, read_text(file, place.root));
  TRY_ASSIGN(const auto catalogue, cluster::SystemCatalogue::scan(place.root));
  // Broken ones too: what is wrong with them is said when their runs are planned.
  sweep::Vocabulary vocabulary{.systems = catalogue.names, .built = {}};
  for (const cluster::SystemDescriptor& system : catalogue.systems) {
    // Planning a run on a fleet does its own check.
    const bool is_for_fleet =
        flags.text("on") == "fleet" && std::ranges::count(wanted, system.name) > 0;
    if (!system.is_floor && (is_for_fleet || cluster::find_executable(system, place.build).built)) {
      vocabulary.built.push_back(system.name);
    }
    if (system.groups.is_supported) {
      vocabulary.with_groups.push_back(system.name);
    }
  }
  vocabulary.systems.emplace_back(kSim);
  const auto describe = [&](const std::filesystem::path& path) -> Result<sweep::Described> {
    TRY_ASSIGN(const auto system, cluster::find_system(place.root, path.string()));
    return sweep::Described{.system = system.name, .description = path.string()};
  };
  vocabulary.describe = [&](const std::string& path) {
    return describe(std::filesystem::path(file).parent_path() / path);
  };
  vocabulary.base = [&](const std::string& named) { return base_of(file, named, base, place); };
  std::map<std::string, std::string> descriptions;
  for (const std::string& path : wanted) {
    if (sweep::is_path(path)) {
      TRY_ASSIGN(const auto described, describe(path));
      descriptions[described.system] = path;
      vocabulary.with_groups.push_back(
          described.system);  // Or its runs are refused with the reason.
      for (auto* names : {&vocabulary.systems, &vocabulary.built}) {
        std::erase(*names, described.system);
        names->push_back(described.system);
      }
    }
  }
  narrow_to(wanted, vocabulary.built, place);
  TRY_ASSIGN(auto plan, sweep::parse_plan(text, file, vocabulary));
  for (sweep::SystemPlan& each : plan.systems) {
    if (descriptions.contains(each.system)) {
      each.description = descriptions.at(each.system);
    }
    if (const auto system = cluster::find_system(place.root, each.argument())) {
      each.public_knobs = record::public_knobs(*system);
    }
  }
  for (const OptionSpec& spec : record::all_options()) {
    if (flags.source(spec.name) == "flag" && spec.concerns_run()) {
      TRY(prefixed(fmt::format("--{} ", spec.name),
                   record::check_one_load(spec, flags.text(spec.name))));
      sweep::override_option(plan, std::string(spec.name), flags.text(spec.name));
    }
  }
  return plan;
}

/// Leaves in a plan only the systems that were asked for.
Result<void> keep_systems(sweep::Plan& plan, const std::vector<std::string>& wanted,
                          const Options& flags, const Place& place) {
  std::vector<std::string> planned;
  for (const sweep::SystemPlan& system : plan.systems) {
    planned.push_back(system.system);
  }
  const auto has = [](const std::vector<std::string>& names, const std::string& name) {
    return std::find(names.begin(), names.end(), name) != names.end();
  };
  for (const std::string& name : wanted) {
    if (!has(planned, name)) {
      if (const auto system = cluster::find_system(place.root, name)) {
        TRY(run::check_built(*system, flags, place));
      }
      return Error::invalid("system {} is not in the plan, which has {}{}", in_quotes(name),
                            fmt::join(planned, ", "), did_you_mean(name, planned));
    }
  }
  if (!wanted.empty()) {
    std::erase_if(plan.systems, [&](const auto& each) { return !has(wanted, each.system); });
  }
  return {};
}

/// Systems whose own classes differ get one that all of them have, unless the plan chose.
void make_fair(sweep::Plan& plan, const Place& place) {
  std::vector<std::string> systems;
  std::set<std::string> classes;
  for (const sweep::SystemPlan& each : plan.systems) {
    if (std::any_of(each.settings.begin(), each.settings.end(),
                    [](const sweep::Setting& one) { return one.option == "durability"; })) {
      return;
    }
    systems.push_back(each.argument());
    if (const auto system = cluster::find_system(place.root, each.argument());
        system && !is_service(*system)) {
      classes.insert(system->default_durability);
    }
  }
  const std::string common = classes.size() > 1 ? common_durability(systems, place) : "";
  if (!common.empty()) {
    sweep::override_option(plan, "durability", common);
  }
}

/// Where the plan says what the error is about: "--burst belongs to ..." is at `burst`.
std::string place_of(const std::string& error, const sweep::Point& point) {
  for (const sweep::Point::Value& value : point.values) {
    const std::string flag = "--" + value.option;
    if (value.line > 0 && (error.starts_with(flag + " ") || error.starts_with(flag + ":"))) {
      return fmt::format("{}: {}: ", value.line, record::option_key(value.option));
    }
  }
  return " " + point.conditions + ": ";
}

Result<Options> options_at(const sweep::Point& point, const Options& flags) {
  Options options = flags;
  for (const sweep::Point::Value& value : point.values) {
    if (point.system == kSim && value.option == "port-base") {
      continue;
    }
    TRY(options.set(value.option, value.text));
  }
  return options;
}

Result<SweepRun> plan_run(const sweep::Plan& plan, const sweep::Point& point, const Options& flags,
                          const Place& place) {
  std::vector<std::string> all;
  std::ranges::transform(plan.systems, std::back_inserter(all), &sweep::SystemPlan::argument);
  const std::string& system =
      std::ranges::find(plan.systems, point.system, &sweep::SystemPlan::system)->argument();
  TRY_ASSIGN(Options options, options_at(point, flags));
  if (std::ranges::any_of(all, sweep::is_path)) {
    options = options_for(system, all, std::move(options), place);
  }
  TRY_ASSIGN(auto session, run::make_plan(options, system, place));
  run::make_room_for_outages(session);
  TRY(run::check(session.load));
  for (const auto& [option, redacted] :
       {std::pair("set", point.redacted_set), std::pair("server_flags", point.redacted_flags)}) {
    if (record::has_numbered_secret(redacted)) {
      std::ranges::find(session.options, option, &record::OptionRecord::name)->value = redacted;
    }
  }
  return at_point(point, std::move(session));
}

/// The seed of the arrivals is that of the order as well.
std::uint64_t seed_of(const sweep::Plan& plan, const Options& flags) {
  for (const sweep::Setting& setting : plan.systems.front().settings) {
    if (setting.option == "seed") {
      return *parse_count(setting.values.front());
    }
  }
  return flags.count("seed");
}

}  // namespace

Result<sweep::Plan> read_sweep(const std::string& file, const std::vector<std::string>& systems,
                               const Options& flags, const Place& place, const std::string& base) {
  TRY_ASSIGN(auto wanted, distinct_systems(systems, place));
  TRY_ASSIGN(auto plan, read_plan(file, wanted, flags, place, base));
  if (!flags.given("durability")) {
    make_fair(plan, place);  // by all that the plan names: those left out may be measured later
  }
  for (std::string& system : wanted) {
    system = name_of(system, place);
  }
  TRY(keep_systems(plan, wanted, flags, place));
  return plan;
}

Result<std::vector<SweepRun>> plan_runs(const sweep::Plan& plan, const std::string& file,
                                        const Options& flags, const Place& place) {
  TRY_ASSIGN(const auto points,
             prefixed(file + ": ", sweep::points_in_order(plan, seed_of(plan, flags))));
  for (const sweep::Point& point : points) {  // Before any plan: a driver may start threads.
    if (const auto options = options_at(point, flags)) {
      run::reserve_namespaces(*options);
    }
  }
  std::vector<SweepRun> runs;
  runs.reserve(points.size());
  for (const sweep::Point& point : points) {
    auto run = plan_run(plan, point, flags, place);
    if (!run) {
      return run.failure().prefixed("{}:{}", file, place_of(run.error(), point));
    }
    runs.push_back(*std::move(run));
  }
  return runs;
}

Result<std::vector<SweepRun>> plan_sweep(const std::string& file,
                                         const std::vector<std::string>& systems,
                                         const Options& flags, const Place& place,
                                         const std::string& base) {
  TRY_ASSIGN(const auto plan, read_sweep(file, systems, flags, place, base));
  return plan_runs(plan, file, flags, place);
}

}  // namespace raftperf::experiment
