// SPDX-License-Identifier: Apache-2.0
#include "drivers/status_probe.h"

#include <gtest/gtest.h>
#include <httplib.h>
#include <poll.h>
#include <sys/socket.h>

#include <map>
#include <thread>

#include "base/reply_text.h"
#include "drivers/baidu/braft_probe.h"
#include "drivers/http/leader_page.h"
#include "drivers/http/status_document.h"
#include "drivers/zookeeper/zookeeper_probe.h"

namespace raftperf::cluster {
namespace {

using Role = NodeStatus::Role;

constexpr std::chrono::milliseconds kTimeout{100'000};

/// A node's HTTP side, whose routes a test sets before `start`.
class HttpServer {
 public:
  httplib::Server& routes() { return server_; }

  net::Endpoint start() {
    const int port = server_.bind_to_any_port("127.0.0.1");
    thread_ = std::thread([this] { server_.listen_after_bind(); });
    return {.host = "127.0.0.1", .port = static_cast<std::uint16_t>(port)};
  }

  ~HttpServer() {
    server_.stop();
    thread_.join();
  }

 private:
  httplib::Server server_;
  std::thread thread_;
};

Result<std::unique_ptr<StatusProbe>> make_probe(const char* protocol,
                                                const net::Endpoint& endpoint) {
  return std::move(make_probes(protocol, {endpoint})->front());
}

auto replies(int status, const std::string& body) {
  return [=](const httplib::Request&, httplib::Response& response) {
    response.status = status;
    response.set_content(body, "application/json");
  };
}

constexpr const char* kLeading =
    R"({"node":1,"role":"leader","leader":1,"term":3,"commit_index":12,"applied_index":11,)"
    R"("operation_count":7,"checksum":"18446744073709551615","run_token":"42"})";

TEST(StatusDocument, IsReadWhole) {
  const auto status = parse_status_document(kLeading);
  ASSERT_TRUE(status.ok()) << status.error();
  EXPECT_EQ(status->node, 1);
  EXPECT_EQ(status->role, Role::kLeader);
  EXPECT_EQ(status->leader, 1);
  EXPECT_EQ(status->term, 3U);
  EXPECT_EQ(status->commit_index, 12U);
  EXPECT_EQ(status->applied_index, 11U);
  EXPECT_EQ(status->operation_count, 7U);
  EXPECT_EQ(status->checksum, 18446744073709551615U);
  EXPECT_EQ(status->run_token, 42U);
}

TEST(StatusDocument, NullAndAbsentAreUnknown) {
  const auto status = parse_status_document(
      R"({"node":0,"role":"follower","leader":null,"term":2,"checksum":null})");
  ASSERT_TRUE(status.ok()) << status.error();
  EXPECT_EQ(status->leader, -1);
  EXPECT_FALSE(status->operation_count);
  EXPECT_FALSE(status->checksum);
  EXPECT_FALSE(status->run_token);
}

TEST(StatusDocument, AMistakeIsNamed) {
  const std::pair<const char*, const char*> mistakes[] = {
      {"", "not a JSON object"},
      {"[]", "not a JSON object"},
      {R"({"node":0,"role":"boss","term":2})", "'role'"},
      {R"({"node":0,"term":2})", "'role'"},
      {R"({"node":0,"role":"leader"})", "'term'"},
      {R"({"node":0,"role":"leader","term":-2})", "'term'"},
      {R"({"node":0,"role":"leader","term":1.5})", "'term'"},
      {R"({"node":"x","role":"leader","term":1})", "'node'"},
      {R"({"node":0,"leader":4294967296,"role":"leader","term":1})", "'leader'"},
      {R"({"node":0,"role":"leader","term":1,"checksum":"12x"})", "'checksum'"},
      {R"({"node":0,"role":"leader","term":1,"checksum":"99999999999999999999"})", "'checksum'"},
  };
  for (const auto& [text, expected] : mistakes) {
    const auto status = parse_status_document(text);
    ASSERT_FALSE(status.ok()) << text;
    EXPECT_NE(status.error().find(expected), std::string::npos) << status.error();
  }
}

TEST(Printable, WhatAServerSaysMovesNoCursorAndIsUtf8) {
  EXPECT_EQ(printable("database space exceeded"), "database space exceeded");
  EXPECT_EQ(printable("a\x1b[2Jb\r\nc\x7f\t"), "a [2Jb  c  ");
  EXPECT_EQ(printable("磁盘已满, höchstens €"), "磁盘已满, höchstens €");
  EXPECT_EQ(printable("1\xc2\x9b 2\xe2\x80\xae 3\x9b"), "1   2    3 ");
  EXPECT_EQ(printable("\xc0\x80 \xed\xa0\x80 \xf5 \xe7\xa3"), std::string(11, ' '));
  EXPECT_EQ(printable(std::string_view("a\0b", 3)), "a b");
}

TEST(ZookeeperState, IsReadOrSaysWhatToDo) {
  const auto state_of = [](const std::string& mode) {
    return parse_zookeeper_state(
        "Zookeeper version: 3.8.0-abc, built on 2024-12-29 17:54 UTC\n"
        "Outstanding: 0\nZxid: 0x20000000f\nMode: " +
            mode + "\nNode count: 5\n",
        "a:1");
  };
  const auto leader = state_of("leader");
  ASSERT_TRUE(leader.ok()) << leader.error();
  EXPECT_EQ(leader->role, Role::kLeader);
  EXPECT_EQ(leader->term, 2U);
  EXPECT_EQ(leader->applied_index, 0x20000000FU);
  EXPECT_EQ(leader->version, "zookeeper 3.8.0");
  EXPECT_EQ(state_of("standalone")->role, Role::kLeader);
  EXPECT_EQ(state_of("follower")->role, Role::kFollower);
  EXPECT_EQ(state_of("read-only")->role, Role::kCandidate);
  EXPECT_EQ(parse_zookeeper_state("This ZooKeeper instance is not currently serving requests\n", "")
                ->role,
            Role::kCandidate);
  EXPECT_EQ(state_of("observer").error(), "a:1 is an observer, which has no vote: leave it out");
  for (const auto& [answer, part] :
       {std::pair("srvr is not executed because it is not in the whitelist.\n", "whitelist=srvr"),
        std::pair("", "returned nothing"),
        std::pair("HTTP/1.1 400 Bad Request\r\n", "\"HTTP/1.1 400")}) {
    const auto refused = parse_zookeeper_state(answer, "a:1");
    ASSERT_FALSE(refused.ok());
    EXPECT_NE(refused.error().find(part), std::string::npos) << refused.error();
  }
}

TEST(ZookeeperProbe, WakesAServerThatHoldsBackEachResponseUntilAnotherClientComes) {
  const auto listener = net::listen_on("127.0.0.1", 0);
  ASSERT_TRUE(listener.ok()) << listener.error();
  const auto next_client = [&listener] {
    pollfd waiting{.fd = listener->get(), .events = POLLIN, .revents = 0};
    (void)::poll(&waiting, 1, static_cast<int>(kTimeout.count()));
    return FileDescriptor(::accept(listener->get(), nullptr, nullptr));
  };
  FileDescriptor session;
  const std::jthread server([&] {
    session = next_client();
    std::string success(20, '\0');
    success[3] = 16;
    for (int sent = 0; sent < 2 && next_client().get() >= 0; ++sent) {
      (void)::send(session.get(), success.data(), success.size(), MSG_NOSIGNAL);
    }
  });
  const auto probe =
      make_probe("zookeeper", {.host = "127.0.0.1", .port = net::bound_port(listener->get())});
  const auto written = (*probe)->write(kTimeout);
  EXPECT_TRUE(written.ok()) << written.error();
}

TEST(ZookeeperProbe, GivesUpOnAServerThatStaysSilent) {
  const auto listener = net::listen_on("127.0.0.1", 0);
  ASSERT_TRUE(listener.ok()) << listener.error();
  const auto probe =
      make_probe("zookeeper", {.host = "127.0.0.1", .port = net::bound_port(listener->get())});
  const auto written = (*probe)->write(std::chrono::milliseconds(300));
  ASSERT_FALSE(written.ok());
  EXPECT_TRUE(written.error().ends_with("no response to a client request")) << written.error();
}

/// Probes a mock that responds to `srvr` with that text, and then to `mntr`.
Result<NodeStatus> probe_keeper(const std::string& srvr) {
  TRY_ASSIGN(const FileDescriptor listener, net::listen_on("127.0.0.1", 0));
  const std::jthread server([&] {
    pollfd waiting{.fd = listener.get(), .events = POLLIN, .revents = 0};
    for (int i = 0; i < 2 && ::poll(&waiting, 1, static_cast<int>(kTimeout.count())) == 1; ++i) {
      const FileDescriptor client(::accept(listener.get(), nullptr, nullptr));
      std::string word(4, ' ');
      (void)::recv(client.get(), word.data(), word.size(), MSG_WAITALL);
      const std::string reply =
          word == "srvr" ? srvr : "zk_version\tv25.3.2.39\nzk_approximate_data_size\t723\n";
      (void)::send(client.get(), reply.data(), reply.size(), MSG_NOSIGNAL);
    }
  });
  const net::Endpoint endpoint{.host = "127.0.0.1", .port = net::bound_port(listener.get())};
  TRY_ASSIGN(const auto probe, make_probe("zookeeper", endpoint));
  auto status = probe->status(kTimeout);
  (void)::shutdown(listener.get(), SHUT_RDWR);  // After an error, `mntr` does not come.
  return status;
}

TEST(ClickHouseKeeper, ReportsItsRoleAndVersionButNoTerm) {
  const std::string banner = "ClickHouse Keeper version: v25.3.2.39-lts-3ec1fd3f\nOutstanding: 0\n";
  const auto leader = probe_keeper(banner + "Zxid: 0x20000000f\nMode: leader\nNode count: 4\n");
  ASSERT_TRUE(leader.ok()) << leader.error();
  EXPECT_EQ(leader->role, Role::kLeader);
  EXPECT_EQ(leader->version, "clickhouse-keeper 25.3.2.39");
  EXPECT_EQ(leader->term, 0U);
  EXPECT_EQ(leader->applied_index, 0x20000000FU);
  EXPECT_EQ(leader->database_bytes, 723U);

  const auto older = probe_keeper(banner + "Zxid: 34\nMode: follower\nNode count: 4\n");
  ASSERT_TRUE(older.ok()) << older.error();
  EXPECT_EQ(older->role, Role::kFollower);
  EXPECT_EQ(older->applied_index, 34U);

  const auto electing = probe_keeper("This instance is not currently serving requests");
  ASSERT_TRUE(electing.ok()) << electing.error();
  EXPECT_EQ(electing->role, Role::kCandidate);
}

TEST(HttpProbe, AsksWritesAndMoves) {
  HttpServer server;
  std::string moved;
  server.routes().Get("/raftperf/status", replies(200, kLeading));
  server.routes().Post("/raftperf/write", replies(200, R"({"ok":true})"));
  server.routes().Post("/raftperf/transfer-leader",
                       [&](const httplib::Request& request, httplib::Response& response) {
                         moved = request.body;
                         response.set_content(R"({"ok":true})", "application/json");
                       });
  const auto probe = *make_probe("http", server.start());
  const auto status = probe->status(kTimeout);
  ASSERT_TRUE(status.ok()) << status.error();
  EXPECT_EQ(status->leader, 1);
  EXPECT_TRUE(probe->write(kTimeout).ok());
  EXPECT_TRUE(probe->transfer_leader(2, kTimeout).ok());
  EXPECT_EQ(moved, R"({"node":2})");
}

TEST(HttpProbe, ReadsBraftsPageWhereThereIsNoDocument) {
  HttpServer server;
  // The beginning of what braft's example server answers.
  server.routes().Get(
      "/raft_stat",
      replies(200,
              "[Atomic]\r\npeer_id: 127.0.0.1:8300:0:0\r\nstate: LEADER\r\nreadonly: 0\r\n"
              "term: 12\r\nconf_index: 1\r\nstorage: [1, 9]\r\nknown_applied_index: 9\r\n"));
  const net::Endpoint endpoint = server.start();
  EXPECT_EQ((*make_probe("http", endpoint))->status(kTimeout).code(), ErrorCode::kBadResponse);
  const auto probe = *make_probe("baidu", endpoint);
  for (int i = 0; i < 2; ++i) {
    const auto status = probe->status(kTimeout);
    ASSERT_TRUE(status.ok()) << status.error();
    EXPECT_EQ(status->role, Role::kLeader);
    EXPECT_EQ(status->term, 12U);
    EXPECT_EQ(status->applied_index, 9U);
    EXPECT_EQ(status->node, -1);
    EXPECT_FALSE(status->operation_count);
  }
  EXPECT_EQ(parse_braft_page("\nstate: FOLLOWER\nterm: 1\n")->role, Role::kFollower);
  EXPECT_EQ(parse_braft_page("\nstate: ERROR\nterm: 1\n")->role, Role::kUnavailable);
  EXPECT_EQ(parse_braft_page("<html>").code(), ErrorCode::kBadResponse);
}

TEST(HttpProbe, ARefusalSaysWhy) {
  HttpServer server;
  server.routes().Get("/raftperf/status", replies(500, "out of order"));
  server.routes().Post("/raftperf/write", replies(503, R"({"ok":false,"error":"no leader"})"));
  const auto probe = *make_probe("http", server.start());
  const auto status = probe->status(kTimeout);
  ASSERT_FALSE(status.ok());
  EXPECT_NE(status.error().find("500: out of order"), std::string::npos) << status.error();
  const auto written = probe->write(kTimeout);
  ASSERT_FALSE(written.ok());
  EXPECT_NE(written.error().find("503: no leader"), std::string::npos) << written.error();
  EXPECT_EQ(probe->transfer_leader(0, kTimeout).code(), ErrorCode::kBadResponse);
}

TEST(HttpProbe, AnAnswerThatIsNotOursStaysOneLine) {
  const std::map<std::string, std::string> answers{
      {"<!DOCTYPE HTML>\n<html lang=\"en\">\n", "a web page"},
      {"no such\npage\x1b[2J", "no such page [2J"},
  };
  for (const int code : {200, 404}) {
    for (const auto& [body, told] : answers) {
      HttpServer server;
      server.routes().Get("/raftperf/status", replies(code, body));
      const auto status = (*make_probe("http", server.start()))->status(kTimeout);
      ASSERT_FALSE(status.ok());
      EXPECT_EQ(status.error().substr(status.error().rfind(": ") + 2), told) << status.error();
    }
  }
}

TEST(HttpProbe, NobodyThereIsAnErrorAndLaterItIsNot) {
  net::Endpoint gone;
  {
    HttpServer server;
    server.routes().Get("/raftperf/status", replies(200, kLeading));
    gone = server.start();
    EXPECT_TRUE((*make_probe("http", gone))->status(kTimeout).ok());
  }
  const auto probe = *make_probe("http", gone);
  EXPECT_EQ(probe->status(kTimeout).error(),
            net::to_string(gone) + "/raftperf/status: cannot connect");
}

TEST(HttpProbe, ANodeThatNeverAnswersTakesTheWholeTimeout) {
  std::atomic<bool> over{false};
  HttpServer server;
  server.routes().Get("/raftperf/status", [&](const httplib::Request&, httplib::Response&) {
    while (!over) {
      std::this_thread::yield();
    }
  });
  const auto probe = *make_probe("http", server.start());
  const auto asked = std::chrono::steady_clock::now();
  const auto status = probe->status(std::chrono::milliseconds{50});
  ASSERT_FALSE(status.ok());
  EXPECT_NE(status.error().find("no complete HTTP response"), std::string::npos) << status.error();
  EXPECT_GE(std::chrono::steady_clock::now() - asked, std::chrono::milliseconds{50});
  over = true;
}

TEST(LeaderPage, HasAnAppliedIndexOnlyIfTheDescriptionNamesIt) {
  constexpr std::string_view kPage =
      R"({"applied_index": "17352", "state": "Leader", "term": "4"})";
  StatusSource source("http");
  source.settings = {{"is_leader", R"("state": "Leader")"}, {"term", R"("term":)"}};
  EXPECT_EQ(describe(*leader_page(source).parse(kPage)), "leader, term 4, applied -");
  source.settings["applied_index"] = R"("applied_index":)";
  EXPECT_EQ(describe(*leader_page(source).parse(kPage)), "leader, term 4, applied 17352");
}

}  // namespace
}  // namespace raftperf::cluster
