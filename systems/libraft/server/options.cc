// SPDX-License-Identifier: Apache-2.0
#include "systems/libraft/server/options.h"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <netinet/in.h>

#include <algorithm>
#include <array>
#include <random>
#include <string_view>
#include <utility>

#include "base/units.h"
#include "net/socket.h"
#include "systems/common/command_line.h"
#include "wire/cpp/apply_delay.h"

namespace raftperf::libraft {
namespace {

using namespace std::chrono_literals;

constexpr std::uint16_t kClientPortBase = 9100;

/// The options as text and numbers, before their values are judged.
struct Raw {
  int node = -1;
  std::string nodes;
  std::string listen;
  std::string pre_vote = "on";
  std::string election_timeout = "1s";
  std::string heartbeat = "100ms";
  std::string connect_retry = "100ms";
  std::string drain_timeout = "2s";
  std::string apply_time = "0s";
  std::string read_mode = "log";
  std::string segment_size = "16MiB";
  std::string output_max = "1MiB";
};

void declare(const Arguments& app, Raw& raw, Options& options) {
  app.add_option("--node", raw.node, "this node's index in --nodes, from 0").required();
  app.add_option("--nodes", raw.nodes, "raft addresses of all nodes: host:port,host:port,...")
      .required();
  app.add_option("--listen", raw.listen, "where clients connect (127.0.0.1:9100 + node)");
  app.add_option("--dir", options.directory, "data directory, created if missing").required();
  app.add_flag("--bootstrap", options.bootstrap, "write the first configuration if DIR is empty");
  app.add_option("--founders", options.founders, "how many of --nodes are the first members (all)");
  app.add_option("--join-as", options.join_as, "id as a new member, which founds no cluster");
  app.add_option("--election-timeout", raw.election_timeout, "1s; randomised to twice that");
  app.add_option("--heartbeat", raw.heartbeat, "100ms; also the resolution of Raft timers");
  app.add_option("--pre-vote", raw.pre_vote, "on or off").one_of({"on", "off"});
  app.add_option("--connect-retry", raw.connect_retry, "100ms between attempts to reach a peer");
  app.add_option("--snapshot-threshold", options.snapshot_threshold,
                 "applied entries between snapshots (100000)")
      .in_range(1, 1'000'000'000);
  app.add_option("--snapshot-trailing", options.snapshot_trailing,
                 "entries kept behind a snapshot (8192)")
      .in_range(0, 1'000'000'000);
  app.add_option("--segment-size", raw.segment_size, "bytes of a log file (16MiB)");
  app.add_option("--pending-max", options.pending_max,
                 "pending requests above which a node returns busy (65536)")
      .in_range(1, 1 << 24);
  app.add_option("--batch-max", options.batch_max, "entries in one proposal (4096)")
      .in_range(1, 1 << 20);
  app.add_option("--output-max", raw.output_max,
                 "unsent reply bytes above which a client is not read (1MiB)");
  app.add_option("--read-mode", raw.read_mode, "log: the library has no other linearizable read")
      .one_of({"log"});
  app.add_option("--apply-time", raw.apply_time, "time that applying each write takes (0s)");
  app.add_option("--drain-timeout", raw.drain_timeout, "2s for the open requests at SIGTERM");
  app.add_option("--run-token", options.run_token, "sent to every client (0)");
  app.add_option("--incarnation", options.incarnation, "names this process in the log (random)");
}

struct SizeRange {
  std::string_view option;
  std::uint64_t least = 0;
  std::uint64_t most = 0;
};

Result<std::size_t> size(const std::string& text, const SizeRange& range) {
  const auto parsed = parse_size(text);
  if (!parsed) {
    return Error{fmt::format("{}: {}", range.option, parsed.error())};
  }
  if (*parsed < range.least || *parsed > range.most) {
    return Error{fmt::format("{}: '{}' must be from {} to {} bytes, e.g. 16MiB", range.option, text,
                             range.least, range.most)};
  }
  return static_cast<std::size_t>(*parsed);
}

/// libraft speaks IPv4 literals only, so names are looked up here, once.
Result<net::Endpoint> to_ipv4(const net::Endpoint& endpoint) {
  const auto addresses = net::resolve(endpoint);
  if (!addresses) {
    return Error{fmt::format("--nodes: {}", addresses.error())};
  }
  for (const net::SocketAddress& address : *addresses) {
    if (address.storage.ss_family != AF_INET) {
      continue;
    }
    std::array<char, INET_ADDRSTRLEN> text{};
    const auto* ipv4 = reinterpret_cast<const sockaddr_in*>(&address.storage);
    if (::inet_ntop(AF_INET, &ipv4->sin_addr, text.data(), text.size()) != nullptr) {
      return net::Endpoint{.host = text.data(), .port = endpoint.port};
    }
  }
  return Error{fmt::format("--nodes: {} has no IPv4 address, and libraft speaks nothing else",
                           net::to_string(endpoint))};
}

Result<void> read_nodes(const Raw& raw, Options& options) {
  const auto parsed = net::parse_endpoints(raw.nodes);
  if (!parsed) {
    return Error{fmt::format("--nodes: {}", parsed.error())};
  }
  for (const net::Endpoint& endpoint : *parsed) {
    TRY_ASSIGN(net::Endpoint ipv4, to_ipv4(endpoint));
    if (std::find(options.nodes.begin(), options.nodes.end(), ipv4) != options.nodes.end()) {
      return Error{fmt::format("--nodes: {} stands there twice", net::to_string(endpoint))};
    }
    options.nodes.push_back(std::move(ipv4));
  }
  options.node = static_cast<std::uint16_t>(raw.node);
  TRY(server::check_node(raw.node, options.nodes.size()));
  return server::check_joining(options.node, options.member(), options.founders,
                               options.nodes.size());
}

Result<void> read_listen(const Raw& raw, Options& options) {
  if (raw.listen.empty()) {
    options.listen = {.host = "127.0.0.1",
                      .port = static_cast<std::uint16_t>(kClientPortBase + options.node)};
    return {};
  }
  auto parsed = net::parse_endpoint(raw.listen);
  if (!parsed) {
    return Error{fmt::format("--listen: {}", parsed.error())};
  }
  options.listen = *parsed;
  return {};
}

Result<void> read_durations(const Raw& raw, Options& options) {
  TRY(server::read_durations(
      {{"--election-timeout", raw.election_timeout, 10ms, options.election_timeout},
       {"--heartbeat", raw.heartbeat, 1ms, options.heartbeat},
       {"--connect-retry", raw.connect_retry, 1ms, options.connect_retry},
       {"--drain-timeout", raw.drain_timeout, 0ms, options.drain_timeout}}));
  if (options.heartbeat >= options.election_timeout) {
    return Error{fmt::format("--heartbeat: {} must be below --election-timeout {}, e.g. a tenth",
                             format_duration(options.heartbeat),
                             format_duration(options.election_timeout))};
  }
  return {};
}

Result<void> read_sizes(const Raw& raw, Options& options) {
  TRY_ASSIGN(options.segment_size,
             size(raw.segment_size, {"--segment-size", 64U << 10U, 1ULL << 30U}));
  TRY_ASSIGN(options.output_max, size(raw.output_max, {"--output-max", 4U << 10U, 1ULL << 30U}));
  return {};
}

std::uint64_t random_incarnation() {
  std::random_device device;
  const std::uint64_t high = device();
  return (high << 32U) | device();
}

Result<void> judge(const Raw& raw, Options& options) {
  TRY(read_nodes(raw, options));
  TRY(read_listen(raw, options));
  TRY(read_durations(raw, options));
  TRY(read_sizes(raw, options));
  TRY_ASSIGN(options.apply_time, wire::parse_apply_time(raw.apply_time));
  options.pre_vote = raw.pre_vote == "on";
  if (options.incarnation == 0) {
    options.incarnation = random_incarnation();
  }
  return {};
}

}  // namespace

std::string Options::raft_address(std::size_t index) const {
  return net::to_string(nodes.at(index));
}

CommandLine parse_command_line(int argc, const char* const* argv) {
  const Arguments app("raftperf-libraft-server",
                      "raftperf's server on canonical/raft, speaking the wire protocol");
  Raw raw;
  Options options;
  declare(app, raw, options);
  if (const auto exit_code = server::parse(app, argc, argv)) {
    return {.options = std::nullopt, .exit_code = *exit_code};
  }
  if (const auto judged = judge(raw, options); !judged) {
    return {.options = std::nullopt, .exit_code = server::refuse(app, Error{judged.error()})};
  }
  return {.options = std::move(options), .exit_code = 0};
}

}  // namespace raftperf::libraft
