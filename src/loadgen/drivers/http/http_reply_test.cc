// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include "drivers/http/http_message.h"

namespace raftperf::drivers {
namespace {

using Result = ReplyReader::Result;

/// A reply that was read, its texts kept.
struct Read {
  Result result = Result::kNeedMore;
  int status = 0;
  std::string body;
  std::string location;
  bool keep_alive = false;

  friend bool operator==(const Read&, const Read&) = default;
};

Read copy(Result result, const HttpReply& reply) {
  if (result != Result::kReply) {
    return {.result = result};
  }
  return {.result = result,
          .status = reply.status,
          .body = std::string(reply.body),
          .location = std::string(reply.location),
          .keep_alive = reply.keep_alive};
}

Read read_in_pieces(std::string_view text, std::size_t piece, bool to_head = false) {
  ReplyReader reader(to_head);
  KnownHead known;
  HttpReply reply;
  for (std::size_t at = 0; at < text.size(); at += piece) {
    // A copy, since what was received is gone when more comes.
    const std::string received(text.substr(at, piece));
    const Result result = reader.read(received, known, reply);
    if (result != Result::kNeedMore) {
      return copy(result, reply);
    }
  }
  return copy(reader.finish(reply), reply);
}

void expect_read(const std::string& text, const Read& expected, bool to_head = false) {
  for (std::size_t piece = 1; piece <= text.size(); ++piece) {
    const Read read = read_in_pieces(text, piece, to_head);
    EXPECT_EQ(read, expected) << text << "\nin pieces of " << piece << ": status " << read.status
                              << ", body '" << read.body << "'";
  }
}

TEST(ReplyReader, ReadsRepliesInAnyPieces) {
  expect_read("HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nhello",
              {Result::kReply, 200, "hello", "", true});
  expect_read(
      "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n3\r\nhel\r\n2\r\nlo\r\n0\r\n\r\n",
      {Result::kReply, 200, "hello", "", true});
  expect_read(
      "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\n!\r\n0\r\nLocation: /\r\n\r\n",
      {Result::kReply, 200, "!", "", true});
  expect_read("HTTP/1.1 500 No\r\nConnection: close\r\nContent-Length: 2\r\n\r\nno",
              {Result::kReply, 500, "no", "", false});
  expect_read("HTTP/1.0 200 OK\r\nContent-Length: 2\r\n\r\nok",
              {Result::kReply, 200, "ok", "", false});
  expect_read("HTTP/1.1 307 There\r\nlocation: http://b:1/\r\nContent-Length: 0\r\n\r\n",
              {Result::kReply, 307, "", "http://b:1/", true});
}

TEST(ReplyReader, PassesOverInterimReplies) {
  expect_read(
      "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 103 Hints\r\nLink: a\r\n\r\n"
      "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok",
      {Result::kReply, 200, "ok", "", true});
}

TEST(ReplyReader, KnowsRepliesWithoutABody) {
  expect_read("HTTP/1.1 204 None\r\n\r\n", {Result::kReply, 204, "", "", true});
  expect_read("HTTP/1.1 304 Same\r\nContent-Length: 9\r\n\r\n",
              {Result::kReply, 304, "", "", true});
  expect_read("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n", {Result::kReply, 200, "", "", true},
              /*to_head=*/true);
}

TEST(ReplyReader, TakesTheEndOfTheConnectionAsTheEndOfABody) {
  expect_read("HTTP/1.1 200 OK\r\n\r\nhello", {Result::kReply, 200, "hello", "", false});
}

TEST(ReplyReader, RefusesWhatIsNoReply) {
  for (const std::string text : {
           "HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nhell",  // ends too early
           "HTTP/1.1 200 OK\r\nContent-Le",
           "HTTP/1.1 200 OK\r\nContent-Length: -1\r\n\r\n",
           "HTTP/1.1 200 OK\r\nContent-Length: 99999999999999999999\r\n\r\n",
           "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nx\r\n",
           "HTTP/1.1 101 Switching\r\nConnection: upgrade\r\nUpgrade: x\r\n\r\nx",
           "GET / HTTP/1.1\r\n\r\n",
       }) {
    expect_read(text, {.result = Result::kMalformed});
  }
  EXPECT_EQ(read_in_pieces("HTTP/1.1 204 None\r\n\r\nHTTP/1.1 204 None\r\n\r\n", 1000).result,
            Result::kMalformed)
      << "one was asked for";
}

TEST(ReplyReader, LimitsHeadAndBody) {
  const std::string head = "HTTP/1.1 200 OK\r\nX: ";
  EXPECT_EQ(read_in_pieces(head + std::string(ReplyReader::kHeadMax, 'x'), 4096).result,
            Result::kMalformed);
  EXPECT_EQ(read_in_pieces("HTTP/1.1 200 OK\r\n\r\n" + std::string(ReplyReader::kBodyMax + 1, 'x'),
                           1 << 20)
                .result,
            Result::kMalformed);
}

TEST(ReplyReader, KnowsAHeadAgain) {
  ReplyReader reader(false);
  KnownHead known;
  HttpReply reply;
  const std::string first = "HTTP/1.1 201 Made\r\nContent-Length: 2\r\n\r\nab";
  const std::string second = "HTTP/1.1 201 Made\r\nContent-Length: 2\r\n\r\ncd";
  ASSERT_EQ(reader.read(first, known, reply), Result::kReply);
  ASSERT_TRUE(known.begins(second));
  ASSERT_EQ(reader.read(second, known, reply), Result::kReply);
  EXPECT_EQ(reply.status, 201);
  EXPECT_EQ(reply.body, "cd");
  EXPECT_FALSE(known.begins(second + "x"));
  EXPECT_FALSE(known.begins(second.substr(0, second.size() - 1)));
  // The end of one reply may look like a whole one.
  ASSERT_EQ(reader.read("HTTP/1.1 200 OK\r\nContent-Length: 42\r\n\r\n", known, reply),
            Result::kNeedMore);
  ASSERT_EQ(reader.read(second, known, reply), Result::kReply);
  EXPECT_EQ(reply.status, 200);
  EXPECT_EQ(reply.body, second);
}

TEST(ReplyReader, DoesNotLearnFromRepliesThatEndTheConnection) {
  ReplyReader reader(false);
  KnownHead known;
  HttpReply reply;
  const std::string last = "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 0\r\n\r\n";
  ASSERT_EQ(reader.read(last, known, reply), Result::kReply);
  EXPECT_FALSE(known.begins(last));
}

using load::Completion;
using load::Outcome;
using load::Reason;

const std::vector<net::Endpoint> kNodes{{.host = "127.0.0.1", .port = 21001},
                                        {.host = "b.example", .port = 21001},
                                        {.host = "::1", .port = 21001}};

void expect(const HttpProfile& profile, const HttpReply& reply, const Completion& expected) {
  const Completion actual = ReplyMeaning(profile, kNodes).completion(reply);
  EXPECT_EQ(actual.outcome, expected.outcome) << reply.status << " " << reply.body;
  EXPECT_EQ(actual.reason, expected.reason) << reply.status << " " << reply.body;
  EXPECT_EQ(actual.value, expected.value) << reply.status << " " << reply.body;
  EXPECT_EQ(actual.leader_hint, expected.leader_hint) << reply.status << " " << reply.body;
}

// What 0.9.25 answers: 200 whatever has happened.
TEST(ReplyMeaning, TellsOpenraftsRepliesApart) {
  const HttpProfile openraft{.ok = {.text = R"({"Ok":)"},
                             .not_leader = {.text = R"("ForwardToLeader")"},
                             .leader = R"("leader_id":)",
                             .leader_first_id = 1};
  expect(openraft, {.status = 200, .body = R"({"Ok":{"log_id":null,"data":{"value":"a"}}})"}, {});
  const Completion nobody{.outcome = Outcome::kRejected, .reason = Reason::kNotLeader};
  Completion second = nobody;
  second.leader_hint = 1;
  expect(openraft,
         {.status = 200,
          .body = R"({"Err":{"APIError":{"ForwardToLeader":{"leader_id":2,"leader_node":{}}}}})"},
         second);
  for (const char* id : {"null", "0", "-1", "2.5", "9223372036854775807", "18446744073709551616"}) {
    const std::string body =
        std::string(R"({"Err":{"APIError":{"ForwardToLeader":{"leader_id":)") + id + "}}}}";
    expect(openraft, {.status = 200, .body = body}, nobody);
  }
  expect(openraft, {.status = 200, .body = R"({"Err":{"Fatal":"Stopped"}})"},
         {.outcome = Outcome::kUnknown, .reason = Reason::kAmbiguous});
}

TEST(ReplyMeaning, GoesByTheStatusWhereNothingElseIsSaid) {
  const HttpProfile plain;
  expect(plain, {.status = 200}, {});
  expect(plain, {.status = 204}, {});
  expect(plain, {.status = 404}, {.outcome = Outcome::kRejected, .reason = Reason::kError});
  expect(plain, {.status = 429}, {.outcome = Outcome::kRejected, .reason = Reason::kBusy});
  for (const int status : {300, 303, 500, 503, 504}) {
    expect(plain, {.status = status}, {.outcome = Outcome::kUnknown, .reason = Reason::kAmbiguous});
  }
}

TEST(ReplyMeaning, FindsTheLeaderInARedirect) {
  const auto redirected_to = [](std::string_view location, int node) {
    expect({}, {.status = 307, .location = location},
           {.outcome = Outcome::kRejected, .reason = Reason::kNotLeader, .leader_hint = node});
  };
  redirected_to("http://b.example:21001/write", 1);
  redirected_to("http://[::1]:21001", 2);
  redirected_to("http://elsewhere:21001/", load::kNoNode);
  redirected_to("/write", load::kNoNode);
  redirected_to("", load::kNoNode);
}

TEST(ReplyMeaning, ReadsTheValueOfACompareAndSet) {
  const HttpProfile profile{.mismatch = {.status = 409}, .value = R"("now":)"};
  expect(profile, {.status = 200, .body = R"({"now": "18446744073709551615"})"},
         {.value = 18446744073709551615U});
  expect(profile, {.status = 409, .body = R"({"now":7})"},
         {.reason = Reason::kMismatch, .value = 7});
  expect(profile, {.status = 200, .body = R"({"now":)"}, {});
}

}  // namespace
}  // namespace raftperf::drivers
