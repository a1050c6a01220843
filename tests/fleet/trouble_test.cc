// SPDX-License-Identifier: Apache-2.0
//
// Each trouble is one line that says what to do, an exit status, and no question.
#include <csignal>
#include <fstream>

#include "tests/fleet/fixture.h"

namespace raftperf::e2e {
namespace {

namespace fs = std::filesystem;

class FleetTroubleTest : public FleetTest {};

TEST_F(FleetTroubleTest, AnotherHostKeyIsRefusedAtOnceAndNobodysFilesAreTouched) {
  up();
  const char* home = std::getenv("HOME");
  const fs::path own = fs::path(home != nullptr ? home : "/root") / ".ssh" / "known_hosts";
  const std::string before = read_file(own);
  const fs::path known = here() / ".fleet" / "known_hosts";
  // The keys of two machines, exchanged.
  std::string text = read_file(known);
  const std::string a = "10.231.0.11 ";
  const std::string b = "10.231.0.12 ";
  text.replace(text.find(a), a.size(), "x ").replace(text.find(b), b.size(), a);
  std::ofstream(known) << text;
  const auto began = std::chrono::steady_clock::now();
  const Ended ended = expect(3, {"check"});
  EXPECT_LT(std::chrono::steady_clock::now() - began, 30s);  // Ten, and a busy machine.
  EXPECT_TRUE(is_one_line(ended.err)) << ended.err;
  EXPECT_NE(ended.err.find("host key"), std::string::npos) << ended.err;
  EXPECT_EQ(read_file(own), before);
}

TEST_F(FleetTroubleTest, TheUsersKnownHostsDecideOnTheirOwnMachines) {
  up();
  const fs::path ours = here() / ".fleet/known_hosts";
  const fs::path users = here() / ".ssh/known_hosts";
  fs::create_directory(users.parent_path());
  const auto know_node0_as = [&](const std::string& machine) {
    std::ofstream(users) << "10.231.0.11 "
                         << read_file(here() / ".fleet/local" / (machine + "_key.pub"));
  };
  const auto run = [&](const Words& command) {
    return start_program(
               Words{"/usr/bin/env", "HOME=" + here().string(), "RAFTPERF_ENV=" + env().string()} +
               command)
        .wait(kLong);
  };
  const Words check{RAFTPERF_PROGRAM, "fleet", "check"};
  const Words ping{fs::current_path() / "tools/node-rtt", env(), "1"};
  know_node0_as("node1");
  EXPECT_EQ(run(check).status, 0) << "a machine that raftperf created may reuse an address";

  std::ofstream(env(), std::ios::app) << "FLEET=own\n";
  const Ended refused = run(check);
  EXPECT_EQ(refused.status, 3);
  EXPECT_NE(refused.err.find("-R 10.231.0.11 -f " + users.string()), std::string::npos)
      << refused.err;
  EXPECT_EQ(run(ping).status, 3);

  know_node0_as("node0");
  const std::string before = read_file(users);
  fs::remove(ours);
  EXPECT_EQ(run(check).status, 0);
  EXPECT_EQ(run(ping).status, 0);
  EXPECT_EQ(read_file(users), before);
  EXPECT_NE(read_file(ours).find("10.231.0.12 "), std::string::npos);
}

TEST_F(FleetTroubleTest, AKeyThatOthersCanReadIsNamed) {
  up();
  fs::permissions(here() / ".fleet/local/login", fs::perms::others_read, fs::perm_options::add);
  std::ofstream(env(), std::ios::app) << "FLEET_MANAGED=0\n";
  const Ended refused = start_program({"/usr/bin/env", "RAFTPERF_ENV=" + env().string(),
                                       RAFTPERF_PROGRAM, "fleet", "check"})
                            .wait(kLong);
  EXPECT_EQ(refused.status, 3);
  EXPECT_NE(refused.err.find("chmod 600 "), std::string::npos) << refused.err;
}

TEST_F(FleetTroubleTest, ADeadMachineIsNamed) {
  up_with_libraft();
  ::kill(pid_of_machine("node1"), SIGKILL);  // Made by this test's fleet.
  const Ended ended = expect(3, {"status", "libraft"});
  EXPECT_TRUE(is_one_line(ended.err)) << ended.err;
  EXPECT_NE(ended.err.find("node1 (10.231.0.12)"), std::string::npos) << ended.err;
  // The others are stopped all the same.
  const Ended stopped = expect(3, {"stop", "libraft"});
  EXPECT_TRUE(is_one_line(stopped.err)) << stopped.err;
  EXPECT_EQ(std::count(stopped.out.begin(), stopped.out.end(), '\n'), 2) << stopped.out;
}

TEST_F(FleetTroubleTest, AFullDiskIsNamed) {
  up({"--home-mib", "8"});
  const Ended ended = expect(3, {"push", "libraft"});
  EXPECT_TRUE(is_one_line(ended.err)) << ended.err;
  EXPECT_NE(ended.err.find("its disk is full: "), std::string::npos) << ended.err;
}

TEST_F(FleetTroubleTest, LibrariesComeWithThePrograms) {
  const Words libraries{"/usr/lib/x86_64-linux-gnu/libraft.so.3",
                        "/lib/x86_64-linux-gnu/libuv.so.1"};
  Words hidden;
  for (const std::string& library : libraries) {
    if (fs::exists(library)) {
      hidden = hidden + Words{"--hide", library};
    }
  }
  if (hidden.empty()) {
    GTEST_SKIP() << "libraft is not where Debian has it";
  }
  up(hidden);
  // Also with the C library of this machine, as where the other's is too old.
  expect(0, {"push", "libraft", "--c-library", "ours"});
  expect(0, {"start", "libraft"});
  EXPECT_NE(on("node0", "ps -eo args=").find("libc/ld-linux"), std::string::npos);
  const Ended run =
      fleet({"client", "libraft", "--warmup", "0", "--measure", "1s", "--out", out()});
  EXPECT_TRUE(fs::exists(out() / "run.json")) << run.err;
  expect(0, {"stop", "libraft"});

  on("node1", "rm raftperf/lib/*");
  const Ended ended = expect(3, {"start", "libraft"});
  EXPECT_TRUE(is_one_line(ended.err)) << ended.err;
  EXPECT_NE(ended.err.find("node1"), std::string::npos) << ended.err;
  EXPECT_NE(ended.err.find("shared libraries"), std::string::npos) << ended.err;
}

TEST_F(FleetTroubleTest, AWrongWordIsAUsageError) {
  up();
  EXPECT_TRUE(is_one_line(expect(2, {"start", "libraftt"}).err));
  EXPECT_TRUE(is_one_line(expect(2, {"start", "libraft", "--limit", "soon"}).err));
  EXPECT_TRUE(is_one_line(expect(2, {"start", "libraft", "--cluster-size", "5"}).err));
  EXPECT_TRUE(is_one_line(expect(3, {"start", "libraft"}).err));  // Not pushed.
}

}  // namespace
}  // namespace raftperf::e2e
