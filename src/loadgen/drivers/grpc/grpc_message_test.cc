// SPDX-License-Identifier: Apache-2.0
#include "drivers/grpc/grpc_message.h"

#include <gtest/gtest.h>

#include "drivers/grpc/grpc_session.h"

namespace raftperf::drivers {
namespace {

using load::Operation;
using load::OperationKind;
using load::Outcome;
using load::Reason;

std::string text_of(std::span<const std::byte> bytes) {
  return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

std::string encoded(std::string_view description, const Operation& operation = {}) {
  auto made = MessageTemplate::create(description, operation.kind, operation.value_size);
  return made ? text_of(made->fill(operation)) : "mistake: " + made.error();
}

// The bytes are those that protoc --encode writes.
TEST(MessageTemplate, EncodesAsProtobufDoes) {
  EXPECT_EQ(encoded(""), "");
  EXPECT_EQ(encoded("1: 150"), "\x08\x96\x01");
  EXPECT_EQ(encoded(R"(2: "testing")"), "\x12\x07testing");
  EXPECT_EQ(encoded("3 { 1: 150 }\n16: 1"), "\x1a\x03\x08\x96\x01\x80\x01\x01");
  EXPECT_EQ(encoded(R"(1: "\"\\\001")"), "\x0a\x03\"\\\x01");
  EXPECT_EQ(encoded("1 { }"), std::string_view("\x0a\0", 2));
}

TEST(MessageTemplate, PutsAnOperationInItsPlaces) {
  const Operation set{.kind = OperationKind::kSet, .value_size = 16, .key = 12, .value = 1};
  EXPECT_EQ(encoded(R"(1: "k/{key}" 2: "{value}")", set),
            "\x0a\x16k/00000000000000000012\x12\x10"
            "baaaaaaaaaaaaaaa");
  const Operation swap{
      .kind = OperationKind::kCompareAndSet, .key = 7, .expected = ~0ULL, .value = 300};
  const std::string whole = encoded(R"(1 { 1: {expected} } 2: "{value}" 3: {key})", swap);
  const auto bytes = std::as_bytes(std::span(whole));
  constexpr std::array<std::uint32_t, 2> kExpected{1, 1};
  constexpr std::array<std::uint32_t, 1> kValue{2};
  constexpr std::array<std::uint32_t, 1> kKey{3};
  EXPECT_EQ(number_at(bytes, kExpected), ~0ULL);
  EXPECT_EQ(number_at(bytes, kValue), 300U);
  EXPECT_EQ(text_at(bytes, kValue), "00000000000000000300");
  EXPECT_EQ(number_at(bytes, kKey), 7U);
}

TEST(MessageTemplate, SaysWhatIsWrong) {
  for (const auto& [description, part] :
       std::map<std::string, std::string>{{"key: 1", "a field's number before 'key: 1'"},
                                          {"0: 1", "from 1"},
                                          {"1 1", "':' and a value"},
                                          {"1: x", "a whole number"},
                                          {"1 { 2: 1", "'}'"},
                                          {R"(1: "open)", "'\"'"},
                                          {R"(1: "\)", "'\"'"},
                                          {R"(1: "{vlaue}")", "did you mean 'value'"},
                                          {R"(1: "{expected}")", "requires compare_and_set"},
                                          {"1: {value}", "in quotes"}}) {
    const std::string mistake = encoded(description, {.kind = OperationKind::kSet});
    EXPECT_NE(mistake.find(part), std::string::npos) << mistake;
    EXPECT_EQ(mistake.find('\n'), std::string::npos);
  }
}

TEST(NumberAt, FindsNothingInWhatIsNoMessage) {
  constexpr std::array<std::uint32_t, 2> kPath{1, 2};
  for (const std::string text :
       {"", "\x0a", "\x0a\x7f", "\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff", "\x08\x01",
        "\x0a\x01\x10", "\x0b"}) {
    EXPECT_EQ(number_at(std::as_bytes(std::span(text)), kPath), 0U);
  }
}

GrpcProfile profile(std::map<std::string, std::string> more = {},
                    OperationKind operation = OperationKind::kSet) {
  more.insert({"method", "a.B/C"});
  return *GrpcProfile::read(more, operation);
}

void expect_meaning(const GrpcProfile& profile, int status, std::string_view message,
                    Outcome outcome, Reason reason) {
  const auto completion = profile.completion({.id = {}, .status = status, .message = message});
  EXPECT_EQ(completion.outcome, outcome) << status << message;
  EXPECT_EQ(completion.reason, reason) << status << message;
}

TEST(GrpcProfile, TellsRefusalsFromWhatMayHaveHappened) {
  // An etcd whose database is full applies writes and answers so, until all members know.
  expect_meaning(profile(), 8, "database space exceeded", Outcome::kUnknown, Reason::kAmbiguous);
  expect_meaning(profile(), 12, "", Outcome::kRejected, Reason::kError);
  expect_meaning(profile(), 14, "", Outcome::kUnknown, Reason::kAmbiguous);
  expect_meaning(profile(), 99, "", Outcome::kUnknown, Reason::kAmbiguous);
  const GrpcProfile signs = profile({{"not_leader", "9"}, {"busy", "later"}, {"rejected", "full"}});
  expect_meaning(signs, 9, "", Outcome::kRejected, Reason::kNotLeader);
  expect_meaning(signs, 14, "try later", Outcome::kRejected, Reason::kBusy);
  expect_meaning(signs, 8, "database full", Outcome::kRejected, Reason::kError);
  expect_meaning(signs, 0, "", Outcome::kOk, Reason::kOk);
}

std::string mistake(const std::map<std::string, std::string>& settings, OperationKind operation) {
  const auto read = GrpcProfile::read(settings, operation);
  return read ? "" : read.error();
}

TEST(GrpcProfile, SaysWhatIsWrong) {
  const auto set = OperationKind::kSet;
  EXPECT_NE(mistake({}, set).find("package.Service/Method"), std::string::npos);
  EXPECT_NE(mistake({{"method", "a.B/C"}, {"bussy", "1"}}, set).find("did you mean 'busy'"),
            std::string::npos);
  EXPECT_NE(mistake({{"method", "a.B/C"}, {"value", "1..2"}}, set).find("value: numbers"),
            std::string::npos);
  EXPECT_NE(mistake({{"method", "a.B/C"}}, OperationKind::kCompareAndSet).find("is missing"),
            std::string::npos);
}

TEST(PercentDecoded, LeavesWhatIsNoCode) {
  EXPECT_EQ(percent_decoded("a%20b%E2%82%AC"), "a b\xE2\x82\xAC");
  EXPECT_EQ(percent_decoded("100% %2 %zz"), "100% %2 %zz");
}

}  // namespace
}  // namespace raftperf::drivers
