// SPDX-License-Identifier: Apache-2.0
#include "fault/network_judgement.h"

#include <algorithm>
#include <cmath>
#include <limits>

namespace raftperf::fault {
namespace {

constexpr double kCpuShareMax = 0.9;
constexpr double kDroppedShareMax = 0.001;
constexpr double kTailTolerances = 5;
constexpr std::string_view kRemedy = "lower the rate, free a core, or use a kernel with netem";

double tolerance_us(const record::LinkRecord& link) {
  return std::max(200.0, 0.05 * link.requested_rtt_us);
}

}  // namespace

void judge_network(const record::NetworkRecord& network, load::RigJudgement& rig) {
  const auto check = [&rig](RigStatus status, const load::Finding& finding) {
    if (finding.measured > finding.limit &&
        std::ranges::count(rig.reasons, finding.code, &load::Finding::code) == 0) {
      rig.status = std::max(rig.status, status);
      rig.reasons.push_back(finding);
    }
  };
  double strictest_us = std::numeric_limits<double>::infinity();
  for (const record::LinkRecord& link : network.links) {
    strictest_us = std::min(strictest_us, tolerance_us(link));
    check(RigStatus::kSuspect,
          {"rtt_off_target", std::abs(link.measured_rtt_us - link.requested_rtt_us),
           tolerance_us(link), "us", "stop other programs on this machine"});
  }
  if (const auto& relay = network.relay) {
    check(RigStatus::kInvalid,
          {"relay_overloaded", relay->lateness_p50_us, strictest_us, "us", kRemedy});
    check(RigStatus::kInvalid,
          {"relay_overloaded", 100 * relay->cpu_share, 100 * kCpuShareMax, "%", kRemedy});
    check(RigStatus::kInvalid, {"relay_overloaded", static_cast<double>(relay->dropped),
                                kDroppedShareMax * static_cast<double>(relay->packets), "",
                                "it dropped packets: lower the rate or raise net.core.rmem_max"});
    check(RigStatus::kSuspect,
          {"relay_late", relay->lateness_p99_us, kTailTolerances * strictest_us, "us", kRemedy});
  }
}

}  // namespace raftperf::fault
