// SPDX-License-Identifier: Apache-2.0
//
// The emulated deployments that `--deployment` names.
#pragma once

#include <algorithm>
#include <array>
#include <string_view>

namespace raftperf::record {

/// The times are values of the options `--rtt` and `--sync-time`.
struct Deployment {
  std::string_view name;
  std::string_view rtt;
  std::string_view sync_time;
};

/// Availability zones of one cloud region, and regions of one continent, with network-attached
/// SSDs.
inline constexpr std::array kDeployments{Deployment{"zones", "0.4ms", "1ms"},
                                         Deployment{"regions", "30ms", "1ms"}};

/// All members are empty for any other name.
inline Deployment deployment_named(std::string_view name) {
  const auto* found = std::ranges::find(kDeployments, name, &Deployment::name);
  return found == kDeployments.end() ? Deployment() : *found;
}

}  // namespace raftperf::record
