// SPDX-License-Identifier: Apache-2.0
#include "tests/fleet/fixture.h"

#include <sched.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>

#include "host/host.h"

namespace raftperf::e2e {
namespace {

bool can_make_namespaces() {
  const pid_t child = ::fork();
  if (child == 0) {
    ::_exit(::unshare(CLONE_NEWNET | CLONE_NEWNS | CLONE_NEWPID) == 0 ? 0 : 1);
  }
  int status = 1;
  ::waitpid(child, &status, 0);
  return status == 0;
}

}  // namespace

void FleetTest::SetUp() {
  if (!can_make_namespaces()) {
    GTEST_SKIP() << "network namespaces cannot be made here (needs root)";
  }
}

void FleetTest::TearDown() {
  hosts_.clear();
  (void)fleet({"local", "down"});
  // The fleet's folder is an argument of each of its processes.
  EXPECT_TRUE(eventually([&] { return processes_with(here().string()).empty(); }, 10s));
}

Process FleetTest::start_tool(const Words& arguments) {
  return start(arguments, {.environment = {{"RAFTPERF_ENV", env()}}});
}

Process FleetTest::start_fleet(const Words& arguments) {
  const Words own{"check", "collect", "local", "provision", "push"};
  return std::find(own.begin(), own.end(), arguments.front()) != own.end()
             ? start_tool(Words{"fleet"} + arguments)
             : start_tool(Words{"cluster"} + arguments + Words{"--on", "fleet"});
}

Ended FleetTest::fleet(const Words& arguments) { return start_fleet(arguments).wait(kLong); }

Ended FleetTest::expect(int status, const Words& arguments) {
  Ended ended = fleet(arguments);
  EXPECT_EQ(ended.status, status) << arguments.front() << "\n" << ended.out << ended.err;
  return ended;
}

Process FleetTest::start_program(const Words& command) {
  return Process({.command = command,
                  .name = {},
                  .environment = {},
                  .directory = here(),
                  .out = here() / "program-out",
                  .err = here() / "program-err"});
}

Ended FleetTest::make(const Words& arguments) {
  const std::filesystem::path build = std::filesystem::path(RAFTPERF_PROGRAM).parent_path();
  return start_program(Words{"/usr/bin/make", "-C", RAFTPERF_MAKE_FOLDER, "BUILD=" + build.string(),
                             "RAFTPERF_ENV=" + env().string()} +
                       arguments)
      .wait(kLong);
}

Process FleetTest::start_node_rtt(const std::string& count) {
  return start_program({std::filesystem::current_path() / "tools" / "node-rtt", env(), count});
}

void FleetTest::up(const Words& more) { expect(0, Words{"local", "up", "--limit", "5m"} + more); }

void FleetTest::up_with_libraft() {
  up();
  expect(0, {"push", "libraft"});
  expect(0, {"start", "libraft"});
}

std::string FleetTest::on(const std::string& machine, const std::string& line) {
  if (hosts_.empty()) {
    const auto inventory = cluster::read_inventory(env(), std::filesystem::current_path());
    auto hosts = inventory ? cluster::connect(*inventory, inventory->machines(), nullptr)
                           : Result<cluster::Hosts>(Error{inventory.error()});
    EXPECT_TRUE(hosts.ok()) << hosts.error();
    hosts_ = *std::move(hosts);
  }
  const auto host = std::find_if(hosts_.begin(), hosts_.end(),
                                 [&](const auto& each) { return each->machine().name == machine; });
  const auto output = (*host)->output_of(line);
  EXPECT_TRUE(output.ok()) << output.error();
  return output ? *output : "";
}

std::map<std::string, std::string> FleetTest::jobs_on(const std::string& machine) {
  const auto jobs = nlohmann::json::parse(on(machine, "echo {} | raftperf/bin/raftperf host jobs"));
  std::map<std::string, std::string> states;
  for (const auto& job : jobs) {
    states[job.value("name", "")] = job.value("state", "");
  }
  return states;
}

bool is_one_line(const std::string& text) {
  return text.size() > 1 && std::count(text.begin(), text.end(), '\n') == 1;
}

}  // namespace raftperf::e2e
