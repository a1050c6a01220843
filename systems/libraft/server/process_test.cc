// SPDX-License-Identifier: Apache-2.0
//
// Real processes: start, stop, sockets, and what a bad client can do.
#include <fmt/format.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include <csignal>
#include <cstdint>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <string>

#include "base/linux_calls.h"
#include "net/socket.h"
#include "systems/common/test_cluster.h"

namespace raftperf::server {
namespace {

constexpr std::chrono::milliseconds kAnswer = kPatience;

/// Starts a server that must refuse to, and returns what it said.
std::string refusal(const TestCluster& cluster, const std::vector<std::string>& arguments) {
  ServerProcess process(arguments, cluster.error_log(0) + ".refusal");
  EXPECT_EQ(process.wait_for_exit(), 1);
  EXPECT_EQ(process.out(), "");
  return process.err();
}

std::vector<std::string> with(std::vector<std::string> arguments, const std::string& option,
                              const std::string& value) {
  arguments.insert(arguments.end(), {option, value});
  return arguments;
}

struct TcpSockets {
  int connected = 0;
  int without_no_delay = 0;
  bool permitted = true;
};

/// Looks at every connected TCP socket of another process.
TcpSockets look_at_sockets(pid_t pid) {
  TcpSockets found;
  const FileDescriptor process(open_pidfd(pid));
  for (const auto& entry : std::filesystem::directory_iterator(fmt::format("/proc/{}/fd", pid))) {
    std::error_code ignored;
    const std::string target = std::filesystem::read_symlink(entry.path(), ignored).string();
    if (target.rfind("socket:", 0) != 0) {
      continue;
    }
    const int number = std::stoi(entry.path().filename().string());
    const FileDescriptor copy(
        static_cast<int>(::syscall(kPidfdGetfdCall, process.get(), number, 0)));
    if (!copy.valid()) {
      found.permitted = false;
      return found;
    }
    sockaddr_storage peer{};
    socklen_t length = sizeof peer;
    if (::getpeername(copy.get(), reinterpret_cast<sockaddr*>(&peer), &length) != 0 ||
        peer.ss_family != AF_INET) {
      continue;  // A listener, or libuv's own pair.
    }
    int on = 0;
    length = sizeof on;
    EXPECT_EQ(::getsockopt(copy.get(), IPPROTO_TCP, TCP_NODELAY, &on, &length), 0);
    ++found.connected;
    found.without_no_delay += on == 0 ? 1 : 0;
  }
  return found;
}

TEST(LibraftProcess, EveryTcpConnectionHasNoDelay) {
  TestCluster cluster("libraft");
  const std::size_t leader = cluster.wait_for_leader();
  auto client = cluster.connect(leader);
  ASSERT_TRUE(client.status(kAnswer).ok());
  for (std::size_t node = 0; node < 3; ++node) {
    // A majority can elect the leader before the third node has a connection.
    ASSERT_TRUE(
        eventually([&] { return cluster.errors(node).find("no_delay") != std::string::npos; }));
    const TcpSockets found = look_at_sockets(cluster.process(node).pid());
    if (!found.permitted) {
      GTEST_SKIP() << "this kernel does not let one look at another process's sockets";
    }
    EXPECT_EQ(found.without_no_delay, 0);
    EXPECT_GE(found.connected, node == leader ? 3 : 1);
    EXPECT_EQ(cluster.errors(node).find("\"no_delay\":false"), std::string::npos);
    EXPECT_NE(cluster.errors(node).find("\"no_delay\":true"), std::string::npos);
  }
}

TEST(LibraftProcess, TheReadyLineSaysWhatItIs) {
  TestCluster cluster("libraft", 1);
  cluster.kill(0);
  ServerProcess process(cluster.command(0), cluster.error_log(0));
  const auto line = nlohmann::json::parse(process.ready_line());
  EXPECT_EQ(line["event"], "ready");
  EXPECT_EQ(line["system"], "libraft");
  EXPECT_EQ(line["node"], 0);
  EXPECT_EQ(line["client"], net::to_string(cluster.client_endpoint(0)));
  EXPECT_EQ(line["pid"], process.pid());
  EXPECT_EQ(line["run_token"], 77);
  const bool in_memory = cluster.directory(0).rfind("/dev/shm", 0) == 0;
  EXPECT_EQ(line["durability"], in_memory ? "memory" : "fsync");
}

TEST(LibraftProcess, ASingleNodeWithAnOpenLogFileStopsCleanly) {
  TestCluster cluster("libraft", 1);
  for (int stop = 0; stop < 10; ++stop) {
    cluster.wait_for_leader();
    cluster.process(0).send_signal(SIGTERM);
    ASSERT_EQ(cluster.process(0).wait_for_exit(), 0) << cluster.errors(0);
    cluster.start(0);
  }
}

TEST(LibraftProcess, TheLargestValueSurvivesASnapshotAndIsReadManyTimesAtOnce) {
  TestCluster cluster("libraft", 1, {"--snapshot-threshold", "2", "--snapshot-trailing", "1"});
  cluster.wait_for_leader();
  const std::vector<std::byte> value(wire::kValueSizeMax, std::byte{'v'});
  ASSERT_EQ(cluster.connect(0).put(0, value, kAnswer).value().status, wire::Status::kOk);
  ASSERT_TRUE(eventually([&] {
    EXPECT_TRUE(cluster.connect(0).append(std::span(value).first(1), kAnswer).ok());
    return cluster.errors(0).find(R"("keys":1)") != std::string::npos;
  }));
  cluster.process(0).send_signal(SIGTERM);
  ASSERT_EQ(cluster.process(0).wait_for_exit(), 0) << cluster.errors(0);
  cluster.start(0);
  cluster.wait_for_leader();
  constexpr std::uint64_t kReads = 4;
  PipelinedClient client(cluster.client_endpoint(0));
  for (std::uint64_t id = 0; id < kReads; ++id) {
    client.add(wire::Kind::kGetValue, id, std::vector<std::byte>(wire::kKeySize));
  }
  ASSERT_TRUE(client.send());
  for (std::uint64_t id = 0; id < kReads; ++id) {
    const auto reply = client.receive();
    ASSERT_TRUE(reply);
    EXPECT_TRUE(reply->body == value) << id;
  }
}

TEST(LibraftProcess, OnlyWritesTakeTheApplyTimeAndTheDelay) {
  using std::chrono::milliseconds;
  TestCluster cluster("libraft", 1, {"--apply-time", "10ms"});
  cluster.wait_for_leader();
  auto client = cluster.connect(0);
  EXPECT_EQ(client.delay_apply(milliseconds{20}, kAnswer).value().value, 0U);
  const auto sent = std::chrono::steady_clock::now();
  ASSERT_TRUE(client.put(1, std::vector<std::byte>(3), kAnswer).ok());
  EXPECT_GE(std::chrono::steady_clock::now() - sent, milliseconds{29});
  EXPECT_EQ(client.get_value(1, kAnswer).value().page.size(), 3U);
  EXPECT_EQ(client.delay_apply({}, kAnswer).value().value, 1U);
}

TEST(LibraftProcess, RefusesWhatIsTakenOrWrongInOneLine) {
  TestCluster cluster("libraft");
  const auto free = free_ports(4);
  const auto address = [](std::uint16_t port) { return fmt::format("127.0.0.1:{}", port); };
  const std::string spare = cluster.directory(0) + "-spare";
  const std::string other_nodes =
      address(free[0]) + "," + address(free[1]) + "," + address(free[2]);
  std::vector<std::string> own = with(cluster.command(0), "--listen", address(free[3]));

  std::string said = refusal(cluster, with(cluster.command(0), "--dir", spare));
  EXPECT_NE(said.find("--listen"), std::string::npos) << said;
  EXPECT_NE(said.find("in use"), std::string::npos) << said;
  said = refusal(cluster, with(own, "--dir", spare));
  EXPECT_NE(said.find("raft address"), std::string::npos) << said;
  EXPECT_NE(said.find("in use"), std::string::npos) << said;
  said = refusal(cluster, with(own, "--nodes", other_nodes));
  EXPECT_NE(said.find("in use by another process"), std::string::npos) << said;

  cluster.kill(0);
  said = refusal(cluster, with(own, "--nodes", other_nodes));
  EXPECT_NE(said.find("belongs to the cluster"), std::string::npos) << said;
  said = refusal(cluster, with(with(own, "--node", "1"), "--nodes", other_nodes));
  EXPECT_NE(said.find("belongs to node 0"), std::string::npos) << said;
  std::erase(own, "--bootstrap");
  said = refusal(cluster, with(own, "--dir", spare + "2"));
  EXPECT_NE(said.find("--bootstrap"), std::string::npos) << said;
  cluster.start(0);
  cluster.wait_for_leader();
}

TEST(LibraftProcess, OneConnectionTooManyIsClosedAndTheRestServed) {
  TestCluster cluster("libraft", 1);
  cluster.kill(0);
  constexpr std::uint64_t kDescriptorsMax = 96;
  ServerProcess process(cluster.command(0), cluster.error_log(0), kDescriptorsMax);
  ASSERT_NE(process.ready_line(), "");
  auto first = cluster.connect(0);
  std::vector<FileDescriptor> sockets;
  for (int i = 0; i < 60; ++i) {
    auto socket = net::connect_to(cluster.client_endpoint(0), kPatience);
    ASSERT_TRUE(socket.ok());
    sockets.push_back(std::move(*socket));
  }
  EXPECT_TRUE(eventually([&] {
    return cluster.errors(0).find("\"event\":\"connections_refused\"") != std::string::npos;
  }));
  EXPECT_TRUE(first.append(std::vector<std::byte>(4), kAnswer).ok());
  sockets.clear();
  EXPECT_TRUE(eventually([&] { return cluster.status(0).has_value(); }));
}

}  // namespace
}  // namespace raftperf::server
