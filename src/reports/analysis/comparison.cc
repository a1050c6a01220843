// SPDX-License-Identifier: Apache-2.0
#include "analysis/comparison.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>
#include <set>
#include <sstream>
#include <tuple>
#include <utility>

#include "analysis/cost_effect.h"
#include "analysis/similar_names.h"
#include "base/units.h"
#include "record/options.h"

namespace raftperf::analysis {
namespace {

/// "max_inflight=400 set=pipeline=4 delay=1 ms"; a word without "=" belongs to the value before.
void take_variant(const std::string& text, Asked& asked) {
  std::string key;
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t end = std::min(text.find(' ', at), text.size());
    const std::string word = text.substr(at, end - at);
    const std::size_t equals = word.find('=');
    const std::string name = word.substr(0, equals);
    // A server's own flags have "=" as well, and a path may.
    const bool continues = (key == "server_flags" || key == "executable") &&
                           record::find_option(name) == nullptr && name != record::kChecksumOption;
    if (equals == std::string::npos || continues) {
      asked[key] += " " + word;
    } else {
      key = name;
      asked[key] = word.substr(equals + 1);
    }
    at = end + 1;
  }
}

}  // namespace

Asked asked_of(const SweepRow& row) {
  const bool closed = row.mode == "closed";
  Asked asked{{"system", row.system}, {"mode", closed ? "closed" : "open"}};
  take_variant(row.variant, asked);
  const auto add = [&asked](const char* key, const std::string& value) {
    if (!value.empty()) {
      asked[key] = value;
    }
  };
  const auto count = [](const auto& value) { return value ? std::to_string(*value) : ""; };
  add("profile", row.profile);
  add("durability", row.durability);
  add("nodes", count(row.nodes));
  add("version", row.version);
  if (closed) {
    add("threads", count(row.outstanding));
  } else {
    add("rate", row.offered_per_s ? fmt::format("{:.10g}", *row.offered_per_s) : row.rates);
    add("burst", count(row.burst));
  }
  return asked;
}

std::string ab_side(const Asked& asked, std::string_view baseline) {
  for (const std::string key : {"set", "server_flags"}) {
    if (baseline.starts_with(key + "=")) {
      return key + "=" + value_of(asked, key);
    }
  }
  return value_of(asked, "executable");
}

std::string value_of(const Asked& asked, std::string_view key) {
  const auto found = asked.find(key);
  return found == asked.end() ? "" : found->second;
}

std::vector<std::string> choices_in(const std::vector<SweepRow>& rows) {
  std::set<std::string, std::less<>> keys;
  std::vector<Asked> all;
  for (const SweepRow& row : rows) {
    all.push_back(asked_of(row));
    for (const auto& [key, value] : all.back()) {
      keys.insert(key);
    }
  }
  const bool paths_differ = std::ranges::any_of(all, [&all](const Asked& asked) {
    return value_of(asked, "executable") != value_of(all.front(), "executable");
  });
  std::vector<std::string> choices;
  for (const std::string& key : keys) {
    std::set<std::string> values;
    for (const Asked& asked : all) {
      values.insert(fmt::format("{}={}", key, value_of(asked, key)));
    }
    if (values.size() > 1 && !record::is_load(key) &&
        (key != record::kChecksumOption || !paths_differ)) {
      choices.insert(choices.end(), values.begin(), values.end());
    }
  }
  return choices;
}

namespace {

struct Run {
  Asked asked;
  const SweepRow* row;
};
using Runs = std::vector<Run>;

constexpr const char* kNotKnown = "not known";

/// How one thing was in A, and in B.
struct Values {
  std::set<std::string> a;
  std::set<std::string> b;

