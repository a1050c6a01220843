// SPDX-License-Identifier: Apache-2.0
#include "net/socket.h"

#include <gtest/gtest.h>

namespace raftperf::net {
namespace {

TEST(Endpoint, ReadsHostAndPort) {
  EXPECT_EQ(*parse_endpoint("127.0.0.1:8300"), (Endpoint{"127.0.0.1", 8300}));
  EXPECT_EQ(*parse_endpoint("localhost:1"), (Endpoint{"localhost", 1}));
  EXPECT_EQ(*parse_endpoint("[::1]:65535"), (Endpoint{"::1", 65535}));
}

TEST(Endpoint, PrintsWhatItRead) {
  for (const char* text : {"127.0.0.1:8300", "[::1]:8300", "node-0.example:21001"}) {
    EXPECT_EQ(to_string(*parse_endpoint(text)), text);
  }
}

TEST(Endpoint, PortZeroIsForListeningOnly) {
  EXPECT_EQ(*parse_listen_endpoint("127.0.0.1:0"), (Endpoint{"127.0.0.1", 0}));
  EXPECT_EQ(*parse_listen_endpoint("[::1]:8300"), (Endpoint{"::1", 8300}));
  EXPECT_EQ(parse_endpoint("127.0.0.1:0").code(), ErrorCode::kInvalid);
  EXPECT_EQ(parse_listen_endpoint("127.0.0.1:-1").code(), ErrorCode::kInvalid);
  EXPECT_EQ(parse_listen_endpoint("127.0.0.1:").code(), ErrorCode::kInvalid);
}

// cases C65: the faults other tools had with IPv6 literals and missing ports.
TEST(Endpoint, RefusesWhatIsAmbiguousOrMalformed) {
  for (const char* text : {"", ":", "localhost", "::1", "::1:80", "[::1", "[::1]", "[]:80", ":80",
                           "a:0", "a:65536", "a:-1", "a:1x", "a: 1", "a b:1", "[::1]x:1"}) {
    const auto endpoint = parse_endpoint(text);
    ASSERT_FALSE(endpoint.ok()) << text;
    EXPECT_NE(endpoint.error().find("example"), std::string::npos);
  }
}

TEST(Endpoint, CorrectsAUrl) {
  const auto error = [](const char* text) { return parse_endpoints(text).error(); };
  EXPECT_EQ(error("http://127.0.0.1:2379"),
            "'http://127.0.0.1:2379' is a URL, and only host and port are needed; example: "
            "127.0.0.1:2379");
  EXPECT_TRUE(error("127.0.0.1:2379/").ends_with("; example: 127.0.0.1:2379"));
  EXPECT_TRUE(error("https://a:1/x,https://[::1]:2")
                  .ends_with("this protocol has no TLS; example: a:1,[::1]:2"));
  EXPECT_TRUE(parse_endpoint("http://a:1").error().ends_with("example: a:1"));
  EXPECT_NE(error("http://a").find("no port"), std::string::npos);
  EXPECT_NE(error("[::1]").find("no port"), std::string::npos);
}

TEST(Endpoint, ReadsAList) {
  const auto list = parse_endpoints("a:1,[::1]:2");
  ASSERT_TRUE(list.ok());
  ASSERT_EQ(list->size(), 2U);
  EXPECT_EQ((*list)[1], (Endpoint{"::1", 2}));
  EXPECT_EQ(parse_endpoints("a:1,").code(), ErrorCode::kInvalid);
  EXPECT_EQ(parse_endpoints("").code(), ErrorCode::kInvalid);
}

TEST(Endpoint, NodesMustBeDistinct) {
  const auto check = [](const char* text) { return check_distinct(*parse_endpoints(text)); };
  EXPECT_TRUE(check("127.0.0.1:1,127.0.0.1:2,127.0.0.2:1").ok());
  EXPECT_EQ(check("[::1]:1,[0::1]:1").code(), ErrorCode::kInvalid);
  EXPECT_EQ(check("127.0.0.1:1,nowhere.invalid:1").code(), ErrorCode::kNotFound);
  EXPECT_EQ(check("127.0.0.1:2,127.0.0.1:1,localhost:1").error(),
            "'127.0.0.1:1' and 'localhost:1' are the same address; name each node once");
}

}  // namespace
}  // namespace raftperf::net
