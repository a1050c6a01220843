// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <string>

#include "drivers/status_probe.h"
#include "drivers/status_source.h"

namespace raftperf::cluster {

struct AdvertisedMember {
  net::Endpoint address;
  std::uint64_t member_id = 0;
};

/// The member that answers at an address which the cluster advertises. None if, from this machine,
/// the address leads nowhere or to another cluster, as behind mapped ports. Blocks for up to 3 s.
std::optional<AdvertisedMember> reach_member(const std::string& advertised,
                                             const StatusSource& source, std::uint64_t cluster_id);

}  // namespace raftperf::cluster
