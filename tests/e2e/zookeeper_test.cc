// SPDX-License-Identifier: Apache-2.0
//
// Runs on the official ZooKeeper with its official client, where admission does not reach.
#include <fmt/format.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>

#include "net/socket.h"
#include "tests/e2e/fixture.h"

namespace raftperf::e2e {
namespace {

/// On a starved machine a living leader is silent for seconds, and a new one opens its port late.
const Words kPatient{"--durability", "memory", "--set", "sync_limit=100,leader_connect_delay=1000"};

class Zookeeper : public ToolTest {
 protected:
  [[nodiscard]] std::string nodes() const {
    const int base = ports().base();
    return fmt::format("127.0.0.1:{},127.0.0.1:{},127.0.0.1:{}", base, base + 1, base + 2);
  }

  /// The line of a server's state that begins so.
  [[nodiscard]] std::string state(const std::string& name) const {
    const auto socket = net::connect_to({.host = "127.0.0.1", .port = ports().base()}, 10s);
    std::string text;
    if (!socket || ::send(socket->get(), "srvr", 4, MSG_NOSIGNAL) != 4) {
      return text;
    }
    pollfd waiting{.fd = socket->get(), .events = POLLIN, .revents = 0};
    std::array<char, 4096> room;
    for (ssize_t got = 1; got > 0 && ::poll(&waiting, 1, 10'000) == 1;) {
      got = ::recv(socket->get(), room.data(), room.size(), 0);
      text.append(room.data(), static_cast<std::size_t>(std::max<ssize_t>(got, 0)));
    }
    const std::size_t at = text.find(name);
    return at == std::string::npos ? "" : text.substr(at, text.find('\n', at) - at);
  }
};

TEST_F(Zookeeper, DebiansServerRemainsAChoice) {
  const auto description = std::filesystem::absolute("systems/zookeeper/zookeeper-debian.toml");
  const Ended ended = run(Words{"run", description.string(), "--rate", "200", "--warmup", "0s",
                                "--measure", "1s", "--port-base", port(), "--out", out()} +
                          kPatient);
  SCOPED_TRACE(ended.out + ended.err);
  const auto record = read_record();
  expect_applied(record);
  EXPECT_TRUE(record.cluster.version.starts_with("zookeeper 3.")) << record.cluster.version;
  EXPECT_NE(record.cluster.version, "zookeeper 3.9.6");
}

TEST_F(Zookeeper, ARunningClusterIsLeftAsItWas) {
  const Ended started =
      run(Words{"cluster", "start", "zookeeper", "--port-base", port()} + kPatient);
  ASSERT_EQ(started.status, 0) << started.err;
  for (const char* profile : {"native", "versioned", "uniform"}) {
    const char* check = std::string_view(profile) == "uniform" ? "writes" : "off";
    const Ended ended = run({"run",       "zookeeper", "--nodes",    nodes(),
                             "--leader",  "any",       "--key-root", "raftperf/team/a",
                             "--threads", "4",         "--warmup",   "0s",
                             "--measure", "1s",        "--profile",  profile,
                             "--check",   check,       "--out",      out()});
    const auto record = read_record();
    SCOPED_TRACE(ended.out + ended.err);
    expect_books_close(record);
    expect_applied(record);
    EXPECT_GE(record.cluster.leader_at_start.value_or(-1), 0);
    EXPECT_EQ(record.cluster.version, "zookeeper 3.9.6");
    std::filesystem::remove_all(out());
    // The root, /raftperf of the start, and /zookeeper with what a server keeps there.
    EXPECT_EQ(state("Node count"), "Node count: 6");
  }
  const Ended versioned =
      run({"run",       "zookeeper", "--nodes", nodes(),    "--leader", "any",       "--rate",
           "300",       "--timeout", "30s",     "--warmup", "0s",       "--measure", "1s",
           "--profile", "versioned", "--reads", "50%",      "--out",    out()});
  SCOPED_TRACE(versioned.out + versioned.err);
  expect_reads_apart(read_record());
  std::filesystem::remove_all(out());
  // Buckets of keys, and responses that exceed a socket's buffer; all below a chroot.
  for (const Words& keys : {Words{"--keys", "100000000", "--key-size", "64"},
                            Words{"--keys", "2", "--value-size", "1020KiB", "--reads", "80%"}}) {
    const Ended ended = run(Words{"run", "zookeeper", "--nodes", nodes() + "/chroot", "--leader",
                                  "any", "--send-to", "all", "--rate", "20", "--timeout", "30s",
                                  "--warmup", "0s", "--measure", "1s", "--out", out()} +
                            keys);
    const auto record = read_record();
    SCOPED_TRACE(ended.out + ended.err);
    EXPECT_EQ(record.safety.status, SafetyStatus::kOk);
    EXPECT_EQ(record.books.ok, 20U);
    EXPECT_EQ(record.counts.misses, 0U);
    std::filesystem::remove_all(out());
    EXPECT_TRUE(eventually([&] { return state("Node count") == "Node count: 6"; }, 30s));
  }
  EXPECT_EQ(run({"cluster", "stop", "zookeeper"}).status, 0);
}

TEST_F(Zookeeper, WhatIsNoZooKeeperIsNamed) {
  const stub::StubProcess stub = start_stub({});
  for (const auto& [node, part] :
       {std::pair(std::string("127.0.0.1:1"), "127.0.0.1:1: Connection refused"),
        std::pair(to_string(stub.endpoint()), "is not a plaintext ZooKeeper client port")}) {
    const Ended ended = run({"run", "zookeeper", "--nodes", node, "--out", out()});
    EXPECT_EQ(ended.status, 3);
    EXPECT_NE(ended.err.find(part), std::string::npos) << ended.err;
    EXPECT_EQ(std::count(ended.err.begin(), ended.err.end(), '\n'), 1) << ended.err;
    EXPECT_EQ(ended.err.find("find = "), std::string::npos) << ended.err;
  }
}

}  // namespace
}  // namespace raftperf::e2e
