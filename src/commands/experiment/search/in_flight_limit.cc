// SPDX-License-Identifier: Apache-2.0
#include "experiment/search/in_flight_limit.h"

#include <sys/resource.h>

#include <algorithm>
#include <cmath>

#include "analysis/in_flight_demand.h"
#include "drivers/protocol.h"

namespace raftperf::experiment {
namespace {

constexpr double kSlotsMax = 1e6;  // About 100 MB.
// The most connections to each node. Twice as many can be open at the end of a probe, of about
// 28,000 local ports.
constexpr double kConnectionsMax = 4096;
constexpr double kGrowth = 4;

/// Leaves half of the descriptors to the baseline and the probes.
double connections_max(const run::Plan& plan) {
  rlimit files{};
  const double descriptors =
      ::getrlimit(RLIMIT_NOFILE, &files) == 0 ? static_cast<double>(files.rlim_cur) : 0;
  return std::min(kConnectionsMax, std::floor(descriptors / 2 / std::max(1, plan.nodes())));
}

bool has_connection_per_slot(const run::Plan& plan) {
  const drivers::DriverFactory* driver = drivers::protocol_named(plan.protocol).driver;
  return driver != nullptr && driver->connections == drivers::Connections::kOnePerSlot;
}

}  // namespace

bool has_scarce_slots(const run::Plan& plan) {
  return has_connection_per_slot(plan) || (plan.servers && plan.servers->in_flight_max);
}

std::uint64_t in_flight_limit(const run::Plan& plan, std::span<const analysis::SweepRow> earlier,
                              const analysis::Target& target, double merged) {
  const double standard = plan.load.outstanding;
  double allowed = has_connection_per_slot(plan) ? connections_max(plan) : kSlotsMax;
  if (has_scarce_slots(plan)) {
    const auto raises = std::ranges::count(earlier, to_string(analysis::Purpose::kLimited),
                                           &analysis::SweepRow::trial);
    allowed = std::min(allowed, standard * std::pow(kGrowth, static_cast<double>(raises)));
  }
  const load::ScheduleOptions& schedule = plan.load.schedule;
  const double needed =
      analysis::InFlightDemand(earlier, target)
          .slots(schedule.rate.per_second(), merged * load::seconds(schedule.measure));
  return static_cast<std::uint64_t>(std::max(standard, std::min(std::ceil(needed), allowed)));
}

}  // namespace raftperf::experiment
