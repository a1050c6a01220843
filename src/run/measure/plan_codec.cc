// SPDX-License-Identifier: Apache-2.0
#include "measure/plan_codec.h"

#include <algorithm>
#include <array>
#include <cereal/types/utility.hpp>
#include <utility>

#include "base/exit_status.h"
#include "base/json_text.h"
#include "distributed/run_plan_fields.h"
#include "plan/plan_placement.h"

namespace cereal {

RAFTPERF_FIELDS(raftperf::cluster::Keepers, nodes, word)
RAFTPERF_FIELDS(raftperf::cluster::MetricsSource, path, port_offset, started_only, syncs,
                compactions, defragmentations, entries, defragmenting, cpu_seconds, resident_bytes,
                network_bytes, snapshots_installed, commits, database_bytes, quota_bytes)
RAFTPERF_FIELDS(raftperf::cluster::RunningNodes, clients, started, missing, keepers, peers, spares)
RAFTPERF_FIELDS(raftperf::cluster::StatusSource, protocol, settings, prefix, counts, via_proxy,
                active_groups)
RAFTPERF_FIELDS(raftperf::fault::Fault, text, name, argument, at, length, episode, recovers_within,
                trigger, after_trigger)
RAFTPERF_FIELDS(raftperf::fault::FaultPlan, schedule, round_trips, p99_target, sync_time,
                sync_concurrency, allows_unawaited_syncs, patience, has_learners)
RAFTPERF_FIELDS(raftperf::record::KubernetesRecord, nodes, per_node_per_s, assumptions)
RAFTPERF_FIELDS(raftperf::record::OptionRecord, name, value, source)
RAFTPERF_FIELDS(raftperf::run::ClientHosts, machines, count, program)
RAFTPERF_FIELDS(raftperf::run::DecidingSetting, effect, adds_at_most)
RAFTPERF_FIELDS(raftperf::run::GroupsPlan, count, active, election_timeout)
RAFTPERF_FIELDS(raftperf::run::NodeBytes, state, log)
RAFTPERF_FIELDS(raftperf::run::ObjectsPlan, watchers, watch_from, compact_every, first_compaction,
                history, model)

template <typename Archive>
void serialize(Archive& archive, raftperf::analysis::Target& target) {
  auto& [p95, p99, p99_9, p99_over_p50, p99_of, given] = target;
  std::string names = target.given_names();
  archive(p95, p99, p99_9, p99_over_p50, p99_of, names);
  target.mark_given(names);
}

template <typename Archive>
void serialize(Archive& archive, std::filesystem::path& path) {
  std::string text = path.string();
  archive(text);
  if (Archive::is_loading::value) {
    path = text;
  }
}

template <typename Archive, typename Json, typename = typename Json::json_pointer>
void serialize(Archive& archive, Json& json) {
  std::string text = raftperf::json_text(json, -1);
  archive(text);
  if (Archive::is_loading::value) {
    json = Json::parse(text);
  }
}

RAFTPERF_FIELDS(raftperf::run::ClientPlan, run, objects, check_perf, node_bytes, groups, target,
                faults, system, protocol, status_protocol, status_port_offset, metrics,
                log_patterns, components, profile, reads_may_be_stale, durability, snapshot_knob,
                snapshot_file, connections_known_to_fit, limitations, deciding_settings,
                window_knob, plugin_dir, stub_program, stub_arguments, running, version,
                servers_here, leader_wanted, idle_p50, client_hosts, is_external, can_move_leader,
                key_root, way_to_check, verify, preflight, flamegraph, auto_warmup, reuses_nodes,
                is_in_experiment, may_stop_slowly, has_served, out, hdr_out, options, fleet_facts)

}  // namespace cereal

namespace raftperf::run {
namespace {

constexpr std::uint64_t kMagic = 0x7261667470657266;  // "raftperf"

using FailureStatus = std::pair<SessionFailure, int>;
/// The statuses from 6 on pass only between two raftperf processes.
constexpr std::array kFailureStatuses{
    FailureStatus(SessionFailure::kUsage, kUsage),
    FailureStatus(SessionFailure::kCluster, kNoCluster), FailureStatus(SessionFailure::kRefused, 6),
    FailureStatus(SessionFailure::kNoLedger, 7), FailureStatus(SessionFailure::kNotStarted, 8)};

}  // namespace

std::string encode_plan(const ClientPlan& plan) { return pack(kMagic, plan); }

Result<Plan> decode_plan(std::string_view bytes, const Place& place) {
  std::uint64_t magic = 0;
  Plan plan;
  if (!try_unpack(bytes, magic) || magic != kMagic ||
      !try_unpack(bytes, magic, static_cast<ClientPlan&>(plan))) {
    return Error::unsupported("the plan is incomplete or from another build")
        .advise("run `raftperf fleet push SYSTEM`");
  }
  plan.plugin_dir = place.build;
  if (!plan.stub_program.empty()) {
    plan.stub_program = place.build / plan.stub_program.filename();
  }
  if (plan.client_hosts) {
    plan.client_hosts->program = place.executable;
  }
  plan_cores(plan);
  return plan;
}

int exit_status_of(SessionFailure failure) {
  return std::ranges::find(kFailureStatuses, failure, &FailureStatus::first)->second;
}

SessionFailure failure_of(int exit_status) {
  const auto found = std::ranges::find(kFailureStatuses, exit_status, &FailureStatus::second);
  return found == kFailureStatuses.end() ? SessionFailure::kCluster : found->first;
}

}  // namespace raftperf::run
