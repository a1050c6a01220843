// SPDX-License-Identifier: Apache-2.0
#include "report/cost_text.h"

#include <fmt/format.h>

#include <cmath>

#include "base/enum_name.h"
#include "base/numbers.h"

namespace raftperf::report {
namespace {

using Quantity = analysis::CostMetric::Quantity;

std::string brief_number(double value) {
  if (value >= 999'500) {
    return fmt::format("{:.3g}M", value / 1e6);
  }
  if (value >= 9999.5) {
    return fmt::format("{:.3g}k", value / 1e3);
  }
  if (value >= 99.95) {
    return count_text(static_cast<std::uint64_t>(std::llround(value)));
  }
  if (value > 0 && value < 0.001) {
    return "<0.001";
  }
  return value == std::floor(value) ? fmt::format("{:.0f}", value)
                                    : fmt::format("{:.{}f}", value,
                                                  value >= 9.995 ? 1
                                                  : value >= 0.1 ? 2
                                                                 : 3);
}

}  // namespace

std::string quantity_title(Quantity quantity) {
  return std::string(
      enum_name(quantity, {"CPU us", "dirtied B", "net B", "packets", "entries/sync", "sync ms",
                           "mem MiB", "growth MiB", "compactions", "defrags", "member p99 ms"}));
}

std::string quantity_text(Quantity quantity, std::optional<double> value) {
  if (!value) {
    return "-";
  }
  switch (quantity) {
    case Quantity::kSyncTime:
    case Quantity::kMemberP99:
      return brief_number(*value / 1e3);
    case Quantity::kMemory:
    case Quantity::kMemoryGrowth:
      return brief_number(*value / 0x1p20);
    default:
      return brief_number(*value);
  }
}

std::string group_title(analysis::CostMetric::Group group) {
  return std::string(
      enum_name(group, {"leader, per operation", "follower, per operation", "all nodes"}));
}

}  // namespace raftperf::report
