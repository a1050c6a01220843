// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include <cstring>

#include "drivers/http/http_message.h"

namespace raftperf::drivers {
namespace {

using load::Operation;
using load::OperationKind;
using Settings = std::map<std::string, std::string>;

std::string mistake(const Settings& settings, OperationKind operation = OperationKind::kSet) {
  const auto profile = HttpProfile::read(settings, operation);
  return profile ? "" : profile.error();
}

TEST(HttpProfile, NeedsNoMoreThanAPath) {
  const auto profile = HttpProfile::read({{"path", "/echo"}}, OperationKind::kEcho);
  ASSERT_TRUE(profile.ok()) << profile.error();
  EXPECT_EQ(profile->method, "POST");
  EXPECT_FALSE(profile->ok.given());
}

TEST(HttpProfile, TellsAStatusFromAText) {
  const auto profile = HttpProfile::read(
      {{"path", "/"}, {"busy", "503"}, {"rejected", "5030"}, {"not_leader", "no leader"}},
      OperationKind::kSet);
  ASSERT_TRUE(profile.ok()) << profile.error();
  EXPECT_EQ(profile->busy.status, 503);
  EXPECT_EQ(profile->rejected.status, 0);
  EXPECT_EQ(profile->rejected.text, "5030");
  EXPECT_EQ(profile->not_leader.text, "no leader");
}

TEST(HttpProfile, EndsEachHeaderAsHttpDoes) {
  const auto profile =
      HttpProfile::read({{"path", "/"}, {"headers", "A: 1\nB: 2\n"}}, OperationKind::kSet);
  ASSERT_TRUE(profile.ok()) << profile.error();
  EXPECT_EQ(profile->headers, "A: 1\r\nB: 2\r\n");
}

TEST(HttpProfile, SaysWhatIsWrong) {
  EXPECT_EQ(mistake({{"path", "/"}, {"metod", "PUT"}}),
            "http: unknown key 'metod'; did you mean 'method'?");
  EXPECT_EQ(mistake({}),
            "http: path '': must start with / and contain no spaces; example: \"/write\"");
  EXPECT_NE(mistake({{"path", "/a b"}}), "");
  EXPECT_NE(mistake({{"path", "/a\r\nX: 1"}}), "");
  EXPECT_NE(mistake({{"path", "/"}, {"method", "PO ST"}}), "");
  EXPECT_NE(mistake({{"path", "/"}, {"headers", "no colon"}}), "");
  EXPECT_EQ(mistake({{"path", "/"}, {"headers", "Content-Length: 3"}}),
            "http: headers: 'Content-Length' is set by the driver; remove it");
  EXPECT_NE(mistake({{"path", "/"}, {"leader_first_id", "one"}}), "");
  EXPECT_NE(mistake({{"path", "/"}}, OperationKind::kCompareAndSet).find("value is missing"),
            std::string::npos);
}

const net::Endpoint kNode{.host = "::1", .port = 80};

std::string write(const HttpProfile& profile, const Operation& operation) {
  const auto request = RequestTemplate::create(profile, kNode, operation.kind);
  EXPECT_TRUE(request.ok()) << request.error();
  std::string out(request->size(operation), '\0');
  EXPECT_EQ(request->write(operation, out.data()), out.size());
  EXPECT_LE(out.size(), request->size_max(operation.value_size));
  return out;
}

TEST(RequestTemplate, FillsPlaceholdersAndCountsTheBody) {
  const HttpProfile profile{
      .path = "/kv/{key}",
      .body = R"({"k":"{key}","old":{expected},"new":{value}, "empty":{}, "not": {"key"}})"};
  const Operation operation{.kind = OperationKind::kCompareAndSet,
                            .value_size = 64,
                            .key = 7,
                            .expected = 0,
                            .value = 18446744073709551615U};
  const std::string body =
      R"({"k":"7","old":0,"new":18446744073709551615, "empty":{}, "not": {"key"}})";
  EXPECT_EQ(write(profile, operation),
            "POST /kv/7 HTTP/1.1\r\nHost: [::1]:80\r\nContent-Type: application/json\r\n"
            "Content-Length: " +
                std::to_string(body.size()) + "\r\n\r\n" + body);
}

TEST(RequestTemplate, HasNoBodyWhereNoneIsAskedFor) {
  const Operation operation{.kind = OperationKind::kEcho};
  EXPECT_EQ(write({.method = "GET", .path = "/"}, operation),
            "GET / HTTP/1.1\r\nHost: [::1]:80\r\n\r\n");
  EXPECT_EQ(write({.method = "PUT", .path = "/", .headers = "A: 1\r\n"}, operation),
            "PUT / HTTP/1.1\r\nHost: [::1]:80\r\nA: 1\r\nContent-Length: 0\r\n\r\n");
}

TEST(RequestTemplate, RefusesWhatItCannotFill) {
  const auto mistake = [](const std::string& body) {
    return RequestTemplate::create({.path = "/", .body = body}, kNode, OperationKind::kSet).error();
  };
  EXPECT_EQ(mistake("{vlaue}"), "http: body: unknown placeholder '{vlaue}'; did you mean 'value'?");
  EXPECT_EQ(mistake("{expected}"), "http: body: '{expected}' requires compare_and_set, not set");
}

// A reader recomputes a payload from the operation's value alone.
TEST(RequestTemplate, SpellsThePayloadInLetters) {
  const Operation operation{.value = 0x0123456789ABCDEF};
  std::array<char, 16> whole;
  write_letters(operation, whole.data(), whole.size());
  EXPECT_EQ(std::string_view(whole.data(), whole.size()), "pnljhfdbomkigeca");
  std::string longest(1001, '\0');
  write_letters(operation, longest.data(), longest.size());
  EXPECT_EQ(longest.find_first_not_of("abcdefghijklmnop"), std::string::npos);
  // However long it is, it begins in the same way, and nothing is written beyond it.
  for (std::size_t size = 0; size < longest.size(); ++size) {
    std::string some(size + 1, '#');
    write_letters(operation, some.data(), size);
    EXPECT_EQ(some.back(), '#');
    const std::size_t words = size / 16 * 16;
    ASSERT_EQ(some.substr(0, words), longest.substr(0, words)) << size;
  }
}

}  // namespace
}  // namespace raftperf::drivers
