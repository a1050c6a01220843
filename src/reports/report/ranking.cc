// SPDX-License-Identifier: Apache-2.0
#include "report/ranking.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <numeric>

#include "base/collections.h"
#include "base/numbers.h"
#include "report/answer.h"
#include "report/capacity_text.h"
#include "report/contrast_text.h"
#include "report/sections.h"

namespace raftperf::report {
namespace {

using analysis::Answer;
using analysis::Contrast;
using analysis::Question;
using analysis::SystemAnswer;
using analysis::Verdict;
using Positions = std::vector<std::size_t>;

constexpr std::size_t kAllPairsUpTo = 3;  // Systems.
constexpr std::size_t kListedMax = 3;

Positions ranked_in(Question question, const Answer& answer) {
  Positions order = order_by(question, answer);
  std::erase_if(order, [&](std::size_t i) { return !answer.systems[i].ranks.contains(question); });
  return order;
}

/// The first system of a question, and how it stands to each of the others.
struct Lead {
  std::size_t first = 0;
  Positions level{};      ///< The first, and those that it does not beat.
  Positions beaten{};     ///< The best first.
  bool are_equal = true;  ///< Every system in `level` is equal to the first.
};

/// None with fewer than two systems.
std::optional<Lead> lead_in(Question question, const Answer& answer) {
  const Positions order = ranked_in(question, answer);
  if (order.size() < 2) {
    return std::nullopt;
  }
  Lead lead{.first = order.front(), .level = {order.front()}};
  for (const std::size_t other : std::span(order).subspan(1)) {
    const Verdict verdict = answer.contrast(lead.first, other, question).verdict();
    (verdict == Verdict::kBetter ? lead.beaten : lead.level).push_back(other);
    lead.are_equal =
        lead.are_equal && verdict != Verdict::kWorse && verdict != Verdict::kUnresolved;
  }
  return lead;
}

/// "a and b", or "the 4 systems" for many.
std::string level_text(const Lead& lead, const Answer& answer) {
  if (lead.level.size() > kListedMax) {
    return lead.beaten.empty() ? fmt::format("the {} systems", lead.level.size())
                               : fmt::format("{} of the systems", lead.level.size());
  }
  auto labels = to_vector<std::string>(
      lead.level, [&](const std::size_t i) { return answer.systems[i].title(); });
  return listed(labels);
}

std::string undecided_text(const Lead& lead, const Answer& answer) {
  return level_text(lead, answer) +
         (lead.are_equal ? " are equal " + margin_text() : " cannot be told apart");
}

/// "1.14 times b, 1.50 times c"; of many, the next and the last.
std::string multiples_text(const Lead& lead, const Answer& answer) {
  const auto multiple = [&](std::size_t other) {
    const Contrast contrast = answer.contrast(lead.first, other, Question::kThroughput);
    return fmt::format(
        "{} times {}",
        std::isinf(contrast.interval->high) ? ratio_text(contrast) : factor_text(*contrast.change),
        answer.systems[other].title());
  };
  if (lead.beaten.size() > kListedMax) {
    return fmt::format("from {} to {}", multiple(lead.beaten.front()),
                       multiple(lead.beaten.back()));
  }
  std::string text;
  for (const std::size_t other : lead.beaten) {
    text += (text.empty() ? "" : ", ") + multiple(other);
  }
  return text;
}

const char* operations_of(const Answer& answer) {
  return answer.has_reads ? "operations" : "writes";
}

std::string latency_sentence(const Lead& lead, const Answer& answer) {
  return lead.level.size() == 1
             ? answer.systems[lead.first].title() + " has the lowest median latency."
             : fmt::format("In p50, {}.", undecided_text(lead, answer));
}

std::string estimated_limit_sentence(const Lead& lead, const Answer& answer) {
  const SystemAnswer& first = answer.systems[lead.first];
  // A confirmed rate lies a step or more below the capacity, so another's can be higher.
  const bool has_highest_rate = std::ranges::none_of(lead.beaten, [&](std::size_t other) {
    const auto& held = answer.systems[other].capacity->held;
    return held && first.capacity->held && held->rate_per_s > first.capacity->held->rate_per_s;
  });
  return fmt::format(
      "With {}, {}.", target_text(answer.target),
      lead.level.size() > 1 ? undecided_text(lead, answer)
      : has_highest_rate
          ? fmt::format("{} sustains the most: {}", first.title(), carried_text(first))
          : fmt::format("{} has the highest estimated limit, but only {} is confirmed",
                        first.title(), carried_text(first)));
}

/// Names the systems that are ranked by throughput, but not in this question.
std::string left_out_of(Question question, const Answer& answer) {
  std::vector<std::string> labels;
  for (const std::size_t i : ranked_in(Question::kThroughput, answer)) {
    if (!answer.systems[i].ranks.contains(question)) {
      labels.push_back(answer.systems[i].label);
    }
  }
  return labels.empty() ? ""
                        : fmt::format(" That leaves out {}, which had {}.", listed(labels),
                                      question == Question::kEdge ? "too few trials"
                                                                  : "no trial at the common rate");
}

/// Why the system has a lower limit; empty without evidence.
std::string cause_of_lower_limit(const SystemAnswer& system) {
  if (system.bottleneck_code == "stalls" && system.stalled_share > 0) {
    return fmt::format("it stalls for {} of the time", percent_text(*system.stalled_share));
  }
  return system.bottleneck.empty() || !system.missed_per_s
             ? ""
             : fmt::format("at {} {}", offered_text(*system.missed_per_s), system.bottleneck);
}

/// Why `late` has a higher p50 than `soon`; empty without evidence.
std::string cause_of_later_answer(const SystemAnswer& late, const SystemAnswer& soon) {
  const auto cpu_us = [](const analysis::Point& point) {
    return point.leader_cpu_us.value_or(0) + point.follower_cpu_us.value_or(0);
  };
  const double more_us = cpu_us(*late.common) - cpu_us(*soon.common);
  const double later_us =
      static_cast<double>(late.common->p50_ns.value_or(0) - soon.common->p50_ns.value_or(0)) / 1000;
  // It must account for most of the difference.
  return later_us > 0 && 2 * more_us > later_us
             ? fmt::format("at {} it takes {:.0f} us more CPU time per operation",
                           offered_text(late.common->offered_per_s), more_us)
             : "";
}

/// Empty unless the system that completes the most loses this question to its first.
std::string disagreement(Question question, const Lead& lead, const Answer& answer) {
  const auto most = lead_in(Question::kThroughput, answer);
  if (!most || !contains(lead.beaten, most->first) || !contains(most->beaten, lead.first)) {
    return "";
  }
  const SystemAnswer& system = answer.systems[most->first];
  const std::string cause = question == Question::kEdge
                                ? cause_of_lower_limit(system)
                                : cause_of_later_answer(system, answer.systems[lead.first]);
  return fmt::format(" {} {}{}.", system.label,
                     question == Question::kEdge ? "sustains less" : "has a higher one",
                     cause.empty() ? ", which is unexplained" : ", because " + cause);
}

/// A system's throughput relative to that of the first.
struct Relative {
  const SystemAnswer* system = nullptr;
  Contrast contrast;
};

std::vector<Relative> relative_throughputs(const Answer& answer) {
  const Positions order = ranked_in(Question::kThroughput, answer);
  std::vector<Relative> all;
  for (const std::size_t i : order) {
    const Contrast contrast = i == order.front()
                                  ? Contrast{.change = 1}
                                  : answer.contrast(i, order.front(), Question::kThroughput);
    if (contrast.change) {
      all.push_back({&answer.systems[i], contrast});
    }
  }
  return all.size() < 2 ? std::vector<Relative>() : all;
}

/// The quotient always comes first, also where its confidence interval is open or missing.
std::string quotient_text(const Contrast& contrast) {
  const std::string quotient = factor_text(*contrast.change);
  const std::string text = ratio_text(contrast);
  return text.starts_with(quotient) ? text
         : text == "-"              ? quotient
                                    : fmt::format("{} ({})", quotient, text);
}

std::string question_title(Question question, const Answer& answer) {
  if (question != Question::kLatency) {
    return question == Question::kThroughput ? "throughput" : "limit";
  }
  auto rates = to_vector<std::string>(answer.compared_per_s,
                                      [&](const double rate) { return offered_text(rate); });
  return "p50 at " + listed(rates);
}

}  // namespace

std::vector<std::size_t> order_by(Question question, const Answer& answer) {
  // Less is better: the defeats, then the sum of its ratios' logarithms.
  std::vector<std::pair<std::size_t, double>> costs;
  for (std::size_t i = 0; i < answer.systems.size(); ++i) {
    const auto& ranks = answer.systems[i].ranks;
    auto& [best, cost] =
        costs.emplace_back(ranks.contains(question) ? ranks.at(question).best : SIZE_MAX, 0);
    for (std::size_t other = 0; other < answer.systems.size(); ++other) {
      const double ratio = answer.contrast(i, other, question).change.value_or(1);
      cost += (question == Question::kLatency ? 1 : -1) * std::log(std::clamp(ratio, 1e-9, 1e9));
    }
  }
  Positions order(costs.size());
  std::iota(order.begin(), order.end(), 0);
  std::ranges::stable_sort(order, {}, [&costs](std::size_t i) { return costs[i]; });
  if (question == Question::kThroughput) {
    std::ranges::stable_sort(order, std::greater(), [&](std::size_t i) {
      const SystemAnswer& system = answer.systems[i];
      return system.ranks.contains(question) ? system.capacity->throughput->estimate_per_s : 0;
    });
  }
  return order;
}

std::string throughput_sentence(const Answer& answer) {
  const auto lead = lead_in(Question::kThroughput, answer);
  if (!lead) {
    std::vector<std::string> parts;
    for (const SystemAnswer& system : answer.systems) {
      if (const auto& capacity = system.capacity;
          capacity && capacity->throughput && answer.names_figures_of(system)) {
        parts.push_back(
            fmt::format("{} completes {} {} {}/s", system.title(),
                        is_lower_bound(capacity->throughput_bound) ? "at least" : "up to",
                        bare_rate(capacity->throughput->estimate_per_s), operations_of(answer)));
      }
    }
    return parts.empty() ? "" : listed(parts) + ".";
  }
  const std::string first = answer.systems[lead->first].title();
  // A lower bound loses to nobody, however small it is, which is not the same as being close.
  std::vector<std::string> bounded;
  for (const std::size_t other : std::span(lead->level).subspan(1)) {
    const Contrast contrast = answer.contrast(lead->first, other, Question::kThroughput);
    if (contrast.interval && contrast.interval->low == 0 && !lead->beaten.empty() &&
        contrast.change >
            answer.contrast(lead->first, lead->beaten.front(), Question::kThroughput).change) {
      bounded.push_back(answer.systems[other].label);
    }
  }
  if (lead->level.size() == 1 + bounded.size()) {
    return fmt::format("{} completes the most {}: {}.{}", first, operations_of(answer),
                       multiples_text(*lead, answer),
                       bounded.empty() ? ""
                                       : " That leaves out " + listed(bounded) +
                                             ", whose throughput is only a lower bound.");
  }
  return fmt::format("In throughput, {}{}.", undecided_text(*lead, answer),
                     lead->beaten.empty()
                         ? ""
                         : fmt::format("; {} completes {}", first, multiples_text(*lead, answer)));
}

std::string ranking_sentences(const Answer& answer) {
  std::string text = throughput_sentence(answer);
  for (const auto& [question, sentence] : {std::pair(Question::kLatency, &latency_sentence),
                                           std::pair(Question::kEdge, &estimated_limit_sentence)}) {
    if (const auto lead = lead_in(question, answer)) {
      text += " " + sentence(*lead, answer) + left_out_of(question, answer) +
              disagreement(question, *lead, answer);
    }
  }
  return text + uncompared_sentence(answer);
}

std::string uncompared_sentence(const Answer& answer) {
  std::vector<std::string> missing;
  for (const SystemAnswer& system : answer.systems) {
    if (system.failed_runs > 0) {
      missing.push_back(fmt::format("{} (failed on {} cluster{})", system.label, system.failed_runs,
                                    system.failed_runs == 1 ? "" : "s"));
    } else if (!answer.pairs.empty() && !system.ranks.contains(Question::kThroughput)) {
      missing.push_back(system.label);
    }
  }
  // If the headline has no result at all, there is no comparison to be left out of.
  return missing.empty() || missing.size() == answer.systems.size()
             ? ""
             : fmt::format(" Not compared: {}.", listed(missing));
}

std::string relative_text(const SystemAnswer& system, const Answer& answer, bool with_interval) {
  const std::vector<Relative> all = relative_throughputs(answer);
  const auto found = std::ranges::find(all, &system, &Relative::system);
  return found == all.end()                      ? "-"
         : found != all.begin() && with_interval ? quotient_text(found->contrast)
                                                 : factor_text(*found->contrast.change);
}

Table pair_table(const Answer& answer) {
  Table table{.columns = {{"ratio", Align::kText}, {"95 % interval"}, {"verdict", Align::kText}}};
  for (const Question question : analysis::kQuestions) {
    const Positions order = ranked_in(question, answer);
    if (order.size() > 1) {
      table.rows.push_back({question_title(question, answer)});
    }
    for (std::size_t i = 0; i < order.size(); ++i) {
      const std::size_t end =
          order.size() <= kAllPairsUpTo ? order.size() : std::min(i + 2, order.size());
      for (std::size_t j = i + 1; j < end; ++j) {
        const Contrast contrast = answer.contrast(order[i], order[j], question);
        table.rows.push_back(
            {answer.systems[order[i]].label + " / " + answer.systems[order[j]].label,
             ratio_text(contrast), comparison_cell(contrast.verdict())});
      }
    }
  }
  return table;
}

Figures ranking_chart(const Subject& subject) {
  record::Json rows = record::Json::array();
  for (const auto& [system, contrast] : relative_throughputs(subject.answer)) {
    const double ratio = *contrast.change;
    const auto [low, high] = contrast.interval.value_or(analysis::Shift::Interval{ratio, ratio});
    rows.push_back({{"label", system->title()},
                    {"colour", subject.colour_of(system->conditions.system)},
                    {"ratio", ratio},
                    {"low", low > 0 ? low : ratio},
                    {"high", std::isinf(high) ? ratio : high},
                    {"figure", rows.empty() ? factor_text(1) : quotient_text(contrast)},
                    {"per_s", system->capacity->throughput->estimate_per_s}});
  }
  if (rows.empty()) {
    return {};
  }
  return {{.title = "Throughput relative to " + rows.front()["label"].get<std::string>(),
           .caption = "The line at the end of a bar is the 95 % interval of its ratio.",
           .kind = "ranking",
           .data = {{"rows", rows}}}};
}

}  // namespace raftperf::report
