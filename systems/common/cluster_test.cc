// SPDX-License-Identifier: Apache-2.0
//
// Real processes of every server on the wire protocol that keeps its log: what a cluster promises
// its clients, and what a bad one can do.
#include <gtest/gtest.h>

#include <algorithm>
#include <csignal>
#include <cstdint>
#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <thread>

#include "systems/common/test_cluster.h"

namespace raftperf::server {
namespace {

constexpr std::chrono::milliseconds kAnswer = kPatience;

/// Adds 1 to a key until `count` additions were acknowledged; whoever leads. Returns
/// the last acknowledged value.
std::uint64_t count_up(TestCluster& cluster, std::uint64_t key, std::uint64_t count) {
  std::uint64_t acknowledged = 0;
  std::uint64_t done = 0;
  std::uint64_t last = 0;
  const bool finished = eventually([&] {
    const std::size_t leader = cluster.wait_for_leader();
    auto client = cluster.connect(leader);
    while (done < count && client.is_open()) {
      const auto reply =
          client.compare_and_set({.key = key, .expected = last, .desired = last + 1}, kAnswer);
      if (!reply) {
        break;
      }
      if (reply->status == wire::Status::kOk) {
        acknowledged = last = reply->value;
        ++done;
      } else if (reply->status == wire::Status::kMismatch) {
        last = reply->value;
      } else {
        break;
      }
    }
    return done >= count;
  });
  EXPECT_TRUE(finished);
  return acknowledged;
}

/// The parameter is the system.
class WireServer : public ::testing::TestWithParam<const char*> {
 protected:
  void SetUp() override {
    if (!std::filesystem::exists(server_program(GetParam()))) {
      GTEST_SKIP() << "not built; `make build SYSTEMS=" << GetParam() << "` does it";
    }
  }
};

/// What a kit does for all servers of its language, so that one of them is enough.
class WireKit : public WireServer {};

std::size_t another(std::size_t node) { return (node + 1) % 3; }

TEST_P(WireServer, CommitsReadsAndRedirects) {
  TestCluster cluster(GetParam());
  const std::size_t leader = cluster.wait_for_leader();
  auto client = cluster.connect(leader);
  EXPECT_EQ(client.hello().node, static_cast<std::int32_t>(leader));
  EXPECT_EQ(client.hello().run_token, 77U);

  auto reply = client.get(4, kAnswer);
  ASSERT_TRUE(reply.ok());
  EXPECT_EQ(reply->value, 0U);
  reply = client.compare_and_set({.key = 4, .expected = 0, .desired = 1ULL << 63U}, kAnswer);
  ASSERT_TRUE(reply.ok());
  EXPECT_EQ(reply->status, wire::Status::kOk);
  EXPECT_EQ(reply->value, 1ULL << 63U);
  reply = client.compare_and_set({.key = 4, .expected = 5, .desired = 6}, kAnswer);
  ASSERT_TRUE(reply.ok());
  EXPECT_EQ(reply->status, wire::Status::kMismatch);
  EXPECT_EQ(reply->value, 1ULL << 63U);
  reply = client.get(4, kAnswer);
  ASSERT_TRUE(reply.ok());
  EXPECT_EQ(reply->value, 1ULL << 63U);

  auto follower = cluster.connect(another(leader));
  // A follower may serve a read, but only with the latest value.
  reply = follower.get(4, kAnswer);
  ASSERT_TRUE(reply.ok());
  if (reply->status == wire::Status::kOk) {
    EXPECT_EQ(reply->value, 1ULL << 63U);
  } else {
    EXPECT_EQ(reply->status, wire::Status::kNotLeader);
    EXPECT_EQ(reply->hint, static_cast<std::int32_t>(leader));
  }
  reply = follower.append(std::vector<std::byte>(3), kAnswer);
  ASSERT_TRUE(reply.ok());
  EXPECT_EQ(reply->status, wire::Status::kNotLeader);
  EXPECT_EQ(reply->hint, static_cast<std::int32_t>(leader));
  EXPECT_TRUE(cluster.agree(3));
  const auto status = cluster.status(another(leader));
  ASSERT_TRUE(status);
  EXPECT_EQ(status->role, wire::Role::kFollower);
  EXPECT_EQ(status->leader, static_cast<std::int32_t>(leader));
  EXPECT_EQ(status->run_token, 77U);
  EXPECT_GE(status->term, 1U);
}

TEST_P(WireKit, TakesPayloadsOfEverySize) {
  TestCluster cluster(GetParam());
  auto client = cluster.connect(cluster.wait_for_leader());
  std::uint64_t last_index = 0;
  for (const std::size_t length : {std::size_t{1}, std::size_t{7}, std::size_t{64},
                                   std::size_t{4096}, std::size_t{1} << 20U}) {
    const auto reply = client.append(std::vector<std::byte>(length, std::byte{9}), kAnswer);
    ASSERT_TRUE(reply.ok()) << length;
    EXPECT_EQ(reply->status, wire::Status::kOk);
    EXPECT_GT(reply->value, last_index);
    last_index = reply->value;
  }
  EXPECT_TRUE(cluster.agree(6));
}

TEST_P(WireKit, PipelinedRequestsAreAnsweredOnceEach) {
  constexpr std::uint64_t kEach = 400;
  TestCluster cluster(GetParam());
  const std::size_t leader = cluster.wait_for_leader();
  const std::uint64_t before = cluster.status(leader)->operation_count;
  PipelinedClient client(cluster.client_endpoint(leader));
  for (std::uint64_t i = 0; i < kEach; ++i) {
    std::vector<std::byte> body(24);
    client.add_append(4 * i, 1 + i % 100);
    wire::put(body.data(), wire::CompareAndSet{.key = i, .expected = 0, .desired = i + 1000});
    client.add(wire::Kind::kCompareAndSet, 4 * i + 1, body);
    body.resize(8);
    wire::store(body.data(), i);
    client.add(wire::Kind::kGet, 4 * i + 2, body);
    client.add(wire::Kind::kStatus, 4 * i + 3, {});
  }
  ASSERT_TRUE(client.send());
  std::map<std::uint64_t, PipelinedClient::Reply> replies;
  std::set<std::uint64_t> log_indices;
  while (replies.size() < 4 * kEach) {
    const auto reply = client.receive();
    ASSERT_TRUE(reply) << replies.size() << " replies";
    EXPECT_EQ(reply->status, wire::Status::kOk);
    EXPECT_TRUE(replies.emplace(reply->id, *reply).second) << reply->id << " answered twice";
    if (reply->kind == wire::Kind::kAppend) {
      log_indices.insert(wire::load<std::uint64_t>(reply->body.data()));
    }
  }
  EXPECT_EQ(log_indices.size(), kEach) << "every append has an entry of its own";
  for (std::uint64_t i = 0; i < kEach; ++i) {
    EXPECT_EQ(wire::load<std::uint64_t>(replies[4 * i + 1].body.data()), i + 1000);
  }
  EXPECT_TRUE(cluster.agree(before + 2 * kEach));
  EXPECT_EQ(cluster.status(leader)->operation_count, before + 2 * kEach);
}

TEST_P(WireServer, AKilledNodeCatchesUpByASnapshot) {
  TestCluster cluster(GetParam(), 3, {"--snapshot-threshold", "100", "--snapshot-trailing", "10"});
  const std::size_t leader = cluster.wait_for_leader();
  count_up(cluster, 1, 20);
  const std::size_t killed = another(leader);
  cluster.kill(killed);
  count_up(cluster, 2, 1000);
  cluster.start(killed);
  EXPECT_TRUE(cluster.agree(1020));
  EXPECT_NE(cluster.errors(killed).find("\"event\":\"restored\""), std::string::npos)
      << cluster.errors(killed);
  EXPECT_NE(cluster.errors(leader).find("\"event\":\"snapshot\""), std::string::npos);
  // And once more from its own snapshot and log alone.
  const auto before = cluster.status(killed);
  cluster.kill(killed);
  cluster.start(killed);
  EXPECT_TRUE(cluster.agree(before->operation_count));
}

TEST_P(WireServer, LeadershipIsTransferred) {
  TestCluster cluster(GetParam());
  const std::size_t leader = cluster.wait_for_leader();
  const auto target = static_cast<std::int32_t>(another(leader));
  auto client = cluster.connect(leader);
  auto reply = client.transfer_leader(7, kAnswer);
  ASSERT_TRUE(reply.ok());
  EXPECT_EQ(reply->status, wire::Status::kError);
  EXPECT_NE(reply->error_text.find("0 to 2"), std::string::npos);
  reply = client.transfer_leader(static_cast<std::int32_t>(leader), kAnswer);
  ASSERT_TRUE(reply.ok());
  EXPECT_EQ(reply->status, wire::Status::kOk) << "it leads already";
  reply = cluster.connect(another(leader)).transfer_leader(target, kAnswer);
  ASSERT_TRUE(reply.ok());
  EXPECT_EQ(reply->status, wire::Status::kNotLeader);
  // A transfer that the target misses is given up after an election time-out.
  EXPECT_TRUE(eventually([&] {
    const std::size_t now = cluster.wait_for_leader();
    if (now == static_cast<std::size_t>(target)) {
      return true;
    }
    (void)cluster.connect(now).transfer_leader(target, kAnswer);
    return false;
  }));
  count_up(cluster, 3, 10);
  EXPECT_TRUE(cluster.agree(10));
}

TEST_P(WireServer, ADeposedLeaderAnswersNothingThatItCannotKnow) {
  TestCluster cluster(GetParam());
  const std::size_t leader = cluster.wait_for_leader();
  const std::uint64_t before = cluster.status(leader)->operation_count;
  for (const std::size_t node : {another(leader), another(another(leader))}) {
    cluster.process(node).stop();
  }
  PipelinedClient client(cluster.client_endpoint(leader));
  PipelinedClient reader(cluster.client_endpoint(leader));
  PipelinedClient idle(cluster.client_endpoint(leader));
  client.add_append(1);
  client.add_append(2);
  reader.add(wire::Kind::kGet, 1, std::vector<std::byte>(8));
  idle.add(wire::Kind::kStatus, 1, {});
  ASSERT_TRUE(client.send());
  ASSERT_TRUE(reader.send());
  ASSERT_TRUE(idle.send());
  EXPECT_TRUE(idle.receive());
  EXPECT_FALSE(client.receive()) << "no majority, no answer";
  const auto read = reader.receive();
  EXPECT_TRUE(!read || read->status == wire::Status::kNotLeader) << "its values may be out of date";
  EXPECT_TRUE(client.is_closed());
  EXPECT_NE(cluster.errors(leader).find("\"event\":\"abandoned\""), std::string::npos);
  idle.add_append(2);
  ASSERT_TRUE(idle.send());
  const auto refused = idle.receive();
  ASSERT_TRUE(refused) << "a connection with nothing open stays";
  EXPECT_EQ(refused->status, wire::Status::kNotLeader);
  for (const std::size_t node : {another(leader), another(another(leader))}) {
    cluster.process(node).send_signal(SIGCONT);
  }
  cluster.wait_for_leader();
  EXPECT_TRUE(cluster.agree(before + 1));
}

TEST_P(WireKit, SaysBusyWhenTooMuchIsPending) {
  TestCluster cluster(GetParam(), 3, {"--pending-max", "4", "--election-timeout", "3s"});
  const std::size_t leader = cluster.wait_for_leader();
  for (const std::size_t node : {another(leader), another(another(leader))}) {
    cluster.process(node).stop();
  }
  PipelinedClient client(cluster.client_endpoint(leader));
  for (std::uint64_t id = 0; id < 10; ++id) {
    client.add_append(id);
  }
  ASSERT_TRUE(client.send());
  std::set<std::uint64_t> busy;
  for (int i = 0; i < 6; ++i) {
    const auto reply = client.receive();
    ASSERT_TRUE(reply);
    EXPECT_EQ(reply->status, wire::Status::kBusy);
    busy.insert(reply->id);
  }
  EXPECT_EQ(busy, (std::set<std::uint64_t>{4, 5, 6, 7, 8, 9}));
  for (const std::size_t node : {another(leader), another(another(leader))}) {
    cluster.process(node).send_signal(SIGCONT);
  }
  for (std::uint64_t id = 0; id < 4; ++id) {
    const auto reply = client.receive();
    ASSERT_TRUE(reply);
    EXPECT_EQ(reply->status, wire::Status::kOk);
    EXPECT_EQ(reply->id, id);
  }
}

TEST_P(WireServer, OneNodeAloneIsAClusterToo) {
  TestCluster cluster(GetParam(), 1);
  EXPECT_EQ(cluster.wait_for_leader(), 0U);
  count_up(cluster, 1, 20);
  cluster.kill(0);
  cluster.start(0);
  const auto reply = cluster.connect(cluster.wait_for_leader()).get(1, kAnswer);
  ASSERT_TRUE(reply.ok());
  EXPECT_EQ(reply->value, 20U);
}

TEST_P(WireKit, SigtermAnswersWhatWasAcceptedAndExitsWithZero) {
  TestCluster cluster(GetParam());
  const std::size_t leader = cluster.wait_for_leader();
  PipelinedClient client(cluster.client_endpoint(leader));
  for (std::uint64_t id = 0; id < 1000; ++id) {
    client.add_append(id);
  }
  ASSERT_TRUE(client.send());
  ASSERT_TRUE(client.receive());
  cluster.process(leader).send_signal(SIGTERM);
  std::uint64_t answered = 1;
  while (const auto reply = client.receive()) {
    ++answered;
    EXPECT_TRUE(reply->status == wire::Status::kOk || reply->status == wire::Status::kNotLeader);
  }
  EXPECT_TRUE(client.is_closed());
  EXPECT_EQ(answered, 1000U);
  EXPECT_EQ(cluster.process(leader).wait_for_exit(), 0);
  EXPECT_NE(cluster.errors(leader).find("\"event\":\"stopped\""), std::string::npos);
  cluster.start(leader);
  cluster.wait_for_leader();
  EXPECT_TRUE(cluster.agree());
}

TEST_P(WireServer, SigtermHandsOverToANodeThatIsUp) {
  TestCluster cluster(GetParam(), 5, {"--drain-timeout", "20s", "--election-timeout", "2s"});
  const std::size_t leader = cluster.wait_for_leader();
  cluster.kill((leader + 1) % 5);
  cluster.process(leader).send_signal(SIGTERM);
  EXPECT_EQ(cluster.process(leader).wait_for_exit(), 0);
  EXPECT_NE(cluster.errors(leader).find(R"("event":"handed_over")"), std::string::npos)
      << cluster.errors(leader);
}

TEST_P(WireServer, SigtermDoesNotSpendAllItsTimeOnAPausedSuccessor) {
  TestCluster cluster(GetParam(), 5, {"--drain-timeout", "12s", "--election-timeout", "1s"});
  const std::size_t leader = cluster.wait_for_leader();
  cluster.process((leader + 1) % 5).stop();
  cluster.process(leader).send_signal(SIGTERM);
  EXPECT_EQ(cluster.process(leader).wait_for_exit(), 0);
  EXPECT_NE(cluster.errors(leader).find(R"("event":"handed_over")"), std::string::npos)
      << cluster.errors(leader);
}

TEST_P(WireServer, SigtermEndsInTimeAlsoWhenNothingCanBeAnswered) {
  TestCluster cluster(GetParam(), 3, {"--drain-timeout", "100ms", "--election-timeout", "3s"});
  const std::size_t leader = cluster.wait_for_leader();
  for (std::size_t node = 0; node < 3; ++node) {
    if (node != leader) {
      cluster.process(node).stop();
    }
  }
  PipelinedClient client(cluster.client_endpoint(leader));
  client.add_append(1);
  client.add(wire::Kind::kStatus, 2, {});
  ASSERT_TRUE(client.send());
  ASSERT_TRUE(client.receive()) << "the status";
  cluster.process(leader).send_signal(SIGTERM);
  EXPECT_FALSE(client.receive());
  EXPECT_EQ(cluster.process(leader).wait_for_exit(), 0);
  EXPECT_NE(cluster.errors(leader).find("\"event\":\"drain_timeout\""), std::string::npos);
}

TEST_P(WireKit, AMalformedFrameClosesThatConnectionAndNothingElse) {
  TestCluster cluster(GetParam());
  const std::size_t leader = cluster.wait_for_leader();
  auto good = cluster.connect(leader);
  PipelinedClient bad(cluster.client_endpoint(leader));
  bad.add(wire::Kind::kStatus, 1, {});
  bad.add_bytes(std::vector<std::byte>(64, std::byte{0xee}));
  ASSERT_TRUE(bad.send());
  const auto reply = bad.receive();
  ASSERT_TRUE(reply) << "what came before it is answered";
  EXPECT_EQ(reply->id, 1U);
  EXPECT_FALSE(bad.receive());
  EXPECT_TRUE(bad.is_closed());
  EXPECT_NE(cluster.errors(leader).find("\"event\":\"malformed\""), std::string::npos);
  EXPECT_TRUE(good.append(std::vector<std::byte>(4), kAnswer).ok());
}

TEST_P(WireKit, AClientThatOnlyStopsSendingStillGetsItsAnswers) {
  TestCluster cluster(GetParam());
  PipelinedClient client(cluster.client_endpoint(cluster.wait_for_leader()));
  for (std::uint64_t id = 0; id < 100; ++id) {
    client.add_append(id);
  }
  ASSERT_TRUE(client.send());
  client.shut_down();
  for (int i = 0; i < 100; ++i) {
    const auto reply = client.receive();
    ASSERT_TRUE(reply);
    EXPECT_EQ(reply->status, wire::Status::kOk);
  }
  EXPECT_FALSE(client.receive());
  EXPECT_TRUE(client.is_closed());
}

TEST_P(WireKit, AClientThatDoesNotReadIsNotReadEither) {
  constexpr std::uint64_t kRequests = 1'000'000;  // 80 MB of replies.
  TestCluster cluster(GetParam(), 1);
  cluster.wait_for_leader();
  PipelinedClient client(cluster.client_endpoint(0));
  for (std::uint64_t id = 0; id < kRequests; ++id) {
    client.add(wire::Kind::kStatus, id, {});
  }
  // Until nothing has moved for a while although others are served.
  auto other = cluster.connect(0);
  std::size_t left = client.send_some();
  for (int still = 0; still < 50; ++still) {
    ASSERT_TRUE(other.status(kAnswer).ok());
    if (const std::size_t now = client.send_some(); now < left) {
      left = now;
      still = 0;
    }
  }
  EXPECT_GT(left, 0U) << "it took everything, so it must hold the replies";
  std::uint64_t expected = 0;
  while (expected < kRequests) {
    (void)client.send_some();
    for (int i = 0; i < 1000 && expected < kRequests; ++i) {
      const auto reply = client.receive();
      ASSERT_TRUE(reply);
      ASSERT_EQ(reply->id, expected++);
      if (i % 100 == 0) {
        (void)client.send_some();
      }
    }
  }
}

class WithMaxPause : public WireServer {};

TEST_P(WithMaxPause, TheLeaderSurvivesAFreeze) {
  TestCluster cluster(GetParam(), 3, {"--max-pause", "86400s", "--election-timeout", "3s"});
  count_up(cluster, 1, 1);
  ASSERT_TRUE(cluster.agree(1));
  const auto before = cluster.status(cluster.wait_for_leader());
  for (const int signal : {SIGSTOP, SIGCONT}) {
    for (std::size_t node = 0; node < 3; ++node) {
      cluster.process(node).send_signal(signal);
    }
    std::this_thread::sleep_for(std::chrono::seconds(signal == SIGSTOP ? 4 : 1));
  }
  count_up(cluster, 2, 10);
  const auto after = cluster.status(cluster.wait_for_leader());
  ASSERT_TRUE(before && after);
  EXPECT_EQ(after->term, before->term);
}

std::string name_in_test(const ::testing::TestParamInfo<const char*>& system) {
  std::string name = system.param;
  std::replace(name.begin(), name.end(), '-', '_');
  return name;
}

INSTANTIATE_TEST_SUITE_P(Of, WireServer,
                         ::testing::Values("libraft", "hashicorp-raft", "etcd-raft"), name_in_test);
INSTANTIATE_TEST_SUITE_P(Of, WithMaxPause, ::testing::Values("sofajraft"), name_in_test);
INSTANTIATE_TEST_SUITE_P(Of, WireKit, ::testing::Values("libraft", "etcd-raft"), name_in_test);

}  // namespace
}  // namespace raftperf::server
