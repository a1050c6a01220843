// SPDX-License-Identifier: Apache-2.0
#include "net/baidu_std.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace raftperf::net::baidu {
namespace {

using namespace std::string_view_literals;
using Bytes = std::vector<std::byte>;

constexpr std::size_t kSizeMax = 64 * 1024;

Bytes bytes_of(std::string_view text) {
  const auto bytes = std::as_bytes(std::span(text));
  return {bytes.begin(), bytes.end()};
}

FrameResult parse(const Bytes& bytes) {
  Frame frame;
  return parse_frame(bytes, kSizeMax, frame);
}

TEST(BaiduFrame, IsTakenWhenWhole) {
  const Bytes bytes = bytes_of("PRPC\0\0\0\5\0\0\0\2headXX"sv);
  Frame frame;
  for (std::size_t length = 0; length < 17; ++length) {
    EXPECT_EQ(parse_frame(std::span(bytes).first(length), kSizeMax, frame), FrameResult::kNeedMore);
  }
  ASSERT_EQ(parse_frame(bytes, kSizeMax, frame), FrameResult::kWhole);
  EXPECT_EQ(frame.size(), 17U);
  EXPECT_EQ(frame.head.size(), 2U);
  EXPECT_EQ(frame.rest.size(), 3U);
}

TEST(BaiduFrame, IsRefusedAsSoonAsItIsWrong) {
  EXPECT_EQ(parse(bytes_of("H")), FrameResult::kMalformed);
  EXPECT_EQ(parse(bytes_of("PRPX")), FrameResult::kMalformed);
  EXPECT_EQ(parse(bytes_of("PRPC\0\0\0\1\0\0\0\2"sv)), FrameResult::kMalformed) << "head > body";
  EXPECT_EQ(parse(bytes_of("PRPC\0\1\0\0\0\0\0\2"sv)), FrameResult::kMalformed) << "64 KiB + 12";
  EXPECT_EQ(parse(bytes_of("PRPC\xff\xff\xff\xff\xff\xff\xff\xff"sv)), FrameResult::kMalformed);
}

/// Writes a message and reads it again, out of the frame's own bytes.
template <class Message>
struct Copy {
  explicit Copy(const Message& message) : bytes(kOverheadMax + 200) {
    bytes.resize(put(bytes.data(), message));
    Frame frame;
    EXPECT_EQ(parse_frame(bytes, kSizeMax, frame), FrameResult::kWhole);
    problem = read(frame, copy);
  }
  Bytes bytes;
  Message copy;
  const char* problem = nullptr;
};

TEST(BaiduRequest, IsReadAsItWasWritten) {
  const Copy<Request> compared({.correlation_id = ~std::uint64_t{0},
                                .key = 1,
                                .expected = 0,
                                .desired = std::uint64_t{1} << 63U});
  ASSERT_EQ(compared.problem, nullptr);
  EXPECT_EQ(compared.copy.correlation_id, ~std::uint64_t{0});
  EXPECT_FALSE(compared.copy.command.has_value());
  EXPECT_EQ(compared.copy.key, 1U);
  EXPECT_EQ(compared.copy.expected, 0U);
  EXPECT_EQ(compared.copy.desired, std::uint64_t{1} << 63U);

  const Copy<Request> got({.correlation_id = 5, .is_get = true, .key = 9});
  ASSERT_EQ(got.problem, nullptr);
  EXPECT_TRUE(got.copy.is_get);
  EXPECT_EQ(got.copy.key, 9U);

  const Bytes command(200, std::byte{7});
  const Copy<Request> appended({.correlation_id = 5, .command = command});
  ASSERT_EQ(appended.problem, nullptr);
  ASSERT_TRUE(appended.copy.command.has_value());
  EXPECT_EQ(Bytes(appended.copy.command->begin(), appended.copy.command->end()), command);
}

TEST(BaiduAnswer, IsReadAsItWasWritten) {
  const Copy<Answer> done({.correlation_id = 7, .success = true, .new_value = 3});
  ASSERT_EQ(done.problem, nullptr);
  EXPECT_EQ(done.copy.correlation_id, 7U);
  EXPECT_TRUE(done.copy.success);
  EXPECT_EQ(done.copy.new_value, 3U);
  EXPECT_FALSE(done.copy.old_value.has_value());
  EXPECT_EQ(Copy<Answer>({.old_value = 0}).copy.old_value, 0U);
  EXPECT_EQ(Copy<Answer>({.redirect = "10.0.0.2:8300:0:0"}).copy.redirect, "10.0.0.2:8300:0:0");
  EXPECT_TRUE(Copy<Answer>({.apply_failed = true}).copy.apply_failed);

  const Copy<Answer> failed({.error = -1, .error_text = "told to"});
  EXPECT_EQ(failed.problem, nullptr);
  EXPECT_EQ(failed.copy.error, -1);
  EXPECT_EQ(failed.copy.error_text, "told to");
}

/// What reading an answer of this head and message finds wrong; null if nothing.
const char* wrong_in_answer(std::string_view head, std::string_view message) {
  Answer answer;
  return read({.head = std::as_bytes(std::span(head)), .rest = std::as_bytes(std::span(message))},
              answer);
}

TEST(BaiduAnswer, RefusesWhatCannotBeRead) {
  constexpr auto kId = "\x20\x01"sv;
  constexpr auto kSuccess = "\x08\x01"sv;
  EXPECT_EQ(wrong_in_answer(kId, kSuccess), nullptr);
  EXPECT_EQ(wrong_in_answer(kId, "\x08\x01\x3d....\x39........\x42\x01."sv), nullptr)
      << "fields that are not known";
  EXPECT_NE(wrong_in_answer("", kSuccess), nullptr) << "it answers no request";
  EXPECT_NE(wrong_in_answer(kId, ""), nullptr) << "a required field is missing";
  EXPECT_NE(wrong_in_answer("\x0a\x00\x20\x01"sv, kSuccess), nullptr) << "a request";
  EXPECT_NE(wrong_in_answer("\x18\x01\x20\x01"sv, kSuccess), nullptr) << "compressed";
  EXPECT_EQ(wrong_in_answer("\x20\x01\x28\x03"sv,
                            "\x08\x01"
                            "abc"sv),
            nullptr)
      << "an attachment";
  EXPECT_NE(wrong_in_answer("\x20\x01\x28\x7f"sv, kSuccess), nullptr)
      << "a longer one than there is";
  for (const std::string_view broken :
       {"\x08"sv, "\x08\x80"sv, "\x00\x01"sv,
        "\x2a\x05"
        "abc"sv,
        "\x0b"sv, "\x0d.."sv, "\x08\x80\x80\x80\x80\x80\x80\x80\x80\x80\x80\x01"sv}) {
    EXPECT_NE(wrong_in_answer(kId, std::string(kSuccess) + std::string(broken)), nullptr);
  }
}

TEST(BaiduRequest, RefusesOtherCalls) {
  Bytes bytes(kOverheadMax);
  bytes.resize(put(bytes.data(), Request{}));
  const auto refused = [&](std::size_t at) {
    Bytes changed = bytes;
    changed[at] ^= std::byte{1};
    Frame frame;
    Request request;
    return parse_frame(changed, kSizeMax, frame) == FrameResult::kWhole &&
           read(frame, request) != nullptr;
  };
  EXPECT_TRUE(refused(20)) << "another service";
  EXPECT_TRUE(refused(45)) << "another method";
  EXPECT_TRUE(refused(bytes.size() - 2)) << "a number is missing";
}

}  // namespace
}  // namespace raftperf::net::baidu
