// SPDX-License-Identifier: Apache-2.0
//
// Many runs beside each other. Over the offered rate: latency, what was achieved and what failed,
// and the load generator's part.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "base/json_text.h"
#include "base/numbers.h"
#include "report/answer.h"
#include "report/capacity_text.h"
#include "report/sections.h"

namespace raftperf::report {
namespace {

using analysis::Point;
using analysis::Series;
using analysis::SweepRow;
using record::Json;

Json chart_point(const Point& point) {
  const auto overload = point.overload();
  return {{"x", point.offered_per_s},
          {"achieved", point.achieved_per_s},
          {"p50", micros_json(point.p50_ns)},
          {"p99", micros_json(point.p99_ns)},
          {"failed", point.dropped_share + point.failed_share},
          {"runs", point.runs},
          {"own_p50", optional_json(point.own_share_p50)},
          {"own_p99", optional_json(point.own_share_p99)},
          {"lag", micros_json(point.lag_p99_ns)},
          {"state", overload.empty() ? "carried" : "overloaded"},
          {"why", overload.empty() ? "" : failure_text(overload.front())},
          {"doubt",
           2 * point.suspect > point.runs ? fmt::format("{}", fmt::join(point.doubts, ", ")) : ""}};
}

bool invalid(const SweepRow& row) {
  return row.rig == RigStatus::kInvalid && row.mode != "closed" && analysis::unfit(row).empty();
}

/// Analysis leaves out the runs of an INVALID measurement; a chart shows them for what they are.
Json invalid_point(const SweepRow& row) {
  Json point = chart_point(analysis::points_of({&row}).front());
  point["state"] = "invalid";
  point["why"] = fmt::format("{}", fmt::join(reasons_of(row), ", "));
  return point;
}

/// The rates near a search's limit with their merged latencies, and the rates above it. A line
/// through all of those is unreadable: of rates within a quarter of each other, the one with the
/// median p99 stands for the rest.
Json searched_points(std::vector<Point> points, const std::vector<analysis::MergedRate>& curve) {
  Json drawn = Json::array();
  for (const analysis::MergedRate& rung : curve) {
    const auto found = std::ranges::find(points, rung.rate_per_s, &Point::offered_per_s);
    if (found != points.end()) {
      Json point = chart_point(*found);
      point.update({{"p50", rung.p50_ns / 1000},
                    {"p99", rung.p99.estimate_ns / 1000},
                    {"low", rung.p99.low_ns / 1000},
                    {"high", rung.p99.high_ns / 1000},
                    {"runs", rung.passes}});
      drawn.push_back(std::move(point));
    }
  }
  constexpr double kNear = 1.25;
  std::erase_if(points, [&curve](const Point& each) {
    return !curve.empty() && each.offered_per_s < kNear * curve.back().rate_per_s;
  });
  for (auto from = points.begin(); from != points.end();) {
    const auto to = std::ranges::upper_bound(from, points.end(), kNear * from->offered_per_s, {},
                                             &Point::offered_per_s);
    std::ranges::sort(from, to, {}, &Point::p99_ns);
    drawn.push_back(chart_point(*(from + (to - from) / 2)));
    from = to;
  }
  return drawn;
}

Json chart_series(const Subject& subject, std::size_t i) {
  const Series& series = subject.findings.series[i];
  Json points = Json::array();
  const analysis::SystemAnswer* answer = subject.answer_to(i);
  if (answer != nullptr && answer->capacity) {
    // The short trials on the way to saturation are too short for a p99.
    std::vector<Point> drawn = series.points;
    std::erase_if(drawn, [answer](const Point& each) {
      return answer->capacity->is_continuous && answer->capacity->passes > 0 &&
             std::ranges::count(answer->curve, each.offered_per_s,
                                &analysis::MergedRate::rate_per_s) == 0;
    });
    points = searched_points(std::move(drawn), answer->curve);
  } else {
    std::ranges::transform(series.points, std::back_inserter(points), chart_point);
  }
  for (const SweepRow& row : subject.inputs.rows) {
    // A search has counted those of its runs that a late client made INVALID.
    if (invalid(row) && row.conditions() == series.conditions && row.pass.value_or(0) == 0 &&
        !row.is_only_for_drift()) {
      points.push_back(invalid_point(row));
    }
  }
  std::stable_sort(points.begin(), points.end(),
                   [](const Json& a, const Json& b) { return a["x"] < b["x"]; });
  return subject.series_json(i, std::move(points));
}

Json all_series(const Subject& subject) {
  Json all = Json::array();
  for (std::size_t i = 0; i < subject.names.size(); ++i) {
    all.push_back(chart_series(subject, i));
  }
  return all;
}

const char* band_caption(const Subject& subject) {
  return std::ranges::any_of(subject.answer.systems,
                             [](const auto& system) { return !system.curve.empty(); })
             ? " The band is the 90 % interval of p99 at each rate that was repeated."
             : "";
}

/// A search has no comfort zone worth showing, since its rates crowd around its target.
Figure searched_figure(const Subject& subject, std::size_t i,
                       const analysis::SystemAnswer& answer) {
  const std::string range = headline_range(answer);
  auto within = headline_rate(answer);
  if (!range.empty()) {
    within = answer.capacity->within_target->low_per_s;  // The chart shades only rates below it.
  }
  return {.title = within ? fmt::format("{}: {} within the target", subject.names[i],
                                        range.empty() ? offered_text(*within) : range + "/s")
                          : fmt::format("{}: no rate within the target", subject.names[i]),
          .caption = std::string("The shaded rates meet the target.") + band_caption(subject),
          .data = {{"shaded", {{"to", optional_json(within)}, {"label", "within the target"}}}}};
}

Figure swept_figure(const Subject& subject, std::size_t i) {
  const Series& series = subject.findings.series[i];
  const auto& edge = series.zone.rate_per_s;
  std::string caption = "No rate failed";
  if (const auto& failing = series.zone.first_failing_per_s; failing) {
    const auto failures = series.at(*failing).failures(series.zone.p99_over_p50_max);
    caption = fmt::format("At {} {}", offered_text(*failing), failure_text(failures.front()));
  }
  if (series.client_limit_per_s) {
    caption += ". The client could not offer " + offered_text(*series.client_limit_per_s);
  }
  return {.title = fmt::format("{}: {}", subject.names[i],
                               edge ? "comfortable up to " + offered_text(*edge)
                                    : "not comfortable at any rate measured"),
          .caption = caption + ". Squares: OVERLOADED. Rings: SUSPECT. Grey crosses: INVALID.",
          .data = {{"shaded", {{"to", optional_json(edge)}, {"label", "comfort zone"}}},
                   {"knee", optional_json(series.knee.p50_steepest_per_s)}}};
}

Figure system_figure(const Subject& subject, std::size_t i) {
  const analysis::SystemAnswer* answer = subject.answer_to(i);
  Figure figure = answer != nullptr && answer->capacity ? searched_figure(subject, i, *answer)
                                                        : swept_figure(subject, i);
  figure.kind = "system";
  figure.about = subject.findings.series[i].label;
  figure.data.update({{"series", chart_series(subject, i)}, {"target", subject.target_json()}});
  return figure;
}

/// Whether any point of a chart's series has a value there that `counts`.
template <typename Counts>
bool any_point(const Json& series, const char* field, const Counts& counts) {
  const Json& points = series["points"];
  return std::any_of(points.begin(), points.end(),
                     [&](const Json& point) { return counts(point[field]); });
}

}  // namespace

Figures answer_chart(const Subject& subject) {
  if (subject.names.size() < 2) {
    return subject.names.empty() ? Figures() : Figures{system_figure(subject, 0)};
  }
  constexpr std::size_t kInOneChartMax = 4;
  const bool has_panels = subject.names.size() > kInOneChartMax;
  return {{.title = "Latency by offered rate",
           .caption = fmt::format(
               "Solid: p50. Dashed: p99.{}{} Both axes are logarithmic. Squares: OVERLOADED "
               "(failed operations have no latency). Rings: SUSPECT. Grey crosses: INVALID.",
               band_caption(subject),
               has_panels ? " The red line is the target, and rates are per second." : ""),
           .kind = "latency",
           .data = {{"series", all_series(subject)},
                    {"target", subject.target_json()},
                    {"panels", has_panels}}}};
}

Section latency_section(const Subject& subject) {
  Section section{.title = "Latency by system", .id = "latency"};
  if (subject.names.size() < 2) {
    return section;  // The answer has it.
  }
  section.add(
      Paragraph("Each system over its own range. The knee is where p50 climbs most steeply."));
  Figures each;
  for (std::size_t i = 0; i < subject.names.size(); ++i) {
    each.push_back(system_figure(subject, i));
  }
  section.add(std::move(each));
  return section;
}

Section carried_section(const Subject& subject) {
  Section section{.title = "Achieved throughput", .id = "carried"};
  if (subject.names.empty()) {
    return section;
  }
  const Json series = all_series(subject);
  section.add(
      Paragraph("The in-flight limit caps queueing delay, so overload appears as dropped "
                "operations rather than as latency."));
  Figures figures{
      {.title = "Share of the offered rate that was achieved",
       .caption = "Completed within the measurement window. The red line is the limit, 99 %.",
       .kind = "achieved",
       .data = {{"series", series}}}};
  const bool any_failed = std::any_of(series.begin(), series.end(), [](const Json& each) {
    return any_point(each, "failed", [](const Json& share) { return share > 0; });
  });
  if (any_failed) {
    figures.push_back(
        {.title = "Share of the operations that failed",
         .caption = "Dropped, rejected or of unknown outcome. The red line is the limit, 0.1 %.",
         .kind = "failed",
         .data = {{"series", series}}});
  }
  section.add(std::move(figures));
  if (!any_failed) {
    section.add(Paragraph("No operation failed at any of these rates."));
  }
  return section;
}

namespace {

/// The criterion by which a rate is not comfortable; empty: it is.
std::string fails_by(const Series& series, const Point& point) {
  const auto failures = point.failures(series.zone.p99_over_p50_max);
  if (failures.empty()) {
    return "";
  }
  const auto& noise = series.zone.noise_per_s;
  return criterion_text(failures.front().criterion) +
         (std::find(noise.begin(), noise.end(), point.offered_per_s) == noise.end() ? ""
                                                                                    : " (noise)");
}

}  // namespace

Section rates_section(const Subject& subject) {
  Section section{.title = "Results by rate", .id = "rates"};
  Table table{.columns = {{"offered"},
                          {"achieved"},
                          {"p50, µs"},
                          {"p99, µs"},
                          {"p99 / p50"},
                          {"dropped"},
                          {"fails by", Align::kText}},
              .place = Table::Place::kPageOnly};
  std::size_t count = 0;
  for (std::size_t i = 0; i < subject.names.size(); ++i) {
    const Series& series = subject.findings.series[i];
    table.rows.push_back({{subject.names[i], Tone::kStrong}});
    for (const Point& point : series.points) {
      const auto ratio = point.p99_over_p50();
      table.rows.push_back({offered_text(point.offered_per_s), rate_text(point.achieved_per_s),
                            micros_brief_text(point.p50_ns), micros_brief_text(point.p99_ns),
                            ratio ? fmt::format("{:.2f}", *ratio) : "-",
                            percent_text(point.dropped_share), fails_by(series, point)});
    }
    count += series.points.size();
  }
  if (count > 0) {
    section.add(
        Paragraph("Each number is the median of all runs at that rate. The last column says why a "
                  "rate is not comfortable."));
    section.add(std::move(table));
  }
  return section;
}

Section generator_section(const Subject& subject) {
  Section section{.title = "Load generator overhead", .id = "generator"};
  Json known = Json::array();
  for (const Json& series : all_series(subject)) {
    if (any_point(series, "own_p50", [](const Json& share) { return !share.is_null(); })) {
      known.push_back(series);
    }
  }
  if (known.empty()) {
    return section;
  }
  section.add(
      Paragraph("Latency is measured from the scheduled send time, so it includes the load "
                "generator's schedule lag."));
  section.add(Figures{
      {.title = "Share of the latency that the load generator caused",
       .caption = "Solid: p50. Dashed: p99. A run is SUSPECT above 20 % or its own noise, and "
                  "INVALID above 25 % (p50) or 50 % (p99), unless the lag is below 50 µs.",
       .kind = "share",
       .data = {{"series", known}}}});
  return section;
}

}  // namespace raftperf::report
