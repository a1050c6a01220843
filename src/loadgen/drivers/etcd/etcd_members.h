// SPDX-License-Identifier: Apache-2.0
//
// etcd's Cluster service. A change that has been made before is no Error, so a caller may repeat
// one whose response was lost.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "drivers/etcd/etcd_client.h"
#include "drivers/status_probe.h"

namespace raftperf::drivers::etcd {

Result<std::vector<cluster::Member>> list_members(EtcdClient& client, EtcdClient::Timeout timeout);

/// `Admitted::members` is the learner's --initial-cluster.
Result<cluster::Admitted> add_learner(EtcdClient& client, const std::string& name,
                                      const std::string& peer_url, EtcdClient::Timeout timeout);

Result<void> promote(EtcdClient& client, std::uint64_t id, EtcdClient::Timeout timeout);

Result<void> remove_member(EtcdClient& client, std::uint64_t id, EtcdClient::Timeout timeout);

}  // namespace raftperf::drivers::etcd
