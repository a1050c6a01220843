// SPDX-License-Identifier: Apache-2.0
#include "drivers/http/http_client.h"

#include <gtest/gtest.h>
#include <poll.h>
#include <sys/socket.h>

#include <thread>

namespace raftperf::drivers {
namespace {

TEST(HttpClient, GivesUpOnAHeaderThatNeverEnds) {
  const auto listener = net::listen_on("127.0.0.1", 0);
  ASSERT_TRUE(listener.ok());
  std::size_t sent = 0;
  constexpr std::size_t kSentMax = 3000;
  std::thread server([&] {
    pollfd caller{.fd = listener->get(), .events = POLLIN, .revents = 0};
    (void)::poll(&caller, 1, 60'000);
    const FileDescriptor connection(::accept(listener->get(), nullptr, nullptr));
    for (std::string_view part = "HTTP/1.1 200 OK\r\nX: "; sent != kSentMax; part = "x") {
      if (connection.get() < 0 ||
          ::send(connection.get(), part.data(), part.size(), MSG_NOSIGNAL) <= 0) {
        break;
      }
      ++sent;
      std::this_thread::sleep_for(std::chrono::milliseconds{10});
    }
  });
  HttpClient client({.host = "127.0.0.1", .port = net::bound_port(listener->get())}, {});
  EXPECT_EQ(client.request("GET", "/metrics", "", std::chrono::milliseconds{300}).code(),
            ErrorCode::kUnavailable);
  server.join();
  EXPECT_LT(sent, kSentMax);
}

}  // namespace
}  // namespace raftperf::drivers
