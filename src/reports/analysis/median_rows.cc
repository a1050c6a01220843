// SPDX-License-Identifier: Apache-2.0
#include "analysis/median_rows.h"

#include <algorithm>
#include <map>
#include <tuple>

#include "analysis/comparison.h"
#include "analysis/slice_check.h"
#include "analysis/trial.h"

namespace raftperf::analysis {
namespace {

using Rows = std::vector<const SweepRow*>;

template <typename T>
void take_median(const Rows& repeats, std::optional<T> SweepRow::*number, SweepRow& joined) {
  std::vector<double> values;
  for (const SweepRow* row : repeats) {
    if (const std::optional<T>& value = row->*number) {
      values.push_back(static_cast<double>(*value));
    }
  }
  joined.*number =
      values.empty() ? std::nullopt : std::optional(static_cast<T>(median(std::move(values))));
}

/// The first of the repeats whose verdict most of them have.
template <typename Status>
const SweepRow& most_usual(const Rows& repeats, Status SweepRow::*verdict) {
  return **std::ranges::max_element(repeats, {}, [&](const SweepRow* row) {
    return std::ranges::count(repeats, row->*verdict, verdict);
  });
}

SweepRow joined(const Rows& repeats) {
  SweepRow row = most_usual(repeats, &SweepRow::rig);
  row.load = most_usual(repeats, &SweepRow::load).load;
  for (const auto number :
       {&SweepRow::p50_ns, &SweepRow::p99_ns, &SweepRow::p99_99_ns, &SweepRow::max_ns,
        &SweepRow::lag_p50_ns, &SweepRow::lag_p99_ns, &SweepRow::lag_max_ns}) {
    take_median(repeats, number, row);
  }
  take_median(repeats, &SweepRow::dropped, row);
  take_median(repeats, &SweepRow::scheduled, row);
  take_median(repeats, &SweepRow::little_ratio, row);
  take_median(repeats, &SweepRow::achieved_per_s, row);
  if (row.mode == "closed" && row.achieved_per_s) {
    std::map<std::uint64_t, TimedRate> rates;
    for (const SweepRow* repeat : repeats) {
      rates.emplace(rates.size(), timed_rate({&repeat, 1}));
    }
    row.achieved_per_s = pooled(rates).estimate;
  }
  return row;
}

}  // namespace

std::vector<SweepRow> median_rows(std::span<const SweepRow> rows) {
  const auto point_of = [](const SweepRow& row) {
    return std::tuple(row.conditions(), row.mode == "closed", row.outstanding, row.offered_per_s,
                      row.rates, row.max_inflight, row.fault);
  };
  const std::vector<SweepRow> deciding = deciding_rows(rows);
  std::map<decltype(point_of(SweepRow())), Rows> by_point;
  for (const SweepRow& row : deciding) {
    if (row.rig != RigStatus::kInvalid && row.trial != to_string(Purpose::kClients) &&
        row.trial != to_string(Purpose::kDrift)) {
      by_point[point_of(row)].push_back(&row);
    }
  }
  std::vector<SweepRow> points;
  points.reserve(by_point.size());
  for (const auto& [point, repeats] : by_point) {
    points.push_back(joined(repeats));
  }
  return points;
}

}  // namespace raftperf::analysis
