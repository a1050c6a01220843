// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include "drivers/grpc/grpc_message.h"
#include "drivers/zookeeper/key_paths.h"

namespace raftperf::drivers {
namespace {

constexpr load::Operation kWrite{
    .kind = OperationKind::kSet, .value_size = 17, .key = 42, .value = 0xFEDCBA9876543210};

TEST(KeyValue, GrpcPadsKeysAndReadsValuesBack) {
  const auto profile = *GrpcProfile::read({{"method", "a/b"}, {"read_value", "2.5"}}, kWrite.kind);
  const char* request = R"(2 { 1: "a/{key}" 5: "{value}" })";
  for (const std::uint32_t size : {4U, 22U, 300U}) {
    auto message = *MessageTemplate::create(request, kWrite.kind, kWrite.value_size,
                                            {.size = size, .max = 99});
    const auto bytes = message.fill(kWrite);
    EXPECT_EQ(text_at(bytes, FieldPath{2, 1}), "a/" + std::string(size - 4, '0') + "42");
    const auto read = profile.completion({.method = &profile.get, .body = bytes});
    EXPECT_EQ(read.value, kWrite.value);
    EXPECT_FALSE(read.missing);
  }
  EXPECT_TRUE(profile.completion({.method = &profile.get}).missing);
  EXPECT_EQ(MessageTemplate::create(request, kWrite.kind, 1, {.size = 4, .max = 100}).code(),
            ErrorCode::kInvalid);
  EXPECT_EQ(MessageTemplate::create("1: {key}", kWrite.kind, 1, {.size = 30}).code(),
            ErrorCode::kInvalid);
}

TEST(KeyValue, HttpPadsKeysAndReadsValuesBack) {
  const auto profile = *HttpProfile::read({{"path", "/{prefix}{key}"},
                                           {"body", "v={value}"},
                                           {"prefix", "a/"},
                                           {"ok", "true"},
                                           {"read_ok", "200"},
                                           {"read_value", "v="}},
                                          kWrite.kind);
  const auto request = *RequestTemplate::create(profile, {}, kWrite.kind, {.size = 8, .max = 99});
  std::string text(request.size_max(kWrite.value_size), '\0');
  text.resize(request.write(kWrite, text.data()));
  EXPECT_EQ(text.size(), request.size(kWrite));
  EXPECT_TRUE(text.starts_with("POST /a/000042 ")) << text;
  const ReplyMeaning meaning(profile, {});
  EXPECT_EQ(meaning.read_completion({.status = 200, .body = text}).value, kWrite.value);
  EXPECT_EQ(meaning.read_completion({.status = 200, .body = "v=written by another"}).value, 0U);
  EXPECT_TRUE(meaning.read_completion({.status = 404}).missing);
  EXPECT_EQ(meaning.completion({.status = 200, .body = text}).outcome, load::Outcome::kUnknown);
}

TEST(KeyValue, ZnodesAreBucketedAndPadded) {
  KeyPaths paths("/a", {.size = 17, .max = 99'999'999});
  EXPECT_TRUE(paths.check().ok());
  EXPECT_EQ(paths.path(7), "/a/00000000000007");
  EXPECT_EQ(paths.path(99'999'999), "/a/b6103/99999999");
  EXPECT_EQ(KeyPaths("/a", {.size = 16, .max = 99'999'999}).check().code(), ErrorCode::kInvalid);
}

}  // namespace
}  // namespace raftperf::drivers
