// SPDX-License-Identifier: Apache-2.0
//
// The program's key-value store, its followers and its apply time, with their planted defects.
#include <gtest/gtest.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <string>

#include "stub/raw_client_for_test.h"
#include "stub/stub_process.h"
#include "tests/wire/vectors.h"

namespace raftperf::stub {
namespace {

using namespace std::chrono_literals;
using wire::Kind;
using wire::Status;

Bytes word_bytes(std::uint64_t word) {
  Bytes bytes(sizeof word);
  wire::store(bytes.data(), word);
  return bytes;
}

Bytes put_body(std::uint64_t key, const std::string& value) {
  const auto bytes = std::as_bytes(std::span(value));
  return word_bytes(key) + Bytes(bytes.begin(), bytes.end());
}

/// A greeted connection to one of a stub's nodes.
class StoreClient : public RawClient {
 public:
  explicit StoreClient(const StubProcess& stub, std::size_t node = 0)
      : RawClient(net::parse_endpoints(stub.nodes()).value().at(node)) {
    Bytes hello(wire::kHelloRequestSize);
    wire::put(hello.data(), wire::HelloRequest{.version_max = wire::kStoreVersion});
    const wire::HelloReply reply = wire::get_hello_reply(ask(Kind::kHello, hello).body);
    EXPECT_EQ(reply.version, wire::kStoreVersion);
    EXPECT_EQ(reply.node, static_cast<std::int32_t>(node));
  }

