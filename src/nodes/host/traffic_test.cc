// SPDX-License-Identifier: Apache-2.0
#include "host/traffic.h"

#include <gtest/gtest.h>
#include <poll.h>
#include <unistd.h>

#include <algorithm>

#include "net/socket.h"

namespace raftperf::cluster {
namespace {

using namespace std::chrono_literals;

class TrafficMeterTest : public testing::Test {
 protected:
  void SetUp() override {
    listener_ = *net::listen_on("127.0.0.1", 0);
    near_ = *net::connect_to({.host = "127.0.0.1", .port = port()}, 60s);
    ASSERT_TRUE(readable(listener_));
    far_.reset(::accept(listener_.get(), nullptr, nullptr));
    if (!read().tcp) {
      GTEST_SKIP() << "this kernel has no sock_diag";
    }
  }

  static bool readable(const FileDescriptor& socket) {
    pollfd waiting{.fd = socket.get(), .events = POLLIN, .revents = 0};
    return ::poll(&waiting, 1, 60'000) == 1;
  }

  static void transfer(const FileDescriptor& from, const FileDescriptor& to, std::size_t size) {
    std::string bytes(size, 'x');
    ASSERT_EQ(write_all(from.get(), bytes), 0);
    ASSERT_TRUE(readable(to));
    ASSERT_EQ(::read(to.get(), bytes.data(), size), static_cast<ssize_t>(size));
  }

  [[nodiscard]] std::uint16_t port() const { return net::bound_port(listener_.get()); }
  NodeTraffic read() { return meter_.read({::getpid()}); }

  FileDescriptor listener_;
  FileDescriptor near_;
  FileDescriptor far_;
  TrafficMeter meter_;
};

TEST_F(TrafficMeterTest, CountsThePayloadOfAProcessOnLoopback) {
  const NodeTraffic before = read();
  EXPECT_EQ(std::ranges::count(before.listening, port()), 1);
  for (int i = 0; i < 100; ++i) {
    transfer(near_, far_, 1000);
    transfer(far_, near_, 10);
  }
  const auto after = parse_traffic(to_text(read()));
  ASSERT_TRUE(after && after->tcp);
  // Both ends are this process. The last reply may not be acknowledged yet.
  EXPECT_NEAR(static_cast<double>(after->tcp->bytes - before.tcp->bytes), 2 * 101'000, 10);
  EXPECT_GE(after->tcp->packets - before.tcp->packets, 400U);
  EXPECT_LE(after->tcp->packets - before.tcp->packets, 900U);
  EXPECT_EQ(after->closed_bytes, before.closed_bytes);
}

TEST_F(TrafficMeterTest, KeepsWhatAClosedConnectionHadCarried) {
  transfer(near_, far_, 1000);
  const NodeTraffic before = read();
  near_.reset();
  far_.reset();
  const NodeTraffic after = read();
  EXPECT_EQ(after.tcp->bytes, before.tcp->bytes);
  EXPECT_GE(after.closed_bytes - before.closed_bytes, 1000U);
}

TEST(NodeTraffic, OtherAnswersAreNoReading) {
  for (const char* text : {"", "not running", "{}", R"({"at": 1, "tcp": []})"}) {
    EXPECT_FALSE(parse_traffic(text)) << text;
  }
}

}  // namespace
}  // namespace raftperf::cluster
