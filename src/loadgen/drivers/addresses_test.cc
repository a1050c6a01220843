// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include "drivers/protocol.h"

namespace raftperf::drivers {
namespace {

std::string nodes(const char* protocol, const char* list) {
  const auto parsed = protocol_named(protocol).parse_addresses(list);
  return parsed ? net::to_string(parsed->nodes) : "error";
}

TEST(Addresses, EachProtocolTakesTheFormOfItsOwnClient) {
  EXPECT_EQ(nodes("grpc", "https://a:2379/, https://[fe80::a]:1,b:2"), "a:2379,[fe80::a]:1,b:2");
  EXPECT_EQ(nodes("http", "https://a,https://[::1]"), "a:443,[::1]:443");
  EXPECT_EQ(nodes("zookeeper", "a,b:2/app/x"), "a:2181,b:2");
  EXPECT_EQ(nodes("baidu", "a:8100:0,b:8101:0,"), "a:8100,b:8101");
  EXPECT_EQ(nodes("baidu", "list://a:1,b:2"), "a:1,b:2");
  EXPECT_EQ(nodes("aeron", "1=b:2,0=a:1"), "a:1,b:2");
  EXPECT_EQ(nodes("a-plug-in", "a:1"), "a:1");
  EXPECT_EQ(parse_urls("https://a")->settings.at("tls_ca"), "system");
  EXPECT_TRUE(parse_urls("http://a")->settings.empty());
  EXPECT_EQ(protocol_named("zookeeper").parse_addresses("a/app/x")->key_root, "/app/x");
}

TEST(Addresses, MalformedListsAreRefused) {
  for (const Protocol* protocol : all_protocols()) {
    for (const char* list : {"", ",", "a:0", "a:1,,b:2", "http://", "http://a,https://b",
                             "http://a/v1", "unix://a:1"}) {
      EXPECT_EQ(protocol->parse_addresses(list).code(), ErrorCode::kInvalid)
          << protocol->name << " " << list;
    }
  }
  for (const char* list : {"0=a:1,0=b:2", "1=a:1", "0=a:1,b:2"}) {
    EXPECT_EQ(nodes("aeron", list), "error") << list;
  }
}

}  // namespace
}  // namespace raftperf::drivers
