// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "config/server_secrets.h"
#include "config/system_descriptor.h"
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

TEST(Secrets, CommonShortNamesAreCredentials) {
  for (const std::string name : {"auth", "key", "sig", "code", "db_pass", "dbPwd", "X-Auth"}) {
    expect_redacted("path", "/kv/{key}?" + name + "=made-up&dc=1",
                    "/kv/{key}?" + name + "=[redacted]&dc=1");
  }
  expect_redacted("body", R"({"pwd":"x"})", R"({"pwd":"[redacted]"})");
  expect_redacted("body", "<a><password>x</password></a>",
                  "<a><password>[redacted]</password></a>");
  for (const char* harmless : {"/put?key={key}&value={value}", "/a?bypass=x&author=y", "<token>",
                               R"({"key":"a","auth":false})"}) {
    expect_redacted("path", harmless, harmless);
  }
}

TEST(Secrets, SwitchesAndDeclaredChoicesStayReadable) {
  expect_redacted("verify_signature", "off", "off");
  expect_redacted("password", "on", "[redacted]");
  expect_redacted("admin_token", "123456", "[redacted]");
  cluster::SystemDescriptor system;
  system.knobs["admin_token"].range.kind = ValueType::Kind::kText;
  system.knobs["max_token"].range.kind = ValueType::Kind::kCount;
  system.knobs["signature"].range.kind = ValueType::Kind::kWord;
  system.knobs["threads"].range.kind = ValueType::Kind::kCount;
  ASSERT_EQ(public_knobs(system), "max_token,signature");
  RunRecord record;
  record.options = {{"set", "signature=rsa,max_token=500,admin_token=500", "flag"},
                    {std::string(kPublicKnobsOption), public_knobs(system), "system"}};
  EXPECT_EQ(from_json(to_json(record))->option("set"),
            "signature=rsa,max_token=500,admin_token=[redacted]");
}

TEST(Secrets, DifferentCredentialsAreNumbered) {
  const std::vector<std::string> expected{"set=token=[redacted-1]", "set=token=[redacted-2]",
                                          "set=token=[redacted-1]", "set=a=1,token=[redacted]"};
  EXPECT_EQ(redact_apart({"set=token=x", "set=token=y", "set=token=x", "set=a=1,token=x"},
                         redact_variant),
            expected);
  EXPECT_EQ(redact_apart(expected, redact_variant), expected);
}

TEST(Secrets, AShortEchoIsRemovedWhereItStandsAlone) {
  const std::string headers = "Authorization: Bearer abc\nX-Pin: 127";
  EXPECT_EQ(redact_echo("127.0.0.1: Bearer abc or 127. abcd", "headers", headers),
            "127.0.0.1: Bearer [redacted] or [redacted]. abcd");
}

TEST(Secrets, AServersOutputLosesItsArgumentsAndEnvironment) {
  cluster::SystemDescriptor system;
  system.command = {"server", "--db-password", "made-up-1", "--secret=made-up-2", "--dir", "/data"};
  system.environment = {{"API_KEY", "made-up-3"}};
  system.knobs["admin"] = {.flag = "--admin-token", .range = {.kind = ValueType::Kind::kText}};
  EXPECT_EQ(without_server_credentials("made-up-1 made-up-2 made-up-3 made-up-4 /data", system,
                                       {{"admin", "made-up-4"}}),
            "[redacted] [redacted] [redacted] [redacted] /data");
}

TEST(Secrets, AHeaderInPlaceOfASettingIsRedacted) {
  EXPECT_EQ(redact_settings("Authorization: Basic eA=="), "Authorization: [redacted]");
  EXPECT_EQ(redact_settings("a=1,X-Mine: x"), "a=1,X-Mine: [redacted]");
  EXPECT_EQ(redact_settings("election_timeout:500ms"), "election_timeout:500ms");
}

}  // namespace
}  // namespace raftperf::record
