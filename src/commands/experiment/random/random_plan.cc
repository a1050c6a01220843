// SPDX-License-Identifier: Apache-2.0
#include "experiment/random/random_plan.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>

#include "base/json_text.h"
#include "base/units.h"
#include "findings/table.h"
#include "host/namespaces.h"
#include "plan/make_plan.h"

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

/// Empty unless the elections are very fast, and all their knobs are left to us and can be scaled.
run::Settings slowed_knobs(const cluster::SystemDescriptor& system, const run::Settings& fast) {
  if (fast.size() != system.elections.fast.size() || system.elections.timeout > milliseconds{200}) {
    return {};
  }
  run::Settings slow;
  for (const auto& [name, value] : fast) {
    const ValueType::Kind kind = system.knobs.at(name).range.kind;
    const auto number = number_of(kind, value);
    if (!number) {
      return {};
    }
    const std::int64_t scaled = *number * kSlowTimers;
    slow[name] = kind == ValueType::Kind::kTime ? format_duration(load::Duration{scaled})
                                                : std::to_string(scaled);
  }
  return cluster::resolve_knobs(system, slow) ? slow : run::Settings();
}

Result<void> plan_pace(const cluster::SystemDescriptor& system, RandomPlan& plan) {
  TRY_ASSIGN(const run::Settings given, run::parse_settings(plan.flags.text("set")));
  plan.fast_elections = system.elections.fast;
  if (plan.fast_elections.empty()) {
    plan.left_out.emplace_back("fast elections: the description has no elections.fast");
  }
  if (system.snapshots.frequent.empty()) {
    plan.left_out.emplace_back("frequent snapshots: the description has no snapshots.frequent");
  }
  for (const auto& [name, value] : given) {
    plan.fast_elections.erase(name);
  }
  RoundConfig& config = plan.config;
  plan.slow_elections = slowed_knobs(system, plan.fast_elections);
  config.has_slow_timers = !plan.slow_elections.empty() && !plan.flags.given("measure");
  const milliseconds timeout = config.election_timeout = election_timeout_of(system, given);
  plan.runs_on_jvm = runs_on_jvm(system);
  config.start_up = milliseconds{plan.runs_on_jvm ? 3000 : 0};
  config.request_timeout = plan.flags.given("timeout")
                               ? std::chrono::ceil<milliseconds>(plan.flags.duration("timeout"))
                               : std::max(milliseconds{1000}, 10 * timeout);
  config.window = plan.flags.given("measure")
                      ? std::chrono::floor<milliseconds>(plan.flags.duration("measure"))
                      : std::max(milliseconds{10'000}, 30 * timeout + 2 * config.start_up);
  if (config.window < 10 * timeout) {
    return Error::invalid("--measure: a round needs ten election timeouts")
        .advise("use at least {}", format_duration(10 * timeout));
  }
  if (const auto most = system.in_flight_max.value_or(0); most > 0) {
    config.clients_max = std::min(config.clients_max, static_cast<std::uint32_t>(most));
  }
  return {};
}

/// "--fault x: reason" as "reason".
std::string without_option(const std::string& error) {
  const std::size_t colon = error.find(": ");
  return colon == std::string::npos ? error : error.substr(colon + 2);
}

void plan_checks(const std::string& consistency, const Place& place, RandomPlan& plan) {
  std::vector<std::string>& checks = plan.config.checks;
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

/// The options of a round in profile `kv`.
std::map<std::string, std::string> store_options(const RandomRound& round, const Options& flags) {
  constexpr std::uint32_t kStoreBytes = 64U << 10U;  // A round may take a snapshot every 20 writes.
  constexpr std::uint32_t kUsualValueSize = 64;
  std::map<std::string, std::string> options{{"profile", "kv"}};
  if (round.check == "writes" && !flags.given("workload")) {
    options["keys"] = std::to_string(kStoreBytes / std::max(round.value_size, 4 * kUsualValueSize));
    options["reads"] = round.write_interval.count() > 0 ? "" : "20%";
  }
  return options;
}

/// Takes the variations that the user's own settings leave open.
Result<void> plan_variations(const cluster::SystemDescriptor& system, RandomPlan& plan) {
  TRY_ASSIGN(const run::Settings given, run::parse_settings(plan.flags.text("set")));
  const auto is_given = [&given](const auto& knob) { return given.contains(knob.first); };
  auto& variations = plan.config.variations;
  for (const auto& [name, variation] : system.variations) {
    for (const std::string& kind : variation.unsafe_with) {
      TRY(kind == kReads
              ? Result<void>()
              : prefixed(fmt::format("vary.{}.unsafe_with: ", name), fault::check_kind(kind)));
    }
    if (std::ranges::none_of(variation.knobs, is_given) &&
        (variation.nodes == 0 || !plan.flags.given("cluster-size"))) {
      variations.emplace(name, variation);
    }
  }
  Variation frequent{.knobs = system.snapshots.frequent};
  if (std::erase_if(frequent.knobs, is_given); !frequent.knobs.empty()) {
    variations.emplace(kFrequentSnapshots, frequent);
  }
  return {};
}

Result<void> plan_defects(const cluster::SystemDescriptor& system, RandomPlan& plan) {
  for (const auto& [name, defect] : plan.defects = system.defects) {
    for (const std::string& kind : defect.faults) {
      TRY(prefixed(fmt::format("defects.{}.faults: ", name), fault::check_kind(kind)));
    }
    for (const std::string& code : defect.findings) {
      if (conclude::find_definition(code) == nullptr) {
        return Error::invalid("defects.{}.findings: {} is no finding", name, in_quotes(code))
            .advise("use one such as node_exited");
      }
    }
  }
  return {};
}

using ByReason = std::map<std::string, std::vector<std::string>>;

/// The names of the faults that no size allows are added to their reason.
std::map<int, FaultTypes> possible_of(const FaultTypes& candidates, const std::set<int>& sizes,
                                      const Place& place, const RandomPlan& plan,
                                      ByReason& by_reason) {
  std::map<int, FaultTypes> possible;
  SeededRandom random(0);
  for (const FaultType entry : candidates) {
    std::vector<std::string> errors;
    for (const int nodes : sizes) {
      const DrawnFault fault = draw_argument(entry, plan.config, nodes, random).timed(0, 1);
      const RandomRound round{
          .nodes = nodes, .check = plan.config.checks.front(), .episodes = {{{fault}}}};
      if (const auto tried = plan.run_of(round, place)) {
        possible[nodes].push_back(entry);
      } else {
        errors.push_back(tried.error());
      }
    }
    if (errors.size() == sizes.size()) {
      by_reason[without_option(errors.back())].emplace_back(entry->name);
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

/// `base` is a run without faults, in the durability class of the rounds.
FaultTypes candidates_for(const run::Plan& base, const std::vector<std::string>& without) {
  FaultTypes entries = safe_for({.unsafe_with = without}, candidate_faults());
  std::erase_if(entries, [&](FaultType entry) {
    if (entry->drawn.find("{node}") != std::string_view::npos) {
      return !base.status_protocol.is_unreported();
    }
    const fault::Schedule alone{{.name = std::string(entry->name)}};
    if (base.status_protocol.is_unreported() && needs(alone, &fault::Needs::leader)) {
      return true;
    }
    // Class page-cache promises nothing about a power loss.
    return entry->name.starts_with("power-loss") && base.durability == "page-cache";
  });
  return entries;
}

Result<void> plan_possible_faults(const std::vector<std::string>& without, const Place& place,
                                  RandomPlan& plan) {
  // A request of a round may take ten election timeouts, and no option takes more than a day.
  if (const auto timeout = plan.config.election_timeout;
      std::max<load::Duration>(10 * timeout, plan.config.window) > std::chrono::hours{24}) {
    return Error::invalid("--random: an election timeout of {} is too long for a round",
                          format_duration(timeout))
        .advise("lower it with --set");
  }
  Options options = plan.flags;
  TRY_ASSIGN(const run::Plan base, run::make_plan(options, plan.system, place));
  if (base.status_protocol.is_unreported()) {
    plan.left_out.emplace_back(
        "faults that name a role: the description has no leader.status_path, or another way to "
        "find the leader");
  }
  RoundConfig& config = plan.config;
  config.sizes = plan.flags.given("cluster-size") ? std::vector{base.nodes()} : std::vector{3, 5};
  std::set<int> sizes(config.sizes.begin(), config.sizes.end());
  for (const auto& [name, variation] : config.variations) {
    sizes.insert(variation.nodes > 0 ? variation.nodes : config.sizes.front());
  }
  ByReason by_reason;
  config.faults = possible_of(candidates_for(base, without), sizes, place, plan, by_reason);
  std::erase_if(config.faults, [](const auto& each) { return !can_fill_round(each.second); });
  std::erase_if(config.sizes, [&](int size) { return !config.faults.contains(size); });
  std::erase_if(config.variations, [&config](const auto& each) {
    return each.second.nodes > 0 && !config.faults.contains(each.second.nodes);
  });
  if (config.sizes.empty()) {
    return Error::invalid("--random: no fault is possible: " +
                          (by_reason.empty() ? "--without leaves none" : by_reason.begin()->first));
  }
  if (!without.empty()) {
    plan.left_out.push_back(fmt::format("{}: --without", fmt::join(without, ", ")));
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
  RandomRound drawn = draw_round(config, seed, number);
  if (has_own_load(flags)) {
    drawn.rate = drawn.clients = 0;
    drawn.write_interval = {};
  }
  return drawn;
}

std::string RandomPlan::settings_text(const std::vector<std::string>& variations) const {
  run::Settings knobs;
  std::vector<std::string> words;
  for (const std::string& each : variations) {
    const Variation& variation = config.variations.at(each);
    knobs.insert(variation.knobs.begin(), variation.knobs.end());
    if (variation.nodes > 0) {
      words.push_back(fmt::format("--cluster-size {}", variation.nodes));
    }
  }
  for (const auto& [knob, value] : knobs) {
    words.push_back(fmt::format("{}={}", knob, value));
  }
  return fmt::to_string(fmt::join(words, " "));
}

Result<run::Plan> RandomPlan::run_of(const RandomRound& round, const Place& place) const {
  // The load ends with the last episode, which a slow recovery may put off.
  constexpr int kWindows = 3;
  const auto measure = std::min<milliseconds>(
      kWindows * (round.has_slow_timers ? config.slowed() : config).window, std::chrono::hours{24});
  std::map<std::string, std::string> drawn{
      {"cluster-size", std::to_string(round.nodes)},
      {"check", round.check},
      {"fault", fmt::to_string(fmt::join(round.faults(), ","))},
      {"leader", "any"},
      {"send-to", "all"},  // Two leaders overlap for less time than a client needs to move.
      {"warmup", "0s"},
      {"measure", format_duration(measure)},
      {"timeout", format_duration(config.request_timeout)},
      {"value-size", round.value_size > 0 ? std::to_string(round.value_size) : ""}};
  if (round.is_store || has_store_by_flags) {
    drawn.merge(store_options(round, flags));
  } else if (round.check == "writes" && has_uniform_profile) {
    drawn.emplace("profile", "uniform");  // Its ledger shows the most, over whichever protocol.
  }
  if (round.rate > 0 && !has_own_load(flags)) {
    // Bursts make operations on one key overlap. They also save cores for other rounds, since a
    // cluster's cost follows the number of its batches.
    const std::uint32_t bursts_per_s = round.check == "writes" || round.has_slow_timers ? 100 : 250;
    drawn.insert({{"rate", std::to_string(round.rate)},
                  {"burst", std::to_string(std::max(4U, round.rate / bursts_per_s))}});
  } else if (round.clients > 0 && !has_own_load(flags)) {
    drawn.emplace("threads", std::to_string(round.clients));
  } else if (round.write_interval.count() > 0) {
    drawn["rate"] = fmt::format("{:g}", 1 / load::seconds(round.write_interval));
    drawn["timeout"] = format_duration(round.write_interval);
    drawn.erase("send-to");
  }
  Options options = flags;
  for (const auto& [option, value] : drawn) {
    const bool is_users = flags.given(option) && option != "measure";  // --measure set the window.
    TRY(is_users || value.empty() ? Result<void>() : options.give(option, value));
  }
  TRY_ASSIGN(run::Settings knobs, run::parse_settings(flags.text("set")));
  for (const std::string& each : round.variations) {
    const run::Settings& varied = config.variations.at(each).knobs;
    knobs.insert(varied.begin(), varied.end());
  }
  const run::Settings& timers = round.has_slow_timers ? slow_elections : fast_elections;
  knobs.insert(timers.begin(), timers.end());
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

Result<RandomPlan> plan_random(const std::string& system, const Options& flags,
                               const RandomChoices& choices, const Place& place) {
  for (const std::string& kind : choices.without) {
    TRY(prefixed("--without: ", fault::check_kind(kind)));
  }
  if (flags.given("fault")) {
    return Error::invalid("--random: it draws its own faults").advise("omit --fault");
  }
  const Error not_here = Error::invalid("--random: each round starts a new cluster on this machine")
                             .advise("omit --nodes and --on fleet");
  if (flags.has_value("nodes") || flags.text("on") == "fleet") {
    return not_here;
  }
  (void)cluster::acquire_namespace_privilege();
  Options options = flags;
  TRY_ASSIGN(const run::Plan base, run::make_plan(options, system, place));
  if (!base.servers || !base.starts_here()) {
    return not_here;
  }
  const cluster::SystemDescriptor& servers = *base.servers;
  RandomPlan plan{.system = system,
                  .flags = flags,
                  .seed = choices.seed,
                  .name = base.system,
                  .jobs = choices.jobs};
  if (const auto memory = servers.durability.find("memory"); !flags.given("durability") &&
                                                             memory != servers.durability.end() &&
                                                             !memory->second.forgets_log) {
    TRY(plan.flags.give("durability", "memory"));  // A disk may be too slow for fast elections.
  }
  plan.has_uniform_profile = servers.profiles.contains("uniform");
  plan.config.sees_snapshots = servers.log_patterns.contains("snapshot_installed") ||
                               !servers.metrics.snapshots_installed.empty();
  plan.has_store_by_flags = base.profile == "kv";
  plan.config.has_store = !flags.given("profile") && servers.profiles.contains("kv");
  plan.config.reads_only_from_store =
      plan.has_store_by_flags ||
      (plan.config.has_store && !servers.profiles.at(base.profile).has_reads);
  TRY(plan_pace(servers, plan));
  plan_checks(servers.profiles.at(base.profile).consistency, place, plan);
  TRY(plan_variations(servers, plan));
  TRY(plan_defects(servers, plan));
  plan.config.has_large_values = plan.run_of({.check = "writes", .value_size = 1024}, place).ok();
  TRY(plan_possible_faults(choices.without, place, plan));
  return plan;
}

}  // namespace raftperf::experiment