  OwnedReply ask(Kind kind, const Bytes& body = {}) {
    send(request(kind, 0, body));
    return read(1).at(0);
  }
  Status put(std::uint64_t key, const std::string& value) {
    return ask(Kind::kPut, put_body(key, value)).status;
  }
  std::string get_value(std::uint64_t key) {
    const OwnedReply reply = ask(Kind::kGetValue, word_bytes(key));
    std::string value(reply.body.size(), '\0');
    std::ranges::copy(reply.body, std::as_writable_bytes(std::span(value)).begin());
    return reply.status == Status::kOk ? value : std::string(to_string(reply.status));
  }
  wire::NodeStatus status() { return wire::get_node_status(ask(Kind::kStatus).body); }
};

StubProcess start_store(const std::vector<std::string>& arguments = {}) {
  return StubProcess::start(arguments).value();
}

TEST(ProgramStore, HasTheVectors) {
  const StubProcess stub = start_store();
  StoreClient client(stub);
  for (const wire::TestVector& vector : wire::read_vectors("store.txt")) {
    SCOPED_TRACE(vector.text("name"));
    if (vector.has("put")) {
      client.send(vector.bytes("put"));
      EXPECT_EQ(client.read(1).at(0).status, Status::kOk);
    }
    client.send(vector.bytes("get_value"));
    const Bytes reply = vector.bytes("reply");
    EXPECT_TRUE(client.read(1).at(0).body == Bytes(reply.begin() + wire::kHeaderSize, reply.end()));
    EXPECT_EQ(client.status().checksum, vector.number("checksum"));
  }
}

TEST(ProgramStore, CopiesValuesOnlyAsTheClientReadsThem) {
  constexpr std::size_t kReads = 64;
  StubProcess stub = start_store();
  StoreClient client(stub);
  client.put(1, std::string(1U << 20U, 'v'));
  Bytes requests;
  for (std::size_t id = 0; id < kReads; ++id) {
    requests = requests + request(Kind::kGetValue, id, word_bytes(1));
  }
  client.send(requests + request(Kind::kPut, kReads, put_body(1, "later")));
  std::vector<OwnedReply> replies = client.read(1);
  EXPECT_GT(stub.counters().at("pending"), 0);
  std::ranges::move(client.read(kReads), std::back_inserter(replies));
  EXPECT_EQ(std::ranges::count(replies, 1U << 20U, [](const auto& one) { return one.body.size(); }),
            kReads);
}

TEST(ProgramStore, HasAFixedMembership) {
  const StubProcess stub = start_store();
  StoreClient client(stub);
  EXPECT_EQ(client.ask(Kind::kMembers).body, word_bytes(0));
  EXPECT_EQ(client.ask(Kind::kChangeMembers, word_bytes(2) + word_bytes(1)).status, Status::kError);
}

TEST(ProgramStore, PlantedDefectsHitTheSecondPut) {
  struct Case {
    std::string option;
    std::string value;
    std::string next_value;
    std::uint64_t checksum_added;
  };
  const auto mix = [](std::uint64_t key, const char* value) {
    return wire::mix_put(put_body(key, value));
  };
  for (const Case& one : {Case{"--ack-without-apply-every", "a", "", 0},
                          Case{"--apply-twice-every", "b", "", 2 * mix(1, "b")},
                          Case{"--change-write-every", "c", "", mix(1, "c")},
                          Case{"--wrong-key-every", "a", "b", mix(2, "b")}}) {
    SCOPED_TRACE(one.option);
    const StubProcess stub = start_store({one.option, "2"});
    StoreClient client(stub);
    EXPECT_EQ(client.put(1, "a"), Status::kOk);
    EXPECT_EQ(client.put(1, "b"), Status::kOk);
    EXPECT_EQ(client.get_value(1), one.value);
    EXPECT_EQ(client.get_value(2), one.next_value);
    EXPECT_EQ(client.status().checksum, mix(1, "a") + one.checksum_added);
  }
}

TEST(ProgramStore, AStaleReadReturnsTheValueBeforeTheLastPut) {
  const StubProcess stub = start_store({"--stale-read-every", "2"});
  StoreClient client(stub);
  client.put(1, "old");
  client.put(1, "new");
  EXPECT_EQ(client.get_value(1), "new");
  EXPECT_EQ(client.get_value(1), "old");
}

TEST(ProgramStore, FollowersRedirectReadsOrServeThem) {
  for (const auto& [mode, value] :
       {std::pair{"off", "not_leader"}, std::pair{"on", "new"}, std::pair{"stale", "old"}}) {
    const StubProcess stub = start_store({"--followers", "2", "--follower-reads", mode});
    StoreClient leader(stub);
    StoreClient follower(stub, 2);
    leader.put(1, "old");
    leader.put(1, "new");
    EXPECT_EQ(follower.put(1, "refused"), Status::kNotLeader);
    EXPECT_EQ(leader.get_value(1), "new");
    EXPECT_EQ(follower.get_value(1), value);
    EXPECT_EQ(follower.status().role, wire::Role::kFollower);
    EXPECT_EQ(follower.status().checksum, leader.status().checksum);
    leader.ask(Kind::kTransferLeader, {std::byte{2}, {}, {}, {}});
    EXPECT_EQ(follower.put(1, "moved"), Status::kOk);
    EXPECT_EQ(leader.put(1, "refused"), Status::kNotLeader);
  }
}

TEST(ProgramStore, WritesTakeTheApplyTimeOneAfterTheOther) {
  const StubProcess stub = start_store({"--apply-time", "5ms"});
  StoreClient client(stub);
  client.ask(Kind::kDelayApply, word_bytes(5'000'000));
  const auto sent = std::chrono::steady_clock::now();
  client.send(append_requests(1, 5));
  EXPECT_GE(client.read(5).at(4).read_at - sent, 50ms);
  EXPECT_EQ(client.ask(Kind::kDelayApply, word_bytes(0)).body, word_bytes(5));
}

TEST(ProgramStore, TheEndOfADelayReleasesTheWritesThatWait) {
  const StubProcess stub = start_store();
  StoreClient client(stub);
  client.ask(Kind::kDelayApply, word_bytes(~std::uint64_t{0}));
  client.send(append_requests(1, 3));
  EXPECT_EQ(client.ask(Kind::kStatus).kind, Kind::kStatus);
  EXPECT_EQ(client.ask(Kind::kDelayApply, word_bytes(0)).kind, Kind::kDelayApply);
  EXPECT_EQ(client.read(3).size(), 3U);
}

}  // namespace
}  // namespace raftperf::stub
