// SPDX-License-Identifier: Apache-2.0
#include "plan/admission_limit.h"

#include "base/units.h"

namespace raftperf::run {

std::optional<std::uint64_t> admission_limit(const Plan& plan) {
  if (!plan.servers || !plan.starts_nodes || plan.protocol != "wire") {
    return std::nullopt;
  }
  const auto knobs = cluster::resolve_knobs(*plan.servers, plan.start.knobs);
  const auto limit =
      knobs && knobs->contains(kAdmissionKnob) ? parse_count(knobs->at(kAdmissionKnob)) : Error{};
  return limit ? std::optional(*limit) : std::nullopt;
}

void admit_all_clients(Plan& plan) {
  if (const auto limit = admission_limit(plan);
      limit && plan.load.mode == load::LoadMode::kClosed && plan.load.outstanding > *limit) {
    plan.start.knobs.emplace(kAdmissionKnob, std::to_string(plan.load.outstanding));
  }
}

}  // namespace raftperf::run
