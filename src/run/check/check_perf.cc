// SPDX-License-Identifier: Apache-2.0
#include "check/check_perf.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cmath>
#include <vector>

#include "base/numbers.h"

namespace raftperf::run {

record::CheckPerfRecord judge_check_perf(const std::string& size, const load::Summary& summary) {
  constexpr double kThroughputShareMin = 0.9;
  constexpr load::Duration kSlowestMax = std::chrono::milliseconds{500};
  constexpr load::Duration kDeviationMax = std::chrono::milliseconds{100};
  const load::Histogram& service = summary.histograms.service;
  const std::uint64_t errors = summary.books.sent - summary.books.ok;
  const load::Duration slowest = service.max().value_or(load::Duration{0});
  const load::Duration deviation{service.empty() ? 0 : std::llround(hdr_stddev(service.hdr()))};
  const double offered = summary.offered.value_or(load::MicroHertz()).per_second();
  std::vector<std::string> all;
  std::vector<std::string> failed;
  const auto judge = [&](bool holds, const std::string& number, std::string_view limit) {
    all.push_back(number);
    if (!holds) {
      failed.push_back(fmt::format("{} ({})", number, limit));
    }
  };
  judge(errors == 0, fmt::format("{} errors", errors), "none is allowed");
  judge(summary.achieved_per_s() > kThroughputShareMin * offered,
        fmt::format("{} of {}", report::offered_text(std::round(summary.achieved_per_s())),
                    report::offered_text(offered)),
        "more than 90 % is needed");
  judge(slowest <= kSlowestMax, "slowest request " + report::latency_text(slowest.count()),
        "at most 500 ms");
  judge(deviation <= kDeviationMax, "deviation " + report::latency_text(deviation.count()),
        "at most 100 ms");
  return {.size = size,
          .passed = failed.empty(),
          .detail = fmt::format("{}", fmt::join(failed.empty() ? all : failed, ", "))};
}

}  // namespace raftperf::run
