// SPDX-License-Identifier: Apache-2.0
#include "analysis/value_comparison.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>
#include <set>
#include <tuple>

#include "analysis/configuration_labels.h"
#include "analysis/similar_names.h"
#include "analysis/slice_check.h"
#include "analysis/value_labels.h"
#include "base/collections.h"
#include "base/json_text.h"
#include "base/units.h"
#include "metrics/judgement.h"

namespace raftperf::analysis {
namespace {

using load::kFailedShareMax;

constexpr std::size_t kAllPairsUpTo = 32;  // Values; their pairs grow with the square.
constexpr std::array kValueMetrics{Metric::kAchieved, Metric::kP50, Metric::kP99, Metric::kFailed};

struct ValueSide {
  ValueResult value;
  std::map<double, std::vector<const SweepRow*>> rows{};  ///< The runs, by load.
  Rounds rounds{};                                        ///< The rounds at the common loads.
};

std::vector<ValueSide> sides_of(const std::vector<const SweepRow*>& rows) {
  std::map<std::pair<Asked, Conditions>, ValueSide> by_value;
  for (const SweepRow* row : rows) {
    Asked asked = asked_of(*row);
    asked.erase("rate");
    asked.erase("threads");
    ValueSide& side = by_value[{asked, row->conditions()}];
    const auto size = number_of(ValueType::Kind::kSize, value_of(asked, "value_size"));
    if (const auto bytes =
            size ? std::optional(static_cast<std::uint64_t>(*size)) : row->payload_bytes) {
      side.value.payload_bytes = static_cast<double>(*bytes);
    }
    side.value.nodes = row->nodes;
    side.value.asked = std::move(asked);
    side.rows[row->offered_per_s.value_or(static_cast<double>(row->outstanding.value_or(0)))]
        .push_back(row);
  }
  std::vector<ValueSide> sides;
  sides.reserve(by_value.size());
  for (auto& [asked, side] : by_value) {
    sides.push_back(std::move(side));
  }
  return sides;
}

std::size_t failed_runs_of(const ValueSide& side, const std::vector<SweepRow>& all) {
  // A cluster that has failed may not have told its version, so this cannot go by `Asked`.
  const auto setting = [](const SweepRow& row) {
    return std::tie(row.system, row.variant, row.profile, row.durability, row.nodes, row.fault);
  };
  const SweepRow& own = *side.rows.begin()->second.front();
  return static_cast<std::size_t>(std::ranges::count_if(
      all, [&](const SweepRow& row) { return setting(row) == setting(own) && row.is_alarming(); }));
}

std::vector<double> common_loads(const std::vector<ValueSide>& sides) {
  std::map<double, std::size_t> values_at;
  for (const ValueSide& side : sides) {
    for (const auto& [load, rows] : side.rows) {
      ++values_at[load];
    }
  }
  std::vector<double> loads;
  for (const auto& [load, count] : values_at) {
    if (count == sides.size()) {
      loads.push_back(load);
    }
  }
  return loads;
}

std::size_t overloaded_runs(const std::vector<const SweepRow*>& round) {
  return static_cast<std::size_t>(std::ranges::count_if(round, [](const SweepRow* row) {
    return row->load == LoadStatus::kOverloaded || row->load_reasons.has("achieved") ||
           !row->failure.empty() || failed_share(*row).value_or(0) >= kFailedShareMax;
  }));
}

void take_rounds(std::vector<ValueSide>& sides, const std::vector<double>& loads) {
  std::map<Round, std::size_t> values_in;
  for (ValueSide& side : sides) {
    auto points = to_vector<std::vector<const SweepRow*>>(
        loads, [&side](double load) { return side.rows.at(load); });
    side.rounds = rounds_of(points);
    for (const auto& [round, runs] : side.rounds) {
      ++values_in[round];
    }
  }
  // Such as the run that checks for drift: it would move one value's medians alone.
  const auto is_alone = [&values_in](const auto& each) { return values_in[each.first] == 1; };
  for (ValueSide& side : sides) {
    if (!std::ranges::all_of(side.rounds, is_alone)) {
      std::erase_if(side.rounds, is_alone);
    }
    std::vector<std::span<const SweepRow* const>> rounds;
    std::vector<double> leader_cpu_us;
    for (const auto& [round, runs] : side.rounds) {
      for (const SweepRow* run : runs) {
        if (run->leader_cpu_us) {
          leader_cpu_us.push_back(*run->leader_cpu_us);
        }
      }
      rounds.emplace_back(runs);
      side.value.overloaded_runs += overloaded_runs(runs);
    }
    for (const Metric metric : kValueMetrics) {
      if (const auto value = value_of_side(rounds, metric)) {
        side.value.metrics[metric] = *value;
      }
    }
    if (!leader_cpu_us.empty()) {
      side.value.leader_cpu_us = median(leader_cpu_us);
    }
    side.value.repeats = side.rounds.size();
  }
}

ValuePair pair_of(const ValueSide& a, const ValueSide& b, const std::vector<double>& loads) {
  ValuePair pair{.a_has_failed = a.value.failed_runs > 0, .b_has_failed = b.value.failed_runs > 0};
  for (const auto& [round, of_a] : a.rounds) {
    if (!b.rounds.contains(round)) {
      continue;
    }
    const auto& of_b = b.rounds.at(round);
    ++pair.repeats;
    pair.a_failed_more += overloaded_runs(of_a) > overloaded_runs(of_b) ? 1U : 0U;
    pair.b_failed_more += overloaded_runs(of_b) > overloaded_runs(of_a) ? 1U : 0U;
    const auto failed_of_a = metric_of(of_a, Metric::kFailed);
    if (const auto failed_of_b = metric_of(of_b, Metric::kFailed); failed_of_a && failed_of_b) {
      pair.failed.a.push_back(*failed_of_a);
      pair.failed.b.push_back(*failed_of_b);
    }
  }
  auto points = to_vector<PointRuns>(
      loads, [&](double load) { return PointRuns{.a = b.rows.at(load), .b = a.rows.at(load)}; });
  for (const Metric metric : kValueMetrics) {
    if (const Contrast contrast = compare_sides(points, metric, Pairing::kByRound);
        contrast.basis != Contrast::Basis::kApart) {
      pair.contrasts[metric] =
          metric == Metric::kAchieved
              ? contrast.stated_as(a.value.metrics.at(metric) / b.value.metrics.at(metric))
              : contrast;
    }
  }
  return pair;
}

/// Less is better: the usual number of overloaded runs in a repeat, the failed share where it
/// matters, then the deciding metrics.
std::tuple<std::size_t, double, double> order_of(const ValueResult& value,
                                                 const std::vector<Metric>& metrics) {
  double cost = 0;
  for (const Metric metric : metrics) {
    const auto number = value.metrics.find(metric);
    cost += number == value.metrics.end() || number->second <= 0
                ? HUGE_VAL
                : (is_latency(metric) ? 1 : -1) * std::log(number->second);
  }
  const double failed =
      value.metrics.contains(Metric::kFailed) ? value.metrics.at(Metric::kFailed) : 0;
  return {value.repeats == 0 || value.failed_runs > 0
              ? SIZE_MAX
              : (2 * value.overloaded_runs + value.repeats) / (2 * value.repeats),
          std::floor(failed / kFailedShareMax), cost};
}

/// Paired latencies may show another order than their medians.
void order_sides(std::vector<ValueSide>& sides, const ValueComparison& comparison) {
  std::ranges::stable_sort(sides, {}, [&comparison](const ValueSide& each) {
    return order_of(each.value, comparison.metrics);
  });
  if (pair_of(sides[0], sides[1], comparison.loads).verdict(comparison.metrics) ==
      Verdict::kWorse) {
    std::swap(sides[0], sides[1]);
  }
}

void rank_sides(const std::vector<ValueSide>& sides, ValueComparison& comparison) {
  const bool has_all_pairs = sides.size() <= kAllPairsUpTo;
  Ranking ranking(sides.size());
  for (std::size_t a = 0; a < (has_all_pairs ? sides.size() : 1); ++a) {
    for (std::size_t b = a + 1; b < sides.size(); ++b) {
      ValuePair& pair =
          comparison.pairs.emplace_back(pair_of(sides[a], sides[b], comparison.loads));
      pair.a = a;
      pair.b = b;
      ranking.add(a, b, pair.verdict(comparison.metrics));
      comparison.repeats = std::max(comparison.repeats, pair.repeats);
    }
  }
  for (std::size_t i = 0; i < sides.size(); ++i) {
    ValueResult& value = comparison.values.emplace_back(sides[i].value);
    if (comparison.repeats > 1 && value.repeats > 1 && (has_all_pairs || ranking.of(i).best == 1)) {
      value.rank = ranking.of(i).best;
    }
  }
}

/// Whether some value's runs were all over before those of another began.
bool ran_apart(const std::vector<ValueSide>& sides) {
  std::set<std::string> firsts;
  std::set<std::string> lasts;
  for (const ValueSide& side : sides) {
    std::set<std::string> starts;
    for (const auto& [round, runs] : side.rounds) {
      starts.insert(runs.front()->start_utc);
    }
    starts.erase("");
    if (starts.size() > 1) {
      firsts.insert(*starts.begin());
      lasts.insert(*starts.rbegin());
    }
  }
  return !firsts.empty() && *lasts.begin() < *firsts.rbegin();
}

void note_suspect_runs(const std::vector<const SweepRow*>& rows, ValueComparison& comparison) {
  std::set<std::string> measured;
  std::size_t suspect = 0;
  std::map<std::string, std::size_t> left_out;
  for (const SweepRow* row : rows) {
    if (const std::string why = disturbance(*row); why.empty()) {
      measured.insert(row->variant);
      suspect += row->rig == RigStatus::kSuspect ? 1 : 0;
    } else {
      ++left_out[why];
    }
  }
  for (const auto& [why, count] : left_out) {
    comparison.notes.push_back(
        fmt::format("{} run{} left out: {}", count, count == 1 ? "" : "s", why));
  }
  for (const SweepRow* row : rows) {
    if (measured.insert(row->variant).second) {
      comparison.notes.push_back("NOT COMPARED, since no run counts: " + row->variant);
    }
  }
  if (suspect > 0) {
    comparison.notes.push_back(
        fmt::format("measurement SUSPECT in {} of {} runs, which count", suspect, rows.size()));
  }
}

/// Values of which the same was asked differ in their servers.
void label_twins(const std::vector<ValueSide>& sides, std::vector<ValueResult>& values) {
  std::map<Asked, std::vector<std::size_t>> twins;
  for (std::size_t i = 0; i < values.size(); ++i) {
    twins[values[i].asked].push_back(i);
  }
  for (const auto& [asked, indices] : twins) {
    auto configurations = to_vector<Conditions>(indices, [&](const std::size_t i) {
      return sides[i].rows.begin()->second.front()->conditions();
    });
    const std::vector<std::string> labels = all_apart(configurations);
    for (std::size_t i = 0; indices.size() > 1 && i < indices.size(); ++i) {
      std::string& label = values[indices[i]].label;
      label = twins.size() == 1 ? labels[i] : fmt::format("{}, {}", label, labels[i]);
    }
  }
}

std::optional<ValueComparison> compare_group(const std::vector<const SweepRow*>& rows,
                                             const std::vector<SweepRow>& all) {
  std::vector<const SweepRow*> usable = rows;
  std::erase_if(usable, [](const SweepRow* row) { return !disturbance(*row).empty(); });
  std::vector<ValueSide> sides = sides_of(usable);
  ValueComparison comparison{.system = rows.front()->system,
                             .metrics = rows.front()->mode == "closed"
                                            ? std::vector{Metric::kAchieved}
                                            : std::vector{Metric::kP50, Metric::kP99},
                             .loads = common_loads(sides)};
  if (sides.size() < 2 || comparison.loads.empty()) {
    return std::nullopt;
  }
  for (ValueSide& side : sides) {
    side.value.failed_runs = failed_runs_of(side, all);
  }
  take_rounds(sides, comparison.loads);
  order_sides(sides, comparison);
  rank_sides(sides, comparison);
  if (comparison.varies_payload()) {
    for (ValueResult& value : comparison.values) {
      value.rank.reset();
    }
  }
  label_values(comparison.values);
  label_twins(sides, comparison.values);
  comparison.conditions = usable.front()->conditions();
  for (std::size_t i = 0; i < 2 && sides.size() == 2 && !rows.front()->baseline.empty(); ++i) {
    if (ab_side(comparison.values[i].asked, rows.front()->baseline) == rows.front()->baseline) {
      comparison.baseline = i;
    }
  }
  comparison.is_interleaved = !ran_apart(sides);
  if (!comparison.is_interleaved) {
    comparison.notes.emplace_back(
        "NOT INTERLEAVED: the values ran at different times, so a change of the machine would look "
        "like theirs");
  }
  note_suspect_runs(rows, comparison);
  return comparison;
}

record::Json value_json(const ValueResult& value) {
  const auto number = [&value](Metric metric, double unit) {
    return value.metrics.contains(metric) ? record::Json(value.metrics.at(metric) / unit)
                                          : record::Json(nullptr);
  };
  return {
      {"label", value.label},
      {"rank", optional_json(value.rank)},
      {"repeats", value.repeats},
      {"achieved_per_s", number(Metric::kAchieved, 1)},
      {"p50_us", number(Metric::kP50, 1000)},
      {"p99_us", number(Metric::kP99, 1000)},
      {"failed_share", number(Metric::kFailed, 1)},
      {"overloaded_runs", value.overloaded_runs},
      {"failed_runs", value.failed_runs},
      {"payload_bytes_per_s",
       value.payload_bytes ? number(Metric::kAchieved, 1 / *value.payload_bytes) : record::Json()},
      {"leader_cpu_us", optional_json(value.leader_cpu_us)}};
}

/// The baseline's label, and the other build's ratios to it; null without a baseline.
record::Json baseline_json(const ValueComparison& comparison) {
  const auto& baseline = comparison.baseline;
  const auto pair = baseline ? comparison.pair(1 - *baseline, *baseline) : std::nullopt;
  if (!pair) {
    return nullptr;
  }
  record::Json json{{"label", comparison.values[pair->b].label}};
  for (const Metric metric : comparison.metrics) {
    json[std::string(metric_word(metric))] =
        to_json(pair->contrasts.contains(metric) ? pair->contrasts.at(metric) : Contrast{});
  }
  return json;
}

}  // namespace

ValuePair ValuePair::reversed() const {
  ValuePair other{.a = b,
                  .b = a,
                  .repeats = repeats,
                  .a_failed_more = b_failed_more,
                  .b_failed_more = a_failed_more,
                  .failed = {.a = failed.b, .b = failed.a},
                  .a_has_failed = b_has_failed,
                  .b_has_failed = a_has_failed};
  for (const auto& [metric, contrast] : contrasts) {
    other.contrasts[metric] = contrast.reversed();
  }
  return other;
}

bool ValuePair::b_fails_more() const {
  if (a_has_failed || b_has_failed) {
    return !a_has_failed;
  }
  return (repeats > 1 && b_failed_more == repeats) ||
         (contrasts.contains(Metric::kFailed) &&
          contrasts.at(Metric::kFailed).verdict() == Verdict::kBetter);
}

bool ValuePair::a_wins_by_failures() const {
  const auto is_worse = [this](Metric metric) {
    const auto found = contrasts.find(metric);
    return found != contrasts.end() && found->second.verdict() == Verdict::kWorse &&
           std::abs(found->second.change.value() - 1) > kEqualMargin;
  };
  // Failures never raise a throughput, and a median that they may have lowered is censored.
  return b_fails_more() && !is_worse(Metric::kAchieved) && !is_worse(Metric::kP50);
}

bool ValuePair::a_may_fail_more() const {
  return a_has_failed || 2 * a_failed_more >= repeats ||
         (contrasts.contains(Metric::kFailed) &&
          contrasts.at(Metric::kFailed).change >= kFailedShareMax);
}

std::optional<Metric> ValuePair::a_wins_by(const std::vector<Metric>& metrics) const {
  const auto first_that_is = [&](Verdict wanted) {
    return std::ranges::find_if(metrics, [&](Metric metric) {
      return contrasts.contains(metric) && contrasts.at(metric).verdict() == wanted;
    });
  };
  const auto better = first_that_is(Verdict::kBetter);
  const bool wins = better != metrics.end() && first_that_is(Verdict::kWorse) == metrics.end();
  return wins && !a_may_fail_more() ? std::optional(*better) : std::nullopt;
}

Verdict ValuePair::verdict(const std::vector<Metric>& metrics) const {
  const ValuePair other = reversed();
  if (a_wins_by_failures() || a_wins_by(metrics)) {
    return Verdict::kBetter;
  }
  if (other.a_wins_by_failures() || other.a_wins_by(metrics)) {
    return Verdict::kWorse;
  }
  const bool is_equal = std::ranges::all_of(metrics, [&](Metric metric) {
    return contrasts.contains(metric) && contrasts.at(metric).verdict() == Verdict::kEqual;
  });
  return is_equal && !a_may_fail_more() && !other.a_may_fail_more() ? Verdict::kEqual
                                                                    : Verdict::kUnresolved;
}

bool ValueComparison::varies_payload() const {
  return std::ranges::any_of(values, [this](const ValueResult& each) {
    return each.payload_bytes != values.front().payload_bytes;
  });
}

bool ValueComparison::varies_nodes_on_shared_cores() const {
  return conditions.placement == record::kAllBesideClient &&
         std::ranges::any_of(values, [this](const ValueResult& each) {
           return each.nodes != values.front().nodes;
         });
}

std::optional<ValuePair> ValueComparison::pair(std::size_t a, std::size_t b) const {
  const auto found = std::ranges::find_if(pairs, [a, b](const ValuePair& each) {
    return each.a == std::min(a, b) && each.b == std::max(a, b);
  });
  if (found == pairs.end()) {
    return std::nullopt;
  }
  return a < b ? *found : found->reversed();
}

std::vector<std::size_t> ValueComparison::leaders() const {
  std::vector<std::size_t> found{0};
  for (const ValuePair& each : pairs) {
    if (each.a == 0 && each.verdict(metrics) != Verdict::kBetter) {
      found.push_back(each.b);
    }
  }
  return found;
}

std::vector<ValueComparison> compare_values(const std::vector<SweepRow>& rows) {
  // What no sweep varies makes another comparison, and so do running without a log and other
  // numbers of groups.
  std::map<std::pair<Conditions, bool>, std::vector<const SweepRow*>> groups;
  const std::vector<SweepRow> deciding = deciding_rows(rows);
  for (const SweepRow& row : deciding) {
    if (row.repeat && row.trial.empty() && !row.has_fault_event() && row.rates.empty()) {
      const Conditions fixed{
          .system = row.system,
          .durability = row.durability == record::kNoLog ? row.durability : "",
          .placement = row.placement,
          .cluster = row.cluster,
          .machine = row.machine,
          .build = row.build,
          .variant = fmt::format("{} {}", row.groups.value_or(1), row.active_groups.value_or(1)),
          .measurement_version = row.measurement_version,
          .topology = row.topology,
          .node_machines = row.node_machines};
      groups[{fixed, row.mode == "closed"}].push_back(&row);
    }
  }
  std::vector<ValueComparison> comparisons;
  for (const auto& [fixed, group] : groups) {
    if (auto comparison = compare_group(group, rows)) {
      if (comparison->baseline) {
        append(comparison->notes, to_lines(check_slices(rows)));
      }
      comparisons.push_back(*std::move(comparison));
    }
  }
  if (!comparisons.empty()) {
    append(comparisons.front().notes, similar_name_notes(rows));
  }
  return comparisons;
}

std::string_view metric_word(Metric metric) {
  return metric == Metric::kAchieved ? "throughput" : to_string(metric);
}

void add_to_answer(const std::vector<ValueComparison>& comparisons, record::Json& answer) {
  record::Json settings = record::Json::array();
  for (const ValueComparison& comparison : comparisons) {
    const auto& values = comparison.values;
    for (const ValuePair& pair : comparison.pairs) {
      for (const Metric metric : comparison.metrics) {
        if (!pair.contrasts.contains(metric)) {
          continue;
        }
        record::Json json{{"a", values[pair.a].label},
                          {"b", values[pair.b].label},
                          {"metric", metric_word(metric)}};
        json.update(to_json(pair.contrasts.at(metric)));
        json.update({{"interleaved", comparison.is_interleaved}, {"system", comparison.system}});
        answer["pairs"].push_back(std::move(json));
      }
    }
    record::Json table = record::Json::array();
    std::ranges::transform(values, std::back_inserter(table), value_json);
    const bool has_winner = comparison.leaders().size() == 1 && !comparison.varies_payload();
    settings.push_back(
        {{"system", comparison.system},
         {"mode", comparison.is_closed() ? "closed" : "open"},
         {"loads", comparison.loads},
         {"winner", has_winner ? record::Json(values.front().label) : record::Json()},
         {"values", table},
         {"baseline", baseline_json(comparison)},
         {"notes", comparison.notes}});
  }
  answer["settings"] = settings;
}

}  // namespace raftperf::analysis
