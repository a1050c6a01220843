// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <fstream>
#include <iterator>
#include <stdexcept>
#include <string>
#include <vector>

#include "record/sweep_row.h"

namespace raftperf::analysis {

/// A rate that was carried in comfort: every criterion well inside its limit.
inline SweepRow comfortable(double rate, std::int64_t p50_us = 500) {
  SweepRow row{{.system = "x"}};
  row.offered_per_s = rate;
  row.achieved_per_s = rate;
  row.p50_ns = p50_us * 1000;
  row.p99_ns = p50_us * 2000;
  row.dropped = 0;
  row.measure_s = 30;
  return row;
}

/// The original's sweep. Tests run in the root of the source tree.
inline std::vector<SweepRow> published_rows() {
  std::ifstream file("sweep/published/sweep.csv", std::ios::binary);
  const std::string text{std::istreambuf_iterator<char>(file), {}};
  const auto table = read_sweep_csv(text);
  if (!table) {
    throw std::runtime_error(table.error());
  }
  return table->rows;
}

}  // namespace raftperf::analysis
