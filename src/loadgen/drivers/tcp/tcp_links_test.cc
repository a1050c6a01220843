// SPDX-License-Identifier: Apache-2.0
#include "drivers/tcp/tcp_links.h"

#include <gtest/gtest.h>
#include <poll.h>
#include <sys/socket.h>

#include "load/hand_driven_for_test.h"

namespace raftperf::drivers {
namespace {

class Redial : public testing::Test {
 protected:
  static constexpr std::uint32_t kLinks = 30;

  void SetUp() override {
    const auto handler = [this](std::size_t link, std::uint32_t) { on_event(link); };
    ASSERT_TRUE(links_.connect(driven_.sink, handler).ok());
    for (std::size_t link = 0; link < kLinks; ++link) {
      links_.lose(link, "lost");
    }
    links_.settle();
    dials_ = 0;
  }

  void on_event(std::size_t link) {
    if (links_.state(link) == TcpLinks::State::kConnecting && links_.established(link)) {
      links_.mark_ready(link);
    }
  }

  /// False if no event woke it.
  bool poll() {
    const auto events = links_.wait(60'000);
    for (const epoll_event& event : events) {
      on_event(event.data.u64);
    }
    links_.settle();
    return !events.empty();
  }

  FileDescriptor listener_ = *net::listen_on("127.0.0.1", 0);
  DriverConfig config_{.nodes = {{.host = "127.0.0.1", .port = net::bound_port(listener_.get())}},
                       .connections = kLinks};
  load::HandDriven driven_{load::WorkerOptions{}};
  std::uint32_t dials_ = 0;
  TcpLinks links_{config_, [this](std::size_t, const net::SocketAddress& address) {
                    ++dials_;
                    return net::start_connect(address);
                  }};
};

TEST_F(Redial, ProbesADeadNodeWithOneConnection) {
  listener_.reset();
  for (std::uint32_t attempt = 1; attempt <= 3; ++attempt) {
    links_.reconnect(0);
    while (links_.state(0) != TcpLinks::State::kClosed) {
      ASSERT_TRUE(poll());
    }
    EXPECT_EQ(dials_, attempt);
  }
}

TEST_F(Redial, RestoresEveryConnectionAFewPerPoll) {
  links_.reconnect(0);
  EXPECT_EQ(dials_, 1U);
  for (TransportStats stats; stats.connections_live < kLinks; links_.describe(stats)) {
    const std::uint32_t before = dials_;
    ASSERT_TRUE(poll());
    EXPECT_LE(dials_ - before, 4U);
  }
  EXPECT_EQ(dials_, kLinks);
}

TEST(PostponedInput, IsReportedAgainUntilItIsRead) {
  const FileDescriptor listener = *net::listen_on("127.0.0.1", 0);
  const DriverConfig config{
      .nodes = {{.host = "127.0.0.1", .port = net::bound_port(listener.get())}}, .connections = 1};
  load::HandDriven driven{load::WorkerOptions{}};
  TcpLinks links(config);
  const auto on_event = [&links](std::size_t link, std::uint32_t) {
    if (links.established(link)) {
      links.mark_ready(link);
    }
  };
  ASSERT_TRUE(links.connect(driven.sink, on_event).ok());
  pollfd waiting{.fd = listener.get(), .events = POLLIN, .revents = 0};
  ASSERT_EQ(::poll(&waiting, 1, 60'000), 1);
  const FileDescriptor server(::accept(listener.get(), nullptr, nullptr));
  ASSERT_EQ(::send(server.get(), "x", 1, 0), 1);
  ASSERT_EQ(links.wait(60'000).size(), 1U);
  EXPECT_TRUE(links.wait().empty());

  ASSERT_TRUE(links.postpone_input(0));
  const auto events = links.wait();
  ASSERT_EQ(events.size(), 1U);
  EXPECT_NE(events[0].events & EPOLLIN, 0U);
  char byte = 0;
  (void)links.receive(0, &byte, 1);
  EXPECT_FALSE(links.postpone_input(0));
}

}  // namespace
}  // namespace raftperf::drivers
