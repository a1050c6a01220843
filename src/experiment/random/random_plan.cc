// SPDX-License-Identifier: Apache-2.0
#include "experiment/random/random_plan.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "base/json_text.h"
#include "base/units.h"
#include "host/namespaces.h"
#include "plan/make_plan.h"
#include "plan/plan_preset.h"

namespace raftperf::experiment {
namespace {

using std::chrono::milliseconds;

bool has_own_load(const Options& flags) {
  return flags.given("mode") || flags.first_given([](const OptionSpec& spec) {
    return spec.loop != OptionSpec::Loop::kBoth;
  }) != nullptr;
}

/// The timeout changes in proportion to a fast knob that the user has set.
milliseconds election_timeout_of(const cluster::SystemDescriptor& system,
                                 const run::Settings& given) {
  double factor = 0;
  for (const auto& [name, fast] : system.elections.fast) {
    const ValueType::Kind kind = system.knobs.at(name).range.kind;
    const auto usual = number_of(kind, fast);
    if (const auto own = given.contains(name) ? number_of(kind, given.at(name)) : Error{};
        own && usual && *usual > 0) {
      factor = std::max(factor, static_cast<double>(*own) / static_cast<double>(*usual));
    }
  }
  return std::max(milliseconds{10}, std::chrono::round<milliseconds>(system.elections.timeout *
                                                                     (factor > 0 ? factor : 1)));
}

Result<void> plan_pace(const cluster::SystemDescriptor& system, RandomPlan& plan) {
  TRY_ASSIGN(const run::Settings given, run::parse_settings(plan.flags.text("set")));
  plan.fast_elections = system.elections.fast;
  plan.frequent_snapshots = system.snapshots.frequent;
  if (plan.fast_elections.empty()) {
    plan.left_out.emplace_back("fast elections: the description has no elections.fast");
  }
  if (plan.frequent_snapshots.empty()) {
    plan.left_out.emplace_back("frequent snapshots: the description has no snapshots.frequent");
  }
  for (const auto& [name, value] : given) {
    plan.fast_elections.erase(name);
    plan.frequent_snapshots.erase(name);
  }
  Repertoire& repertoire = plan.repertoire;
  const milliseconds timeout = repertoire.election_timeout = election_timeout_of(system, given);
  repertoire.start_up = milliseconds{runs_on_jvm(system) ? 3000 : 0};
  repertoire.window = plan.flags.given("measure")
                          ? std::chrono::floor<milliseconds>(plan.flags.duration("measure"))
                          : std::max(milliseconds{10'000}, 30 * timeout + 2 * repertoire.start_up);
  if (repertoire.window < 10 * timeout) {
    return Error{fmt::format("--measure: a round needs ten election timeouts; use at least {}",
                             format_duration(10 * timeout))};
  }
  if (const auto most = system.in_flight_max.value_or(0); most > 0) {
    repertoire.clients_max = std::min(repertoire.clients_max, static_cast<std::uint32_t>(most));
  }
  return {};
}

/// "--fault x: reason" as "reason".
std::string without_option(const std::string& error) {
  const std::size_t colon = error.find(": ");
  return colon == std::string::npos ? error : error.substr(colon + 2);
}

void plan_checks(const std::string& consistency, const Place& place, RandomPlan& plan) {
  std::vector<std::string>& checks = plan.repertoire.checks;
  if (plan.flags.given("check")) {
    checks = {plan.flags.text("check")};
    return;
  }
  for (const std::string& check : {std::string("writes"), consistency}) {
    const auto tried = plan.run_of({.check = check}, place);
    if (tried && tried->load.check != run::HistoryCheck::kNoReads) {
      checks.push_back(check);
    } else {
      plan.left_out.push_back(
          fmt::format("--check {}: {}", check,
                      tried ? "the profile has no reads" : without_option(tried.error())));
    }
  }
  if (checks.empty()) {
    checks = {"off"};  // The totals are still compared.
  }
}

using FaultsBySize = std::map<int, std::vector<std::string>>;

/// The names of the faults that no size allows are added to their reason.
FaultsBySize possible_of(const std::vector<std::string>& candidates, const std::vector<int>& sizes,
                         const Place& place, const RandomPlan& plan,
                         std::map<std::string, std::vector<std::string>>& by_reason) {
  FaultsBySize possible;
  for (const std::string& entry : candidates) {
    std::vector<std::string> errors;
    for (const int nodes : sizes) {
      Repertoire single = plan.repertoire;
      single.faults = {{nodes, {entry}}};
      RandomRound round = draw_round(single, 0, 0);
      // The last entry is of this fault, even after one that starts an election.
      round.faults = {round.faults.back()};
      if (const auto tried = plan.run_of(round, place)) {
        possible[nodes].push_back(entry);
      } else {
        errors.push_back(tried.error());
      }
    }
    if (errors.size() == sizes.size()) {
      by_reason[without_option(errors.back())].push_back(entry.substr(0, entry.find(':')));
    }
  }
  return possible;
}

/// "disk-full-leader" and "disk-full-follower" as "disk-full-*".
std::vector<std::string> by_family(const std::vector<std::string>& names) {
  std::vector<std::string> families;
  for (const std::string& name : names) {
    const std::size_t dash = name.rfind('-');
    const std::string stem = name.substr(0, dash + 1);
    const bool is_whole =
        std::ranges::count(names, stem + "leader") + std::ranges::count(names, stem + "follower") ==
        2;
    const std::string shown = is_whole ? stem + "*" : name;
    if (std::ranges::count(families, shown) == 0) {
      families.push_back(shown);
    }
  }
  return families;
}

/// `plain` is a run without faults, in the durability class of the rounds.
std::vector<std::string> candidates_for(const run::Plan& plain, const RandomPlan& plan,
                                        fault::Rounds rounds) {
  std::vector<std::string> entries = candidate_faults(plan.repertoire.election_timeout, rounds);
  std::erase_if(entries, [&](const std::string& entry) {
    if (entry.find("{node}") != std::string::npos) {
      return !plain.status_protocol.is_untold();
    }
    const fault::Schedule alone{{.name = entry.substr(0, entry.find(':'))}};
    if (plain.status_protocol.is_untold() && needs(alone, &fault::Needs::leader)) {
      return true;
    }
    // Class page-cache promises nothing about a power loss.
    return entry.starts_with("power-loss") && plain.durability == "page-cache";
  });
  return entries;
}

Result<void> plan_possible_faults(const std::vector<int>& sizes, const Place& place,
                                  RandomPlan& plan) {
  // A request of a round may take ten election timeouts, and no option takes more than a day.
  if (const auto timeout = plan.repertoire.election_timeout;
      std::max<load::Duration>(10 * timeout, plan.repertoire.window) > std::chrono::hours{24}) {
    return Error{fmt::format(
        "--random: an election timeout of {} is too long for a round; lower it with --set",
        format_duration(timeout))};
  }
  using enum fault::Rounds;
  Options options = plan.flags;
  TRY_ASSIGN(const run::Plan plain, run::make_plan(options, plan.system, place));
  std::map<std::string, std::vector<std::string>> by_reason;
  const auto possible = [&](fault::Rounds rounds) {
    return possible_of(candidates_for(plain, plan, rounds), sizes, place, plan, by_reason);
  };
  if (plain.status_protocol.is_untold()) {
    plan.left_out.emplace_back(
        "faults that name a role: the description has no leader.status_path, or another way to "
        "find the leader");
  }
  plan.repertoire.faults = possible(kGeneral);
  plan.repertoire.storage_faults = possible(kStorage);
  std::erase_if(plan.repertoire.storage_faults,
                [&plan](const auto& size) { return !plan.repertoire.faults.contains(size.first); });
  if (plan.repertoire.faults.empty()) {
    return Error{"--random: no fault is possible: " + by_reason.begin()->first};
  }
  for (const auto& [reason, names] : by_reason) {
    plan.left_out.push_back(fmt::format("{}: {}", fmt::join(by_family(names), ", "), reason));
  }
  return {};
}

/// A TOML string. JSON's escapes are valid there.
std::string toml_string(const std::string& text) { return json_text(record::Json(text), -1); }

std::string absolute_path(const std::string& path) {
  std::error_code ignored;
  return std::filesystem::absolute(path, ignored).lexically_normal();
}

}  // namespace

RandomRound RandomPlan::round(std::uint64_t number) const {
  RandomRound drawn = draw_round(repertoire, seed, number);
  if (has_own_load(flags)) {
    drawn.rate = drawn.clients = 0;
  }
  return drawn;
}

Result<run::Plan> RandomPlan::run_of(const RandomRound& round, const Place& place) const {
  const std::string timeout =
      format_duration(std::max(milliseconds{1000}, 10 * repertoire.election_timeout));
  std::map<std::string, std::string> drawn{{"cluster-size", std::to_string(round.nodes)},
                                           {"check", round.check},
                                           {"fault", fmt::to_string(fmt::join(round.faults, ","))},
                                           {"leader", "any"},
                                           {"warmup", "0s"},
                                           {"measure", format_duration(repertoire.window)},
                                           {"timeout", timeout}};
  if (round.check == "writes" && has_uniform_profile) {
    drawn.emplace("profile", "uniform");  // Its ledger shows the most, over whichever protocol.
  }
  if (round.rate > 0 && !has_own_load(flags)) {
    // Bursts make operations on one key overlap.
    drawn.insert({{"rate", std::to_string(round.rate)}, {"burst", "4"}});
  } else if (round.clients > 0 && !has_own_load(flags)) {
    drawn.emplace("threads", std::to_string(round.clients));
  }
  Options options = flags;
  for (const auto& [option, value] : drawn) {
    TRY(flags.given(option) || value.empty() ? Result<void>() : options.give(option, value));
  }
  TRY_ASSIGN(run::Settings knobs, run::parse_settings(flags.text("set")));
  knobs.insert(fast_elections.begin(), fast_elections.end());
  if (round.has_frequent_snapshots) {
    knobs.insert(frequent_snapshots.begin(), frequent_snapshots.end());
  }
  TRY(options.give("set", run::to_text(knobs)));
  TRY_ASSIGN(run::Plan plan, run::make_plan(options, system, place));
  plan.stub_program.clear();    // Latency is not judged, so it needs no baseline.
  plan.may_stop_slowly = true;  // A node hands its leadership over less easily under such faults.
  return plan;
}

std::string RandomPlan::config_of(const run::Plan& run) const {
  std::string text =
      fmt::format("system = {}\n",
                  toml_string(cluster::is_system_path(system) ? absolute_path(system) : system));
  for (const auto& [option, value, source] : run.options) {
    if ((source == "flag" || source == "environment") && option != "out" && !value.empty()) {
      const bool is_path = option == "executable" && value.find('/') != std::string::npos;
      text += fmt::format("{} = {}\n",
                          option.find('.') == std::string::npos ? option : toml_string(option),
                          toml_string(is_path ? absolute_path(value) : value));
    }
  }
  return text;
}

Result<RandomPlan> plan_random(const std::string& system, const Options& flags, std::uint64_t seed,
                               const Place& place) {
  if (flags.given("fault")) {
    return Error{"--random: it draws its own faults; omit --fault"};
  }
  const Error not_here{
      "--random: each round starts a new cluster on this machine; omit --nodes and --on fleet"};
  if (flags.has_value("nodes") || flags.text("on") == "fleet") {
    return not_here;
  }
  (void)cluster::acquire_namespace_privilege();
  Options options = flags;
  TRY_ASSIGN(const run::Plan plain, run::make_plan(options, system, place));
  if (!plain.servers || !plain.starts_here()) {
    return not_here;
  }
  const cluster::SystemDescriptor& servers = *plain.servers;
  RandomPlan plan{.system = system, .flags = flags, .seed = seed, .name = plain.system};
  if (const auto memory = servers.durability.find("memory"); !flags.given("durability") &&
                                                             memory != servers.durability.end() &&
                                                             !memory->second.forgets_log) {
    TRY(plan.flags.give("durability", "memory"));  // A disk may be too slow for fast elections.
  }
  plan.has_uniform_profile = servers.profiles.contains("uniform");
  TRY(plan_pace(servers, plan));
  plan_checks(servers.profiles.at(plain.profile).consistency, place, plan);
  TRY(plan_possible_faults(
      flags.given("cluster-size") ? std::vector{plain.nodes()} : std::vector{3, 5}, place, plan));
  return plan;
}

}  // namespace raftperf::experiment
