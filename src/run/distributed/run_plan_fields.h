// SPDX-License-Identifier: Apache-2.0
//
// The serialised form of a RunPlan, for MPI clients and for the client of a fleet.
#pragma once

#include "distributed/packing.h"
#include "engine/run.h"

// In this namespace, argument-dependent lookup finds these functions through the archive.
namespace cereal {

RAFTPERF_FIELDS(raftperf::net::Endpoint, host, port)
RAFTPERF_FIELDS(raftperf::load::MicroHertz, count)
RAFTPERF_FIELDS(raftperf::load::RateChange, from, to)
RAFTPERF_FIELDS(raftperf::load::WriteNumbering, stream, first, keeps_keys)
RAFTPERF_FIELDS(raftperf::load::Group, name, objects, value_size, watched)
RAFTPERF_FIELDS(raftperf::load::Share, verb, group, weight)
RAFTPERF_FIELDS(raftperf::load::Mix, groups, shares, page_size, page_bytes_max, lists_at,
                lists_every, watchers_per_group, lease_ttl, keys_per_lease, history_operations)
RAFTPERF_FIELDS(raftperf::load::WorkloadOptions, kind, read_percent, value_size, key_first, salt,
                keys, key_size, distribution, mix)
RAFTPERF_FIELDS(raftperf::drivers::DriverConfig, nodes, connections, in_flight_max, operation,
                reads, value_size, connect_timeout, settings, key_size, key_max, read_values,
                digests_values, revisions, key_prefix, groups, page_size, page_bytes_max, lease_ttl)

template <typename Archive>
void serialize(Archive& archive, raftperf::load::ScheduleOptions& schedule) {
  auto& [rate, burst, arrival, seed, warmup, measure, changes, recorded] = schedule;
  std::vector<raftperf::load::Duration> edges;
  std::vector<std::uint64_t> before;
  if (recorded) {
    edges = recorded->edges();
    before = recorded->before();
  }
  archive(rate, burst, arrival, seed, warmup, measure, changes, edges, before);
  if (Archive::is_loading::value && !edges.empty()) {
    recorded =
        std::make_shared<const raftperf::load::Recording>(std::move(edges), std::move(before));
  }
}

/// Omits the cores, which each client chooses, and the state of a running session.
template <typename Archive>
void serialize(Archive& archive, raftperf::run::RunPlan& plan) {
  auto& [mode, schedule, outstanding, workers, clients, client, workload, timeout, drain, no_leader,
         send_stamp, leader, nodes_down, pace, core_of_its_own, realtime_share, cpus, driver,
         send_to, check, has_ledger, is_check_implied, check_timeout, state_bytes, numbering,
         last_values, history, add_hook, spare_nodes] = plan;
  archive(mode, schedule, outstanding, workers, clients, client, workload, timeout, drain,
          no_leader, send_stamp, leader, nodes_down, pace, driver, send_to, check, has_ledger,
          is_check_implied, check_timeout, state_bytes, numbering);
}

}  // namespace cereal
