// SPDX-License-Identifier: Apache-2.0
#include "config/secrets.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "record/run_record.h"

namespace raftperf::record {
namespace {

void expect_redacted(std::string_view name, std::string_view value, std::string_view expected) {
  EXPECT_EQ(redact_setting(name, value), expected);
  EXPECT_EQ(redact_setting(name, expected), expected);
}

TEST(Secrets, SettingsKeepNamesAndLoseCredentials) {
  expect_redacted("headers", "Authorization: Bearer x\nX-A:y\n",
                  "Authorization: [redacted]\nX-A:[redacted]\n");
  expect_redacted("headers", "Basic me:x", "[redacted]");
  expect_redacted("admin_password", "x", "[redacted]");
  expect_redacted("path", "/kv/{key}?api-key=x&dc=1", "/kv/{key}?api-key=[redacted]&dc=1");
  expect_redacted("body", R"({"authToken": "a\"b","key":1})",
                  R"({"authToken": "[redacted]","key":1})");
  expect_redacted("store", "pg://me:x@db/a", "pg://[redacted]@db/a");
  expect_redacted("login_request", R"(1: "me" 2: "x")", "[redacted]");
  for (const char* name : {"password_file", "tls_key", "token_ttl", "login_token"}) {
    expect_redacted(name, "2", "2");
  }
  for (const char* cut_short : {"", "token", "token=", "token=\"", "://"}) {
    expect_redacted("body", cut_short, cut_short);
  }
}

TEST(Secrets, VariantsKeepOtherSettings) {
  EXPECT_EQ(redact_variant("workers=2 set=a=1,headers=A: b c,token=x,z=2"),
            "workers=2 set=a=1,headers=A: [redacted],token=[redacted],z=2");
  EXPECT_EQ(redact_variant("set=token=x"), "set=token=[redacted]");
  EXPECT_EQ(redact_variant("workers=2"), "workers=2");
}

TEST(Secrets, OlderRecordsAreRedactedWhenRead) {
  RunRecord record;
  record.options = {{"set", "token=made-up-1", "flag"}};
  record.cluster.events.emplace_back();
  Json json = to_json(record);
  EXPECT_EQ(json["options"]["set"]["value"], "token=[redacted]");
  json["options"]["set"]["value"] = "token=made-up-1";
  json["environment"]["settings"]["driver"]["headers"] = "Authorization: Bearer made-up-2";
  json["environment"]["settings"]["cluster"]["token"] = "made-up-1";
  json["environment"]["fleet"]["started"]["knobs"]["token"] = "made-up-1";
  json["cluster"]["events"][0]["detail"] = "403: made-up-2 has expired";
  const auto read = from_json(json);
  ASSERT_TRUE(read.ok()) << read.error();
  EXPECT_EQ(read->option("set"), "token=[redacted]");
  EXPECT_EQ(read->environment->dump().find("made-up"), std::string::npos);
  EXPECT_EQ(read->cluster.events.at(0).detail, "403: [redacted] has expired");
}

}  // namespace
}  // namespace raftperf::record
