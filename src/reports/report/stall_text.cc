// SPDX-License-Identifier: Apache-2.0
#include "report/stall_text.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/escape.h"
#include "base/numbers.h"
#include "record/stall_wording.h"
#include "report/timeline_layers.h"

namespace raftperf::report {
namespace {

constexpr std::size_t kStallsListedMax = 20;

/// The median alone would hide an outage among short stalls.
std::string lengths(const record::StallsRecord& stalls) {
  constexpr double kAlikeFactor = 3;
  const double median_ms = stalls.length_ms.value_or(0);
  double longest_ms = median_ms;
  for (const record::StallRecord& stall : stalls.list) {
    longest_ms = std::max(longest_ms, stall.length_ms);
  }
  if (stalls.count == 2 && stalls.list.size() == 2) {
    const auto [low_ms, high_ms] = std::minmax(stalls.list[0].length_ms, stalls.list[1].length_ms);
    if (high_ms > kAlikeFactor * low_ms) {
      return fmt::format("2, of {} and {}", diagnose::length_words(low_ms),
                         diagnose::length_words(high_ms));
    }
  }
  if (longest_ms > kAlikeFactor * median_ms) {
    return fmt::format("{}, median {}, longest {}", count_text(stalls.count),
                       diagnose::length_words(median_ms), diagnose::length_words(longest_ms));
  }
  return fmt::format("{} of {}{}", count_text(stalls.count), stalls.count == 1 ? "" : "about ",
                     diagnose::length_words(median_ms));
}

Blocks overview(const record::StallsRecord& stalls) {
  std::vector<std::string> parts{lengths(stalls)};
  if (stalls.period_s) {
    parts.push_back(diagnose::period_words(stalls.period_s, std::nullopt));
  }
  if (stalls.period_operations) {
    parts.push_back(diagnose::period_words(std::nullopt, stalls.period_operations));
  }
  if (stalls.time_share > 0) {
    parts.push_back(percent_text(stalls.time_share.value_or(0)) + " of the time");
  }
  if (stalls.tail_share) {
    parts.push_back(fmt::format("{:.0f} % of the tail from p99", 100 * *stalls.tail_share));
  }
  return field("stalls", parts);
}

Table longest_stalls_table(std::vector<record::StallRecord> stalls) {
  std::ranges::stable_sort(stalls, std::greater(), &record::StallRecord::length_ms);
  stalls.resize(std::min(stalls.size(), kStallsListedMax));
  Table table{.columns = {{"cause", Align::kText}, {"start, s"}, {"length"}, {"delayed, ops"}},
              .place = Table::Place::kPageOnly};
  for (const record::StallRecord& stall : stalls) {
    table.rows.push_back({cause_text(stall.cause), fmt::format("{:.3f}", stall.at_s),
                          diagnose::length_words(stall.length_ms), count_text(stall.operations)});
  }
  return table;
}

}  // namespace

bool is_limited_by_stalls(const record::RunRecord& record) {
  return record.bottleneck && record.bottleneck->code == "stalls" && record.stalls &&
         !record.stalls->causes.empty();
}

conclude::Statements cause_statements(const record::RunRecord& record) {
  if (!record.bottleneck) {
    return {};
  }
  const std::string code = is_limited_by_stalls(record) && record.stalls
                               ? "stall_" + record.stalls->causes.front().cause
                               : "bottleneck_" + record.bottleneck->code;
  return conclude::find_definition(code) != nullptr
             ? conclude::Statements{conclude::statement(code)}
             : conclude::Statements{};
}

Blocks stall_lines(const record::RunRecord& record) {
  if (!record.stalls || record.stalls->count == 0) {
    return {};
  }
  const record::StallsRecord& stalls = *record.stalls;
  Blocks text = overview(stalls);
  for (std::size_t i = 0; i < stalls.causes.size(); ++i) {
    const record::CauseRecord& cause = stalls.causes[i];
    const std::string share =
        stalls.count == 1
            ? ""
            : fmt::format(" ({} of {} stalls)", count_text(cause.count), count_text(stalls.count));
    text += details_unless(i == 0,
                           field(i == 0 ? "cause" : "", {printable_text(cause.detail) + share}));
    if (stalls.causes.size() > 1 && cause.length_ms) {
      text += details(field(
          "",
          {fmt::format(
              "{:.0f} % of the stalled time, {} each{}", 100 * cause.share,
              diagnose::length_words(*cause.length_ms),
              cause.period_s ? ", " + diagnose::period_words(cause.period_s, std::nullopt) : "")}));
    }
  }
  const auto& p99 = record.response.at(load::kP99);
  if (p99 && stalls.p99_without_ns && 2 * *stalls.p99_without_ns <= *p99) {
    text += field("", {fmt::format("without {} p99 would be about {}",
                                   stalls.count == 1 ? "this stall" : "these stalls",
                                   latency_text(stalls.p99_without_ns))});
  }
  return text + details(table_block(longest_stalls_table(stalls.list)), "The longest stalls");
}

}  // namespace raftperf::report
