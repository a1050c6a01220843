// SPDX-License-Identifier: Apache-2.0
#include "config/server_choice.h"

#include <gtest/gtest.h>

#include "base/flag_words.h"
#include "config/server_secrets.h"
#include "tests/cluster/fixture.h"

namespace raftperf::cluster {
namespace {

using ServerChoice = ClusterTest;

TEST(ServerFlags, QuotesHoldWordsTogetherAndNothingIsExpanded) {
  EXPECT_EQ(*split_flags(R"( --a=1  --b 'two words' --c="it's" '' * $HOME {node})"),
            (std::vector<std::string>{"--a=1", "--b", "two words", "--c=it's", "", "*", "$HOME",
                                      "{node}"}));
  EXPECT_TRUE(split_flags(" ")->empty());
  EXPECT_EQ(split_flags("--a 'b").code(), ErrorCode::kInvalid);
  EXPECT_EQ(split_flags("'").code(), ErrorCode::kInvalid);
}

TEST(ServerFlags, LoseTheirCredentials) {
  for (const auto& [flags, redacted] : std::map<std::string, std::string>{
           {"--password made-up --n 5", "--password [redacted] --n 5"},
           {"--password -made-up", "--password [redacted]"},
           {"--api-key='made up' --n=5", "--api-key=[redacted] --n=5"},
           {"'-Ddb.secret=made up'", "'-Ddb.secret=[redacted]"},
           {"--store pg://me:made-up@db/a", "--store pg://[redacted]@db/a"},
           {"--auth --token-ttl 5", "--auth --token-ttl 5"}}) {
    EXPECT_EQ(record::redact_option("server_flags", flags), redacted);
    EXPECT_EQ(record::redact_option("server-flags", redacted), redacted);
  }
  SystemDescriptor system;
  ASSERT_TRUE(add_server_flags(system, "--password made-up-1 --token=made-up-2").ok());
  EXPECT_EQ(record::without_server_credentials("made-up-1, made-up-2", system, {}),
            "[redacted], [redacted]");
  const auto mistake = add_server_flags(system, "--token=made-up-{3}");
  ASSERT_FALSE(mistake.ok());
  EXPECT_EQ(mistake.error().find("made-up"), std::string::npos) << mistake.error();
}

TEST_F(ServerChoice, TheChecksumFollowsTheContent) {
  const std::filesystem::path program = directory_ / "{a} b";
  EXPECT_NE(choose_executable(system_, program).error().find("no such file"), std::string::npos);
  EXPECT_NE(choose_executable(system_, directory_).error().find("directory"), std::string::npos);
  write_file(program, "123456789");
  EXPECT_NE(choose_executable(system_, program).error().find("chmod +x"), std::string::npos);
  std::filesystem::permissions(program, std::filesystem::perms::owner_all);
  ASSERT_TRUE(choose_executable(system_, program).ok());
  EXPECT_EQ(system_.choice.checksum, "cbf43926");  // The check value of CRC-32.
  EXPECT_TRUE(std::filesystem::equivalent(find_executable(system_, "build").executable, program));
  write_file(program, "rebuilt");
  ASSERT_TRUE(choose_executable(system_, program).ok());
  EXPECT_NE(system_.choice.checksum, "cbf43926");
}

}  // namespace
}  // namespace raftperf::cluster
