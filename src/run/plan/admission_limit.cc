// SPDX-License-Identifier: Apache-2.0
#include "plan/admission_limit.h"

#include <algorithm>
#include <cmath>

#include "base/units.h"
#include "drivers/driver.h"
#include "plan/plan_load.h"

namespace raftperf::run {
namespace {

/// The value of a knob of the nodes that the plan starts.
std::optional<std::uint64_t> started_knob(const Plan& plan, const std::string& knob) {
  if (!plan.servers || !plan.starts_nodes) {
    return std::nullopt;
  }
  const auto knobs = cluster::resolve_knobs(*plan.servers, plan.start.knobs);
  const auto count = knobs && knobs->contains(knob) ? parse_count(knobs->at(knob)) : Error{};
  return count ? std::optional(*count) : std::nullopt;
}

/// An operation may wait for one timeout to be sent, and for another to be answered.
std::uint64_t longest_backlog(const RunPlan& load) {
  const double waiting =
      load.schedule.highest_rate().per_second() * 2 * load::seconds(load.timeout);
  return static_cast<std::uint64_t>(std::min<double>(std::ceil(waiting), kInFlightMax));
}

bool needs_connection_per_slot(const Plan& plan) {
  const auto driver = drivers::find_driver(plan.protocol, plan.plugin_dir);
  return driver && (*driver)->connections == drivers::Connections::kOnePerSlot;
}

}  // namespace

std::optional<std::uint64_t> admission_limit(const Plan& plan) {
  return plan.protocol == "wire" ? started_knob(plan, record::kAdmissionKnob) : std::nullopt;
}

void admit_all_clients(Plan& plan) {
  if (const auto limit = admission_limit(plan);
      limit && plan.load.mode == load::LoadMode::kClosed && plan.load.outstanding > *limit) {
    plan.start.knobs.emplace(record::kAdmissionKnob, std::to_string(plan.load.outstanding));
  }
}

void make_room_for_outages(Plan& plan) {
  if (plan.load.mode != load::LoadMode::kOpen || plan.faults.schedule.empty()) {
    return;
  }
  record::OptionRecord& option =
      *std::ranges::find(plan.options, "max_inflight", &record::OptionRecord::name);
  std::uint64_t limit = 0;
  if (!needs_connection_per_slot(plan)) {
    limit = option.source == "default" ? longest_backlog(plan.load) : 0;
  } else if (option.source == "system") {
    // The other half is for status probes, and for connections that are still closing.
    limit = std::min(kInFlightMin, started_knob(plan, "connection_limit").value_or(0) / 2);
  }
  if (limit > plan.load.outstanding) {
    plan.load.outstanding = static_cast<std::uint32_t>(limit);
    option.value = std::to_string(limit);
  }
}

}  // namespace raftperf::run