  [[nodiscard]] bool are_apart() const {
    return std::none_of(a.begin(), a.end(), [this](const auto& each) { return b.contains(each); });
  }
  [[nodiscard]] Difference as(const std::string& what) const {
    return {.what = what,
            .a = fmt::format("{}", fmt::join(a, ", ")),
            .b = fmt::format("{}", fmt::join(b, ", "))};
  }
};

template <typename ValueOf>
Values values(const Runs& a, const Runs& b, const ValueOf& value_of_run) {
  Values both;
  const auto or_unknown = [&](const Run& run) {
    const std::string value = value_of_run(run);
    return value.empty() ? kNotKnown : value;
  };
  std::transform(a.begin(), a.end(), std::inserter(both.a, both.a.end()), or_unknown);
  std::transform(b.begin(), b.end(), std::inserter(both.b, both.b.end()), or_unknown);
  return both;
}

/// All that was asked for, by key.
std::map<std::string, Values> asked_values(const Runs& a, const Runs& b) {
  std::map<std::string, Values> all;
  for (const Runs* runs : {&a, &b}) {
    for (const Run& run : *runs) {
      for (const auto& [key, value] : run.asked) {
        all.try_emplace(key);
      }
    }
  }
  for (auto& [key, both] : all) {
    both = values(a, b, [&name = key](const Run& run) {
      const std::string value = value_of(run.asked, name);
      return !value.empty() ? value : name == "tls" ? "off" : "default";
    });
  }
  return all;
}

bool is_chosen(const Asked& asked, const Side& side) {
  const std::string key = side.only.substr(0, side.only.find('='));
  return key.empty() || fmt::format("{}={}", key, value_of(asked, key)) == side.only;
}

/// An Error if none is left.
Result<Runs> runs_of(const Side& side, std::string_view name, std::vector<std::string>& notes) {
  Runs runs;
  std::map<std::string, std::size_t> left_out;
  std::set<std::string> invalid_for;
  const std::string key = side.only.substr(0, side.only.find('='));
  for (const SweepRow& row : side.rows) {
    Run run{.asked = asked_of(row), .row = &row};
    if (!is_chosen(run.asked, side) || row.is_only_for_drift()) {
      continue;
    }
    run.asked.erase(key);
    if (const std::string reason = disturbance(row); reason.empty()) {
      runs.push_back(std::move(run));
    } else {
      const std::set<std::string> causes =
          reason == kInvalidRig ? reasons_of(row) : std::set<std::string>();
      ++left_out[reason];
      invalid_for.insert(causes.begin(), causes.end());
    }
  }
  if (runs.empty()) {
    std::string why;
    for (const auto& [reason, count] : left_out) {
      why += fmt::format("{} {} left out: {}", why.empty() ? ":" : ";", count, reason);
      if (reason == kInvalidRig && !invalid_for.empty()) {
        why += fmt::format(" ({})", fmt::join(invalid_for, ", "));
      }
    }
    return Error::invalid("{} has no run that could be compared{}", name, why);
  }
  for (const auto& [reason, count] : left_out) {
    notes.push_back(
        fmt::format("{} {} of {} left out: {}", count, count == 1 ? "run" : "runs", name, reason));
  }
  return runs;
}

/// What differs throughout is the change: it is named, and taken out of the matching.
void take_changes(Runs& a, Runs& b, std::vector<Difference>& changes) {
  for (const auto& [key, both] : asked_values(a, b)) {
    // Another load or another promise is another question.
    const record::OptionSpec* option = record::find_option(key);
    // Here "nodes" is how many there are, not the option of that name, which says where they are.
    const bool is_change =
        option == nullptr || key == "nodes" || option->role == record::OptionSpec::Role::kSeries;
    if (!is_change || !both.are_apart() || both.a.size() > 1 || both.b.size() > 1) {
      continue;
    }
    if (key != "nodes") {  // another size of the cluster is no change of the system: see unlike()
      changes.push_back(both.as(key));
    }
    for (Runs* runs : {&a, &b}) {
      for (Run& run : *runs) {
        run.asked.erase(key);
      }
    }
  }
}

/// A table that raftperf did not write states little. The other side is matched by that alone, and
/// the rest makes the comparison unfair.
void match_by_what_is_stated(Runs& a, Runs& b, std::vector<Difference>& unstated) {
  const auto is_foreign = [](const Runs& runs) {
    return std::ranges::none_of(
        runs, [](const Run& run) { return run.row->measurement_version.has_value(); });
  };
  if (is_foreign(a) == is_foreign(b)) {
    return;
  }
  const bool is_of_a = is_foreign(a);
  Runs& ours = is_of_a ? b : a;
  for (auto [key, both] : asked_values(a, b)) {
    if (std::ranges::any_of(is_of_a ? a : b,
                            [&name = key](const Run& run) { return run.asked.contains(name); })) {
      continue;
    }
    (is_of_a ? both.a : both.b) = {kNotKnown};
    if (key != "nodes") {  // `unlike` names it.
      unstated.push_back(both.as(key));
    }
    for (Run& run : ours) {
      run.asked.erase(key);
    }
  }
}

/// Runs of two set-ups are never averaged. Another port is no other set-up.
Result<void> check_one_set_up(const Runs& runs, std::string_view name) {
  std::map<Asked, const SweepRow*> firsts;
  for (const Run& run : runs) {
    const SweepRow& first = *firsts.try_emplace(run.asked, run.row).first->second;
    std::vector<Difference> found = differences(first, *run.row);
    std::erase_if(found, [](const Difference& each) { return each.what == "cluster"; });
    if (asked_of(first) != asked_of(*run.row)) {
      found.push_back({"variant", first.variant, run.row->variant});
    }
    if (!found.empty()) {
      return Error::invalid("{} mixes two set-ups, whose {} differs ({} and {})", name,
                            found.front().what, in_quotes(found.front().a),
                            in_quotes(found.front().b))
          .advise("give it the runs of only one");
    }
  }
  return {};
}

/// What has changed although nobody asked for it in these runs, as in a server that was rebuilt.
void take_set_up_changes(const Runs& a, const Runs& b, Comparison& comparison) {
  const std::vector<Difference> asked = comparison.changes;
  const auto follows_from = [&asked](std::initializer_list<std::string_view> keys) {
    return std::ranges::any_of(asked, [keys](const Difference& change) {
      return change.what == "system" || std::ranges::count(keys, change.what) > 0;
    });
  };
  std::map<Asked, const SweepRow*> partners;
  for (const Run& run : b) {
    partners.emplace(run.asked, run.row);
  }
  for (const Run& run : a) {
    for (Difference& each : differences(*run.row, *partners.at(run.asked))) {
      const bool is_change =
          each.what == "topology" || (each.what == "description" && !follows_from({})) ||
          (each.what == "knobs" && !follows_from({"set", "durability"})) ||
          (each.what == "server" && !follows_from({"executable", record::kChecksumOption}));
      auto& list = is_change ? comparison.changes : comparison.unlike;
      if ((is_change || each.what == "node machines") && std::ranges::count(list, each) == 0) {
        list.push_back(std::move(each));
      }
    }
  }
}

std::string version_of(const Run& run) {
  const auto& version = run.row->measurement_version;
  return version ? std::to_string(*version) : "";
}

/// Why these runs cannot be compared; empty: they can.
std::string refusal(const Runs& a, const Runs& b) {
  const auto starts = values(a, b, [](const Run& run) { return run.row->start_utc; });
  const auto twice = std::count_if(starts.a.begin(), starts.a.end(), [&](const auto& start) {
    return start != kNotKnown && starts.b.contains(start);
  });
  if (twice > 0) {
    return fmt::format("{} {} in A and in B", twice, twice == 1 ? "run is" : "runs are");
  }
  Values versions = values(a, b, version_of);
  versions.a.merge(versions.b);
  versions.a.erase(kNotKnown);
  if (versions.a.size() > 1) {
    return fmt::format(
        "runs of measurement versions {}: numbers can be compared only within one "
        "(CHANGELOG.md, Measurement)",
        fmt::join(versions.a, ", "));
  }
  return "";
}

/// Why no point is in both.
std::string nothing_in_common(const Runs& a, const Runs& b) {
  for (const auto& [key, both] : asked_values(a, b)) {
    if (both.are_apart()) {
      const Difference apart = both.as(key);
      const bool by_choice =
          both.a.size() == 1 && both.b.size() == 1 && !record::is_load(key) && key != "mode";
      return fmt::format("no point is in A and in B: {} is {} in A and {} in B{}", key, apart.a,
                         apart.b,
                         by_choice ? fmt::format("; if that is what you compare: --between "
                                                 "{}={} {}={}",
                                                 key, value_of(a.front().asked, key), key,
                                                 value_of(b.front().asked, key))
                                   : "");
    }
  }
  return "no point is in A and in B";
}

/// Leaves in `runs` only those at points that the others have too.
void keep_common(Runs& runs, const Runs& others, std::string_view name,
                 std::vector<std::string>& notes) {
  std::set<Asked> common;
  for (const Run& run : others) {
    common.insert(run.asked);
  }
  const std::size_t alone =
      std::erase_if(runs, [&](const Run& run) { return !common.contains(run.asked); });
  if (alone > 0) {
    notes.push_back(fmt::format("{} {} of {} left out: the other side has no such point", alone,
                                alone == 1 ? "run" : "runs", name));
  }
}

/// "2026-12-01 14:36 to 14:59"
std::string span_of(const std::set<std::string>& starts) {
  return fmt::format("{} {} to {}", starts.begin()->substr(0, 10), starts.begin()->substr(11, 5),
                     starts.rbegin()->substr(11, 5));
}

/// "10.0.0.1 10.0.0.2" of "10.0.0.1:7000 10.0.0.2:7000": another port is no other machine.
std::string hosts_of(const Run& run) {
  std::istringstream nodes(run.row->cluster);
  std::set<std::string> hosts;
  for (std::string node; nodes >> node;) {
    hosts.insert(node.substr(0, node.rfind(':')));
  }
  return fmt::format("{}", fmt::join(hosts, " "));
}

std::vector<Difference> unlike(const Runs& a, const Runs& b,
                               const std::vector<Difference>& changes) {
  const auto is_change = [&](std::string_view name) {
    return std::any_of(changes.begin(), changes.end(),
                       [name](const Difference& change) { return change.what == name; });
  };
  std::vector<Difference> found;
  const auto check = [&](const char* what, const auto& value) {
    if (const Values both = values(a, b, value); both.a != both.b) {
      found.push_back(both.as(what));
    }
  };
  check("measurement version", version_of);
  if (!is_change("nodes")) {
    check("nodes",
          [](const Run& run) { return run.row->nodes ? std::to_string(*run.row->nodes) : ""; });
  }
  // Servers that were started for their run have no address that matters.
  if (const Values hosts = values(a, b, hosts_of);
      !hosts.a.contains(kNotKnown) && !hosts.b.contains(kNotKnown) && hosts.a != hosts.b) {
    found.push_back(hosts.as("hosts"));
  }
  check("build", [](const Run& run) { return run.row->build; });
  check("machine", [](const Run& run) { return run.row->machine; });
  check("placement", [](const Run& run) { return run.row->placement; });
  // Requests of one payload differ in length by their protocols' headers.
  check("request", [](const Run& run) {
    const auto& [payload, bytes] = std::tie(run.row->payload_bytes, run.row->request_bytes);
    return payload ? fmt::format("{} B of payload", *payload)
           : bytes ? fmt::format("{} B", *bytes)
                   : "";
  });
  // Systems differ in the cap that they have by default.
  if (!is_change("max_inflight")) {
    check("max_inflight", [](const Run& run) {
      const auto& cap = run.row->max_inflight;
      return cap ? std::to_string(*cap) : "";
    });
  }
  check("window", [](const Run& run) {
    const auto& seconds = run.row->measure_s;
    return run.row->turns ? "in turns" : seconds ? fmt::format("{:.4g} s", *seconds) : "";
  });
  const Values starts = values(a, b, [](const Run& run) { return run.row->start_utc; });
  const bool known = !starts.a.contains(kNotKnown) && !starts.b.contains(kNotKnown);
  if (known && (*starts.a.rbegin() < *starts.b.begin() || *starts.b.rbegin() < *starts.a.begin())) {
    found.push_back({.what = "time", .a = span_of(starts.a), .b = span_of(starts.b)});
  }
  return found;
}

void note_suspects(const Runs& runs, std::string_view name, std::vector<std::string>& notes) {
  const auto suspects = std::count_if(
      runs.begin(), runs.end(), [](const Run& run) { return run.row->rig == RigStatus::kSuspect; });
  if (suspects > 0) {
    notes.push_back(fmt::format("measurement SUSPECT in {} of {} runs of {}, which count", suspects,
                                runs.size(), name));
  }
}

double load_of(const SweepRow& row) {
  return row.mode == "closed" ? static_cast<double>(row.outstanding.value_or(0))
                              : row.offered_per_s.value_or(0);
}

std::optional<std::uint64_t> common_max_inflight(const PointRuns& runs) {
  const auto limit = runs.a.front()->max_inflight;
  const auto same = [&](const SweepRow* row) { return row->max_inflight == limit; };
  return std::ranges::all_of(runs.a, same) && std::ranges::all_of(runs.b, same) ? limit
                                                                                : std::nullopt;
}

/// Whether the two sides ran at the same time, as in `ab`.
bool overlap_in_time(const PointRuns& point) {
  const auto [a_first, a_last] = std::ranges::minmax(point.a, {}, &SweepRow::start_utc);
  const auto [b_first, b_last] = std::ranges::minmax(point.b, {}, &SweepRow::start_utc);
  return !a_first->start_utc.empty() && !b_first->start_utc.empty() &&
         a_first->start_utc < b_last->start_utc && b_first->start_utc < a_last->start_utc;
}

void measure(const Runs& a, const Runs& b, bool is_one_table, Comparison& comparison) {
  const auto pairing_of = [is_one_table](const std::vector<PointRuns>& points) {
    return is_one_table || std::ranges::all_of(points, overlap_in_time) ? Pairing::kByRound
                                                                        : Pairing::kNone;
  };
  std::map<std::pair<double, Asked>, PointRuns> matched;
  for (const Run& run : a) {
    matched[{load_of(*run.row), run.asked}].a.push_back(run.row);
  }
  for (const Run& run : b) {
    matched[{load_of(*run.row), run.asked}].b.push_back(run.row);
  }
  std::vector<PointRuns> points;
  std::vector<Effects> effects;
  for (const auto& [key, runs] : matched) {
    effects.push_back(effects_at(runs, pairing_of({runs})));
    comparison.points.push_back({.asked = key.second,
                                 .runs_a = runs.a.size(),
                                 .runs_b = runs.b.size(),
                                 .effects = effects.back(),
                                 .max_inflight = common_max_inflight(runs),
                                 .costs = cost_effects({runs})});
    points.push_back(runs);
  }
  comparison.together =
      points.size() == 1 ? effects.front() : effects_over(points, effects, pairing_of(points));
  comparison.costs = cost_effects(points);
}

}  // namespace

