// SPDX-License-Identifier: Apache-2.0
#include "systems/braft/server/options.h"

#include <fmt/format.h>

#include <algorithm>

#include "systems/common/command_line.h"
#include "wire/cpp/apply_delay.h"

namespace raftperf::braft_server {
namespace {

using namespace std::chrono_literals;

/// The command line's text; `Options` has its defaults.
struct Raw {
  std::string nodes;
  std::string log = "memory";
  std::string sync = "off";
  std::string sync_segments = "on";
  std::string follower_cache = "on";
  std::string election_timeout = "1s";
  std::string snapshot_interval = "30s";
  std::string drain_timeout = "2s";
  std::string read_mode = "log";
  std::string apply_time = "0s";
  std::string flags;
  // The defaults are those of the set-up that this system reproduces, not braft's.
  unsigned pipeline = 4;
  unsigned max_entries_size = 1024;
  unsigned apply_batch = 32;
  unsigned threads = 9;
  unsigned segment_size = 8U << 20U;
};

void declare(const Arguments& app, Raw& raw, Options& options) {
  app.add_option("--node", options.node, "index of this node in --nodes, from 0").required();
  app.add_option("--nodes", raw.nodes, "host:port of every node, separated by commas").required();
  app.add_option("--dir", options.directory, "directory of the log, votes and snapshots")
      .required();
  const auto add = [&app](const char* name, auto& to, const char* help) {
    return app.add_option(name, to, help).capture_default_str();
  };
  add("--log", raw.log, "where entries are kept").one_of({"memory", "disk"});
  add("--sync", raw.sync, "fsync each append to a log on disk").one_of({"on", "off"});
  add("--sync-segments", raw.sync_segments, "with --sync on, fsync a log file when it is closed")
      .one_of({"on", "off"});
  add("--segment-size", raw.segment_size, "bytes of a log file").in_range(1024, 1 << 30);
  add("--pipeline", raw.pipeline, "AppendEntries in flight to each follower").in_range(1, 1024);
  add("--follower-cache", raw.follower_cache,
      "followers keep an AppendEntries that overtook another")
      .one_of({"on", "off"});
  add("--max-entries-size", raw.max_entries_size, "entries in one AppendEntries")
      .in_range(1, 1 << 20);
  add("--apply-batch", raw.apply_batch, "requests that the leader appends in one batch")
      .in_range(1, 1 << 20);
  add("--threads", raw.threads, "brpc's worker threads").in_range(4, 1024);
  add("--election-timeout", raw.election_timeout,
      "a follower that hears nothing this long stands for election; heartbeats come ten times as "
      "often");
  add("--snapshot-interval", raw.snapshot_interval, "time between two snapshots; 0: none");
  add("--snapshot-threshold", options.snapshot_threshold,
      "entries between two snapshots; 0: only by time");
  add("--read-mode", raw.read_mode,
      "reads go through the log, or trust the leader's lease; the same on every node")
      .one_of({"log", "lease"});
  add("--apply-time", raw.apply_time, "time that applying each write takes");
  add("--keys-max", options.keys_max, "limit of compare-and-set keys; the same on every node");
  add("--pending-max", options.pending_max,
      "requests in flight above which wire clients are told busy")
      .in_range(1, 16777216);
  add("--drain-timeout", raw.drain_timeout, "longest wait for open requests after SIGTERM");
  add("--flags", raw.flags, "more flags of braft and brpc: NAME=VALUE,...");
  add("--founders", options.founders, "how many of --nodes are the first members; 0: all");
  add("--join-as", options.join_as, "id of this node as a new member, which founds no cluster");
  add("--run-token", options.run_token, "number that the ready line and the status repeat");
}

Result<void> read_nodes(const Raw& raw, Options& options) {
  auto nodes = net::parse_endpoints(raw.nodes);
  if (!nodes) {
    return Error{fmt::format("--nodes: {}", nodes.error())};
  }
  options.nodes = *std::move(nodes);
  TRY(server::check_node(options.node, options.nodes.size()));
  return server::check_joining(
      options.node, options.join_as == Options::kFounder ? options.node : options.join_as,
      options.founders, options.nodes.size());
}

Result<void> read_durations(const Raw& raw, Options& options) {
  TRY_ASSIGN(options.apply_time, wire::parse_apply_time(raw.apply_time));
  return server::read_durations(
      {{"--election-timeout", raw.election_timeout, 10ms, options.election_timeout},
       {"--snapshot-interval", raw.snapshot_interval, 0ms, options.snapshot_interval},
       {"--drain-timeout", raw.drain_timeout, 0ms, options.drain_timeout}});
}

Result<void> read_flags(const Raw& raw, Options& options) {
  options.flags = {
      {"raft_sync", options.sync ? "true" : "false"},
      {"raft_sync_segments", options.sync && raw.sync_segments == "on" ? "true" : "false"},
      {"raft_max_segment_size", std::to_string(raw.segment_size)},
      {"raft_max_parallel_append_entries_rpc_num", std::to_string(raw.pipeline)},
      {"raft_enable_append_entries_cache", raw.follower_cache == "on" ? "true" : "false"},
      {"raft_max_entries_size", std::to_string(raw.max_entries_size)},
      {"raft_apply_batch", std::to_string(raw.apply_batch)},
      {"raft_enable_leader_lease", options.read_mode == ReadMode::kLease ? "true" : "false"},
      {"bthread_concurrency", std::to_string(raw.threads)},
  };
  std::string_view rest = raw.flags;
  while (!rest.empty()) {
    const std::string_view one = rest.substr(0, rest.find(','));
    const std::size_t equals = one.find('=');
    if (equals == 0 || equals == std::string_view::npos) {
      return Error{
          fmt::format("--flags: '{}' is not NAME=VALUE; example: raft_max_body_size=1048576", one)};
    }
    options.flags[std::string(one.substr(0, equals))] = one.substr(equals + 1);
    rest.remove_prefix(std::min(rest.size(), one.size() + 1));
  }
  return {};
}

}  // namespace

CommandLine parse_command_line(int argc, const char* const* argv) {
  const Arguments app("raftperf-braft-server",
                      "raftperf's server on braft, speaking baidu_std, HTTP and the wire protocol");
  Raw raw;
  Options options;
  declare(app, raw, options);
  if (const auto exit_code = server::parse(app, argc, argv)) {
    return {.options = std::nullopt, .exit_code = *exit_code};
  }
  options.log_on_disk = raw.log == "disk";
  options.sync = raw.sync == "on";
  options.read_mode = raw.read_mode == "lease" ? ReadMode::kLease : ReadMode::kLog;
  for (const auto& step : {&read_nodes, &read_durations, &read_flags}) {
    if (const auto done = step(raw, options); !done) {
      return {.options = std::nullopt, .exit_code = server::refuse(app, Error{done.error()})};
    }
  }
  return {.options = std::move(options), .exit_code = 0};
}

}  // namespace raftperf::braft_server
