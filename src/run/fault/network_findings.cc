// SPDX-License-Identifier: Apache-2.0
#include "fault/network_findings.h"

#include <algorithm>
#include <cmath>
#include <limits>

namespace raftperf::fault {
namespace {

constexpr double kCpuShareMax = 0.9;
constexpr double kDroppedShareMax = 0.001;
constexpr double kTailTolerances = 5;

double tolerance_us(const record::LinkRecord& link) {
  return std::max(200.0, 0.05 * link.requested_rtt_us);
}

}  // namespace

std::vector<load::Finding> network_findings(const record::NetworkRecord& network) {
  std::vector<load::Finding> found;
  const auto check = [&found](const load::Finding& finding) {
    if (finding.measured > finding.limit &&
        std::ranges::count(found, finding.code, &load::Finding::code) == 0) {
      found.push_back(finding);
    }
  };
  double strictest_us = std::numeric_limits<double>::infinity();
  for (const record::LinkRecord& link : network.links) {
    strictest_us = std::min(strictest_us, tolerance_us(link));
    check({"rtt_off_target", std::abs(link.measured_rtt_us - link.requested_rtt_us),
           tolerance_us(link), "us"});
  }
  if (const auto& relay = network.relay) {
    check({"relay_overloaded", relay->lateness_p50_us, strictest_us, "us"});
    check({"relay_overloaded", 100 * relay->cpu_share, 100 * kCpuShareMax, "%"});
    check({"relay_overloaded", static_cast<double>(relay->dropped),
           kDroppedShareMax * static_cast<double>(relay->packets), ""});
    check({"relay_late", relay->lateness_p99_us, kTailTolerances * strictest_us, "us"});
  }
  return found;
}

}  // namespace raftperf::fault
