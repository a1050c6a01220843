// SPDX-License-Identifier: Apache-2.0
#include "cli/sweep_runner.h"

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <set>

#include "base/files.h"
#include "base/nearest.h"
#include "base/text_input.h"
#include "base/units.h"
#include "config/system_descriptor.h"

namespace raftperf::cli {
namespace {

constexpr std::string_view kSim = "sim";

/// A plan of the user's; else one of those that come with the tool, as sweep/local.toml.
Result<std::string> read_text(const std::string& file, const std::filesystem::path& root) {
  std::error_code ignored;
  const bool is_own = std::filesystem::exists(file, ignored);
  auto text = read_text_file(is_own ? std::filesystem::path(file) : root / file);
  return text || is_own ? std::move(text)
                        : Error{fmt::format("{}: no such file; example: sweep/local.toml", file)};
}

Result<sweep::Plan> read_plan(const std::string& file, const Options& flags, const Place& place) {
  TRY_ASSIGN(const auto text, read_text(file, place.root));
  TRY_ASSIGN(const auto catalogue, cluster::SystemCatalogue::scan(place.root));
  // Broken ones too: what is wrong with them is said when their runs are planned.
  sweep::Vocabulary vocabulary{.systems = catalogue.names, .built = {}};
  for (const cluster::SystemDescriptor& system : catalogue.systems) {
    if (!system.is_floor && cluster::find_executable(system, place.build).built) {
      vocabulary.built.push_back(system.name);
    }
  }
  vocabulary.systems.emplace_back(kSim);
  auto plan = sweep::parse_plan(text, file, vocabulary);
  for (const OptionSpec& spec : record::all_options()) {
    if (plan && flags.source(spec.name) == "flag" && spec.concerns_run()) {
      TRY(prefixed(fmt::format("--{} ", spec.name),
                   record::check_one_load(spec, flags.text(spec.name))));
      sweep::override_option(*plan, std::string(spec.name), flags.text(spec.name));
    }
  }
  return plan;
}

/// Leaves in a plan only the systems that were asked for.
Result<void> keep_systems(sweep::Plan& plan, const std::vector<std::string>& wanted,
                          const Place& place) {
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
        TRY(check_built(*system, place));
      }
      return Error{fmt::format("system {} is not in the plan, which has {}{}", in_quotes(name),
                               fmt::join(planned, ", "), did_you_mean(name, planned))};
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
    systems.push_back(each.system);
    if (const auto system = cluster::find_system(place.root, each.system)) {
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

SweepRun at_point(const sweep::Point& point, Plan session) {
  sweep::PlannedPoint planned{.point = point, .options = session.options};
  return {.planned = std::move(planned), .session = std::move(session)};
}

Result<SweepRun> plan_run(const sweep::Point& point, const Options& flags, const Place& place) {
  Options options = flags;
  for (const sweep::Point::Value& value : point.values) {
    if (point.system == kSim && value.option == "port-base") {
      continue;
    }
    TRY(options.set(value.option, value.text));
  }
  TRY_ASSIGN(auto session, plan_session(options, point.system, place));
  TRY(run::check(session.plan));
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

std::string common_durability(const std::vector<std::string>& systems, const Place& place) {
  for (const char* durability : {"memory", "page-cache", "fsync"}) {
    if (std::all_of(systems.begin(), systems.end(), [&](const std::string& name) {
          const auto system = cluster::find_system(place.root, name);
          return !system || system->durability.contains(durability);
        })) {
      return durability;
    }
  }
  return "";
}

Result<SweepRun> plan_point(const std::string& system, const std::string& conditions,
                            std::uint64_t repeat, const std::vector<std::string>& words,
                            const Place& place) {
  TRY_ASSIGN(auto session, plan_words(system, words, place));
  TRY(run::check(session.plan));
  const sweep::Point point{
      .system = system, .conditions = system + conditions, .repeat = repeat, .direction = ""};
  return at_point(point, std::move(session));
}

Result<std::vector<SweepRun>> plan_sweep(const std::string& file,
                                         const std::vector<std::string>& systems,
                                         const Options& flags, const Place& place) {
  TRY_ASSIGN(auto plan, read_plan(file, flags, place));
  if (!flags.given("durability")) {
    make_fair(plan, place);  // by all systems of the plan: those left out may be measured later
  }
  TRY(keep_systems(plan, systems, place));
  TRY_ASSIGN(const auto points,
             prefixed(file + ": ", sweep::points_in_order(plan, seed_of(plan, flags))));
  std::vector<SweepRun> runs;
  for (const sweep::Point& point : points) {
    auto run = plan_run(point, flags, place);
    if (!run) {
      return Error{fmt::format("{}:{}{}", file, place_of(run.error(), point), run.error())};
    }
    runs.push_back(*std::move(run));
  }
  return runs;
}

namespace {

/// So often in a row a system may fail to start before the sweep goes on without it.
constexpr int kFailuresMax = 3;

using Duration = sweep::Timetable::Duration;

}  // namespace

Duration expected_time(const std::vector<SweepRun>& runs, const std::vector<std::size_t>& to_do,
                       const sweep::Timetable& timetable) {
  Duration sum{0};
  for (const std::size_t i : to_do) {
    sum += timetable.expected(runs[i].planned.point.system, runs[i].length());
  }
  return sum;
}

Result<sweep::SweepFolder> new_folder(const Options& options, const std::string& what) {
  TRY_ASSIGN(auto folder, prefixed("--out ", sweep::SweepFolder::open(out_of(options, what))));
  if (!folder.rows().empty()) {
    return Error{
        fmt::format("--out {}: holds runs already; name a new folder", folder.path().string())};
  }
  return folder;
}

Result<analysis::SweepRow> store_row(const sweep::Point& point, const run::SessionResult& result,
                                     sweep::SweepFolder& folder, std::string_view trial) {
  if (!result.trouble.empty()) {
    return Error{fmt::format("{}: {}", point.name(), result.trouble)};
  }
  analysis::SweepRow row = analysis::sweep_row(result.record);
  row.repeat = point.repeat;
  row.direction = point.direction;
  row.folder = point.name();
  row.trial = trial;
  TRY(folder.add(row));
  return row;
}

SweepRunner::SweepRunner(const Place& place, sweep::SweepFolder& folder, run::Signals& signals,
                         ProgressLine& progress, Output output)
    : folder_(folder),
      signals_(signals),
      progress_(progress),
      measurer_(place, signals),
      stream_(news_of(output)) {}

SweepOutcome SweepRunner::measure(const std::vector<SweepRun>& runs,
                                  const std::vector<std::size_t>& to_do) {
  for (std::size_t position = 0; position < to_do.size(); ++position) {
    const SweepRun& run = runs[to_do[position]];
    if (failures_[run.planned.point.system] >= kFailuresMax) {
      ++outcome_.failed;
      continue;
    }
    announce(runs, to_do, position);
    measure_point(run);
    outcome_.interrupted = signals_.stopping();
    if (outcome_.interrupted || !outcome_.cannot_go_on.empty()) {
      break;
    }
  }
  return outcome_;
}

void SweepRunner::announce(const std::vector<SweepRun>& runs, const std::vector<std::size_t>& to_do,
                           std::size_t position) const {
  const std::vector<std::size_t> rest(to_do.begin() + static_cast<std::ptrdiff_t>(position),
                                      to_do.end());
  const Duration left = expected_time(runs, rest, timetable_);
  const auto end = std::chrono::system_clock::now() +
                   std::chrono::duration_cast<std::chrono::system_clock::duration>(left);
  say(stream_, "\n[{}/{}] {}; {} to go, until {:%H:%M} UTC\n", position + 1, to_do.size(),
      runs[to_do[position]].planned.point.name(), sweep::rough_text(left),
      fmt::gmtime(std::chrono::system_clock::to_time_t(end)));
  std::fflush(stream_);
}

void SweepRunner::measure_point(const SweepRun& run) {
  const auto place = folder_.make_room(run.planned.point.name());
  if (!place) {
    outcome_.cannot_go_on = place.error();
    return;
  }
  Plan session = run.session;
  session.out = *place;
  session.idle_p50 = idle_p50(run.planned.point.system);
  const auto start = std::chrono::steady_clock::now();
  const run::SessionResult result =
      measurer_.measure(session, progress_.callbacks(session, ProgressLine::Runs::kMany));
  progress_.close();
  if (signals_.stopping() && result.record.safety.status != SafetyStatus::kViolated) {
    return;  // What it measured is in its folder, but it is no point of the sweep.
  }
  if (result.error) {
    note_failure(run, *result.error);
    return;
  }
  timetable_.finished(run.planned.point.system, run.length(),
                      std::chrono::steady_clock::now() - start);
  keep(run, result);
}

/// The fastest that a lone client was before any of the system's runs, those of an earlier session
/// included; 0: there was none.
load::Duration SweepRunner::idle_p50(const std::string& system) const {
  load::Duration least{0};
  for (const analysis::SweepRow& row : folder_.rows()) {
    if (row.system == system && row.idle_p50_ns) {
      const load::Duration p50{*row.idle_p50_ns};
      least = least.count() == 0 ? p50 : std::min(least, p50);
    }
  }
  return least;
}

void SweepRunner::note_failure(const SweepRun& run, const run::SessionError& error) {
  if (error.kind == run::SessionFailure::kUsage) {
    // The options were checked: this is the place for the results, and so for all of them.
    outcome_.cannot_go_on = error.message;
    return;
  }
  ++outcome_.failed;
  const std::string& system = run.planned.point.system;
  outcome_.problems[system] = error.message;
  const bool given_up = ++failures_[system] >= kFailuresMax;
  say(stderr, "raftperf: {}: {}{}\n", run.planned.point.name(), error.message,
      given_up ? fmt::format("; {} failed {} times in a row and is given up", system, kFailuresMax)
               : "");
}

void SweepRunner::keep(const SweepRun& run, const run::SessionResult& result) {
  const sweep::Point& point = run.planned.point;
  failures_[point.system] = 0;
  outcome_.problems.erase(point.system);
  const auto stored = store_row(point, result, folder_);
  if (!stored) {
    outcome_.cannot_go_on = stored.error();
    return;
  }
  const analysis::SweepRow& row = *stored;
  ++outcome_.measured;
  say(stream_, "{}", rows_text(report::run_table({result.record})));
  std::fflush(stream_);
  if (row.rig == RigStatus::kInvalid) {
    ++outcome_.invalid;
    say(stderr, "raftperf: {}: INVALID: {}; {}\n", point.name(),
        fmt::join(analysis::reasons_of(row), ", "), result.record.rig.reasons.front().remedy);
    if (result.record.rig.reasons.front().code == "quota") {
      outcome_.cannot_go_on = "the cluster's database has no room for further points";
    }
  }
}

}  // namespace raftperf::cli
