// SPDX-License-Identifier: Apache-2.0
#include "wire/cpp/threaded_connection.h"

#include <gtest/gtest.h>

namespace raftperf::wire {
namespace {

class BusyServer final : public ThreadedConnection {
 public:
  BusyServer() : ThreadedConnection({}) {}

  int flushes_started = 0;
  std::vector<Bytes> sent;
  bool is_closed = false;

 private:
  void handle(const Frame& request) override {
    reply([&](Bytes& out) { append_busy(out, reply_to(request)); });
  }
  void start_flush() override { ++flushes_started; }
  void send(std::span<const std::byte> bytes) override {
    EXPECT_FALSE(is_closed);
    sent.emplace_back(bytes.begin(), bytes.end());
  }
  void close() override { is_closed = true; }
};

ThreadedConnection::Bytes hello_and_two_requests() {
  ThreadedConnection::Bytes bytes(3 * kHeaderSize + kHelloRequestSize);
  put_request_header(bytes.data(), Kind::kHello, 0, kHelloRequestSize);
  std::byte* next = &bytes[kHeaderSize] + put(&bytes[kHeaderSize], HelloRequest{});
  put_request_header(next, Kind::kStatus, 1, 0);
  put_request_header(next + kHeaderSize, Kind::kStatus, 2, 0);
  return bytes;
}

TEST(ThreadedConnection, SendsTheRepliesTogetherWhereverTheInputIsCut) {
  const auto input = hello_and_two_requests();
  ThreadedConnection::Bytes expected;
  append_hello(expected, 0, {});
  append_busy(expected, {Kind::kStatus, 1});
  append_busy(expected, {Kind::kStatus, 2});
  for (std::size_t cut = 0; cut <= input.size(); ++cut) {
    BusyServer server;
    server.receive(std::span(input).first(cut));
    server.receive(std::span(input).subspan(cut));
    server.flush();
    EXPECT_EQ(server.flushes_started, 1);
    EXPECT_EQ(server.sent, std::vector(1, expected)) << cut;
    EXPECT_FALSE(server.is_closed);
    server.receive(std::span(input).last(kHeaderSize));
    EXPECT_EQ(server.flushes_started, 2);
  }
}

TEST(ThreadedConnection, SendsLargeValuesOneAtATimeBeforeItCloses) {
  const SharedBytes value{ThreadedConnection::Bytes(2U << 20U)};
  BusyServer server;
  for (std::uint64_t id = 0; id < 3; ++id) {
    server.reply_with_value(id, value);
  }
  server.finish();
  server.flush();
  ASSERT_EQ(server.sent.size(), 3U);
  EXPECT_EQ(parse_frame(server.sent[2]).frame.correlation_id, 2U);
  EXPECT_EQ(parse_frame(server.sent[2]).frame.body.size(), value.size());
  EXPECT_TRUE(server.is_closed);
}

TEST(ThreadedConnection, AnswersWhatPrecedesAMalformedFrameAndCloses) {
  BusyServer server;
  server.receive(hello_and_two_requests());
  server.receive(ThreadedConnection::Bytes(kHeaderSize, std::byte{0xee}));
  server.flush();
  EXPECT_EQ(server.sent.size(), 1U);
  EXPECT_TRUE(server.is_closed);
}

}  // namespace
}  // namespace raftperf::wire