std::vector<SweepRow> chosen_of(const Side& side) {
  std::vector<SweepRow> rows;
  std::copy_if(side.rows.begin(), side.rows.end(), std::back_inserter(rows),
               [&side](const SweepRow& row) { return is_chosen(asked_of(row), side); });
  return rows;
}

Result<Comparison> compare(const Side& a, const Side& b) {
  Comparison comparison;
  std::vector<SweepRow> both = a.rows;
  both.insert(both.end(), b.rows.begin(), b.rows.end());
  comparison.notes = similar_name_notes(both);
  TRY_ASSIGN(Runs runs_a, runs_of(a, "A", comparison.notes));
  TRY_ASSIGN(Runs runs_b, runs_of(b, "B", comparison.notes));
  if (const std::string why = refusal(runs_a, runs_b); !why.empty()) {
    return Error::invalid(why);
  }
  if (const std::size_t equals = a.only.find('='); equals != std::string::npos) {
    comparison.changes.push_back({.what = a.only.substr(0, equals),
                                  .a = a.only.substr(equals + 1),
                                  .b = b.only.substr(equals + 1)});
  }
  std::vector<Difference> unstated;
  match_by_what_is_stated(runs_a, runs_b, unstated);
  take_changes(runs_a, runs_b, comparison.changes);
  const std::string apart = nothing_in_common(runs_a, runs_b);
  keep_common(runs_a, runs_b, "A", comparison.notes);
  keep_common(runs_b, runs_a, "B", comparison.notes);
  if (runs_a.empty()) {
    return Error::invalid(apart);
  }
  TRY(check_one_set_up(runs_a, "A"));
  TRY(check_one_set_up(runs_b, "B"));
  comparison.unlike = unlike(runs_a, runs_b, comparison.changes);
  std::ranges::move(unstated, std::back_inserter(comparison.unlike));
  take_set_up_changes(runs_a, runs_b, comparison);
  if (std::all_of(runs_a.begin(), runs_a.end(),
                  [](const Run& run) { return run.row->machine.empty(); })) {
    comparison.notes.emplace_back("machine unknown: the table does not record it");
  }
  note_suspects(runs_a, "A", comparison.notes);
  note_suspects(runs_b, "B", comparison.notes);
  measure(runs_a, runs_b, !a.table.empty() && a.table == b.table, comparison);
  return comparison;
}

}  // namespace raftperf::analysis
