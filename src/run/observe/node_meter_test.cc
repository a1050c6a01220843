// SPDX-License-Identifier: Apache-2.0
#include "observe/node_meter.h"

#include <gtest/gtest.h>
#include <poll.h>

#include <atomic>

namespace raftperf::observe {
namespace {

using namespace std::chrono_literals;

/// Scrapes a server of the test, which responds with `head` and then `endless` again and again.
std::string scrape_error(const std::string& head, const std::string& endless) {
  const FileDescriptor listener = *net::listen_on("127.0.0.1", 0);
  std::atomic<bool> done = false;
  std::thread server([&] {
    std::vector<FileDescriptor> callers;
    for (pollfd waiting{.fd = listener.get(), .events = POLLIN, .revents = 0}; !done;) {
      if (::poll(&waiting, 1, 10) == 1) {
        callers.emplace_back(::accept(listener.get(), nullptr, nullptr));
        (void)::send(callers.back().get(), head.data(), head.size(), MSG_NOSIGNAL);
      }
      for (const FileDescriptor& caller : callers) {
        (void)::send(caller.get(), endless.data(), endless.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
      }
    }
  });
  NodeMeter meter({.window = 1h,
                   .metrics_address = net::Endpoint{"127.0.0.1", net::bound_port(listener.get())},
                   .metrics = {.path = "/metrics?token=secret"}});
  meter.window_started();
  std::string error = meter.finish().scrape_error;
  EXPECT_FALSE(meter.awaits(3600));
  done = true;
  server.join();
  EXPECT_EQ(error.find("secret"), std::string::npos);
  return error;
}

TEST(NodeMeter, GivesUpOnAPageThatNeverEnds) {
  EXPECT_NE(scrape_error("HTTP/1.1 200 OK\r\n\r\n", "a 1\n").find("no complete HTTP response"),
            std::string::npos);
}

TEST(NodeMeter, NamesTheStatusOfARefusal) {
  EXPECT_EQ(scrape_error("HTTP/1.1 403 Forbidden\r\nContent-Length: 0\r\n\r\n", ""),
            "/metrics returned HTTP 403");
}

/// Counts the scrapes in a window that lasts for two seconds, or until `expected` have come.
int scrapes_in_window(bool serves_load, int expected) {
  const FileDescriptor listener = *net::listen_on("127.0.0.1", 0);
  std::atomic<bool> done = false;
  std::atomic<int> scrapes = 0;
  std::thread server([&] {
    constexpr std::string_view kPage =
        "HTTP/1.1 200 OK\r\nContent-Length: 4\r\nConnection: close\r\n\r\na 1\n";
    std::vector<FileDescriptor> callers;
    for (pollfd waiting{.fd = listener.get(), .events = POLLIN, .revents = 0}; !done;) {
      if (::poll(&waiting, 1, 10) == 1) {
        callers.emplace_back(::accept(listener.get(), nullptr, nullptr));
        (void)::send(callers.back().get(), kPage.data(), kPage.size(), MSG_NOSIGNAL);
        ++scrapes;
      }
    }
  });
  NodeMeter meter({.window = 1h,
                   .metrics_address = net::Endpoint{"127.0.0.1", net::bound_port(listener.get())},
                   .metrics = {.path = "/metrics"}});
  meter.set_serves_load(serves_load);
  meter.window_started();
  while (meter.awaits(1) || (scrapes < expected && meter.awaits(60))) {
    std::this_thread::sleep_for(10ms);
  }
  const int in_window = scrapes;
  (void)meter.finish();
  done = true;
  server.join();
  return in_window;
}

TEST(NodeMeter, KeepsScrapingANodeThatServesTheLoad) { EXPECT_GE(scrapes_in_window(true, 3), 3); }

TEST(NodeMeter, LeavesAFollowerAloneAfterTheFirstScrape) {
  EXPECT_EQ(scrapes_in_window(false, 1), 1);
}

TEST(NodeMeter, TakesItsFirstScrapeBeforeTheWindow) {
  const FileDescriptor listener = *net::listen_on("127.0.0.1", 0);
  run::LoadedClock clock;
  clock.begin_idle(std::chrono::steady_clock::now());  // So the window never starts.
  NodeMeter meter({.window = 1s,
                   .metrics_address = net::Endpoint{"127.0.0.1", net::bound_port(listener.get())},
                   .metrics = {.path = "/metrics"},
                   .clock = &clock});
  meter.window_starts_in(200ms);
  pollfd waiting{.fd = listener.get(), .events = POLLIN, .revents = 0};
  EXPECT_EQ(::poll(&waiting, 1, 60'000), 1);
}

}  // namespace
}  // namespace raftperf::observe
