// SPDX-License-Identifier: Apache-2.0
#include "report/value_text.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>

#include "base/collections.h"
#include "base/numbers.h"
#include "report/answer.h"
#include "report/contrast_text.h"

namespace raftperf::report {
namespace {

using analysis::Metric;
using analysis::ValueComparison;
using analysis::ValueResult;

/// "1.32 times the throughput of X (1.21 to 1.44)"
std::string multiple_text(Metric metric, const analysis::Contrast& ratio, const std::string& of) {
  return fmt::format("{} times the {}{} ({} to {})", factor_text(*ratio.change),
                     metric_word(metric), of.empty() ? "" : " of " + of,
                     factor_text(ratio.interval->low), factor_text(ratio.interval->high));
}

std::optional<double> megabytes_per_s(const ValueResult& value) {
  return value.payload_bytes && value.metrics.contains(Metric::kAchieved)
             ? std::optional(*value.payload_bytes * value.metrics.at(Metric::kAchieved) / 1e6)
             : std::nullopt;
}

std::string payloads_text(const ValueComparison& comparison) {
  const ValueResult& most = *std::ranges::max_element(comparison.values, {}, megabytes_per_s);
  const auto rate = megabytes_per_s(most);
  return "different payloads are not ranked" +
         (rate && comparison.is_closed()
              ? fmt::format("; it stored up to {} MB/s, with {}", number_text(*rate), most.label)
              : "");
}

std::string winner_text(const ValueComparison& comparison) {
  constexpr std::size_t kTiedNamedMax = 3;
  const auto& values = comparison.values;
  if (values[1].failed_runs > 0) {  // Values that failed come last.
    return values[0].failed_runs > 0 ? "every value failed"
                                     : fmt::format("only {} did not fail", values[0].label);
  }
  if (comparison.varies_payload()) {
    return payloads_text(comparison);
  }
  if (comparison.repeats < 2) {
    return "one repeat cannot tell which value is best; measure more repeats";
  }
  std::vector<std::string> tied;
  bool are_equal = true;
  for (const std::size_t i : comparison.leaders()) {
    tied.push_back(values[i].label);
    are_equal = are_equal && (i == 0 || comparison.pair(0, i)->verdict(comparison.metrics) ==
                                            analysis::Verdict::kEqual);
  }
  if (tied.size() > 1) {
    return (tied.size() > kTiedNamedMax ? fmt::format("{} values", tied.size()) : listed(tied)) +
           (are_equal                 ? " are equal " + margin_text()
            : comparison.repeats == 2 ? " cannot be told apart by two repeats; measure more"
                                      : " cannot be told apart by these runs");
  }
  const analysis::ValuePair& next = comparison.pairs.front();
  const auto metric = next.a_wins_by_failures() ? std::nullopt : next.a_wins_by(comparison.metrics);
  if (metric && comparison.baseline == 0U) {
    return fmt::format(
        "{} is worse, with {}", values[1].label,
        multiple_text(*metric, next.contrasts.at(*metric).reversed(), values[0].label));
  }
  return fmt::format(
      "{} is {}{}", values[0].label, values.size() > 2 ? "best" : "better",
      metric ? ", with " + multiple_text(*metric, next.contrasts.at(*metric), values[1].label)
             : fmt::format(": {} {}", values[1].label,
                           next.b_failed_more == next.repeats
                               ? "was overloaded more often in every repeat"
                               : "failed more of its operations"));
}

Cell metric_cell(const ValueResult& value, Metric metric) {
  if (!value.metrics.contains(metric)) {
    return "-";
  }
  const double number = value.metrics.at(metric);
  if (metric == Metric::kFailed) {
    return number > 0 ? Cell(percent_text(number), Tone::kBad) : Cell("0");
  }
  return is_latency(metric) ? millis_text(std::llround(number))
                            : count_text(static_cast<std::uint64_t>(std::llround(number)));
}

Cell relative_cell(const std::optional<analysis::ValuePair>& pair, Metric metric) {
  return pair && pair->contrasts.contains(metric) ? Cell(ratio_text(pair->contrasts.at(metric)))
                                                  : Cell("-", Tone::kQuiet);
}

/// Adds what the metrics per operation leave out where the payload or the size of the cluster
/// varies.
void add_context_columns(const ValueComparison& comparison, Table& table) {
  const auto add = [&](const char* title, std::optional<double> (*number_of)(const ValueResult&)) {
    table.columns.push_back({title});
    for (std::size_t line = 0; line < comparison.values.size(); ++line) {
      const auto number = number_of(
          comparison.values[(comparison.baseline.value_or(0) + line) % comparison.values.size()]);
      table.rows[line].emplace_back(number ? number_text(*number) : "-");
    }
  };
  if (comparison.varies_payload()) {
    add("MB/s", megabytes_per_s);
  }
  if (comparison.varies_nodes_on_shared_cores()) {
    add("leader µs/op", [](const ValueResult& value) { return value.leader_cpu_us; });
  }
}

Table values_table(const ValueComparison& comparison) {
  // The rows are in the order of their ranks, but a baseline comes first.
  Table table{.columns = {{comparison.system, Align::kText}, {"verdict", Align::kText}}};
  std::vector shown{Metric::kP50, Metric::kP99};
  if (std::ranges::any_of(comparison.values, [](const ValueResult& value) {
        return value.metrics.contains(Metric::kFailed) && value.metrics.at(Metric::kFailed) > 0;
      })) {
    shown.push_back(Metric::kFailed);
  }
  if (comparison.is_closed()) {
    shown.insert(shown.begin(), Metric::kAchieved);
  }
  const auto decides = [&](Metric metric) { return contains(comparison.metrics, metric); };
  for (const Metric metric : shown) {
    table.columns.push_back({metric == Metric::kAchieved ? "ok/s"
                             : is_latency(metric)        ? fmt::format("{} ms", to_string(metric))
                                                         : "failed"});
    if (decides(metric)) {
      table.columns.push_back({comparison.baseline ? "vs. baseline" : "vs. first"});
    }
  }
  const std::size_t first = comparison.baseline.value_or(0);
  for (std::size_t line = 0; line < comparison.values.size(); ++line) {
    const std::size_t i = (first + line) % comparison.values.size();
    const ValueResult& value = comparison.values[i];
    const auto pair = comparison.pair(i, first);
    const bool is_ranked = pair && !comparison.varies_payload();
    std::vector<Cell> row{{value.label, Tone::kStrong},
                          value.failed_runs > 0 ? Cell("FAILED", Tone::kBad)
                          : is_ranked           ? comparison_cell(pair->verdict(comparison.metrics))
                                                : Cell(comparison.baseline ? "baseline" : "-")};
    for (const Metric metric : shown) {
      row.push_back(metric_cell(value, metric));
      if (decides(metric)) {
        row.push_back(relative_cell(pair, metric));
      }
    }
    table.rows.push_back(std::move(row));
  }
  add_context_columns(comparison, table);
  return table;
}

std::vector<std::string> values_notes(const ValueComparison& comparison) {
  const auto load_text = [&comparison](double load) {
    return comparison.is_closed() ? fmt::format("{:g} client{}", load, load == 1 ? "" : "s")
                                  : offered_text(load);
  };
  const std::vector<double>& loads = comparison.loads;
  const std::string at =
      loads.size() == 1
          ? "at " + load_text(loads.front())
          : fmt::format("as geometric means over {} loads from {} to {}", loads.size(),
                        load_text(loads.front()), load_text(loads.back()));
  std::vector<std::string> notes{
      comparison.repeats < 2
          ? "figures " + at
          : fmt::format(
                "{} of {} repeats {}; ratios are paired by repeat, with 95 % confidence",
                comparison.is_closed() ? "overall throughput and median latencies" : "medians",
                comparison.repeats, at)};
  if (const analysis::Conditions& configuration = comparison.conditions;
      comparison.baseline && configuration.nodes) {
    notes.push_back(fmt::format("set-up: {} node{}, profile {}, durability {}",
                                *configuration.nodes, *configuration.nodes == 1 ? "" : "s",
                                configuration.profile, configuration.durability));
  }
  for (const ValueResult& value : comparison.values) {
    if (value.overloaded_runs > 0) {
      notes.push_back(fmt::format("{}: overloaded, or operations failed, in {} of {} runs",
                                  value.label, value.overloaded_runs,
                                  value.repeats * loads.size()));
    }
  }
  notes.insert(notes.end(), comparison.notes.begin(), comparison.notes.end());
  return notes;
}

Blocks values_blocks(const ValueComparisons& comparisons) {
  Blocks blocks;
  for (const ValueComparison& comparison : comparisons) {
    blocks += {{values_table(comparison)}, {Notes{values_notes(comparison)}}};
  }
  return blocks;
}

std::string failed_shares_text(const analysis::MarginResult& result) {
  return fmt::format("{} of its operations failed, against {}",
                     percent_text(result.failed.value_or(0)),
                     percent_text(result.failed_baseline.value_or(0)));
}

std::string margin_reason(const analysis::MarginResult& result) {
  if (result.failed_runs > 0 && !result.fails_more) {
    return "both builds failed alike";
  }
  if (const std::size_t runs = result.failed_runs; runs > 0) {
    return fmt::format("it failed in {} run{}", runs, runs == 1 ? "" : "s");
  }
  if (result.failed_runs_baseline > 0) {
    return "the baseline failed";
  }
  if (result.ratio) {
    return "it has " + multiple_text(result.metric, *result.ratio, "");
  }
  if (result.repeats < 2) {
    return "fewer than two repeats have a valid run of both";
  }
  return result.failed > 0 || result.failed_baseline > 0
             ? failed_shares_text(result)
             : "one of them did not keep up with the rate";
}

/// Whether the throughput decided, although a latency is certainly worse.
bool is_slower_to_answer(const analysis::MarginResult& result) {
  return result.metric == Metric::kAchieved &&
         (result.got_worse.contains(Metric::kP50) || result.got_worse.contains(Metric::kP99));
}

/// What else got worse, beside the metric that decided.
std::string also_worse(const analysis::MarginCheck& check, const analysis::MarginResult& result) {
  std::vector<std::string> parts;
  for (const auto& [metric, ratio] : result.got_worse) {
    if (!result.ratio || metric != result.metric) {
      const bool has_passed = result.outcome == analysis::Verdict::kEqual;
      const std::string judged =
          metric == Metric::kP50 && result.metric == Metric::kAchieved ? ", which was not judged"
          : metric == Metric::kP99 && has_passed
              ? fmt::format(", within its margin of {:g} %", 100 * check.tail_margin())
              : "";
      parts.push_back("it has " + multiple_text(metric, ratio, "") + judged);
    }
  }
  if (result.fails_more && result.ratio) {
    parts.push_back(failed_shares_text(result));
  }
  return parts.empty() ? "" : fmt::format(". Also, {}", fmt::join(parts, "; "));
}

/// Empty unless the time slices gave no verdict, or not the only one.
std::string slice_check_reason(const analysis::MarginResult& result) {
  const analysis::SliceCheck& check = result.slice_check;
  return check.overrules ? ". That is from plain runs alone, because the turns failed their check"
         : check.is_settled() ? ""
                              : ". That is from turns, which too few plain runs have checked";
}

}  // namespace

bool values_lead(const ValueComparisons& comparisons, const analysis::Answer& answer) {
  const auto is_compared = [&comparisons](const analysis::SystemAnswer& system) {
    return std::ranges::any_of(comparisons, [&system](const ValueComparison& each) {
      return each.system == system.conditions.system && !each.is_closed() &&
             each.loads.size() == 1 && each.repeats > 1;
    });
  };
  return !comparisons.empty() && std::ranges::all_of(answer.systems, is_compared);
}

std::string values_sentence(const ValueComparisons& comparisons) {
  std::string text;
  for (const ValueComparison& comparison : comparisons) {
    text += fmt::format("{}For {}, {}.", text.empty() ? "" : " ", comparison.system,
                        winner_text(comparison));
    if (comparison.varies_nodes_on_shared_cores()) {
      text +=
          " All nodes shared this machine's cores, so on machines of their own, compare the "
          "leader's CPU time per operation instead.";
    }
  }
  return text;
}

Section values_section(const ValueComparisons& comparisons, const analysis::Answer& answer) {
  Section section{.title = "By value", .id = "values"};
  if (!comparisons.empty() && !values_lead(comparisons, answer)) {
    section.add(values_sentence(comparisons));
  }
  section.blocks += values_blocks(comparisons);
  return section;
}

conclude::Statement margin_statement(const analysis::MarginCheck& check,
                                     const analysis::MarginResult& result) {
  const std::string claim = fmt::format("more than {:g} % worse than {}",
                                        100 * result.margin.value_or(check.margin), check.baseline);
  const std::string reason =
      margin_reason(result) +
      (result.failed_runs > 0 ? "" : also_worse(check, result) + slice_check_reason(result));
  if (result.outcome == analysis::Verdict::kWorse) {
    return conclude::statement("worse_than_margin", fmt::format("REGRESSION: {} is {}: {}",
                                                                check.candidate, claim, reason));
  }
  if (result.outcome == analysis::Verdict::kEqual) {
    const bool is_mixed = is_slower_to_answer(result);
    conclude::Statement within =
        conclude::statement("within_margin", fmt::format("No regression{}: {} is not {}: {}",
                                                         is_mixed ? " in throughput" : "",
                                                         check.candidate, claim, reason));
    if (result.got_worse.contains(Metric::kP99) && !check.p99_margin) {
      within.advice = "to allow less for the tail, give --p99-margin";
    }
    return within;
  }
  return conclude::statement("margin_undecided", fmt::format("UNDECIDED whether {} is {}: {}",
                                                             check.candidate, claim, reason));
}

}  // namespace raftperf::report
