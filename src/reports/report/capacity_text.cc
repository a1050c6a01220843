// SPDX-License-Identifier: Apache-2.0
#include "report/capacity_text.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/collections.h"
#include "base/enum_name.h"
#include "base/escape.h"
#include "base/numbers.h"
#include "kubernetes/report/kubernetes_text.h"
#include "report/answer.h"

namespace raftperf::report {
namespace {

using analysis::Bound;
using analysis::SystemAnswer;

constexpr double kWideRange = 1.5;

template <typename Holds>
std::string labels_where(const analysis::Answer& answer, Holds holds) {
  std::vector<std::string> labels;
  for (const SystemAnswer& system : answer.systems) {
    if (system.capacity && holds(system)) {
      labels.push_back(system.label);
    }
  }
  return listed(labels);
}

std::string bound_text(Bound bound) {
  return std::string(enum_name(
      bound, {"system", "CPUs", "client", "machine", "neighbour", "untried", "in-flight"}));
}

/// What limits the system, in one word; the notes have the details.
std::string limit_text(const SystemAnswer& system) {
  if (!system.capacity) {
    return "-";
  }
  if (system.capacity->bound != Bound::kSystem) {
    return bound_text(system.capacity->bound);
  }
  if (!system.missed.empty() && system.missed.front().criterion == analysis::Criterion::kCatchUp) {
    return "catch-up";
  }
  const std::string& code = system.bottleneck_code;
  if (code == "in_flight") {
    return "in-flight";
  }
  if (code == "stalls" || code == "disk" || code == "thread" || code == "window") {
    return code;
  }
  const bool is_overload =
      !system.missed.empty() && system.missed.front().criterion < analysis::Criterion::kP99OverP50;
  return code == "round_trip" ? "network" : is_overload ? "overload" : "latency";
}

/// A ladder shows only that a limit beyond its ends exists, not where it is.
std::string other_limit_text(const SystemAnswer& system, const analysis::Capacity& capacity) {
  const auto& range = capacity.within_target;
  if (!range) {
    return capacity.failing_per_s ? "< " + load_text(system, *capacity.failing_per_s, Rounding::kUp)
                                  : "-";
  }
  if (capacity.is_between && range->high_per_s > kWideRange * range->low_per_s) {
    return "≥ " + load_text(system, range->low_per_s);
  }
  return (is_lower_bound(capacity.bound) ? "≥ " : "") + load_text(system, range->estimate_per_s);
}

}  // namespace

std::string bare_rate(double per_s, PerNode per_node_per_s) {
  const std::string text =
      per_node_per_s ? nodes_text(per_s, *per_node_per_s) : offered_text(per_s);
  return text.substr(0, text.find('/'));
}

std::string range_text(const analysis::RateRange& range, PerNode per_node_per_s) {
  return bare_rate(range.low_per_s, per_node_per_s) + " to " +
         (per_node_per_s ? nodes_text(range.high_per_s, *per_node_per_s, Rounding::kUp)
                         : bare_rate(range.high_per_s));
}

std::string limit_title(PerNode per_node_per_s) {
  return per_node_per_s ? "limit, nodes" : "limit, /s";
}

std::optional<double> headline_rate(const SystemAnswer& system) {
  return system.capacity && system.capacity->held ? system.capacity->held->rate_per_s
                                                  : system.rate_per_s;
}

std::string headline_range(const SystemAnswer& system, PerNode per_node_per_s) {
  const auto range = system.capacity && system.capacity->lacks_hold ? system.capacity->within_target
                                                                    : std::nullopt;
  return range && range->low_per_s < range->high_per_s ? range_text(*range, per_node_per_s) : "";
}

std::string variation_text(const SystemAnswer& system) {
  return fmt::format("rate varies because {}", conclude::definition_of(system.varies_by).words);
}

std::vector<std::string> confirmation_remarks(const SystemAnswer& system) {
  const analysis::Capacity capacity = system.capacity.value_or(analysis::Capacity{});
  const bool lacks_rate =
      capacity.lacks_hold && capacity.within_target && !capacity.is_throughput_only();
  if (capacity.is_continuous) {
    return lacks_rate ? std::vector{fmt::format(
                            "a rate to plan with needs {} runs and {:g} s near the limit; raise "
                            "--within",
                            analysis::kPassesMin, analysis::kConfirmationMinS)}
                      : std::vector<std::string>();
  }
  auto rates = to_vector<std::string>(capacity.refuted_per_s,
                                      [&](const double rate) { return load_text(system, rate); });
  if (!rates.empty()) {
    return {fmt::format("{} missed the target at {}{}",
                        rates.size() == 1 ? "a long run" : "long runs", listed(rates),
                        capacity.held ? "" : ", so no rate is confirmed")};
  }
  if (lacks_rate) {
    return {fmt::format("no run of {:g} s confirms a rate", analysis::kConfirmationMinS)};
  }
  return {};
}

std::string limit_estimate_text(const SystemAnswer& system) {
  const analysis::RateRange& limit = system.capacity.value().within_target.value();
  return fmt::format("about {} (90 % confidence interval: {})",
                     load_text(system, limit.estimate_per_s),
                     range_text(limit, system.per_node_per_s));
}

std::string miss_text(const SystemAnswer& system) {
  const analysis::Failure& miss = system.missed.front();
  const auto rate = std::ranges::find(system.curve, system.missed_per_s.value_or(0),
                                      &analysis::MergedRate::rate_per_s);
  const bool is_brief =
      system.capacity && system.capacity->is_continuous &&
      (rate == system.curve.end() || rate->measure_s < analysis::kConfirmationMinS);
  if (!is_brief || miss.criterion < analysis::Criterion::kP99OverP50) {
    return failure_text(miss);
  }
  return miss.part.empty() ? "the target is missed"
                           : fmt::format("the target for {} is missed", miss.part);
}

Blocks repeat_commands(const analysis::Answer& answer) {
  Excerpt commands{.title = "Commands that check the rates"};
  for (const SystemAnswer& system : answer.systems) {
    if (const auto held = system.capacity ? system.capacity->held : std::nullopt;
        held && !held->command.empty() && answer.names_figures_of(system)) {
      commands.lines.push_back(printable_text(held->command));
    }
  }
  if (commands.lines.empty()) {
    return {};
  }
  commands.lines.insert(commands.lines.begin(), "# To check the rate:");
  return {{std::move(commands)}};
}

std::vector<std::string> capacity_caveats(const analysis::Answer& answer) {
  std::vector<std::string> sentences;
  const auto add = [&](const char* lead, auto holds, const char* end = "") {
    if (const std::string labels = labels_where(answer, holds); !labels.empty()) {
      sentences.push_back(fmt::format("{} {}.{}", lead, labels, end));
    }
  };
  const auto bound_by = [](Bound bound) {
    return [bound](const SystemAnswer& each) {
      const analysis::Capacity& capacity = *each.capacity;
      return (capacity.is_throughput_only() ? capacity.throughput_bound : capacity.bound) == bound;
    };
  };
  const bool compares = !answer.pairs.empty();
  add(
      "This machine's shared CPUs were the limit for",
      [&](const SystemAnswer& each) {
        return bound_by(Bound::kCores)(each) ||
               (compares && each.capacity->throughput_bound == Bound::kCores);
      },
      compares ? " The order may differ on separate machines." : "");
  add("The load generator was the limit for", bound_by(Bound::kClient));
  add("The in-flight limit held back", bound_by(Bound::kInFlight));
  add("This machine's own latency was the limit for", bound_by(Bound::kBaseline));
  add("CPU time taken by other programs or virtual machines was the limit for",
      bound_by(Bound::kInterference));
  add("The trials were too short for periodic stalls, so the figures are rough for",
      [](const SystemAnswer& each) {
        return each.capacity->rough && !each.capacity->is_throughput_only();
      });
  add("An earlier release did not repeat its rates, so the limit was recomputed from its trials "
      "for",
      [](const SystemAnswer& each) { return each.capacity->recomputed; });
  if (!std::ranges::all_of(answer.pairs, &analysis::SystemPair::interleaved)) {
    sentences.emplace_back(
        "Some systems had trials apart from the others, so those comparisons are less certain.");
  }
  return sentences;
}

std::vector<Cell> capacity_cells(const SystemAnswer& system) {
  const analysis::Capacity capacity = system.capacity.value_or(analysis::Capacity{});
  const auto& range = capacity.within_target;
  return {!range ? "-"
          : is_lower_bound(capacity.bound)
              ? "from " + bare_rate(range->low_per_s, system.per_node_per_s)
              : range_text(*range, system.per_node_per_s),
          system.stalled_share ? percent_text(*system.stalled_share) : "-", limit_text(system)};
}

Cell throughput_cell(const SystemAnswer& system) {
  if (!system.capacity || !system.capacity->throughput) {
    return {"-", Tone::kQuiet};
  }
  return {(is_lower_bound(system.capacity->throughput_bound) ? "≥ " : "") +
              offered_text(system.capacity->throughput->estimate_per_s),
          Tone::kStrong};
}

std::vector<Cell> throughput_cells(const SystemAnswer& system) {
  if (!system.capacity || !system.capacity->throughput) {
    return {"-", "-"};
  }
  return {range_text(*system.capacity->throughput), bound_text(system.capacity->throughput_bound)};
}

Table other_targets_table(const analysis::Answer& answer) {
  Table table{.columns = {{"limit with", Align::kText}}};
  for (const SystemAnswer& system : answer.systems) {
    if (system.other_targets.empty()) {
      continue;
    }
    table.rows.push_back({Cell(system.label, Tone::kStrong)});
    for (const auto& [target, capacity] : system.other_targets) {
      table.rows.back().emplace_back(other_limit_text(system, capacity));
      if (table.rows.size() == 1) {
        analysis::Target overall = target;
        overall.p99_of_max_ns = {};
        table.columns.push_back({target_text(overall) + (overall == target ? "" : ", ...")});
      }
    }
  }
  return table;
}

std::vector<std::string> capacity_remarks(const SystemAnswer& system) {
  std::vector<std::string> remarks;
  const analysis::Capacity capacity = system.capacity.value_or(analysis::Capacity{});
  if (const auto& held = capacity.held; held && capacity.is_continuous) {
    remarks.push_back(fmt::format(
        "the limit is estimated from {} continuous runs of {:.0f} s in all{}", held->runs,
        held->measure_s,
        held->spans_snapshot.value_or(true) ? "" : ", which is less than a snapshot cycle"));
  } else if (held) {
    remarks.push_back(fmt::format(
        "{} is confirmed by a run of {:g} s{}, and the limit is near {}",
        load_text(system, held->rate_per_s), held->measure_s,
        held->spans_snapshot.value_or(true) ? "" : ", which was shorter than a snapshot cycle",
        load_text(system, system.rate_per_s.value_or(0))));
  }
  if (capacity.bound == Bound::kInFlight || capacity.throughput_bound == Bound::kInFlight) {
    remarks.push_back(fmt::format(
        "at most {} requests were in flight; raise --max-inflight, and the server's connection "
        "limit if it has one",
        count_text(capacity.in_flight_limit.value_or(0))));
  }
  if (const auto& range = capacity.within_target;
      range && range->high_per_s > kWideRange * range->low_per_s) {
    remarks.emplace_back(
        capacity.is_continuous ? "the confidence interval is wide; a longer --within narrows it"
        : capacity.is_between  ? "few rates were measured near the latency target"
                               : "the confidence interval is wide because the runs disagree");
  }
  if (const auto& most = capacity.throughput; most && most->low_per_s < most->high_per_s) {
    remarks.push_back(fmt::format("maximum throughput is {}/s", range_text(*most)));
  }
  if (capacity.degrades) {
    remarks.emplace_back("it fell throughout the search, which suggests that state accumulates");
  }
  if (capacity.left_out > 0) {
    remarks.push_back(
        fmt::format("{} {} not counted, because the machine paused or other programs took CPU time",
                    capacity.left_out,
                    capacity.passes > 0
                        ? fmt::format("of {} repetitions {}", capacity.passes + capacity.left_out,
                                      capacity.left_out == 1 ? "was" : "were")
                    : capacity.left_out == 1 ? "trial was"
                                             : "trials were"));
  }
  return remarks;
}

}  // namespace raftperf::report
