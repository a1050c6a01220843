// SPDX-License-Identifier: Apache-2.0
#include "drivers/etcd/etcd_probe.h"
#include "drivers/etcd/etcd_store.h"
#include "drivers/grpc/grpc_keys.h"
#include "drivers/protocol.h"

namespace raftperf::drivers {

extern constexpr Protocol kEtcdProtocol{.name = "etcd",
                                        .make_probes = cluster::make_etcd_probes,
                                        .parse_addresses = parse_urls,
                                        .confine_keys = confine_grpc_keys,
                                        .make_store = make_etcd_store,
                                        .member_control = MemberControl::kAnywhere,
                                        .counts_by_prefix = true,
                                        .reads_own_copy = true,
                                        .always_reports_state = true};

}  // namespace raftperf::drivers
