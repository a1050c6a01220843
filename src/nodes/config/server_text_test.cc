// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include "config/log_pattern.h"
#include "record/secrets.h"

namespace raftperf::record {
namespace {

TEST(ServerText, LosesItsCredentialsAndKeepsTheRest) {
  for (const auto& [line, filtered] : std::initializer_list<std::pair<const char*, const char*>>{
           {R"({"run_token":12,"token":34,"password": "a b","up":1})",
            R"({"run_token":12,"token":"[redacted]","password": "[redacted]","up":1})"},
           {R"({"auth":{"mode":1},"token":null})", R"({"auth":{"mode":1},"token":null})"},
           {"bad signature: crc mismatch at 4096, disk full",
            "bad signature: [redacted] mismatch at 4096, disk full"},
           {"token=FAKE next", "token=[redacted] next"},
           {"Authorization: Digest a=1, b=FAKE", "Authorization: [redacted]"},
           {"token: Bearer FAKE expired", "token: [redacted] expired"},
           {"see https://me:FAKE@host/", "see https://[redacted]@host/"},
           {"\x1b]0;title\a\nnext", " ]0;title \nnext"}}) {
    EXPECT_EQ(server_text(line), filtered);
    EXPECT_EQ(server_text(filtered), filtered);
  }
}

TEST(LogPatternSize, IsLimited) {
  for (const std::string& huge : {std::string(100'000, '('), "a" + std::string(50'000, '*'),
                                  std::string("((a{200}){200}){200}")}) {
    const auto compiled = cluster::LogPattern::compile(huge);
    ASSERT_FALSE(compiled.ok());
    EXPECT_TRUE(compiled.error().starts_with("is too large"));
  }
  EXPECT_TRUE(cluster::LogPattern::compile("[0-9]{4}(-[0-9]{2}){2} [0-9a-f]{64} .{0,200}").ok());
}

}  // namespace
}  // namespace raftperf::record
