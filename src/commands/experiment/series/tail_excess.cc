// SPDX-License-Identifier: Apache-2.0
#include "experiment/series/tail_excess.h"

#include <algorithm>
#include <cmath>
#include <map>

#include "analysis/latency_tail.h"
#include "record/histogram_log.h"

namespace raftperf::experiment {
namespace {

/// The round latencies that people choose as targets, from about the median to the maximum.
std::vector<std::int64_t> round_latencies_ns(const analysis::SweepRow& row) {
  std::vector<std::int64_t> latencies;
  for (std::int64_t unit = 1000; unit < 1'000'000'000'000; unit *= 10) {
    for (const std::int64_t factor : {10, 15, 20, 30, 50, 70}) {
      if (2 * unit * factor > row.p50_ns && unit * factor < row.max_ns) {
        latencies.push_back(unit * factor);
      }
    }
  }
  return latencies;
}

}  // namespace

void measure_tail(const std::filesystem::path& log, const analysis::Target& target,
                  analysis::SweepRow& row) {
  const std::vector<analysis::TailLimit> limits = analysis::tail_limits(row, target);
  const std::vector<std::int64_t> stored = round_latencies_ns(row);
  std::map<std::int64_t, double> slower;
  for (const analysis::TailLimit& limit : limits) {
    slower[limit.max_ns] = 0;
  }
  for (const std::int64_t latency_ns : stored) {
    slower[latency_ns] = 0;
  }
  double responses = 0;
  const auto add = [&](std::string_view tag, const hdr_histogram& values) {
    if (tag != "response") {
      return;
    }
    responses += static_cast<double>(values.total_count);
    for (auto& [latency_ns, count] : slower) {
      count += static_cast<double>(record::count_from(values, load::Duration{latency_ns + 1}));
    }
  };
  if (!record::read_histogram_log(log, add) || responses == 0) {
    return;
  }
  row.tail_excess.reset();
  for (const auto& [max_ns, allowed_share] : limits) {
    row.tail_excess =
        std::max(row.tail_excess.value_or(0), slower[max_ns] / responses / allowed_share);
  }
  row.slower_than.clear();
  for (const std::int64_t latency_ns : stored) {
    constexpr double kSteps = 1e7;  // Keeps the table's cell short.
    row.slower_than[latency_ns] = std::round(kSteps * slower[latency_ns] / responses) / kSteps;
  }
}

}  // namespace raftperf::experiment
