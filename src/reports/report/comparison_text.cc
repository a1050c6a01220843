// SPDX-License-Identifier: Apache-2.0

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "base/enum_name.h"
#include "base/numbers.h"
#include "base/table.h"
#include "record/options.h"
#include "report/contrast_text.h"
#include "report/cost_text.h"
#include "report/terminal.h"
#include "report/wrapping.h"

namespace raftperf::report {
namespace {

using analysis::ComparedPoint;
using analysis::Comparison;
using analysis::Difference;
using analysis::Effect;
using analysis::Effects;
using analysis::kMetrics;
using analysis::Metric;
using analysis::Obstacle;
using analysis::Verdict;

/// One line, or one for each side where it would be too long.
std::string difference_text(std::string_view head, const Difference& difference) {
  const std::string line = fmt::format("{:<9} {}: {} in A, {} in B\n", head, difference.what,
                                       difference.a, difference.b);
  return line.size() <= kColumns + 1
             ? line
             : fmt::format("{:<9} {}\n{:>11} {}\n{:>11} {}\n", head, difference.what, "A",
                           difference.a, "B", difference.b);
}

std::string value_text(Metric metric, const std::optional<double>& value) {
  if (!value) {
    return "-";
  }
  if (is_latency(metric)) {
    return millis_text(static_cast<std::int64_t>(*value));
  }
  if (metric == Metric::kFailed) {
    return fmt::format("{:.2f}", 100 * *value);
  }
  const std::string text = rate_text(*value);
  return text.substr(0, text.size() - 2);  // its unit stands in the row's head
}

std::string change_text(Metric metric, double change) {
  if (metric == Metric::kFailed) {
    const std::string text = fmt::format("{:+.2f}", 100 * change);
    return text == "-0.00" ? "+0.00" : text;
  }
  return fmt::format("{:.{}f}", change, change < 10 ? 2 : 0);
}

std::string visible_text(Metric metric, double visible) {
  return metric == Metric::kFailed ? fmt::format("{:.2f}", 100 * visible)
                                   : "x" + change_text(metric, visible);
}

std::string head_of(Metric metric) {
  return metric == Metric::kAchieved
             ? "ok ops/s"
             : fmt::format("{} {}", to_string(metric), is_latency(metric) ? "ms" : "%");
}

/// The verdict, and the word for why it is unresolved, which the remarks explain.
std::string verdict_text(const Effect& effect) {
  return std::string(to_string(effect.stated))
      .append(enum_name(effect.obstacle, {"", ": mixed", ": runs", ": failed", ": none"}));
}

/// `first` has the row's title and both medians.
void add_effect(std::vector<Cell> first, Metric metric, const Effect& effect, Table& table) {
  const std::string interval = effect.interval
                                   ? change_text(metric, effect.interval->low) + " to " +
                                         change_text(metric, effect.interval->high)
                                   : "-";
  first.insert(first.end(), {effect.change ? change_text(metric, *effect.change) : "-", interval,
                             effect.visible ? visible_text(metric, *effect.visible) : "-",
                             verdict_text(effect)});
  table.rows.push_back(std::move(first));
}

void add_effects(const Effects& effects, Table& table) {
  for (std::size_t i = 0; i < effects.size(); ++i) {
    const Metric metric = kMetrics[i];
    const Effect& effect = effects[i];
    if (applies(metric, effect)) {
      add_effect({head_of(metric), value_text(metric, effect.a), value_text(metric, effect.b)},
                 metric, effect, table);
    }
  }
}

/// A table with these columns; empty without a cost.
std::string costs_text(const std::vector<analysis::CostEffect>& costs,
                       const std::vector<Column>& columns) {
  Table table{.columns = columns};
  for (std::size_t i = 0; i < costs.size(); ++i) {
    const auto& [figure, effect] = costs[i];
    if (i == 0 || costs[i - 1].figure->group != figure->group) {
      table.rows.push_back({Cell(group_title(figure->group))});
    }
    add_effect({quantity_title(figure->quantity), quantity_text(figure->quantity, effect.a),
                quantity_text(figure->quantity, effect.b)},
               Metric::kP50, effect, table);
  }
  return costs.empty() ? "" : '\n' + to_text(table);
}

/// What the points do not share.
std::set<std::string> varying(const std::vector<ComparedPoint>& points) {
  std::set<std::string> keys;
  for (const ComparedPoint& point : points) {
    for (const auto& [key, value] : points.front().asked) {
      if (analysis::value_of(point.asked, key) != value) {
        keys.insert(key);
      }
    }
  }
  return keys;
}

std::string title_of(const ComparedPoint& point, const std::set<std::string>& varying) {
  const std::string threads = analysis::value_of(point.asked, "threads");
  const std::string rate = analysis::value_of(point.asked, "rate");
  std::string title = !threads.empty() ? threads + " clients"
                      : !rate.empty()  ? offered_text(std::stod(rate))
                                       : "";
  for (const std::string& key : varying) {
    if (!record::is_load(key) && key != "mode") {
      title += fmt::format(", {} {}", key, analysis::value_of(point.asked, key));
    }
  }
  return title;
}

std::string common_text(const std::vector<ComparedPoint>& points,
                        const std::set<std::string>& varying) {
  std::string text;
  for (const auto& [key, value] : points.front().asked) {
    if (!varying.contains(key) && !record::is_load(key)) {
      text += fmt::format("{}{} {}", text.empty() ? "" : ", ", key, value);
    }
  }
  return fmt::format("{:<9} {}\n", "in both", text);
}

/// What a reader must know of the words in the last column.
std::string remarks(const Comparison& comparison) {
  const auto any = [&](Obstacle obstacle) {
    return std::any_of(comparison.points.begin(), comparison.points.end(), [&](const auto& point) {
      return std::any_of(kMetrics.begin(), kMetrics.end(), [&](Metric metric) {
        const Effect& effect = point.effects[static_cast<std::size_t>(metric)];
        return applies(metric, effect) && effect.obstacle == obstacle;
      });
    });
  };
  std::string text;
  if (std::ranges::count(comparison.together, Verdict::kEqual, &Effect::stated) > 0) {
    text += fmt::format("equal: {}, or for failed within 0.1 % of the operations\n", margin_text());
  }
  if (any(Obstacle::kFewRuns)) {
    const std::size_t needed = analysis::repeats_needed(analysis::kConfidence);
    text += fmt::format("runs: too few for {:.0f} % confidence; use {} of A and {} of B\n",
                        100 * analysis::kConfidence, needed, needed);
  }
  if (any(Obstacle::kFailed)) {
    text += "failed: too many operations failed for the percentiles to be comparable\n";
  }
  if (any(Obstacle::kNotMeasured)) {
    text += "none: the runs lack this metric\n";
  }
  return text;
}

/// "better in p50; unresolved in p99; equal in achieved, failed"
std::string answer(const Effects& effects) {
  std::vector<std::pair<std::string, std::string>> groups;
  for (std::size_t i = 0; i < effects.size(); ++i) {
    if (!applies(kMetrics[i], effects[i])) {
      continue;
    }
    const std::string verdict(to_string(effects[i].stated));
    const std::string metric(to_string(kMetrics[i]));
    const auto group = std::find_if(groups.begin(), groups.end(),
                                    [&](const auto& each) { return each.first == verdict; });
    if (group == groups.end()) {
      groups.emplace_back(verdict, metric);
    } else {
      group->second += ", " + metric;
    }
  }
  std::string text;
  for (const auto& [verdict, metrics] : groups) {
    text += fmt::format("{}{} in {}", text.empty() ? "" : "; ", verdict, metrics);
  }
  return text;
}

/// What single points show and all of them together do not.
std::string at_single_points(const Comparison& comparison, const std::set<std::string>& keys) {
  std::string text;
  for (std::size_t i = 0; i < comparison.together.size(); ++i) {
    if (is_different(comparison.together[i].stated)) {
      continue;
    }
    for (const ComparedPoint& point : comparison.points) {
      const Verdict verdict = point.effects[i].stated;
      if (is_different(verdict)) {
        text += fmt::format("{} in {} at {}\n", to_string(verdict), to_string(kMetrics[i]),
                            title_of(point, keys));
      }
    }
  }
  return text;
}

}  // namespace

std::string comparison_text(const Comparison& comparison) {
  const std::set<std::string> keys = varying(comparison.points);
  std::string text;
  for (const Difference& difference : comparison.unlike) {
    text += difference_text("UNFAIR", difference);
  }
  for (const Difference& difference : comparison.changes) {
    text += difference_text("changed", difference);
  }
  text += common_text(comparison.points, keys);
  Table table{.columns = {{"", Align::kText},
                          {"A"},
                          {"B"},
                          {"B/A"},
                          {fmt::format("{:.0f} % interval", 100 * analysis::kConfidence)},
                          {"visible"},
                          {"B is", Align::kText}}};
  for (const ComparedPoint& point : comparison.points) {
    table.rows.push_back(
        {fmt::format("{}: {} and {} runs", title_of(point, keys), point.runs_a, point.runs_b)});
    add_effects(point.effects, table);
  }
  if (comparison.points.size() > 1) {
    table.rows.push_back({fmt::format("all {} points together", comparison.points.size())});
    add_effects(comparison.together, table);
  }
  text += '\n' + to_text(table) + costs_text(comparison.costs, table.columns);
  text += '\n' + remarks(comparison);
  for (const std::string& note : comparison.notes) {
    text += note + '\n';
  }
  text += at_single_points(comparison, keys);
  return text + "B against A: " + answer(comparison.together) + '\n';
}

}  // namespace raftperf::report
