// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>
#include <gflags/gflags.h>
#include <unistd.h>

#include <csignal>
#include <cstdlib>

#include "systems/braft/server/options.h"
#include "systems/braft/server/replica.h"
#include "systems/braft/server/services.h"

namespace {

using namespace raftperf::braft_server;
using raftperf::Error;
using raftperf::Result;

Result<void> set_flags(const Options& options) {
  for (const auto& [name, value] : options.flags) {
    // Empty if there is no such flag, or if it does not take the value.
    if (GFLAGS_NAMESPACE::SetCommandLineOption(name.c_str(), value.c_str()).empty()) {
      return Error{fmt::format("--flags: neither braft nor brpc takes {}={}", name, value)};
    }
  }
  return {};
}

Result<void> start(const Options& options, Groups& groups, brpc::Server& server) {
  const raftperf::net::Endpoint& self = options.nodes[options.node];
  butil::EndPoint address;
  if (butil::hostname2endpoint(self.host.c_str(), self.port, &address) != 0) {
    return Error{fmt::format("{} has no IPv4 address, and braft speaks nothing else", self.host)};
  }
  if (!add_services(server, groups, options) || braft::add_service(&server, address) != 0) {
    return Error{"brpc refuses a service; its log lines say why"};
  }
  brpc::ServerOptions server_options;
  server_options.num_threads = 0;  // as many as the flag bthread_concurrency says
  if (server.Start(address, &server_options) != 0) {
    return Error{fmt::format("cannot listen on {}", raftperf::net::to_string(self))};
  }
  return groups.start();
}

int serve(const Options& options, const sigset_t& signals) {
  Groups groups(options);
  brpc::Server server;
  if (const auto started = start(options, groups, server); !started) {
    fmt::print(stderr, "raftperf-braft-server: {}\n", started.error());
    return 1;
  }
  fmt::print(R"({{"event":"ready","system":"braft","node":{},"client":"{}","pid":{},)"
             R"("run_token":{},"log":"{}","sync":{}}})"
             "\n",
             options.node, raftperf::net::to_string(options.nodes[options.node]), ::getpid(),
             options.run_token, options.log_on_disk ? "disk" : "memory", options.sync);
  std::fflush(stdout);
  int signal = 0;
  (void)::sigwait(&signals, &signal);
  groups.first().stop();
  server.Stop(0);
  server.Join();
  // brpc's threads outlive `main`, and abort if they update a counter that has been destroyed.
  std::fflush(nullptr);
  std::_Exit(0);
}

}  // namespace

int main(int argc, char** argv) {
  const CommandLine command_line = parse_command_line(argc, argv);
  if (!command_line.options) {
    return command_line.exit_code;
  }
  // Blocked before there is a thread, so that only this one takes them.
  sigset_t signals;
  ::sigemptyset(&signals);
  ::sigaddset(&signals, SIGTERM);
  ::sigaddset(&signals, SIGINT);
  ::pthread_sigmask(SIG_BLOCK, &signals, nullptr);
  (void)std::signal(SIGPIPE, SIG_IGN);
  // braft warns of what is no fault: of a new folder without votes, and under load, hundreds of
  // times a second, of what pipelining brings with it.
  logging::SetMinLogLevel(logging::BLOG_ERROR);
  if (const auto set = set_flags(*command_line.options); !set) {
    fmt::print(stderr, "raftperf-braft-server: {}\n", set.error());
    return 2;
  }
  return serve(*command_line.options, signals);
}
