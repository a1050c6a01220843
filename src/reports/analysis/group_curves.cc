// SPDX-License-Identifier: Apache-2.0
#include "analysis/group_curves.h"

#include <algorithm>
#include <cmath>
#include <functional>
#include <map>
#include <nlohmann/json.hpp>
#include <regex>
#include <set>
#include <utility>

#include "analysis/comparison.h"
#include "analysis/configuration_labels.h"
#include "analysis/shift.h"
#include "base/collections.h"
#include "base/enum_name.h"
#include "base/json_text.h"
#include "base/units.h"

namespace raftperf::analysis {
namespace {

using Outcome = GroupPoint::Outcome;
using Rows = std::vector<const SweepRow*>;
using Counts = std::pair<std::uint64_t, std::uint64_t>;  ///< All groups, and the active ones.
using CurveKey = std::tuple<Conditions, std::optional<double>, std::optional<std::uint64_t>>;

constexpr std::size_t kCountsForSlope = 3;
constexpr double kBusyShareMax = 0.8;

bool is_on_curve(const SweepRow& row) {
  return row.trial.empty() && row.fault.empty() && row.rates.empty() && row.baseline.empty();
}

/// A run that failed before its nodes had groups has the counts only among its options.
Counts counts_of(const SweepRow& row) {
  const Asked asked = asked_of(row);
  const auto count = [&asked](const char* key, std::uint64_t otherwise) {
    const auto number = asked.contains(key) ? parse_count(asked.at(key)) : Error{};
    return number ? static_cast<std::uint64_t>(*number) : otherwise;
  };
  const std::uint64_t active = row.active_groups.value_or(count("active_groups", 1));
  return {row.groups.value_or(count("groups", active)), active};
}

std::map<CurveKey, std::map<Counts, Rows>> rows_by_curve(const std::vector<SweepRow>& rows) {
  std::map<CurveKey, std::map<Counts, Rows>> curves;
  if (std::ranges::none_of(rows, [](const SweepRow& row) { return row.groups.has_value(); })) {
    return curves;
  }
  for (const SweepRow& row : rows) {
    if (is_on_curve(row) && !row.is_only_for_drift()) {
      curves[{apart_from_groups(row), row.offered_per_s, row.outstanding}][counts_of(row)]
          .push_back(&row);
    }
  }
  std::erase_if(curves, [](const auto& curve) { return curve.second.rbegin()->first.first == 1; });
  return curves;
}

template <typename Member>
std::optional<double> median_of(const Rows& rows, Member member) {
  std::vector<double> values;
  for (const SweepRow* row : rows) {
    if (const auto& value = row->*member) {
      values.push_back(static_cast<double>(*value));
    }
  }
  return values.empty() ? std::nullopt : std::optional(median(std::move(values)));
}

bool is_usable(const SweepRow* row) {
  return row->rig != RigStatus::kInvalid && !row->is_alarming();
}

GroupPoint point_of(const Counts& counts, Rows rows, const Target& target) {
  const bool has_failed = std::ranges::any_of(rows, &SweepRow::is_alarming);
  GroupPoint point{.groups = counts.first,
                   .active = counts.second,
                   .room = median_of(rows, &SweepRow::groups_room),
                   .scarcest = rows.front()->groups_scarcest};
  std::erase_if(rows, std::not_fn(is_usable));
  const auto met = std::ranges::count_if(rows, [&target](const SweepRow* row) {
    return row->load != LoadStatus::kOverloaded && row->p99_ns &&
           tail_of(*row).beyond(target).empty();
  });
  point.outcome = has_failed                   ? Outcome::kFailed
                  : rows.empty()               ? Outcome::kInvalid
                  : 2 * met > std::ssize(rows) ? Outcome::kMet
                                               : Outcome::kMissed;
  point.is_suspect = contains(rows, RigStatus::kSuspect, &SweepRow::rig);
  point.achieved_per_s = median_of(rows, &SweepRow::achieved_per_s);
  point.p50_ns = median_of(rows, &SweepRow::p50_ns);
  point.p99_ns = median_of(rows, &SweepRow::p99_ns);
  point.election_s = median_of(rows, &SweepRow::groups_election_s);
  point.entries_per_sync = median_of(rows, &SweepRow::node_entries_per_sync);
  for (std::size_t i = 0; i < kGroupCosts.size(); ++i) {
    point.costs.at(i) = median_of(rows, kGroupCosts.at(i).member);
  }
  return point;
}

/// The line of least squares through the runs that sustained their load.
std::optional<MeanInterval> slope_of(const std::map<Counts, Rows>& points, const GroupCost& cost) {
  std::vector<std::pair<double, double>> samples;
  std::set<std::uint64_t> counts;
  for (const auto& [count, rows] : points) {
    for (const SweepRow* row : rows) {
      const bool is_distorted =
          row->load == LoadStatus::kOverloaded ||
          (cost.needs_free_cores && row->node_machine_busy_share > kBusyShareMax);
      if (const auto& value = row->*cost.member; value && is_usable(row) && !is_distorted) {
        samples.emplace_back(static_cast<double>(count.first), *value);
        counts.insert(count.first);
      }
    }
  }
  if (counts.size() < kCountsForSlope) {
    return std::nullopt;
  }
  const auto size = static_cast<double>(samples.size());
  const auto sum = [&samples](const auto& term) {
    return sum_of<double>(
        samples, [&term](const auto& sample) { return term(sample.first, sample.second); });
  };
  const double mean_x = sum([](double x, double /*y*/) { return x; }) / size;
  const double mean_y = sum([](double /*x*/, double y) { return y; }) / size;
  const double spread = sum([&](double x, double /*y*/) { return (x - mean_x) * (x - mean_x); });
  const double slope =
      sum([&](double x, double y) { return (x - mean_x) * (y - mean_y); }) / spread;
  const double squares =
      sum([&](double x, double y) { return std::pow(y - mean_y - slope * (x - mean_x), 2); });
  const double margin = student_t(size - 2, 0.95) * std::sqrt(squares / (size - 2) / spread);
  return MeanInterval{slope, slope - margin, slope + margin};
}

void label(std::vector<GroupCurve>& curves) {
  std::map<std::string, std::vector<GroupCurve*>> by_system;
  for (GroupCurve& curve : curves) {
    by_system[curve.conditions.system].push_back(&curve);
  }
  for (const auto& [system, own] : by_system) {
    const std::vector<std::string> labels =
        all_apart(to_vector<Conditions>(own, &GroupCurve::conditions));
    for (std::size_t i = 0; i < own.size(); ++i) {
      own[i]->label = system + (labels[i].empty() ? "" : ", " + labels[i]);
    }
  }
}

record::Json point_json(const GroupPoint& point) {
  record::Json json{{"groups", point.groups},
                    {"active_groups", point.active},
                    {"outcome", enum_name(point.outcome, {"met", "missed", "failed", "invalid"})},
                    {"achieved_per_s", optional_json(point.achieved_per_s)},
                    {"p50_ns", optional_json(point.p50_ns)},
                    {"p99_ns", optional_json(point.p99_ns)},
                    {"election_s", optional_json(point.election_s)},
                    {"entries_per_sync", optional_json(point.entries_per_sync)}};
  for (std::size_t i = 0; i < kGroupCosts.size(); ++i) {
    json[std::string(kGroupCosts.at(i).name)] = optional_json(point.costs.at(i));
  }
  return json;
}

}  // namespace

bool GroupCurve::varies_active() const {
  return std::ranges::any_of(
      points, [this](const GroupPoint& point) { return point.active != points.front().active; });
}

const GroupPoint* GroupCurve::largest_met() const {
  const auto found = std::find_if(points.rbegin(), points.rend(), [](const GroupPoint& point) {
    return point.outcome == Outcome::kMet;
  });
  return found == points.rend() ? nullptr : &*found;
}

bool GroupCurve::ends_before(std::uint64_t groups) const {
  const auto end = std::ranges::lower_bound(points, groups, {}, &GroupPoint::groups);
  if (end == points.begin()) {
    return false;
  }
  const GroupPoint& last = *std::prev(end);
  // One more than a slope needs, since the run that missed may have been overloaded.
  const bool has_enough = std::cmp_greater(end - points.begin(), kCountsForSlope);
  return last.outcome == Outcome::kFailed || (last.outcome != Outcome::kMet && has_enough) ||
         (last.room && *last.room < static_cast<double>(groups));
}

Conditions apart_from_groups(const Conditions& with_groups) {
  static const std::regex counts(R"((^| )(active_)?groups=[^ ]+)");
  Conditions conditions = with_groups;
  conditions.variant = std::regex_replace(conditions.variant, counts, "");
  conditions.variant.erase(0, conditions.variant.find_first_not_of(' '));
  conditions.knobs.clear();  // Those that the user chose are in the variant.
  return conditions;
}

std::vector<GroupCurve> group_curves(const std::vector<SweepRow>& rows, const Target& target) {
  std::vector<GroupCurve> curves;
  for (const auto& [key, points] : rows_by_curve(rows)) {
    const auto& [conditions, offered_per_s, clients] = key;
    GroupCurve curve{
        .conditions = conditions, .label = "", .offered_per_s = offered_per_s, .clients = clients};
    for (const auto& [counts, runs] : points) {
      curve.points.push_back(point_of(counts, runs, target));
    }
    for (std::size_t i = 0; i < kGroupCosts.size() && !curve.varies_active(); ++i) {
      curve.slopes.at(i) = slope_of(points, kGroupCosts.at(i));
    }
    curves.push_back(std::move(curve));
  }
  label(curves);
  return curves;
}

bool are_about_groups(const std::vector<SweepRow>& rows) {
  return std::ranges::any_of(rows_by_curve(rows),
                             [](const auto& curve) { return curve.second.size() > 1; }) &&
         std::ranges::all_of(rows, [](const SweepRow& row) {
           return is_on_curve(row) || row.trial == kInspectionTrial;
         });
}

void add_to_answer(const std::vector<GroupCurve>& curves, record::Json& answer) {
  record::Json& all = answer["groups"] = record::Json::array();
  for (const GroupCurve& curve : curves) {
    const GroupPoint* largest = curve.largest_met();
    record::Json json{
        {"system", curve.conditions.system},
        {"label", curve.label},
        {"offered_per_s", optional_json(curve.offered_per_s)},
        {"largest_met", largest == nullptr ? record::Json() : record::Json(largest->groups)},
        {"points", to_vector<record::Json>(curve.points, point_json)}};
    for (std::size_t i = 0; i < kGroupCosts.size(); ++i) {
      const auto& slope = curve.slopes.at(i);
      json["idle_group"][std::string(kGroupCosts.at(i).name)] =
          slope ? record::Json{{"slope", slope->mean}, {"low", slope->low}, {"high", slope->high}}
                : record::Json();
    }
    all.push_back(std::move(json));
  }
}

}  // namespace raftperf::analysis
