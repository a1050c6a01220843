// SPDX-License-Identifier: Apache-2.0
#include "report/client_line.h"

#include <fmt/format.h>

#include "base/numbers.h"
#include "report/wrapping.h"

namespace raftperf::report {

std::string client_line(const record::RunRecord& record) {
  std::vector<std::string> parts{"dropped-by-rig " + count_text(record.books.dropped_total()),
                                 record.request_bytes
                                     ? fmt::format("{} B per request", *record.request_bytes)
                                     : "request size unknown"};
  if (record.mode == "open") {
    parts.push_back(fmt::format(
        "schedule lag p50 {}, p99 {}, max {} us", micros_text(record.lag.at(load::kP50)),
        micros_text(record.lag.at(load::kP99)), micros_text(record.lag.max)));
  } else {
    parts.push_back(record.little_ratio ? fmt::format("Little's ratio {:.3f}", *record.little_ratio)
                                        : "Little's ratio unknown");
  }
  return line("client", parts);
}

}  // namespace raftperf::report
